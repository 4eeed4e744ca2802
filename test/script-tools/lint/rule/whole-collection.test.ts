/** Tests the opt-in rule for unbounded replies. */
import { expect, it } from 'vitest';
import { lintScript } from '../../../../src/lint.ts';

const diagnosticsFor = (request: string): readonly string[] =>
  lintScript(`return redis.call(${request})`, { rules: { 'whole-collection': 'warning' } }).map(
    ({ line, column, rule }) => `${line}:${column} ${rule}`,
  );

it.each([
  ["'ZRANGEBYSCORE', KEYS[1], '-inf', ARGV[1]", ['1:19 whole-collection']],
  ["'ZRANGE', KEYS[1], '-', '+', 'BYLEX'", ['1:19 whole-collection']],
  ["'ZRANGEBYSCORE', KEYS[1], '-inf', ARGV[1], 'LIMIT', 0, 100", []],
  ["'ZRANGEBYSCORE', KEYS[1], '-inf', unpack(ARGV)", []],
  ["'ZRANGE', KEYS[1], 0, ARGV[1]", []],
])(
  'the whole-collection rule reports a sorted set range only if it is by score or lex and has no LIMIT: %s',
  (request, diagnostics) => {
    expect(diagnosticsFor(request)).toEqual(diagnostics);
  },
);

it('reports the KEYS command under the slow-command rule, not under whole-collection', () => {
  expect(diagnosticsFor("'KEYS', ARGV[1]")).toEqual(['1:19 slow-command']);
});
