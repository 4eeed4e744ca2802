/** Waits until a time has passed, a waker fires or the call is cancelled, whichever comes first. */
import { realQueueMicrotask } from '../../../base/event-loop.ts';
import type { World } from '../../../base/world.ts';
import type { Cancellation } from './cancellation.ts';

type Timers = Pick<World, 'setTimer'>;

/** Ends a wait early. */
export interface Waker {
  /** Registers `wake` to be called when the wait should end. Returns a function that unregisters it. */
  onWake(wake: () => void): () => void;
}

/** A waker for one sleeper. It remembers a wake-up that comes between two waits, until it is cleared. */
export class WakeFlag implements Waker {
  #isSet = false;
  #wake: (() => void) | undefined;

  readonly set = (): void => {
    this.#isSet = true;
    this.#wake?.();
  };

  clear(): void {
    this.#isSet = false;
  }

  onWake(wake: () => void): () => void {
    if (this.#isSet) realQueueMicrotask(wake);
    else this.#wake = wake;
    return () => {
      this.#wake = undefined;
    };
  }
}

/** Resolves after `ms`, or earlier because of the waker or the cancellation. Never rejects, and leaves no timer. */
export function sleep(world: Timers, ms: number, cancellation?: Cancellation, waker?: Waker): Promise<void> {
  if (cancellation?.isCancelled === true || ms <= 0) return Promise.resolve();
  return new Promise((resolve) => {
    let isFinished = false;
    // One signal can cancel this sleep and, through another call, also fire its waker.
    const finish = () => {
      if (isFinished) return;
      isFinished = true;
      timer?.cancel();
      stopListening?.();
      forget?.();
      resolve();
    };
    const timer = Number.isFinite(ms) ? world.setTimer(finish, ms, { keepsAlive: true }) : undefined;
    const stopListening = cancellation?.onCancel(finish);
    const forget = waker?.onWake(finish);
  });
}

/** Returns timers for a `sleep` that lets the process exit. */
export function withoutKeepAlive(world: World): Timers {
  return { setTimer: (callback, delayMs) => world.setTimer(callback, delayMs) };
}

/** A waker that fires when the promise settles. */
export function wakerOf(promise: Promise<unknown>): Waker {
  return {
    onWake: (wake) => {
      promise.then(wake, wake);
      return () => {};
    },
  };
}
