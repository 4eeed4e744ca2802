/** Which Lua files are scripts of Redis. */
import { expect, it } from 'vitest';
import { isOfRedis } from '../../../src/cli/lint/check-files.ts';

it.each([
  ['a script', "return redis.call('GET', KEYS[1])", true],
  [
    'one that says how to run it',
    "--[[\nredis-cli --eval a.lua key\n]]\nreturn redis.call('GET', KEYS[1])",
    true,
  ],
  ['notes for redis-cli', 'SET name "Tim"\nEVAL "return redis.call(\'GET\', KEYS[1])" 1 name', false],
  ['Lua for nginx', "local redis = require 'resty.redis'\nreturn redis.call('GET', 'a')", false],
  ['definitions for an editor', '---@meta\nredis = {}\nfunction redis.call(command, ...) end', false],
  ['Lua without Redis', 'return 1', false],
])('tells %s', (_title, text, expected) => {
  expect(isOfRedis(text)).toBe(expected);
});
