/**
 * The permits of a semaphore that are believed to be free. Concurrent callers in a process share this list, so that they
 * ask for different permits, and one read of the servers serves them all. It starts with every permit.
 */

import { textOf, toNumber } from '../../../client/normalise-reply.ts';
import { remainingTtlRequest } from '../core/request.ts';
import { askAll } from '../quorum/ask-all.ts';
import type { QuorumContext } from '../quorum/quorum-context.ts';
import type { RoundRunner } from '../quorum/round-runner.ts';
import { MAX_POLL_INTERVAL_MS } from '../wait/retry.ts';
import type { HeldBackPermit } from './held-back-permit.ts';
import type { LockKindParams } from './lock-kind.ts';

export class FreePermits {
  readonly permits: number;
  /** Whether the callers must take turns, because the first of them has yet to find a permit, or Redis is failing. */
  areShort = false;
  /** How long it will be until the first permit expires that the last scan found taken. */
  nextFreeInMs = MAX_POLL_INTERVAL_MS;
  /** The permits that these callers have won, but don't use yet. */
  readonly heldBack = new Map<HeldBackPermit, RoundRunner>();
  readonly #context: QuorumContext;
  readonly #params: LockKindParams;
  #slots: number[];
  #scanning: Promise<void> | undefined;

  constructor(context: QuorumContext, params: LockKindParams) {
    this.#context = context;
    this.#params = params;
    this.permits = params.keys.length;
    this.#slots = [...params.keys.keys()];
  }

  get isEmpty(): boolean {
    return this.#slots.length === 0;
  }

  get isScanning(): boolean {
    return this.#scanning !== undefined;
  }

  /** Removes a random permit from the list, so that processes rarely choose the same one. */
  take(): number | undefined {
    return this.isEmpty ? undefined : this.#slots.splice(this.#randomBelow(this.#slots.length), 1)[0];
  }

  /** Returns a permit to ask for if none is known to be free. */
  guess(): number {
    return this.#randomBelow(this.permits);
  }

  /** Replaces the list with the permits that are free on a majority of instances. Concurrent calls share one read. */
  scan(): Promise<void> {
    this.#slots = [];
    this.#scanning ??= this.#read();
    return this.#scanning;
  }

  async #read(): Promise<void> {
    const { votes } = this.#context.quorum;
    // For each instance, the remaining time of each slot in ms, 0 for a free one.
    const seen = await askAll(this.#context, {
      request: remainingTtlRequest(this.#params.keys),
      ttlMs: this.#params.ttlMs,
      parse: parseRemainingTtls,
      isEnough: (answers) => answers.length >= votes,
    });
    this.#scanning = undefined;
    this.nextFreeInMs = MAX_POLL_INTERVAL_MS;
    for (let slot = 0; slot < this.permits; slot++) {
      const left = seen.map((each) => each[slot] ?? -1);
      if (left.filter((ms) => ms === 0).length >= votes) this.#slots.push(slot);
      else this.nextFreeInMs = Math.min(this.nextFreeInMs, msUntilPermitFree(left, votes));
    }
  }

  #randomBelow(limit: number): number {
    return Math.floor(this.#context.settings.world.random() * limit);
  }
}

/**
 * Returns the time until a permit is free on at least `votes` instances. `left` contains the permit's remaining TTL on
 * each instance that replied. Locks without a TTL are ignored.
 */
function msUntilPermitFree(left: readonly number[], votes: number): number {
  const ends = left.filter((ms) => ms >= 0).sort((a, b) => a - b);
  return ends[votes - 1] ?? MAX_POLL_INTERVAL_MS;
}

export function parseRemainingTtls(answer: unknown): readonly number[] | undefined {
  if (!Array.isArray(answer) || textOf(answer[0]) !== 'seen') return undefined;
  return answer.slice(1).map(toNumber);
}
