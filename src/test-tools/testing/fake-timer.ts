/**
 * A `World` that looks up the tests' clock and timers on every call, so that a test's fake timers (Vitest, Jest, Sinon)
 * also drive TTLs and blocking commands. Replies are delivered without these timers. Jest removes the clock and the
 * timers when a test file ends.
 */
import { MAX_TIMEOUT_MS, RealWorld, type Timer, type TimerOptions } from '../../base/world.ts';
import { haveTestsEnded, type TestRealm } from './test-realm.ts';

export class FakeTimerWorld extends RealWorld {
  readonly #realm: TestRealm;
  readonly #timers = new Set<Timer>();
  #lastMicros = 0;
  #isClosed = false;

  constructor(realm: TestRealm) {
    super();
    this.#realm = realm;
  }

  override nowMs(): number {
    return this.#isClosed ? super.nowMs() : this.#realm.global.Date.now();
  }

  /**
   * The test's clock only has millisecond resolution, so each call within one millisecond returns the next microsecond.
   */
  override nowMicros(): number {
    const ms = this.nowMs() * 1000;
    const within = this.#lastMicros >= ms && this.#lastMicros < ms + 999;
    this.#lastMicros = within ? this.#lastMicros + 1 : ms;
    return this.#lastMicros;
  }

  override monotonicMs(): number {
    return this.#isClosed ? super.monotonicMs() : this.#realm.global.performance.now();
  }

  override random(): number {
    return this.#realm.global.Math.random();
  }

  override setTimer(callback: () => void, delayMs: number, options?: TimerOptions): Timer {
    if (this.#isClosed) return { cancel: () => {} };
    // Capture clearTimeout now, because the test may have replaced the globals by the time the timer is cancelled.
    const { setTimeout, clearTimeout } = this.#realm.global;
    const handle = setTimeout(
      () => {
        this.#timers.delete(timer);
        if (haveTestsEnded(this.#realm)) this.close();
        else callback();
      },
      Math.min(Math.max(delayMs, 0), MAX_TIMEOUT_MS),
    );
    // jsdom's timers are numbers, so they have no `unref`. jsdom cancels them itself when the test file ends.
    if (options?.keepsAlive !== true) handle?.unref?.();
    const timer: Timer = {
      cancel: () => {
        this.#timers.delete(timer);
        clearTimeout(handle);
      },
    };
    this.#timers.add(timer);
    return timer;
  }

  /** Cancels all timers, and ignores any that are set later. */
  close(): void {
    this.#isClosed = true;
    for (const timer of this.#timers) timer.cancel();
  }
}
