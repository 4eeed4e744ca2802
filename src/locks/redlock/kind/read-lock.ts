/**
 * The reader's side of a read/write lock. A waiting reader is woken by a release, and races the writers for the lock.
 *
 * The readers in one process ask together, and only take turns after a refusal.
 *
 * A reader that is further from Redis would lose every race. So after a few, it also joins the writers' queue, as a caller
 * that reserves (see wait.lua). When its turn comes, it gives the reservation up right before it asks for the read lock.
 */

import type { Verdict } from '../error.ts';
import type { GrantOwner } from '../instance/request-batcher.ts';
import { type NewValue, toReservationValue } from '../message/lock-value.ts';
import type { Claim, Request } from '../message/request.ts';
import { type ReleaseAudience, releaseRequest } from '../script/release.ts';
import { readLockRequest } from '../script/share.ts';
import { leaveQueueRequest, reservingPosition, waitRequest } from '../script/wait.ts';
import { flushRequests } from '../voting/quorum-context.ts';
import type { Caller } from '../wait/caller.ts';
import type { CallerGroup, GroupMember } from '../wait/caller-group.ts';
import { passOn } from '../wait/pass-on.ts';
import type { RoundRequest } from './exclusive.ts';
import { GroupKind } from './group.ts';
import type { SharedStates } from './shared-state.ts';

/** The first two refusals come before the reader's first wait. */
const REFUSALS_BEFORE_RESERVING = 3;
/** The request for a reservation takes the lock if it is free, for as long as a reservation would last. */
const RESERVATION_TTL_MS = 1_000;
/** After a refusal, each grant lets this many more readers ask. If all did, a busy writer would refuse them again and again. */
const READERS_PER_GRANT = 16;

/** How many more readers of a group may ask without waiting for their turn. */
export class ReaderAllowance {
  /** Unlimited until the first refusal. */
  #count: number | 'unlimited' = 'unlimited';

  trySpend(): boolean {
    if (this.#count === 0) return false;
    if (this.#count !== 'unlimited') this.#count--;
    return true;
  }

  recordRefusal(): void {
    this.#count = 0;
  }

  recordGrant(): void {
    if (this.#count !== 'unlimited') this.#count += READERS_PER_GRANT;
  }
}

/** A reader that has joined the writers' queue, on the instances where they wait. */
interface Reserving {
  readonly kind: 'reserving';
  readonly claim: Claim;
  readonly instances: readonly number[];
}

export class ReadLockKind extends GroupKind {
  readonly #ticket: number;
  readonly #allowance: ReaderAllowance;
  #refusalCount = 0;
  #phase: { readonly kind: 'racing' } | Reserving = { kind: 'racing' };

  constructor(caller: Caller, allowances: SharedStates<ReaderAllowance>) {
    const share = allowances.enter(caller, caller.resources);
    super(caller, share);
    this.#allowance = share.state;
    this.#ticket = caller.context.settings.world.nowMicros();
  }

  protected joinGroup(group: CallerGroup): GroupMember {
    return group.join((isLeader) => this.#allowance.trySpend() || isLeader);
  }

  protected override buildRequest(value: NewValue): RoundRequest {
    const { keys, options } = this.caller;
    if (this.#phase.kind === 'reserving') this.#releaseReservation(this.#phase, 'nobody');
    return {
      request: readLockRequest(
        { resources: keys, value, mode: 'shared' },
        options.ttlMs,
        this.context.tokenHints.highest,
      ),
    };
  }

  /** Doesn't wait for the refusal, because a distant reader would then be out of the queue for most of the time. */
  afterRequest(value: NewValue): void {
    const { keys } = this.caller;
    if (!this.waiter.isSubscribedToReleases) return;
    if (this.#refusalCount < REFUSALS_BEFORE_RESERVING || keys.length > 1) return;
    if (this.#phase.kind === 'reserving') this.#leaveQueue(this.#phase);
    const claim = { resources: keys, value: toReservationValue(value) };
    const instances = this.context.instanceSelector.selectForQueue(keys[0]!.lock);
    this.#phase = { kind: 'reserving', claim, instances };
    const place = reservingPosition(this.#ticket, claim.value);
    // The lock may be free although the reader is refused, because a writer is waiting. That writer must then get it.
    const request = waitRequest(claim, RESERVATION_TTL_MS, this.context.tokenHints.highest, place);
    this.#send(instances, request, {
      onPossibleGrant: (instance) => passOn(this.context.batchers[instance], claim, RESERVATION_TTL_MS),
    });
    flushRequests(this.context);
  }

  override onRefused(verdicts: readonly Verdict[]): void {
    if (verdicts.some(({ kind }) => kind === 'held')) this.#refusalCount++;
    this.#allowance.recordRefusal();
  }

  protected override cleanUp(isAcquired: boolean): void {
    if (isAcquired) this.#allowance.recordGrant();
    if (this.#phase.kind === 'racing') return;
    this.#leaveQueue(this.#phase);
    this.#releaseReservation(this.#phase, 'waiters');
  }

  #leaveQueue({ claim, instances }: Reserving): void {
    this.#send(instances, leaveQueueRequest(claim, reservingPosition(this.#ticket, claim.value)));
  }

  #releaseReservation({ claim, instances }: Reserving, audience: ReleaseAudience): void {
    this.#send(instances, releaseRequest(claim, audience, RESERVATION_TTL_MS));
  }

  #send(instances: readonly number[], request: Request, owner?: GrantOwner): void {
    for (const instance of instances) this.context.batchers[instance]?.send(request, () => {}, owner);
  }
}
