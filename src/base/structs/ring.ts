/**
 * Ring: a double-ended queue in a ring buffer whose capacity is a power of two. Adding and removing at either end is
 * O(1). In the middle, the shorter side is shifted. Unused cells are set to undefined, so that their values can be
 * garbage collected. Positions start at 0, and ranges exclude their end.
 */

import { RingWalk } from './ring/walk.ts';

const MIN_CAPACITY = 4;

/**
 * A list with fast access to both ends and by position.
 * @example
 * const ring = Ring.from(['b', 'c']);
 * ring.pushFront('a');
 * ring.slice(0, 2); // ['a', 'b']
 */
export class Ring<T> {
  #cells: (T | undefined)[] = [];
  #head = 0;
  #length = 0;
  /** The snapshot walk in progress, if any. It must be notified before a value is removed or moved. */
  #walk: RingWalk<T> | undefined;

  /** Creates a ring from the given values. */
  static from<T>(values: readonly T[]): Ring<T> {
    const ring = new Ring<T>();
    if (values.length === 0) return ring;
    ring.#resize(capacityFor(values.length));
    for (let at = 0; at < values.length; at++) ring.#cells[at] = values[at];
    ring.#length = values.length;
    return ring;
  }

  get length(): number {
    return this.#length;
  }

  /** How many values fit before the buffer must grow. */
  get capacity(): number {
    return this.#cells.length;
  }

  /** Returns the value at a position, or undefined if the position is out of range. */
  get(at: number): T | undefined {
    if (at < 0 || at >= this.#length) return undefined;
    return this.#cells[(this.#head + at) & (this.#cells.length - 1)];
  }

  /** Replaces the value at a position. Returns false if the position is out of range. */
  set(at: number, value: T): boolean {
    if (at < 0 || at >= this.#length) return false;
    if (this.#walk !== undefined) this.#walk.beforeSet(at);
    this.#cells[(this.#head + at) & (this.#cells.length - 1)] = value;
    return true;
  }

  pushBack(value: T): void {
    if (this.#length === this.#cells.length) this.#resize(Math.max(MIN_CAPACITY, this.#length * 2));
    this.#cells[(this.#head + this.#length++) & (this.#cells.length - 1)] = value;
  }

  pushFront(value: T): void {
    if (this.#length === this.#cells.length) this.#resize(Math.max(MIN_CAPACITY, this.#length * 2));
    this.#head = (this.#head - 1) & (this.#cells.length - 1);
    this.#cells[this.#head] = value;
    this.#length++;
    if (this.#walk !== undefined) this.#walk.afterPushFront();
  }

  popBack(): T | undefined {
    if (this.#length === 0) return undefined;
    if (this.#walk !== undefined) this.#walk.beforeRemoveBack(this.#length - 1);
    const cell = (this.#head + --this.#length) & (this.#cells.length - 1);
    const value = this.#cells[cell];
    this.#cells[cell] = undefined;
    if (this.#length * 4 < this.#cells.length) this.#shrink();
    return value;
  }

  popFront(): T | undefined {
    if (this.#length === 0) return undefined;
    if (this.#walk !== undefined) this.#walk.beforeRemoveFront(1);
    const value = this.#cells[this.#head];
    this.#cells[this.#head] = undefined;
    this.#head = (this.#head + 1) & (this.#cells.length - 1);
    this.#length--;
    if (this.#length * 4 < this.#cells.length) this.#shrink();
    return value;
  }

  /** Inserts a value before position `at`; 0 ≤ at ≤ length. */
  insert(at: number, value: T): void {
    this.#detachWalk();
    if (at * 2 < this.#length) {
      this.pushFront(value);
      this.#slideDown(0, at);
    } else {
      this.pushBack(value);
      this.#slideUp(at, this.#length - 1);
    }
    this.#cells[(this.#head + at) & (this.#cells.length - 1)] = value;
  }

  /** Removes and returns the value at a position, or returns undefined if the position is out of range. */
  removeAt(at: number): T | undefined {
    if (at < 0 || at >= this.#length) return undefined;
    if (at > 0 && at < this.#length - 1) this.#detachWalk();
    const value = this.get(at);
    if (at * 2 < this.#length) {
      this.#slideUp(0, at);
      this.popFront();
    } else {
      this.#slideDown(at, this.#length - 1);
      this.popBack();
    }
    return value;
  }

  /** Removes the values from `start` up to, not including, `stop`. */
  removeRange(start: number, stop: number): void {
    const from = Math.max(0, start);
    const to = Math.min(stop, this.#length);
    const count = to - from;
    if (count <= 0) return;
    if (this.#walk !== undefined) {
      if (to === this.#length) this.#walk.beforeRemoveBack(from);
      else if (from === 0) this.#walk.beforeRemoveFront(count);
      else this.#detachWalk();
    }
    if (from < this.#length - to) {
      for (let at = from - 1; at >= 0; at--) this.#move(at, at + count);
      this.#clearCells(0, count);
      this.#head = (this.#head + count) & (this.#cells.length - 1);
    } else {
      for (let at = to; at < this.#length; at++) this.#move(at, at - count);
      this.#clearCells(this.#length - count, this.#length);
    }
    this.#length -= count;
    if (this.#length * 4 < this.#cells.length) this.#shrink();
  }

  /** Keeps only the values from `start` up to, not including, `stop`. */
  trim(start: number, stop: number): void {
    this.removeRange(Math.max(start, stop, 0), this.#length);
    this.removeRange(0, start);
  }

  /** Keeps the values before `from`, and those for which `keep` returns true, in order. Returns how many were removed. */
  filter(keep: (value: T, at: number) => boolean, from = 0): number {
    this.#detachWalk();
    let kept = from;
    for (let at = from; at < this.#length; at++) {
      if (!keep(this.get(at) as T, at)) continue;
      if (kept !== at) this.#move(at, kept);
      kept++;
    }
    const removed = this.#length - kept;
    this.removeRange(kept, this.#length);
    return removed;
  }

  /** Returns the first position of `value` at or after `from`, comparing with ===, or -1 if there is none. */
  indexOf(value: T, from = 0): number {
    const cells = this.#cells;
    const mask = cells.length - 1;
    for (let at = from; at < this.#length; at++) if (cells[(this.#head + at) & mask] === value) return at;
    return -1;
  }

  /** Returns the last position of `value` at or before `from`, comparing with ===, or -1 if there is none. */
  lastIndexOf(value: T, from = this.#length - 1): number {
    const cells = this.#cells;
    const mask = cells.length - 1;
    for (let at = from; at >= 0; at--) if (cells[(this.#head + at) & mask] === value) return at;
    return -1;
  }

  /** Copies the values from `start` (inclusive) to `stop` (exclusive) into a new array. */
  slice(start = 0, stop = this.#length): T[] {
    const from = Math.max(0, start);
    const to = Math.min(stop, this.#length);
    if (from >= to) return [];
    const capacity = this.#cells.length;
    const first = (this.#head + from) & (capacity - 1);
    const end = first + (to - from);
    if (end <= capacity) return this.#cells.slice(first, end) as T[];
    return this.#cells.slice(first).concat(this.#cells.slice(0, end - capacity)) as T[];
  }

  /** Iterates over the values in order. Don't modify the ring while iterating. */
  *[Symbol.iterator](): IterableIterator<T> {
    for (let at = 0; at < this.#length; at++) yield this.get(at) as T;
  }

  /** A copy; values are shared unless `copyValue` copies them. */
  clone(copyValue?: (value: T) => T): Ring<T> {
    if (copyValue !== undefined) return Ring.from(this.slice().map(copyValue));
    const copy = new Ring<T>();
    copy.#cells = this.#cells.slice();
    copy.#head = this.#head;
    copy.#length = this.#length;
    return copy;
  }

  /**
   * Starts an incremental walk over the values as they are now. Only one walk can be active, so end it when you are
   * done.
   */
  startWalk(visit: (value: T) => void): RingWalk<T> {
    return (this.#walk = new RingWalk(this, this.#length, visit));
  }

  endWalk(): void {
    this.#walk = undefined;
  }

  /**
   * Detaches the active walk before values in the middle move. The walk copies the values that it hasn't visited yet.
   */
  #detachWalk(): void {
    this.#walk?.beforeMove();
    this.#walk = undefined;
  }

  #move(from: number, to: number): void {
    const mask = this.#cells.length - 1;
    this.#cells[(this.#head + to) & mask] = this.#cells[(this.#head + from) & mask];
  }

  /** Moves the values of (from, to] down by one; the value at `from` is overwritten. */
  #slideDown(from: number, to: number): void {
    for (let at = from; at < to; at++) this.#move(at + 1, at);
  }

  /** Moves the values of [from, to) up by one; the value at `to` is overwritten. */
  #slideUp(from: number, to: number): void {
    for (let at = to; at > from; at--) this.#move(at - 1, at);
  }

  #clearCells(from: number, to: number): void {
    const mask = this.#cells.length - 1;
    for (let at = from; at < to; at++) this.#cells[(this.#head + at) & mask] = undefined;
  }

  #shrink(): void {
    const capacity = capacityFor(this.#length * 2);
    if (capacity < this.#cells.length) this.#resize(capacity);
  }

  /** Copies the values to the start of a new buffer. */
  #resize(capacity: number): void {
    const old = this.#cells;
    const mask = old.length - 1;
    const cells = emptyCells<T>(capacity);
    for (let at = 0; at < this.#length; at++) cells[at] = old[(this.#head + at) & mask];
    for (let cell = this.#length; cell < capacity; cell++) cells[cell] = undefined;
    this.#cells = cells;
    this.#head = 0;
  }
}

/** Above this length, `new Array(n)` makes V8 use slow dictionary mode. An array that is filled in order stays fast. */
const MAX_PREALLOCATED_LENGTH = 1 << 24;

function emptyCells<T>(capacity: number): (T | undefined)[] {
  return capacity <= MAX_PREALLOCATED_LENGTH ? new Array<T | undefined>(capacity) : [];
}

function capacityFor(length: number): number {
  let capacity = MIN_CAPACITY;
  while (capacity < length) capacity *= 2;
  return capacity;
}
