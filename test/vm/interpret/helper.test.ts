import { expect, it } from 'vitest';
import { LuaVm } from '../../../src/vm/index.ts';
import type { LuaFunction } from '../../../src/vm/value/value.ts';

const LONG_BODY = 'n = n + 1 '.repeat(200);

it.each([
  ['a small helper', false, 'local function f(n) return n end'],
  ['a small method', false, 'local M = {} function M.f(n) return n end local f = M.f'],
  ['a helper after a hot loop', false, 'for i = 1, 1e5 do end local function f(n) return n end'],
  ['a large recursive helper', false, `local function f(n) if n < 0 then f(0) end ${LONG_BODY} end`],
  ['a large function', true, `local function f(n) ${LONG_BODY} end`],
  ['a small callback', false, 'local f = assert(function(n) return n end)'],
])('in a library, %s starts out interpreted: %s', (_title, isInterpreted, source) => {
  const vm = new LuaVm();
  vm.expectLongLivedClosures();
  const closure = vm.call(vm.compileLazily(`${source} return f`, '=library').body) as LuaFunction;
  for (let i = 0; i < 500; i++) vm.call(closure, i);
  expect(closure.compiled !== undefined).toBe(isInterpreted);
});
