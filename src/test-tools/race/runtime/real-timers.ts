/**
 * Moves sleeps to the virtual clock that the patched globals don't reach: those of a function that was saved before the
 * exploration, such as `promisify(setTimeout)`, and those inside a call to `steps`. An async hook reports each of Node's
 * timers, which is then cancelled and forwards its methods to a virtual one.
 */
import { nextTick, realClearTimeout } from '../../../base/event-loop.ts';
import type { World } from '../../../base/world.ts';
import { createVirtualTimers } from '../../simulation/virtual-timer.ts';
import type { RaceRuntime } from './race-runtime.ts';

/** The fields of Node's `Timeout` class. */
export interface RealTimer extends NodeJS.Timeout {
  _onTimeout(...args: unknown[]): void;
  readonly _idleTimeout: number;
  readonly _timerArgs: readonly unknown[] | undefined;
  readonly _repeat: number | null;
  readonly _destroyed: boolean;
}

/** A timer with Node's longest delay only keeps the process alive. */
const KEEP_ALIVE_DELAY_MS = 2 ** 31 - 1;
const REAL_SLEEP_REASON =
  "a caller waits for an `unref`ed timer of a `setTimeout` that was saved before the search, so that time doesn't pass for Redis. Call the global `setTimeout` instead";

/** Returns the function to call with each new timer. */
export function watchRealTimers(runtime: RaceRuntime, world: World): (timer: RealTimer) => void {
  const { globals } = createVirtualTimers(world);
  const adopt = (real: RealTimer, callback: () => void) => {
    const start = globals[real._repeat ? 'setInterval' : 'setTimeout'] as typeof setTimeout;
    const virtual = runtime.run({ actor: runtime.context.actor }, () => start(callback, real._idleTimeout));
    if (!real.hasRef()) virtual.unref();
    realClearTimeout(real);
    // Every way to clear a timer assigns to this field.
    Object.defineProperty(real, '_onTimeout', { get: () => callback, set: () => virtual.close() });
    for (const name of ['ref', 'unref', 'refresh'] as const) real[name] = () => virtual[name]() && real;
    runtime.hasAdoptedTimers = true;
  };
  return (timer) => {
    const { context } = runtime;
    const { actor, isInsideCall, sleeps } = context;
    if (!runtime.adoptsTimers || actor !== runtime.originActor || actor.role === 'hook') return;
    // Node's own idle timers begin unreferenced, and so does a sleep of `timers/promises`, which has an argument.
    const isUnreferencedSleep = !timer.hasRef() && timer._timerArgs !== undefined;
    if (!(timer.hasRef() || isUnreferencedSleep) || timer._idleTimeout === KEEP_ALIVE_DELAY_MS) return;
    // Wait for `unref`. Test runners use it for the timeouts of their own messages, which must stay in real time.
    nextTick(() => {
      if (timer._destroyed) return;
      const fire = timer._onTimeout.bind(timer, ...(timer._timerArgs ?? []));
      const isVirtual = isInsideCall
        ? !timer._repeat && sleeps?.begin()
        : timer.hasRef() || isUnreferencedSleep;
      if (isVirtual)
        return runtime.run(context, () => adopt(timer, () => (sleeps ? sleeps.end(fire) : fire())));
      timer._onTimeout = () => {
        sleeps?.recordRealSleep();
        if (!isInsideCall && actor.isIdle && !actor.isFinished) runtime.setAside(REAL_SLEEP_REASON);
        fire();
      };
    });
  };
}
