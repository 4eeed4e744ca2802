/** Routes a request by its keys as redis-server does, and builds the MOVED and ASK redirections. */
import type { ByteString } from '../../../base/bytes.ts';
import { hashSlotOf } from '../../../base/cluster/hash-slot.ts';
import { ErrorReply } from '../../../base/reply.ts';
import type { RoutingMode } from '../../core/client/routing-mode.ts';
import { type Command, FLAGS } from '../../core/command/command.ts';
import { keyPositions } from '../../core/command/key-spec.ts';
import type { Database } from '../../keyspace/database.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { endpointOf } from '../state/endpoint.ts';
import type { Member } from '../state/member.ts';

export const CROSS_SLOT = new ErrorReply("CROSSSLOT Keys in request don't hash to the same slot");
export const SLOT_NOT_SERVED = new ErrorReply('CLUSTERDOWN Hash slot not served');
export const CLUSTER_DOWN = new ErrorReply('CLUSTERDOWN The cluster is down');
export const DOWN_FOR_WRITES = new ErrorReply(
  'CLUSTERDOWN The cluster is down and only accepts read commands',
);
const TRY_AGAIN = new ErrorReply('TRYAGAIN Multiple keys request during rehashing of slot');

/** A command with its arguments. */
export interface Request {
  readonly command: Command;
  readonly argv: readonly ByteString[];
}

export interface ClientRoutingFlags {
  readonly isReadonly: boolean;
  readonly isAsking: boolean;
}

/**
 * The result of routing: an error or redirection, or the slot in which this node serves the request. `slot` is -1 if
 * there are no keys.
 */
export type Route = ErrorReply | { readonly slot: number };

const NO_KEYS_ROUTE: Route = { slot: -1 };

/** The slot that all keys of the requests share, and how many of those keys exist on this node. */
interface KeysInSlot {
  readonly slot: number;
  readonly hasMultipleKeys: boolean;
  readonly missingCount: number;
  readonly presentCount: number;
}

/** Routes one request, or all requests of a transaction together. `db` is used to check which keys exist. */
export function routeRequests(
  state: ClusterState,
  db: Database,
  client: ClientRoutingFlags,
  requests: readonly Request[],
): Route {
  const found = findKeySlot(state, db, requests);
  if (found === undefined || found instanceof ErrorReply) return found ?? NO_KEYS_ROUTE;
  const down = state.isOk ? undefined : errorWhenDown(state, requests);
  return down ?? routeToOwner(state, found, client, requests);
}

/**
 * Routes a command of a script that has already written. The script finishes even if the cluster has gone down since it
 * started, or if another node has taken over `client.slot`, the slot of its keys.
 */
export function routeAfterWrite(
  state: ClusterState,
  db: Database,
  client: RoutingMode,
  request: Request,
): Route {
  const found = findKeySlot(state, db, [request]);
  if (found === undefined || found instanceof ErrorReply) return found ?? NO_KEYS_ROUTE;
  const { slot } = found;
  const isLost =
    slot === client.slot &&
    state.slotOwners.ownerOf(slot) !== state.myself &&
    !state.importSourceBySlot.has(slot);
  return isLost ? { slot } : routeToOwner(state, found, client, [request]);
}

function routeToOwner(
  state: ClusterState,
  found: KeysInSlot,
  client: ClientRoutingFlags,
  requests: readonly Request[],
): Route {
  const { slot } = found;
  const owner = state.slotOwners.ownerOf(slot) as Member;
  const served = { slot };
  const migratingTo = owner === state.myself ? state.migrationTargetBySlot.get(slot) : undefined;
  const isImporting = migratingTo === undefined && state.importSourceBySlot.has(slot);
  if ((migratingTo !== undefined || isImporting) && requests[0]?.command.name === 'migrate') return served;
  if (migratingTo !== undefined && found.missingCount > 0)
    return found.presentCount > 0
      ? TRY_AGAIN
      : redirectionError(state, `ASK ${slot}`, state.members.get(migratingTo) ?? owner);
  if (isImporting && (client.isAsking || requests.some(({ command }) => hasFlag(command, FLAGS.asking))))
    return found.hasMultipleKeys && found.missingCount > 0 ? TRY_AGAIN : served;
  if (owner === state.myself) return served;
  return owner === state.myself.master && isServedByReplica(client, requests)
    ? served
    : redirectionError(state, `MOVED ${slot}`, owner);
}

/**
 * Finds the slot of the requests' keys, or returns undefined if they have no keys. Returns an error if the first key's
 * slot has no owner, or if another key is in a different slot.
 */
function findKeySlot(
  state: ClusterState,
  db: Database,
  requests: readonly Request[],
): KeysInSlot | ErrorReply | undefined {
  let first: ByteString | undefined;
  let slot = -1;
  let hasMultipleKeys = false;
  let missingCount = 0;
  let presentCount = 0;
  for (const { command, argv } of requests)
    for (const position of keyPositions(command.keys ?? [], argv) ?? []) {
      const key = argv[position];
      if (key === undefined) continue;
      const ownSlot = hashSlotOf(key);
      if (first === undefined) {
        first = key;
        slot = ownSlot;
        if (state.slotOwners.ownerOf(slot) === undefined) return SLOT_NOT_SERVED;
      } else if (ownSlot !== slot) return CROSS_SLOT;
      else if (key !== first) hasMultipleKeys = true;
      const isOpen = state.migrationTargetBySlot.has(slot) || state.importSourceBySlot.has(slot);
      if (!isOpen || isShardPubSub(command)) continue;
      if (db.peek(key) === undefined) missingCount++;
      else presentCount++;
    }
  return first === undefined ? undefined : { slot, hasMultipleKeys, missingCount, presentCount };
}

function errorWhenDown({ settings }: ClusterState, requests: readonly Request[]): ErrorReply | undefined {
  if (requests.some(({ command }) => isShardPubSub(command)))
    return settings.allowsShardPubSubWhenDown ? undefined : CLUSTER_DOWN;
  if (!settings.allowsReadsWhenDown) return CLUSTER_DOWN;
  return requests.some(({ command }) => hasFlag(command, FLAGS.write)) ? DOWN_FOR_WRITES : undefined;
}

function isServedByReplica({ isReadonly }: ClientRoutingFlags, requests: readonly Request[]): boolean {
  if (requests.some(({ command }) => hasFlag(command, FLAGS.write))) return false;
  return isReadonly || requests.some(({ command }) => isShardPubSub(command));
}

/** Whether the command is SPUBLISH, SSUBSCRIBE or SUNSUBSCRIBE, whose keys are channels. */
function isShardPubSub(command: Command): boolean {
  return hasFlag(command, FLAGS.pubsub) && command.keys !== undefined;
}

function hasFlag(command: Command, flag: number): boolean {
  return (command.mask & flag) !== 0;
}

/** Builds a redirection error, such as `MOVED 866 127.0.0.1:7001`. */
export function redirectionError(
  state: ClusterState,
  why: `MOVED ${number}` | `ASK ${number}`,
  to: Member,
): ErrorReply {
  return new ErrorReply(`${why} ${endpointOf(state, to)}:${to.address.port}`);
}
