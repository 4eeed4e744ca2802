import { describe, expect, it } from 'vitest';
import { type LuaVm, RunAbort } from '../../../src/vm/index.ts';
import type { ActiveCall } from '../../../src/vm/trace/active-call.ts';
import { type LuaHook, setHook } from '../../../src/vm/trace/hook.ts';
import { makeVm } from '../library.ts';

/** Runs a program with a hook. Returns its result and the VM, which remains usable. */
function run(source: string, hook: LuaHook): { vm: LuaVm; result: unknown } {
  const { vm } = makeVm();
  setHook(vm, hook);
  return { vm, result: vm.call(vm.compile(source, '@program')) };
}

/** Returns the result of `look` for the call that first reaches this line. */
function inspectAt<Seen>(source: string, line: number, look: (call: ActiveCall) => Seen): Seen | undefined {
  let seen: Seen | undefined;
  run(source, {
    line: (call, current) => {
      if (current === line) seen ??= look(call);
    },
  });
  return seen;
}

const named = (variables: ActiveCall['locals']): readonly unknown[] =>
  variables.map(({ name, value }) => [name, value]);

/** Returns the call stack, innermost first, as names and lines. */
function stackOf(call: ActiveCall): readonly string[] {
  const stack: string[] = [];
  for (let at: ActiveCall | undefined = call; at !== undefined; at = at.caller)
    stack.push(`${at.name?.name ?? '?'}:${at.line}`);
  return stack;
}

describe('the variables of an active call', () => {
  const source = `local outer = 'o'
local function f(a, b, ...)
  local c = a + b
  do local hidden = 1 end
  for i = 5, 6 do
    local a = c * i
    outer = a
  end
  return ...
end
f(1, 2, 'x', 'y')`;

  it('include the locals in scope and the upvalues, with their values', () => {
    expect(inspectAt(source, 3, ({ locals }) => named(locals))).toEqual([
      ['a', 1],
      ['b', 2],
      ['arg', undefined],
    ]);
    expect(inspectAt(source, 7, ({ locals }) => named(locals))).toEqual([
      ['a', 1],
      ['b', 2],
      ['arg', undefined],
      ['c', 3],
      ['i', 5],
      ['a', 15],
    ]);
    expect(inspectAt(source, 7, ({ upvalues }) => named(upvalues))).toEqual([['outer', 'o']]);
  });

  it('can be modified by a hook, even if a closure has captured them', () => {
    const { result } = run(
      `local n = 1
local function get() return n end
local m = 2
return n + m, get()`,
      {
        line: ({ locals, upvalues }, line) => {
          for (const local of line === 4 ? locals : []) if (local.name !== 'get') local.value = 20;
          for (const upvalue of line === 2 ? upvalues : []) upvalue.value = 21;
        },
      },
    );
    expect(result).toEqual([40, 21]);
  });
});

describe('the call stack', () => {
  it('lists the name and line of each call, even across builtins and metamethods', () => {
    const source = `local t = setmetatable({}, { __index = function(_, key)
  return key
end })
local function compare(a, b)
  return t[a] < t[b]
end
function t.sort(list)
  table.sort(list, compare)
end
pcall(function()
  t.sort{2, 1}
end)`;
    expect(inspectAt(source, 2, stackOf)).toEqual(['?:2', '?:5', 'sort:8', '?:11', '?:10']);
  });

  it('omits a function that exited with a tail call', () => {
    const source = `local function last()
  local x = 1
end
local function first()
  return last()
end
first()`;
    expect(inspectAt(source, 2, stackOf)).toEqual(['last:2', '?:7']);
  });

  it('of a coroutine continues with the stack of the code that resumed it', () => {
    const source = `local function inside()
  coroutine.yield()
  local x = 1
end
local resume = coroutine.wrap(function()
  inside()
end)
resume()
local function other()
  resume()
end
other()`;
    expect(inspectAt(source, 2, stackOf)).toEqual(['inside:2', '?:6', '?:8']);
    expect(inspectAt(source, 3, stackOf)).toEqual(['inside:3', '?:6', 'other:10', '?:12']);
  });
});

describe('a debug hook', () => {
  it('is called when a function is entered and when it exits by return, error or tail call', () => {
    const events: string[] = [];
    run(
      `local function fail() error('x') end
local function last() end
pcall(fail)
return last()`,
      {
        enter: ({ proto }) => events.push(`+${proto.lineDefined}`),
        leave: ({ proto }) => events.push(`-${proto.lineDefined}`),
      },
    );
    expect(events).toEqual(['+0', '+1', '-1', '-0', '+2', '-2']);
  });

  it("can abort the run with an exception that pcall can't catch", () => {
    const stop = new RunAbort('stopped');
    const hook: LuaHook = {
      line: (_, line) => {
        if (line === 2) throw stop;
      },
    };
    expect(() => run('return pcall(function()\n return 1 end)', hook)).toThrow(
      expect.toSatisfy((thrown) => thrown === stop),
    );
  });

  it('can call Lua code without triggering itself', () => {
    const lines: number[] = [];
    const { vm } = makeVm();
    setHook(vm, {
      line: (call, line) => {
        lines.push(line);
        const double = call.locals.find(({ name }) => name === 'double')?.value;
        if (line === 4) expect(vm.call(double, 21)).toBe(42);
      },
    });
    vm.call(vm.compile('local function double(n)\n  return 2 * n\nend\nreturn double(1)', '@program'));
    expect(lines).toEqual([3, 4, 2]);
  });
});
