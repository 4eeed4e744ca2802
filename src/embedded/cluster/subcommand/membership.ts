/**
 * The CLUSTER subcommands that change membership, roles and epochs: MEET, FORGET, REPLICATE, FAILOVER, RESET,
 * SET-CONFIG-EPOCH and BUMPEPOCH.
 */
import type { ByteString } from '../../../base/bytes.ts';
import { SLOT_COUNT } from '../../../base/cluster/hash-slot.ts';
import { SYNTAX_ERROR } from '../../../base/error-reply.ts';
import { ErrorReply, OK, Status } from '../../../base/reply.ts';
import { integerArg } from '../../core/command/argument.ts';
import { becomeReplicaOf, bumpConfigEpoch } from '../gossip/claim.ts';
import { promoteToMaster } from '../gossip/election.ts';
import { MANUAL_FAILOVER_TIMEOUT_MS, startHandshake } from '../gossip/receive.ts';
import { runReplicaTasks } from '../gossip/replica.ts';
import type { ClusterStep } from '../state/cluster-step.ts';
import { busPortOf, isMaster, type Member } from '../state/member.ts';
import type { ClusterHandler } from './request.ts';

const errorReply = (text: string): ErrorReply => new ErrorReply(`ERR ${text}`);

const FORGET_MYSELF = errorReply("I tried hard but I can't forget myself...");
const FORGET_MASTER = errorReply("Can't forget my master!");
const REPLICATE_MYSELF = errorReply("Can't replicate myself");
const REPLICATE_REPLICA = errorReply('I can only replicate a master, not a replica.');
const NOT_EMPTY = errorReply('To set a master the node must be empty and without assigned slots.');
const RESET_WITH_KEYS = errorReply("CLUSTER RESET can't be called with master nodes containing keys");
const NOT_A_REPLICA = errorReply('You should send CLUSTER FAILOVER to a replica');
const MASTER_FAILED = errorReply('Master is down or failed, please use CLUSTER FAILOVER FORCE');
const KNOWS_OTHER_NODES = errorReply(
  'The user can assign a config epoch only when the node does not know any other node.',
);
const EPOCH_ALREADY_SET = errorReply('Node config epoch is already non-zero');

const SINGLE_NODE_ERROR = errorReply(
  "Nodes in other processes cannot join this server: 'tidelock cluster' runs several nodes in one process",
);

const MAX_PORT = 65_535;
/** After CLUSTER FORGET, gossip about the forgotten node is ignored for this long, so that it isn't added back. */
const FORGET_TTL_MS = 60_000;

export const meet: ClusterHandler = ({ step, args }) => {
  const [ip = '', portText = '', busText] = args;
  const port = portArg(portText, 'base');
  const busPort = busText === undefined ? busPortOf(port) : portArg(busText, 'bus');
  const isValid = isIpAddress(ip) && port > 0 && port <= MAX_PORT && busPort > 0 && busPort <= MAX_PORT;
  if (!isValid) throw errorReply(`Invalid node address specified: ${ip}:${portText}`);
  if (step.state.isSingleNodeCluster) throw SINGLE_NODE_ERROR;
  startHandshake(step, { ip, port, busPort, hostname: '' }, 'meet');
  return OK;
};

function portArg(text: string, kind: 'base' | 'bus'): number {
  if (!/^-?\d{1,15}$/.test(text)) throw errorReply(`Invalid TCP ${kind} port specified: ${text}`);
  return Number(text);
}

function isIpAddress(text: string): boolean {
  return /^\d{1,3}(\.\d{1,3}){3}$/.test(text) || (text.includes(':') && /^[\da-f:.]+$/i.test(text));
}

export const forget: ClusterHandler = ({ step, args }) => {
  const { state } = step;
  const member = requireMember(step, args[0]);
  if (member === state.myself) throw FORGET_MYSELF;
  if (member === state.myself.master) throw FORGET_MASTER;
  state.forgottenUntilMsByNode.set(member.id, step.nowMs + FORGET_TTL_MS);
  state.removeMember(member);
  return OK;
};

export const replicate: ClusterHandler = ({ step, core, args }) => {
  const { state } = step;
  const master = requireMember(step, args[0]);
  if (master === state.myself) throw REPLICATE_MYSELF;
  if (!isMaster(master)) throw REPLICATE_REPLICA;
  const isInUse = state.myself.slots.size > 0 || core.keyspace.databases[0]?.size !== 0;
  if (isMaster(state.myself) && isInUse) throw NOT_EMPTY;
  becomeReplicaOf(step, master);
  return OK;
};

/** Returns the member with this ID. @throws ErrorReply if there is none */
function requireMember({ state }: ClusterStep, id: ByteString | undefined): Member {
  const member = id === undefined ? undefined : state.members.get(id);
  if (member === undefined) throw errorReply(`Unknown node ${id}`);
  return member;
}

export const failover: ClusterHandler = ({ step, args }) => {
  const { state, nowMs } = step;
  const how = args[0]?.toUpperCase();
  if (args.length > 1 || (how !== undefined && how !== 'FORCE' && how !== 'TAKEOVER')) throw SYNTAX_ERROR;
  const { master } = state.myself;
  if (master === undefined) throw NOT_A_REPLICA;
  if (master.health === 'failed' && how === undefined) throw MASTER_FAILED;
  if (how === 'TAKEOVER') {
    bumpConfigEpoch(step);
    promoteToMaster(step);
    return OK;
  }
  const isForced = how === 'FORCE';
  state.election = { startsAtMs: 0, hasAsked: false, epoch: 0, votes: new Set(), rank: 0 };
  state.manualFailover = {
    endsAtMs: nowMs + MANUAL_FAILOVER_TIMEOUT_MS,
    masterOffset: undefined,
    replica: undefined,
    mayStartElection: isForced,
  };
  if (isForced) runReplicaTasks(step);
  else step.send(master.address, { type: 'mfstart' });
  return OK;
};

export const reset: ClusterHandler = ({ step, core, args }) => {
  const { state } = step;
  const how = args[0]?.toUpperCase() ?? 'SOFT';
  if (how !== 'SOFT' && how !== 'HARD') throw SYNTAX_ERROR;
  const { myself } = state;
  if (isMaster(myself) && core.keyspace.databases[0]?.size !== 0) throw RESET_WITH_KEYS;
  if (!isMaster(myself)) core.keyspace.databases[0]?.clear();
  state.setMasterOf(myself, undefined);
  for (let slot = 0; slot < SLOT_COUNT; slot++) state.assignSlot(slot, undefined);
  for (const member of [...state.members.values()]) if (member !== myself) state.removeMember(member);
  state.migrationTargetBySlot.clear();
  state.importSourceBySlot.clear();
  state.manualFailover = undefined;
  if (how === 'HARD') resetHard(step);
  return OK;
};

function resetHard(step: ClusterStep): void {
  const { state } = step;
  const { myself } = state;
  state.members.delete(myself.id);
  myself.id = step.newId();
  state.members.set(myself.id, myself);
  state.currentEpoch = 0;
  state.lastVoteEpoch = 0;
  myself.configEpoch = 0;
}

export const setConfigEpoch: ClusterHandler = ({ step, args }) => {
  const { state } = step;
  const epoch = integerArg(args[0]!);
  if (epoch < 0) throw errorReply(`Invalid config epoch specified: ${epoch}`);
  if (state.members.size > 1) throw KNOWS_OTHER_NODES;
  if (state.myself.configEpoch !== 0) throw EPOCH_ALREADY_SET;
  state.myself.configEpoch = epoch;
  state.currentEpoch = Math.max(state.currentEpoch, epoch);
  return OK;
};

export const bumpEpoch: ClusterHandler = ({ step }) => {
  const result = bumpConfigEpoch(step) ? 'BUMPED' : 'STILL';
  return new Status(`${result} ${step.state.myself.configEpoch}` as ByteString);
};
