/** Values passed through local functions, unbounded arrays, JSON round trips, and former false positives. */
import { expect, it } from 'vitest';
import { lintScript } from '../../../src/lint.ts';

const GET = "redis.call('GET', KEYS[1])";
const DUE = "local due = redis.call('ZRANGEBYSCORE', KEYS[1], 0, ARGV[1])\nif #due == 0 then return end\n";
const PUSH = "redis.call('RPUSH', KEYS[2], unpack(list))";
const COPY = `${DUE}local list = { 'first' }\nfor _, id in ipairs(due) do\n`;
const SAVE = "job.done = true\nredis.call('SET', KEYS[1], cjson.encode(job))";
const STORED = `local text = ${GET}\nif not text then return end\n`;

it.each<[string, string, string | undefined]>([
  [
    'reports a GET reply that a helper compares with nil',
    `local function gone(v) return v == nil end\nreturn gone(${GET})`,
    'never-equal',
  ],
  [
    'reports a nil comparison through two helpers',
    `local function a(v) return v == nil end\nlocal b = function(v) return a(v) end\nreturn b(${GET})`,
    'never-equal',
  ],
  [
    'reports an ARGV string that a helper compares with a number',
    'local function big(n) return n > 10 end\nreturn big(ARGV[1])',
    'type-error',
  ],
  [
    'reports two ARGV strings that a helper compares with >',
    `local function later(a, b) return a > b end\nreturn later(ARGV[1], ARGV[2])`,
    'string-order',
  ],
  [
    'reports an EXISTS count that a helper uses as a condition',
    "local function f(n) if n then return 1 end end\nreturn f(redis.call('EXISTS', KEYS[1]))",
    'always-true',
  ],
  [
    'reports a fraction that a helper uses as a TTL',
    "local function f(s) redis.call('EXPIRE', KEYS[1], s) end\nf(ARGV[1] / 1000)",
    'fraction-argument',
  ],
  [
    'accepts a helper whose callers pass different types',
    'local function f(v, isList) if isList then return #v end return v + 1 end\nreturn f(KEYS, true) + f(1)',
    undefined,
  ],
  [
    'accepts a nil comparison in a helper that may have unknown callers',
    `local function gone(v) return v == nil end\nreturn { gone(${GET}), pcall(gone) }`,
    undefined,
  ],
  [
    'accepts a helper that checks an optional parameter for nil',
    'local function f(n) if n == nil then return 0 end return n end\nreturn f(#KEYS)',
    undefined,
  ],

  ['reports unpack() of an unbounded ZRANGEBYSCORE reply', `${DUE}return { unpack(due) }`, 'unpack-limit'],
  [
    'reports unpack() of an unbounded reply in a helper',
    `local function push(list) ${PUSH} end\n${DUE}push(due)`,
    'unpack-limit',
  ],
  [
    'reports unpack() of an unbounded reply up to its full length',
    `${DUE}return unpack(due, 1, #due)`,
    'unpack-limit',
  ],
  [
    'reports unpack() of an unbounded redis.pcall reply',
    "local all = redis.pcall('XRANGE', KEYS[1], '-', '+')\nreturn all.err or { unpack(all) }",
    'unpack-limit',
  ],
  [
    'reports unpack() of an array built from an unbounded reply',
    `${COPY}table.insert(list, id) end\n${PUSH}`,
    'unpack-limit',
  ],
  [
    'accepts unpack() of a range with LIMIT',
    "return { unpack(redis.call('ZRANGE', KEYS[1], 0, ARGV[1], 'BYSCORE', 'LIMIT', 0, 100)) }",
    undefined,
  ],
  [
    'accepts unpack() in batches',
    `${DUE}for i = 1, #due, 1000 do redis.call('RPUSH', KEYS[2], unpack(due, i, math.min(i + 999, #due))) end`,
    undefined,
  ],
  [
    'accepts unpack() after a length check',
    `${DUE}if #due < 5000 then redis.call('RPUSH', KEYS[2], unpack(due)) end`,
    undefined,
  ],
  [
    'accepts unpack() of an array filled by a loop that can break',
    `${COPY}list[#list + 1] = id if id == ARGV[2] then break end end\n${PUSH}`,
    undefined,
  ],

  [
    'reports stored JSON that is decoded, encoded and written back',
    `${STORED}local job = cjson.decode(text)\n${SAVE}`,
    'json-round-trip',
  ],
  [
    'reports a JSON round trip that decodes with pcall',
    `${STORED}local ok, job = pcall(cjson.decode, text)\nif not ok then return end\n${SAVE}`,
    'json-round-trip',
  ],
  [
    'reports a JSON round trip through helpers',
    `local function load(t) return cjson.decode(t) end\nlocal function save(job) ${SAVE} end\n${STORED}save(load(text))`,
    'json-round-trip',
  ],
  [
    'accepts a round trip of JSON that the script creates itself',
    `local text = ${GET}\nlocal job = text and cjson.decode(text) or {}\n${SAVE}`,
    undefined,
  ],
  [
    'accepts re-encoded JSON that is only returned',
    `${STORED}return cjson.encode(cjson.decode(text))`,
    undefined,
  ],

  ['reports a hash field passed in KEYS', "return redis.call('HGET', KEYS[1], KEYS[2])", 'value-in-keys'],
  [
    'accepts a KEYS entry that is used as both a key and a field',
    "redis.call('HDEL', KEYS[1], KEYS[2]) return redis.call('DEL', KEYS[2])",
    undefined,
  ],
  [
    'accepts a redundant check for false',
    "if ARGV[1] ~= false and ARGV[1] ~= '' then return 1 end",
    undefined,
  ],
  ["accepts comparing a reply with both 0 and '0'", `local v = ${GET}\nreturn v == 0 or v == '0'`, undefined],
  [
    'reports a GET reply that is checked for nil instead of false',
    `local v = ${GET}\nreturn v == nil or v == ''`,
    'never-equal',
  ],
  [
    'accepts a truthiness check of an array before its first element is compared',
    "local l = redis.call('LRANGE', KEYS[1], 0, 9)\nif l and l[1] == ARGV[1] then return 1 end",
    undefined,
  ],
  [
    'accepts a nil check before an equality check',
    `local v = ${GET}\nreturn v ~= nil and v == ARGV[1]`,
    undefined,
  ],
  [
    'accepts arithmetic on an unchecked HGET reply by default',
    "return redis.call('HGET', KEYS[1], 'n') + 1",
    undefined,
  ],
  [
    'accepts comparing strings of equal length with <',
    'local a, b = ARGV[1], ARGV[2]\nif #a ~= #b then return #a < #b end\nreturn a < b',
    undefined,
  ],
  ['accepts comparing a substring with >', 'return string.sub(ARGV[1], 1, 3) > ARGV[2]', undefined],
  [
    'accepts halving the length of a WITHSCORES reply',
    "local l = redis.call('ZRANGE', KEYS[1], 0, 9, 'WITHSCORES')\nreturn redis.call('LTRIM', KEYS[2], 0, #l / 2)",
    undefined,
  ],
  ['accepts a hard-coded key if no cluster is targeted', "return redis.call('GET', 'total')", undefined],
])('the linter %s', (_title, source, rule) => {
  expect(lintScript(source).map((each) => each.rule)).toEqual(rule === undefined ? [] : [rule]);
});

it.each([
  ["redis.call('GET', 'user:' .. cjson.decode(ARGV[1]).id) return KEYS[1]", 'undeclared-key'],
  ["#!lua flags=no-cluster\nreturn redis.call('GET', KEYS[1])", 'refused-by-target'],
])("with target: 'cluster', the linter reports one portability problem in the script %s", (source, rule) => {
  expect(lintScript(source, { target: 'cluster' }).map((each) => each.rule)).toEqual([rule]);
});
