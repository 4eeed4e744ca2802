/** Reads a server's identity, and exchanges lists of servers between quorums. */

import source from '../../../../lua/locks/identify.lua';
import { type Answer, findField, findNumber } from '../message/answer.ts';
import { encodeArgs, type Request } from '../message/request.ts';

export const IDENTIFY = {
  name: 'identify',
  source,
  head: 'head',
  isUnbatched: true,
  keys: [],
  args: [
    'request_name',
    'grace_ms',
    'own_list',
    'details',
    'own_rank',
    'own_read_at_ms',
    'lease_ms',
    'withdrawn',
  ],
} as const;

export interface ListedServer {
  /** The client's name for the server, percent-encoded. */
  readonly name: string;
  /** Undefined if the server hasn't answered that client. */
  readonly identity: string | undefined;
}

export interface ServerList {
  /** Equal for all clients that have the same servers and the same quorum. */
  readonly id: string;
  readonly mayBeSilent: number;
  readonly servers: readonly ListedServer[];
}

/** A list as one server stores it. The times are those of that server's clock. */
export interface StoredList extends ServerList {
  /** Lower for a list that this server has stored earlier. */
  readonly rank: number;
  /** The earliest time at which the identities can have been read. */
  readonly readAtMs: number;
  /** Whether its last client had found no earlier list in its way. */
  readonly isAdmitted: boolean;
  /** Whether that was so at any time under this rank. Its client may then hold locks, even if it has to wait now. */
  readonly wasAdmitted: boolean;
}

export interface IdentityReply {
  readonly kind: 'identified';
  readonly identity: string;
  readonly serverTimeMs: number;
  readonly processId: string | undefined;
  /** For how long the server has had this identity for certain. */
  readonly ageMs: number;
  readonly previousRequestName: string | undefined;
  readonly hasSingleServerClient: boolean;
  readonly lists: readonly StoredList[];
}

export type IdentifyReply = IdentityReply | { readonly kind: 'paused' };

/** The first word of a list's details. */
export const ADMISSION_CODES = { never: '0', current: '1', earlier: '2' } as const;
export type Admission = keyof typeof ADMISSION_CODES;

export interface IdentifyParams {
  readonly name: string;
  readonly graceMs: number;
  /** The list to store. Without one, the request only reads. */
  readonly list: ServerList | undefined;
  readonly admission: Admission;
  readonly rank: number | undefined;
  readonly readAtMs: number;
  readonly leaseMs: number;
  /** The IDs of lists to remove. */
  readonly withdrawn: readonly string[];
}

const NONE = '-';
/** Marks a name in the place of an identity. */
const UNIDENTIFIED = '?';

export function createServerList(servers: readonly ListedServer[], mayBeSilent: number): ServerList {
  const toWord = ({ identity, name }: ListedServer) => identity ?? UNIDENTIFIED + name;
  const sorted = servers.toSorted((a, b) => (toWord(a) < toWord(b) ? -1 : 1));
  return { id: [mayBeSilent, ...sorted.map(toWord)].join(','), mayBeSilent, servers: sorted };
}

export function identifyRequest(params: IdentifyParams): Request<IdentifyReply> {
  const args = encodeArgs(IDENTIFY.args, {
    request_name: params.name,
    grace_ms: params.graceMs,
    own_list: params.list?.id ?? NONE,
    details: [
      ADMISSION_CODES[params.admission],
      ...(params.list?.servers.map(({ name }) => name) ?? []),
    ].join(','),
    own_rank: params.rank ?? NONE,
    own_read_at_ms: params.readAtMs,
    lease_ms: params.leaseMs,
    withdrawn: params.withdrawn.join('|') || NONE,
  });
  return { script: IDENTIFY, keys: [], args, parse: parseIdentity };
}

function parseIdentity(answer: Answer): IdentifyReply | undefined {
  const [kind] = answer;
  if (kind !== 'identified') return kind === 'paused' ? { kind } : undefined;
  const field = (name: string) => (findField(answer, name) === NONE ? undefined : findField(answer, name));
  return {
    kind,
    identity: field('identity') ?? '',
    serverTimeMs: findNumber(answer, 'now_ms'),
    processId: field('process'),
    ageMs: findNumber(answer, 'age_ms'),
    previousRequestName: field('previous_request'),
    hasSingleServerClient: field('alone') === 'yes',
    lists: field('lists')?.split('|').map(parseList) ?? [],
  };
}

function parseList(entry: string): StoredList {
  const [id = '', details = '', rank, readAtMs] = entry.split(';');
  const [admission, ...names] = details.split(',');
  const [mayBeSilent, ...words] = id.split(',');
  const servers = words.map((word, index) => ({
    name: names[index] ?? '',
    identity: word.startsWith(UNIDENTIFIED) ? undefined : word,
  }));
  return {
    id,
    mayBeSilent: Number(mayBeSilent),
    servers,
    rank: Number(rank),
    readAtMs: Number(readAtMs),
    isAdmitted: admission === ADMISSION_CODES.current,
    wasAdmitted: admission === ADMISSION_CODES.current || admission === ADMISSION_CODES.earlier,
  };
}
