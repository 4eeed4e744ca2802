/** Raises a server's fencing counters to the token that a round has chosen. */

import source from '../../../../lua/locks/raise.lua';
import { type Claim, encodeArgs, encodeKeys, type Request } from '../message/request.ts';
import { type GrantReply, parseGrant } from './acquire.ts';

export const RAISE = {
  name: 'raise',
  source,
  head: 'record',
  waitsForDisk: true,
  keys: ['lock', 'counter'],
  args: ['count', 'value', 'token'],
} as const;

export function raiseTokenRequest({ resources, value }: Claim, token: number): Request<GrantReply> {
  const args = encodeArgs(RAISE.args, { count: resources.length, value, token });
  return { script: RAISE, keys: encodeKeys(RAISE.keys, resources), args, parse: parseGrant };
}
