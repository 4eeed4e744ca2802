/**
 * Database: one numbered keyspace. Keys, values, expiry and idle times are in arrays of their own, and one slot number
 * finds all that belongs to a key. An expired key does not exist for any reader; the host is told of it, so that the
 * deletion reaches replicas and the AOF.
 *
 * It is long because all of these arrays must move together: what adds, removes or exchanges keys needs each of them.
 * Whoever only reads them by slot gets `expiries` and `use`, and a walk over all keys is an object of its own.
 */
import type { ByteString } from '../base/bytes.ts';
import { OUT_OF_MEMORY } from '../base/error-reply.ts';
import { processRoom } from '../base/memory/free-memory.ts';
import { ExpiryHeap } from '../structs/expiry-heap.ts';
import type { PrefetchedSlots } from '../structs/hash-table/prefetch.ts';
import { KeyTable } from '../structs/key-table.ts';
import type { Contents, DatabaseHost, NewKeys } from './database-host.ts';
import { type KeyVisitor, KeyWalk, type WalkedKey } from './key-walk.ts';
import { type DataSize, KeySizes } from './usage/key-sizes.ts';
import { KeyUse } from './usage/key-use.ts';
import type { Memory } from './usage/memory.ts';
import { cloneValue, elementsOf, isStream, sizeOf, type Value } from './value/value.ts';

/** How often RANDOMKEY looks for another key where it finds a hidden one. */
const HIDDEN_ATTEMPTS = 100;

export class Database {
  readonly index: number;
  readonly #host: DatabaseHost<Database>;
  #table: KeyTable;
  #values: Value[] = [];
  #expiry = new ExpiryHeap();
  #use = new KeyUse();
  /** The key that was last looked up, and its slot. Reset when any slot moves. */
  #lastKey: ByteString | undefined;
  #lastSlot = -1;
  /** A walk over the keys that is under way (a snapshot): it must be told before a key changes. */
  #walk: KeyWalk | undefined;
  /** The size of each key, while `maxmemory` is set. */
  #sizes: KeySizes | undefined;

  constructor(index: number, host: DatabaseHost<Database>, table = new KeyTable()) {
    this.index = index;
    this.#host = host;
    this.#table = table;
  }

  get size(): number {
    return this.#table.size;
  }

  /** How many keys have an expiry. */
  get volatileSize(): number {
    return this.#expiry.size;
  }

  /** The times at which keys expire, by slot: only to be read. */
  get expiries(): Pick<ExpiryHeap, 'has' | 'slotAt' | 'peekSlot' | 'averageMs'> {
    return this.#expiry;
  }

  /** When or how often keys were used, by slot: only to be read. */
  get use(): Pick<KeyUse, 'markOf' | 'ageOf'> {
    return this.#use;
  }

  /** Finds keys that will be looked up next, in this order, and their values. */
  findAhead(keys: readonly ByteString[]): PrefetchedSlots {
    return this.#table.findAhead(keys).read(this.#values);
  }

  /** Looks a key up for reading: counts a hit or a miss and refreshes its idle time. */
  read(key: ByteString): Value | undefined {
    const slot = this.#live(this.#table.find(key));
    if (slot < 0) {
      this.#host.keyMissed(this, key);
      return undefined;
    }
    this.#host.hits.found++;
    this.#use.touch(slot, this.#host);
    return this.#values[slot];
  }

  /** Looks a key up for reading without refreshing its idle time (TTL, TYPE, EXISTS): counts a hit or a miss. */
  look(key: ByteString): Value | undefined {
    const slot = this.#liveSlot(key);
    if (slot < 0) {
      this.#host.keyMissed(this, key);
      return undefined;
    }
    this.#host.hits.found++;
    return this.#values[slot];
  }

  /** As `look`, for when the key expires; null if it never does. */
  lookAtExpiry(key: ByteString): number | null | undefined {
    const slot = this.#liveSlot(key);
    if (slot < 0) return void this.#host.keyMissed(this, key);
    this.#host.hits.found++;
    return this.#expiry.get(slot) ?? null;
  }

  /** Looks a key up for writing: refreshes its idle time, counts nothing. */
  write(key: ByteString): Value | undefined {
    const slot = this.#slotToWrite(key);
    if (slot < 0) return undefined;
    if (this.#walk !== undefined) this.#walk.slots.before(slot);
    this.#use.touch(slot, this.#host);
    return this.#values[slot];
  }

  /** To be called before changing a value that was looked up for reading. */
  willChange(key: ByteString): void {
    if (this.#walk === undefined) return;
    const slot = this.#slotOf(key);
    if (slot >= 0) this.#walk.slots.before(slot);
  }

  /** Looks a key up without any side effect (OBJECT, DEBUG, SCAN's TYPE). */
  peek(key: ByteString): Value | undefined {
    const slot = this.#liveSlot(key);
    return slot < 0 ? undefined : this.#values[slot];
  }

  has(key: ByteString): boolean {
    return this.#liveSlot(key) >= 0;
  }

  /** To be called before so many keys are added to an empty database. */
  reserve(count: number): void {
    if (this.size === 0) this.#use.reserve(count);
    this.#table.reserve(count);
  }

  /** Adds new keys. Where one of them is there already, it ends before that one; returns how many it added. */
  addMany({ keys, values, expiriesMs, marks }: NewKeys): number {
    const first = this.size;
    const count = this.#table.addMany(keys);
    for (let i = 0; i < count; i++) {
      const slot = first + i;
      this.#fill(keys[i] as ByteString, slot, values[i] as Value);
      const expiresAtMs = expiriesMs[i];
      if (expiresAtMs !== undefined) this.#expiry.set(slot, expiresAtMs);
      const mark = marks[i];
      if (mark !== undefined) this.#use.setMark(slot, mark);
    }
    return count;
  }

  /** Stores a value; an expiry that the key has stays. */
  put(key: ByteString, value: Value): void {
    const slot = this.#slotToWrite(key);
    if (slot < 0) this.#insert(key, value);
    else {
      this.#overwrite(slot, value);
      this.#use.touchAgain(slot, this.#host);
    }
  }

  /** Stores a value and drops an expiry that the key had, as SET does. */
  replace(key: ByteString, value: Value): void {
    const slot = this.#slotToWrite(key);
    if (slot < 0) this.#insert(key, value);
    else {
      this.#overwrite(slot, value);
      this.#use.touch(slot, this.#host);
      if (this.#expiry.size > 0) this.#expiry.remove(slot);
    }
  }

  /** Removes a key; false when it was not there, or had expired here. */
  delete(key: ByteString): boolean {
    const slot = this.#slotOf(key);
    if (slot < 0 || (this.#live(slot) < 0 && this.#host.expiredKeys !== 'replaceable')) return false;
    this.#removeAt(slot);
    return true;
  }

  /** When the key expires, ms since the epoch; undefined when it has no expiry or is not there. */
  expiryOf(key: ByteString): number | undefined {
    if (this.#expiry.size === 0) return undefined;
    const slot = this.#liveSlot(key);
    return slot < 0 ? undefined : this.#expiry.get(slot);
  }

  /** Sets the expiry of a key that exists. */
  setExpiry(key: ByteString, atMs: number): void {
    const slot = this.#slotOf(key);
    if (slot < 0) return;
    if (this.#walk !== undefined) this.#walk.slots.before(slot);
    this.#expiry.set(slot, atMs);
    this.#host.keyTimed(this, key, atMs);
  }

  /** Drops the expiry of a key; false when it had none. */
  clearExpiry(key: ByteString): boolean {
    if (this.#expiry.size === 0) return false;
    const slot = this.#slotOf(key);
    if (slot < 0) return false;
    if (this.#walk !== undefined) this.#walk.slots.before(slot);
    return this.#expiry.remove(slot);
  }

  /** When or how often a key was used: its mark (usage/key-use.ts); undefined when it is not there. */
  useOf(key: ByteString): number | undefined {
    const slot = this.#slotOf(key);
    return slot < 0 ? undefined : this.#use.markOf(slot);
  }

  /** Sets the mark of a key that exists. */
  setUse(key: ByteString, mark: number): void {
    const slot = this.#slotOf(key);
    if (slot >= 0) this.#use.setMark(slot, mark);
  }

  /** Marks have another meaning from now on. */
  restartUse(): void {
    this.#use.restart(this.#host);
  }

  /** Keeps the sizes of the keys from now on, and adds them to those of other databases; ends it without `all`. */
  measure(all: DataSize | undefined): void {
    this.#sizes = all && new KeySizes(all);
    this.#sizes?.measureAll(this);
  }

  /** To be called after a key was changed by a command with these words, if the sizes are kept. */
  measureAgain(key: ByteString, argv: readonly ByteString[]): void {
    const slot = this.#slotOf(key);
    if (slot >= 0) this.#sizes?.changed(slot, this.keyInSlot(slot), argv);
  }

  /** Removes the key in a slot and returns it; undefined when it had expired. */
  removeSlot(slot: number): ByteString | undefined {
    if (this.#live(slot) < 0) return undefined;
    const key = this.#table.keyAt(slot);
    this.#removeAt(slot);
    return key;
  }

  /** A random key, each equally likely; an expired one only where many are hidden; undefined when there is none. */
  randomKey(random: () => number): ByteString | undefined {
    for (let attempt = 1; this.size > 0; attempt++) {
      const slot = Math.floor(random() * this.size);
      const key = this.#table.keyAt(slot);
      if (this.#live(slot) >= 0 || (attempt >= HIDDEN_ATTEMPTS && this.#host.expiredKeys !== 'removed'))
        return key;
    }
    return undefined;
  }

  /**
   * Visits about `count` keys, from slot `cursor` downward (0: from the top), and returns the next cursor, 0 at the
   * end. A key that is there throughout is never missed: a removal moves only the last key, into the slot that became
   * free. `visit` must not write.
   */
  scan(cursor: number, count: number, visit: (key: ByteString, value: Value) => void): number {
    let slot = cursor === 0 ? this.size : Math.min(cursor, this.size);
    const stop = Math.max(0, slot - count);
    while (slot > stop) {
      slot--;
      if (this.#live(slot) >= 0) visit(this.#table.keyAt(slot), this.#values[slot] as Value);
    }
    return Math.min(stop, this.size);
  }

  /** The keys that `accepts` returns true for, in no order. Expired keys are left out, but not removed. */
  keys(accepts: (key: ByteString) => boolean): ByteString[] {
    const found: ByteString[] = [];
    for (let slot = 0; slot < this.size; slot++) {
      const key = this.#table.keyAt(slot);
      if (accepts(key) && !this.#isPast(slot)) found.push(key);
    }
    return found;
  }

  /** All keys that have not expired, with their values, in no order. The caller must not write meanwhile. */
  *entries(): IterableIterator<[ByteString, Value]> {
    for (let slot = this.size - 1; slot >= 0; slot--) {
      if (this.#isPast(slot)) continue;
      yield [this.#table.keyAt(slot), this.#values[slot] as Value];
    }
  }

  /** Removes up to `limit` expired keys and returns how many. */
  expireDue(limit: number): number {
    let removed = 0;
    while (removed < limit && this.#expiry.size > 0 && this.#expiry.peekAtMs() < this.#host.nowMs()) {
      this.#expire(this.#expiry.peekSlot());
      removed++;
    }
    return removed;
  }

  /** The earliest expiry, ms since the epoch, or undefined. */
  nextExpiryMs(): number | undefined {
    return this.#expiry.size === 0 ? undefined : this.#expiry.peekAtMs();
  }

  clear(): void {
    if (this.#walk !== undefined) this.#setAside();
    if (this.size > 0) processRoom.give(Number.POSITIVE_INFINITY);
    this.#table.clear();
    this.#lastKey = undefined;
    this.#values = [];
    this.#expiry.clear();
    this.#use = new KeyUse();
    this.#sizes?.clear();
    this.#host.allLost(this);
  }

  /** A copy that shares nothing mutable. @throws ErrorReply OOM where there is no room for it */
  copyContents(memory: Pick<Memory, 'admitsCopy'>): Contents {
    if (!memory.admitsCopy(this.size)) throw OUT_OF_MEMORY;
    return {
      table: this.#table.clone(),
      values: this.#values.map((value) => {
        if (typeof value === 'object' && !memory.admitsCopy(elementsOf(value))) throw OUT_OF_MEMORY;
        return cloneValue(value);
      }),
      expiry: this.#expiry.clone(),
      use: this.#use.clone(),
    };
  }

  /** Replaces the contents by these, which nobody else may use. */
  takeOver({ table, values, expiry, use }: Contents): void {
    if (this.#walk !== undefined) this.#setAside();
    this.#table = table;
    this.#lastKey = undefined;
    this.#values = values;
    this.#expiry = expiry;
    this.#use = use;
    this.#sizes?.measureAll(this);
  }

  /** Exchanges the contents of two databases (SWAPDB). */
  swapWith(other: Database): void {
    [this.#table, other.#table] = [other.#table, this.#table];
    this.#lastKey = undefined;
    other.#lastKey = undefined;
    [this.#values, other.#values] = [other.#values, this.#values];
    [this.#expiry, other.#expiry] = [other.#expiry, this.#expiry];
    [this.#use, other.#use] = [other.#use, this.#use];
    if (this.#sizes !== undefined && other.#sizes !== undefined)
      [this.#sizes, other.#sizes] = [other.#sizes, this.#sizes];
    else this.#sizes?.measureAll(this);
    [this.#walk, other.#walk] = [other.#walk, this.#walk];
    if (this.#walk !== undefined) this.#walk.home = this;
    if (other.#walk !== undefined) other.#walk.home = other;
  }

  /**
   * Begins to visit every key as it is now, a few at a time while commands go on. One walk at a time; end it when
   * done.
   */
  startWalk(visit: KeyVisitor): KeyWalk {
    if (this.#walk !== undefined) throw new Error('a walk over this database is not over');
    return (this.#walk = new KeyWalk(this, visit));
  }

  endWalk(walk: KeyWalk): void {
    if (this.#walk === walk) this.#walk = undefined;
  }

  /** The key in a slot, for a walk. */
  keyInSlot(slot: number): WalkedKey {
    return {
      key: this.#table.keyAt(slot),
      value: this.#values[slot] as Value,
      expiresAtMs: this.#expiry.size === 0 ? undefined : this.#expiry.get(slot),
      mark: this.#use.markOf(slot),
    };
  }

  /** Before all keys are dropped: gives the contents to a walk that still needs them. */
  #setAside(): void {
    this.swapWith(new Database(this.index, this.#host, this.#table.emptied()));
  }

  /**
   * The slot of a key, or -1. A command looks the same key up two or three times (to read, to store, to expire): it is
   * hashed only the first time, as long as it is the same string object.
   */
  #slotOf(key: ByteString): number {
    const slot = this.#table.slotAhead(key);
    if (slot >= 0) return slot;
    if (key === this.#lastKey) return this.#lastSlot;
    this.#lastKey = key;
    return (this.#lastSlot = this.#table.find(key));
  }

  /** The slot of a key that exists and has not expired, or -1. */
  #liveSlot(key: ByteString): number {
    return this.#live(this.#slotOf(key));
  }

  /** The same for a command that writes. */
  #slotToWrite(key: ByteString): number {
    const slot = this.#slotOf(key);
    return slot < 0 || this.#expiry.size === 0 || !this.#isPast(slot) ? slot : this.#makeWay(slot);
  }

  /** A command writes to a key that has expired: that is removed first, if it may be. */
  #makeWay(slot: number): -1 {
    if (this.#host.expiredKeys !== 'hidden') this.#expire(slot);
    return -1;
  }

  /** The same slot, or -1 when its key has expired. */
  #live(slot: number): number {
    if (slot < 0 || this.#expiry.size === 0 || !this.#isPast(slot)) return slot;
    if (this.#host.expiredKeys === 'removed') this.#expire(slot);
    return -1;
  }

  #isPast(slot: number): boolean {
    const atMs = this.#expiry.get(slot);
    return atMs !== undefined && this.#host.nowMs() > atMs && this.#host.expiredKeys !== 'kept';
  }

  #expire(slot: number): void {
    const key = this.#table.keyAt(slot);
    this.#removeAt(slot);
    this.#host.keyExpired(this, key);
  }

  #insert(key: ByteString, value: Value): void {
    this.#fill(key, this.#table.add(key), value);
  }

  /** Sets the value, expiry and idle time of a new key, whose slot is the last one. */
  #fill(key: ByteString, slot: number, value: Value): void {
    this.#lastKey = key;
    this.#lastSlot = slot;
    if (this.#walk !== undefined) this.#walk.slots.added(slot);
    this.#values.push(value);
    this.#use.begin(slot, this.#host);
    this.#host.keyReady(this, key);
  }

  /** The old value is read only while a client blocks: reading it costs a cache miss (0.1 of the 1.6 µs of a SET). */
  #overwrite(slot: number, value: Value): void {
    if (this.#host.isAwaited && isStream(this.#values[slot]))
      this.#host.streamLost(this, this.#table.keyAt(slot));
    if (this.#walk !== undefined) this.#walk.slots.before(slot);
    if (this.#sizes !== undefined) this.#sizes.replaced(slot);
    this.#values[slot] = value;
  }

  #removeAt(slot: number): void {
    if (processRoom.isShort) processRoom.give(sizeOf(this.#values[slot] as Value));
    if (this.#host.isAwaited && isStream(this.#values[slot]))
      this.#host.streamLost(this, this.#table.keyAt(slot));
    if (this.#walk !== undefined) this.#walk.slots.before(slot);
    this.#lastKey = undefined;
    if (this.#expiry.size > 0) this.#expiry.remove(slot);
    const last = this.#table.removeAt(slot);
    if (this.#walk !== undefined) this.#walk.slots.removed(slot, last);
    if (this.#sizes !== undefined) this.#sizes.removed(slot, last);
    const moved = this.#values.pop() as Value;
    if (last === slot) return;
    this.#values[slot] = moved;
    this.#use.move(last, slot);
    if (this.#expiry.size > 0) this.#expiry.moveSlot(last, slot);
  }
}
