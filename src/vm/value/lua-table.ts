/**
 * Lua 5.1's table (ltable.c): an array part, and a hash part, whose colliding nodes are in free positions and linked.
 * All entries are at the same positions as in C, so that `next` has the same order and `#` the same result. Keys must
 * not be nil or NaN; callers check that. Callers must also respect the metatable and the read-only mark, which are
 * only stored here. It is long because its parts share both private arrays, and each frequent operation is short, so that V8
 * makes it a part of its callers.
 */
import { type Census, ceilLog2, chooseArraySize, countKey, newCensus } from './array-size.ts';
import { ArrayTail, PART_SIZE, partStart } from './array-tail.ts';
import { hashNumber, hashString } from './hash.ts';
import { countNamed, END, extendedArray, newArray, newNodes, type Slot, STRIDE } from './slots.ts';

export const VALUE = 1;
const NEXT = 2;
const HASH = 3;
/** A full array part of up to this size is checked for nils before its elements are counted. */
const SMALL_ARRAY = 64;

/** The nodes of all tables with an empty hash part (ltable.c's dummynode). Never written to. */
const NO_NODES: Slot[] = [undefined, undefined, END, 0];

/** Index 0 of an array part is not used, so that the index of a value is its key. */
const NO_ARRAY: Slot[] = [undefined];

/** The result of `nextCursor` if the key is not in the table. */
export const INVALID_KEY = -2;

/** The main position of a key with this hash. As in C, it is computed differently for strings and booleans. */
export function mainPosition(key: unknown, hash: number, mask: number): number {
  if (typeof key === 'string' || typeof key === 'boolean') return (hash & mask) * STRIDE;
  return numberPosition(hash, mask);
}

/** Both operands are unsigned and the result is truncated, so that V8 divides integers instead of calling fmod. */
function numberPosition(hash: number, mask: number): number {
  return (((hash >>> 0) % ((mask | 1) >>> 0)) | 0) * STRIDE;
}

/** The binary search of luaH_getn: `to` has no value, and `from` has one or is 0. */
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
 * A Lua table; the type of its values is in value.ts. There are no subclasses, because creating their objects is
 * slower.
 */
export class LuaTable<Value> {
  /** The array part up to PART_SIZE: `array[k]` is t[k]. Public, because compiled code uses it directly. */
  array = NO_ARRAY as (Value | undefined)[];
  /** The rest of a longer array part. */
  #tail: ArrayTail<Value> | undefined = undefined;
  /** The nodes of the hash part, in one flat array. Public for compiled code. */
  nodes = NO_NODES;
  /** The number of nodes − 1, as a bit mask: the number is a power of two. */
  mask = 0;
  /** ltable.c's lastfree, as an offset: all nodes from there on are used. */
  lastFree = 0;
  /**
   * The offsets of keys that are objects, such as tables and functions. Their order replaces the addresses that C
   * uses.
   */
  #objects: Map<unknown, number> | undefined = undefined;
  #addresses = 0;
  metatable: LuaTable<Value> | undefined = undefined;
  /** Read-only: writing, rawset and setmetatable are the error "Attempt to modify a readonly table". */
  readonly = false;

  /** Short, as is what `return #{...}` calls besides: V8 makes only so much code a part of its caller. */
  constructor(arraySize = 0, hashSize = 0) {
    if (arraySize > PART_SIZE) this.reserveArray(arraySize);
    else if (arraySize > 0) this.array = newArray(arraySize) as (Value | undefined)[];
    if (hashSize > 0) this.#addNodes(1 << ceilLog2(hashSize));
  }

  #addNodes(size: number): void {
    this.withNodes(newNodes(size), size * STRIDE);
  }

  /** Sets the nodes of a table without a hash part. They must not be used elsewhere (see constructor-layout.ts). */
  withNodes(nodes: Slot[], lastFree: number): this {
    this.nodes = nodes;
    this.mask = nodes.length / STRIDE - 1;
    this.lastFree = lastFree;
    return this;
  }

  /** The value of a key. For nil and NaN it is undefined. */
  get(key: unknown): Value | undefined {
    if (typeof key === 'string') return this.getString(key, hashString(key));
    if (typeof key === 'number') return this.getNumber(key);
    if (key === undefined) return undefined;
    const at = this.#findOther(key);
    return at === END ? undefined : (this.nodes[at + VALUE] as Value | undefined);
  }

  /** The offset of a string key's node, even if its value is nil; END if there is none. */
  placeOf(key: string, hash: number): number {
    const nodes = this.nodes;
    let at = (hash & this.mask) * STRIDE;
    // Comparing the hash first avoids comparing the characters of other keys.
    while (at !== END && (nodes[at + HASH] !== hash || nodes[at] !== key)) at = nodes[at + NEXT] as number;
    return at;
  }

  getString(key: string, hash: number): Value | undefined {
    const at = this.placeOf(key, hash);
    return at === END ? undefined : (this.nodes[at + VALUE] as Value | undefined);
  }

  getNumber(key: number): Value | undefined {
    const array = this.array;
    if ((key | 0) === key && key > 0) {
      if (key < array.length) return array[key];
      if (this.#tail !== undefined && key <= this.#tail.last) return this.#tail.get(key);
    }
    if (this.nodes === NO_NODES) return undefined;
    const at = this.#findNumber(key, hashNumber(key));
    return at === END ? undefined : (this.nodes[at + VALUE] as Value | undefined);
  }

  /** Sets the value of a key, which must not be nil or NaN. As in C, a new key gets a node even if the value is nil. */
  set(key: unknown, value: Value | undefined): void {
    if (typeof key === 'string') this.setString(key, hashString(key), value);
    else if (typeof key === 'number') this.setNumber(key, value);
    else {
      const at = this.#findOther(key);
      if (at !== END) this.nodes[at + VALUE] = value;
      else this.#insert(key, typeof key === 'boolean' ? Number(key) : ++this.#addresses, value);
    }
  }

  /** Sets the value of a string key. Returns the offset of its node if the key existed, END if it is new. */
  setString(key: string, hash: number, value: Value | undefined): number {
    const at = this.placeOf(key, hash);
    if (at === END) this.#insert(key, hash, value);
    else this.nodes[at + VALUE] = value;
    return at;
  }

  setNumber(key: number, value: Value | undefined): void {
    const array = this.array;
    if ((key | 0) === key && key > 0) {
      if (key < array.length) {
        array[key] = value;
        return;
      }
      if (this.#tail !== undefined && key <= this.#tail.last) {
        this.#tail.set(key, value);
        return;
      }
    }
    const hash = hashNumber(key);
    const at = this.nodes === NO_NODES ? END : this.#findNumber(key, hash);
    if (at !== END) this.nodes[at + VALUE] = value;
    else this.#insert(key, hash, value);
  }

  /** The last key of the array part. */
  get arraySize(): number {
    return this.#arraySize();
  }

  /** V8 makes this a part of its callers, but not the accessor: with that, `pairs` took 1.6 times as long. */
  #arraySize(): number {
    return this.#tail === undefined ? this.array.length - 1 : this.#tail.last;
  }

  /** Lua's `#` (luaH_getn). */
  length(): number {
    const { array } = this;
    const size = array.length - 1;
    if (this.#tail !== undefined) return this.#longLength(this.#tail);
    if (size > 0 && array[size] === undefined) return borderIn(array, 0, size);
    return this.nodes === NO_NODES ? size : this.#borderBeyond(size);
  }

  /** As soon as the keys in question are in one array, the search goes on in that. */
  #longLength(tail: ArrayTail<Value>): number {
    let low = 0;
    let high = tail.last;
    if (tail.get(high) !== undefined) return this.#borderBeyond(high);
    while (high - partStart(low) > PART_SIZE) {
      const middle = (low + high) >> 1;
      if ((middle > PART_SIZE ? tail.get(middle) : this.array[middle]) === undefined) high = middle;
      else low = middle;
    }
    const start = partStart(low);
    return start + borderIn(start === 0 ? this.array : tail.partAfter(start), low - start, high - start);
  }

  /**
   * The cursor of the entry after `key` (nil: of the first one); -1 at the end, INVALID_KEY if the table does not have
   * `key`. `keyAt` and `valueAt` read the entry of a cursor, and `advance` finds the next one without a search.
   */
  nextCursor(key: unknown): number {
    if (key === undefined) return this.advance(0);
    if (typeof key === 'number' && (key | 0) === key && key > 0 && key <= this.#arraySize())
      return this.advance(key);
    let at: number;
    if (typeof key === 'string') at = this.placeOf(key, hashString(key));
    else at = typeof key === 'number' ? this.#findNumber(key, hashNumber(key)) : this.#findOther(key);
    return at === END ? INVALID_KEY : this.advance(this.#arraySize() + 1 + at / STRIDE);
  }

  /** The cursor of the first entry after `cursor`, or -1. Start from 0. */
  advance(cursor: number): number {
    const { array, nodes } = this;
    let next = cursor + 1;
    for (; next < array.length; next++) if (array[next] !== undefined) return next;
    // The length is at hand, unlike the tail: to look at that took a tenth of a loop over pairs.
    if (array.length > PART_SIZE) return this.#advanceInLong(next);
    for (let at = (next - array.length) * STRIDE + VALUE; at < nodes.length; at += STRIDE, next++)
      if (nodes[at] !== undefined) return next;
    return END;
  }

  #advanceInLong(first: number): number {
    const { nodes } = this;
    const size = this.#arraySize();
    let next = first;
    for (; next <= size; next++) if (this.getNumber(next) !== undefined) return next;
    for (let at = (next - size - 1) * STRIDE; at < nodes.length; at += STRIDE)
      if (nodes[at + VALUE] !== undefined) return size + 1 + at / STRIDE;
    return END;
  }

  keyAt(cursor: number): unknown {
    const { length } = this.array;
    if (cursor < length) return cursor;
    return length > PART_SIZE ? this.#keyInLong(cursor) : this.nodes[(cursor - length) * STRIDE];
  }

  #keyInLong(cursor: number): unknown {
    const size = this.#arraySize();
    return cursor <= size ? cursor : this.nodes[(cursor - size - 1) * STRIDE];
  }

  valueAt(cursor: number): Value | undefined {
    const { array } = this;
    if (cursor < array.length) return array[cursor];
    if (array.length > PART_SIZE) return this.#valueInLong(cursor);
    return this.nodes[(cursor - array.length) * STRIDE + VALUE] as Value | undefined;
  }

  #valueInLong(cursor: number): Value | undefined {
    const size = this.#arraySize();
    if (cursor <= size) return this.getNumber(cursor);
    return this.nodes[(cursor - size - 1) * STRIDE + VALUE] as Value | undefined;
  }

  /**
   * Replaces the values of the array part by these, which must not be fewer. Returns false if there is also a hash part,
   * or if they are too many for one array.
   */
  replaceArray(values: readonly (Value | undefined)[]): boolean {
    if (this.nodes !== NO_NODES || values.length > PART_SIZE) return false;
    const array = newArray(values.length) as (Value | undefined)[];
    for (let i = 0; i < values.length; i++) array[i + 1] = values[i];
    this.array = array;
    return true;
  }

  /** Swaps the contents with another table, but not the read-only mark. */
  exchange(other: LuaTable<Value>): void {
    [this.array, other.array] = [other.array, this.array];
    [this.#tail, other.#tail] = [other.#tail, this.#tail];
    [this.nodes, other.nodes] = [other.nodes, this.nodes];
    [this.mask, other.mask] = [other.mask, this.mask];
    [this.lastFree, other.lastFree] = [other.lastFree, this.lastFree];
    [this.#objects, other.#objects] = [other.#objects, this.#objects];
    [this.#addresses, other.#addresses] = [other.#addresses, this.#addresses];
    [this.metatable, other.metatable] = [other.metatable, this.metatable];
  }

  /** Makes the array part at least this long; never shorter. For SETLIST with many values. */
  reserveArray(size: number): void {
    if (size > this.#arraySize()) this.#resize(size, this.nodes === NO_NODES ? 0 : this.mask + 1);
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
    while (at !== END && nodes[at] !== key) at = nodes[at + NEXT] as number;
    return at;
  }

  #findOther(key: unknown): number {
    if (typeof key !== 'boolean') return this.#objects?.get(key) ?? END;
    const nodes = this.nodes;
    let at = (Number(key) & this.mask) * STRIDE;
    for (; at !== END; at = nodes[at + NEXT] as number) if (nodes[at] === key) return at;
    return END;
  }

  /**
   * Inserts a new key (ltable.c newkey). If its main position is used by a node that is not at its own, that one is
   * moved.
   */
  #insert(key: unknown, hash: number, value: Value | undefined): void {
    let nodes = this.nodes;
    let at = mainPosition(key, hash, this.mask);
    if (nodes[at + VALUE] !== undefined || nodes === NO_NODES) {
      const free = this.#takeFree();
      if (free === END) {
        this.#rehash(key);
        this.#insertAfterRehash(key, hash, value);
        return;
      }
      nodes = this.nodes;
      const other = mainPosition(nodes[at], nodes[at + HASH] as number, this.mask);
      if (other !== at) this.#giveWay(other, at, free);
      else {
        nodes[free + NEXT] = nodes[at + NEXT];
        nodes[at + NEXT] = free;
        at = free;
      }
    }
    this.#place(at, key, hash, value);
  }

  #insertAfterRehash(key: unknown, hash: number, value: Value | undefined): void {
    if (typeof key === 'number') this.setNumber(key, value);
    else this.#insert(key, hash, value);
  }

  #place(at: number, key: unknown, hash: number, value: Value | undefined): void {
    const nodes = this.nodes;
    if (nodes[at] !== undefined) this.#objects?.delete(nodes[at]);
    nodes[at] = key;
    nodes[at + VALUE] = value;
    nodes[at + HASH] = hash;
    if (typeof key === 'object' || typeof key === 'function') (this.#objects ??= new Map()).set(key, at);
  }

  /** Moves the node at `at` to `free`, and updates the chain that begins at its main position. */
  #giveWay(main: number, at: number, free: number): void {
    const nodes = this.nodes;
    let before = main;
    while (nodes[before + NEXT] !== at) before = nodes[before + NEXT] as number;
    nodes[before + NEXT] = free;
    const moved = nodes[at];
    nodes[free] = moved;
    nodes[free + VALUE] = nodes[at + VALUE];
    nodes[free + NEXT] = nodes[at + NEXT];
    nodes[free + HASH] = nodes[at + HASH];
    if (this.#objects?.has(moved)) this.#objects.set(moved, free);
    nodes[at] = undefined;
    nodes[at + VALUE] = undefined;
    nodes[at + NEXT] = END;
  }

  /** Finds a free node, going down from the last one found (ltable.c getfreepos). */
  #takeFree(): number {
    while (this.lastFree > 0) {
      this.lastFree -= STRIDE;
      if (this.nodes[this.lastFree] === undefined) return this.lastFree;
    }
    return END;
  }

  /**
   * Whether the key is the next index after a full array part whose size is a power of two, and there is no hash part.
   * Then counting the keys would double the array, so it is not necessary.
   */
  #isNextOfMany(key: unknown): boolean {
    const { array } = this;
    const size = array.length - 1;
    if (key !== array.length || size > SMALL_ARRAY || (size & (size - 1)) !== 0) return false;
    if (this.nodes !== NO_NODES) return false;
    for (let i = 1; i <= size; i++) if (array[i] === undefined) return false;
    return true;
  }

  #rehash(extra: unknown): void {
    if (this.#isNextOfMany(extra)) {
      this.array = extendedArray(this.array, Math.max(1, 2 * (this.array.length - 1))) as (
        | Value
        | undefined
      )[];
      return;
    }
    if (typeof extra !== 'number' && this.array.length === 1) {
      const live = countNamed(this.nodes);
      if (live >= 0) {
        this.#resize(0, live + 1);
        return;
      }
    }
    const census = newCensus();
    this.#countArray(census);
    const nodes = this.nodes;
    for (let at = 0; at < nodes.length; at += STRIDE) {
      if (nodes[at + VALUE] === undefined) continue;
      countKey(nodes[at], census);
      census.total++;
    }
    countKey(extra, census);
    const { size, used } = chooseArraySize(census);
    this.#resize(size, census.total - used);
  }

  #countArray(census: Census): void {
    const array = this.array;
    const size = this.#arraySize();
    let i = 1;
    for (let bucket = 0, power = 1; i <= size; bucket++, power *= 2) {
      const limit = Math.min(power, size);
      let count = 0;
      for (; i <= limit && i < array.length; i++) if (array[i] !== undefined) count++;
      for (; i <= limit; i++) if (this.#tail?.get(i) !== undefined) count++;
      census.counts[bucket] = (census.counts[bucket] as number) + count;
      census.integers += count;
      census.total += count;
    }
  }

  /**
   * ltable.c resize: inserts first the values that no longer fit in the array, then the old nodes from the last to the
   * first.
   */
  #resize(arraySize: number, hashSize: number): void {
    const oldNodes = this.nodes;
    const oldArray = this.array;
    const oldTail = this.#tail;
    const oldSize = this.#arraySize();
    const size = hashSize === 0 ? 0 : 1 << ceilLog2(hashSize);
    // This may throw because there is no room, so it is done before anything is changed.
    const tail = ArrayTail.upTo(arraySize, oldTail);
    const headSize = Math.min(arraySize, PART_SIZE);
    const array = headSize >= oldArray.length ? extendedArray(oldArray, headSize) : oldArray;
    this.nodes = size === 0 ? NO_NODES : newNodes(size);
    this.mask = size === 0 ? 0 : size - 1;
    this.lastFree = size * STRIDE;
    this.#objects = undefined;
    this.array = (headSize < array.length - 1 ? array.slice(0, headSize + 1) : array) as (
      | Value
      | undefined
    )[];
    this.#tail = tail;
    for (let i = arraySize + 1; i <= oldSize; i++) {
      const value = i < oldArray.length ? oldArray[i] : oldTail?.get(i);
      if (value !== undefined) this.setNumber(i, value);
    }
    for (let at = oldNodes.length - STRIDE; at >= 0; at -= STRIDE) {
      const value = oldNodes[at + VALUE] as Value | undefined;
      if (value === undefined) continue;
      const key = oldNodes[at];
      if (typeof key === 'number' && (key | 0) === key && key > 0 && key <= arraySize)
        this.setNumber(key, value);
      else this.#insert(key, oldNodes[at + HASH] as number, value);
    }
  }
}
