/** Repeats a request of touch.lua on the locks' backup copies. The answer has the same form as that request's. */

import source from '../../../../lua/locks/touch-backup.lua';
import {
  type AnsweringServer,
  type Claim,
  encodeArgs,
  encodeKeys,
  type Request,
} from '../message/request.ts';

export const TOUCH_BACKUP = {
  name: 'touch-backup',
  source,
  head: 'head',
  waitsForDisk: true,
  isUnbatched: true,
  keys: [],
  args: ['value', 'amount', 'action', 'record'],
} as const;

/** @param amount the new TTL in milliseconds, or the number of locks released */
export function touchBackup(
  { resources, value }: Claim,
  { action, amount }: { readonly action: 'extend' | 'extend-if-any' | 'release'; readonly amount: number },
  server: AnsweringServer,
): Omit<Request, 'parse' | 'fallback'> {
  const locks = encodeKeys(['lock'], resources);
  const record = server.restartRecordKeyFor(locks[0]!);
  const args = [...encodeArgs(TOUCH_BACKUP.args, { value, amount, action, record }), ...locks];
  return { script: TOUCH_BACKUP, firstKey: record, keys: [], args };
}
