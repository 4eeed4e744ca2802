/**
 * KeySizes: tracks the memory used by each key and its value. It only exists while `maxmemory` is set, and is notified
 * of every change.
 *
 * Small collections are measured again after each change. That would be too slow for large ones, so their size is
 * adjusted instead: an added element is sized from the command's arguments, and a removed element counts as an average
 * one. The errors cancel out over time. Once a quarter of the elements may have been overwritten, a sample is measured
 * again.
 */
import type { ByteString } from '../../../base/bytes.ts';
import type { StringPool } from '../../../base/structs/string-pool.ts';
import type { SetValue } from '../value/set.ts';
import { elementCount, type MeasureOptions, type ObjectValue, type Value } from '../value/value.ts';
import { primitiveHeapBytes, stringHeapBytes, valueHeapBytes } from '../value/value-size.ts';

/** Totals across all databases of an engine. */
export interface DatasetSize {
  /** The size of all keys and values. Kept as an integer, so that rounding errors don't accumulate. */
  bytes: number;
  /** The interned field names, which are shared by all hashes. */
  readonly fieldNames: StringPool;
}

/** The overhead of a key in the database's tables, excluding its name and value. */
export const KEY_OVERHEAD_BYTES = 40;
/** The extra overhead of a key that has a TTL. */
export const EXPIRY_OVERHEAD_BYTES = 24;

/** Collections with at most this many elements are measured again after every change. */
const MAX_SMALL_COLLECTION_SIZE = 24;
/** Up to this size, a collection is measured in full whenever its element count crosses a power of two. */
const MAX_FULLY_MEASURED_SIZE = 1024;
/**
 * The number of elements that are sampled to estimate the size of a collection that is too large to measure in full.
 */
const ELEMENT_SAMPLE_COUNT = 256;
const MIN_CAPACITY = 16;

/** A key with its value and expire time. */
export interface KeyEntry {
  readonly key: ByteString;
  readonly value: Value;
  /** Undefined if the key has no TTL. */
  readonly expiresAtMs: number | undefined;
}

/** The size of a key with its value. */
export function estimateEntryBytes(entry: KeyEntry, measuring: MeasureOptions): number {
  return keyOverheadBytes(entry) + valueHeapBytes(entry.value, measuring);
}

function keyOverheadBytes({ key, expiresAtMs }: KeyEntry): number {
  return KEY_OVERHEAD_BYTES + stringHeapBytes(key) + (expiresAtMs === undefined ? 0 : EXPIRY_OVERHEAD_BYTES);
}

/** The state of a large collection, whose size is adjusted incrementally. */
interface LargeCollection {
  /** The element count at the last update. */
  elementCount: number;
  /** The number of elements that may have been overwritten since the last measurement. */
  overwriteCount: number;
}

export class KeySizes {
  readonly #totals: DatasetSize;
  /** The number of bytes that this database contributes to the engine-wide total in `#totals`. */
  #databaseBytes = 0;
  /** The size of each key and its value, by slot. 0 for a key that hasn't been measured yet. */
  #bytesBySlot = new Float64Array(MIN_CAPACITY);
  /** The large collections, by slot. All other values are measured in full. */
  readonly #largeCollectionsBySlot = new Map<number, LargeCollection>();

  constructor(totals: DatasetSize) {
    this.#totals = totals;
  }

  /** Updates the size of the key in `slot` after the command `argv` modified it. */
  onKeyChanged(slot: number, entry: KeyEntry, argv: readonly ByteString[]): void {
    if (slot >= this.#bytesBySlot.length) this.#grow(slot);
    const fixed = keyOverheadBytes(entry);
    const { value } = entry;
    if (typeof value !== 'object') {
      this.#setSlotBytes(slot, fixed + primitiveHeapBytes(value));
      return;
    }
    const before = this.#bytesBySlot[slot]! - fixed;
    this.#setSlotBytes(
      slot,
      Math.round(fixed + this.#estimateChangedValueBytes(slot, value, { argv, before })),
    );
  }

  /** Call this when the value in `slot` is replaced. */
  onValueReplaced(slot: number): void {
    if (this.#largeCollectionsBySlot.size > 0) this.#largeCollectionsBySlot.delete(slot);
  }

  /** Call this after the key in `slot` was deleted and the key in `last` was moved into its place. */
  onKeyRemoved(slot: number, last: number): void {
    if (last >= this.#bytesBySlot.length) this.#grow(last);
    this.#setSlotBytes(slot, 0);
    this.#bytesBySlot[slot] = this.#bytesBySlot[last]!;
    this.#bytesBySlot[last] = 0;
    if (this.#largeCollectionsBySlot.size > 0) this.#moveLargeCollection(last, slot);
  }

  /** Discards all sizes and measures every key in the database again. */
  measureAll(db: { readonly size: number; keyInSlot(slot: number): KeyEntry }): void {
    this.clear();
    for (let slot = 0; slot < db.size; slot++) this.onKeyChanged(slot, db.keyInSlot(slot), []);
  }

  /** Call this after all keys were deleted. */
  clear(): void {
    this.#totals.bytes -= this.#databaseBytes;
    this.#databaseBytes = 0;
    this.#bytesBySlot = new Float64Array(MIN_CAPACITY);
    this.#largeCollectionsBySlot.clear();
  }

  #setSlotBytes(slot: number, bytes: number): void {
    const grown = bytes - this.#bytesBySlot[slot]!;
    this.#bytesBySlot[slot] = bytes;
    this.#databaseBytes += grown;
    this.#totals.bytes += grown;
  }

  #moveLargeCollection(from: number, to: number): void {
    const moved = this.#largeCollectionsBySlot.get(from);
    this.#largeCollectionsBySlot.delete(from);
    if (moved === undefined || from === to) this.#largeCollectionsBySlot.delete(to);
    else this.#largeCollectionsBySlot.set(to, moved);
  }

  /** Returns a value's new size, given the command that changed it (`argv`) and its previous size (`before`). */
  #estimateChangedValueBytes(
    slot: number,
    value: ObjectValue,
    { argv, before }: { readonly argv: readonly ByteString[]; readonly before: number },
  ): number {
    const large = this.#largeCollectionsBySlot.get(slot);
    if (!isSizedIncrementally(value)) {
      if (large !== undefined) this.#largeCollectionsBySlot.delete(slot);
      return this.#measureValueBytes(value, ELEMENT_SAMPLE_COUNT);
    }
    const count = elementCount(value);
    if (large === undefined) {
      this.#largeCollectionsBySlot.set(slot, { elementCount: count, overwriteCount: 0 });
      return this.#measureValueBytes(value, ELEMENT_SAMPLE_COUNT);
    }
    const known = large.elementCount;
    large.elementCount = count;
    if (count <= MAX_FULLY_MEASURED_SIZE && Math.clz32(count) !== Math.clz32(known))
      return this.#measureValueBytes(value, 0, large);
    if (count < known) return (before * count) / known;
    if (count > known)
      return before + (count - known) * estimateAddedElementBytes(value, argv, count - known);
    large.overwriteCount++;
    return large.overwriteCount * 4 < count
      ? before
      : this.#measureValueBytes(value, ELEMENT_SAMPLE_COUNT, large);
  }

  #measureValueBytes(value: ObjectValue, maxSamples: number, large?: LargeCollection): number {
    if (large !== undefined) large.overwriteCount = 0;
    return valueHeapBytes(value, { maxSamples, fieldNames: this.#totals.fieldNames });
  }

  #grow(slot: number): void {
    const bytes = this.#bytesBySlot;
    this.#bytesBySlot = new Float64Array(Math.max(slot + 1, bytes.length * 2));
    this.#bytesBySlot.set(bytes);
  }
}

/** Whether a value's size is adjusted incrementally. False for values that are small or cheap to measure in full. */
function isSizedIncrementally(value: ObjectValue): boolean {
  if (!(value.type in ELEMENT_BYTES_BY_TYPE)) return false;
  return (
    elementCount(value) > MAX_SMALL_COLLECTION_SIZE && !(value.type === 'set' && (value as SetValue).isIntset)
  );
}

/** The overhead per element, excluding its strings. Types not listed here are always measured in full. */
const ELEMENT_BYTES_BY_TYPE: Readonly<Record<string, number>> = { list: 12, set: 32, hash: 40, zset: 72 };

/** Estimates the average size of `count` added elements, assuming that they are the command's last arguments. */
function estimateAddedElementBytes(
  { type }: ObjectValue,
  argv: readonly ByteString[],
  count: number,
): number {
  const width = type === 'hash' || type === 'zset' ? 2 : 1;
  const from = Math.max(2, argv.length - count * width);
  let sum = 0;
  let elements = 0;
  for (let i = argv.length - 1; i >= from; i -= width) {
    sum += stringHeapBytes(argv[i]!);
    if (type === 'hash' && i > from) sum += stringHeapBytes(argv[i - 1]!);
    elements++;
  }
  return (ELEMENT_BYTES_BY_TYPE[type] ?? 0) + (elements === 0 ? 0 : sum / elements);
}
