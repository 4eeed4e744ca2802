/**
 * Bounds the memory of the requests that one instance hasn't answered, which pile up in its client during an outage. A
 * server that is only busy may exceed the bound.
 *
 * Some clients drop requests without ever settling them, so the count can't rely on replies alone. It starts again
 * after a reconnect, and when a probe shows that the instance answers although the backlog is full.
 */
import type { World } from '../../../base/world.ts';
import type { Request } from '../message/request.ts';
import type { ServerHealth } from './server-health.ts';

const MAX_BACKLOG_BYTES = 32 * 2 ** 20;
/** The memory of a waiting call: its promises, timers and round, and the client's command. */
const HEAP_BYTES_PER_REQUEST = 3_072;
/** The memory of each key, in its string, in the arrays that list it, and in the client's buffer. */
const HEAP_BYTES_PER_KEY = 128;
const OVERFLOW_PROBE_INTERVAL_MS = 5_000;

/** One call's share of the backlog. */
export interface BacklogEntry {
  readonly bytes: number;
  /** How often the backlog had been reset when this entry was added. */
  readonly resetCount: number;
  readonly isProbe: boolean;
}

export class Backlog {
  /** The estimated memory of the unanswered requests. */
  bytes = 0;
  readonly #world: World;
  readonly #health: ServerHealth;
  #resetCount = 0;
  #probedAtMs = Number.NEGATIVE_INFINITY;

  constructor(world: World, health: ServerHealth) {
    this.#world = world;
    this.#health = health;
  }

  /** Counts a call. Returns undefined if the backlog is full, in which case the call must not be sent. */
  add(batch: readonly { readonly request: Request }[]): BacklogEntry | undefined {
    let bytes = HEAP_BYTES_PER_REQUEST * batch.length;
    for (let i = 0; i < batch.length; i++) bytes += HEAP_BYTES_PER_KEY * (batch[i]?.request.keys.length ?? 0);
    const isProbe = this.bytes > MAX_BACKLOG_BYTES && this.#health.isStalled;
    if (isProbe) {
      const nowMs = this.#world.monotonicMs();
      if (nowMs - this.#probedAtMs < OVERFLOW_PROBE_INTERVAL_MS) return undefined;
      this.#probedAtMs = nowMs;
    }
    this.bytes += bytes;
    return { bytes, resetCount: this.#resetCount, isProbe };
  }

  /** @param isAnswered whether the server replied, as opposed to the client giving up */
  remove({ bytes, resetCount, isProbe }: BacklogEntry, isAnswered: boolean): void {
    if (resetCount !== this.#resetCount) return;
    if (isProbe && isAnswered) this.reset();
    else this.bytes -= bytes;
  }

  /** Stops counting the calls that were sent so far. Their replies are still delivered. */
  reset(): void {
    this.#resetCount++;
    this.bytes = 0;
  }
}
