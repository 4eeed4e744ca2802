/**
 * Chooses which instances a round asks first, and which it keeps as spares. Every client starts at an instance
 * determined by the resource's name. So contenders for one lock meet at the same instances and don't split the votes,
 * while different locks are spread across all instances. Locks requested in the same event loop turn ask the same
 * instances, so that their requests can be batched.
 */

import { isQuorum, type Quorum } from '../core/quorum.ts';
import type { RequestBatcher } from '../instance/request-batcher.ts';
import type { EndOfTickQueue } from '../scheduling/end-of-tick-queue.ts';

const HASH_FACTOR = 31;

export class InstanceSelector {
  /** The instances that other clients use alone. A round asks them first, because only they show those clients' locks. */
  readonly shared: number[] = [];
  readonly #batchers: readonly RequestBatcher[];
  readonly #quorum: Quorum;
  readonly #endOfTurn: EndOfTickQueue;
  readonly #allInstances: readonly number[];
  readonly #hasSpares: boolean;
  #selectedInstances: readonly number[] = [];
  /** The event loop turn for which `#selectedInstances` was chosen. */
  #selectedInEventLoopTurn = -1;

  constructor(
    batchers: readonly RequestBatcher[],
    { quorum, endOfTurn, hasSpares }: { quorum: Quorum; endOfTurn: EndOfTickQueue; hasSpares: boolean },
  ) {
    this.#batchers = batchers;
    this.#quorum = quorum;
    this.#endOfTurn = endOfTurn;
    this.#allInstances = [...batchers.keys()];
    this.#hasSpares = hasSpares && quorum.votes < batchers.length;
  }

  addShared(instance: number): void {
    const { mayBeSilent, votes } = this.#quorum;
    if (mayBeSilent > 0 && this.shared.length < votes && !this.shared.includes(instance))
      this.shared.push(instance);
  }

  /** Returns the instances to ask first. If fewer than a quorum are expected to reply, it returns all of them. */
  selectFor(resource: string): readonly number[] {
    if (!this.#hasSpares) return this.#allInstances;
    if (this.#selectedInEventLoopTurn !== this.#endOfTurn.tickCount || !this.#endOfTurn.hasCallbacks)
      this.#selectedInstances = this.#selectFrom(hashOf(resource) % this.#batchers.length);
    this.#selectedInEventLoopTurn = this.#endOfTurn.tickCount;
    return this.#selectedInstances;
  }

  /**
   * Like `selectFor`, but the choice depends only on this resource, and not on other locks requested in the same event loop
   * turn. This is needed because all waiters for a lock must queue on the same instances.
   */
  selectForQueue(resource: string): readonly number[] {
    return this.#hasSpares ? this.#selectFrom(hashOf(resource) % this.#batchers.length) : this.#allInstances;
  }

  #selectFrom(first: number): readonly number[] {
    const asked: number[] = [];
    let counted = 0;
    const { shared } = this;
    for (let step = -shared.length; step < this.#batchers.length; step++) {
      const index = step < 0 ? shared.at(step)! : (first + step) % this.#batchers.length;
      if (step >= 0 && shared.includes(index)) continue;
      const { health } = this.#batchers[index]!;
      // An unhealthy instance doesn't count towards the quorum, but is tried from time to time.
      if (!health.isPreferred) {
        if (health.takeRetry()) asked.push(index);
      } else if (!isQuorum(this.#quorum, counted)) {
        counted++;
        asked.push(index);
      }
    }
    return isQuorum(this.#quorum, counted) ? asked : this.#allInstances;
  }
}

function hashOf(text: string): number {
  let hash = 0;
  for (let i = 0; i < text.length; i++) hash = (hash * HASH_FACTOR + text.charCodeAt(i)) | 0;
  return hash >>> 0;
}
