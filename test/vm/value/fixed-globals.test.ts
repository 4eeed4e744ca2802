import assert from 'node:assert/strict';
import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { type LuaFunction, LuaTable, type LuaValue, type LuaVm } from '../../../src/vm/index.ts';
import { makeVm } from '../library.ts';

/** A VM whose globals no code can change, as in the sandbox. */
function makeClosedVm(): LuaVm {
  const { vm } = makeVm();
  for (const name of ['math', 'string', 'table']) (vm.globals.get(name) as LuaTable).readonly = true;
  vm.globals.readonly = true;
  return vm;
}

/** What an expression gives, or the message of its error. */
function answer(vm: LuaVm, expression: string): unknown {
  try {
    return vm.call(vm.compile(`return ${expression}`, '=test'));
  } catch (error) {
    return String(error);
  }
}

const open = makeClosedVm();
const fixed = makeClosedVm();
fixed.fixGlobals();

/** Numbers as Lua source, and what is none. */
const ARGUMENTS = ['0', '(-0)', '1', '-1.5', '2.5', '(0/0)', '(1/0)', '(-1/0)', '"3.5"', '"x"', 'nil'];
const LISTS = ['', ...ARGUMENTS, ...ARGUMENTS.flatMap((a) => ARGUMENTS.map((b) => `${a},${b}`)), '1,2,3'];

describe('a global that scripts cannot change is compiled into the code', () => {
  test.each(['floor', 'ceil', 'abs', 'sqrt', 'max', 'min'])(
    'math.%s is in place what it is called',
    (name) => {
      for (const list of LISTS)
        for (const call of [`1/math.${name}(${list})`, `unpack({math.${name}(${list})})`])
          expect(answer(fixed, call), call).toEqual(answer(open, call));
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
  ])('%s gives the same as when it is looked up', (expression) => {
    const shown = `tostring((function() return ${expression} end)())`;
    expect(answer(fixed, shown)).toEqual(answer(open, shown));
  });

  test('show what their setters set', () => {
    const { vm } = makeVm();
    const set = vm.globalSetter('KEYS');
    vm.globals.readonly = true;
    vm.fixGlobals();
    const body = vm.compile('return KEYS, _G.KEYS, rawget(_G, "KEYS")', '=test');
    for (const table of [new LuaTable(), new LuaTable()]) {
      set(table);
      for (const seen of vm.call(body) as readonly LuaValue[]) expect(seen).toBe(table);
    }
  });
});

/** Every builtin among the globals by its name. */
function* builtinsOf(table: LuaTable, prefix = ''): Iterable<readonly [string, LuaFunction]> {
  for (let at = table.advance(0); at >= 0; at = table.advance(at)) {
    const name = `${prefix}${String(table.keyAt(at))}`;
    const value = table.valueAt(at);
    if (typeof value === 'function') yield [name, value];
    else if (value instanceof LuaTable && value !== table && prefix === '')
      yield* builtinsOf(value, `${name}.`);
  }
}

const promising = [...builtinsOf(makeVm().vm.globals)].filter(([, builtin]) => builtin.gives !== undefined);

describe('a builtin that is marked as returning one value', () => {
  test('is one of many', () => expect(promising.length).toBeGreaterThan(30));

  test.each(promising)('%s keeps it, whatever it is called with', (_name, builtin) => {
    const value: fc.Arbitrary<LuaValue> = fc.oneof(
      fc.double(),
      fc.integer({ min: -9, max: 9 }),
      fc.string({ maxLength: 5 }),
      fc.constantFrom<LuaValue>(undefined, true, false, '10', '%d %s'),
      fc.array(fc.integer(), { maxLength: 3 }).map(tableOf),
    );
    fc.assert(
      fc.property(fc.array(value, { maxLength: 4 }), (args) => {
        let result: unknown;
        try {
          result = builtin(...args);
        } catch {
          return;
        }
        assert.equal(Array.isArray(result), false);
        if (builtin.gives === 'number') assert.equal(typeof result, 'number');
      }),
    );
  });
});

function tableOf(items: readonly number[]): LuaTable {
  const table = new LuaTable();
  items.forEach((item, i) => {
    table.set(i + 1, item);
  });
  return table;
}
