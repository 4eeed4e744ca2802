/**
 * RingWalk: visits a ring's values in order, as they were when the walk began, even if the ring changes meanwhile. The
 * ring notifies the walk of every change. Before values in the middle are moved, the walk copies the values that it
 * hasn't visited yet.
 */

import type { IncrementalWalk } from '../hash-table/walk.ts';

/** The Ring methods that the walk uses. */
interface Source<T> {
  get(at: number): T | undefined;
  slice(start: number, stop: number): T[];
}

export class RingWalk<T> implements IncrementalWalk {
  readonly #source: Source<T>;
  readonly #visit: (value: T) => void;
  /** Positions in the ring that are still to be visited: from `#next` up to, not including, `#end`. */
  #next = 0;
  #end: number;
  /** Unvisited values that were removed from the back of the ring, last one first. */
  readonly #removedFromBack: T[] = [];
  /** The original values of overwritten elements, keyed by their position when the walk began. */
  readonly #overwrittenByPosition = new Map<number, T>();
  /** How far positions have shifted since the walk began, because of pushes and pops at the front. */
  #shift = 0;
  /** A copy of the unvisited values, made by `beforeMove`. */
  #unvisitedCopy: T[] | undefined;

  constructor(source: Source<T>, length: number, visit: (value: T) => void) {
    this.#source = source;
    this.#visit = visit;
    this.#end = length;
  }

  /** Visits values until `isFull` returns true. Returns false once the walk has finished. */
  step(isFull: () => boolean): boolean {
    if (this.#unvisitedCopy !== undefined) return this.#stepCopy(this.#unvisitedCopy, isFull);
    while (this.#next < this.#end) {
      if (isFull()) return true;
      this.#visit(this.#valueAt(this.#next));
      this.#next++;
    }
    while (this.#removedFromBack.length > 0) {
      if (isFull()) return true;
      this.#visit(this.#removedFromBack.pop() as T);
    }
    return false;
  }

  /** Call this after adding a value at the front. */
  afterPushFront(): void {
    this.#shift++;
    this.#next++;
    this.#end++;
  }

  /** Call this before removing the first `count` values. */
  beforeRemoveFront(count: number): void {
    for (; this.#next < Math.min(count, this.#end); this.#next++) this.#visit(this.#valueAt(this.#next));
    this.#shift -= count;
    this.#next = Math.max(0, this.#next - count);
    this.#end = Math.max(this.#next, this.#end - count);
  }

  /** Call this before removing the values from position `from` to the end. */
  beforeRemoveBack(from: number): void {
    for (; this.#end > Math.max(from, this.#next); this.#end--)
      this.#removedFromBack.push(this.#valueAt(this.#end - 1));
  }

  /** Call this before overwriting a value. */
  beforeSet(at: number): void {
    if (at < this.#next || at >= this.#end || this.#overwrittenByPosition.has(at - this.#shift)) return;
    this.#overwrittenByPosition.set(at - this.#shift, this.#source.get(at) as T);
  }

  /** Call this before moving values in the middle. Afterwards, the walk no longer reads from the ring. */
  beforeMove(): void {
    const rest = this.#source.slice(this.#next, this.#end);
    for (const [position, value] of this.#overwrittenByPosition) {
      const at = position + this.#shift - this.#next;
      if (at >= 0 && at < rest.length) rest[at] = value;
    }
    while (this.#removedFromBack.length > 0) rest.push(this.#removedFromBack.pop() as T);
    this.#unvisitedCopy = rest;
    this.#next = 0;
  }

  #stepCopy(copy: readonly T[], isFull: () => boolean): boolean {
    for (; this.#next < copy.length; this.#next++) {
      if (isFull()) return true;
      this.#visit(copy[this.#next] as T);
    }
    return false;
  }

  #valueAt(at: number): T {
    const replaced =
      this.#overwrittenByPosition.size === 0 ? undefined : this.#overwrittenByPosition.get(at - this.#shift);
    return replaced ?? (this.#source.get(at) as T);
  }
}
