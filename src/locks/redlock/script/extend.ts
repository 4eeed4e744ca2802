/** Extends or confirms a lock, and reclaims it during a grace period. */

import source from '../../../../lua/locks/extend.lua';
import { type Answer, findField } from '../message/answer.ts';
import { type Claim, encodeArgs, encodeKeys, type Request } from '../message/request.ts';

export const EXTEND = {
  name: 'extend',
  source,
  head: 'record',
  needsCheck: true,
  waitsForDisk: true,
  keys: ['lock', 'counter', 'tombstone', 'confirmed'],
  args: ['count', 'value', 'ttl_ms', 'token', 'mode', 'action', 'insists_on'],
} as const;

export interface Extension {
  /** With the action `assert`, this is the lock's remaining time. */
  readonly ttlMs: number;
  readonly token: number;
  /** `assert` only confirms that the lock is still held. */
  readonly action: 'extend' | 'assert';
  /** The grace period in which the server has answered `contested`, if the holder insists on its lock. */
  readonly insistsOn?: string;
}

export interface ExtendReply {
  /** `contested` means that the lock is missing, and that the server has granted a larger token. */
  readonly kind: 'extended' | 'lost' | 'contested';
  /** The end of the server's grace period, until it has recovered. */
  readonly graceEnd: string | undefined;
  /** The cause of that grace period, if the lock is contested. */
  readonly why: string | undefined;
}

export function extendRequest(
  claim: Claim,
  { ttlMs, token, action, insistsOn = 'no' }: Extension,
): Request<ExtendReply> {
  const { resources, value, mode = 'exclusive' } = claim;
  const terms = { count: resources.length, value, ttl_ms: ttlMs, token, mode, action, insists_on: insistsOn };
  const keys = encodeKeys(EXTEND.keys, resources, value);
  return { script: EXTEND, keys, args: encodeArgs(EXTEND.args, terms), parse: parseExtended };
}

export function parseExtended(answer: Answer): ExtendReply | undefined {
  const [kind] = answer;
  if (kind !== 'extended' && kind !== 'lost' && kind !== 'contested') return undefined;
  return { kind, graceEnd: findField(answer, 'until_ms'), why: findField(answer, 'why') };
}
