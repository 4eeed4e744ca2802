/**
 * PendingList: a pending entries list (PEL), holding delivered but unacknowledged entries in ID order. It is stored as
 * a sequence of small sorted arrays. Most entries are added at the end and removed near the front; other positions cost
 * a binary search and a short move. A group and each of its consumers have separate lists that share the same Nack
 * objects.
 */
import type { ByteString } from '../../../../base/bytes.ts';
import { compareStreamIds, type StreamId, type Uint64 } from '../../../../base/structs/stream-id.ts';

export const MAX_DELIVERY_COUNT = 2n ** 63n - 1n;

/** A delivered entry that hasn't been acknowledged yet (streamNACK in Redis). */
export class Nack implements StreamId {
  readonly ms: Uint64;
  readonly seq: Uint64;
  /** Undefined if the entry was released with XNACK. */
  consumer: Consumer | undefined;
  deliveredAtMs: number;
  deliveryCount: Uint64;
  /** The group's count of deliveries when this entry was last delivered. It orders entries with the same time. */
  deliverySequence = 0;

  constructor(
    id: StreamId,
    consumer: Consumer | undefined,
    deliveredAtMs: number,
    deliveryCount: Uint64 = 1,
  ) {
    this.ms = id.ms;
    this.seq = id.seq;
    this.consumer = consumer;
    this.deliveredAtMs = deliveredAtMs;
    this.deliveryCount = deliveryCount;
  }

  /** Whether the entry has been idle for this long. A released entry always has. */
  isIdle(minIdleMs: number, nowMs: number): boolean {
    return minIdleMs === 0 || this.consumer === undefined || nowMs - this.deliveredAtMs >= minIdleMs;
  }

  /** Counts a delivery. The count stops at the largest 64-bit integer, to which XNACK FATAL sets it. */
  incrementDeliveryCount(): void {
    const count = this.deliveryCount;
    if (typeof count === 'number' && count < Number.MAX_SAFE_INTEGER) this.deliveryCount = count + 1;
    else if (count !== MAX_DELIVERY_COUNT) this.deliveryCount = BigInt(count) + 1n;
  }
}

/** A leaf array that grows beyond this length is split in two. */
const MAX_LEAF_LENGTH = 128;
/** Adjacent leaves are merged if their combined length is at most this. */
const MAX_MERGED_LEAF_LENGTH = MAX_LEAF_LENGTH / 2;

export class PendingList {
  /** The sorted leaf arrays, in order. A leaf is never empty. */
  readonly #leaves: Nack[][] = [];
  #size = 0;

  get size(): number {
    return this.#size;
  }

  first(): Nack | undefined {
    return this.#leaves[0]?.[0];
  }

  last(): Nack | undefined {
    return this.#leaves.at(-1)?.at(-1);
  }

  get(id: StreamId): Nack | undefined {
    const found = this.ceiling(id);
    return found !== undefined && compareStreamIds(found, id) === 0 ? found : undefined;
  }

  /** Returns the first entry whose ID is at least `id`. */
  ceiling(id: StreamId): Nack | undefined {
    const index = this.#leafIndexOf(id);
    const leaf = this.#leaves[index];
    if (leaf === undefined) return undefined;
    const at = lowerBound(leaf, id);
    return at < leaf.length ? leaf[at] : this.#leaves[index + 1]?.[0];
  }

  /** Returns the first entry whose ID is greater than `id`. */
  after(id: StreamId): Nack | undefined {
    const index = this.#leafIndexOf(id);
    const leaf = this.#leaves[index];
    if (leaf === undefined) return undefined;
    let at = lowerBound(leaf, id);
    const here = leaf[at];
    if (here !== undefined && compareStreamIds(here, id) === 0) at++;
    return at < leaf.length ? leaf[at] : this.#leaves[index + 1]?.[0];
  }

  /** Visits the entries from `id` on, until `visit` returns false. Don't add or remove entries meanwhile. */
  visitFrom(id: StreamId, visit: (nack: Nack) => boolean): void {
    const first = this.#leafIndexOf(id);
    for (let index = first; index < this.#leaves.length; index++) {
      const leaf = this.#leaves[index]!;
      for (let at = index === first ? lowerBound(leaf, id) : 0; at < leaf.length; at++)
        if (!visit(leaf[at]!)) return;
    }
  }

  /** Adds an entry whose id is not in the list. */
  add(nack: Nack): void {
    this.#size++;
    const last = this.last();
    if (last === undefined || compareStreamIds(last, nack) < 0) {
      this.#append(nack);
      return;
    }
    const index = this.#leafIndexOf(nack);
    const leaf = this.#leaves[index]!;
    // Copies have no spare capacity. That matters for a snapshot, which adds the entries one consumer at a time.
    const grown = leaf.toSpliced(lowerBound(leaf, nack), 0, nack);
    const half = grown.length >>> 1;
    if (grown.length <= MAX_LEAF_LENGTH) this.#leaves[index] = grown;
    else this.#leaves.splice(index, 1, grown.slice(0, half), grown.slice(half));
  }

  /** Removes and returns the entry with this ID, or returns undefined if there is none. */
  remove(id: StreamId): Nack | undefined {
    const index = this.#leafIndexOf(id);
    const leaf = this.#leaves[index];
    if (leaf === undefined) return undefined;
    const at = lowerBound(leaf, id);
    const nack = leaf[at];
    if (nack === undefined || compareStreamIds(nack, id) !== 0) return undefined;
    this.#size--;
    leaf.splice(at, 1);
    if (leaf.length === 0) this.#leaves.splice(index, 1);
    else this.#mergeWithNext(index, leaf);
    return nack;
  }

  /** Iterates over the entries in order. Don't add or remove entries while iterating. */
  *[Symbol.iterator](): IterableIterator<Nack> {
    for (const leaf of this.#leaves) yield* leaf;
  }

  #append(nack: Nack): void {
    const leaf = this.#leaves.at(-1);
    if (leaf === undefined || leaf.length >= MAX_LEAF_LENGTH) this.#leaves.push([nack]);
    else leaf.push(nack);
  }

  #mergeWithNext(index: number, leaf: Nack[]): void {
    const next = this.#leaves[index + 1];
    if (next === undefined || leaf.length + next.length > MAX_MERGED_LEAF_LENGTH) return;
    for (const nack of next) leaf.push(nack);
    this.#leaves.splice(index + 1, 1);
  }

  /** Returns the index of the last leaf that starts at or before `id`, or 0 if every leaf starts after it. */
  #leafIndexOf(id: StreamId): number {
    let low = 0;
    let high = this.#leaves.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      const first = this.#leaves[middle]?.[0] as Nack;
      if (compareStreamIds(first, id) <= 0) low = middle + 1;
      else high = middle;
    }
    return Math.max(0, low - 1);
  }
}

function lowerBound(leaf: readonly Nack[], id: StreamId): number {
  let low = 0;
  let high = leaf.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (compareStreamIds(leaf[middle]!, id) < 0) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** A consumer in a consumer group. */
export class Consumer {
  readonly name: ByteString;
  /** The Unix time in ms at which a command last used this consumer. */
  seenAtMs: number;
  /**
   * The Unix time in ms at which this consumer last read or claimed an entry, not counting NOACK reads. Undefined if it
   * never has.
   */
  activeAtMs: number | undefined = undefined;
  readonly pending = new PendingList();

  constructor(name: ByteString, seenAtMs: number) {
    this.name = name;
    this.seenAtMs = seenAtMs;
  }
}
