/**
 * A semaphore with k permits is k slots, each an ordinary mutex that needs a majority. So it is safe for any k, works
 * while a minority of instances is down, and has separate fencing tokens for each slot. (Counting holders on each
 * instance instead would need quorums larger than n·k/(k+1), which is three of three instances even for two permits.)
 *
 * All callers wait in one queue on one instance, which chooses their permits (see permit.lua and semaphore/). On a single
 * server, its offer is usually the grant. Otherwise the caller takes the offer over in another round.
 */

import { markAsBid, type NewValue } from '../core/lock-value.ts';
import { hasKeyword } from '../core/reply.ts';
import { isUnavailableVote } from '../core/vote.ts';
import { instanceTimeoutOf } from '../quorum/option.ts';
import { areClientsClosed, areClientsReconnecting } from '../quorum/quorum-context.ts';
import type { RoundRunner, RoundTerms } from '../quorum/round-runner.ts';
import { Bid, type Offer } from '../semaphore/bid.ts';
import type { LineMember } from '../semaphore/caller-line.ts';
import type { PermitQueue } from '../semaphore/permit-queue.ts';
import type { Semaphores } from '../semaphore/semaphores.ts';
import type { Caller } from '../wait/caller.ts';
import { Latch } from '../wait/latch.ts';
import { NO_TURN } from '../wait/local-queue.ts';
import { MAX_POLL_INTERVAL_MS } from '../wait/retry.ts';
import { WakeFlag, wakerOf } from '../wait/sleep.ts';
import type { LockKind } from './lock-kind.ts';

/** How many times in a row a caller asks again without a pause, even if its `waitMs` has passed. */
const MAX_IMMEDIATE_RETRIES = 8;
/** A line with more callers than this is unlikely to have been served by the time that the next bid arrives. */
const LONG_LINE = 16;

export class SemaphoreKind implements LockKind, LineMember {
  readonly channels = [];
  turn = NO_TURN;
  readonly caller: Caller;
  readonly wakeFlag = new WakeFlag();
  readonly #queue: PermitQueue;
  readonly #ticket: number;
  readonly #waits: boolean;
  readonly #isFirst = new Latch();
  readonly #offers: Offer[] = [];
  /** The reservations of disputed permits. Keeping them stops the coordinator from offering those again and again. */
  readonly #parkedOffers = new Map<number, Offer>();
  #bid: Bid | undefined;
  #won: RoundRunner | undefined;
  /** Whether the caller has made its last attempt, and didn't have to skip it. */
  #hasAsked = false;
  #immediateRetries = 0;
  #isFinished = false;

  constructor(caller: Caller, semaphores: Semaphores) {
    this.caller = caller;
    this.#queue = semaphores.queueOf(caller.resources[0]!, caller.options.permits);
    this.#ticket = semaphores.nextTicket();
    this.#waits = caller.options.waitMs > 0;
    this.#queue.addUser(this);
    if (this.#waits) this.#queue.line.add(this);
  }

  get isQueued(): boolean {
    return this.#bid?.isQueued === true;
  }

  awaitTurn(): boolean {
    this.wakeFlag.clear();
    this.#hasAsked = !this.#waits || this.#offers.length > 0 || this.#queue.line.mayAsk(this);
    return this.#hasAsked;
  }

  createRound(value: NewValue, terms: RoundTerms): RoundRunner {
    const { context, services, options } = this.caller;
    const queue = this.#queue;
    const offer = this.#offers.shift();
    const coordinator = offer?.bid.params.coordinator ?? queue.coordinator.choose();
    const slots = offer === undefined ? this.#chooseSlots() : [offer.slot];
    const others = offer === undefined ? queue.selectInstances() : context.allInstances;
    const followRequest = services.releaseFeed.followRequest(queue.inbox);
    this.#retireBid(coordinator);
    const bid: Bid = new Bid(
      context,
      {
        value: markAsBid(value),
        ttlMs: options.ttlMs,
        slots,
        coordinator,
        instancesToAsk: [...new Set([coordinator, ...others])],
        ticket: this.#ticket,
        client: queue.client,
        // Naming any value gives the permit its own fencing counter, with which busy instances agree on its token.
        previousValue: offer?.bid.params.value ?? (others.length > 1 && queue.isBusy ? value : '-'),
        waitsFor: this.#waits ? queue.chooseHandOver(coordinator) : 'nothing',
        keysOf: queue.keysOf,
        isCallFinished: () => this.#isFinished,
        onOffer: (next) => this.#onOffer(next),
        onAnswer: (answer) => {
          followRequest(answer, coordinator);
          this.#onAnswer(bid, answer, offer);
        },
      },
      terms,
    );
    this.#bid = bid;
    queue.add(bid);
    return bid.round;
  }

  async awaitRetry(): Promise<boolean> {
    const { caller } = this;
    const mayRetryAtOnce = this.#hasAsked && (await this.#mayRetryAtOnce(this.#bid!));
    caller.cancellation.throwIfCancelled();
    if (mayRetryAtOnce && this.#immediateRetries++ < MAX_IMMEDIATE_RETRIES) return true;
    if (caller.remainingWaitMs() > 0) {
      await (mayRetryAtOnce ? caller.pause({ waker: undefined }) : this.#wait());
      this.#immediateRetries = 0;
    }
    if (caller.remainingWaitMs() > 0) return true;
    return this.#immediateRetries++ < MAX_IMMEDIATE_RETRIES && this.#awaitLastOffer();
  }

  takeHandedOverLock(): RoundRunner | undefined {
    const [offer] = this.#offers;
    const won = offer?.bid.accept(offer);
    if (won !== undefined) this.#offers.shift();
    return won;
  }

  findBlocker(): Caller | undefined {
    return this.#hasAsked ? undefined : this.#queue.line.first?.caller;
  }

  /** The older callers in this process already have their permits, but may not have heard yet. They start first. */
  async accept(won: RoundRunner): Promise<RoundRunner | undefined> {
    const { caller } = this;
    const { line } = this.#queue;
    this.#won = won;
    if (!this.#waits || line.first === this || line.isThrottled) return won;
    await caller.sleep(Math.min(this.#timeoutMs, caller.remainingWaitMs()), wakerOf(this.#isFirst.whenOpen));
    if (won.ballot.elapsedMs < won.ballot.budgetMs) return won;
    won.decline();
    this.#won = undefined;
    return undefined;
  }

  onFirst(): void {
    this.#isFirst.open();
  }

  onFinished(acquired: RoundRunner | undefined): void {
    this.#isFinished = true;
    this.#offers.push(...this.#parkedOffers.values());
    this.#retireBid();
    if (acquired === undefined) this.#won?.decline();
    if (this.#waits) this.#queue.line.remove(this, acquired !== undefined);
    const leave = () => this.#queue.removeUser(this, acquired?.claim.slot);
    if (acquired === undefined) leave();
    else {
      this.#queue.grantBudget.onAcquired();
      this.turn = { ...NO_TURN, leave };
    }
  }

  /** The longest wait for an answer or a message that should be on its way. */
  get #timeoutMs(): number {
    return instanceTimeoutOf(this.caller.context.settings, this.caller.options.ttlMs);
  }

  #chooseSlots(): readonly number[] {
    const { slots, line } = this.#queue;
    const last = this.#bid?.vote?.kind === 'granted' ? this.#bid.params.slots[0] : undefined;
    if (last !== undefined && !slots.isDisputed(last)) return [last];
    const isBehindMany = line.first?.isQueued === true && line.length > LONG_LINE;
    return slots.choose(this.isQueued || (this.#waits && isBehindMany));
  }

  /** @param takenOver the offer that the bid has claimed */
  #onAnswer(bid: Bid, answer: unknown, takenOver: Offer | undefined): void {
    const { vote, params } = bid;
    const words = hasKeyword(answer, 'held') ? answer : undefined;
    if (takenOver === undefined) this.#queue.slots.onAnswer(words?.includes('offer') === false);
    else if (vote?.kind !== 'granted') this.#decline(takenOver);
    if (vote !== undefined && isUnavailableVote(vote))
      this.#queue.onInstanceFailed(params.coordinator, vote.kind === 'quarantined' ? vote.leftMs : 0);
    else if (bid.isQueued && !this.#isFinished)
      this.#queue.onQueued(
        words?.includes('first') === true && params.slots.length < this.caller.options.permits,
      );
  }

  #onOffer(offer: Offer): void {
    if (this.#isFinished) this.#decline(offer);
    else if (offer.token === 0 && this.#queue.slots.isDisputed(offer.slot))
      this.#parkedOffers.set(offer.slot, offer);
    else this.#offers.push(offer);
    this.wakeFlag.set();
  }

  #decline({ bid, slot }: Offer): void {
    const used = this.#won?.claim;
    if (used?.value !== bid.params.value || used.slot !== slot) bid.decline(slot);
  }

  /** @param nextCoordinator the instance on which the next bid replaces this one in the queue */
  #retireBid(nextCoordinator?: number): void {
    if (this.#bid === undefined) return;
    if (this.#bid.params.coordinator !== nextCoordinator) this.#bid.leaveQueue();
    for (const offer of this.#offers.splice(0)) this.#decline(offer);
    this.#queue.retire(this.#bid);
  }

  /** Whether a refused bid has shown how to get a permit without waiting for a release. */
  async #mayRetryAtOnce(bid: Bid): Promise<boolean> {
    const { caller } = this;
    const { coordinator, slots } = bid.params;
    if (caller.describeOutage() !== undefined || caller.unavailableReason === 'too-late') return false;
    // The other instances may have decided the round.
    if (bid.vote === undefined) await caller.sleep(this.#timeoutMs, wakerOf(bid.answered.whenOpen));
    if (bid.vote === undefined) this.#queue.onInstanceFailed(coordinator);
    if (this.#offers.length > 0 || this.#queue.coordinator.choose() !== coordinator) return true;
    if (bid.vote?.kind === 'granted') return this.#queue.slots.onDisputed(slots[0]!).then(() => true);
    return !bid.isQueued && slots.length < caller.options.permits && this.#queue.sweep();
  }

  async #wait(): Promise<void> {
    const { caller, wakeFlag } = this;
    if (this.#hasAsked && !this.isQueued) {
      this.#queue.line.setWindow(1);
      return areClientsReconnecting(caller.context)
        ? caller.awaitReconnect()
        : caller.pause({ waker: wakeFlag });
    }
    // The callers renew their places at the same moment, so that their requests are batched.
    const phaseMs =
      (caller.context.settings.world.monotonicMs() + MAX_POLL_INTERVAL_MS / 2) % MAX_POLL_INTERVAL_MS;
    await caller.sleep(Math.min(1.5 * MAX_POLL_INTERVAL_MS - phaseMs, caller.remainingWaitMs()), wakeFlag);
  }

  /**
   * Leaves the queue, and resolves to true if a permit was already on its way. Under overload, the first waiter is always
   * about to give up, so permits that were sent back would never be used.
   */
  async #awaitLastOffer(): Promise<boolean> {
    if (this.#offers.length === 0 && this.isQueued && !areClientsClosed(this.caller.context)) {
      this.wakeFlag.clear();
      this.#bid?.leaveQueue(this.wakeFlag.set);
      await this.caller.sleep(this.#timeoutMs, this.wakeFlag);
    }
    return this.#offers.length > 0;
  }
}
