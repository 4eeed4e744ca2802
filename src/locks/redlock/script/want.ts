/** Tells a server that a writer is waiting, so that it admits no new readers. */

import source from '../../../../lua/locks/want.lua';
import { parseKeywords } from '../message/answer.ts';
import type { ResourceKeys } from '../message/key.ts';
import { encodeArgs, encodeKeys, type Request } from '../message/request.ts';

export const WANT = {
  name: 'want',
  source,
  head: 'head',
  callArgs: ['publish'],
  keys: ['lock'],
  args: ['count', 'duration_ms', 'message', 'action'],
} as const;

/**
 * @param ms how long to keep new readers out. With 0, the server admits them again
 * @param message wakes the waiting readers then. It must be unique, because they ignore a repeated one
 */
export function writerWaitingRequest(
  resources: readonly ResourceKeys[],
  ms: number,
  message: string,
): Request<{ kind: 'wanted' }> {
  const action = ms > 0 ? 'mark' : 'unmark';
  const args = encodeArgs(WANT.args, { count: resources.length, duration_ms: ms, message, action });
  return { script: WANT, keys: encodeKeys(WANT.keys, resources), args, parse: parseKeywords('wanted') };
}
