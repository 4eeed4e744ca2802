/** Asks a server whether it may have lost locks, which starts a grace period if so. */

import source from '../../../../lua/locks/check.lua';
import { type Answer, findField } from '../message/answer.ts';
import type { Request } from '../message/request.ts';

export const CHECK = {
  name: 'check',
  source,
  head: 'head',
  keys: ['witness'],
  lastKeys: ['absent'],
  args: [
    'grace_ms',
    'overlap_ms',
    'flags',
    'last_id',
    'info',
    'synced_id',
    'last_since',
    'nodes',
    'age_ms',
    'disconnected_ms',
    'setup',
    'last_term',
    'evictions',
  ],
} as const;

const KINDS = ['checked', 'needs-facts', 'needs-slots', 'needs-database', 'needs-evictions'] as const;

export interface CheckReply {
  /**
   * Only `checked` is final. Otherwise the client must run the script again: with `ServerInfo` after `needs-facts`, once it
   * has checked the hash slots that it knows after `needs-slots`, once it has restored its database after `needs-database`, or
   * with the answer of evictions.lua after `needs-evictions`.
   */
  readonly kind: (typeof KINDS)[number];
  readonly availableDetections: string;
  /** The server's run ID or replication ID, or an empty string if it reveals neither. */
  readonly id: string;
  readonly since: string;
  readonly hasStartedGrace: boolean;
  readonly graceLeftMs: number;
  /** Whether the grace period only follows an eviction, which each hash slot notices by itself. */
  readonly isEviction: boolean;
  /** Whether this client has seen other data at this address, so that an empty server can't be new. */
  readonly hasSeenOtherData: boolean;
  /** The cluster node's ID and its term as a master, which changes with every promotion. */
  readonly nodeTerm: string;
  readonly clusterEpoch: number;
  /** The argument for evictions.lua. */
  readonly evictionSighting: string;
  /** The time left of the grace period that a reconnect has started on a server without an identity. */
  readonly doubtLeftMs: number;
  /** A different `setup` that another client is using, or an empty string. */
  readonly otherSetup: string;
  /** The words of check/traits.lua. Only a client's first check of a server returns them. */
  readonly traits: readonly string[];
}

/** @param absent a key that never exists, if the script must prove that the connection isn't in database 0 */
export function checkRequest(
  { witness, absent }: { readonly witness: string; readonly absent: string | undefined },
  fields: Readonly<Record<(typeof CHECK.args)[number], string | number>>,
): Request<CheckReply> {
  const args = CHECK.args.map((name) => `${name}=${fields[name]}`);
  return {
    script: CHECK,
    keys: absent === undefined ? [witness] : [witness, absent],
    args,
    parse: parseChecked,
  };
}

function parseChecked(answer: Answer): CheckReply | undefined {
  const kind = KINDS.find((each) => each === answer[0]);
  if (kind === undefined) return undefined;
  const field = (name: string) => findField(answer, name) ?? '';
  return {
    kind,
    availableDetections: field('signs'),
    id: field('id'),
    since: field('since'),
    hasStartedGrace: field('grace') === 'begun',
    isEviction: field('grace') === 'evicted',
    graceLeftMs: Number(field('grace_left_ms')),
    hasSeenOtherData: field('reason') === 'data_loss',
    nodeTerm: field('node_term'),
    clusterEpoch: Number(field('epoch')),
    evictionSighting: field('evictions'),
    doubtLeftMs: Number(field('doubt_left_ms')),
    otherSetup: field('other_setup'),
    traits: findField(answer, 'traits')?.split(',') ?? [],
  };
}
