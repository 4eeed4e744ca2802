import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { type LuaFunction, LuaTable, type LuaValue, type LuaVm } from '../../../src/vm/index.ts';
import { makeVm } from '../library.ts';

/** Creates a VM with read-only globals, as in the sandbox. */
function makeReadonlyVm(): LuaVm {
  const { vm } = makeVm();
  for (const name of ['math', 'string', 'table']) (vm.globals.get(name) as LuaTable).readonly = true;
  vm.globals.readonly = true;
  return vm;
}

/** Returns an expression's value, or its error message. */
function evaluate(vm: LuaVm, expression: string): unknown {
  try {
    return vm.call(vm.compile(`return ${expression}`, '=test'));
  } catch (error) {
    return String(error);
  }
}

const open = makeReadonlyVm();
const fixed = makeReadonlyVm();
fixed.freezeGlobals();

/** Numbers and non-numbers, as Lua source. */
const ARGUMENTS = ['0', '(-0)', '1', '-1.5', '2.5', '(0/0)', '(1/0)', '(-1/0)', '"3.5"', '"x"', 'nil'];
const LISTS = ['', ...ARGUMENTS, ...ARGUMENTS.flatMap((a) => ARGUMENTS.map((b) => `${a},${b}`)), '1,2,3'];

describe('read-only globals that are inlined at compile time', () => {
  test.each(['floor', 'ceil', 'abs', 'sqrt', 'max', 'min'])(
    'an inlined math.%s returns the same result as a regular call',
    (name) => {
      for (const list of LISTS)
        for (const call of [`1/math.${name}(${list})`, `unpack({math.${name}(${list})})`])
          expect(evaluate(fixed, call), call).toEqual(evaluate(open, call));
    },
  );

  test.each([
    'tonumber("7") + tonumber("0x10")',
    '{type(1), type("a"), type(nil)}[2]',
    'type()',
    'tostring()',
    'math.floor("x")',
    'math.floor({})',
    'math.nothing',
    'math.nothing()',
    'nothing()',
    'string.rep("ab", 3, 4) .. string.sub("hello", 2, -2)',
    'select("#", string.byte("abc", 1, -1))',
    'table.concat({math.max(1, 2), string.len("abc")}, ",")',
    '(function(f) return f(1.5) end)(math.floor)',
    '(function(...) return math.max(...) end)(3, 9, 4)',
    '_G.math.floor(2.5)',
    'pcall(string.rep)',
    'math.pi + math.huge',
  ])('%s returns the same result as with a run-time lookup', (expression) => {
    const shown = `tostring((function() return ${expression} end)())`;
    expect(evaluate(fixed, shown)).toEqual(evaluate(open, shown));
  });

  test('reflect values that the host sets later through declareTableGlobal', () => {
    const { vm } = makeVm();
    const set = vm.declareTableGlobal('KEYS');
    vm.globals.readonly = true;
    vm.freezeGlobals();
    const body = vm.compile('return KEYS, _G.KEYS, rawget(_G, "KEYS")', '=test');
    for (const table of [new LuaTable(), new LuaTable()]) {
      set(table);
      for (const seen of vm.call(body) as readonly LuaValue[]) expect(seen).toBe(table);
    }
  });
});

/** Yields every builtin reachable from the globals, with its name. */
function* builtinsOf(table: LuaTable, prefix = ''): Iterable<readonly [string, LuaFunction]> {
  for (let at = table.advanceCursor(0); at >= 0; at = table.advanceCursor(at)) {
    const name = `${prefix}${String(table.keyAt(at))}`;
    const value = table.valueAt(at);
    if (typeof value === 'function') yield [name, value];
    else if (value instanceof LuaTable && value !== table && prefix === '')
      yield* builtinsOf(value, `${name}.`);
  }
}

const singleValueBuiltins = [...builtinsOf(makeVm().vm.globals)].filter(
  ([, builtin]) => builtin.resultType !== undefined,
);

describe('builtins that are marked as returning one value', () => {
  test('include more than 30 functions, so that the next test checks enough of them', () =>
    expect(singleValueBuiltins.length).toBeGreaterThan(30));

  test.each(singleValueBuiltins)(
    '%s returns one value of its declared type for any arguments',
    async (_name, builtin) => {
      const value: fc.Arbitrary<LuaValue> = fc.oneof(
        fc.double(),
        fc.integer({ min: -9, max: 9 }),
        fc.string({ maxLength: 5 }),
        fc.constantFrom<LuaValue>(undefined, true, false, '10', '%d %s'),
        fc.array(fc.integer(), { maxLength: 3 }).map(tableOf),
      );
      await fc.assert(
        fc.property(fc.array(value, { maxLength: 4 }), (args) => {
          let result: unknown;
          try {
            result = builtin(...args);
          } catch {
            return;
          }
          assert.equal(Array.isArray(result), false);
          if (builtin.resultType === 'number') assert.equal(typeof result, 'number');
        }),
      );
    },
  );
});

function tableOf(items: readonly number[]): LuaTable {
  const table = new LuaTable();
  items.forEach((item, i) => {
    table.set(i + 1, item);
  });
  return table;
}
