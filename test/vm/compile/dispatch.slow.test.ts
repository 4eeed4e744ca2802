import { expect, it } from 'vitest';
import { MAX_STRUCTURED_BLOCKS } from '../../../src/vm/compile/dispatch.ts';
import { makeVm } from '../library.ts';
import { readPrograms } from '../program.ts';
import { printedByVm } from '../program-world.ts';

/** No-op statements that make a function too large for structured code, so that it compiles to a dispatch loop. */
const PADDING = 'if false == nil then nothing = nil end '.repeat(MAX_STRUCTURED_BLOCKS / 2 + 1);

/** The control flow programs. They print their own line numbers, so the padding goes on their first line. */
const programs = readPrograms('vm').filter(({ name }) => /^(control|coroutine)\//.test(name));

it.each(programs)(
  'the Lua program $name prints the same output when it is so large that it compiles to a switch-based loop',
  (program) => {
    expect(printedByVm({ ...program, source: PADDING + program.source })).toBe(program.expected);
  },
);

it('a Lua function so large that it compiles to a switch-based loop can yield, and gets fresh loop variables', () => {
  const { vm } = makeVm();
  const body = `${PADDING} local fs = {} for i = 1, 3 do fs[i] = function() return i end end
    for i = 1, 3 do coroutine.yield(fs[i]()) end return 'end'`;
  const source = `local co = coroutine.wrap(function() ${body} end) return co(), co(), co(), co()`;
  expect(vm.call(vm.compile(source, '=large'))).toEqual([1, 2, 3, 'end']);
});

it.each([
  ['or', (n: number) => `return ${'nil or '.repeat(n)}1`],
  ['elseif', (n: number) => `local x if x then return 0 ${'elseif x then return 0 '.repeat(n)} end return 1`],
  ['break', (n: number) => `while true do ${'if x then break end '.repeat(n)} break end return 1`],
  ['loops', (n: number) => `${'for i = 1, 1 do x = i end '.repeat(n)} return x`],
])('compiles and runs a function with thousands of `%s`', (_, make) => {
  const { vm } = makeVm();
  expect(vm.call(vm.compile(make(5000), '=long'))).toBe(1);
});
