/** Fields that may be missing in a key that is there. */
import { expect, it } from 'vitest';
import { lintScript } from '../../../src/lint.ts';

const found = (source: string): readonly string[] =>
  lintScript(source).map(({ line, column, rule }) => `${line}:${column} ${rule}`);

it.each([
  [
    'a field of a key that is there',
    "if redis.call('EXISTS', KEYS[1]) == 0 then return end\nreturn redis.call('HGET', KEYS[1], 'n') + 1",
    '2:41 missing-key',
    "if redis.call('HEXISTS', KEYS[1], 'n') == 0 then return end\nreturn redis.call('HGET', KEYS[1], 'n') + 1",
  ],
  [
    'a field of a key that was written',
    "redis.call('HSET', KEYS[1], 'at', 0)\nreturn redis.call('HGET', KEYS[1], 'n') + 1",
    '2:41 missing-key',
    "redis.call('HSET', KEYS[1], 'at', 0, 'n', 0)\nreturn redis.call('HGET', KEYS[1], 'n') + 1",
  ],
])('a mistake is found, and what is right is not: %s', (_title, wrong, finding, right) => {
  expect(found(wrong)).toEqual([finding]);
  expect(found(right)).toEqual([]);
});
