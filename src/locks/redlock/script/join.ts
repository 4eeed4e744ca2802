/** Copies an exclusive lock that a quorum has granted to another server. */

import source from '../../../../lua/locks/join.lua';
import { type Claim, encodeArgs, encodeKeys, type Request } from '../message/request.ts';
import { type GrantReply, parseGrant } from './acquire.ts';

export const JOIN = {
  name: 'join',
  source,
  head: 'record',
  needsCheck: true,
  waitsForDisk: true,
  keys: ['lock', 'counter', 'tombstone'],
  args: ['count', 'value', 'ttl_ms', 'token'],
} as const;

export function joinRequest({ resources, value }: Claim, ttlMs: number, token: number): Request<GrantReply> {
  const args = encodeArgs(JOIN.args, { count: resources.length, value, ttl_ms: ttlMs, token });
  return { script: JOIN, keys: encodeKeys(JOIN.keys, resources, value), args, parse: parseGrant };
}
