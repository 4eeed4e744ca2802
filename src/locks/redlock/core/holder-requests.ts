/**
 * Builds the requests of a lock that has been won. They carry its token and its remaining time, and the request that
 * releases it ends its deadline first.
 */

import { isSlotMigrationError } from '../../../client/classify-error.ts';
import type { Failure } from '../message/answer.ts';
import type { ReleaseReply } from '../message/release-reply.ts';
import type { AnsweringServer, LeaseRequest, Request } from '../message/request.ts';
import type { GrantReply } from '../script/acquire.ts';
import { type ExtendReply, type Extension, extendRequest, parseExtended } from '../script/extend.ts';
import { joinRequest } from '../script/join.ts';
import { releaseRequest } from '../script/release.ts';
import { shareRequest } from '../script/share.ts';
import { lockKeyOnlyExtendRequest } from '../script/touch.ts';
import { touchBackup } from '../script/touch-backup.ts';
import { unlockRequest } from '../script/unlock.ts';
import type { Ballot, BallotRules } from './ballot.ts';
import { Deadline } from './deadline.ts';

export class Holder {
  readonly deadline: Deadline;
  readonly token: number;
  readonly #isOnlyInstance: boolean;
  readonly #checkTrust: () => boolean;

  /** @param checkTrust returns whether the holder may still rely on the lock, and otherwise gives it up for good */
  constructor({ settings, quorum }: BallotRules, won: Ballot, checkTrust: () => boolean) {
    this.#checkTrust = checkTrust;
    this.deadline = new Deadline(settings.world, won);
    this.token = won.token;
    this.#isOnlyInstance = quorum.instances === 1;
  }

  /**
   * Extends the lock. On a cluster it first names only the lock's own keys, which works while their hash slot
   * migrates, but can't reclaim them. Their backups are extended in a second call.
   */
  extension(ttlMs: number, hasCluster: boolean): LeaseRequest<ExtendReply> {
    const { claim } = this.deadline;
    const reclaiming = this.#reclaiming({ ttlMs, token: this.token, action: 'extend' });
    if (!hasCluster) return { ...reclaiming, claim, ttlMs, isAcquisition: false };
    const reclaimIfLost = ifLost(reclaiming);
    const fallback = (reply: ExtendReply | Failure, server: AnsweringServer) => {
      if (reply.kind !== 'extended') return reclaimIfLost(reply);
      const backup = touchBackup(claim, { action: 'extend', amount: ttlMs }, server);
      return { ...backup, parse: parseExtended, fallback: reclaimIfLost };
    };
    return { ...lockKeyOnlyExtendRequest(claim, ttlMs), fallback };
  }

  /**
   * Asks whether a server still has the lock, and reclaims it during a grace period. Undefined once it has expired.
   * @param onRecordSkipped called if the hash slot is migrating, so that only the lock's own keys can be checked
   * @param action `extend` also makes the server's copy last until the deadline, in case it has missed an extension
   */
  confirmation(
    onRecordSkipped?: () => void,
    action: Extension['action'] = 'assert',
  ): Request<ExtendReply> | undefined {
    const { claim, keyTtlMs: ttlMs, remainingMs } = this.deadline;
    if (remainingMs === 0) return undefined;
    const reclaiming = this.#reclaiming({ ttlMs, token: this.token, action });
    const fallback = (reply: ExtendReply | Failure, server: AnsweringServer) => {
      if (reply.kind !== 'down' || !isSlotMigrationError(reply.cause))
        return reclaiming.fallback?.(reply, server);
      onRecordSkipped?.();
      // An extension never shortens a lock, so this one changes nothing. Only the record can say that an absent lock is lost.
      return { ...lockKeyOnlyExtendRequest(claim, 1), fallback: ifLost(reclaiming) };
    };
    return { ...reclaiming, fallback };
  }

  /** Copies the lock to a server that doesn't have it. Undefined once it has expired. */
  copy(): Request<GrantReply> | undefined {
    const { claim, keyTtlMs, remainingMs } = this.deadline;
    if (remainingMs === 0) return undefined;
    if (claim.mode === 'shared') return shareRequest(claim, keyTtlMs, this.token, 'copy');
    return joinRequest(claim, keyTtlMs, this.token);
  }

  /** @param isUncontended whether this is a mutex on one resource for which no other request is in flight */
  release(isUncontended: boolean): Request<ReleaseReply> {
    const { claim, lease } = this.deadline;
    this.deadline.expire();
    return isUncontended ? unlockRequest(claim, lease.ttlMs) : releaseRequest(claim, 'waiters', lease.ttlMs);
  }

  /**
   * A server answers `contested` if it has granted a larger token. If the lock is still held after that answer, the
   * grant was to an attempt that failed, so the holder insists. A delayed request of a former holder never does.
   *
   * A long lock that has gone unconfirmed for a grace period may have had a later holder. So it never insists, and a reclaim
   * doesn't restore the trust in it.
   *
   * On a single server, every grant that a client accepts is a lock. So there a larger token means that an assumption
   * has failed, and the holder must be told. The exceptions are a failback, a move to another server, and a restart of
   * a server without an identity, which scripts can't see before the check.
   */
  #reclaiming(extension: Extension): Request<ExtendReply> {
    const fallback = (reply: ExtendReply | Failure) => {
      if (reply.kind === 'down' || reply.graceEnd === undefined || !this.#checkTrust()) return undefined;
      if (reply.kind !== 'contested' || this.deadline.remainingMs === 0) return undefined;
      const { graceEnd: insistsOn, why } = reply;
      const mayBeUnchecked = why === 'failback' || why === 'replaced' || why === 'reconnected';
      const mayInsist = insistsOn !== extension.insistsOn && (!this.#isOnlyInstance || mayBeUnchecked);
      return mayInsist ? this.#reclaiming({ ...extension, insistsOn }) : undefined;
    };
    return { ...extendRequest(this.deadline.claim, extension), fallback };
  }
}

/** Returns a fallback that sends `request` if the server no longer has the lock. */
function ifLost(request: Request<ExtendReply>) {
  return ({ kind }: ExtendReply | Failure) => (kind === 'lost' ? request : undefined);
}
