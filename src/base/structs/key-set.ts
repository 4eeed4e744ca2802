/**
 * KeySet: a set of byte strings, built on a KeyTable. Keys occupy slots 0 to size - 1, which also defines their order.
 * Removing a key moves the last key into its slot.
 */
import type { ByteString } from '../bytes.ts';
import type { PrefetchedSlots } from './hash-table/prefetch.ts';
import { SlotWalk } from './hash-table/walk.ts';
import { KeyTable } from './key-table.ts';

/**
 * A set with indexed access and a SCAN-style cursor. Deletions don't degrade its performance.
 * @example
 * const set = new KeySet();
 * set.add(bytes('a')); // true: new
 * set.keyAt(0); // 'a'
 */
export class KeySet {
  readonly #table: KeyTable;
  /** The snapshot walk in progress, if any. It must be notified before a key is removed. */
  #walk: SlotWalk | undefined;

  /** Takes ownership of `table`. */
  constructor(table = new KeyTable()) {
    this.#table = table;
  }

  /** Creates a set with the keys in this order. Returns undefined if a key is duplicated. */
  static fromDistinct(keys: readonly ByteString[]): KeySet | undefined {
    const table = KeyTable.fromDistinct(keys);
    return table && new KeySet(table);
  }

  get size(): number {
    return this.#table.size;
  }

  /** All keys, by slot. This is the internal array, so don't keep or modify it. */
  get keys(): readonly ByteString[] {
    return this.#table.keys;
  }

  has(key: ByteString): boolean {
    return this.#table.find(key) >= 0;
  }

  /** Adds a key. Returns false if it already existed. */
  add(key: ByteString): boolean {
    const slot = this.#table.findOrAdd(key);
    if (slot < 0 && this.#walk !== undefined) this.#walk.onSlotAdded(~slot);
    return slot < 0;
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
  }

  /**
   * Prefetches keys that will be looked up in this order. Call `next` on the result to advance to the following key.
   */
  prefetch(keys: readonly ByteString[]): PrefetchedSlots {
    return this.#table.prefetch(keys);
  }

  keyAt(slot: number): ByteString {
    return this.#table.keyAt(slot);
  }

  /** Visits up to `count` keys and returns the next cursor, with the guarantees of `Dict.scan`. */
  scan(cursor: number, count: number, visit: (key: ByteString) => void): number {
    let slot = cursor === 0 ? this.size : Math.min(cursor, this.size);
    const stop = Math.max(0, slot - count);
    while (slot > stop) {
      slot--;
      if (slot < this.size) visit(this.keyAt(slot));
    }
    return Math.min(stop, this.size);
  }

  /** Iterates over the keys in slot order. Don't modify the set while iterating. */
  [Symbol.iterator](): IterableIterator<ByteString> {
    return this.#table.keys[Symbol.iterator]();
  }

  /** Starts an incremental walk over the current keys. Only one walk can be active, so end it when you are done. */
  startWalk(visit: (key: ByteString) => void): SlotWalk {
    return (this.#walk = new SlotWalk(this, (slot) => visit(this.keyAt(slot))));
  }

  endWalk(): void {
    this.#walk = undefined;
  }

  /** A copy with the same slots. */
  clone(): KeySet {
    return new KeySet(this.#table.clone());
  }
}
