/** A set of hash slots, stored as a 2,048-byte bitmap. Slot 0 is the lowest bit of the first byte. */
import { SLOT_COUNT } from '../../../base/cluster/hash-slot.ts';

const BITS_PER_BYTE = 8;

/** An immutable slot bitmap, as sent to other nodes. */
export type SlotClaim = Readonly<Uint8Array>;

export class SlotSet {
  #bits = new Uint8Array(SLOT_COUNT / BITS_PER_BYTE);
  /** Copy-on-write flag: the bitmap has been shared, so the next change must copy it first. */
  #isShared = false;
  #size = 0;

  get size(): number {
    return this.#size;
  }

  has(slot: number): boolean {
    return isClaimed(this.#bits, slot);
  }

  /** Replaces the contents with those of another set. */
  copyFrom(other: SlotSet): void {
    this.#bits = other.toClaim() as Uint8Array<ArrayBuffer>;
    this.#isShared = true;
    this.#size = other.size;
  }

  add(slot: number): void {
    if (!this.has(slot)) this.#toggleSlot(slot, 1);
  }

  delete(slot: number): void {
    if (this.has(slot)) this.#toggleSlot(slot, -1);
  }

  /** Returns an immutable snapshot of the bitmap. */
  toClaim(): SlotClaim {
    this.#isShared = true;
    return this.#bits;
  }

  /** Whether a claim contains exactly these slots. */
  equals(claim: SlotClaim): boolean {
    return claim === this.#bits || Buffer.compare(claim as Uint8Array, this.#bits) === 0;
  }

  #toggleSlot(slot: number, change: 1 | -1): void {
    if (this.#isShared) this.#bits = this.#bits.slice();
    this.#isShared = false;
    const index = slot >> 3;
    this.#bits[index] = this.#bits[index]! ^ (1 << (slot & 7));
    this.#size += change;
  }
}

export function isClaimed(claim: SlotClaim, slot: number): boolean {
  return (claim[slot >> 3]! & (1 << (slot & 7))) !== 0;
}

/** The slots of a claim, in order. */
export function* claimedSlots(claim: SlotClaim): Iterable<number> {
  for (let index = 0; index < claim.length; index++) {
    const byte = claim[index]!;
    if (byte === 0) continue;
    for (let bit = 0; bit < BITS_PER_BYTE; bit++)
      if ((byte & (1 << bit)) !== 0) yield index * BITS_PER_BYTE + bit;
  }
}
