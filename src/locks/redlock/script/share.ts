/** Requests a read lock, or copies one. */

import source from '../../../../lua/locks/share.lua';
import {
  type Claim,
  encodeArgs,
  encodeKeys,
  type LeaseRequest,
  type NewClaim,
  type Request,
} from '../message/request.ts';
import { type GrantReply, parseGrant } from './acquire.ts';

export const SHARE = {
  name: 'share',
  source,
  head: 'record',
  needsCheck: true,
  waitsForDisk: true,
  keys: ['lock', 'counter', 'tombstone'],
  args: ['count', 'value', 'ttl_ms', 'token', 'action'],
} as const;

/** @param hint the highest known fencing token */
export function readLockRequest(claim: NewClaim, ttlMs: number, hint: number): LeaseRequest<GrantReply> {
  return { ...shareRequest(claim, ttlMs, hint, 'acquire'), claim, ttlMs, isAcquisition: true };
}

export function shareRequest(
  { resources, value }: Claim,
  ttlMs: number,
  token: number,
  action: 'acquire' | 'copy',
): Request<GrantReply> {
  const args = encodeArgs(SHARE.args, { count: resources.length, value, ttl_ms: ttlMs, token, action });
  return { script: SHARE, keys: encodeKeys(SHARE.keys, resources, value), args, parse: parseGrant };
}
