/**
 * WallClock: the time in whole microseconds, made of two clocks. One knows the time in whole milliseconds, and follows when the
 * system's clock is set; the other only says what has passed within a millisecond, and stands still while the machine sleeps.
 */
const LAST_PART = 0.999;
/** A millisecond lasts at least so long by the steady clock, whose pace may differ a little. */
const SHORTEST_MS = 0.95;

export class WallClock {
  readonly #wallMs: () => number;
  readonly #steadyMs: () => number;
  /** What the steady clock lacks. */
  #aheadMs = 0;
  /** What the wall clock said last; when it was asked, and until when it cannot say anything else, by the steady one. */
  #ms = 0;
  #askedAtMs = Number.NEGATIVE_INFINITY;
  #sameUntilMs = Number.NEGATIVE_INFINITY;

  /** @param steadyMs with a fraction, from any start */
  constructor(wallMs: () => number, steadyMs: () => number) {
    this.#wallMs = wallMs;
    this.#steadyMs = steadyMs;
  }

  nowMicros(): number {
    const steady = this.#steadyMs();
    if (steady >= this.#sameUntilMs) this.#ask(steady);
    const ms = this.#ms;
    const part = Math.min(Math.max(steady + this.#aheadMs - ms, 0), LAST_PART);
    this.#aheadMs = ms + part - steady;
    return ms * 1000 + Math.floor(part * 1000);
  }

  /** A new millisecond has begun after the last question, so that a busy server need not read two clocks for each TIME. */
  #ask(steady: number): void {
    const ms = this.#wallMs();
    if (ms !== this.#ms) this.#sameUntilMs = this.#askedAtMs + SHORTEST_MS;
    this.#ms = ms;
    this.#askedAtMs = steady;
  }
}
