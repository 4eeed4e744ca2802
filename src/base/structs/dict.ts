/**
 * Dict: a map from byte strings to values, built from a KeyTable and a parallel array of values. Entries occupy slots 0
 * to size - 1, which also defines their order. Removing a key moves the last key into its slot, so a slot number is
 * only valid until the next removal.
 */
import type { ByteString } from '../bytes.ts';
import type { PrefetchedSlots } from './hash-table/prefetch.ts';
import { SlotWalk } from './hash-table/walk.ts';
import { KeyTable } from './key-table.ts';

/**
 * A map with indexed access and a SCAN-style cursor. Deletions don't degrade its performance.
 * @example
 * const dict = new Dict<number>();
 * dict.set(bytes('a'), 1); // true: new
 * dict.get(bytes('a')); // 1
 */
export class Dict<V> {
  #table: KeyTable;
  #values: V[] = [];
  /** The snapshot walk in progress, if any. It must be notified before an entry changes. */
  #walk: SlotWalk | undefined;

  /** @param seed the hash seed, for tests. Defaults to a random seed chosen once per process. */
  constructor(seed?: number) {
    this.#table = new KeyTable(seed);
  }

  get size(): number {
    return this.#values.length;
  }

  /** All keys, by slot. This is the internal array, so don't keep or modify it. */
  get keys(): readonly ByteString[] {
    return this.#table.keys;
  }

  /** All values, by slot. This is the internal array, so don't keep or modify it. */
  get values(): readonly V[] {
    return this.#values;
  }

  has(key: ByteString): boolean {
    return this.#table.find(key) >= 0;
  }

  get(key: ByteString): V | undefined {
    const slot = this.#table.find(key);
    return slot < 0 ? undefined : this.#values[slot];
  }

  /** Sets a key's value, and returns true if the key is new. */
  set(key: ByteString, value: V): boolean {
    const slot = this.#table.findOrAdd(key);
    if (slot >= 0) {
      this.setAt(slot, value);
      return false;
    }
    if (this.#walk !== undefined) this.#walk.onSlotAdded(~slot);
    this.#values.push(value);
    return true;
  }

  /**
   * Adds an entry if the key is new, using a single lookup. Returns `~slot` (negative) for a new key. For an existing
   * key, returns its slot and changes nothing.
   */
  findOrInsert(key: ByteString, value: V): number {
    const slot = this.#table.findOrAdd(key);
    if (slot < 0) {
      if (this.#walk !== undefined) this.#walk.onSlotAdded(~slot);
      this.#values.push(value);
    }
    return slot;
  }

  /** Removes a key. Returns false if it didn't exist. */
  delete(key: ByteString): boolean {
    const slot = this.#table.find(key);
    if (slot < 0) return false;
    this.removeAt(slot);
    return true;
  }

  /** Removes the key in `slot`, and moves the last key into its place. */
  removeAt(slot: number): void {
    if (this.#walk !== undefined) this.#walk.beforeSlotChange(slot);
    const last = this.#table.removeAt(slot);
    if (this.#walk !== undefined) this.#walk.onSlotRemoved(slot, last);
    const moved = this.#values.pop() as V;
    if (slot !== last) this.#values[slot] = moved;
  }

  /** Removes the key at a slot and moves all later ones down by one, which keeps the order but costs O(size). */
  removeKeepingOrder(slot: number): void {
    // Complete the active walk first, because every later slot moves.
    this.#walk?.step(() => false);
    this.#walk = undefined;
    this.#table.removeKeepingOrder(slot);
    this.#values.splice(slot, 1);
  }

  /**
   * Prefetches keys that will be looked up in this order. Call `next` on the result to advance to the following key.
   */
  prefetch(keys: readonly ByteString[]): PrefetchedSlots {
    return this.#table.prefetch(keys);
  }

  /** Like `prefetch`, for keys that are about to be removed. */
  prefetchForRemoval(keys: readonly ByteString[]): PrefetchedSlots {
    return this.#table.prefetchForRemoval(keys);
  }

  /** Returns a key's slot, or -1 if it doesn't exist. */
  slotOf(key: ByteString): number {
    return this.#table.find(key);
  }

  keyAt(slot: number): ByteString {
    return this.#table.keyAt(slot);
  }

  valueAt(slot: number): V {
    return this.#values[slot] as V;
  }

  setAt(slot: number, value: V): void {
    if (this.#walk !== undefined) this.#walk.beforeSlotChange(slot);
    this.#values[slot] = value;
  }

  /**
   * Visits up to `count` keys and returns the next cursor, or 0 at the end. Cursor 0 starts a scan. The scan runs from
   * the last slot downward, and the cursor is the number of slots left to visit.
   *
   * A key that exists for the whole scan is visited at least once, even if keys are added or removed between calls or
   * by `visit`. That is because a key only ever moves down into a freed slot, so an unvisited key stays below the
   * cursor. A key may be visited twice, and keys added during the scan may be missed.
   */
  scan(cursor: number, count: number, visit: (key: ByteString, value: V) => void): number {
    let slot = cursor === 0 ? this.size : Math.min(cursor, this.size);
    const stop = Math.max(0, slot - count);
    while (slot > stop) {
      slot--;
      if (slot < this.size) visit(this.keyAt(slot), this.valueAt(slot));
    }
    return Math.min(stop, this.size);
  }

  /** Iterates over the entries in slot order. Don't modify the Dict while iterating. */
  *[Symbol.iterator](): IterableIterator<[ByteString, V]> {
    for (let slot = 0; slot < this.size; slot++) yield [this.keyAt(slot), this.valueAt(slot)];
  }

  /**
   * Starts an incremental walk over the entries as they are now. Only one walk can be active, so end it when you are
   * done.
   */
  startWalk(visit: (key: ByteString, value: V) => void): SlotWalk {
    return (this.#walk = new SlotWalk(this, (slot) => visit(this.keyAt(slot), this.valueAt(slot))));
  }

  endWalk(): void {
    this.#walk = undefined;
  }

  /** A copy with the same slots, which shares the values. */
  clone(): Dict<V> {
    const copy = new Dict<V>();
    copy.#table = this.#table.clone();
    copy.#values = this.#values.slice();
    return copy;
  }
}
