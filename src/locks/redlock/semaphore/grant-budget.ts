/**
 * Limits how many of a process's bids wait for a grant instead of a reservation. A grant saves a round trip, but is lost for
 * its whole TTL if the process freezes. So a process only risks half of the permits that way, or twice as many as it has
 * lately held, which a freeze could have cost anyway.
 */

const PEAK_DECAY_PER_GRANT = 0.1;

export class GrantBudget {
  /** The bids that wait for a grant. */
  readonly bids = new Set<object>();
  readonly #permits: number;
  #heldCount = 0;
  #peakHeldCount = 0;

  constructor(permits: number) {
    this.#permits = permits;
  }

  get isSpent(): boolean {
    return this.bids.size >= Math.max(this.#permits / 2, 2 * this.#peakHeldCount);
  }

  /** The peak fades with each grant, so that an early burst doesn't count for ever. */
  onAcquired(): void {
    this.#peakHeldCount = Math.max(++this.#heldCount, this.#peakHeldCount - PEAK_DECAY_PER_GRANT);
  }

  onReleased(): void {
    this.#heldCount--;
  }
}
