/**
 * Node's clocks, timers and task queues, captured when this module loads. Fake timers (Jest, Vitest, Sinon) later
 * replace the globals. They are meant for the code under test, and a server that used them would stop responding. To
 * control an engine's time, tests give it a manual clock instead.
 */
import { process, timers } from './platform/node.ts';

/**
 * Returns the original of a function that may already be faked, since this module can load after fake timers were
 * installed. Jest, Vitest and Sinon all use @sinonjs/fake-timers, where each fake has a `clock` property that stores
 * the original as `_name`.
 */
function getUnfakedOriginal<Value extends object>(value: Value, name: string): Value {
  const { clock } = value as { readonly clock?: Readonly<Record<string, unknown>> };
  return ((typeof clock === 'object' && clock?.[`_${name}`]) || value) as Value;
}

const RealDate = getUnfakedOriginal(Date, 'Date');

/** The real `setTimeout`, unaffected by fake timers. */
export const realSetTimeout = getUnfakedOriginal(timers.setTimeout, 'setTimeout');
/** The real `clearTimeout`, unaffected by fake timers. */
export const realClearTimeout = getUnfakedOriginal(timers.clearTimeout, 'clearTimeout');
/** The real `setImmediate`: runs a callback in a later turn of the event loop. */
export const realSetImmediate = getUnfakedOriginal(timers.setImmediate, 'setImmediate');
/** The real `process.nextTick`: runs a callback after the current code, before the event loop continues. */
export const nextTick = getUnfakedOriginal(process.nextTick, 'nextTick');
/** The real `queueMicrotask`, unaffected by fake timers. */
export const realQueueMicrotask = getUnfakedOriginal(queueMicrotask, 'queueMicrotask');
/**
 * The clock of an application run by `tidelock debug`, which stops while a script is paused in the debugger.
 * cli/debug/application/pausable-clock.ts installs it before any module loads. It is passed here as a property of
 * `setTimeout`, because all VM contexts in a process share that function.
 */
export interface PausableClock {
  dateNow(): number;
  /** Makes the `Date` of another VM context use this clock too. */
  enter(context: typeof globalThis): void;
  /** Hides `ms` milliseconds of elapsed time from the application. */
  skip(ms: number): void;
}

const { steadyClock } = realSetTimeout as { readonly steadyClock?: PausableClock };
steadyClock?.enter(globalThis);

/** The real `Date.now`, unaffected by fake timers. */
export const realDateNow = steadyClock?.dateNow ?? RealDate.now;

/** Call this after the thread was paused in a debugger, to hide the pause from the application. */
export function hideElapsedTime(ms: number): void {
  steadyClock?.skip(ms);
}

/**
 * The real `process.hrtime`, used because `performance` takes 1 ms to load. It stops while the machine is suspended.
 */
export const hrtime = getUnfakedOriginal(process.hrtime, 'hrtime');

/** Returns `hrtime` in fractional milliseconds. */
export function realMonotonicMs(): number {
  const time = hrtime();
  return time[0] * 1000 + time[1] / 1e6;
}

/** Blocks the thread, including its event loop. `ms` may be less than one millisecond. */
export function sleepSync(ms: number): void {
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms);
}

/** Rejects with the signal's reason when it aborts. Race it with work that may ignore the signal. */
export function whenAborted(signal: AbortSignal): Promise<never> {
  return new Promise((_, reject) =>
    signal.addEventListener('abort', () => reject(signal.reason), { once: true }),
  );
}

/** The real `setInterval`, unaffected by fake timers. */
export const realSetInterval = getUnfakedOriginal(timers.setInterval, 'setInterval');
/** The longest interval that Node accepts. */
const MAX_INTERVAL_MS = 2 ** 31 - 1;

/** Keeps the process alive while enabled, like an open socket. */
export class KeepAlive {
  #interval: NodeJS.Timeout | undefined;
  #isOn = false;

  setEnabled(isOn: boolean): void {
    if (isOn === this.#isOn) return;
    // Bun's fake timers also capture the real functions, and running all timers would never finish an interval.
    if (isOn && Reflect.get(realSetTimeout, 'clock') === true) return;
    this.#isOn = isOn;
    if (!isOn) this.#interval?.unref();
    else if (this.#interval === undefined) this.#interval = realSetInterval(() => {}, MAX_INTERVAL_MS);
    else this.#interval.ref();
  }

  /** Disables the keep-alive and releases its timer. */
  dispose(): void {
    this.#isOn = false;
    realClearTimeout(this.#interval);
    this.#interval = undefined;
  }
}
