/** The microseconds of TIME, joined to its seconds without leading zeros. */
import { expect, it } from 'vitest';
import { Engine } from '../../../../src/index.ts';
import { lintScript } from '../../../../src/lint.ts';

const messagesFor = (code: string): readonly string[] =>
  lintScript(`local time = redis.call('TIME') ${code}`)
    .filter(({ rule }) => rule === 'unpadded-time')
    .map(({ message }) => message);

it.each([
  'return tonumber(time[1] .. time[2])',
  "return time[1] .. '.' .. time[2]",
  "local s, us = time[1], tostring(time[2]) local now = s .. '.' .. us return tonumber(now)",
  'return (time[1] .. time[2]) - ARGV[1]',
  'return time[1] .. time[2] > ARGV[1]',
  'return tonumber(time[1] .. string.sub(time[2], 1, 3))',
  'return tonumber(time[1] .. time[2]:sub(1, 3))',
  "redis.call('ZADD', KEYS[1], time[1] .. time[2], ARGV[1])",
  "redis.call('HSET', KEYS[1], 'at', time[1] .. '.' .. time[2], 'by', ARGV[1])",
  "redis.call('SET', KEYS[1], time[1] .. '.' .. time[2])",
  "return tonumber(string.format('%d.%d', time[1], time[2]))",
  "return tonumber(table.concat(time, '.'))",
])('reports %s', (code) => {
  expect(messagesFor(code)).toEqual([expect.stringContaining('leading zeros')]);
});

it.each([
  "return tonumber(time[1] .. string.format('%06d', time[2]))",
  "return string.format('%d.%06d', time[1], time[2])",
  "redis.call('ZADD', KEYS[1], time[1], time[1] .. time[2])",
  "redis.call('ZADD', KEYS[1], time[1], time[1] .. '.' .. time[2])",
  "redis.call('HSET', KEYS[1], time[1] .. '.' .. time[2], ARGV[1])",
  "return time[1] .. '.' .. time[2] .. ':' .. ARGV[1]",
  "return time[1] .. '-' .. time[2]",
  'return tonumber(ARGV[1] .. ARGV[2])',
  "time[2] = string.format('%06d', time[2]) return tonumber(time[1] .. '.' .. time[2])",
  'math.randomseed(tonumber(time[1] .. time[2]))',
  "return tonumber(time[1] .. string.format('%06d', time[2]):sub(1, 3))",
])('accepts %s', (code) => {
  expect(messagesFor(code)).toEqual([]);
});

it('suggests code that keeps the zeros', () => {
  const [advice] = /string\.format.*/.exec(messagesFor("return time[1] .. '.' .. time[2]")[0]!) ?? [];
  const engine = new Engine({ clock: 'manual', startMs: 1_800_000_000_005 });
  expect(engine.eval(`local time = redis.call('TIME') return ${advice}`)).toBe('1800000000.005000');
});

it('suggests milliseconds if the script takes three digits', () => {
  const [advice] =
    /string\.format.*/.exec(messagesFor('return tonumber(time[1] .. time[2]:sub(1, 3))')[0]!) ?? [];
  const engine = new Engine({ clock: 'manual', startMs: 1_800_000_000_005 });
  expect(engine.eval(`local time = redis.call('TIME') return ${advice}`)).toBe('1800000000005');
});
