/** Limits reconnects that could otherwise repeat in a loop, such as those to get off a replica to which the address still leads. */

export class ReconnectLimit {
  readonly #intervalMs: number;
  #startedAtMs = Number.NEGATIVE_INFINITY;

  constructor(intervalMs = 5_000) {
    this.#intervalMs = intervalMs;
  }

  /** Returns true at most once in each interval. */
  tryStart(nowMs: number): boolean {
    // Redlock objects may have different clocks.
    if (Math.abs(nowMs - this.#startedAtMs) < this.#intervalMs) return false;
    this.#startedAtMs = nowMs;
    return true;
  }
}
