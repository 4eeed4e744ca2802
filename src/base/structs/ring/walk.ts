/**
 * RingWalk: visits a ring's values in order, as they were when the walk began, even if the ring changes meanwhile. The
 * ring notifies the walk of every change. Before values in the middle are moved, the walk copies the values that it
 * hasn't visited yet.
 */

import type { IncrementalWalk } from '../hash-table/walk.ts';

/** The Ring methods that the walk uses. */
interface ReadableRing<T> {
  get(at: number): T | undefined;
  slice(start: number, stop: number): T[];
}

export class RingWalk<T> implements IncrementalWalk {
  readonly #source: ReadableRing<T>;
  readonly #visit: (value: T) => void;
  /** Positions in the ring that are still to be visited: from `#nextPosition` up to, not including, `#endPosition`. */
  #nextPosition = 0;
  #endPosition: number;
  /** Unvisited values that were removed from the back of the ring, last one first. */
  readonly #removedFromBack: T[] = [];
  /** The original values of overwritten elements, keyed by their position when the walk began. */
  readonly #overwrittenByPosition = new Map<number, T>();
  /** How far positions have shifted since the walk began, because of pushes and pops at the front. */
  #positionShift = 0;
  /** A copy of the unvisited values, made by `beforeMove`. */
  #unvisitedCopy: T[] | undefined;

  constructor(source: ReadableRing<T>, length: number, visit: (value: T) => void) {
    this.#source = source;
    this.#visit = visit;
    this.#endPosition = length;
  }

  /** Visits values until `isFull` returns true. Returns false once the walk has finished. */
  step(isFull: () => boolean): boolean {
    if (this.#unvisitedCopy !== undefined) return this.#stepThroughCopy(this.#unvisitedCopy, isFull);
    while (this.#nextPosition < this.#endPosition) {
      if (isFull()) return true;
      this.#visit(this.#valueAt(this.#nextPosition));
      this.#nextPosition++;
    }
    while (this.#removedFromBack.length > 0) {
      if (isFull()) return true;
      this.#visit(this.#removedFromBack.pop() as T);
    }
    return false;
  }

  /** Call this after adding a value at the front. */
  afterPushFront(): void {
    this.#positionShift++;
    this.#nextPosition++;
    this.#endPosition++;
  }

  /** Call this before removing the first `count` values. */
  beforeRemoveFront(count: number): void {
    for (; this.#nextPosition < Math.min(count, this.#endPosition); this.#nextPosition++)
      this.#visit(this.#valueAt(this.#nextPosition));
    this.#positionShift -= count;
    this.#nextPosition = Math.max(0, this.#nextPosition - count);
    this.#endPosition = Math.max(this.#nextPosition, this.#endPosition - count);
  }

  /** Call this before removing the values from position `from` to the end. */
  beforeRemoveBack(from: number): void {
    for (; this.#endPosition > Math.max(from, this.#nextPosition); this.#endPosition--)
      this.#removedFromBack.push(this.#valueAt(this.#endPosition - 1));
  }

  /** Call this before overwriting a value. */
  beforeSet(at: number): void {
    if (
      at < this.#nextPosition ||
      at >= this.#endPosition ||
      this.#overwrittenByPosition.has(at - this.#positionShift)
    )
      return;
    this.#overwrittenByPosition.set(at - this.#positionShift, this.#source.get(at) as T);
  }

  /** Call this before moving values in the middle. Afterwards, the walk no longer reads from the ring. */
  beforeMove(): void {
    const rest = this.#source.slice(this.#nextPosition, this.#endPosition);
    for (const [position, value] of this.#overwrittenByPosition) {
      const at = position + this.#positionShift - this.#nextPosition;
      if (at >= 0 && at < rest.length) rest[at] = value;
    }
    while (this.#removedFromBack.length > 0) rest.push(this.#removedFromBack.pop() as T);
    this.#unvisitedCopy = rest;
    this.#nextPosition = 0;
  }

  #stepThroughCopy(copy: readonly T[], isFull: () => boolean): boolean {
    for (; this.#nextPosition < copy.length; this.#nextPosition++) {
      if (isFull()) return true;
      this.#visit(copy[this.#nextPosition] as T);
    }
    return false;
  }

  #valueAt(at: number): T {
    const replaced =
      this.#overwrittenByPosition.size === 0
        ? undefined
        : this.#overwrittenByPosition.get(at - this.#positionShift);
    return replaced ?? (this.#source.get(at) as T);
  }
}
