/** Loops that take a flat array reply for a map. */
import { expect, it } from 'vitest';
import { Engine } from '../../../../src/index.ts';
import { lintScript } from '../../../../src/lint.ts';

const HGETALL = "redis.call('HGETALL', KEYS[1])";
const COPY = "redis.call('HSET', KEYS[2], k, v)";

const loop = (reply: string, body: string): string =>
  `local reply, out = ${reply}, {} for k, v in pairs(reply) do ${body} end return out`;
const messagesFor = (source: string): readonly string[] =>
  lintScript(source)
    .filter(({ rule }) => rule === 'flat-list-loop')
    .map(({ message }) => message);

it.each([
  COPY,
  "redis.call('SET', KEYS[2] .. ':' .. k, v)",
  "local key = KEYS[2] .. k redis.call('DEL', key)",
  "if k == 'owner' then return v end",
  'if k ~= ARGV[1] then return v end',
  "if k:find('^item') then return v end",
  "if string.sub(k, 1, 4) == 'item' then return v end",
  'if tonumber(k) < tonumber(ARGV[1]) then return v end',
  'table.insert(out, k)',
  'out[#out + 1] = k',
  "redis.call('HDEL', KEYS[1], tostring(k))",
  "local last last = k redis.call('HDEL', KEYS[1], last)",
  'out[k] = v if out.owner then return 1 end',
])('reports a loop with %s', (body) => {
  expect(messagesFor(loop(HGETALL, body))).toEqual([
    expect.stringContaining("'k' is 1, 2, 3 and so on, not a field"),
  ]);
});

it.each([
  "redis.call('RPUSH', KEYS[2], v)",
  `if k % 2 == 1 then ${COPY} end`,
  `if math.fmod(k, 2) == 1 then ${COPY} end`,
  `if k <= 10 then ${COPY} end`,
  `if k < #reply then ${COPY} end`,
  'table.insert(out, k, v)',
  'out[k] = v',
  'out[v] = k',
  'if tonumber(k) % 2 == 1 then table.insert(out, v) end',
  'redis.log(redis.LOG_DEBUG, tostring(k))',
  "local i = k if i % 2 == 1 then redis.call('ZADD', KEYS[2], i, v) end",
  'if k == tonumber(ARGV[1]) then return v end',
  "redis.log(redis.LOG_DEBUG, k .. ': ' .. v)",
  "if v == '' then return redis.error_reply(string.format('element %d is empty', k)) end",
])('accepts a loop with %s', (body) => {
  expect(messagesFor(loop(HGETALL, body))).toEqual([]);
});

it.each([
  `${HGETALL} or {}`,
  "redis.call('HSCAN', KEYS[1], 0)[2]",
  "redis.call('HRANDFIELD', KEYS[1], 1, 'WITHVALUES')",
  "redis.call('ZSCAN', KEYS[2], 0)[2]",
  "redis.call('ZRANGE', KEYS[2], 0, -1, 'withscores')",
  "redis.call('ZPOPMIN', KEYS[2])",
])('reports a loop over %s, which yields positions', (reply) => {
  const source = loop(reply, 'table.insert(out, k)');
  const engine = new Engine();
  engine.call('HSET', 'hash', 'field', 'value');
  engine.call('ZADD', 'set', 5, 'member');
  expect(engine.call('EVAL', source, 2, 'hash', 'set')).toEqual([1, 2]);
  expect(messagesFor(source)).toHaveLength(1);
});

it.each([
  loop("redis.call('ZRANGE', KEYS[1], 0, -1)", COPY),
  loop("redis.call('HKEYS', KEYS[1])", COPY),
  loop('cjson.decode(ARGV[1])', COPY),
  loop("redis.call('HSCAN', KEYS[1], 0, 'NOVALUES')[2]", COPY),
  loop("redis.call('HMGET', KEYS[1], 'a', 'withscores')", COPY),
  `local out = {} for k, v in pairs(${HGETALL}) do out[k] = tonumber(v) or v end return cjson.encode(out)`,
  `local r = ${HGETALL} for i = 1, #r, 2 do r[r[i]] = r[i + 1] r[i], r[i + 1] = nil, nil end for k, v in pairs(r) do ${COPY} end`,
  `redis.setresp(3) ${loop("redis.call('ZPOPMIN', KEYS[1], 5)", 'table.insert(out, k)')}`,
  `local reply = ${HGETALL} reply = { name = reply[2] } for k, v in pairs(reply) do ${COPY} end`,
])('accepts %s', (source) => {
  expect(messagesFor(source)).toEqual([]);
});

it('reports a loop that builds a map for cjson.encode, which then returns an array', () => {
  const source = `local out = {} for k, v in pairs(${HGETALL}) do out[k] = v end return cjson.encode(out)`;
  const engine = new Engine();
  engine.call('HSET', 'hash', 'field', 'value');
  expect(engine.call('EVAL', source, 1, 'hash')).toBe('["field","value"]');
  expect(messagesFor(source)).toHaveLength(1);
});
