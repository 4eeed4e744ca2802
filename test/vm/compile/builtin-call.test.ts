import { describe, expect, it } from 'vitest';
import { type LuaFunction, LuaVm, returnsOneValue } from '../../../src/vm/index.ts';

/**
 * Creates a VM with `name(first, …)`. It returns its first argument, prefixed with `known` if the call was specialised
 * at compile time.
 */
function makeVm(): LuaVm {
  const vm = new LuaVm();
  const plain: LuaFunction = returnsOneValue((first) => first);
  plain.specialize = (text) =>
    text === 'stranger' ? undefined : returnsOneValue((first) => `known ${String(first)}`);
  vm.registerGlobals({ name: plain });
  vm.globals.readonly = true;
  vm.freezeGlobals();
  return vm;
}

describe('a builtin function with a compile-time fast path for a constant first argument', () => {
  it.each([
    ["name('a')", 'known a'],
    ["name('a', 1 + #'b', 'c')", 'known a'],
    ["name('stranger')", 'stranger'],
    ["name('a' .. 'b')", 'ab'],
    ['name(7)', 7],
    // The argument is only known at run time.
    ["name(#'x' == 1 and 'a' or 'b')", 'a'],
    ["name(#'x' == 2 and 'a' or 'b')", 'b'],
    ["(function(x) return name(x) end)('a')", 'a'],
    ["(function(...) return name(...) end)('a')", 'a'],
  ])('uses the fast path only for a string constant that it recognises: %s', (call, answer) => {
    const vm = makeVm();
    expect(vm.call(vm.compile(`local result = ${call} return result`, '=test'))).toBe(answer);
  });

  it('returns a correct result when a later argument contains a branch', () => {
    const vm = makeVm();
    const body = vm.compile("local result = name('a', #'x' == 1 and 'b' or 'c') return result", '=test');
    expect(['a', 'known a']).toContain(vm.call(body));
  });
});
