/**
 * Chooses a semaphore's *coordinator*: the instance that keeps its queue and assigns its permits. With a queue on each
 * instance, concurrent releases would give one waiter different permits. Every client takes the first instance that works, in the
 * same order. Clients that disagree only lose the order of their callers, because a permit still needs a quorum.
 */
import type { QuorumContext } from '../quorum/quorum-context.ts';
import { MAX_POLL_INTERVAL_MS } from '../wait/retry.ts';

export class Coordinator {
  readonly #context: QuorumContext;
  readonly #candidates: readonly number[];
  /** The instances that have failed, and when each may be chosen again if it has answered since. */
  readonly #avoidedUntilMs = new Map<number, number>();

  constructor(context: QuorumContext, key: string) {
    this.#context = context;
    this.#candidates = context.instanceSelector.rankFor(key);
    for (const instance of this.#candidates)
      if (context.batchers[instance]!.isSuspected)
        this.#avoidedUntilMs.set(instance, Number.NEGATIVE_INFINITY);
  }

  choose(): number {
    const { batchers, settings } = this.#context;
    for (const [instance, untilMs] of this.#avoidedUntilMs)
      if (untilMs <= settings.world.monotonicMs() && !batchers[instance]!.isSuspected)
        this.#avoidedUntilMs.delete(instance);
    return this.#candidates.find((instance) => !this.#avoidedUntilMs.has(instance)) ?? this.#candidates[0]!;
  }

  /** @param forMs how long the instance is known to be unavailable */
  avoid(instance: number, forMs = MAX_POLL_INTERVAL_MS): void {
    this.#avoidedUntilMs.set(instance, this.#context.settings.world.monotonicMs() + forMs);
  }
}
