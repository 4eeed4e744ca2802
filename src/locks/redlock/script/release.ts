/** Releases any kind of lock, and hands it over to the first waiter. */

import source from '../../../../lua/locks/release.lua';
import { isSlotMigrationError } from '../../../client/classify-error.ts';
import type { Failure } from '../message/answer.ts';
import { parseReleased, type ReleaseReply } from '../message/release-reply.ts';
import { type Claim, encodeArgs, encodeKeys, type Request } from '../message/request.ts';
import { migratingReleaseRequest } from './touch.ts';

export const RELEASE = {
  name: 'release',
  source,
  head: 'record',
  callArgs: ['tombstone_ms', 'publish'],
  keys: ['lock', 'counter', 'tombstone', 'queue'],
  args: ['count', 'value', 'audience', 'forced_ms'],
} as const;

/**
 * The recipients of a release notification: the lock's waiters, or `nobody` for a claim that never became a lock. A `sweep`
 * notifies waiters too. It names every permit that may have been handed over to a value, and leaves no tombstone on the others.
 */
export type ReleaseAudience = 'waiters' | 'nobody' | 'sweep';

/**
 * @param ttlMs the lock's TTL. A failed release is retried for this long
 * @param forcedMs if the caller isn't the holder, how long the holder may still rely on the lock. It can't reclaim it
 * meanwhile, nor before the lock would have expired
 */
export function releaseRequest(
  claim: Claim,
  audience: ReleaseAudience,
  ttlMs: number,
  forcedMs = 0,
): Request<ReleaseReply> {
  const { resources, value } = claim;
  return {
    script: RELEASE,
    keys: encodeKeys(RELEASE.keys, resources, value),
    args: encodeArgs(RELEASE.args, { count: resources.length, value, audience, forced_ms: forcedMs }),
    parse: parseReleased,
    cachedUnbatchedCall: undefined,
    retryForMs: ttlMs,
    fallback: (reply) => (ttlMs > 0 ? ifSlotMigrates(reply, claim) : undefined),
  };
}

/** While a hash slot migrates, only the lock itself can be released. The retries leave the tombstone once that is over. */
export function ifSlotMigrates(
  reply: ReleaseReply | Failure,
  claim: Claim,
): Request<ReleaseReply> | undefined {
  return reply.kind === 'down' && isSlotMigrationError(reply.cause)
    ? migratingReleaseRequest(claim)
    : undefined;
}
