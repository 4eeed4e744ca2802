/** Requests an exclusive lock for a caller that waits in the lock's queue if it is refused. */

import source from '../../../../lua/locks/wait.lua';
import { parseReleased, type ReleaseReply } from '../message/release-reply.ts';
import {
  type Claim,
  encodeArgs,
  encodeKeys,
  type LeaseRequest,
  type NewClaim,
  type Request,
} from '../message/request.ts';
import { type GrantReply, parseGrant } from './acquire.ts';

export const WAIT = {
  name: 'wait',
  source,
  head: 'record',
  needsCheck: true,
  waitsForDisk: true,
  keys: ['lock', 'counter', 'tombstone'],
  lastKeys: ['queue'],
  args: ['count', 'value', 'ttl_ms', 'least_token', 'ticket', 'waiter', 'replaced', 'action'],
} as const;

/** A client's place in the queue of a lock. */
export interface QueuePosition {
  /** The number by which waiters are sorted, so that they are in the same order on every instance. */
  readonly ticket: number;
  readonly client: string;
  /** The value of the client's previous request, which this one replaces. */
  readonly previousValue: string;
}

/** Returns the place of a caller that reserves its resources one after another, under the value `reservation`. */
export function reservingPosition(ticket: number, reservation: string): QueuePosition {
  return { ticket, client: `*${reservation}`, previousValue: reservation };
}

export function waitRequest(
  claim: NewClaim,
  ttlMs: number,
  hint: number,
  position: QueuePosition,
): LeaseRequest<GrantReply> {
  const terms = { action: 'acquire', ttlMs, hint } as const;
  return { ...wait(claim, position, terms), parse: parseGrant, claim, ttlMs, isAcquisition: true };
}

/** The reply counts the entries that were removed. */
export function leaveQueueRequest(claim: Claim, position: QueuePosition): Request<ReleaseReply> {
  return { ...wait(claim, position, { action: 'leave', ttlMs: 0, hint: 0 }), parse: parseReleased };
}

function wait(
  { resources, value }: Claim,
  { ticket, client: waiter, previousValue: replaced }: QueuePosition,
  { action, ttlMs, hint }: { action: 'acquire' | 'leave'; ttlMs: number; hint: number },
) {
  const terms = {
    count: resources.length,
    value,
    ttl_ms: ttlMs,
    least_token: hint + 1,
    ticket,
    waiter,
    replaced,
    action,
  };
  const keys = [...encodeKeys(WAIT.keys, resources, value), ...encodeKeys(WAIT.lastKeys, resources)];
  return { script: WAIT, keys, args: encodeArgs(WAIT.args, terms) };
}

/** A grant that a release has handed over to a waiter (see part/hand-over.lua). */
export interface HandOver {
  /** The value of the waiter's request. */
  readonly value: string;
  /** 0 if a permit is only reserved. */
  readonly token: number;
  /** The time from the request's arrival to the grant, on the instance's clock. */
  readonly waitedMs: number;
  /** The permit, for a semaphore. */
  readonly slot?: number | undefined;
}

/** Parses a message to a waiter. Returns undefined for one that only invites the caller to retry. */
export function parseHandOver(message: string): HandOver | undefined {
  const [value = '', token, waitedMs, slot] = message.split(' ');
  const handOver = {
    value,
    token: Number(token),
    waitedMs: Number(waitedMs),
    slot: slot ? Number(slot) : undefined,
  };
  return Number.isSafeInteger(handOver.token) && handOver.waitedMs >= 0 ? handOver : undefined;
}
