/** The usual release: a cheaper release.lua for an uncontended exclusive lock on one resource. */

import source from '../../../../lua/locks/unlock.lua';
import { type Answer, AS_REQUESTED } from '../message/answer.ts';
import { parseReleased, type ReleaseReply } from '../message/release-reply.ts';
import { type Claim, encodeArgs, encodeKeys, type Request } from '../message/request.ts';
import { ifSlotMigrates, releaseRequest } from './release.ts';

export const UNLOCK = {
  name: 'unlock',
  source,
  head: 'head',
  callArgs: ['publish'],
  keys: ['lock', 'queue'],
  args: ['value'],
} as const;

const RELEASED: ReleaseReply = { kind: 'released', count: 1, subscribers: 0, missing: undefined };

/** @param ttlMs the lock's TTL. A failed release is retried for this long */
export function unlockRequest(claim: Claim, ttlMs: number): Request<ReleaseReply> {
  return {
    script: UNLOCK,
    keys: encodeKeys(UNLOCK.keys, claim.resources),
    args: encodeArgs(UNLOCK.args, claim),
    parse: parseUnlocked,
    cachedUnbatchedCall: undefined,
    retryForMs: ttlMs,
    fallback: (reply) =>
      reply.kind === 'again' ? releaseRequest(claim, 'waiters', ttlMs) : ifSlotMigrates(reply, claim),
  };
}

function parseUnlocked(answer: Answer): ReleaseReply | undefined {
  // The script only uses the shorthand if it has deleted every lock, and nobody has heard of it.
  if (answer === AS_REQUESTED) return RELEASED;
  // The value doesn't hold the lock. Only release.lua can find out why.
  return answer[0] === 'again' ? { kind: 'again' } : parseReleased(answer);
}
