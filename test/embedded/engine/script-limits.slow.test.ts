/** Tests the script limits for in-process callers: timeout, steps, memory and abort signal. */
import { describe, expect, it } from 'vitest';
import { CommandError, Engine, type ScriptLimits } from '../../../src/index.ts';
import { sampleCases } from '../../support/effort.ts';
import { INFINITE_LOOPS } from '../../vm/infinite-loops.ts';

const LONG = "for i = 1, 2e7 do end return redis.call('INCR', 'n')";

describe('a script with limits', () => {
  it.each<[string, ScriptLimits, RegExp]>([
    [
      'timeoutMs',
      { timeoutMs: 20 },
      /^ERR Script stopped after 20 ms\.\.\. script: [0-9a-f]{40}, on \S.*\.$/,
    ],
    ['maxSteps', { maxSteps: 1e5 }, /^ERR Script stopped after 100000 steps\.\.\. script: /],
    ['both', { timeoutMs: 1e6, maxSteps: 5 }, /^ERR Script stopped after 5 steps/],
  ])('is stopped by %s in any kind of infinite loop', (_name, limits, message) => {
    const engine = new Engine();
    for (const source of sampleCases(INFINITE_LOOPS, 12))
      expect(() => engine.eval(source, [], [], limits), source).toThrow(message);
    expect(engine.eval('return 1')).toBe(1);
  });

  it('is stopped by maxMemoryBytes', () => {
    const engine = new Engine();
    const source = 'local t = {} while true do t[#t + 1] = {} end';
    expect(() => engine.eval(source, [], [], { maxMemoryBytes: 32 * 2 ** 20 })).toThrow(
      /^ERR Script stopped at 33554432 bytes of memory\.\.\./,
    );
  });

  it('cannot escape a limit with pcall, and its earlier writes remain', () => {
    const engine = new Engine();
    const source = "redis.call('SET', 'k', 'v') while true do pcall(function() while true do end end) end";
    expect(() => engine.eval(source, [], [], { maxSteps: 1000 })).toThrow(CommandError);
    expect(engine.call('GET', 'k')).toBe('v');
  });

  it("is stopped after an exact number of steps by maxSteps, which doesn't carry over to later calls", () => {
    const engine = new Engine();
    const fits = (steps: number): boolean => {
      try {
        engine.eval('for i = 1, 1000 do end', [], [], { maxSteps: steps });
        return true;
      } catch {
        return false;
      }
    };
    expect([999, 1010].map(fits)).toEqual([false, true]);
    expect(engine.eval('for i = 1, 1e6 do end return 1')).toBe(1);
    expect(engine.evalsha(String(engine.call('SCRIPT', 'LOAD', LONG)), [], [], { timeoutMs: 60_000 })).toBe(
      1,
    );
  });

  it.each([0, -1, Number.NaN, '5' as unknown as number])('throws a RangeError if a limit is %s', (value) => {
    const engine = new Engine();
    for (const name of ['timeoutMs', 'maxSteps', 'maxMemoryBytes'])
      expect(() => engine.eval('return 1', [], [], { [name]: value }), name).toThrow(RangeError);
  });
});

describe('evalAsync', () => {
  it('resolves with the reply, and rejects if the script fails', async () => {
    const engine = new Engine();
    expect(await engine.evalAsync('return {KEYS[1], ARGV[1]}', ['k'], ['a'])).toEqual(['k', 'a']);
    await expect(engine.evalAsync("return redis.call('NOPE')")).rejects.toThrow(CommandError);
    await expect(engine.evalAsync('return 1', [], [], { maxSteps: 0 })).rejects.toThrow(RangeError);
  });

  it('yields to the event loop, and queues other scripts until it finishes', async () => {
    const engine = new Engine();
    const order: string[] = [];
    const first = engine.evalAsync(LONG).then((n) => order.push(`first ${n}`));
    const second = engine.evalAsync("return redis.call('INCR', 'n')").then((n) => order.push(`second ${n}`));
    setImmediate(() => order.push('turn'));
    await Promise.all([first, second]);
    expect(order).toEqual(['turn', 'first 1', 'second 2']);
  });

  it('is aborted by its signal in any kind of infinite loop', async () => {
    const engine = new Engine();
    for (const source of sampleCases(INFINITE_LOOPS, 12)) {
      const controller = new AbortController();
      const ended = engine.evalAsync(source, [], [], { signal: controller.signal });
      setImmediate(() => controller.abort(new Error('enough')));
      await expect(ended, source).rejects.toThrow('enough');
    }
    expect(engine.eval('return 1')).toBe(1);
  });

  it('never runs if its signal aborts while it is queued', async () => {
    const engine = new Engine();
    const first = engine.evalAsync(LONG);
    const controller = new AbortController();
    const second = engine.evalAsync(LONG, [], [], { signal: controller.signal });
    controller.abort();
    await expect(second).rejects.toThrow(/abort/);
    expect(await first).toBe(1);
    expect(engine.call('GET', 'n')).toBe('1');
  });

  it('never runs if its signal is already aborted', async () => {
    const engine = new Engine();
    const signal = AbortSignal.abort();
    await expect(engine.evalAsync(LONG, [], [], { signal })).rejects.toThrow(/abort/);
    expect(engine.call('EXISTS', 'n')).toBe(0);
  });

  it('is stopped by its limits and by SCRIPT KILL', async () => {
    const engine = new Engine();
    await expect(engine.evalAsync('while true do end', [], [], { timeoutMs: 60 })).rejects.toThrow(
      /^ERR Script stopped after 60 ms/,
    );
    const killed = engine.evalAsync('while true do end');
    engine.call('SCRIPT', 'KILL');
    await expect(killed).rejects.toThrow(/^ERR Script killed by user/);
  });

  it('rejects when the engine is closed', async () => {
    const engine = new Engine();
    const running = engine.evalAsync('while true do end');
    const waiting = engine.evalAsync('return 1');
    await engine.close();
    await expect(running).rejects.toThrow('the engine was closed');
    await expect(waiting).rejects.toThrow('the engine was closed');
  });

  it('makes fork(), snapshot() and restore() throw while the script is running', async () => {
    const engine = new Engine();
    const snapshot = engine.snapshot();
    const running = engine.evalAsync(LONG);
    for (const act of [() => engine.fork(), () => engine.snapshot(), () => engine.restore(snapshot)])
      expect(act).toThrow('a script is still running');
    expect(await running).toBe(1);
    expect(engine.fork().call('GET', 'n')).toBe('1');
  });
});
