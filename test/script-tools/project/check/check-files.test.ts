/** Tests which Lua files count as Redis scripts, and where their diagnostics are reported. */
import { expect, it } from 'vitest';
import { type CheckResult, checkFiles } from '../../../../src/script-tools/project/check/check-files.ts';
import { Linters } from '../../../../src/script-tools/project/check/config-file.ts';
import { isRedisScript } from '../../../../src/script-tools/project/check/redis-lua.ts';

it.each([
  ['a script', "return redis.call('GET', KEYS[1])", true],
  [
    'a script with a redis-cli usage comment',
    "--[[\nredis-cli --eval a.lua key\n]]\nreturn redis.call('GET', KEYS[1])",
    true,
  ],
  [
    'a list of redis-cli commands',
    'SET name "Tim"\nEVAL "return redis.call(\'GET\', KEYS[1])" 1 name',
    false,
  ],
  ['Lua for nginx', "local redis = require 'resty.redis'\nreturn redis.call('GET', 'a')", false],
  ['type definitions for an editor', '---@meta\nredis = {}\nfunction redis.call(command, ...) end', false],
  ['Lua for Tarantool', 'return box.space.users:get(KEYS[1])', false],
  ['a script with a local variable named box', 'local box = cjson.decode(ARGV[1])\nreturn box.width', true],
  ['Lua without Redis', 'return 1', false],
])('isRedisScript tells Redis scripts from other Lua files: %s', (_title, text, expected) => {
  expect(isRedisScript(text)).toBe(expected);
});

/** Checks the files as if the user had named the first one. */
function check(files: Readonly<Record<string, string>>): CheckResult {
  const linters = new Linters({}, '.');
  const [path = ''] = Object.keys(files);
  return checkFiles([{ path, isNamedExplicitly: true }], { linters, readEditorText: (file) => files[file] });
}

it.each([
  ['Lua for nginx is not checked', "local redis = require 'resty.redis'\nngx.say(redis.new())", 0],
  ['a Kong plugin is not checked', 'return kong.response.exit(429)', 0],
  ['a script that uses nginx by mistake is checked', "return redis.call('SET', KEYS[1], ngx.now())", 1],
])('when a file is passed to the linter by name, %s', (_title, text, errors) => {
  const { diagnostics } = check({ 'a.lua': text });
  expect(diagnostics.map(({ rule }) => rule)).toEqual([errors === 1 ? 'unknown-global' : 'not-checked']);
});

it.each([
  ['a string', { 'a.ts': "\n\nconst A = `\nif KEYS[1] then\nredis.call('PING')`;" }, 'at line 4'],
  ['an included file', { 'a.lua': '--- @include "b"\nreturn 1', 'b.lua': 'if KEYS[1] then' }, 'at b.lua:1'],
])('reports where an unclosed block begins, in %s', (_title, files, place) => {
  expect(check(files).diagnostics[0]?.message).toContain(`(to close 'if' ${place})`);
});

it('sorts diagnostics by their position in the file, not in the concatenated script', () => {
  const source = `const B = "redis.call('GETT') ";\nconst A = "redis.call('SETT') " + B;`;
  expect(check({ 'a.ts': source }).diagnostics.map(({ line }) => line)).toEqual([1, 2]);
});
