/**
 * Gives the debugged command a clock that skips the time during which a script is paused, so that tests don't time out
 * and keys don't expire. The clock is installed before any other code runs in each process, thread and VM context.
 */

import type { PausableClock } from '../../../base/event-loop.ts';

/**
 * Node's internal view of a timer. It fires once its delay has passed since `_idleStart`, on the event loop's clock.
 */
interface StartedTimer {
  _idleStart: number;
  readonly _destroyed: boolean;
}

type StartTimer = (...args: readonly unknown[]) => StartedTimer;

/**
 * This function's source is written to a file, so it must not refer to anything outside itself. `load` is `require`.
 */
function installPausableClock(load: (module: string) => unknown): void {
  const timers = load('node:timers') as Record<string, StartTimer>;
  const { performance } = load('node:perf_hooks') as { performance: { now: () => number } };
  const { syncBuiltinESMExports } = load('node:module') as { syncBuiltinESMExports: () => void };
  let skippedMs = 0;

  let started: WeakRef<StartedTimer>[] = [];
  let room = 1000;
  const active = (): WeakRef<StartedTimer>[] => started.filter((each) => each.deref()?._destroyed === false);
  for (const name of ['setTimeout', 'setInterval']) {
    const original = timers[name]!;
    const start: StartTimer = (...args) => {
      const timer = original(...args);
      if (started.push(new WeakRef(timer)) > room) room = 2 * (started = active()).length + 1000;
      return timer;
    };
    Object.defineProperties(start, Object.getOwnPropertyDescriptors(original));
    timers[name] = start;
    Object.assign(globalThis, { [name]: start });
  }

  const { now } = performance;
  performance.now = () => now.call(performance) - skippedMs;
  const RealDate = Date;
  const dateNow = (): number => RealDate.now() - skippedMs;
  // Test runners run tests in VM contexts, each of which has its own Date.
  const enter = (context: { Date: DateConstructor }): void => {
    const own = context.Date;
    if (own.now === dateNow || 'clock' in own) return;
    context.Date = new Proxy(own, {
      construct: (target, args, made) =>
        Reflect.construct(target, args.length === 0 ? [dateNow()] : args, made) as Date,
      get: (target, name) => (name === 'now' ? dateNow : Reflect.get(target, name)),
    });
  };
  enter(globalThis);

  const skip = (ms: number): void => {
    skippedMs += Math.round(ms);
    started = active();
    for (const each of started) {
      const timer = each.deref();
      if (timer !== undefined) timer._idleStart += Math.round(ms);
    }
  };
  Object.assign(timers.setTimeout as StartTimer, { steadyClock: { dateNow, enter, skip } });
  syncBuiltinESMExports();
}

/**
 * Blocks the thread while the file `held` exists and the debugger process named in it is alive. This keeps a test from
 * continuing while a server in another process is paused in the debugger.
 */
function blockWhileFrozen(load: (module: string) => unknown, held: string): void {
  const { existsSync, readFileSync } = load('node:fs') as typeof import('node:fs');
  const { steadyClock } = (load('node:timers') as { setTimeout: { steadyClock: PausableClock } }).setTimeout;
  const isHeld = (): boolean => {
    try {
      return process.kill(Number(readFileSync(held, 'utf8')), 0);
    } catch {
      return false;
    }
  };
  const restMs = 20;
  const never = new Int32Array(new SharedArrayBuffer(4));
  const look = (): void => {
    if (!existsSync(held)) return;
    const since = process.hrtime.bigint();
    while (isHeld()) Atomics.wait(never, 0, 0, restMs);
    steadyClock.skip(Number(process.hrtime.bigint() - since) / 1e6);
  };
  setInterval(look, restMs).unref();
}

/** Returns the source of a preload module that runs `installPausableClock` and `blockWhileFrozen`. */
export function generatePausableClockModule(held: string): string {
  return `(${installPausableClock})(require);\n(${blockWhileFrozen})(require, ${JSON.stringify(held)});\n`;
}
