/** The result of winning a lock, whether in a round or by a hand-over. It is all that hold/ knows of the acquisition. */
import type { Holder } from '../core/holder-requests.ts';
import type { Lease } from '../core/validity.ts';
import type { Verdict } from '../error.ts';
import type { Claim } from '../message/request.ts';
import type { PendingReleases } from './pending-releases.ts';

/** Slow instances can still answer after the grant, which changes the members that describe them. */
export interface Grant {
  readonly claim: Claim;
  /** The lock's first lease, which starts when it was requested. */
  readonly lease: Lease;
  readonly tookMs: number;
  readonly verdicts: readonly Verdict[];
  /** Whether any instance has answered anything but a grant. */
  readonly hasRefusal: boolean;
  /** The instances that were asked: only these can hold the lock. */
  readonly askedInstances: readonly number[];
  /** Whether one of those may still grant the claim. */
  readonly mayGrantLate: boolean;
  readonly pendingReleases: PendingReleases;
  createHolder(checkTrust: () => boolean): Holder;
  listInstancesWithoutLock(): readonly number[];
  /**
   * Makes late grants be released from now on. An expired lock keeps them, because another process may have rebuilt it with
   * the drop-in's `new Lock(…)`, and extended it.
   */
  onLockReleased(): void;
}
