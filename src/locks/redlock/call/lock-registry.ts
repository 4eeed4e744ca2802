/** Turns grants into held locks, and tells the rest of a Redlock when they end. */

import { Lock } from '../api/lock.ts';
import type { LossReason } from '../error.ts';
import { HeldLock, type HeldLockOwner, type HeldLockParams } from '../hold/held-lock.ts';
import { reportGrant } from '../hold/lock-event.ts';
import { LockWatcher } from '../hold/lock-watcher.ts';
import { startRenewal } from '../hold/renewal.ts';
import type { RunningWork } from '../shutdown/running-work.ts';
import type { Shutdown } from '../shutdown/shutdown.ts';
import type { Grant } from '../voting/grant.ts';
import type { SharedServices } from '../wait/caller.ts';
import type { LockRequest } from './lock-request.ts';

/** How a call got its grant. */
interface Acquisition extends Pick<HeldLockParams, 'turn' | 'channels' | 'wasUncontended'> {
  readonly attempts: number;
  readonly waitedMs: number;
}

export class LockRegistry implements HeldLockOwner {
  readonly watcher: LockWatcher;
  readonly #services: SharedServices;
  readonly #work: RunningWork;
  readonly #shutdown: Shutdown;
  #reconnectedAtMs = Number.NEGATIVE_INFINITY;

  constructor(services: SharedServices, work: RunningWork, shutdown: Shutdown) {
    this.watcher = new LockWatcher(services.context, services.recovery);
    this.#services = services;
    this.#work = work;
    this.#shutdown = shutdown;
  }

  /** If `close` was called while the lock was being acquired, this releases it and rejects. */
  createLock(request: LockRequest, grant: Grant, acquisition: Acquisition): Lock | Promise<never> {
    const { resources, options, asyncContext, purpose = 'lock' } = request;
    const { turn, channels, attempts, waitedMs, wasUncontended } = acquisition;
    const { context } = this.#services;
    const { maxHoldMs } = options;
    const params = {
      resources,
      purpose,
      channels,
      turn,
      maxHoldMs,
      wasUncontended,
      asyncContext,
      owner: this,
    };
    const held = new HeldLock(context, grant, params);
    this.#work.addLock(held);
    reportGrant(held, attempts, waitedMs);
    this.#startRecovery(grant);
    // A server that has restarted during the round may have lost its grant.
    if (this.#reconnectedAtMs >= grant.lease.since.monotonicMs) held.upkeep.ensureConfirmer().confirm();
    if (options.renew) held.upkeep.ensureNotifier().addListener(startRenewal(held));
    if (!context.cancellations.isClosed) return new Lock(held);
    return held.release().then(() => Promise.reject(context.cancellations.createClosedError(resources)));
  }

  onEnd(held: HeldLock, reason: LossReason): void {
    const { turn } = held.params;
    this.#shutdown.onLockEnded(held);
    this.#work.removeLock(held);
    // The instances that were too slow to be part of the quorum have replied by now, and may need recovery.
    this.#startRecovery(held.grant);
    // If waiters in other processes must go first, `onReleasePublished` ends the turn instead.
    if (reason !== 'released' || !turn.yieldsToOthers()) turn.leave();
  }

  onReleasePublished({ params, grant }: HeldLock, listeners: number): void {
    this.#services.releaseFeed.recordLocalRelease(params.channels, grant.claim.resources, listeners);
    params.turn.leave();
  }

  onReconnect(instance: number): void {
    this.#reconnectedAtMs = this.#services.context.settings.world.monotonicMs();
    const own = this.#work.listLocks().filter(({ params }) => params.owner === this);
    const confirmers = own.map(({ upkeep }) => upkeep.ensureConfirmer());
    this.watcher.onReconnect(instance, confirmers);
  }

  /** Starts recovery in the background for instances that couldn't vote. */
  #startRecovery(grant: Grant): void {
    if (grant.hasRefusal)
      void this.#services.recovery.recover(grant.verdicts, grant.claim.resources[0]?.lock ?? '');
  }
}
