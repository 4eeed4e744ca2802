/** The request for an exclusive lock, and every reply that a server gives to it. */

import source from '../../../../lua/locks/acquire.lua';
import { type Answer, AS_REQUESTED, findField, findNumber } from '../message/answer.ts';
import { encodeArgs, encodeKeys, type LeaseRequest, type NewClaim } from '../message/request.ts';

export const ACQUIRE = {
  name: 'acquire',
  source,
  head: 'record',
  needsCheck: true,
  waitsForDisk: true,
  keys: ['lock', 'counter', 'tombstone'],
  args: ['count', 'value', 'ttl_ms', 'least_token'],
} as const;

/** The reply to a request for a new lock. Only `granted` counts towards a quorum, and no other reply has stored the lock. */
export type GrantReply =
  /** The server stores the value for the TTL, under this fencing token. */
  | { readonly kind: 'granted'; readonly token: number }
  | Held
  /** The value has a tombstone: the request was delayed, and its release came first. */
  | { readonly kind: 'released' }
  /** Only from raise.lua and adopt.lua: the lock that the request builds on is gone. */
  | { readonly kind: 'lost' }
  /** The server is new or has lost its data, and hasn't joined the quorum yet. */
  | { readonly kind: 'amnesiac' }
  | Quarantined
  /** The grace period has ended at `untilMs`, but the fencing counters have yet to be restored. */
  | { readonly kind: 'unrecovered'; readonly untilMs: number };

/** Another client holds a resource. */
export interface Held {
  readonly kind: 'held';
  /** -1 for a lock without a TTL. */
  readonly leftMs: number;
  /** The last fencing token of these resources. */
  readonly counter: number;
  /** `readers` or `waiting-writer`, unless an exclusive lock is in the way. */
  readonly by: string | undefined;
  /** The holder's lock value, if it has a label. */
  readonly holder: string | undefined;
  /** Only from wait.lua: the holder is the redlock package, whose releases ignore the queue. */
  readonly ignoresQueue: boolean;
  /** Only from wait.lua: the server can't see the waiter's subscription. */
  readonly isUnsubscribed: boolean;
}

/** The server may have lost locks, so it grants none for `leftMs`. */
export interface Quarantined {
  readonly kind: 'quarantined';
  readonly leftMs: number;
  readonly why: string | undefined;
}

/** @param hint the highest known fencing token. Proposing the next one makes all servers usually grant the same */
export function acquireRequest(claim: NewClaim, ttlMs: number, hint: number): LeaseRequest<GrantReply> {
  const { resources, value } = claim;
  const leastToken = hint + 1;
  return {
    script: ACQUIRE,
    keys: encodeKeys(ACQUIRE.keys, resources, value),
    args: encodeArgs(ACQUIRE.args, {
      count: resources.length,
      value,
      ttl_ms: ttlMs,
      least_token: leastToken,
    }),
    // The script only uses the shorthand if it has granted every request with exactly its `least_token`.
    parse: (answer) =>
      answer === AS_REQUESTED ? { kind: 'granted', token: leastToken } : parseGrant(answer),
    cachedUnbatchedCall: undefined,
    claim,
    ttlMs,
    isAcquisition: true,
  };
}

export function parseGrant(answer: Answer): GrantReply | undefined {
  const [kind] = answer;
  if (kind === 'released' || kind === 'lost' || kind === 'amnesiac') return { kind };
  if (kind === 'held') return parseHeld(answer);
  if (kind === 'quarantined') return parseQuarantined(answer);
  if (kind === 'unrecovered') {
    const untilMs = findNumber(answer, 'until_ms');
    return untilMs >= 0 ? { kind, untilMs } : undefined;
  }
  // share.lua puts the keyword before the token, and the other scripts leave it out.
  const token = Number((kind === 'granted' ? answer[1] : kind) || Number.NaN);
  return Number.isSafeInteger(token) && token >= 0 ? { kind: 'granted', token } : undefined;
}

function parseHeld(answer: Answer): Held | undefined {
  const [leftMs, counter] = [findNumber(answer, 'left_ms'), findNumber(answer, 'counter')];
  if (!Number.isFinite(leftMs) || !(counter >= 0)) return undefined;
  return {
    kind: 'held',
    leftMs,
    counter,
    by: findField(answer, 'by'),
    holder: findField(answer, 'holder'),
    ignoresQueue: findField(answer, 'hands_over') === 'no',
    isUnsubscribed: findField(answer, 'subscribed') === 'no',
  };
}

export function parseQuarantined(answer: Answer): Quarantined | undefined {
  const leftMs = findNumber(answer, 'left_ms');
  return leftMs >= 0 ? { kind: 'quarantined', leftMs, why: findField(answer, 'why') } : undefined;
}
