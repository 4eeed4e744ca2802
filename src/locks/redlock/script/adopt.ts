/** Takes over a lock that another holder has transferred. */

import source from '../../../../lua/locks/adopt.lua';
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

export const ADOPT = {
  name: 'adopt',
  source,
  head: 'record',
  needsCheck: true,
  waitsForDisk: true,
  keys: ['lock', 'counter', 'tombstone'],
  lastKeys: ['sender_tombstone'],
  args: ['count', 'value', 'ttl_ms', 'sender', 'sender_token', 'tombstone_ms', 'action'],
} as const;

interface Adoption {
  readonly ttlMs: number;
  readonly tombstoneMs: number;
  readonly sender: { readonly value: string; readonly token: number };
}

export function adoptRequest(claim: NewClaim, adoption: Adoption): LeaseRequest<GrantReply> {
  return {
    ...adopt(claim, adoption, 'adopt'),
    parse: parseGrant,
    claim,
    ttlMs: adoption.ttlMs,
    isAcquisition: true,
  };
}

/** Restores the sender's ticket after an adoption that got no quorum. */
export function undoAdoptionRequest(claim: Claim, adoption: Adoption): Request<ReleaseReply> {
  return {
    ...adopt(claim, { ...adoption, ttlMs: 0 }, 'undo'),
    parse: parseReleased,
    retryForMs: adoption.ttlMs,
  };
}

function adopt(
  { resources, value }: Claim,
  { ttlMs, tombstoneMs, sender }: Adoption,
  action: 'adopt' | 'undo',
) {
  const terms = { count: resources.length, value, ttl_ms: ttlMs, tombstone_ms: tombstoneMs, action };
  return {
    script: ADOPT,
    keys: [
      ...encodeKeys(ADOPT.keys, resources, value),
      ...encodeKeys(ADOPT.lastKeys, resources, sender.value),
    ],
    args: encodeArgs(ADOPT.args, { ...terms, sender: sender.value, sender_token: sender.token }),
  };
}
