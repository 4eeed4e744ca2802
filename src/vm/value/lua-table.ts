/**
 * Lua 5.1's table (ltable.c): an array part, and a hash part that is a chained scatter table with Brent's variation.
 * Every entry ends up in the same position as in C, so `next` iterates in the same order and `#` gives the same result.
 *
 * Callers must ensure that keys aren't nil or NaN. They must also enforce the metatable and the read-only flag, which
 * this class only stores.
 *
 * Hot operations are split into short methods that V8 can inline.
 */
import { ceilLog2, chooseArraySize, countKey, type KeyCounts, newKeyCounts } from './array-size.ts';
import { hashNumber, hashString } from './hash.ts';
import { SEGMENT_SIZE, SegmentedArrayTail, segmentStart } from './segmented-array-tail.ts';
import {
  countNonNumericKeys,
  END_OF_CHAIN,
  extendedArray,
  NODE_STRIDE,
  newArray,
  newNodes,
  type Slot,
} from './slots.ts';

export const VALUE_OFFSET = 1;
const NEXT_OFFSET = 2;
const HASH_OFFSET = 3;
/** Array parts up to this size get a fast path for appending, which skips the key count of a full rehash. */
const MAX_SMALL_ARRAY_SIZE = 64;

/** The node array shared by all tables with an empty hash part (dummynode in ltable.c). It is never written to. */
const EMPTY_NODES = newNodes(1);

/** The shared empty array part. Index 0 is always unused, so that an element's index equals its key. */
const EMPTY_ARRAY = newArray(0);

/** The result of `nextCursor` if the key is not in the table. */
export const INVALID_KEY = -2;

/**
 * A key's main position, as an offset into the node array. As in C Lua, strings and booleans use a mask, and other keys
 * a modulus.
 */
export function mainPosition(key: unknown, hash: number, mask: number): number {
  if (typeof key === 'string' || typeof key === 'boolean') return (hash & mask) * NODE_STRIDE;
  return numberPosition(hash, mask);
}

/**
 * The main position for a number's hash. Both operands of `%` are unsigned and the result is truncated, so that V8 uses
 * integer division instead of calling fmod.
 */
function numberPosition(hash: number, mask: number): number {
  return (((hash >>> 0) % ((mask | 1) >>> 0)) | 0) * NODE_STRIDE;
}

/** The binary search in luaH_getn. `array[to]` must be nil, and `array[from]` non-nil unless `from` is 0. */
function borderIn(array: readonly unknown[], from: number, to: number): number {
  let low = from;
  let high = to;
  while (high - low > 1) {
    const middle = (low + high) >> 1;
    if (array[middle] === undefined) high = middle;
    else low = middle;
  }
  return low;
}

/**
 * A Lua table. value.ts instantiates it with `LuaValue`. It has no subclasses, because V8 constructs those more slowly.
 */
export class LuaTable<Value> {
  /** The array part up to SEGMENT_SIZE: `array[k]` is t[k]. Public, because compiled code uses it directly. */
  array = EMPTY_ARRAY as (Value | undefined)[];
  /** The part of a long array beyond SEGMENT_SIZE. */
  #tail: SegmentedArrayTail<Value> | undefined = undefined;
  /** The hash part's nodes, in one flat array (see `NODE_STRIDE`). Public, because compiled code uses it directly. */
  nodes = EMPTY_NODES;
  /** The number of hash nodes minus 1. The node count is always a power of two, so this value works as a bit mask. */
  mask = 0;
  /** `lastfree` in ltable.c, as an offset. All nodes at or above it are in use. */
  lastFree = 0;
  /**
   * The node offsets of keys that are objects, such as tables and functions. C Lua hashes their addresses; we use a
   * counter (`#addressCounter`) instead.
   */
  #offsetByObjectKey: Map<unknown, number> | undefined = undefined;
  #addressCounter = 0;
  metatable: LuaTable<Value> | undefined = undefined;
  /** If set, assignment, `rawset` and `setmetatable` raise "Attempt to modify a readonly table". */
  readonly = false;

  /**
   * Keep this constructor short. For an expression such as `return #{...}`, compiled code calls this constructor and
   * several other functions, and together they must fit in V8's inlining budget.
   */
  constructor(arraySize = 0, hashSize = 0) {
    if (arraySize > SEGMENT_SIZE) this.reserveArray(arraySize);
    else if (arraySize > 0) this.array = newArray(arraySize) as (Value | undefined)[];
    if (hashSize > 0) this.#addNodes(1 << ceilLog2(hashSize));
  }

  #addNodes(size: number): void {
    this.withNodes(newNodes(size), size * NODE_STRIDE);
  }

  /**
   * Installs a node array in a table that has no hash part. The table takes ownership of it (see
   * constructor-layout.ts).
   */
  withNodes(nodes: Slot[], lastFree: number): this {
    this.nodes = nodes;
    this.mask = nodes.length / NODE_STRIDE - 1;
    this.lastFree = lastFree;
    return this;
  }

  /** Returns a key's value. The keys nil and NaN always give undefined. */
  get(key: unknown): Value | undefined {
    if (typeof key === 'string') return this.getString(key, hashString(key));
    if (typeof key === 'number') return this.getNumber(key);
    if (key === undefined) return undefined;
    const at = this.#findOtherKey(key);
    return at === END_OF_CHAIN ? undefined : (this.nodes[at + VALUE_OFFSET] as Value | undefined);
  }

  /** The offset of a string key's node, even if its value is nil, or END if there is no such node. */
  nodeOffsetOf(key: string, hash: number): number {
    const nodes = this.nodes;
    let at = (hash & this.mask) * NODE_STRIDE;
    // Comparing the hash first avoids comparing the characters of other keys.
    while (at !== END_OF_CHAIN && (nodes[at + HASH_OFFSET] !== hash || nodes[at] !== key))
      at = nodes[at + NEXT_OFFSET] as number;
    return at;
  }

  getString(key: string, hash: number): Value | undefined {
    const at = this.nodeOffsetOf(key, hash);
    return at === END_OF_CHAIN ? undefined : (this.nodes[at + VALUE_OFFSET] as Value | undefined);
  }

  getNumber(key: number): Value | undefined {
    const array = this.array;
    if ((key | 0) === key && key > 0) {
      if (key < array.length) return array[key];
      if (this.#tail !== undefined && key <= this.#tail.lastKey) return this.#tail.get(key);
    }
    if (this.nodes === EMPTY_NODES) return undefined;
    const at = this.#findNumber(key, hashNumber(key));
    return at === END_OF_CHAIN ? undefined : (this.nodes[at + VALUE_OFFSET] as Value | undefined);
  }

  /** Sets the value of a key, which must not be nil or NaN. As in C, a new key gets a node even if the value is nil. */
  set(key: unknown, value: Value | undefined): void {
    if (typeof key === 'string') this.setString(key, hashString(key), value);
    else if (typeof key === 'number') this.setNumber(key, value);
    else {
      const at = this.#findOtherKey(key);
      if (at !== END_OF_CHAIN) this.nodes[at + VALUE_OFFSET] = value;
      else this.#insert(key, typeof key === 'boolean' ? Number(key) : ++this.#addressCounter, value);
    }
  }

  /** Sets the value of a string key. Returns the offset of its node if the key existed, END if it is new. */
  setString(key: string, hash: number, value: Value | undefined): number {
    const at = this.nodeOffsetOf(key, hash);
    if (at === END_OF_CHAIN) this.#insert(key, hash, value);
    else this.nodes[at + VALUE_OFFSET] = value;
    return at;
  }

  setNumber(key: number, value: Value | undefined): void {
    const array = this.array;
    if ((key | 0) === key && key > 0) {
      if (key < array.length) {
        array[key] = value;
        return;
      }
      if (this.#tail !== undefined && key <= this.#tail.lastKey) {
        this.#tail.set(key, value);
        return;
      }
    }
    const hash = hashNumber(key);
    const at = this.nodes === EMPTY_NODES ? END_OF_CHAIN : this.#findNumber(key, hash);
    if (at !== END_OF_CHAIN) this.nodes[at + VALUE_OFFSET] = value;
    else this.#insert(key, hash, value);
  }

  /** The size of the array part, which is also its last key. */
  get arraySize(): number {
    return this.#arraySize();
  }

  /**
   * Use this instead of the `arraySize` getter inside the class. V8 doesn't inline the getter, which makes `pairs` 1.6
   * times slower.
   */
  #arraySize(): number {
    return this.#tail === undefined ? this.array.length - 1 : this.#tail.lastKey;
  }

  /** Lua's `#` (luaH_getn). */
  length(): number {
    const { array } = this;
    const size = array.length - 1;
    if (this.#tail !== undefined) return this.#segmentedLength(this.#tail);
    if (size > 0 && array[size] === undefined) return borderIn(array, 0, size);
    return this.nodes === EMPTY_NODES ? size : this.#borderBeyond(size);
  }

  /**
   * `#` for a segmented array part. Once the binary search has narrowed to one segment, it continues directly in that
   * array.
   */
  #segmentedLength(tail: SegmentedArrayTail<Value>): number {
    let low = 0;
    let high = tail.lastKey;
    if (tail.get(high) !== undefined) return this.#borderBeyond(high);
    while (high - segmentStart(low) > SEGMENT_SIZE) {
      const middle = (low + high) >> 1;
      if ((middle > SEGMENT_SIZE ? tail.get(middle) : this.array[middle]) === undefined) high = middle;
      else low = middle;
    }
    const start = segmentStart(low);
    return start + borderIn(start === 0 ? this.array : tail.segmentAfter(start), low - start, high - start);
  }

  /**
   * Returns the cursor of the entry after `key`, or of the first entry if `key` is nil. Returns -1 at the end, and
   * INVALID_KEY if `key` isn't in the table. `keyAt` and `valueAt` read the entry at a cursor, and `advanceCursor` moves on
   * without a lookup.
   */
  nextCursor(key: unknown): number {
    if (key === undefined) return this.advanceCursor(0);
    if (typeof key === 'number' && (key | 0) === key && key > 0 && key <= this.#arraySize())
      return this.advanceCursor(key);
    let at: number;
    if (typeof key === 'string') at = this.nodeOffsetOf(key, hashString(key));
    else at = typeof key === 'number' ? this.#findNumber(key, hashNumber(key)) : this.#findOtherKey(key);
    return at === END_OF_CHAIN ? INVALID_KEY : this.advanceCursor(this.#arraySize() + 1 + at / NODE_STRIDE);
  }

  /**
   * Returns the cursor of the first entry after `cursor`, or -1 if there is none. Pass 0 to get the table's first
   * entry.
   */
  advanceCursor(cursor: number): number {
    const { array, nodes } = this;
    let next = cursor + 1;
    for (; next < array.length; next++) if (array[next] !== undefined) return next;
    // Detect a long array part by its length, which is already loaded. Reading `#tail` here would cost a tenth of a
    // `pairs` loop's time.
    if (array.length > SEGMENT_SIZE) return this.#advanceInSegments(next);
    for (
      let at = (next - array.length) * NODE_STRIDE + VALUE_OFFSET;
      at < nodes.length;
      at += NODE_STRIDE, next++
    )
      if (nodes[at] !== undefined) return next;
    return END_OF_CHAIN;
  }

  #advanceInSegments(first: number): number {
    const { nodes } = this;
    const size = this.#arraySize();
    let next = first;
    for (; next <= size; next++) if (this.getNumber(next) !== undefined) return next;
    for (let at = (next - size - 1) * NODE_STRIDE; at < nodes.length; at += NODE_STRIDE)
      if (nodes[at + VALUE_OFFSET] !== undefined) return size + 1 + at / NODE_STRIDE;
    return END_OF_CHAIN;
  }

  keyAt(cursor: number): unknown {
    const { length } = this.array;
    if (cursor < length) return cursor;
    return length > SEGMENT_SIZE ? this.#keyInSegments(cursor) : this.nodes[(cursor - length) * NODE_STRIDE];
  }

  #keyInSegments(cursor: number): unknown {
    const size = this.#arraySize();
    return cursor <= size ? cursor : this.nodes[(cursor - size - 1) * NODE_STRIDE];
  }

  valueAt(cursor: number): Value | undefined {
    const { array } = this;
    if (cursor < array.length) return array[cursor];
    if (array.length > SEGMENT_SIZE) return this.#valueInSegments(cursor);
    return this.nodes[(cursor - array.length) * NODE_STRIDE + VALUE_OFFSET] as Value | undefined;
  }

  #valueInSegments(cursor: number): Value | undefined {
    const size = this.#arraySize();
    if (cursor <= size) return this.getNumber(cursor);
    return this.nodes[(cursor - size - 1) * NODE_STRIDE + VALUE_OFFSET] as Value | undefined;
  }

  /**
   * Replaces the array part with `values`, which must be at least as long. Returns false if the table has a hash part,
   * or the values don't fit in one segment.
   */
  replaceArray(values: readonly (Value | undefined)[]): boolean {
    if (this.nodes !== EMPTY_NODES || values.length > SEGMENT_SIZE) return false;
    const array = newArray(values.length) as (Value | undefined)[];
    for (let i = 0; i < values.length; i++) array[i + 1] = values[i];
    this.array = array;
    return true;
  }

  /** Swaps everything except the read-only flag with another table. */
  swapContents(other: LuaTable<Value>): void {
    [this.array, other.array] = [other.array, this.array];
    [this.#tail, other.#tail] = [other.#tail, this.#tail];
    [this.nodes, other.nodes] = [other.nodes, this.nodes];
    [this.mask, other.mask] = [other.mask, this.mask];
    [this.lastFree, other.lastFree] = [other.lastFree, this.lastFree];
    [this.#offsetByObjectKey, other.#offsetByObjectKey] = [other.#offsetByObjectKey, this.#offsetByObjectKey];
    [this.#addressCounter, other.#addressCounter] = [other.#addressCounter, this.#addressCounter];
    [this.metatable, other.metatable] = [other.metatable, this.metatable];
  }

  /** Grows the array part to at least `size`. Used by SETLIST with many values. */
  reserveArray(size: number): void {
    if (size > this.#arraySize()) this.#resize(size, this.nodes === EMPTY_NODES ? 0 : this.mask + 1);
  }

  #borderBeyond(size: number): number {
    let low = size;
    let high = size + 1;
    while (this.getNumber(high) !== undefined) {
      low = high;
      high *= 2;
      if (high > 0x7ffffffd) {
        let border = 1;
        while (this.getNumber(border) !== undefined) border++;
        return border - 1;
      }
    }
    while (high - low > 1) {
      const middle = Math.floor((low + high) / 2);
      if (this.getNumber(middle) === undefined) high = middle;
      else low = middle;
    }
    return low;
  }

  #findNumber(key: number, hash: number): number {
    const nodes = this.nodes;
    let at = numberPosition(hash, this.mask);
    // Compare the hash first. V8 compares small integers inline, but needs a call for keys of mixed types.
    while (at !== END_OF_CHAIN && (nodes[at + HASH_OFFSET] !== hash || nodes[at] !== key))
      at = nodes[at + NEXT_OFFSET] as number;
    return at;
  }

  #findOtherKey(key: unknown): number {
    if (typeof key !== 'boolean') return this.#offsetByObjectKey?.get(key) ?? END_OF_CHAIN;
    const nodes = this.nodes;
    let at = (Number(key) & this.mask) * NODE_STRIDE;
    for (; at !== END_OF_CHAIN; at = nodes[at + NEXT_OFFSET] as number) if (nodes[at] === key) return at;
    return END_OF_CHAIN;
  }

  /**
   * Inserts a new key (newkey in ltable.c). If its main position holds a node that belongs elsewhere, that node is
   * moved.
   */
  #insert(key: unknown, hash: number, value: Value | undefined): void {
    let nodes = this.nodes;
    let at = mainPosition(key, hash, this.mask);
    if (nodes[at + VALUE_OFFSET] !== undefined || nodes === EMPTY_NODES) {
      const free = this.#takeFreeNode();
      if (free === END_OF_CHAIN) {
        this.#rehash(key);
        this.#insertAfterRehash(key, hash, value);
        return;
      }
      nodes = this.nodes;
      const other = mainPosition(nodes[at], nodes[at + HASH_OFFSET] as number, this.mask);
      if (other !== at) this.#relocateNode(other, at, free);
      else {
        nodes[free + NEXT_OFFSET] = nodes[at + NEXT_OFFSET];
        nodes[at + NEXT_OFFSET] = free;
        at = free;
      }
    }
    this.#writeNode(at, key, hash, value);
  }

  #insertAfterRehash(key: unknown, hash: number, value: Value | undefined): void {
    if (typeof key === 'number') this.setNumber(key, value);
    else this.#insert(key, hash, value);
  }

  #writeNode(at: number, key: unknown, hash: number, value: Value | undefined): void {
    const nodes = this.nodes;
    if (nodes[at] !== undefined) this.#offsetByObjectKey?.delete(nodes[at]);
    nodes[at] = key;
    nodes[at + VALUE_OFFSET] = value;
    nodes[at + HASH_OFFSET] = hash;
    if (typeof key === 'object' || typeof key === 'function')
      (this.#offsetByObjectKey ??= new Map()).set(key, at);
  }

  /** Moves the node at `at` to `free`, and relinks the chain that starts at its main position, `main`. */
  #relocateNode(main: number, at: number, free: number): void {
    const nodes = this.nodes;
    let before = main;
    while (nodes[before + NEXT_OFFSET] !== at) before = nodes[before + NEXT_OFFSET] as number;
    nodes[before + NEXT_OFFSET] = free;
    const moved = nodes[at];
    nodes[free] = moved;
    nodes[free + VALUE_OFFSET] = nodes[at + VALUE_OFFSET];
    nodes[free + NEXT_OFFSET] = nodes[at + NEXT_OFFSET];
    nodes[free + HASH_OFFSET] = nodes[at + HASH_OFFSET];
    if (this.#offsetByObjectKey?.has(moved)) this.#offsetByObjectKey.set(moved, free);
    nodes[at] = undefined;
    nodes[at + VALUE_OFFSET] = undefined;
    nodes[at + NEXT_OFFSET] = END_OF_CHAIN;
  }

  /** Finds a free node, going down from the last one found (ltable.c getfreepos). */
  #takeFreeNode(): number {
    while (this.lastFree > 0) {
      this.lastFree -= NODE_STRIDE;
      if (this.nodes[this.lastFree] === undefined) return this.lastFree;
    }
    return END_OF_CHAIN;
  }

  /**
   * Whether inserting `key` would append to a small, full array part whose size is a power of two, in a table with no
   * hash part. A rehash would then simply double the array, so the keys needn't be counted.
   */
  #isAppendToFullArray(key: unknown): boolean {
    const { array } = this;
    const size = array.length - 1;
    if (key !== array.length || size > MAX_SMALL_ARRAY_SIZE || (size & (size - 1)) !== 0) return false;
    if (this.nodes !== EMPTY_NODES) return false;
    for (let i = 1; i <= size; i++) if (array[i] === undefined) return false;
    return true;
  }

  #rehash(extra: unknown): void {
    if (this.#isAppendToFullArray(extra)) {
      this.array = extendedArray(this.array, Math.max(1, 2 * (this.array.length - 1))) as (
        | Value
        | undefined
      )[];
      return;
    }
    if (typeof extra !== 'number' && this.array.length === 1) {
      const live = countNonNumericKeys(this.nodes);
      if (live >= 0) {
        this.#resize(0, live + 1);
        return;
      }
    }
    const keyCounts = newKeyCounts();
    this.#countArray(keyCounts);
    const nodes = this.nodes;
    for (let at = 0; at < nodes.length; at += NODE_STRIDE) {
      if (nodes[at + VALUE_OFFSET] === undefined) continue;
      countKey(nodes[at], keyCounts);
      keyCounts.totalKeyCount++;
    }
    countKey(extra, keyCounts);
    const { size, used } = chooseArraySize(keyCounts);
    this.#resize(size, keyCounts.totalKeyCount - used);
  }

  #countArray(keyCounts: KeyCounts): void {
    const array = this.array;
    const size = this.#arraySize();
    let i = 1;
    for (let bucket = 0, power = 1; i <= size; bucket++, power *= 2) {
      const limit = Math.min(power, size);
      let count = 0;
      for (; i <= limit && i < array.length; i++) if (array[i] !== undefined) count++;
      for (; i <= limit; i++) if (this.#tail?.get(i) !== undefined) count++;
      keyCounts.countsByLog2[bucket] = keyCounts.countsByLog2[bucket]! + count;
      keyCounts.integerKeyCount += count;
      keyCounts.totalKeyCount += count;
    }
  }

  /**
   * `resize` in ltable.c. It first reinserts the elements that no longer fit in the array part, then the old nodes from
   * last to first.
   */
  #resize(arraySize: number, hashSize: number): void {
    const oldNodes = this.nodes;
    const oldArray = this.array;
    const oldTail = this.#tail;
    const oldSize = this.#arraySize();
    const size = hashSize === 0 ? 0 : 1 << ceilLog2(hashSize);
    // This throws if the heap is too full, so do it before changing anything.
    const tail = SegmentedArrayTail.createForSize(arraySize, oldTail);
    const headSize = Math.min(arraySize, SEGMENT_SIZE);
    const array = headSize >= oldArray.length ? extendedArray(oldArray, headSize) : oldArray;
    this.nodes = size === 0 ? EMPTY_NODES : newNodes(size);
    this.mask = size === 0 ? 0 : size - 1;
    this.lastFree = size * NODE_STRIDE;
    this.#offsetByObjectKey = undefined;
    this.array = (headSize < array.length - 1 ? array.slice(0, headSize + 1) : array) as (
      | Value
      | undefined
    )[];
    this.#tail = tail;
    for (let i = arraySize + 1; i <= oldSize; i++) {
      const value = i < oldArray.length ? oldArray[i] : oldTail?.get(i);
      if (value !== undefined) this.setNumber(i, value);
    }
    for (let at = oldNodes.length - NODE_STRIDE; at >= 0; at -= NODE_STRIDE) {
      const value = oldNodes[at + VALUE_OFFSET] as Value | undefined;
      if (value === undefined) continue;
      const key = oldNodes[at];
      if (typeof key === 'number' && (key | 0) === key && key > 0 && key <= arraySize)
        this.setNumber(key, value);
      else this.#insert(key, oldNodes[at + HASH_OFFSET] as number, value);
    }
  }
}
