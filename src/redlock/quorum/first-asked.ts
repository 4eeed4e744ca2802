/**
 * Which instances a round asks first, and which it keeps as spares. All clients begin at an instance that depends on
 * the resource's name. So clients that compete for one lock meet at the same instance and do not split the votes,
 * while different locks are spread over all instances. Locks that begin in the same turn of the event loop ask the same
 * instances, so that these can be asked for all of them in one message.
 */
import type { EndOfTick } from '../instance/end-of-tick.ts';
import type { RequestBatcher } from '../instance/request-batcher.ts';
import type { Quorum } from '../round/quorum.ts';

const HASH_FACTOR = 31;

export class FirstAsked {
  readonly #batchers: readonly RequestBatcher[];
  readonly #quorum: Quorum;
  readonly #endOfTurn: EndOfTick;
  readonly #everyone: readonly number[];
  readonly #hasSpares: boolean;
  #asked: readonly number[] = [];
  /** The turn in which they were asked. */
  #turn = -1;

  constructor(
    batchers: readonly RequestBatcher[],
    { quorum, endOfTurn, hasSpares }: { quorum: Quorum; endOfTurn: EndOfTick; hasSpares: boolean },
  ) {
    this.#batchers = batchers;
    this.#quorum = quorum;
    this.#endOfTurn = endOfTurn;
    this.#everyone = [...batchers.keys()];
    this.#hasSpares = hasSpares;
  }

  /** The instances that a round asks at once: all if those that are expected to answer are fewer than a quorum. */
  of(resource: string): readonly number[] {
    if (!this.#hasSpares) return this.#everyone;
    if (this.#turn !== this.#endOfTurn.count || !this.#endOfTurn.isAwaited)
      this.#asked = this.#from(hashOf(resource) % this.#batchers.length);
    this.#turn = this.#endOfTurn.count;
    return this.#asked;
  }

  /** The same, whatever other locks begin in this turn: waiters must queue at the same instances. */
  ofQueue(resource: string): readonly number[] {
    return this.#hasSpares ? this.#from(hashOf(resource) % this.#batchers.length) : this.#everyone;
  }

  #from(first: number): readonly number[] {
    const { votes } = this.#quorum;
    const asked: number[] = [];
    let counted = 0;
    for (let step = 0; step < this.#batchers.length; step++) {
      const index = (first + step) % this.#batchers.length;
      const batcher = this.#batchers[index] as RequestBatcher;
      // One that is to be probed is asked in addition to a quorum.
      if (batcher.isSuspected) {
        if (batcher.isToBeProbed()) asked.push(index);
      } else if (counted < votes) {
        counted++;
        asked.push(index);
      }
    }
    return counted < votes ? this.#everyone : asked;
  }
}

function hashOf(text: string): number {
  let hash = 0;
  for (let i = 0; i < text.length; i++) hash = (hash * HASH_FACTOR + text.charCodeAt(i)) | 0;
  return hash >>> 0;
}
