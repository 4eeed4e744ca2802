/** Sliding windows whose members are their own timestamps. */
import { expect, it } from 'vitest';
import { lintProject, lintScript } from '../../../../src/lint.ts';

const linesFor = (source: string): readonly number[] =>
  lintScript(source)
    .filter(({ rule }) => rule === 'timestamp-member')
    .map(({ line }) => line);

const TRIM = "redis.call('ZREMRANGEBYSCORE', key, 0, now - 1000)";
const window = ({
  now = 'tonumber(ARGV[1])',
  count = `${TRIM} local count = redis.call('ZCARD', KEYS[1])`,
  add = "redis.call('ZADD', key, now, now)",
}): string => `local key, time = KEYS[1], redis.call('TIME') local now = ${now}\n${count}\n${add}`;

it.each([
  ['a time from the client', {}],
  ['seconds from TIME', { now: 'time[1]', count: "redis.call('ZCARD', key)" }],
  ['milliseconds from TIME', { now: 'time[1] * 1000 + math.floor(time[2] / 1000)' }],
  ['a converted member', { add: "redis.call('ZADD', key, now, tostring(now))" }],
  ['the argument itself as the member', { add: "redis.call('ZADD', key, now, ARGV[1])" }],
  ['a constant prefix', { add: "redis.call('ZADD', key, 'NX', now, 'at:' .. now)" }],
  ['ZCOUNT', { count: "local count = redis.call('ZCOUNT', key, now - 1000, now)" }],
  ['the length of a range', { count: `${TRIM} local all = redis.call('ZRANGE', key, 0, -1) local n = #all` }],
])('reports a window with %s', (_title, parts) => {
  expect(linesFor(window(parts))).toEqual([3]);
});

it.each([
  ['a request ID', { add: "redis.call('ZADD', key, now, now .. ':' .. ARGV[2])" }],
  ['the count in its member', { add: "redis.call('ZADD', key, now, now .. ':' .. count)" }],
  ['microseconds from TIME', { now: 'time[1] * 1000000 + time[2]' }],
  ['a time in nanoseconds', { now: 'ARGV[1] -- in nanoseconds' }],
  ['a sequence number', { now: "redis.call('INCR', KEYS[2])" }],
  ['a check for duplicates', { add: "if redis.call('ZADD', key, now, now) == 0 then return 0 end" }],
  ['no count', { count: TRIM }],
  ['a count of another key', { count: `${TRIM} redis.call('ZCARD', KEYS[2])` }],
  ['no sign that the score is a time', { count: "redis.call('ZCARD', key)" }],
])('accepts a sorted set with %s', (_title, parts) => {
  expect(linesFor(window(parts))).toEqual([]);
});

it.each([
  ['Date.now()', 1],
  ['Date.now(), "microservice", nanoid()', 1],
  ['process.hrtime.bigint()', 0],
  ['microtime.now()', 0],
])('in a source file that passes %s, reports %i diagnostics', async (clock, count) => {
  const { diagnostics } = await lintProject(['app.js'], {
    contents: { 'app.js': `redis.eval(\`${window({})}\`, 1, key, ${clock});` },
  });
  expect(diagnostics.filter(({ rule }) => rule === 'timestamp-member')).toHaveLength(count);
});

it('finishes checking a generated script with thousands of ZADD calls', () => {
  const source = "redis.call('ZADD', KEYS[1], ARGV[1], ARGV[1])\n".repeat(1500);
  expect(lintScript(source)).toEqual([]);
});
