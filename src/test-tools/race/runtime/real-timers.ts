/**
 * Moves sleeps to the virtual clock that the patched globals don't reach: those of a function that was saved before the
 * exploration, such as `promisify(setTimeout)`, and those inside a call to `steps`. An async hook reports each of Node's
 * timers, which is then cancelled and forwards its methods to a virtual one.
 */
import { nextTick, realClearTimeout, realSetInterval } from '../../../base/event-loop.ts';
import type { World } from '../../../base/world.ts';
import { createVirtualTimers } from '../../simulation/virtual-timer.ts';
import type { Gap } from './gap.ts';
import type { RaceRuntime } from './race-runtime.ts';

/** The fields of Node's `Timeout` class. */
export interface RealTimer extends NodeJS.Timeout {
  _onTimeout(...args: unknown[]): void;
  readonly _idleTimeout: number;
  readonly _timerArgs: readonly unknown[] | undefined;
  readonly _repeat: number | null;
  readonly _destroyed: boolean;
}

interface TimerSource {
  onTimer(timer: RealTimer): void;
}

/** A timer with Node's longest delay only keeps the process alive. */
const KEEP_ALIVE_DELAY_MS = 2 ** 31 - 1;
/** Node's HTTP server and test runners `unref` timers of at least this long, which must stay in real time. */
const HOUSEKEEPING_DELAY_MS = 30_000;
const TIMER_ID_GAP: Gap = {
  kind: 'pending timers',
  problem:
    "a caller converts a timer to a number, so that timer ran in real time, and its races weren't checked",
  remedy: 'Keep the object that `setTimeout` returns',
};
const UNKNOWN_TIMERS_GAP: Gap = {
  kind: 'pending timers',
  problem:
    "tidelock doesn't recognise the timers of this runtime, so sleeps in mocks and in saved functions such as `promisify(setTimeout)` weren't checked",
  remedy: 'Run the test on Node, with the newest tidelock',
};

/** Checks that the hook reports timers, and that their private fields mean what this module assumes. */
function recognisesTimers(io: TimerSource): boolean {
  const reported: RealTimer[] = [];
  io.onTimer = (timer) => reported.push(timer);
  const handle = (realSetInterval as typeof setInterval)((_: string) => {}, 1000, 'argument');
  const [timer] = reported;
  const isPending = typeof timer?._onTimeout === 'function' && timer._destroyed === false;
  const hasFields = timer?._idleTimeout === 1000 && timer._repeat && timer._timerArgs?.[0] === 'argument';
  realClearTimeout(handle);
  io.onTimer = () => {};
  return Boolean(isPending && hasFields && !timer._onTimeout && timer._destroyed);
}

/** Whether this is the timer of `socket.setTimeout`. Its argument is the socket or HTTP/2 session, and Node reuses it. */
function isIdleTimer(timer: RealTimer): boolean {
  return typeof Object(timer._timerArgs?.[0])._onTimeout === 'function';
}

export function watchRealTimers(runtime: RaceRuntime, world: World, io: TimerSource): void {
  if (!recognisesTimers(io)) {
    runtime.setAside(UNKNOWN_TIMERS_GAP);
    return;
  }
  const { globals } = createVirtualTimers(world);
  const adopt = (real: RealTimer, callback: () => void) => {
    const start = globals[real._repeat ? 'setInterval' : 'setTimeout'] as typeof setTimeout;
    const virtual = runtime.run({ actor: runtime.context.actor }, () => start(callback, real._idleTimeout));
    if (!real.hasRef()) virtual.unref();
    realClearTimeout(real);
    // Every way to clear a timer assigns to this field.
    Object.defineProperty(real, '_onTimeout', { get: () => callback, set: () => virtual.close() });
    for (const name of ['ref', 'unref', 'refresh'] as const) real[name] = () => virtual[name]() && real;
    runtime.hasExtraSteps = true;
  };
  io.onTimer = (timer) => {
    const { context } = runtime;
    const { actor, isInsideCall, sleeps } = context;
    if (runtime.omitsExtraSteps || actor !== runtime.originActor || actor.role === 'hook') return;
    // Node's own idle timers begin unreferenced, and so does a sleep of `timers/promises`, which has an argument.
    const isUnreferencedSleep = !timer.hasRef() && timer._timerArgs !== undefined && !isIdleTimer(timer);
    if (!(timer.hasRef() || isUnreferencedSleep) || timer._idleTimeout === KEEP_ALIVE_DELAY_MS) return;
    // Node forgets the ID of a cancelled timer, so `clearTimeout(id)` couldn't reach the virtual one.
    let hasId = false;
    const toId = timer[Symbol.toPrimitive].bind(timer);
    timer[Symbol.toPrimitive] = () => {
      hasId = true;
      runtime.setAside(TIMER_ID_GAP);
      return toId();
    };
    // Wait for a call of `unref`.
    nextTick(() => {
      const isHousekeeping =
        !timer.hasRef() && !isUnreferencedSleep && timer._idleTimeout >= HOUSEKEEPING_DELAY_MS;
      if (isHousekeeping && !isInsideCall) runtime.longRealTimers.push(timer);
      if (timer._destroyed || hasId || isHousekeeping) return;
      const fire = timer._onTimeout.bind(timer, ...(timer._timerArgs ?? []));
      if (!isInsideCall || sleeps?.begin())
        return runtime.run(context, () => adopt(timer, () => (sleeps ? sleeps.end(fire) : fire())));
      timer._onTimeout = () => {
        sleeps?.recordRealSleep();
        fire();
      };
    });
  };
}
