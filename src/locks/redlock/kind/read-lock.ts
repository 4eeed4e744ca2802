/**
 * The reader's side of a read/write lock. A waiting reader is woken by a release, and races the writers for the lock.
 *
 * The readers in one process ask together, and only take turns after a refusal.
 *
 * A reader that is further from Redis would lose every race. So after a few, it also joins the writers' queue, as a caller
 * that reserves (see wait.lua). When its turn comes, it gives the reservation up right before it asks for the read lock.
 */

import type { NewValue } from '../core/lock-value.ts';
import {
  acquireOrReserveRequest,
  type Request,
  readLockRequest,
  releaseRequest,
  stopReservingRequest,
} from '../core/request.ts';
import { parseVote } from '../core/vote.ts';
import type { Verdict } from '../error.ts';
import type { AnswerListener } from '../instance/request-batcher.ts';
import { flushRequests } from '../voting/quorum-context.ts';
import type { Caller } from '../wait/caller.ts';
import { CallerGroup, type GroupMember } from '../wait/caller-group.ts';
import type { LocalQueue } from '../wait/local-queue.ts';
import { passOn } from '../wait/pass-on.ts';
import type { RoundRequest } from './exclusive.ts';
import { GroupKind } from './group.ts';

/** The first two refusals come before the reader's first wait. */
const REFUSALS_BEFORE_RESERVING = 3;
/** The request for a reservation takes the lock if it is free, for as long as a reservation would last. */
const RESERVATION_TTL_MS = 1_000;
/** After a refusal, each grant lets this many more readers ask. If all did, a busy writer would refuse them again and again. */
const READERS_PER_GRANT = 16;

/** How many more readers of a group may ask without waiting for their turn. */
class ReaderAllowance {
  count = Number.POSITIVE_INFINITY;

  trySpend(): boolean {
    if (this.count === 0) return false;
    this.count--;
    return true;
  }
}

export class ReadLockKind extends GroupKind {
  readonly #ticket: number;
  #allowance = new ReaderAllowance();
  #refusalCount = 0;
  #lastValue = '';
  #reservation: NewValue | undefined;
  /** The instances that have the reservation. They are those on which the writers queue. */
  #instances: readonly number[] = [];

  constructor(caller: Caller) {
    super(caller);
    this.#ticket = caller.context.settings.world.nowMicros();
  }

  protected joinGroup(queue: LocalQueue): GroupMember {
    const open = CallerGroup.findOpen(queue, this.localQueueNames);
    if (open?.state instanceof ReaderAllowance) this.#allowance = open.state;
    const allowance = this.#allowance;
    const group = open?.state === allowance ? open : new CallerGroup(queue, this.localQueueNames, allowance);
    return group.join((isLeader) => allowance.trySpend() || isLeader);
  }

  protected override buildRequest(value: NewValue): RoundRequest {
    const { keys, options } = this.caller;
    this.#lastValue = value;
    if (this.#reservation !== undefined)
      this.#send(releaseRequest({ resources: keys, value: this.#reservation }, 'nobody', RESERVATION_TTL_MS));
    return {
      request: readLockRequest(
        { resources: keys, value, mode: 'shared' },
        options.ttlMs,
        this.context.tokenHints.highest,
      ),
    };
  }

  /** Doesn't wait for the refusal, because a distant reader would then be out of the queue for most of the time. */
  afterRequest(): void {
    const { keys } = this.caller;
    if (!this.waiter.isSubscribedToReleases) return;
    if (this.#refusalCount < REFUSALS_BEFORE_RESERVING || keys.length > 1) return;
    this.#leaveQueue();
    const reservation = `r${this.#lastValue}` as NewValue;
    this.#reservation = reservation;
    this.#instances = this.context.instanceSelector.selectForQueue(keys[0]!.lock);
    const place = { ticket: this.#ticket, reservation };
    const claim = { resources: keys, value: reservation };
    // The lock may be free although the reader is refused, because a writer is waiting. That writer must then get it.
    const request = acquireOrReserveRequest(
      claim,
      RESERVATION_TTL_MS,
      this.context.tokenHints.highest,
      place,
    );
    this.#send(request, (answer, instance) => {
      if (parseVote(answer).kind === 'granted')
        passOn(this.context.batchers[instance], claim, RESERVATION_TTL_MS);
    });
    flushRequests(this.context);
  }

  override onRefused(verdicts: readonly Verdict[]): void {
    if (verdicts.some(({ kind }) => kind === 'held')) this.#refusalCount++;
    this.#allowance.count = 0;
  }

  protected override cleanUp(isAcquired: boolean): void {
    if (isAcquired) this.#allowance.count += READERS_PER_GRANT;
    if (this.#reservation === undefined) return;
    this.#leaveQueue();
    this.#send(
      releaseRequest(
        { resources: this.caller.keys, value: this.#reservation },
        'waiters',
        RESERVATION_TTL_MS,
      ),
    );
  }

  #leaveQueue(): void {
    if (this.#reservation !== undefined)
      this.#send(
        stopReservingRequest({ resources: this.caller.keys, value: this.#reservation }, this.#ticket),
      );
  }

  #send(request: Request, listener: AnswerListener = () => {}): void {
    for (const instance of this.#instances) this.context.batchers[instance]?.send(request, listener);
  }
}
