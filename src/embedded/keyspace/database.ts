/**
 * Database: one numbered keyspace. Keys, values, expire times and access times are stored in parallel arrays, indexed
 * by a slot number (unrelated to cluster hash slots). Readers never see an expired key. The host is notified when one
 * is deleted, so that the deletion reaches replicas and the AOF.
 *
 * The arrays must stay in step: every method that adds, removes or swaps keys touches all of them.
 * Read-only access by slot goes through `expiries` and `accessStamps`, and snapshot iteration is in KeyWalk.
 */
import type { ByteString } from '../../base/bytes.ts';
import { OUT_OF_MEMORY } from '../../base/error-reply.ts';
import { processMemoryBudget } from '../../base/memory/free-memory.ts';
import { ExpiryHeap } from '../../base/structs/expiry-heap.ts';
import type { PrefetchedSlots } from '../../base/structs/hash-table/prefetch.ts';
import { KeyTable } from '../../base/structs/key-table.ts';
import type { DatabaseContents, DatabaseHost, KeysToAdd } from './database-host.ts';
import { type KeyVisitor, KeyWalk, type WalkedKey } from './key-walk.ts';
import { KeyAccessStamps } from './usage/key-access-stamps.ts';
import { type DatasetSize, KeySizes } from './usage/key-sizes.ts';
import type { MemoryGuard } from './usage/memory-guard.ts';
import { cloneValue, elementCount, estimateFreedBytes, isStream, typeOf, type Value } from './value/value.ts';

/** How many times RANDOMKEY retries when it picks an expired key that it isn't allowed to delete. */
const MAX_RANDOM_KEY_ATTEMPTS = 100;

export class Database {
  readonly index: number;
  readonly #host: DatabaseHost<Database>;
  #table: KeyTable;
  #values: Value[] = [];
  #expiryHeap = new ExpiryHeap();
  #accessStamps = new KeyAccessStamps();
  /** A one-entry cache of the last key lookup. Cleared whenever a slot moves. */
  #lastLookupKey: ByteString | undefined;
  #lastLookupSlot = -1;
  /** The snapshot walk in progress, if any. It must be notified before a key changes. */
  #snapshotWalk: KeyWalk | undefined;
  /** The size of each key. Only tracked while `maxmemory` is set. */
  #keySizes: KeySizes | undefined;

  constructor(index: number, host: DatabaseHost<Database>, table = new KeyTable()) {
    this.index = index;
    this.#host = host;
    this.#table = table;
  }

  get size(): number {
    return this.#table.size;
  }

  /** The number of keys that have a TTL. */
  get volatileSize(): number {
    return this.#expiryHeap.size;
  }

  /** A read-only view of the expire times, by slot. */
  get expiries(): Pick<ExpiryHeap, 'has' | 'slotAt' | 'peekSlot' | 'averageExpiryAtMs'> {
    return this.#expiryHeap;
  }

  /** A read-only view of the LRU/LFU data, by slot. */
  get accessStamps(): Pick<KeyAccessStamps, 'stampOf' | 'evictionScoreOf'> {
    return this.#accessStamps;
  }

  /** Prefetches keys and their values. The keys must then be looked up in the same order. */
  prefetch(keys: readonly ByteString[]): PrefetchedSlots {
    return this.#table.prefetch(keys).prefetchValues(this.#values);
  }

  /** Looks up a key for reading (lookupKeyRead in Redis). Counts a hit or miss, and updates the key's access time. */
  lookUpForRead(key: ByteString): Value | undefined {
    const slot = this.#slotUnlessExpired(this.#table.find(key));
    if (slot < 0) {
      this.#host.keyMissed(this, key);
      return undefined;
    }
    this.#host.hits.found++;
    this.#accessStamps.touch(slot, this.#host);
    return this.#values[slot];
  }

  /** Like `lookUpForRead`, but doesn't update the access time. Used by TTL, TYPE and EXISTS. */
  lookUpNoTouch(key: ByteString): Value | undefined {
    const slot = this.#liveSlot(key);
    if (slot < 0) {
      this.#host.keyMissed(this, key);
      return undefined;
    }
    this.#host.hits.found++;
    return this.#values[slot];
  }

  /** Like `lookUpNoTouch`, but returns the key's expire time: null if it has no TTL, and undefined if it doesn't exist. */
  readExpiry(key: ByteString): number | null | undefined {
    const slot = this.#liveSlot(key);
    if (slot < 0) return void this.#host.keyMissed(this, key);
    this.#host.hits.found++;
    return this.#expiryHeap.get(slot) ?? null;
  }

  /** Looks up a key for writing (lookupKeyWrite in Redis). Updates its access time, but doesn't count a hit or miss. */
  lookUpForWrite(key: ByteString): Value | undefined {
    const slot = this.#slotToWrite(key);
    if (slot < 0) return undefined;
    if (this.#snapshotWalk !== undefined) this.#snapshotWalk.slotWalk.beforeSlotChange(slot);
    this.#accessStamps.touch(slot, this.#host);
    return this.#values[slot];
  }

  /**
   * Call this before modifying a value that was looked up with `lookUpForRead`, so that a running snapshot can save it first.
   */
  beforeValueChange(key: ByteString): void {
    if (this.#snapshotWalk === undefined) return;
    const slot = this.#slotOf(key);
    if (slot >= 0) this.#snapshotWalk.slotWalk.beforeSlotChange(slot);
  }

  /** Looks up a key without counting a hit or updating its access time. Used by OBJECT and SCAN TYPE. */
  peek(key: ByteString): Value | undefined {
    const slot = this.#liveSlot(key);
    return slot < 0 ? undefined : this.#values[slot];
  }

  /** Like `peek`, but doesn't delete the key if it has expired. */
  peekWithoutDeleting(key: ByteString): Value | undefined {
    const slot = this.#slotOf(key);
    return slot < 0 || this.#isExpired(slot) ? undefined : this.#values[slot];
  }

  /** Looks up a key even if it has expired but hasn't been deleted yet, as DEBUG does. */
  peekIgnoringExpiry(key: ByteString): { readonly value: Value; readonly hasTtl: boolean } | undefined {
    const slot = this.#slotOf(key);
    return slot < 0
      ? undefined
      : { value: this.#values[slot]!, hasTtl: this.#expiryHeap.get(slot) !== undefined };
  }

  has(key: ByteString): boolean {
    return this.#liveSlot(key) >= 0;
  }

  /** Preallocates space before `count` keys are added to an empty database. */
  reserve(count: number): void {
    if (this.size === 0) this.#accessStamps.reserve(count);
    this.#table.reserve(count);
  }

  /** Adds new keys in bulk, stopping at the first one that already exists. Returns the number added. */
  addMany({ keys, values, expiriesMs, accessStamps }: KeysToAdd): number {
    const first = this.size;
    const count = this.#table.addMany(keys);
    for (let i = 0; i < count; i++) {
      const slot = first + i;
      this.#initialiseSlot(keys[i]!, slot, values[i]!);
      const expiresAtMs = expiriesMs[i];
      if (expiresAtMs !== undefined) this.#expiryHeap.set(slot, expiresAtMs);
      const mark = accessStamps[i];
      if (mark !== undefined) this.#accessStamps.setStamp(slot, mark);
    }
    return count;
  }

  /** Stores a value, keeping the key's TTL. */
  put(key: ByteString, value: Value): void {
    const slot = this.#slotToWrite(key);
    if (slot < 0) this.#insert(key, value);
    else {
      this.#overwrite(slot, value);
      this.#accessStamps.touchLruOnly(slot, this.#host);
    }
  }

  /** Stores an unrelated value in place of the old one, as SET does. It clears the key's TTL unless `keepsTtl`. */
  replace(key: ByteString, value: Value, keepsTtl = false): void {
    const slot = this.#slotToWrite(key);
    if (slot < 0) this.#insert(key, value);
    else {
      if (this.#host.eventMask !== 0)
        this.#host.keyOverwritten(this, key, typeOf(this.#values[slot]!) !== typeOf(value));
      this.#overwrite(slot, value);
      this.#accessStamps.touch(slot, this.#host);
      if (this.#expiryHeap.size > 0 && !keepsTtl) this.#expiryHeap.remove(slot);
    }
  }

  /** Deletes a key. Returns false if it didn't exist or had already expired. */
  delete(key: ByteString): boolean {
    const slot = this.#slotOf(key);
    if (slot < 0 || (this.#slotUnlessExpired(slot) < 0 && this.#host.expiredKeyPolicy !== 'replaceable'))
      return false;
    this.#removeAt(slot);
    return true;
  }

  /** Returns a key's expire time as Unix time in ms, or undefined if it has no TTL or doesn't exist. */
  expiryOf(key: ByteString): number | undefined {
    if (this.#expiryHeap.size === 0) return undefined;
    const slot = this.#liveSlot(key);
    return slot < 0 ? undefined : this.#expiryHeap.get(slot);
  }

  /** Sets the expire time of an existing key. */
  setExpiry(key: ByteString, atMs: number): void {
    const slot = this.#slotOf(key);
    if (slot < 0) return;
    if (this.#snapshotWalk !== undefined) this.#snapshotWalk.slotWalk.beforeSlotChange(slot);
    this.#expiryHeap.set(slot, atMs);
    this.#host.keyGotTtl(this, key, atMs);
  }

  /** Removes a key's TTL. Returns false if it had none. */
  clearExpiry(key: ByteString): boolean {
    if (this.#expiryHeap.size === 0) return false;
    const slot = this.#slotOf(key);
    if (slot < 0) return false;
    if (this.#snapshotWalk !== undefined) this.#snapshotWalk.slotWalk.beforeSlotChange(slot);
    return this.#expiryHeap.remove(slot);
  }

  /** Returns a key's LRU/LFU mark (see usage/key-access-stamps.ts), or undefined if the key doesn't exist. */
  accessStampOf(key: ByteString): number | undefined {
    const slot = this.#slotOf(key);
    return slot < 0 ? undefined : this.#accessStamps.stampOf(slot);
  }

  /** Sets the LRU/LFU mark of an existing key. */
  setAccessStamp(key: ByteString, mark: number): void {
    const slot = this.#slotOf(key);
    if (slot >= 0) this.#accessStamps.setStamp(slot, mark);
  }

  /** Resets the LRU/LFU data of all keys. Call this when the eviction policy switches between LRU and LFU. */
  resetAccessStamps(): void {
    this.#accessStamps.resetAll(this.#host);
  }

  /** Starts tracking key sizes and adding them to the engine-wide total `totals`. Pass undefined to stop. */
  trackKeySizes(totals: DatasetSize | undefined): void {
    this.#keySizes = totals && new KeySizes(totals);
    this.#keySizes?.measureAll(this);
  }

  /** Updates a key's tracked size after the command `argv` modified it. */
  updateKeySize(key: ByteString, argv: readonly ByteString[]): void {
    const slot = this.#slotOf(key);
    if (slot >= 0) this.#keySizes?.onKeyChanged(slot, this.keyInSlot(slot), argv);
  }

  /** Deletes the key in a slot and returns its name, or undefined if it had already expired. */
  removeKeyAtTableSlot(slot: number): ByteString | undefined {
    if (this.#slotUnlessExpired(slot) < 0) return undefined;
    const key = this.#table.keyAt(slot);
    this.#removeAt(slot);
    return key;
  }

  /**
   * Returns a uniformly random key, or undefined if the database is empty. Where expired keys can't be deleted, as on a
   * replica, it gives up after MAX_RANDOM_KEY_ATTEMPTS tries and returns an expired key.
   */
  randomKey(random: () => number): ByteString | undefined {
    for (let attempt = 1; this.size > 0; attempt++) {
      const slot = Math.floor(random() * this.size);
      const key = this.#table.keyAt(slot);
      if (
        this.#slotUnlessExpired(slot) >= 0 ||
        (attempt >= MAX_RANDOM_KEY_ATTEMPTS && this.#host.expiredKeyPolicy !== 'removed')
      )
        return key;
    }
    return undefined;
  }

  /**
   * Visits about `count` keys, going downward from slot `cursor` (0 starts at the top), and returns the next cursor, or
   * 0 at the end. A key that exists for the whole scan is never missed, because a deletion only moves the last key into
   * the freed slot. `visit` must not modify the database.
   */
  scan(cursor: number, count: number, visit: (key: ByteString, value: Value) => void): number {
    let slot = cursor === 0 ? this.size : Math.min(cursor, this.size);
    const stop = Math.max(0, slot - count);
    while (slot > stop) {
      slot--;
      if (this.#slotUnlessExpired(slot) >= 0) visit(this.#table.keyAt(slot), this.#values[slot]!);
    }
    return Math.min(stop, this.size);
  }

  /** Returns the keys that satisfy `accepts`, in no particular order. Expired keys are skipped, but not deleted. */
  keys(accepts: (key: ByteString) => boolean): ByteString[] {
    const found: ByteString[] = [];
    for (let slot = 0; slot < this.size; slot++) {
      const key = this.#table.keyAt(slot);
      if (accepts(key) && !this.#isExpired(slot)) found.push(key);
    }
    return found;
  }

  /**
   * Iterates over all live keys and their values, in no particular order. Don't modify the database while iterating.
   */
  *entries(): IterableIterator<[ByteString, Value]> {
    for (let slot = this.size - 1; slot >= 0; slot--) {
      if (this.#isExpired(slot)) continue;
      yield [this.#table.keyAt(slot), this.#values[slot]!];
    }
  }

  /** Deletes up to `limit` expired keys and returns how many it deleted. */
  expireDue(limit: number): number {
    let removed = 0;
    while (removed < limit && this.#expiryHeap.size > 0 && this.#expiryHeap.peekAtMs() < this.#host.nowMs()) {
      this.#expire(this.#expiryHeap.peekSlot());
      removed++;
    }
    return removed;
  }

  /** Returns the earliest expire time as Unix time in ms, or undefined if no key has a TTL. */
  nextExpiryAtMs(): number | undefined {
    return this.#expiryHeap.size === 0 ? undefined : this.#expiryHeap.peekAtMs();
  }

  clear(): void {
    if (this.#snapshotWalk !== undefined) this.#moveContentsToSnapshot();
    if (this.size > 0) processMemoryBudget.reportFreed(Number.POSITIVE_INFINITY);
    this.#table.clear();
    this.#lastLookupKey = undefined;
    this.#values = [];
    this.#expiryHeap.clear();
    this.#accessStamps = new KeyAccessStamps();
    this.#keySizes?.clear();
    this.#host.databaseFlushed(this);
  }

  /** Returns a copy of the contents, which is deep unless `sharesValues`. @throws ErrorReply OOM if there isn't enough memory */
  copyContents(memory: Pick<MemoryGuard, 'tryReserveForCopy'>, sharesValues = false): DatabaseContents {
    if (!memory.tryReserveForCopy(this.size)) throw OUT_OF_MEMORY;
    const copyValue = (value: Value) => {
      if (typeof value === 'object' && !memory.tryReserveForCopy(elementCount(value))) throw OUT_OF_MEMORY;
      return cloneValue(value);
    };
    return {
      table: this.#table.clone(),
      values: sharesValues ? this.#values.slice() : this.#values.map(copyValue),
      expiry: this.#expiryHeap.clone(),
      accessStamps: this.#accessStamps.clone(),
    };
  }

  /** Replaces the contents, taking ownership of the given structures. */
  replaceContents({ table, values, expiry, accessStamps }: DatabaseContents): void {
    if (this.#snapshotWalk !== undefined) this.#moveContentsToSnapshot();
    this.#table = table;
    this.#lastLookupKey = undefined;
    this.#values = values;
    this.#expiryHeap = expiry;
    this.#accessStamps = accessStamps;
    this.#keySizes?.measureAll(this);
  }

  /** Exchanges the contents of two databases (SWAPDB). */
  swapWith(other: Database): void {
    [this.#table, other.#table] = [other.#table, this.#table];
    this.#lastLookupKey = undefined;
    other.#lastLookupKey = undefined;
    [this.#values, other.#values] = [other.#values, this.#values];
    [this.#expiryHeap, other.#expiryHeap] = [other.#expiryHeap, this.#expiryHeap];
    [this.#accessStamps, other.#accessStamps] = [other.#accessStamps, this.#accessStamps];
    if (this.#keySizes !== undefined && other.#keySizes !== undefined)
      [this.#keySizes, other.#keySizes] = [other.#keySizes, this.#keySizes];
    else this.#keySizes?.measureAll(this);
    [this.#snapshotWalk, other.#snapshotWalk] = [other.#snapshotWalk, this.#snapshotWalk];
    if (this.#snapshotWalk !== undefined) this.#snapshotWalk.database = this;
    if (other.#snapshotWalk !== undefined) other.#snapshotWalk.database = other;
  }

  /**
   * Starts an incremental walk over a point-in-time view of the keys, while commands keep running. Only one walk can be
   * active at a time, so end it when you are done.
   */
  startWalk(visit: KeyVisitor): KeyWalk {
    if (this.#snapshotWalk !== undefined)
      throw new Error('another walk over this database is still in progress');
    return (this.#snapshotWalk = new KeyWalk(this, visit));
  }

  endWalk(walk: KeyWalk): void {
    if (this.#snapshotWalk === walk) this.#snapshotWalk = undefined;
  }

  /** Returns the key in a slot, with its value, expire time and LRU/LFU data. */
  keyInSlot(slot: number): WalkedKey {
    return {
      key: this.#table.keyAt(slot),
      value: this.#values[slot]!,
      expiresAtMs: this.#expiryHeap.size === 0 ? undefined : this.#expiryHeap.get(slot),
      accessStamp: this.#accessStamps.stampOf(slot),
    };
  }

  /**
   * Moves the contents to a temporary database instead of dropping them, because a snapshot in progress still has to
   * read them.
   */
  #moveContentsToSnapshot(): void {
    this.swapWith(new Database(this.index, this.#host, this.#table.cloneEmpty()));
  }

  /**
   * Returns a key's slot, or -1. A command often looks up the same key two or three times (to read, store and set a
   * TTL), so the last lookup is cached to avoid hashing the key again.
   */
  #slotOf(key: ByteString): number {
    const slot = this.#table.prefetchedSlotOf(key);
    if (slot >= 0) return slot;
    if (key === this.#lastLookupKey) return this.#lastLookupSlot;
    this.#lastLookupKey = key;
    return (this.#lastLookupSlot = this.#table.find(key));
  }

  /** Returns the slot of a key, or -1 if the key is missing or has expired. */
  #liveSlot(key: ByteString): number {
    return this.#slotUnlessExpired(this.#slotOf(key));
  }

  /** Like `#liveSlot`, for write commands. */
  #slotToWrite(key: ByteString): number {
    const slot = this.#slotOf(key);
    return slot < 0 || this.#expiryHeap.size === 0 || !this.#isExpired(slot)
      ? slot
      : this.#expireBeforeWrite(slot);
  }

  /** Deletes an expired key that a command is about to write to, unless expired keys must stay hidden. */
  #expireBeforeWrite(slot: number): -1 {
    if (this.#host.expiredKeyPolicy !== 'hidden') this.#expire(slot);
    return -1;
  }

  /** Returns `slot`, or -1 if its key has expired. An expired key is deleted if the host allows that. */
  #slotUnlessExpired(slot: number): number {
    if (slot < 0 || this.#expiryHeap.size === 0 || !this.#isExpired(slot)) return slot;
    if (this.#host.expiredKeyPolicy === 'removed') this.#expire(slot);
    return -1;
  }

  #isExpired(slot: number): boolean {
    const atMs = this.#expiryHeap.get(slot);
    return atMs !== undefined && this.#host.nowMs() > atMs && this.#host.expiredKeyPolicy !== 'kept';
  }

  #expire(slot: number): void {
    const key = this.#table.keyAt(slot);
    this.#removeAt(slot);
    this.#host.keyExpired(this, key);
  }

  #insert(key: ByteString, value: Value): void {
    this.#initialiseSlot(key, this.#table.add(key), value);
  }

  /** Initialises the value and access time of a new key, which must be in the last slot. */
  #initialiseSlot(key: ByteString, slot: number, value: Value): void {
    this.#lastLookupKey = key;
    this.#lastLookupSlot = slot;
    if (this.#snapshotWalk !== undefined) this.#snapshotWalk.slotWalk.onSlotAdded(slot);
    this.#values.push(value);
    this.#accessStamps.initialiseSlot(slot, this.#host);
    this.#host.keyReady(this, key);
  }

  /**
   * Replaces the value in a slot. The old value is only inspected (to see if it is a stream) while some client is
   * blocked, because reading it costs a cache miss: 0.1 µs of the 1.6 µs that a SET takes.
   */
  #overwrite(slot: number, value: Value): void {
    if (this.#host.hasBlockedClients && isStream(this.#values[slot]))
      this.#host.streamRemoved(this, this.#table.keyAt(slot));
    if (this.#snapshotWalk !== undefined) this.#snapshotWalk.slotWalk.beforeSlotChange(slot);
    if (this.#keySizes !== undefined) this.#keySizes.onValueReplaced(slot);
    this.#values[slot] = value;
  }

  #removeAt(slot: number): void {
    if (processMemoryBudget.isLowOnMemory)
      processMemoryBudget.reportFreed(estimateFreedBytes(this.#values[slot]!));
    if (this.#host.hasBlockedClients && isStream(this.#values[slot]))
      this.#host.streamRemoved(this, this.#table.keyAt(slot));
    if (this.#snapshotWalk !== undefined) this.#snapshotWalk.slotWalk.beforeSlotChange(slot);
    this.#lastLookupKey = undefined;
    if (this.#expiryHeap.size > 0) this.#expiryHeap.remove(slot);
    const last = this.#table.removeAt(slot);
    if (this.#snapshotWalk !== undefined) this.#snapshotWalk.slotWalk.onSlotRemoved(slot, last);
    if (this.#keySizes !== undefined) this.#keySizes.onKeyRemoved(slot, last);
    const moved = this.#values.pop() as Value;
    if (last === slot) return;
    this.#values[slot] = moved;
    this.#accessStamps.move(last, slot);
    if (this.#expiryHeap.size > 0) this.#expiryHeap.moveSlot(last, slot);
  }
}
