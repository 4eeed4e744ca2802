/** Asks a cluster since when one of its nodes has evicted nothing. */

import source from '../../../../lua/locks/evictions.lua';
import { findField } from '../message/answer.ts';
import { encodeArgs, type Request } from '../message/request.ts';

export const EVICTIONS = {
  name: 'evictions',
  source,
  head: 'head',
  isUnbatched: true,
  keys: [],
  args: ['node', 'sighting'],
} as const;

export function evictionsRequest(
  node: string,
  sighting: string,
): Request<{ kind: 'dated'; firstSighting: string }> {
  return {
    script: EVICTIONS,
    keys: [],
    args: encodeArgs(EVICTIONS.args, { node, sighting }),
    parse: (answer) =>
      answer[0] === 'dated'
        ? { kind: 'dated', firstSighting: findField(answer, 'evictions') ?? '' }
        : undefined,
  };
}
