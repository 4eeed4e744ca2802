import { expect, it } from 'vitest';
import { hasGuard, insertGuard, removeGuard } from '../../../src/base/fence/fenced-script.ts';

it.each([
  ['', 'return 1'],
  ['', '-- a comment\nreturn 1'],
  ['#!lua flags=no-writes\r\n', 'return 1'],
  ['--!df flags=disable-atomicity\n', 'return 1'],
  ['\n', '\nreturn 1'],
])('a guard goes between %j and %j, adds no line, and can be removed', (header, body) => {
  const guarded = insertGuard(header + body, 'do end');
  expect(guarded).toBe(`${header}--[[tidelock fence]] do end --[[end of fence]] ${body}`);
  expect(removeGuard(guarded)).toBe(header + body);
});

it('a script that only quotes a guard has none', () => {
  const source = `return [==[${insertGuard('', 'do end')}]==]`;
  expect([hasGuard(source), removeGuard(source)]).toEqual([false, source]);
});
