/**
 * Builds requests: the script keys and arguments for one operation of one lock on one instance. Requests for the same
 * script are batched into one call with a common CallPrefix (see request-batcher.ts).
 *
 * Hot paths here and in other files use indexed loops. Until V8 has optimised a function, which takes about a thousand
 * locks, `for…of` is several times slower.
 */

import { formatInteger } from '../../../base/number/format-integer.ts';
import { isSlotMigrationError } from '../../../client/classify-error.ts';
import type { ScriptName } from '../script/scripts.ts';
import { hasKeyword } from './answer.ts';
import { confirmedTokenKey, type ResourceKeys } from './key.ts';
import { type NewValue, nameOf } from './lock-value.ts';

export interface Request {
  readonly script: Exclude<ScriptName, 'check' | 'retire'>;
  readonly keys: readonly string[];
  readonly args: readonly string[];
  /**
   * The answer that is expected if the request succeeds: the proposed fencing token, or the number of resources
   * released. Defaults to 1.
   */
  readonly expectedAnswer?: number;
  /**
   * Caches the full call for when the request is sent unbatched. All instances get the same arrays, so that clients
   * encode them only once.
   */
  cachedUnbatchedCall?: CallArguments | undefined;
  /** For a release or an undo: how long to keep retrying it if it fails, in milliseconds. */
  readonly retryForMs?: number;
  /** Returns the request to send instead, if this answer calls for one. */
  readonly fallback?: (answer: unknown, server: AnsweringServer) => Request | undefined;
  /** Replaces the record as the first key, which chooses the shard behind a proxy. */
  readonly firstKey?: string;
}

/** The server that has answered a request. */
export interface AnsweringServer {
  /** Whether it may evict keys, so that its records keep a backup copy of each lock (part/backup.lua). */
  readonly mayEvict: boolean;
  restartRecordKeyFor(key: string): string;
}

/** A request for a lease. A Ballot takes the TTL from it, so a holder can't count on another TTL than it asked for. */
export interface LeaseRequest extends Request {
  readonly claim: Claim;
  readonly ttlMs: number;
  /** True for a new lock, whose grants are released if the round is lost. False for an extension. */
  readonly isAcquisition: boolean;
}

/** All keys and arguments of one call. */
export interface CallArguments {
  /**
   * The CallPrefix, which holds the keys and arguments that the call begins with. Prefixes are compared by object
   * identity.
   */
  readonly callPrefix: object;
  /** Also the last of `args`. See reply-tag.ts. */
  readonly tag: number;
  readonly keys: readonly string[];
  readonly args: readonly string[];
}

/** A lock that is requested or held: its resources, in order, and the value that identifies its holder. */
export interface Claim {
  readonly resources: readonly ResourceKeys[];
  /** A unique name, `@`, and the holder's label. */
  readonly value: string;
  /** `'shared'` for a read lock, and undefined for an exclusive lock. Both kinds are released in the same way. */
  readonly mode?: 'shared';
  /** For a semaphore, the zero-based index of the permit that is claimed. */
  readonly slot?: number;
}

/** The claim of an attempt to acquire a lock. */
export interface NewClaim extends Claim {
  readonly value: NewValue;
}

/**
 * Requests an exclusive lock.
 * @param hint the highest known fencing counter. The token will exceed it, so that all instances usually grant the same
 * token
 */
export function acquireRequest(claim: NewClaim, ttlMs: number, hint: number): LeaseRequest {
  return {
    script: 'acquire',
    keys: scriptKeysOf(claim),
    args: [String(claim.resources.length), claim.value, String(ttlMs), formatInteger(hint + 1)],
    expectedAnswer: hint + 1,
    cachedUnbatchedCall: undefined,
    claim,
    ttlMs,
    isAcquisition: true,
  };
}

/** Requests a read lock. */
export function readLockRequest(claim: NewClaim, ttlMs: number, hint: number): LeaseRequest {
  return { ...shareRequest(claim, ttlMs, hint, 'acquire'), claim, ttlMs, isAcquisition: true };
}

/** @param token the lock's token if it is being copied, and otherwise the highest known counter */
function shareRequest(claim: Claim, ttlMs: number, token: number, action: 'acquire' | 'copy'): Request {
  return {
    script: 'share',
    keys: scriptKeysOf(claim),
    args: [...resourceCountAndValue(claim), String(ttlMs), String(token), action],
  };
}

/**
 * Tells an instance that a writer is waiting, so that it admits no new readers for `ms`. With 0, it admits them again.
 * @param message wakes the waiting readers then. It must be unique, because they ignore a repeated one
 */
export function writerWaitingRequest(
  resources: readonly ResourceKeys[],
  ms: number,
  message: string,
): Request {
  return {
    script: 'want',
    keys: resources.map(({ lock }) => lock),
    args: [String(resources.length), String(ms), message, ms > 0 ? 'mark' : 'unmark'],
  };
}

/** A waiter leaves after acquiring the lock. One that gives up also notifies the others. */
export type QueueAction = 'stay' | 'leave' | 'give-up';

/** Takes, renews or gives up a waiter's place in the queues of a fair lock. Its ticket is 0 until it has got one. */
export function queueRequest(
  queues: readonly { readonly queueKey: string; readonly livenessKey: string }[],
  action: QueueAction,
  { waiter, ticket, lifeMs }: { readonly waiter: string; readonly ticket: number; readonly lifeMs: number },
): Request {
  return {
    script: 'queue',
    keys: queues.flatMap(({ queueKey, livenessKey }) => [queueKey, livenessKey]),
    args: [String(queues.length), waiter, ticket > 0 ? String(ticket) : 'new', String(lifeMs), action],
  };
}

export function copyLockRequest(claim: Claim, ttlMs: number, token: number): Request {
  if (claim.mode === 'shared') return shareRequest(claim, ttlMs, token, 'copy');
  return {
    script: 'join',
    keys: scriptKeysOf(claim),
    args: [...resourceCountAndValue(claim), String(ttlMs), String(token)],
  };
}

export function raiseTokenRequest(claim: Claim, token: number): Request {
  return {
    script: 'raise',
    keys: claim.resources.flatMap(({ lock, tokenCounter }) => [lock, tokenCounter]),
    args: [...resourceCountAndValue(claim), String(token)],
  };
}

export interface Extension {
  /** With the action `assert`, this is the lock's remaining time. */
  readonly ttlMs: number;
  readonly token: number;
  /** `assert` only confirms that the lock is still held. */
  readonly action: 'extend' | 'assert';
  /** The grace period in which the server has answered `contested`, if the holder insists on its lock. */
  readonly insistsOn?: string;
}

/** Extends or confirms a lock, and reclaims it during a grace period. */
export function extendRequest(claim: Claim, { ttlMs, token, action, insistsOn = 'no' }: Extension): Request {
  const { mode = 'exclusive' } = claim;
  return {
    script: 'extend',
    keys: scriptKeysOf(claim, confirmedTokenKey),
    args: [...resourceCountAndValue(claim), String(ttlMs), String(token), mode, action, insistsOn],
  };
}

/** Extends a lock without naming any key but the lock's own. */
export function lockKeyOnlyExtendRequest(claim: Claim, ttlMs: number): LeaseRequest {
  return { ...touchRequest(claim, ttlMs, 'extend'), claim, ttlMs, isAcquisition: false };
}

export function lockKeyOnlyReleaseRequest(claim: Claim): Request {
  return touchRequest(claim, 0, 'release');
}

function touchRequest({ resources, value }: Claim, ttlMs: number, action: 'extend' | 'release'): Request {
  const keys = resources.map(({ lock }) => lock);
  return { script: 'touch', keys, args: [value, String(ttlMs), action], expectedAnswer: keys.length };
}

/**
 * Repeats a request that has only named the lock's keys on their backup copies.
 * @param amount the new TTL in milliseconds, or the number of locks released
 */
export function touchBackupRequest(
  { resources, value }: Claim,
  { action, amount }: { readonly action: 'extend' | 'extend-if-any' | 'release'; readonly amount: number },
  server: AnsweringServer,
): Request {
  const locks = resources.map(({ lock }) => lock);
  const record = server.restartRecordKeyFor(locks[0]!);
  const args = [value, String(amount), action, record, ...locks];
  return { script: 'touch-backup', firstKey: record, keys: [], args };
}

/** Releases a lock while its hash slot migrates, and then its backup, which would otherwise bring it back. */
function migratingReleaseRequest(claim: Claim): Request {
  const fallback = (answer: unknown, server: AnsweringServer) =>
    server.mayEvict && hasKeyword(answer, 'released')
      ? touchBackupRequest(claim, { action: 'release', amount: Number(answer[1]) }, server)
      : undefined;
  return { ...lockKeyOnlyReleaseRequest(claim), fallback };
}

/** Extends a lock that another process has acquired, and its backup if it has one. */
export function rebuiltExtendRequest(claim: Claim, ttlMs: number): LeaseRequest {
  const fallback = (answer: unknown, server: AnsweringServer) =>
    server.mayEvict && hasKeyword(answer, 'extended')
      ? touchBackupRequest(claim, { action: 'extend-if-any', amount: ttlMs }, server)
      : undefined;
  return { ...lockKeyOnlyExtendRequest(claim, ttlMs), fallback };
}

/** A client's place in the queue of a lock. */
export interface QueuePosition {
  /** The number by which waiters are sorted, so that they are in the same order on every instance. */
  readonly ticket: number;
  readonly client: string;
  /** The value of the client's previous request, which this one replaces. */
  readonly previousValue: string;
}

/** Like `acquireRequest` for one resource, but if the lock isn't granted, the client waits in the lock's queue. */
export function waitRequest(
  claim: NewClaim,
  ttlMs: number,
  hint: number,
  position: QueuePosition,
): LeaseRequest {
  return {
    ...queueingRequest(claim, position, { action: 'acquire', ttlMs, hint }),
    claim,
    ttlMs,
    isAcquisition: true,
  };
}

export function leaveQueueRequest(claim: Claim, position: QueuePosition): Request {
  return queueingRequest(claim, position, { action: 'leave', ttlMs: 0, hint: 0 });
}

function queueingRequest(
  claim: Claim,
  { ticket, client, previousValue }: QueuePosition,
  {
    action,
    ttlMs,
    hint,
  }: { readonly action: 'acquire' | 'leave'; readonly ttlMs: number; readonly hint: number },
): Request {
  const terms = [String(ttlMs), String(hint + 1), String(ticket), client, previousValue, action];
  return {
    script: 'wait',
    keys: [...scriptKeysOf(claim), ...claim.resources.map(queueOf)],
    args: [...resourceCountAndValue(claim), ...terms],
  };
}

/** Asks which of a semaphore's permits are free. @param clientId is only given for a caller that may wait, and needs details */
export function scanRequest(permits: readonly ResourceKeys[], clientId?: string): Request {
  const args = clientId === undefined ? ['brief', ''] : ['details', clientId];
  return { script: 'scan', keys: permits.map(({ lock }) => lock), args };
}

/** The place of a caller that reserves several resources, and the value of its reservations. */
export interface Reservation {
  readonly ticket: number;
  readonly reservation: string;
}

/** Like `acquireRequest`, but if the lock isn't granted, the caller reserves its resources one after another. */
export function acquireOrReserveRequest(
  claim: NewClaim,
  ttlMs: number,
  hint: number,
  reservation: Reservation,
): LeaseRequest {
  return waitRequest(claim, ttlMs, hint, positionOf(reservation));
}

/** Removes a caller from the queues of its reservations. */
export function stopReservingRequest(reservation: Claim, ticket: number): Request {
  return leaveQueueRequest(reservation, positionOf({ ticket, reservation: reservation.value }));
}

function positionOf({ ticket, reservation }: Reservation): QueuePosition {
  return { ticket, client: `*${reservation}`, previousValue: reservation };
}

interface Adoption {
  /** `undo` restores the ticket after an adoption that got no quorum. */
  readonly action: 'adopt' | 'undo';
  readonly ttlMs: number;
  readonly tombstoneMs: number;
}

/** Builds the request that takes over (adopts) a lock that another holder has transferred. */
export function adoptRequest(
  claim: NewClaim,
  { action, ttlMs, tombstoneMs }: Adoption,
  sender: { readonly value: string; readonly token: number },
): LeaseRequest {
  return {
    script: 'adopt',
    keys: [
      ...scriptKeysOf(claim),
      ...claim.resources.map(({ tombstonePrefix }) => tombstonePrefix + nameOf(sender.value)),
    ],
    args: [
      ...resourceCountAndValue(claim),
      String(ttlMs),
      sender.value,
      String(sender.token),
      String(tombstoneMs),
      action,
    ],
    claim,
    ttlMs,
    isAcquisition: true,
  };
}

/** Asks who holds a lock. */
export function holderQueryRequest({ lock, tokenCounter }: ResourceKeys): Request {
  return { script: 'peek', keys: [lock, tokenCounter], args: [] };
}

/**
 * The recipients of a release notification: the lock's waiters, or `nobody` for a claim that never became a lock. A `sweep`
 * notifies waiters too. It names every permit that may have been handed over to a value, and leaves no tombstone on the others.
 */
export type ReleaseAudience = 'waiters' | 'nobody' | 'sweep';

/**
 * Releases a lock on one instance.
 * @param ttlMs the lock's TTL. A failed release is retried for this long
 * @param forcedMs if the caller isn't the holder, how long the holder may still rely on the lock. It can't reclaim it
 * meanwhile, nor before the lock would have expired
 */
export function releaseRequest(
  claim: Claim,
  audience: ReleaseAudience,
  ttlMs: number,
  forcedMs = 0,
): Request {
  return {
    script: 'release',
    keys: scriptKeysOf(claim, queueOf),
    args: [String(claim.resources.length), claim.value, audience, String(forcedMs)],
    expectedAnswer: claim.resources.length,
    cachedUnbatchedCall: undefined,
    retryForMs: ttlMs,
    // The retries leave the tombstone once the migration is over.
    fallback: (answer) =>
      ttlMs > 0 && isSlotMigrationError(answer) ? migratingReleaseRequest(claim) : undefined,
  };
}

/** A cheaper `releaseRequest` for an exclusive lock on one resource. */
export function uncontendedReleaseRequest(claim: Claim, ttlMs: number): Request {
  const { lock, queue } = claim.resources[0]!;
  return {
    script: 'unlock',
    keys: [lock, queue],
    args: [claim.value],
    expectedAnswer: 1,
    cachedUnbatchedCall: undefined,
    retryForMs: ttlMs,
    fallback: (answer) => {
      if (hasKeyword(answer, 'again')) return releaseRequest(claim, 'waiters', ttlMs);
      return isSlotMigrationError(answer) ? migratingReleaseRequest(claim) : undefined;
    },
  };
}

/** Returns each resource's lock, counter and tombstone, followed by the key that `fourthKeyOf` returns. */
function scriptKeysOf(
  { resources, value }: Claim,
  fourthKeyOf?: (resource: ResourceKeys) => string,
): readonly string[] {
  const name = nameOf(value);
  const keys: string[] = [];
  for (let i = 0; i < resources.length; i++) {
    const resource = resources[i]!;
    keys.push(resource.lock, resource.tokenCounter, resource.tombstonePrefix + name);
    if (fourthKeyOf !== undefined) keys.push(fourthKeyOf(resource));
  }
  return keys;
}

function queueOf({ queue }: ResourceKeys): string {
  return queue;
}

function resourceCountAndValue({ resources, value }: Claim): readonly [string, string] {
  return [String(resources.length), value];
}
