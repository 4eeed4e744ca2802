/**
 * IntSet: a set of 64-bit integers in one sorted array. Safe integers (|x| ≤ 2^53 - 1) are stored as numbers and the
 * rest as bigints. JavaScript compares the two types exactly, so they can share an array.
 */

/** An integer of up to 64 bits: a number when it is a safe integer, otherwise a bigint. */
export type WideInt = number | bigint;

/** The integer as a number if it is safe, otherwise as a bigint. */
export function canonicalInt(value: WideInt): WideInt {
  if (typeof value === 'number') return value;
  return value >= Number.MIN_SAFE_INTEGER && value <= Number.MAX_SAFE_INTEGER ? Number(value) : value;
}

/**
 * A small sorted set of 64-bit integers. Lookups are O(log n) and updates are O(n).
 * @example
 * set.add(7n); // true: new
 * set.at(0); // 7
 */
export class IntSet {
  #values: WideInt[] = [];

  /** Creates a set from unique integers in ascending order, which must be in canonical form (see `canonicalInt`). */
  static fromSorted(values: readonly WideInt[]): IntSet {
    const set = new IntSet();
    set.#values = values.slice();
    return set;
  }

  get size(): number {
    return this.#values.length;
  }

  /** All members in ascending order. This is the internal array, so don't keep or modify it. */
  get values(): readonly WideInt[] {
    return this.#values;
  }

  has(value: WideInt): boolean {
    const wanted = canonicalInt(value);
    return this.#values[this.#lowerBound(wanted)] === wanted;
  }

  /** Adds an integer. Returns false if it was already present. */
  add(value: WideInt): boolean {
    const wanted = canonicalInt(value);
    const at = this.#lowerBound(wanted);
    if (this.#values[at] === wanted) return false;
    if (at === this.#values.length) this.#values.push(wanted);
    else this.#values.splice(at, 0, wanted);
    return true;
  }

  /** Removes an integer. Returns false if it wasn't present. */
  delete(value: WideInt): boolean {
    const wanted = canonicalInt(value);
    const at = this.#lowerBound(wanted);
    if (this.#values[at] !== wanted) return false;
    this.#values.splice(at, 1);
    return true;
  }

  /** Returns the member at an index in ascending order, or undefined if the index is out of range. */
  at(index: number): WideInt | undefined {
    return this.#values[index];
  }

  [Symbol.iterator](): IterableIterator<WideInt> {
    return this.#values[Symbol.iterator]();
  }

  clone(): IntSet {
    const copy = new IntSet();
    copy.#values = this.#values.slice();
    return copy;
  }

  /** Returns the index of the first member that is greater than or equal to `wanted`. */
  #lowerBound(wanted: WideInt): number {
    const values = this.#values;
    let low = 0;
    let high = values.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (values[middle]! < wanted) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}
