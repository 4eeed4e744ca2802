/**
 * A `World` that looks up the global clock and timers on every call, so that a test's fake timers (Vitest, Jest, Sinon)
 * also drive TTLs and blocking commands. Replies are delivered without these timers. Jest removes the clock and the
 * timers when a test file ends.
 */
import { RealWorld, type Timer, type TimerOptions } from '../base/world.ts';

/** The longest delay that setTimeout supports. Node fires a longer timer immediately. */
const MAX_TIMEOUT_MS = 2 ** 31 - 1;

export class FakeTimerWorld extends RealWorld {
  readonly #haveTestsEnded: () => boolean;
  readonly #timers = new Set<Timer>();
  #lastMicros = 0;
  #hasEnded = false;

  constructor(haveTestsEnded: () => boolean = () => false) {
    super();
    this.#haveTestsEnded = haveTestsEnded;
  }

  override nowMs(): number {
    return this.#hasEnded ? super.nowMs() : Date.now();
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
    return this.#hasEnded ? super.monotonicMs() : performance.now();
  }

  override setTimer(callback: () => void, delayMs: number, options?: TimerOptions): Timer {
    if (this.#hasEnded) return { cancel: () => {} };
    const handle = setTimeout(
      () => {
        this.#timers.delete(timer);
        if (this.#haveTestsEnded()) this.end();
        else callback();
      },
      Math.min(Math.max(delayMs, 0), MAX_TIMEOUT_MS),
    );
    // jsdom's timers are numbers, so they have no `unref`. jsdom cancels them itself when the test file ends.
    if (options?.keepsAlive !== true) handle?.unref?.();
    // Capture clearTimeout now, because the test may have replaced the globals by the time the timer is cancelled.
    const clear = clearTimeout;
    const timer: Timer = {
      cancel: () => {
        this.#timers.delete(timer);
        clear(handle);
      },
    };
    this.#timers.add(timer);
    return timer;
  }

  /** Cancels all timers, and ignores any that are set later. */
  end(): void {
    this.#hasEnded = true;
    for (const timer of this.#timers) timer.cancel();
  }
}
