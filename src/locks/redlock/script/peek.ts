/** Asks who holds a lock. */

import source from '../../../../lua/locks/peek.lua';
import { type Answer, findField, findNumber } from '../message/answer.ts';
import type { ResourceKeys } from '../message/key.ts';
import { encodeKeys, type Request } from '../message/request.ts';
import { parseQuarantined, type Quarantined } from './acquire.ts';

export const PEEK = {
  name: 'peek',
  source,
  head: 'record',
  needsCheck: true,
  keys: ['lock', 'counter'],
  args: [],
} as const;

export type PeekReply =
  | { readonly kind: 'free' }
  /** For a read lock, this has the reader that stays longest, and the latest token. `leftMs` is -1 without a TTL. */
  | { readonly kind: 'holder'; value: string; token: number; leftMs: number; readers: number };

export function peekRequest(resource: ResourceKeys): Request<PeekReply | Quarantined> {
  return { script: PEEK, keys: encodeKeys(PEEK.keys, [resource]), args: [], parse: parsePeeked };
}

function parsePeeked(answer: Answer): PeekReply | Quarantined | undefined {
  const [kind] = answer;
  if (kind === 'quarantined') return parseQuarantined(answer);
  if (kind !== 'holder') return kind === 'free' ? { kind } : undefined;
  const [token, leftMs] = [findNumber(answer, 'token'), findNumber(answer, 'left_ms')];
  return {
    kind,
    value: findField(answer, 'value') ?? '',
    token,
    leftMs,
    readers: findNumber(answer, 'readers'),
  };
}
