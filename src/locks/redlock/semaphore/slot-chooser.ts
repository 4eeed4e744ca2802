/** Chooses the permits that a bid names. A poor choice only costs round trips. */
import type { World } from '../../../base/world.ts';

/** A script may only use the keys that it is given, so a bid names this many permits. A sweep finds any other free one. */
const PERMITS_PER_BID = 16;
/** A dispute is forgotten before the reservation that a caller keeps because of it expires. */
const DISPUTE_MS = 900;

export class SlotChooser {
  /** Whether the coordinator had no permit for the last bid. */
  isSaturated = false;
  readonly #permits: number;
  readonly #world: World;
  /** The permits that this process has released or the last sweep has found free, and that no bid has claimed since. */
  #free: number[] = [];
  #next: number;
  readonly #disputes = new Map<number, { readonly untilMs: number; readonly isRepeated: boolean }>();

  constructor(permits: number, world: World) {
    this.#permits = permits;
    this.#world = world;
    this.#next = Math.floor(world.random() * permits);
  }

  /**
   * Returns the permit to claim, and its alternatives. Unless one is known to be free, consecutive bids claim consecutive
   * permits. The alternatives are spread evenly in the other direction, so that they rarely take what the next bids claim.
   * @param isRenewal whether the bid only renews a place in the queue, and so needs no alternatives
   */
  choose(isRenewal: boolean): readonly number[] {
    const permits = this.#permits;
    const count = isRenewal ? 1 : Math.min(permits, PERMITS_PER_BID);
    const slots = new Set(this.#free.splice(Math.floor(this.#world.random() * this.#free.length), 1));
    const first = this.#next++;
    for (let i = 0; slots.size < count; i++)
      slots.add((first + permits - Math.floor((i * permits) / count)) % permits);
    const undisputed = [...slots].filter((slot) => !this.isDisputed(slot));
    return undisputed.length > 0 ? undisputed : [...slots];
  }

  /**
   * Records that the coordinator has granted a permit, but no quorum. Returns true if it is worth another try: usually, its
   * release just hasn't reached the others yet. If it happens again, the coordinator has missed a grant.
   */
  onDisputed(slot: number): boolean {
    const nowMs = this.#world.monotonicMs();
    const isRepeated = (this.#disputes.get(slot)?.untilMs ?? nowMs) > nowMs;
    this.#disputes.set(slot, { untilMs: nowMs + DISPUTE_MS, isRepeated });
    return !isRepeated;
  }

  isDisputed(slot: number): boolean {
    const dispute = this.#disputes.get(slot);
    return dispute?.isRepeated === true && dispute.untilMs > this.#world.monotonicMs();
  }

  onAnswer(isSaturated: boolean): void {
    this.isSaturated = isSaturated;
    if (isSaturated) this.#free = [];
  }

  onReleased(slot: number): void {
    this.#disputes.delete(slot);
    if (!this.#free.includes(slot)) this.#free.push(slot);
  }

  onSwept(free: readonly number[]): void {
    this.#free = [...free];
  }
}
