/**
 * The reader's side of a read/write lock. A waiting reader is woken by a release, and races the writers for the lock.
 *
 * The methods are in the order in which they run: `joinGroup` once, the next three for each round, and `cleanUp` at the end.
 */
import type { Verdict } from '../error.ts';
import type { NewValue } from '../message/lock-value.ts';
import { readLockRequest } from '../script/share.ts';
import type { Caller } from '../wait/caller.ts';
import type { CallerGroup, GroupMember } from '../wait/caller-group.ts';
import type { RoundRequest } from './exclusive.ts';
import { GroupKind } from './group.ts';
import type { ReaderAllowance } from './reader-allowance.ts';
import { ReaderReservation } from './reader-reservation.ts';
import type { SharedStates } from './shared-state.ts';

export class ReadLockKind extends GroupKind {
  readonly #allowance: ReaderAllowance;
  readonly #reservation: ReaderReservation;

  constructor(caller: Caller, allowances: SharedStates<ReaderAllowance>) {
    const share = allowances.enter(caller, caller.resources);
    super(caller, share);
    this.#allowance = share.state;
    this.#reservation = new ReaderReservation(caller);
  }

  protected joinGroup(group: CallerGroup): GroupMember {
    return group.join((isLeader) => this.#allowance.trySpend() || isLeader);
  }

  /** Gives a reservation up right before the request, so that no writer gets in between. */
  protected override buildRequest(value: NewValue): RoundRequest {
    const { keys, options } = this.caller;
    this.#reservation.release('nobody');
    const claim = { resources: keys, value, mode: 'shared' } as const;
    return { request: readLockRequest(claim, options.ttlMs, this.context.tokenHints.highest) };
  }

  /** Doesn't wait for the refusal, because a distant reader would then be out of the queue for most of the time. */
  afterRequest(value: NewValue): void {
    if (this.waiter.isSubscribedToReleases) this.#reservation.queueIfStarving(value);
  }

  override onRefused(verdicts: readonly Verdict[]): void {
    this.#reservation.recordRefusal(verdicts);
    this.#allowance.recordRefusal();
  }

  protected override cleanUp(isAcquired: boolean): void {
    if (isAcquired) this.#allowance.recordGrant();
    this.#reservation.leaveQueue();
    this.#reservation.release('waiters');
  }
}
