/** Pauses a master that has been replaced. */

import source from '../../../../lua/locks/retire.lua';
import { parseKeywords } from '../message/answer.ts';
import { encodeArgs, type Request } from '../message/request.ts';

export const RETIRE = {
  name: 'retire',
  source,
  head: 'head',
  keys: [],
  args: ['pause_ms', 'new_master_since'],
} as const;

export function retireRequest(pauseMs: number, since: string): Request<{ kind: 'retired' | 'unchanged' }> {
  const args = encodeArgs(RETIRE.args, { pause_ms: pauseMs, new_master_since: since });
  return { script: RETIRE, keys: [], args, parse: parseKeywords('retired', 'unchanged') };
}
