/**
 * SlotWalk: visits every slot of a KeyTable once, with the contents that it had when the walk began, even if the table
 * changes meanwhile. The owner calls `beforeSlotChange` ahead of each change, which visits that slot early if it is still
 * pending. Slots are visited from the last downward, and new slots are skipped.
 */

/** An incremental iteration over a collection, which visits a few elements per step. */
export interface IncrementalWalk {
  /** Visits elements until `isFull` returns true. Returns false once the walk has finished. */
  step(isFull: () => boolean): boolean;
}

/**
 * An incremental walk over a table. The table's owner must report changes by calling `beforeSlotChange`, `onSlotRemoved` and `onSlotAdded`.
 */
export class SlotWalk implements IncrementalWalk {
  readonly #owner: { readonly size: number };
  readonly #visit: (slot: number) => void;
  /** For each slot below `#remainingSlotCount`, 1 if it should be skipped. */
  readonly #skipFlags: Uint8Array;
  /** Slots at or above this index are finished. */
  #remainingSlotCount: number;

  constructor(owner: { readonly size: number }, visit: (slot: number) => void) {
    this.#owner = owner;
    this.#visit = visit;
    this.#skipFlags = new Uint8Array(owner.size);
    this.#remainingSlotCount = owner.size;
  }

  /** Call this before changing or removing the contents of a slot. */
  beforeSlotChange(slot: number): void {
    if (slot >= this.#remainingSlotCount || this.#skipFlags[slot] === 1) return;
    this.#skipFlags[slot] = 1;
    this.#visit(slot);
  }

  /** Call this after a slot was removed and the last slot was moved into its place. */
  onSlotRemoved(slot: number, last: number): void {
    if (slot < this.#remainingSlotCount)
      this.#skipFlags[slot] = last >= this.#remainingSlotCount ? 1 : this.#skipFlags[last]!;
  }

  /** Call this after a slot was appended. */
  onSlotAdded(slot: number): void {
    if (slot < this.#remainingSlotCount) this.#skipFlags[slot] = 1;
  }

  step(isFull: () => boolean): boolean {
    if (this.#remainingSlotCount > this.#owner.size) this.#remainingSlotCount = this.#owner.size;
    while (this.#remainingSlotCount > 0 && !isFull()) {
      this.#remainingSlotCount--;
      if (this.#skipFlags[this.#remainingSlotCount] === 0) this.#visit(this.#remainingSlotCount);
    }
    return this.#remainingSlotCount > 0;
  }
}
