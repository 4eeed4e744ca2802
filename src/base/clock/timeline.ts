/**
 * The true time behind a manual clock, and its pending timers. It is either tidelock's own, or that of a test runner's
 * fake timers.
 */
import { MAX_TIMEOUT_MS, type Timer } from '../world.ts';
import { BOUNDED_NEXT_KEY } from './test-servers.ts';

export interface Timeline {
  /** The wall clock time at which the timeline began, in milliseconds since the Unix epoch. */
  readonly startMs: number;
  readonly elapsedMs: number;
  setTimer(callback: () => void, delayMs: number): Timer;
  /** Moves to the next timer and runs it. If none is due by `untilMs`, moves to that elapsed time and returns false. */
  runNextTimer(untilMs: number): boolean;
}

interface PendingTimer {
  readonly atMicros: number;
  readonly callback: () => void;
}

/** Counts whole microseconds, so that many small steps add up exactly. */
export class OwnTimeline implements Timeline {
  readonly startMs: number;
  #elapsedMicros = 0;
  /** In the order in which they were set, which is also the order of those that are due at the same time. */
  readonly #timers = new Set<PendingTimer>();

  constructor(startMs: number) {
    this.startMs = startMs;
  }

  get elapsedMs(): number {
    return this.#elapsedMicros / 1_000;
  }

  setTimer(callback: () => void, delayMs: number): Timer {
    const timer = { atMicros: this.#elapsedMicros + Math.ceil(delayMs * 1_000), callback };
    this.#timers.add(timer);
    return { cancel: () => void this.#timers.delete(timer) };
  }

  runNextTimer(untilMs: number): boolean {
    const untilMicros = Math.round(untilMs * 1_000);
    let next: PendingTimer | undefined;
    for (const timer of this.#timers) if (timer.atMicros < (next?.atMicros ?? untilMicros + 1)) next = timer;
    this.#elapsedMicros = Math.max(this.#elapsedMicros, next?.atMicros ?? untilMicros);
    if (next === undefined) return false;
    this.#timers.delete(next);
    next.callback();
    return true;
  }
}

/** The clock of @sinonjs/fake-timers, on which the fake timers of Vitest, Jest and Sinon are built. */
interface FakeTimers {
  readonly now: number;
  setTimeout(callback: () => void, delayMs: number): unknown;
  clearTimeout(handle: unknown): void;
  next(): void;
  [BOUNDED_NEXT_KEY]?(): void;
}

/** Uses the fake timers that are installed, so that one timeline orders the application's timers and tidelock's. */
export class FakeTimerTimeline implements Timeline {
  readonly startMs: number;
  readonly #fake: FakeTimers;

  /** @throws TypeError if `setTimeout` isn't fake */
  constructor() {
    const { clock } = globalThis.setTimeout as { readonly clock?: FakeTimers };
    if (clock === undefined)
      throw new TypeError(
        'fakeTimers is set, but setTimeout is real: call vi.useFakeTimers() or jest.useFakeTimers() before manualClock()',
      );
    this.#fake = clock;
    this.startMs = clock.now;
  }

  get elapsedMs(): number {
    return this.#fake.now - this.startMs;
  }

  setTimer(callback: () => void, delayMs: number): Timer {
    if (!Number.isFinite(delayMs)) return { cancel: () => {} };
    const handle = this.#fake.setTimeout(callback, Math.min(Math.ceil(delayMs), MAX_TIMEOUT_MS));
    return { cancel: () => this.#fake.clearTimeout(handle) };
  }

  runNextTimer(untilMs: number): boolean {
    // Fake timers don't say when the next one is due, so a timer of our own marks the end.
    let hasReachedEnd = false;
    const leftMs = Math.max(0, untilMs - this.elapsedMs);
    const end = this.setTimer(() => (hasReachedEnd = leftMs <= MAX_TIMEOUT_MS), leftMs);
    try {
      (this.#fake[BOUNDED_NEXT_KEY] ?? this.#fake.next).call(this.#fake);
    } finally {
      end.cancel();
    }
    return !hasReachedEnd;
  }
}
