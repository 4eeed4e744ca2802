/** Extends or releases a lock without naming any key but the lock's own, which works while its hash slot migrates. */

import source from '../../../../lua/locks/touch.lua';
import { parseReleased, type ReleaseReply } from '../message/release-reply.ts';
import { type Claim, encodeArgs, encodeKeys, type LeaseRequest, type Request } from '../message/request.ts';
import { type ExtendReply, parseExtended } from './extend.ts';
import { touchBackup } from './touch-backup.ts';

export const TOUCH = {
  name: 'touch',
  source,
  head: 'head',
  ignoresRecord: true,
  waitsForDisk: true,
  isUnbatched: true,
  keys: ['lock'],
  args: ['value', 'ttl_ms', 'action'],
} as const;

export function lockKeyOnlyExtendRequest(claim: Claim, ttlMs: number): LeaseRequest<ExtendReply> {
  return { ...touch(claim, ttlMs, 'extend'), parse: parseExtended, claim, ttlMs, isAcquisition: false };
}

export function lockKeyOnlyReleaseRequest(claim: Claim): Request<ReleaseReply> {
  return { ...touch(claim, 0, 'release'), parse: parseReleased };
}

function touch({ resources, value }: Claim, ttlMs: number, action: 'extend' | 'release') {
  const args = encodeArgs(TOUCH.args, { value, ttl_ms: ttlMs, action });
  return { script: TOUCH, keys: encodeKeys(TOUCH.keys, resources), args };
}

/** Releases a lock while its hash slot migrates, and then its backup, which would otherwise bring it back. */
export function migratingReleaseRequest(claim: Claim): Request<ReleaseReply> {
  return {
    ...lockKeyOnlyReleaseRequest(claim),
    fallback: (reply, server) =>
      reply.kind === 'released'
        ? { ...touchBackup(claim, { action: 'release', amount: reply.count }, server), parse: parseReleased }
        : undefined,
  };
}

/** Extends a lock that another process has acquired, and its backup if it has one. */
export function rebuiltExtendRequest(claim: Claim, ttlMs: number): LeaseRequest<ExtendReply> {
  return {
    ...lockKeyOnlyExtendRequest(claim, ttlMs),
    fallback: (reply, server) =>
      reply.kind === 'extended'
        ? { ...touchBackup(claim, { action: 'extend-if-any', amount: ttlMs }, server), parse: parseExtended }
        : undefined,
  };
}
