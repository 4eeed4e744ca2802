/**
 * Builds the requests of a lock that has been won. They carry its token and its remaining time, and the request that
 * releases it ends its deadline first.
 */
import { isSlotMigrationError } from '../../../client/classify-error.ts';
import { hasKeyword } from '../message/answer.ts';
import {
  type AnsweringServer,
  copyLockRequest,
  type Extension,
  extendRequest,
  type LeaseRequest,
  lockKeyOnlyExtendRequest,
  type Request,
  releaseRequest,
  touchBackupRequest,
  uncontendedReleaseRequest,
} from '../message/request.ts';
import type { Ballot, BallotRules } from './ballot.ts';
import { Deadline } from './deadline.ts';
import { graceEndIn, parseContest } from './vote.ts';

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
  extension(ttlMs: number, hasCluster: boolean): LeaseRequest {
    const { claim } = this.deadline;
    const reclaiming = this.#reclaiming({ ttlMs, token: this.token, action: 'extend' });
    if (!hasCluster) return { ...reclaiming, claim, ttlMs, isAcquisition: false };
    const reclaimIfLost = ifLost(reclaiming);
    const fallback = (answer: unknown, server: AnsweringServer) => {
      if (!hasKeyword(answer, 'extended') || !server.mayEvict) return reclaimIfLost(answer);
      const backup = touchBackupRequest(claim, { action: 'extend', amount: ttlMs }, server);
      return { ...backup, fallback: reclaimIfLost };
    };
    return { ...lockKeyOnlyExtendRequest(claim, ttlMs), fallback };
  }

  /**
   * Asks whether a server still has the lock, and reclaims it during a grace period. Undefined once it has expired.
   * @param onRecordSkipped called if the hash slot is migrating, so that only the lock's own keys can be checked
   */
  confirmation(onRecordSkipped?: () => void): Request | undefined {
    const { claim, keyTtlMs: ttlMs, remainingMs } = this.deadline;
    if (remainingMs === 0) return undefined;
    const reclaiming = this.#reclaiming({ ttlMs, token: this.token, action: 'assert' });
    const fallback = (answer: unknown, server: AnsweringServer) => {
      if (!isSlotMigrationError(answer)) return reclaiming.fallback?.(answer, server);
      onRecordSkipped?.();
      // An extension never shortens a lock, so this one changes nothing. Only the record can say that an absent lock is lost.
      return { ...lockKeyOnlyExtendRequest(claim, 1), fallback: ifLost(reclaiming) };
    };
    return { ...reclaiming, fallback };
  }

  /** Copies the lock to a server that doesn't have it. Undefined once it has expired. */
  copy(): Request | undefined {
    const { claim, keyTtlMs, remainingMs } = this.deadline;
    return remainingMs > 0 ? copyLockRequest(claim, keyTtlMs, this.token) : undefined;
  }

  /** @param isUncontended whether this is a mutex on one resource for which no other request is in flight */
  release(isUncontended: boolean): Request {
    const { claim, lease } = this.deadline;
    this.deadline.expire();
    return isUncontended
      ? uncontendedReleaseRequest(claim, lease.ttlMs)
      : releaseRequest(claim, 'waiters', lease.ttlMs);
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
  #reclaiming(extension: Extension): Request {
    const fallback = (answer: unknown) => {
      if (graceEndIn(answer) === undefined || !this.#checkTrust()) return undefined;
      const contest = parseContest(answer);
      if (contest === undefined || this.deadline.remainingMs === 0) return undefined;
      const { untilMs: insistsOn, why } = contest;
      const mayBeUnchecked = why === 'failback' || why === 'replaced' || why === 'reconnected';
      const mayInsist = insistsOn !== extension.insistsOn && (!this.#isOnlyInstance || mayBeUnchecked);
      return mayInsist ? this.#reclaiming({ ...extension, insistsOn }) : undefined;
    };
    return { ...extendRequest(this.deadline.claim, extension), fallback };
  }
}

/** Returns a fallback that sends `request` if the server no longer has the lock. */
function ifLost(request: Request): (answer: unknown) => Request | undefined {
  return (answer) => (hasKeyword(answer, 'lost') ? request : undefined);
}
