/**
 * An index of a node's keys by hash slot. It is built on first use, and then updated as keys are added. Deleted keys
 * stay in it until their slot is read or they make up most of the index, so deletions cost nothing.
 */
import { type ByteString, bytes } from '../../../base/bytes.ts';
import { hashSlotOf, SLOT_COUNT } from '../../../base/cluster/hash-slot.ts';
import type { World } from '../../../base/world.ts';
import type { Database } from '../../keyspace/database.ts';

/** The number of random bytes in `SlotKeyIndex.mark`. */
const VERSION_TAG_BYTES = 3;

/** The index is compacted when its deleted keys outnumber the live ones by this many. */
const MAX_EXCESS_DELETED_KEYS = 10_000;

export class SlotKeyIndex {
  readonly #db: Database;
  readonly #world: Pick<World, 'randomName'>;
  readonly #hashTagsBySlot = new Map<number, string>();
  /** The keys of each slot, newest last. A key that was deleted and added again appears twice. */
  #keysBySlot: (ByteString[] | undefined)[] | undefined;
  /** The number of entries in the index, including deleted keys. */
  #entryCount = 0;

  /**
   * A random version tag for scan cursors. It changes whenever keys move within the index, which invalidates older
   * cursors.
   */
  versionTag: string;

  constructor(db: Database, world: Pick<World, 'randomName'>) {
    this.#db = db;
    this.#world = world;
    this.versionTag = world.randomName(VERSION_TAG_BYTES);
  }

  /**
   * Returns up to `count` keys of a hash slot, oldest first, starting at `index`. As long as `this.mark` doesn't
   * change, every key keeps its index, so a scan misses none.
   */
  scanSlot(
    slot: number,
    index: number,
    count: number,
  ): { readonly keys: readonly ByteString[]; readonly next?: number } {
    const all = this.#entriesWithoutStaleTail(slot);
    const found = new Set<ByteString>();
    let at = index;
    for (; at < all.length && found.size < count; at++) {
      const key = all[at]!;
      if (this.#db.peek(key) !== undefined) found.add(key);
    }
    return at < all.length ? { keys: [...found], next: at } : { keys: [...found] };
  }

  /** Returns a short string that hashes to the slot: the first base-36 number that does. */
  hashTagFor(slot: number): string {
    const known = this.#hashTagsBySlot.get(slot);
    if (known !== undefined) return known;
    let number = 0;
    while (hashSlotOf(bytes(number.toString(36))) !== slot) number++;
    const name = number.toString(36);
    this.#hashTagsBySlot.set(slot, name);
    return name;
  }

  /**
   * Returns up to `count` keys of a slot, newest first. Keys that existed before the index was built come last, in
   * arbitrary order.
   */
  newestKeys(slot: number, count: number): readonly ByteString[] {
    const keys = this.#entriesWithoutStaleTail(slot);
    const found = new Set<ByteString>();
    for (let i = keys.length - 1; i >= 0 && found.size < count; i--) {
      const key = keys[i]!;
      if (this.#db.peek(key) !== undefined) found.add(key);
    }
    return [...found];
  }

  count(slot: number): number {
    return this.newestKeys(slot, Number.POSITIVE_INFINITY).length;
  }

  slotsInUse(): ReadonlySet<number> {
    const used = new Set<number>();
    for (let slot = 0; slot < SLOT_COUNT; slot++)
      if (this.#entriesWithoutStaleTail(slot).length > 0) used.add(slot);
    return used;
  }

  /** Adds a key to the index. Call this for each new key in the database. */
  onKeyAdded(key: ByteString): void {
    if (this.#keysBySlot === undefined) return;
    addKeyToIndex(this.#keysBySlot, key);
    this.#entryCount++;
    if (this.#entryCount > 2 * this.#db.size + MAX_EXCESS_DELETED_KEYS)
      this.#removeDeletedKeys(this.#keysBySlot);
  }

  /** Must be called when the whole dataset has been replaced. */
  onDataReplaced(): void {
    this.#keysBySlot = undefined;
    this.versionTag = this.#world.randomName(VERSION_TAG_BYTES);
  }

  /** Returns a slot's entries, after trimming deleted keys from the end. Earlier entries may still be deleted keys. */
  #entriesWithoutStaleTail(slot: number): ByteString[] {
    const keys = this.#getOrBuildIndex()[slot] ?? [];
    while (keys.length > 0 && this.#db.peek(keys.at(-1) as ByteString) === undefined) {
      keys.pop();
      this.#entryCount--;
    }
    return keys;
  }

  #removeDeletedKeys(slots: (ByteString[] | undefined)[]): void {
    this.#entryCount = 0;
    for (const [slot, keys] of slots.entries()) {
      if (keys === undefined) continue;
      const newestFirst = new Set(keys.reverse());
      const left = [...newestFirst].filter((key) => this.#db.has(key)).reverse();
      slots[slot] = left.length > 0 ? left : undefined;
      this.#entryCount += left.length;
    }
    this.versionTag = this.#world.randomName(VERSION_TAG_BYTES);
  }

  #getOrBuildIndex(): (ByteString[] | undefined)[] {
    if (this.#keysBySlot !== undefined) return this.#keysBySlot;
    const slots: (ByteString[] | undefined)[] = new Array(SLOT_COUNT);
    const keys = this.#db.keys(() => true);
    for (const key of keys) addKeyToIndex(slots, key);
    this.#keysBySlot = slots;
    this.#entryCount = keys.length;
    return slots;
  }
}

function addKeyToIndex(slots: (ByteString[] | undefined)[], key: ByteString): void {
  const slot = hashSlotOf(key);
  const keys = slots[slot];
  if (keys === undefined) slots[slot] = [key];
  else keys.push(key);
}
