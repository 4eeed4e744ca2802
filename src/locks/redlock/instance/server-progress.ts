/** Tracks how far a server is behind this client's requests. Times are on the monotonic clock. */
import type { World } from '../../../base/world.ts';

/** With this many unanswered requests, a late reply may only be queued behind the others. */
const MIN_BUSY_REQUESTS = 256;

/** One script call. */
export interface HealthSample {
  /** When its first request was made. */
  readonly requestedAtMs: number;
  readonly batch: readonly unknown[];
  /** The record that it has named. */
  record: string;
}

export class ServerProgress {
  /** How long the last reply took, or 0 if it was an error. */
  lagMs = 0;
  readonly #world: World;
  #unansweredCount = 0;
  /** When a call was last sent behind many others. */
  #lastBurstAtMs: number | undefined;
  /** When the last call that was answered had been requested. */
  #answeredUpToMs: number | undefined;

  constructor(world: World) {
    this.#world = world;
  }

  /** Whether a request made at this time belongs to a burst, and the server hasn't passed it yet. */
  isQueuedInBurst(requestedAtMs: number): boolean {
    if (this.#lastBurstAtMs === undefined || requestedAtMs > this.#lastBurstAtMs) return false;
    return this.#answeredUpToMs === undefined || this.#answeredUpToMs <= requestedAtMs;
  }

  onCall({ batch }: HealthSample): void {
    this.#unansweredCount += batch.length;
    if (this.#unansweredCount >= MIN_BUSY_REQUESTS) this.#lastBurstAtMs = this.#world.monotonicMs();
  }

  onReply({ batch, requestedAtMs }: HealthSample, isError: boolean, nowMs: number): void {
    this.#unansweredCount = Math.max(0, this.#unansweredCount - batch.length);
    this.#answeredUpToMs = requestedAtMs;
    this.lagMs = isError ? 0 : nowMs - requestedAtMs;
  }

  onReconnect(): void {
    this.#unansweredCount = 0;
    this.lagMs = 0;
  }
}
