/** CLUSTER NODES, SLOTS, SHARDS, REPLICAS, INFO and LINKS: the cluster as this node sees it. */
import { type ByteString, bytes } from '../../../base/bytes.ts';
import { SLOT_COUNT } from '../../../base/cluster/hash-slot.ts';
import { ErrorReply, MapReply, type Reply } from '../../../base/reply.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { endpointOf } from '../state/endpoint.ts';
import { isMaster, type Member } from '../state/member.ts';
import type { ClusterHandler, ClusterRequest } from './request.ts';

interface SlotRange {
  readonly first: number;
  readonly last: number;
  readonly owner: Member;
}

/** Returns the assigned slots in order, merging consecutive slots of the same owner into ranges. */
export function assignedSlotRanges({ slotOwners }: ClusterState): readonly SlotRange[] {
  const ranges: SlotRange[] = [];
  for (let first = 0; first < SLOT_COUNT;) {
    const owner = slotOwners.ownerOf(first);
    let next = first + 1;
    while (next < SLOT_COUNT && slotOwners.ownerOf(next) === owner) next++;
    if (owner !== undefined) ranges.push({ first, last: next - 1, owner });
    first = next;
  }
  return ranges;
}

export const slots: ClusterHandler = (request) => {
  const { state } = request.step;
  return assignedSlotRanges(state).map(({ first, last, owner }) => [
    first,
    last,
    slotsNodeReply(state, owner),
    ...state
      .replicasOf(owner)
      .filter((replica) => replica.health !== 'failed' && replicationOffsetOf(request, replica) > 0)
      .map((replica) => slotsNodeReply(state, replica)),
  ]);
};

/** Describes a node for CLUSTER SLOTS: endpoint, port, ID, and a map of its other addresses. */
function slotsNodeReply(state: ClusterState, member: Member): Reply {
  const { id, address } = member;
  const { preferredEndpoint } = state.settings;
  const endpoint = preferredEndpoint === 'unknown-endpoint' ? null : bytes(endpointOf(state, member));
  const others = [
    ...(preferredEndpoint === 'ip' ? [] : ['ip', address.ip]),
    ...(preferredEndpoint === 'hostname' || address.hostname === '' ? [] : ['hostname', address.hostname]),
  ];
  return [endpoint, address.port, id, new MapReply(others.map(bytes))];
}

function replicationOffsetOf({ step }: ClusterRequest, member: Member): number {
  return member === step.state.myself ? step.data.replicationOffset : member.replicationOffset;
}

export const shards: ClusterHandler = (request) => {
  const { state } = request.step;
  const ranges = assignedSlotRanges(state);
  return [...state.members.values()].filter(isMaster).map((master) => {
    const own = ranges.filter(({ owner }) => owner === master);
    return new MapReply([
      bytes('slots'),
      own.flatMap(({ first, last }) => [first, last]),
      bytes('nodes'),
      [master, ...state.replicasOf(master)].map((member) => shardsNodeReply(request, member)),
    ]);
  });
};

function shardsNodeReply(request: ClusterRequest, member: Member): Reply {
  const { id, address, health } = member;
  const offset = replicationOffsetOf(request, member);
  const isLoading = !isMaster(member) && offset === 0;
  const fields: Readonly<Record<string, Reply>> = {
    id,
    port: address.port,
    ip: bytes(address.ip),
    endpoint: bytes(endpointOf(request.step.state, member)),
    ...(address.hostname !== '' && { hostname: bytes(address.hostname) }),
    role: bytes(isMaster(member) ? 'master' : 'replica'),
    'replication-offset': offset,
    health: bytes(health === 'failed' ? 'fail' : isLoading ? 'loading' : 'online'),
  };
  return new MapReply(Object.entries(fields).flatMap(([name, value]) => [bytes(name), value]));
}

export const nodes: ClusterHandler = (request) => {
  const ranges = assignedSlotRanges(request.step.state);
  const lines = [...request.step.state.members.values()].map((member) =>
    describeNode(request, member, ranges),
  );
  return bytes(lines.map((line) => `${line}\n`).join(''));
};

export const replicas: ClusterHandler = (request) => {
  const { state } = request.step;
  const [id = ''] = request.args;
  const master = state.members.get(id as ByteString);
  if (master === undefined) throw new ErrorReply(`ERR Unknown node ${id}`);
  if (!isMaster(master)) throw new ErrorReply('ERR The specified node is not a master');
  return state.replicasOf(master).map((replica) => bytes(describeNode(request, replica, [])));
};

/** Formats one line of CLUSTER NODES: `id ip:port@bus-port[,hostname] flags master ping pong epoch link slots`. */
function describeNode(request: ClusterRequest, member: Member, ranges: readonly SlotRange[]): string {
  const { state } = request.step;
  const { ip, port, busPort, hostname } = member.address;
  const isConnected = member === state.myself || request.isConnected(member.address);
  const own = ranges
    .filter(({ owner }) => owner === member)
    .map(({ first, last }) => (first === last ? `${first}` : `${first}-${last}`));
  return [
    member.id,
    `${ip}:${port}@${busPort}${hostname === '' ? '' : `,${hostname}`}`,
    flagsOf(state, member),
    member.master?.id ?? '-',
    member.pingSentAtMs,
    member.pongReceivedAtMs,
    (member.master ?? member).configEpoch,
    isConnected ? 'connected' : 'disconnected',
    ...own,
    ...(member === state.myself ? describeOpenSlots(state) : []),
  ].join(' ');
}

function flagsOf({ myself }: ClusterState, member: Member): string {
  const flags: Readonly<Record<string, boolean>> = {
    myself: member === myself,
    master: isMaster(member),
    slave: member.master !== undefined,
    'fail?': member.health === 'suspected',
    fail: member.health === 'failed',
    handshake: member.handshake !== 'none',
    noaddr: member.hasNoAddress,
    nofailover: member.noFailover,
  };
  return Object.keys(flags)
    .filter((name) => flags[name])
    .join(',');
}

function describeOpenSlots({ migrationTargetBySlot, importSourceBySlot }: ClusterState): readonly string[] {
  const open = [
    ...[...migrationTargetBySlot].map(([slot, id]) => ({ slot, text: `[${slot}->-${id}]` })),
    ...[...importSourceBySlot].map(([slot, id]) => ({ slot, text: `[${slot}-<-${id}]` })),
  ];
  return open.sort((a, b) => a.slot - b.slot).map(({ text }) => text);
}

export const info: ClusterHandler = ({ step, messageStats }) => {
  const { state } = step;
  const masters = state.mastersWithSlots();
  const count = (health?: Member['health']): number =>
    masters
      .filter((master) => health === undefined || master.health === health)
      .reduce((sum, { slots }) => sum + slots.size, 0);
  const fields: Readonly<Record<string, string | number>> = {
    cluster_state: state.isOk ? 'ok' : 'fail',
    cluster_slots_assigned: count(),
    cluster_slots_ok: count('ok'),
    cluster_slots_pfail: count('suspected'),
    cluster_slots_fail: count('failed'),
    cluster_known_nodes: state.members.size,
    cluster_size: state.size,
    cluster_current_epoch: state.currentEpoch,
    cluster_my_epoch: state.myMaster.configEpoch,
    ...messageStats.infoFields('sent'),
    ...messageStats.infoFields('received'),
    total_cluster_links_buffer_limit_exceeded: 0,
  };
  return bytes(
    Object.entries(fields)
      .map(([name, value]) => `${name}:${value}\r\n`)
      .join(''),
  );
};

/**
 * Handles CLUSTER LINKS. Like redis-server, it reports two links for each connected node: one outgoing and one
 * incoming.
 */
export const links: ClusterHandler = ({ step, isConnected }) =>
  step
    .otherMembers()
    .filter(({ address }) => isConnected(address))
    .flatMap(({ id, createdAtMs }) =>
      ['to', 'from'].map((direction) => {
        const fields: Readonly<Record<string, Reply>> = {
          direction: bytes(direction),
          node: id,
          'create-time': createdAtMs,
          events: bytes('r'),
          'send-buffer-allocated': 0,
          'send-buffer-used': 0,
        };
        return new MapReply(Object.entries(fields).flatMap(([name, value]) => [bytes(name), value]));
      }),
    );
