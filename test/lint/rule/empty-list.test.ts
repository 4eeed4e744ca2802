/** Lists that may be empty although the script has counted something, or that a function unpacks. */
import { expect, it } from 'vitest';
import { lintScript } from '../../../src/lint.ts';

const found = (source: string): readonly string[] =>
  lintScript(source).map(({ line, column, rule }) => `${line}:${column} ${rule}`);

const old = "local old = redis.call('ZRANGEBYSCORE', KEYS[1], 0, ARGV[1])\n";
const remove = "return redis.call('ZREM', KEYS[1], unpack(old))";
const drop = "local function drop(ids) return redis.call('ZREM', KEYS[1], unpack(ids)) end\n";

it.each([
  [
    'a later page of a range that is counted',
    `if redis.call('ZCOUNT', KEYS[1], 0, 9) == 0 then return end\nlocal old = redis.call('ZRANGEBYSCORE', KEYS[1], 0, 9, 'LIMIT', ARGV[1], 5)\n${remove}`,
    '3:36 empty-list',
    `if redis.call('ZCOUNT', KEYS[1], 0, 9) == 0 then return end\nlocal old = redis.call('ZRANGEBYSCORE', KEYS[1], 0, 9, 'LIMIT', 0, 5)\n${remove}`,
  ],
  [
    'a reply that a function unpacks',
    `${drop}${old}drop(old)`,
    '1:68 empty-list',
    `${drop}${old}if #old > 0 then drop(old) end`,
  ],
  [
    'a reply that a function unpacks, of a key that is not counted',
    `${drop}drop(redis.call('SMEMBERS', KEYS[1]))`,
    '1:68 empty-list',
    `${drop}if redis.call('SCARD', KEYS[1]) > 0 then drop(redis.call('SMEMBERS', KEYS[1])) end`,
  ],
  [
    'a list of JSON that a function unpacks',
    `${drop}drop(cjson.decode(ARGV[1]))`,
    '1:68 empty-list',
    `${drop}drop(ARGV)`,
  ],
])('a mistake is found, and what is right is not: %s', (_title, wrong, finding, right) => {
  expect(found(wrong)).toEqual([finding]);
  expect(found(right)).toEqual([]);
});
