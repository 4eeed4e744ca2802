/** The rules that take "may reply nil" and "is not a key" from the command table. */
import { expect, it } from 'vitest';
import { lintScript } from '../../../../src/lint.ts';

const rulesFor = (source: string): readonly string[] => lintScript(source).map(({ rule }) => rule);

it.each([
  "return 1 + redis.call('MEMORY', 'USAGE', KEYS[1])",
  "return 1 + redis.call('OBJECT', 'IDLETIME', KEYS[1])",
  "return redis.call('GEODIST', KEYS[1], 'a', 'b') .. ' m'",
  "return redis.call('ZMPOP', 1, KEYS[1], 'MIN')[2]",
  "local entries = redis.call('XREAD', 'STREAMS', KEYS[1], '0')\nreturn entries[1]",
])('reports the unchecked nil reply in %j', (source) => {
  expect(rulesFor(source)).toEqual(['missing-key']);
});

it.each([
  "if redis.call('EXISTS', KEYS[1]) == 0 then return 0 end\nreturn 1 + redis.call('MEMORY', 'USAGE', KEYS[1])",
  "return 1 + (redis.call('OBJECT', 'IDLETIME', KEYS[1]) or 0)",
  "local entries = redis.call('XREAD', 'STREAMS', KEYS[1], '0')\nreturn entries and entries[1]",
])('accepts the checked nil reply in %j', (source) => {
  expect(rulesFor(source)).toEqual([]);
});

it.each([
  ["'XACK', KEYS[1], KEYS[2], ARGV[1]", true],
  ["'XGROUP', 'CREATE', KEYS[1], KEYS[2], '0'", true],
  ["'XREADGROUP', 'GROUP', KEYS[2], 'me', 'STREAMS', KEYS[1], '>'", true],
  ["'SET', KEYS[1], KEYS[2]", true],
  ["'ZADD', KEYS[1], KEYS[2], 'member'", true],
  ["'ZADD', KEYS[1], 1, KEYS[2]", false],
  ["'SADD', KEYS[1], KEYS[2]", false],
  ["'RENAME', KEYS[1], KEYS[2]", false],
  ["'SORT', KEYS[1], 'BY', KEYS[2], 'LIMIT', 0, 1", false],
  ["'BLPOP', KEYS[1], KEYS[2], unpack(ARGV)", false],
  ["'ZUNIONSTORE', KEYS[1], ARGV[1], KEYS[2]", false],
])(
  "the value-in-keys rule flags KEYS[2] only if it can't be a key name in redis.call(%s) (flagged: %s)",
  (args, isValue) => {
    expect(rulesFor(`return redis.call(${args})`).includes('value-in-keys')).toBe(isValue);
  },
);
