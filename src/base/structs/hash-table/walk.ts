/**
 * SlotWalk: visits every slot of a KeyTable once, with the contents that it had when the walk began, even if the table
 * changes meanwhile. The owner calls `before` ahead of each change, which visits that slot early if it is still
 * pending. Slots are visited from the last downward, and new slots are skipped.
 */

/** An incremental iteration over a collection, which visits a few elements per step. */
export interface IncrementalWalk {
  /** Visits elements until `isFull` returns true. Returns false once the walk has finished. */
  step(isFull: () => boolean): boolean;
}

/**
 * An incremental walk over a table. The table's owner must report changes by calling `before`, `removed` and `added`.
 */
export class SlotWalk implements IncrementalWalk {
  readonly #owner: { readonly size: number };
  readonly #visit: (slot: number) => void;
  /** For each slot below `#next`, 1 if it should be skipped. */
  readonly #done: Uint8Array;
  /** Slots at or above this index are finished. */
  #next: number;

  constructor(owner: { readonly size: number }, visit: (slot: number) => void) {
    this.#owner = owner;
    this.#visit = visit;
    this.#done = new Uint8Array(owner.size);
    this.#next = owner.size;
  }

  /** Call this before changing or removing the contents of a slot. */
  before(slot: number): void {
    if (slot >= this.#next || this.#done[slot] === 1) return;
    this.#done[slot] = 1;
    this.#visit(slot);
  }

  /** Call this after a slot was removed and the last slot was moved into its place. */
  removed(slot: number, last: number): void {
    if (slot < this.#next) this.#done[slot] = last >= this.#next ? 1 : (this.#done[last] as number);
  }

  /** Call this after a slot was appended. */
  added(slot: number): void {
    if (slot < this.#next) this.#done[slot] = 1;
  }

  step(isFull: () => boolean): boolean {
    if (this.#next > this.#owner.size) this.#next = this.#owner.size;
    while (this.#next > 0 && !isFull()) {
      this.#next--;
      if (this.#done[this.#next] === 0) this.#visit(this.#next);
    }
    return this.#next > 0;
  }
}
