/** Comparisons in which alphabetical order is intended. */
import { expect, it } from 'vitest';
import { lintScript } from '../../../../src/lint.ts';

const isReported = (source: string): boolean =>
  lintScript(source).some(({ rule }) => rule === 'string-order');

it.each([
  'local first = ARGV[1] .. ARGV[2] return KEYS[1] >= first',
  "return KEYS[1] < ('job:' .. ARGV[1])",
  "local page = redis.call('SCAN', 0) for _, name in ipairs(page[2]) do if name < ARGV[1] then return name end end",
  "local names = redis.call('KEYS', '*') return names[1] < ARGV[1]",
])('accepts a range of key names: %s', (source) => {
  expect(isReported(source)).toBe(false);
});

it.each([
  "return (redis.call('GET', KEYS[1]) or '0') < KEYS[2]",
  "return (redis.call('GET', KEYS[1]) or '0') < ARGV[1] .. '000'",
  "local page = redis.call('SCAN', 0) return page[1] < ARGV[1]",
  "local page = redis.call('ZSCAN', KEYS[1], 0) return page[2][2] < ARGV[1]",
])('reports strings that may be numbers: %s', (source) => {
  expect(isReported(source)).toBe(true);
});
