/** Asks which of a semaphore's permits are free. */

import source from '../../../../lua/locks/scan.lua';
import type { ResourceKeys } from '../message/key.ts';
import { encodeArgs, encodeKeys, type Request } from '../message/request.ts';

export const SCAN = {
  name: 'scan',
  source,
  head: 'head',
  isUnbatched: true,
  keys: ['lock'],
  args: ['detail', 'own_prefix'],
} as const;

export type ScannedPermit =
  | { readonly kind: 'free' }
  | {
      readonly kind: 'taken';
      /** Undefined if the permit has no TTL, or the scan didn't ask for details. */
      readonly remainingMs: number | undefined;
      /** The holder's lock value without its label, if it belongs to the client that scanned. */
      readonly ownName: string | undefined;
    };

const FREE: ScannedPermit = { kind: 'free' };

/** @param clientId is only given for a caller that may wait, and needs details */
export function scanRequest(
  permits: readonly ResourceKeys[],
  clientId?: string,
): Request<{ kind: 'permits'; permits: readonly ScannedPermit[] }> {
  const detail = clientId === undefined ? 'brief' : 'details';
  return {
    script: SCAN,
    keys: encodeKeys(SCAN.keys, permits),
    args: encodeArgs(SCAN.args, { detail, own_prefix: clientId ?? '' }),
    parse: ([kind, ...words]) => (kind === 'permits' ? { kind, permits: words.map(parsePermit) } : undefined),
  };
}

function parsePermit(word: string): ScannedPermit {
  if (word === '0') return FREE;
  const [ttl, ownName] = word.split('=');
  return { kind: 'taken', remainingMs: ttl === '-1' ? undefined : Number(ttl), ownName };
}
