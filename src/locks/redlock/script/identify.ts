/** Reads a server's identity, and exchanges lists of identities between quorums. */

import source from '../../../../lua/locks/identify.lua';
import { type Answer, findField, findNumber } from '../message/answer.ts';
import { encodeArgs, type Request } from '../message/request.ts';

export const IDENTIFY = {
  name: 'identify',
  source,
  head: 'head',
  isUnbatched: true,
  keys: [],
  args: ['request_name', 'own_list'],
} as const;

/** A client's servers, as it stores them on one of them. */
export interface ServerList {
  /** The earliest time at which the identities can have been read, by that server's clock. */
  readonly readAtMs: number;
  readonly mayBeSilent: number;
  readonly identities: readonly string[];
}

export interface IdentityReply {
  readonly kind: 'identified';
  readonly identity: string;
  readonly serverTimeMs: number;
  readonly previousRequestName: string;
  readonly list: ServerList | undefined;
}

export function identifyRequest(
  name: string,
  list: ServerList | undefined,
): Request<IdentityReply | { kind: 'paused' }> {
  const encoded =
    list === undefined ? 'none' : [list.readAtMs, list.mayBeSilent, ...list.identities].join(',');
  const args = encodeArgs(IDENTIFY.args, { request_name: name, own_list: encoded });
  return { script: IDENTIFY, keys: [], args, parse: parseIdentity };
}

function parseIdentity(answer: Answer): IdentityReply | { kind: 'paused' } | undefined {
  const [kind] = answer;
  if (kind !== 'identified') return kind === 'paused' ? { kind } : undefined;
  const identity = findField(answer, 'identity') ?? '';
  const previousRequestName = findField(answer, 'previous_request') ?? '';
  const [readAtMs, mayBeSilent, ...identities] = (findField(answer, 'list') ?? '').split(',');
  const list = identities.includes(identity)
    ? { readAtMs: Number(readAtMs), mayBeSilent: Number(mayBeSilent), identities }
    : undefined;
  return { kind, identity, serverTimeMs: findNumber(answer, 'now_ms'), previousRequestName, list };
}
