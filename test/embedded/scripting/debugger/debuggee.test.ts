/**
 * Tests a script that pauses before a line, continues and steps back. Its commands run once, or again on recreated
 * data.
 */
import * as fc from 'fast-check';
import { beforeEach, describe, expect, it } from 'vitest';
import { type ByteString, bytes } from '../../../../src/base/bytes.ts';
import { DEFAULT_BEHAVIOUR } from '../../../../src/embedded/compat/compat.ts';
import {
  Debuggee,
  type DebugListener,
  type LineEvent,
} from '../../../../src/embedded/scripting/debugger/debuggee.ts';
import { callCommand, evaluate } from '../../../../src/embedded/scripting/debugger/evaluate.ts';
import { createScriptProgram } from '../../../../src/embedded/scripting/debugger/program.ts';
import type { DebugDataset } from '../../../../src/embedded/scripting/debugger/replay.ts';
import { variablesOf } from '../../../../src/embedded/scripting/debugger/stack.ts';
import type { ScriptHost } from '../../../../src/embedded/scripting/host.ts';
import { LuaError } from '../../../../src/vm/index.ts';
import { Random } from '../../../../src/vm/stdlib/random.ts';

const SCRIPT = `local sum = 0
for i = 1, 3 do
  local n = redis.call('INCRBY', 'n', i)
  sum = sum + n
end
return sum`;

/** A server with one command: INCRBY. */
class Counter implements ScriptHost {
  readonly compat = DEFAULT_BEHAVIOUR;
  total = 0;
  readonly logged: string[] = [];
  readonly called: string[] = [];
  findCommand = () => undefined;
  checkAcl = () => true;
  setReplication = () => {};
  random = () => 0.5;
  monotonicMs = () => 0;
  freezeTime = () => {};
  log(_level: number, message: ByteString): void {
    this.logged.push(message);
  }
  call(argv: readonly ByteString[]): number {
    this.called.push(argv.join(' '));
    this.total += Number(argv[2]);
    return this.total;
  }
}

let counter: Counter;
let events: string[];

const always = () => true;
const witness: DebugListener = {
  onCall: (argv) => events.push(argv.join(' ')),
  onReply: ({ reply }) => events.push(`= ${reply}`),
  onError: (message) => events.push(message),
  onDebugPrint: (values) => events.push(`print ${values.join()}`),
  onBreakpoint: () => events.push('breakpoint'),
};

function debug(source: string, keys: readonly string[] = []): Debuggee {
  const data: DebugDataset = {
    host: counter,
    reset: () => {
      counter.total = 0;
    },
  };
  const argv = ['EVAL', ...keys].map((arg) => bytes(arg));
  const args = { argv, firstKeyIndex: 1, firstArgIndex: argv.length };
  const program = createScriptProgram({ source: bytes(source), args, random: new Random().state });
  return new Debuggee(program, data, witness, 1000);
}

/** Returns the line at which the script is paused, with its variables. */
function shown(debuggee: Debuggee): string {
  const { pausedAt, reply } = debuggee;
  if (pausedAt === undefined) return `reply ${reply}`;
  const variables = variablesOf(pausedAt.call).filter(({ name }) => !name.startsWith('('));
  return `${pausedAt.line}: ${variables.map(({ name, value }) => `${name}=${value}`).join(' ')}`;
}

function stepToEnd(debuggee: Debuggee): string[] {
  const places: string[] = [];
  while (debuggee.reply === undefined) {
    debuggee.resumeUntil(always);
    places.push(shown(debuggee));
  }
  return places;
}

beforeEach(() => {
  counter = new Counter();
  events = [];
});

describe('stepping forward', () => {
  it('pauses before each line, and finishes with the reply', () => {
    expect(stepToEnd(debug(SCRIPT))).toEqual([
      ...['1: ', '2: sum=0', '3: sum=0 i=1', '4: sum=0 i=1 n=1', '2: sum=1'],
      ...['3: sum=1 i=2', '4: sum=1 i=2 n=3', '2: sum=4'],
      ...['3: sum=4 i=3', '4: sum=4 i=3 n=6', '2: sum=10', '6: sum=10', 'reply 10'],
    ]);
  });

  it('continues until a line matches the predicate', () => {
    const debuggee = debug(SCRIPT);
    debuggee.resumeUntil(({ line }) => line === 6);
    expect(shown(debuggee)).toBe('6: sum=10');
    debuggee.resumeUntil(() => false);
    expect(debuggee.reply).toBe(10);
  });

  it('pauses in functions, coroutines, comparators, metamethods and callbacks', () => {
    const debuggee = debug(`local lines = {}
table.sort({2, 1}, function(a, b)
  return a < b end)
local t = setmetatable({}, {__add = function(a, b)
  return 5 end, __lt = function()
  return true end})
local x = t + t
x = t < t
string.gsub('a', 'a', function()
  return 'b' end)
coroutine.wrap(function()
  coroutine.yield(1) end)()
return x`);
    const lines = new Set(stepToEnd(debuggee).map((place) => Number.parseInt(place, 10)));
    for (const line of [3, 5, 6, 10, 12]) expect([...lines]).toContain(line);
  });
});

describe('stepping back', () => {
  it('returns to any earlier step without running a command twice', async () => {
    const debuggee = debug(SCRIPT);
    const places = stepToEnd(debuggee).slice(0, -1);
    const { length } = counter.called;
    await fc.assert(
      fc.property(fc.array(fc.integer({ min: 1, max: places.length }), { maxLength: 5 }), (steps) => {
        for (const step of steps) {
          debuggee.rewindTo(step);
          expect(shown(debuggee)).toBe(places[step - 1]);
          expect(debuggee.step).toBe(step);
        }
      }),
      { numRuns: 30 },
    );
    expect(counter.called.length).toBe(length);
  });

  it('finds the most recent step that matches the predicate', () => {
    const debuggee = debug(SCRIPT);
    const isCall = ({ line }: LineEvent): boolean => line === 3;
    debuggee.resumeUntil(({ line }) => line === 6);
    const found = [1, 2, 3, 4].map(() => {
      const step = debuggee.findPreviousStep(isCall);
      if (step !== undefined) debuggee.rewindTo(step);
      return step === undefined ? undefined : shown(debuggee);
    });
    expect(found).toEqual(['3: sum=4 i=3', '3: sum=1 i=2', '3: sum=0 i=1', undefined]);
  });

  it('does not repeat earlier output on replay, but reports new output', () => {
    const debuggee = debug(SCRIPT.replace('return', "redis.log(2, 'once') redis.debug(sum) return"));
    debuggee.resumeUntil(({ line }) => line === 4);
    expect(events).toEqual(['INCRBY n 1', '= 1']);
    events = [];
    debuggee.rewindTo(3);
    expect(events).toEqual([]);
    debuggee.resumeUntil(() => false);
    expect(events).toEqual(['INCRBY n 1', '= 1', 'INCRBY n 2', '= 3', 'INCRBY n 3', '= 6', 'print 10']);
    debuggee.rewindTo(1);
    debuggee.resumeUntil(() => false);
    expect(counter.logged).toEqual(['once']);
  });

  it('lists only the commands called before the current step', () => {
    const debuggee = debug(SCRIPT);
    debuggee.resumeUntil(({ line }) => line === 6);
    expect(debuggee.callsFrom(0).map(({ reply, step }) => [reply, step])).toEqual([
      [1, 3],
      [3, 6],
      [6, 9],
    ]);
    debuggee.rewindTo(6);
    expect(debuggee.callCount).toBe(1);
  });
});

describe('input typed in the debugger', () => {
  it('is applied again at the same step when the script is replayed', () => {
    const debuggee = debug('local t = KEYS\nlocal a = t[1]\nreturn a', ['k']);
    debuggee.resumeUntil(({ line }) => line === 2);
    expect(debuggee.runAction((vm) => evaluate(vm, "KEYS[1] = 'typed'"))).toEqual({ value: undefined });
    debuggee.rewindTo(1);
    debuggee.resumeUntil(() => false);
    expect(debuggee.reply).toBe('typed');
  });

  it('that writes to Redis at an earlier step changes the results of the later steps', () => {
    const debuggee = debug(SCRIPT);
    debuggee.resumeUntil(({ line }) => line === 6);
    debuggee.rewindTo(6);
    expect(debuggee.runAction((vm) => callCommand(vm, ['INCRBY', 'n', '100']))).toEqual({ value: 101 });
    debuggee.resumeUntil(() => false);
    expect(debuggee.reply).toBe(1 + 103 + 106);
    expect(counter.total).toBe(106);
  });

  it('can raise an error that the script catches', () => {
    const debuggee = debug('local ok, message = pcall(function()\n return 1 end)\nreturn message');
    debuggee.resumeUntil(({ line, step }) => line === 2 && step > 2);
    const fail = (): never => {
      throw new LuaError('typed');
    };
    expect(debuggee.runAction(fail)).toBeUndefined();
    debuggee.resumeUntil(() => false);
    expect(debuggee.reply).toBe('typed');
  });
});
