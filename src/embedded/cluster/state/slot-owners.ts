/**
 * Maps each slot to its master, stored as a 16-bit member number per slot. Every node has its own copy, so this keeps
 * large clusters quick to start, and a failover only changes one entry in the member table.
 */
import { SLOT_COUNT } from '../../../base/cluster/hash-slot.ts';
import type { Member } from './member.ts';

/** The member number of an unassigned slot. */
const UNASSIGNED = 0;

export class SlotOwners {
  #memberNumberBySlot = new Uint16Array(SLOT_COUNT);
  /** Members by their number; undefined where a number is free. */
  #membersByNumber: (Member | undefined)[] = [undefined];

  ownerOf(slot: number): Member | undefined {
    return this.#membersByNumber[this.#memberNumberBySlot[slot]!];
  }

  set(slot: number, owner: Member | undefined): void {
    this.#memberNumberBySlot[slot] = owner === undefined ? UNASSIGNED : this.#numberOf(owner);
  }

  /** Gives all slots of one member to another, which has none. */
  transferSlots(from: Member, to: Member): void {
    this.#releaseNumber(to);
    this.#membersByNumber[this.#numberOf(from)] = to;
  }

  /** Unassigns all slots of a member. */
  unassignSlotsOf(member: Member): void {
    const number = this.#membersByNumber.indexOf(member);
    if (number === -1) return;
    for (let slot = 0; slot < SLOT_COUNT; slot++)
      if (this.#memberNumberBySlot[slot] === number) this.#memberNumberBySlot[slot] = UNASSIGNED;
    this.#releaseNumber(member);
  }

  /** Copies another node's view. `members[i]` is this view's object for the same node as `others[i]`. */
  copyFrom(other: SlotOwners, others: readonly Member[], members: readonly Member[]): void {
    this.#memberNumberBySlot = other.#memberNumberBySlot.slice();
    this.#membersByNumber = other.#membersByNumber.map((member) => member && members[others.indexOf(member)]);
  }

  #numberOf(member: Member): number {
    const known = this.#membersByNumber.indexOf(member);
    if (known !== -1) return known;
    const free = this.#membersByNumber.indexOf(undefined, UNASSIGNED + 1);
    const number = free === -1 ? this.#membersByNumber.length : free;
    this.#membersByNumber[number] = member;
    return number;
  }

  #releaseNumber(member: Member): void {
    const number = this.#membersByNumber.indexOf(member);
    if (number !== -1) this.#membersByNumber[number] = undefined;
  }
}
