/**
 * WallClock: the current time in whole microseconds, combined from two clocks. The wall clock provides the milliseconds
 * and follows changes to the system time. The steady (monotonic) clock, which stops while the machine is suspended,
 * only provides the fraction of a millisecond.
 */
const MAX_SUBMILLISECOND_MS = 0.999;
/**
 * Minimum length of a wall clock millisecond as measured by the steady clock, which may run at a slightly different
 * rate.
 */
const MIN_WALL_CLOCK_TICK_MS = 0.95;

export class WallClock {
  readonly #wallMs: () => number;
  readonly #steadyMs: () => number;
  /** The offset that converts steady time to wall time. */
  #offsetMs = 0;
  /**
   * The last wall clock reading. `#lastReadAtMs` is when it was read, and `#skipReadsUntilMs` is the earliest that the wall
   * clock can tick again, both measured on the steady clock.
   */
  #lastWallMs = 0;
  #lastReadAtMs = Number.NEGATIVE_INFINITY;
  #skipReadsUntilMs = Number.NEGATIVE_INFINITY;

  /** @param steadyMs a monotonic clock in fractional milliseconds, with an arbitrary origin */
  constructor(wallMs: () => number, steadyMs: () => number) {
    this.#wallMs = wallMs;
    this.#steadyMs = steadyMs;
  }

  nowMicros(): number {
    const steady = this.#steadyMs();
    if (steady >= this.#skipReadsUntilMs) this.#readWallClock(steady);
    const ms = this.#lastWallMs;
    const part = Math.min(Math.max(steady + this.#offsetMs - ms, 0), MAX_SUBMILLISECOND_MS);
    this.#offsetMs = ms + part - steady;
    return ms * 1000 + Math.floor(part * 1000);
  }

  /**
   * Reads the wall clock. If its value has changed since the previous read, it can't change again until almost 1 ms
   * after that previous read, so the new value is reused until then. This saves a busy server from reading two clocks
   * for every TIME.
   */
  #readWallClock(steady: number): void {
    const ms = this.#wallMs();
    if (ms !== this.#lastWallMs) this.#skipReadsUntilMs = this.#lastReadAtMs + MIN_WALL_CLOCK_TICK_MS;
    this.#lastWallMs = ms;
    this.#lastReadAtMs = steady;
  }
}
