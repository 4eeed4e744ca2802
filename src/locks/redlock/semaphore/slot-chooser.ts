/** Chooses the permits that a bid names. A poor choice only costs round trips. */
import type { World } from '../../../base/world.ts';
import { allPermitKeysOf } from '../core/key.ts';
import { isQuorum } from '../core/quorum.ts';
import { parseRemainingTtls } from '../core/reply.ts';
import { remainingTtlRequest } from '../core/request.ts';
import { askAll } from '../quorum/ask-all.ts';
import type { QuorumContext } from '../quorum/quorum-context.ts';

/** A script may only use the keys that it is given, so a bid names this many permits. A sweep finds any other free one. */
const PERMITS_PER_BID = 16;
/** A dispute is forgotten before the reservation that a caller keeps because of it expires. */
const DISPUTE_MS = 900;

interface Dispute {
  readonly untilMs: number;
  readonly isRepeated: boolean;
}

export class SlotChooser {
  /** Whether the coordinator had no permit for the last bid. */
  isSaturated = false;
  readonly #context: QuorumContext;
  readonly #resource: string;
  readonly #permits: number;
  readonly #world: World;
  /** The permits that this process has released or the last sweep has found free, and that no bid has claimed since. */
  #free: number[] = [];
  #next: number;
  readonly #disputes = new Map<number, Dispute>();
  #comparing: Promise<void> | undefined;

  constructor(context: QuorumContext, resource: string, permits: number) {
    const { world } = context.settings;
    this.#context = context;
    this.#resource = resource;
    this.#permits = permits;
    this.#world = world;
    this.#next = Math.floor(world.random() * permits);
  }

  /**
   * Returns the permit to claim, and its alternatives. Unless one is known to be free, consecutive bids claim consecutive
   * permits. The alternatives are spread evenly in the other direction, so that they rarely take what the next bids claim.
   * @param expectsToQueue whether no permit is likely to be free, so that alternatives would only cost time
   */
  choose(expectsToQueue: boolean): readonly number[] {
    const permits = this.#permits;
    const count = expectsToQueue ? 1 : Math.min(permits, PERMITS_PER_BID);
    const slots = new Set(this.#free.splice(Math.floor(this.#world.random() * this.#free.length), 1));
    const first = this.#next++;
    for (let i = 0; slots.size < count; i++)
      slots.add((first + permits - Math.floor((i * permits) / count)) % permits);
    const undisputed = [...slots].filter((slot) => !this.isDisputed(slot));
    return undisputed.length > 0 ? undisputed : [...slots];
  }

  /**
   * Called when the coordinator has granted a permit, but no quorum. Usually its release just hasn't reached the others yet.
   * If it happens again, the coordinator has missed a grant, and probably more, so all instances are compared.
   */
  async onDisputed(slot: number): Promise<void> {
    const isRepeated = this.#findDispute(slot) !== undefined;
    this.#disputes.set(slot, { untilMs: this.#world.monotonicMs() + DISPUTE_MS, isRepeated });
    if (!isRepeated) return;
    this.#comparing ??= this.#compareInstances();
    await this.#comparing;
  }

  isDisputed(slot: number): boolean {
    return this.#findDispute(slot)?.isRepeated === true;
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
    this.#free = free.filter((slot) => !this.isDisputed(slot));
  }

  async #compareInstances(): Promise<void> {
    const { settings, quorum } = this.#context;
    const permits = allPermitKeysOf(settings.prefix, this.#resource, this.#permits);
    const request = remainingTtlRequest(permits);
    const ttls = await askAll(this.#context, {
      request,
      ttlMs: settings.ttlMs,
      parse: parseRemainingTtls,
      isEnough: () => false,
    });
    this.#comparing = undefined;
    this.#free = [...permits.keys()].filter((slot) =>
      isQuorum(quorum, ttls.filter((each) => each[slot] === 0).length),
    );
  }

  #findDispute(slot: number): Dispute | undefined {
    const dispute = this.#disputes.get(slot);
    return dispute !== undefined && dispute.untilMs > this.#world.monotonicMs() ? dispute : undefined;
  }
}
