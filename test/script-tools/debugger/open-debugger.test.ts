/** Tests stepping forward and backward through a script, with a copy of the engine's data as it was at each position. */
import * as fc from 'fast-check';
import { beforeEach, describe, expect, it } from 'vitest';
import { bytes } from '../../../src/base/bytes.ts';
import { ErrorReply } from '../../../src/base/reply.ts';
import { Engine } from '../../../src/embedded/engine/engine.ts';
import { Expression } from '../../../src/script-tools/debugger/expression.ts';
import type { Direction, StepKind } from '../../../src/script-tools/debugger/navigator.ts';
import { openDebugger } from '../../../src/script-tools/debugger/open-debugger.ts';
import type { ScriptDebugger } from '../../../src/script-tools/debugger/script-debugger.ts';

const SCRIPT = `local function add(key, n)
  local sum = redis.call('INCRBY', key, n)
  return sum
end
local last = 0
for i = 1, 3 do
  last = add(KEYS[1], i)
end
redis.call('SET', 'last', last)
return last`;

let engine: Engine;
let printed: string[];
beforeEach(() => {
  engine = new Engine({ clock: 'manual' });
  engine.call('SET', 'n', '10');
  printed = [];
});

function debug(source: string, functionName?: string): ScriptDebugger {
  const script = { source: bytes(source), keys: [bytes('n')], args: [bytes('a1')] };
  const named = functionName === undefined ? script : { ...script, functionName: bytes(functionName) };
  const debugged = openDebugger(engine, named, (text) => printed.push(text));
  debugged.move('into', 'forward');
  return debugged;
}

it("doesn't report a command that failed or changed nothing as a write, and names another database", () => {
  const script = debug(
    "redis.call('SELECT', 1)\nredis.call('SET', 'n', 'x')\nredis.pcall('INCR', 'n')\nredis.call('SETNX', 'n', 1)",
  );
  script.move('on', 'forward');
  expect(script.lastWriteTo(bytes('n'))).toMatchObject({ line: 2, commandText: '[db 1] SET n x' });
});

it('replays a SELECT that you run at a pause, and forgets one that you run after the end', () => {
  const script = debug("local a = 1\nlocal n = redis.call('GET', 'n')\nreturn n");
  script.move('on', 'forward');
  script.runCommand(['SELECT', '1'].map(bytes));
  script.goTo(3);
  expect(script.runCommand(['GET', 'n'].map(bytes))).toBe('"10"');
  script.goTo(2);
  script.runCommand(['SELECT', '1'].map(bytes));
  script.goTo(1);
  script.move('on', 'forward');
  expect(script.reply).toBe(null);
});

const line = (
  script: ScriptDebugger,
  move: StepKind,
  direction: Direction = 'forward',
): number | undefined => {
  script.move(move, direction);
  return script.line;
};
const run = (script: ScriptDebugger, ...args: string[]): string =>
  script.runCommand(args.map((arg) => bytes(arg)));

describe('stepping through a script', () => {
  it('steps into, over and out of functions', () => {
    const script = debug(SCRIPT);
    expect(['into', 'into', 'into'].map(() => line(script, 'into'))).toEqual([5, 6, 7]);
    expect(line(script, 'into')).toBe(2);
    expect(script.stackFrames).toEqual([
      { name: 'add', line: 2 },
      { name: undefined, line: 7 },
    ]);
    expect(line(script, 'out')).toBe(6);
    expect(line(script, 'over')).toBe(7);
    expect(line(script, 'over')).toBe(6);
    expect(line(script, 'on')).toBeUndefined();
    expect(script.reply).toBe(16);
  });

  it('steps into, over and out of functions backward', () => {
    const script = debug(SCRIPT);
    script.move('on', 'forward');
    expect(line(script, 'into', 'back')).toBe(10);
    expect(line(script, 'over', 'back')).toBe(9);
    expect(line(script, 'over', 'back')).toBe(6);
    expect(line(script, 'into', 'back')).toBe(3);
    expect(line(script, 'out', 'back')).toBe(7);
    expect(script.move('on', 'back')).toEqual({ kind: 'entry', text: 'reached the first line' });
    expect(script.line).toBe(4);
  });

  it('stepping back restores the previous line and variables', async () => {
    await fc.assert(
      fc.property(fc.integer({ min: 1, max: 17 }), fc.integer({ min: 1, max: 17 }), (forward, back) => {
        const script = debug(SCRIPT);
        const places = [`${script.line}`];
        for (let i = 0; i < forward && script.line !== undefined; i++)
          places.push(`${line(script, 'into')} ${JSON.stringify(script.variablesOf())}`);
        for (let i = 0; i < back && script.step > 1; i++) {
          places.pop();
          const found = `${line(script, 'into', 'back')} ${JSON.stringify(script.variablesOf())}`;
          if (places.length > 1) expect(found).toBe(places.at(-1));
        }
      }),
      { numRuns: 20 },
    );
  });

  it('stops at conditional breakpoints in both directions', () => {
    const script = debug(SCRIPT);
    expect([3, 4, 11].map((each) => script.nextCodeLine(each))).toEqual([3, 4, undefined]);
    script.navigator.breakpoints.set(3, new Expression('sum > 11'));
    expect(script.move('on', 'forward')).toEqual({ kind: 'breakpoint', text: 'breakpoint, sum > 11' });
    expect(script.inspect('sum')).toMatchObject({ text: '13' });
    expect(script.move('on', 'forward')).toEqual({ kind: 'breakpoint', text: 'breakpoint, sum > 11' });
    expect(script.inspect('sum')).toMatchObject({ text: '16' });
    script.move('on', 'back');
    expect(script.inspect('sum')).toMatchObject({ text: '13' });
  });

  it('stops when a watched variable changes or a watched key is written', () => {
    const script = debug(SCRIPT);
    script.goTo(3);
    script.navigator.watches.add('last', script.navigator.frameIdAt(0));
    expect([1, 2, 3].map(() => script.move('on', 'forward'))).toEqual([
      { kind: 'watch', text: 'last: 0 -> 11' },
      { kind: 'watch', text: 'last: 11 -> 13' },
      { kind: 'watch', text: 'last: 13 -> 16' },
    ]);
    expect(script.move('on', 'back')).toEqual({ kind: 'watch', text: 'last: 11 -> 13' });
    script.navigator.watches.clear();
    script.navigator.watches.addKey(bytes('last'));
    expect(script.move('on', 'forward')).toEqual({ kind: 'watch', text: 'key last: SET last 16' });
    expect(script.line).toBe(10);
  });

  it('doesn\'t mistake a change of a watched variable named "breakpoint" for a breakpoint hit', () => {
    const script = debug('local breakpoint = 1\nlocal other = 0\nbreakpoint = 2\nreturn breakpoint');
    script.goTo(2);
    script.navigator.watches.add('breakpoint', script.navigator.frameIdAt(0));
    expect(script.move('on', 'forward')).toEqual({ kind: 'watch', text: 'breakpoint: 1 -> 2' });
  });

  it('stops after redis.breakpoint(), and prints redis.debug() output', () => {
    const script = debug("local a = 1\nredis.breakpoint()\nredis.debug('x', a) redis.log(2, 'y')\nreturn a");
    const texts = ['redis.debug: "x", 1', 'redis.log: y'];
    expect([script.move('on', 'forward'), script.line]).toEqual([
      { kind: 'breakpoint', text: 'redis.breakpoint()' },
      3,
    ]);
    script.move('on', 'forward');
    expect(printed).toEqual(texts);
    expect([script.move('on', 'back'), script.line]).toEqual([
      { kind: 'breakpoint', text: 'redis.breakpoint()' },
      3,
    ]);
    expect(printed).toEqual(texts);
  });
});

describe('the Redis data seen in the debugger', () => {
  it("is that of the current step, and the engine's real data stays unchanged", () => {
    const script = debug(SCRIPT);
    script.move('on', 'forward');
    expect(run(script, 'GET', 'n')).toBe('"16"');
    script.goTo(9);
    expect(run(script, 'GET', 'n')).toBe('"11"');
    expect(run(script, 'GET', 'last')).toBe('(nil)');
    script.move('on', 'forward');
    expect([script.reply, run(script, 'GET', 'last')]).toEqual([16, '"16"']);
    expect(engine.call('GET', 'n')).toBe('10');
  });

  it('records which command last wrote a key', () => {
    const script = debug(SCRIPT);
    script.move('on', 'forward');
    expect(script.lastWriteTo(bytes('n'))).toMatchObject({ commandText: 'INCRBY n 3', reply: '16', line: 2 });
    expect(script.lastWriteTo(bytes('other'))).toBeUndefined();
  });

  it('is the same on every replay, including random commands and TIME', () => {
    const script = debug(`redis.call('SADD', 's', 1, 2, 3, 4, 5, 6, 7, 8, 9)
local a = redis.call('SPOP', 's', 3)
local b = redis.call('XADD', 'x', '*', 'f', 'v')
return {a, b, redis.call('TIME'), redis.call('SRANDMEMBER', 's'), math.random(1000)}`);
    script.move('on', 'forward');
    const { reply } = script;
    script.goTo(2);
    run(script, 'SET', 'unrelated', '1'); // The rest of the script is run again, on the changed data.
    script.move('on', 'forward');
    expect(script.reply).toEqual(reply);
  });
});

describe('expressions and commands typed in the debugger', () => {
  it('can read and change variables, including those of calling functions', () => {
    const script = debug(SCRIPT);
    script.move('into', 'forward');
    script.goTo(5);
    expect(script.inspect('key .. n .. last')).toMatchObject({ text: '"n10"' });
    expect(script.inspect('nothing')).toMatchObject({ error: /nonexistent global variable 'nothing'/ });
    expect(script.inspect("redis.call('SET', 'n', 1)")).toMatchObject({
      error: /not allowed to call commands/,
    });
    expect(script.execute('n = 100')).toMatchObject({ text: 'nil' });
    script.move('on', 'forward');
    expect(script.reply).toBe(10 + 100 + 2 + 3);
  });

  it('affect the later steps if they write to Redis, even after stepping back and forward again', () => {
    const script = debug(SCRIPT);
    script.move('on', 'forward');
    script.goTo(9);
    expect(run(script, 'SET', 'n', '1000')).toBe('OK');
    script.move('on', 'forward');
    expect(script.reply).toBe(1005);
    script.goTo(1);
    script.move('on', 'forward');
    expect(script.reply).toBe(1005);
  });
});

describe('debugging library functions', () => {
  const LIBRARY = `#!lua name=lib
local calls = 0
redis.register_function('count', function(keys, args)
  calls = calls + 1
  return redis.call('APPEND', keys[1], args[1]) + calls
end)
redis.register_function{function_name='look', flags={'no-writes'}, callback=function(keys)
  return redis.call('INCR', keys[1]) end}`;

  it('starts with the variables of a freshly loaded library', () => {
    const script = debug(LIBRARY, 'count');
    expect([script.line, line(script, 'into')]).toEqual([4, 5]);
    expect(script.variablesOf()).toContainEqual({ name: 'calls', text: '1', value: 1 });
    script.move('on', 'forward');
    expect(script.reply).toBe(5);
    script.goTo(1);
    expect(script.inspect('calls')).toMatchObject({ text: '0' });
  });

  it("enforces the function's flags", () => {
    const script = debug(LIBRARY, 'LOOK');
    script.move('on', 'forward');
    expect((script.reply as ErrorReply).text).toMatch(/^ERR Write commands are not allowed/);
  });

  it('throws for an unknown function or a script that does not compile', () => {
    expect(() => debug(LIBRARY, 'nope')).toThrow(ErrorReply);
    expect(() => debug('x x')).toThrow(ErrorReply);
  });
});
