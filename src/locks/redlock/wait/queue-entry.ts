/**
 * A caller's place in a lock's queue in Redis (see wait.lua). When the lock is released, each instance grants it
 * directly to the first waiter and notifies only that waiter (see part/hand-over.lua). This takes two network hops
 * instead of four.
 *
 * The caller treats these hand-over messages as votes on its last request (see `Ballot.acceptHandOver`). If they aren't enough,
 * for example because a message was lost or instances chose different waiters, the caller sends a new request with a new
 * lock value. That request takes over any grants that were made to the previous value.
 *
 * The permits of a semaphore share one queue, so an instance may offer the caller another permit than the one it asked
 * for. That is no vote: the next request asks for that permit, and takes the offer over. All other offers are released,
 * which passes them to the next waiter.
 */
import type { Timer } from '../../../base/world.ts';
import type { ResourceKeys } from '../core/key.ts';
import type { NewValue } from '../core/lock-value.ts';
import {
  type Claim,
  leaveQueueRequest,
  type QueuePosition,
  releaseRequest,
  waitRequest,
} from '../core/request.ts';
import { type HandOver, parseHandOver } from '../core/vote.ts';
import type { QuorumContext } from '../quorum/quorum-context.ts';
import { type RoundParams, RoundRunner } from '../quorum/round-runner.ts';
import type { ReleaseFeed } from './release-feed.ts';

/**
 * How long the caller waits, after the first instance has handed the lock over to it, for the same message from the
 * other instances. After that, it sends a new request.
 */
const HAND_OVER_QUORUM_TIMEOUT_MS = 20;

/**
 * How long a queued caller waits when an instance tells it to retry later. The delay lets waiters that can't join the
 * queue, such as readers, go first.
 */
const YIELD_DELAY_MS = 5;

/** Returns a client's *inbox*: the channel on which instances send it messages about one lock. */
export function inboxChannelOf({ channel }: ResourceKeys, client: string): string {
  return `${channel}:to:${client}`;
}

export interface QueueEntryParams {
  /** The keys of the mutex, or of each permit. */
  readonly keys: readonly ResourceKeys[];
  readonly clientId: string;
  readonly releaseFeed: ReleaseFeed;
  /** The caller's rank in the queue. By default, it is the time at which the caller joins. */
  readonly ticket: number | undefined;
  readonly ttlMs: number;
  /** Wakes the waiting caller, so that it takes the lock or asks again. */
  readonly wake: () => void;
  /** Releases a grant that no caller is waiting for. */
  readonly onOrphanedGrant: (keys: ResourceKeys, message: string, instance: number) => void;
}

export class QueueEntry {
  readonly #context: QuorumContext;
  readonly #params: QueueEntryParams;
  readonly #ticket: number;
  /** The grants for the last request, by instance. */
  readonly #grants = new Map<number, HandOver>();
  /** The permit that each instance has granted to the last request, or reserved for it. */
  readonly #offeredSlots = new Map<number, number>();
  /** Whether an instance may have offered a permit without the caller hearing of it. */
  #mayHaveMissedOffer = false;
  #lastRound: RoundRunner | undefined;
  /** The instances to which the last request was sent at once. */
  #askedInstances: readonly number[] = [];
  #previousLockValue = '-';
  #timer: Timer | undefined;

  constructor(context: QuorumContext, params: QueueEntryParams) {
    this.#context = context;
    this.#params = params;
    this.#ticket = params.ticket ?? context.settings.world.nowMicros();
  }

  /**
   * Creates a round whose request takes or renews the caller's place in the queue. The instances that it asks
   * include all those where the previous request is queued.
   * @param wantedSlot the permit to ask for unless another one is on offer; undefined for a mutex
   */
  createRound(
    value: NewValue,
    terms: Omit<RoundParams, 'request' | 'instancesToAsk'>,
    wantedSlot?: number,
  ): RoundRunner {
    const { instanceSelector, tokenHints } = this.#context;
    const { keys, ttlMs, clientId, releaseFeed } = this.#params;
    const slot = wantedSlot === undefined ? undefined : (this.#mostOfferedSlot() ?? wantedSlot);
    const instancesToAsk = [
      ...new Set([
        ...instanceSelector.selectForQueue(keys[0]!.lock),
        ...this.#queuedInstances(),
        ...this.#offeredSlots.keys(),
      ]),
    ];
    this.#releasePreviousValue();
    this.#declineOffers(slot);
    this.#previousLockValue = this.#lastRound?.claim.value ?? '-';
    this.#forgetGrants();
    const hint = tokenHints.highest;
    const claim = { resources: [keys[slot ?? 0]!], value, ...(slot !== undefined && { slot }) };
    const request = waitRequest(claim, ttlMs, hint, this.#position());
    this.#askedInstances = instancesToAsk;
    const onAnswer = releaseFeed.followRequest(inboxChannelOf(claim.resources[0]!, clientId));
    this.#lastRound = new RoundRunner(this.#context, { ...terms, request, instancesToAsk, onAnswer });
    return this.#lastRound;
  }

  /** Handles a message in the client's inbox. @param slot the permit whose inbox it is, or 0 for a mutex */
  onMessage(message: string, instance: number, slot: number): void {
    const { keys, wake, onOrphanedGrant } = this.#params;
    const claim = this.#lastRound?.claim;
    const handOver = parseHandOver(message);
    const isRequested = slot === (claim?.slot ?? 0);
    if (message === 'later') this.#timer ??= this.#context.settings.world.setTimer(wake, YIELD_DELAY_MS);
    else if (handOver === undefined) {
      if (claim?.slot === undefined) wake();
      else this.#addOffer(instance, slot);
      // The message doesn't say which request the permit is reserved for. Nobody would take it over from the previous one.
      if (!isRequested && this.#previousLockValue !== '-')
        this.#release({ resources: [keys[slot]!], value: this.#previousLockValue }, instance);
    } else if (handOver.value === claim?.value) {
      this.#context.tokenHints.recordToken(handOver.token);
      if (isRequested) this.#grants.set(instance, handOver);
      this.#addOffer(instance, slot);
    } else if (
      !isRequested ||
      handOver.value !== this.#previousLockValue ||
      !this.#askedInstances.includes(instance)
    )
      onOrphanedGrant(keys[slot]!, message, instance);
  }

  onMissedMessages(): void {
    this.#mayHaveMissedOffer = true;
  }

  /**
   * Returns a successful voting round if the hand-over messages received so far are enough to hold the lock. Otherwise
   * returns undefined.
   */
  takeHandedOverLock(): RoundRunner | undefined {
    const won = this.#grants.size > 0 ? this.#lastRound?.acceptHandOver(this.#grants) : undefined;
    if (won === undefined) return undefined;
    this.#declineOffers(won.claim.slot);
    this.#lastRound = won;
    this.#forgetGrants();
    return won;
  }

  /**
   * Removes the caller from the queue on each instance. If the caller didn't get the lock, this also releases any
   * grants that single instances made to it while it waited.
   */
  leave(isAcquired: boolean): void {
    const runner = this.#lastRound;
    if (runner === undefined) {
      this.#forgetGrants();
      return;
    }
    const instances = new Set([...this.#queuedInstances(), ...(isAcquired ? [] : this.#offeredSlots.keys())]);
    // The subscriptions are about to close, so nobody would hear of an offer that is on its way.
    this.#mayHaveMissedOffer ||= this.#context.cancellations.isClosed;
    this.#releasePreviousValue();
    for (const instance of instances) {
      this.#context.batchers[instance]?.send(leaveQueueRequest(runner.claim, this.#position()), () => {});
      if (!isAcquired) this.#release(runner.claim, instance);
    }
    this.#declineOffers(runner.claim.slot);
    this.#forgetGrants();
  }

  /** Releases every permit that may be on its way to a caller that has left without one. */
  declineUnheardOffers(): void {
    const claim = this.#lastRound?.claim;
    if (claim === undefined) return;
    for (const value of [claim.value, this.#previousLockValue].filter((each) => each !== '-'))
      for (const instance of this.#askedInstances)
        for (const keys of this.#params.keys) this.#release({ resources: [keys], value }, instance);
  }

  /** Releases the permits, other than `keptSlot`, that instances have given to the last request or may have. */
  #declineOffers(keptSlot: number | undefined): void {
    const claim = this.#lastRound?.claim;
    if (claim?.slot === undefined) return;
    const decline = (instance: number, slot: number) => {
      if (slot !== keptSlot)
        this.#release({ resources: [this.#params.keys[slot]!], value: claim.value }, instance);
    };
    for (const [instance, slot] of this.#offeredSlots) decline(instance, slot);
    if (!this.#mayHaveMissedOffer) return;
    this.#mayHaveMissedOffer = false;
    for (const instance of this.#queuedInstances())
      if (!this.#offeredSlots.has(instance))
        for (const slot of this.#params.keys.keys()) decline(instance, slot);
  }

  #release(claim: Claim, instance: number): void {
    this.#context.batchers[instance]?.send(releaseRequest(claim, 'waiters', this.#params.ttlMs), () => {});
  }

  /**
   * Releases the lock value of the previous request. This is only needed on instances that may have missed the latest
   * request, because they may still hold a grant for the previous value.
   */
  #releasePreviousValue(): void {
    const runner = this.#lastRound;
    if (runner === undefined || this.#previousLockValue === '-' || (runner.isWon && !runner.mayGrantLate))
      return;
    const { verdicts, askedInstances, claim } = runner;
    const request = releaseRequest(
      { ...claim, value: this.#previousLockValue },
      'nobody',
      this.#params.ttlMs,
    );
    for (const instance of askedInstances)
      if (!['held', 'granted'].includes(verdicts[instance]?.kind ?? ''))
        this.#context.batchers[instance]?.send(request, () => {});
  }

  #addOffer(instance: number, slot: number): void {
    const { quorum, settings } = this.#context;
    const { wake } = this.#params;
    this.#offeredSlots.set(instance, slot);
    if (this.#offeredSlots.size >= quorum.votes) wake();
    else this.#timer ??= settings.world.setTimer(wake, HAND_OVER_QUORUM_TIMEOUT_MS);
  }

  #mostOfferedSlot(): number | undefined {
    const slots = [...this.#offeredSlots.values()];
    const countOf = (slot: number) => slots.filter((other) => other === slot).length;
    return slots.toSorted((a, b) => countOf(b) - countOf(a))[0];
  }

  #forgetGrants(): void {
    this.#grants.clear();
    this.#offeredSlots.clear();
    this.#timer?.cancel();
    this.#timer = undefined;
  }

  /** The instances that may have the last request in their queue. */
  #queuedInstances(): readonly number[] {
    const runner = this.#lastRound;
    if (runner === undefined || (runner.isWon && !runner.mayGrantLate)) return [];
    const { verdicts, askedInstances } = runner;
    return askedInstances.filter((instance) =>
      ['held', 'unanswered'].includes(verdicts[instance]?.kind ?? ''),
    );
  }

  #position(): QueuePosition {
    return { ticket: this.#ticket, client: this.#params.clientId, previousValue: this.#previousLockValue };
  }
}
