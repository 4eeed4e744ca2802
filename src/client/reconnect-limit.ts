/** Limits reconnects that could otherwise repeat in a loop, such as those to get off a replica to which the address still leads. */

const MIN_INTERVAL_MS = 5_000;

export class ReconnectLimit {
  #startedAtMs = Number.NEGATIVE_INFINITY;

  /** Returns true at most once in five seconds. */
  tryStart(nowMs: number): boolean {
    // Redlock objects may have different clocks.
    if (Math.abs(nowMs - this.#startedAtMs) < MIN_INTERVAL_MS) return false;
    this.#startedAtMs = nowMs;
    return true;
  }

  reset(): void {
    this.#startedAtMs = Number.NEGATIVE_INFINITY;
  }
}
