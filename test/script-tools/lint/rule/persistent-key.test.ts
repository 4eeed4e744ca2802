/**
 * Keys that a script may leave without a TTL. The same scripts also run on redis-server, to confirm which keys have
 * one.
 */
import { describe, expect, it } from 'vitest';
import { lintScript } from '../../../../src/lint.ts';
import { oracleAvailable } from '../../../support/redis/oracle.ts';
import { oracleClient } from '../../../support/redis/oracle-client.ts';

/** In the rows, `R(` stands for `redis.call(`, and `K` for the first key. */
const script = (row: string): string => row.replace(/\bR\(/g, 'redis.call(').replace(/\bK\b/g, 'KEYS[1]');

const diagnosticsFor = (row: string): readonly string[] =>
  lintScript(script(row), {
    rules: { 'persistent-key': 'warning', 'unused-position': 'off', 'missing-key': 'off' },
  }).map(({ line, rule }) => `${line} ${rule}`);

/** The diagnostic is expected on the last line. */
const PERSISTENT = [
  "R('SADD', K, 1) R('EXPIRE', K, 60, 'GT')",
  "R('SADD', K, 1) R('PEXPIRE', K, 60000, 'xx')",
  "R('SADD', K, 1) R('EXPIRE', K, 60, 'LT', 'XX')",
  "R('SET', K, 0, 'XX', 'EX', 60)\nR('INCR', K)",
  "R('ZADD', K, 'GT', 1, 'XX')",
  "R('INCR', K)",
  "R('SET', K, 1, 'NX')",
  "R('HSET', K, 'a', 1) R('HSET', K, 'b', 1)",
  "R('MSET', KEYS[2], 1, K, 1) R('EXPIRE', KEYS[2], 60)",
  "R('EXPIRE', K, 60)\nR('ZADD', K, 1, 'a')",
  "R('SETEX', K, 60, 1)\nR('PERSIST', K)",
  "R('SETEX', K, 60, 1)\nR('GETSET', K, 2)",
  "local ttl = tonumber(ARGV[1]) if ttl % 2 == 0 then R('SET', K, 1) else R('EXPIRE', K, ttl) end",
  "R('INCR', K) R('SETEX', KEYS[2], 60, 1)",
  "if R('INCR', K) == 0 then R('DEL', K) end",
  "if R('EXISTS', K) == 1 then R('EXPIRE', K, 60) else R('SADD', K, 1) end",
  "local n = tonumber(R('GET', K) or 0)\nif n >= 5 then return end\nR('DECR', K)",
  "local n = tonumber(R('GET', K))\nif not n then n = 0 end\nif n < 5 then R('APPEND', K, 1) end",
  "local function add(key) R('INCR', key) end add(KEYS[2]) R('EXPIRE', KEYS[2], 60) add(K)",
  "local words = { 'PUBLISH', 'a', 'b' } R(unpack(words))\nR('INCR', K)",
];

const EXPIRING = [
  "R('SADD', K, 1) R('EXPIRE', K, 60, 'LT')",
  "R('SADD', K, 1) R('EXPIRE', K, 60, 'NX') R('EXPIRE', K, 60, 'GT')",
  "R('ZADD', K, 'GT', 'XX', 1, 'a')",
  "R('SET', K, 1, 'NX', 'PX', 60000)",
  "R('SETEX', K, 60, 1) R('SET', K, 2, 'KEEPTTL')",
  "R('SET', K, 0, 'EX', 60, 'NX') R('INCR', K)",
  "local key = K R('HSET', key, 'a', 1) R('EXPIRE', K, 60, 'NX') R('HSET', key, 'b', 1)",
  "if R('INCR', K) == 1 then R('EXPIRE', K, 60) end",
  "if R('INCR', K) > 1 then return 0 else R('EXPIRE', K, 60) end",
  "R('INCR', K) if R('TTL', K) < 0 then R('EXPIRE', K, 60) end",
  "R('SADD', K, 1) R('DEL', KEYS[2], K)",
  "R('SADD', K, 1) R('RENAME', K, KEYS[2])",
  "R('ZADD', K, 'XX', 1, 'a')",
  "if R('EXISTS', K) == 1 then R('INCR', K) end",
  "if R('PTTL', K) < 0 then return end R('INCR', K)",
  "if R('HGET', K, 'owner') ~= 'me' then return end R('HINCRBY', K, 'n', 1)",
  "if tonumber(R('GET', K) or 0) > 0 then R('DECR', K) end",
  "assert(R('GET', K)) R('DECR', K)",
  "if tonumber(R('GET', K)) >= 2 then R('DECRBY', K, 2) else R('DECR', K) end",
  "for _, id in ipairs(R('ZRANGE', K, 0, 9)) do R('ZINCRBY', K, 1, id) end",
  "local isOld = R('EXISTS', K) == 1 if isOld then R('INCR', K) else R('SETEX', K, 60, 1) end",
  "local ttl = tonumber(ARGV[1]) if ttl > 0 then R('SET', K, 1, 'EX', ttl) else R('SET', K, 1) end",
  "R('INCR', K) for i = 1, #KEYS do R('EXPIRE', KEYS[i], 60) end",
  "local function touch(key) R('EXPIRE', key, 60) end R('INCR', K) touch(K)",
  "local function add(key) R('INCR', key) end add(K) R('EXPIRE', K, 60)",
  "local function add(key, n) if n > 0 then add(key, n - 1) end R('INCR', key) end add(K, 2) R('EXPIRE', K, 60)",
  "R('INCR', K) local words = { 'EXPIRE', K, 60 } R(unpack(words))",
];

it.each(PERSISTENT)('reports the key without a TTL once in %s', (row) => {
  expect(diagnosticsFor(row)).toEqual([`${row.split('\n').length} persistent-key`]);
});

it.each(EXPIRING)('reports nothing for a script that leaves no key without a TTL: %s', (row) => {
  expect(diagnosticsFor(row)).toEqual([]);
});

it('the persistent-key rule is off by default, and suggests how to add a TTL when enabled', () => {
  const source = script("R('SET', K, 1) R('INCR', KEYS[2])");
  expect(lintScript(source)).toEqual([]);
  expect(lintScript(source, { rules: { 'persistent-key': 'error' } }).map(({ message }) => message)).toEqual([
    'SET may leave this key without a TTL; add EX or PX',
    'INCR may leave this key without a TTL; call EXPIRE after it',
  ]);
});

it('the persistent-key rule stays silent where the no-expiry or lost-expiry rule already reports the key', () => {
  expect(diagnosticsFor("if R('INCR', K) > 10 then return 0 end")).toEqual(['1 no-expiry']);
  expect(diagnosticsFor("R('SETEX', K, 60, 1) R('SET', K, 2)")).toEqual(['1 lost-expiry']);
});

describe.skipIf(!oracleAvailable)('on redis-server (needs redis-server)', () => {
  const client = oracleClient();

  it('exactly the reported scripts leave the key without a TTL', async () => {
    for (const row of [...PERSISTENT, ...EXPIRING]) {
      await client.call('FLUSHALL');
      await client.call('EVAL', script(row), '2', 'key', 'other', '60');
      expect((await client.call('TTL', 'key')) === ':-1\r\n', row).toBe(PERSISTENT.includes(row));
    }
  });
});

it.each([
  ["R('SET', K, 1) R('EXPIRE', K, 60, 'GT')", 'lost-expiry'],
  ["R('EXPIRE', K, 60, 'GT') R('SET', K, 1)", 'lost-expiry'],
  ["if R('INCR', K) > 5 then return 0 end R('EXPIRE', K, 60, 'GT')", 'no-expiry'],
  ["local lock = K R('SET', lock, 1, 'NX') R('PEXPIRE', lock, 60, 'XX')", 'no-expiry'],
])('the default rules know that GT and XX only change an existing TTL: %s', (row, rule) => {
  expect(lintScript(script(row)).map((each) => each.rule)).toEqual([rule]);
});

it('the advice for a key that only gets EXPIRE with GT names the cause', () => {
  const source = script("R('SADD', K, 1) R('EXPIRE', K, 60, 'GT')");
  expect(lintScript(source, { rules: { 'persistent-key': 'warning' } })[0]?.message).toBe(
    'SADD may leave this key without a TTL; EXPIRE with GT or XX only changes an existing TTL, so call it with NX first',
  );
});

it.each([
  ["'FIELDS', 1, 'xx'", []],
  ["'XX', 'FIELDS', 1, 'xx'", ['persistent-key']],
])('HEXPIRE only has options before its fields: %s', (rest, rules) => {
  const source = script(`R('HSET', K, 'xx', 1) R('HEXPIRE', K, 60, ${rest})`);
  const diagnostics = lintScript(source, { rules: { 'persistent-key': 'warning' } });
  expect(diagnostics.map(({ rule }) => rule)).toEqual(rules);
});
