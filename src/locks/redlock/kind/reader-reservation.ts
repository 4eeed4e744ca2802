/**
 * Keeps a reader from starving. Readers race the writers for a released lock, and one that is further from Redis would lose every
 * race. So after a few, it also joins the writers' queue, as a caller that reserves (see wait.lua).
 */
import type { Verdict } from '../error.ts';
import type { GrantOwner } from '../instance/request-batcher.ts';
import { type NewValue, toReservationValue } from '../message/lock-value.ts';
import type { NewClaim, Request } from '../message/request.ts';
import { type ReleaseAudience, releaseRequest } from '../script/release.ts';
import { leaveQueueRequest, reservingPosition, waitRequest } from '../script/wait.ts';
import { flushRequests } from '../voting/quorum-context.ts';
import type { Caller } from '../wait/caller.ts';
import { passOn } from '../wait/queue-entry.ts';

/** The first two refusals come before the reader's first wait. */
const REFUSALS_BEFORE_RESERVING = 3;
/** The request for a reservation takes the lock if it is free, for as long as a reservation would last. */
const RESERVATION_TTL_MS = 1_000;

export class ReaderReservation {
  readonly #caller: Caller;
  readonly #ticket: number;
  #refusalCount = 0;
  /** Set once the reader has joined the queue, on the instances where the writers wait. */
  #queued: { readonly claim: NewClaim; readonly instances: readonly number[] } | undefined;

  constructor(caller: Caller) {
    this.#caller = caller;
    this.#ticket = caller.context.settings.world.nowMicros();
  }

  recordRefusal(verdicts: readonly Verdict[]): void {
    if (verdicts.some(({ kind }) => kind === 'held')) this.#refusalCount++;
  }

  /** Joins the queue, or renews the reader's place there, if it has lost enough races. */
  queueIfStarving(value: NewValue): void {
    const { keys, context } = this.#caller;
    if (this.#refusalCount < REFUSALS_BEFORE_RESERVING || keys.length > 1) return;
    this.leaveQueue();
    const claim = { resources: keys, value: toReservationValue(value) };
    this.#queued = { claim, instances: context.instanceSelector.selectForQueue(keys[0]!.lock) };
    const place = reservingPosition(this.#ticket, claim.value);
    // The lock may be free although the reader is refused, because a writer is waiting. That writer must then get it.
    this.#send((own) => waitRequest(own, RESERVATION_TTL_MS, context.tokenHints.highest, place), {
      onPossibleGrant: (instance) => passOn(context.batchers[instance], claim, RESERVATION_TTL_MS),
    });
    flushRequests(context);
  }

  leaveQueue(): void {
    this.#send((claim) => leaveQueueRequest(claim, reservingPosition(this.#ticket, claim.value)));
  }

  /** Frees the lock if the reader's turn has come, and it is reserved. */
  release(audience: ReleaseAudience): void {
    this.#send((claim) => releaseRequest(claim, audience, RESERVATION_TTL_MS));
  }

  #send(createRequest: (claim: NewClaim) => Request, owner?: GrantOwner): void {
    if (this.#queued === undefined) return;
    const request = createRequest(this.#queued.claim);
    for (const instance of this.#queued.instances)
      this.#caller.context.batchers[instance]?.send(request, () => {}, owner);
  }
}
