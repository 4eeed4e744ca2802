/**
 * KeyTable: a hash table that maps keys to dense slot numbers, 0 to size - 1, so that its owner can store values in
 * parallel arrays. Removing a key moves the last key into its slot.
 *
 * It uses open addressing without tombstones (see hash-table/cells.ts), so it doesn't degrade over time. Up to
 * MAX_LINEAR_SEARCH_KEYS keys are searched linearly, without hashing. Large tables are rehashed incrementally, so no command
 * stalls. Keys are stored as given, so they must not be sliced strings, which would keep their parent in memory;
 * src/embedded/wire ensures that.
 *
 * The `as number` casts on typed array reads are safe, because the index is always in bounds.
 */
import type { ByteString } from '../bytes.ts';
import {
  firstSlotWithHash,
  insertEntry,
  probe,
  removeEntry,
  renumberEntry,
  slotCapacityOf,
} from './hash-table/cells.ts';
import { type HashSeed, hashKey, processSeed, seedFrom } from './hash-table/hash.ts';
import { PrefetchedSlots } from './hash-table/prefetch.ts';

/** Up to this many keys are searched linearly. */
const MAX_LINEAR_SEARCH_KEYS = 8;
/** The minimum size of the hash table. */
const MIN_CELLS = 32;
/**
 * Tables with at least this many cells are rehashed incrementally. Smaller ones take under a millisecond to rehash at
 * once.
 */
const MIN_INCREMENTAL_CELLS = 1 << 15;
/**
 * The number of slots that each write migrates to the new table during a rehash, enough to finish well before the next
 * resize.
 */
const SLOTS_PER_REHASH_STEP = 16;
const NO_CELLS = new Int32Array(0);

/**
 * A hash table from keys to dense slot numbers.
 * @example
 * const table = new KeyTable();
 * values[table.add(key)] = value;
 * const slot = table.find(key);
 * const last = table.removeAt(slot);
 * values[slot] = values[last];
 * values.pop();
 */
export class KeyTable {
  /** The hash seed. Unless it was passed to the constructor, it is undefined until the first key is hashed. */
  #seed: HashSeed | undefined;
  #cells: Int32Array = NO_CELLS;
  /** The hash of each key, by slot. Its length is the capacity of the current cells. */
  #hashes: Int32Array = NO_CELLS;
  #keys: ByteString[] = [];
  /**
   * The old hash cells during an incremental rehash. Slots in [`#migratedSlotCount`, `#migrationEndSlot`) haven't been migrated yet, and
   * are still looked up here.
   */
  #oldCells: Int32Array | undefined = undefined;
  #migratedSlotCount = 0;
  #migrationEndSlot = 0;
  /** The current batch of prefetched keys. */
  #prefetched: PrefetchedSlots | undefined = undefined;

  /** @param seed the hash seed, for tests. Defaults to a random seed chosen once per process. */
  constructor(seed?: number) {
    this.#seed = seed === undefined ? undefined : seedFrom(seed);
  }

  /** Creates a table with the keys in this order. Returns undefined if a key is duplicated. */
  static fromDistinct(keys: readonly ByteString[]): KeyTable | undefined {
    const table = new KeyTable();
    if (keys.length > MAX_LINEAR_SEARCH_KEYS) {
      table.reserve(keys.length);
      return table.addMany(keys) === keys.length ? table : undefined;
    }
    table.#keys = keys.slice();
    for (let slot = 1; slot < keys.length; slot++)
      if (table.#linearSearch(keys[slot]!) < slot) return undefined;
    return table;
  }

  get size(): number {
    return this.#keys.length;
  }

  /** All keys, by slot. This is the internal array, so don't keep or modify it. */
  get keys(): readonly ByteString[] {
    return this.#keys;
  }

  /** The key at a slot from 0 to size - 1. */
  keyAt(slot: number): ByteString {
    return this.#keys[slot]!;
  }

  /** Sizes an empty table for `count` keys, so that it doesn't have to grow while they are added. */
  reserve(count: number): void {
    if (this.size > 0 || count <= MAX_LINEAR_SEARCH_KEYS) return;
    let cellCount = MIN_CELLS;
    while (slotCapacityOf(cellCount) < count) cellCount *= 2;
    this.#rehashAll(cellCount);
  }

  /** Returns a key's slot, or -1 if it doesn't exist. */
  find(key: ByteString): number {
    if (this.#prefetched !== undefined) {
      const slot = this.prefetchedSlotOf(key);
      if (slot >= 0) return slot;
    }
    return this.#cells.length === 0 ? this.#linearSearch(key) : this.#probe(key, this.#hash(key));
  }

  /** Returns a key's slot if it is the current key of the batch prefetched by `prefetch`, otherwise -1. */
  prefetchedSlotOf(key: ByteString): number {
    const ahead = this.#prefetched;
    if (ahead === undefined) return -1;
    const index = ahead.indexIfCurrent(key);
    return index < 0 ? -1 : ahead.slots[index]!;
  }

  /**
   * Prefetches keys that will be looked up in this order. Call `next` on the result to advance to the following key. A
   * slot in the result is -1 if the key is missing, or if the first entry with a matching hash wasn't this key, in
   * which case a normal lookup follows.
   *
   * A large table doesn't fit in the CPU cache, so each lookup incurs three cache misses. Doing each step for all keys
   * before the next step lets those misses overlap. For 16 SETs of random keys among 100,000, this saves 0.4 µs each.
   */
  prefetch(keys: readonly ByteString[]): PrefetchedSlots {
    const ahead = (this.#prefetched ??= new PrefetchedSlots());
    ahead.beginBatch(keys);
    if (this.#cells.length !== 0) this.#findMany(keys, ahead);
    else for (let at = 0; at < keys.length; at++) ahead.slots[at] = this.#linearSearch(keys[at]!);
    return ahead;
  }

  /**
   * Like `prefetch`, for keys that are about to be removed. Also prefetches their strings and the data that `removeAt`
   * reads.
   */
  prefetchForRemoval(keys: readonly ByteString[]): PrefetchedSlots {
    let read = 0;
    for (let at = 0; at < keys.length; at++) read |= keys[at]!.charCodeAt(0);
    const ahead = this.prefetch(keys);
    const cells = this.#cells;
    const hashes = this.#hashes;
    const mask = cells.length - 1;
    const max = Math.min(keys.length, cells.length === 0 ? 0 : this.size);
    // Prefetch the last keys, which will move into the freed slots, and then the cells that follow the removed entries.
    for (let at = 1; at <= max; at++) read |= cells[hashes[this.size - at]! & mask]!;
    for (let at = 0; at < max; at++) {
      const slot = ahead.slots[at]!;
      const follower = (cells[(ahead.hashes[at]! + 1) & mask]! & mask) - 1;
      if (slot >= 0) read |= hashes[slot]!;
      if (follower >= 0) read |= hashes[follower]!;
    }
    ahead.consumeReadResult(read);
    return ahead;
  }

  /** Adds a key that is known to be absent, and returns its slot, which equals the previous size. */
  add(key: ByteString): number {
    const slot = this.#keys.length;
    if (this.#cells.length !== 0) {
      const hash = this.#hash(key);
      this.#keys.push(key);
      this.#indexSlot(slot, hash);
    } else this.#addToSmallTable(key);
    return slot;
  }

  /** Returns the slot of an existing key. If the key is new, adds it and returns `~slot`, which is negative. */
  findOrAdd(key: ByteString): number {
    if (this.#cells.length === 0) {
      const slot = this.#linearSearch(key);
      return slot >= 0 ? slot : ~this.add(key);
    }
    if (this.#prefetched !== undefined) {
      const slot = this.prefetchedSlotOf(key);
      if (slot >= 0) return slot;
    }
    const hash = this.#hash(key);
    const found = this.#probe(key, hash);
    if (found >= 0) return found;
    const slot = this.#keys.length;
    this.#keys.push(key);
    this.#indexSlot(slot, hash);
    return ~slot;
  }

  /**
   * Adds keys in order, stopping at the first one that already exists, and returns the number added. Each step is done
   * for all keys before the next step, so that their cache misses overlap (see `prefetch`).
   */
  addMany(added: readonly ByteString[]): number {
    const first = this.#keys.length;
    const end = first + added.length;
    if (end > this.#hashes.length || this.#oldCells !== undefined) return this.#addEach(added);
    const cells = this.#cells;
    const keys = this.#keys;
    const hashes = this.#hashes;
    const mask = cells.length - 1;
    const seed = this.#seed as HashSeed;
    let used = 0;
    for (let i = 0; i < added.length; i++) hashes[first + i] = hashKey(added[i]!, seed);
    for (let slot = first; slot < end; slot++) used |= cells[hashes[slot]! & mask]!;
    for (let slot = first; slot < end; slot++) {
      const key = added[slot - first]!;
      const hash = hashes[slot]!;
      const isHere = (used !== 0 || slot > first) && probe(cells, keys, key, hash) >= 0;
      if (isHere) return slot - first;
      keys.push(key);
      insertEntry(cells, slot, hash);
    }
    return added.length;
  }

  /** Removes the key in `slot` and moves the last key into its place. Returns the slot that the last key had. */
  removeAt(slot: number): number {
    const keys = this.#keys;
    const last = keys.length - 1;
    if (this.#prefetched !== undefined) this.#prefetched.onSlotMoved(last, slot);
    if (this.#cells.length !== 0) this.#unindexSlot(slot, last);
    const moved = keys.pop() as ByteString;
    if (slot !== last) keys[slot] = moved;
    if (last * 8 < this.#cells.length) this.#shrink();
    return last;
  }

  /**
   * Removes the key at `slot` and moves all later ones down by one, which keeps the order. Rewrites the whole table:
   * about 1 µs for 512 keys.
   */
  removeKeepingOrder(slot: number): void {
    const keys = this.#keys;
    const last = keys.length - 1;
    this.#prefetched?.endBatch();
    const cells = this.#cells;
    if (cells.length !== 0) {
      this.#migrate(keys.length);
      removeEntry(cells, slot, this.#hashes);
      for (let at = 0; at < cells.length; at++) {
        const cell = cells[at]!;
        if ((cell & (cells.length - 1)) > slot + 1) cells[at] = cell - 1;
      }
      this.#hashes.copyWithin(slot, slot + 1, last + 1);
    }
    keys.splice(slot, 1);
    if (last * 8 < cells.length) this.#shrink();
  }

  /** Removes all keys and frees the memory. */
  clear(): void {
    this.#cells = NO_CELLS;
    this.#hashes = NO_CELLS;
    this.#keys = [];
    this.#oldCells = undefined;
    this.#prefetched = undefined;
  }

  /** A new empty table with the same hash function. */
  cloneEmpty(): KeyTable {
    const other = new KeyTable();
    other.#seed = this.#seed;
    return other;
  }

  /** Returns a copy of the cells, so that tests can check that deletions leave no tombstones. */
  copyCells(): Int32Array {
    return this.#cells.slice();
  }

  /** A copy with the same slots. */
  clone(): KeyTable {
    const copy = new KeyTable();
    copy.#seed = this.#seed;
    copy.#cells = this.#cells.slice();
    copy.#hashes = this.#hashes.slice();
    copy.#keys = this.#keys.slice();
    copy.#oldCells = this.#oldCells?.slice();
    copy.#migratedSlotCount = this.#migratedSlotCount;
    copy.#migrationEndSlot = this.#migrationEndSlot;
    return copy;
  }

  /**
   * Adds a key to a table that is small enough to be searched linearly. It allocates an array of the exact length,
   * because `push` would reserve 17 elements, which adds up when there are many small sets.
   */
  #addToSmallTable(key: ByteString): void {
    const keys = this.#keys;
    const slot = keys.length;
    if (slot >= MAX_LINEAR_SEARCH_KEYS) {
      keys.push(key);
      this.#rehashAll(MIN_CELLS);
      return;
    }
    const grown = new Array<ByteString>(slot + 1);
    for (let at = 0; at < slot; at++) grown[at] = keys[at]!;
    grown[slot] = key;
    this.#keys = grown;
  }

  /** Slow path of `addMany`, for when the table must grow or is being rehashed. */
  #addEach(added: readonly ByteString[]): number {
    for (let i = 0; i < added.length; i++) if (this.findOrAdd(added[i]!) >= 0) return i;
    return added.length;
  }

  #linearSearch(key: ByteString): number {
    const keys = this.#keys;
    for (let slot = 0; slot < keys.length; slot++) if (keys[slot] === key) return slot;
    return -1;
  }

  /** Returns a key's hash, reusing the prefetched hash if this is the current key of the batch. */
  #hash(key: ByteString): number {
    const ahead = this.#prefetched;
    const index = ahead === undefined ? -1 : ahead.indexIfCurrent(key);
    return ahead === undefined || index < 0 ? hashKey(key, this.#seed as HashSeed) : ahead.hashes[index]!;
  }

  #findMany(keys: readonly ByteString[], { hashes, slots }: PrefetchedSlots): void {
    const cells = this.#cells;
    const mask = cells.length - 1;
    const seed = this.#seed as HashSeed;
    for (let i = 0; i < keys.length; i++) hashes[i] = hashKey(keys[i]!, seed);
    let used = 0;
    for (let i = 0; i < keys.length; i++) used |= cells[hashes[i]! & mask]!;
    if (used === 0) slots.fill(-1);
    else for (let i = 0; i < keys.length; i++) slots[i] = firstSlotWithHash(cells, hashes[i]!);
    for (let i = 0; i < keys.length; i++) {
      const slot = slots[i]!;
      if (slot >= 0 && this.#keys[slot] !== keys[i]) slots[i] = -1;
    }
  }

  #probe(key: ByteString, hash: number): number {
    const slot = probe(this.#cells, this.#keys, key, hash);
    if (slot >= 0 || this.#oldCells === undefined) return slot;
    return probe(this.#oldCells, this.#keys, key, hash);
  }

  /** Returns the cells that contain a slot's entry. During a rehash, these may be the old cells. */
  #cellsOf(slot: number): Int32Array {
    if (this.#oldCells === undefined || slot < this.#migratedSlotCount || slot >= this.#migrationEndSlot)
      return this.#cells;
    return this.#oldCells;
  }

  /** Indexes the newly appended slot in the hash cells. */
  #indexSlot(slot: number, hash: number): void {
    if (slot >= this.#hashes.length) this.#resize(this.#cells.length * 2, slot);
    this.#hashes[slot] = hash;
    insertEntry(this.#cellsOf(slot), slot, hash);
    if (this.#oldCells !== undefined) this.#migrate(SLOTS_PER_REHASH_STEP);
  }

  /** Removes `slot` from the hash cells, and renumbers the entry for `last` to `slot`. */
  #unindexSlot(slot: number, last: number): void {
    const cells = this.#cellsOf(slot);
    removeEntry(cells, slot, this.#hashes);
    if (slot !== last) {
      const hash = this.#hashes[last]!;
      const cellsOfLast = this.#cellsOf(last);
      if (cells === cellsOfLast) renumberEntry(cells, last, hash, slot);
      else {
        removeEntry(cellsOfLast, last, this.#hashes);
        insertEntry(cells, slot, hash);
      }
      this.#hashes[slot] = hash;
    }
    if (this.#oldCells !== undefined) this.#migrate(SLOTS_PER_REHASH_STEP, last);
  }

  #shrink(): void {
    const half = this.#cells.length >>> 1;
    if (half >= MIN_CELLS) this.#resize(half, this.#keys.length);
    else if (this.#keys.length <= MAX_LINEAR_SEARCH_KEYS >>> 1) {
      this.#cells = NO_CELLS;
      this.#hashes = NO_CELLS;
    }
  }

  /**
   * Allocates new cells and migrates the first `size` slots: immediately for a small table, otherwise incrementally.
   */
  #resize(cellCount: number, size: number): void {
    this.#migrate(size);
    const hashes = new Int32Array(slotCapacityOf(cellCount));
    hashes.set(this.#hashes.subarray(0, size));
    this.#hashes = hashes;
    this.#oldCells = this.#cells;
    this.#migratedSlotCount = 0;
    this.#migrationEndSlot = size;
    this.#cells = new Int32Array(cellCount);
    if (cellCount < MIN_INCREMENTAL_CELLS) this.#migrate(size);
  }

  /**
   * Continues an incremental rehash by migrating up to `count` more slots to the new table. Their entries also remain
   * in the old table, which is harmless: probing compares keys, and looks in the new table first.
   */
  #migrate(count: number, size = this.#keys.length): void {
    if (this.#oldCells === undefined) return;
    const all = Math.min(this.#migrationEndSlot, size);
    const end = Math.min(this.#migratedSlotCount + count, all);
    for (let slot = this.#migratedSlotCount; slot < end; slot++)
      insertEntry(this.#cells, slot, this.#hashes[slot]!);
    this.#migratedSlotCount = end;
    if (end >= all) this.#oldCells = undefined;
  }

  /** Allocates new hash cells and rehashes all keys. */
  #rehashAll(cellCount: number): void {
    this.#prefetched?.endBatch(); // Drop prefetched keys: a table that was searched linearly computed no hashes for them.
    const keys = this.#keys;
    const seed = (this.#seed ??= processSeed());
    this.#cells = new Int32Array(cellCount);
    this.#hashes = new Int32Array(slotCapacityOf(cellCount));
    for (let slot = 0; slot < keys.length; slot++) {
      const hash = hashKey(keys[slot]!, seed);
      this.#hashes[slot] = hash;
      insertEntry(this.#cells, slot, hash);
    }
  }
}
