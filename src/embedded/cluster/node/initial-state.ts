/** Builds the initial state of a ready-made cluster, in which every node already knows all others and their slots. */
import { SLOT_COUNT } from '../../../base/cluster/hash-slot.ts';
import { ClusterState } from '../state/cluster-state.ts';
import { type Member, MIN_SYNCED_OFFSET, type NodeAddress, type NodeId, newMember } from '../state/member.ts';

export interface PlannedNode {
  readonly id: NodeId;
  readonly address: NodeAddress;
  /** The index of the node's master, or undefined if the node is a master. */
  readonly master: number | undefined;
}

/** One node's view of the cluster. `members` lists all cluster nodes in the same order as the `PlannedNode` array. */
interface NodeView {
  readonly state: ClusterState;
  readonly members: readonly Member[];
}

/** Returns one state per node, in the same order. The slots are divided evenly among the masters. */
export function createInitialStates(nodes: readonly PlannedNode[], nowMs: number): readonly ClusterState[] {
  let first: NodeView | undefined;
  return nodes.map((_, own) => {
    const members = nodes.map((node) => createKnownMember(node, nowMs));
    for (const [index, { master }] of nodes.entries()) {
      if (master === undefined) continue;
      const [replica, leader] = [members[index]!, members[master]!];
      replica.master = leader;
      replica.shardId = leader.shardId;
    }
    const state = new ClusterState(members[own]!, nowMs);
    for (const member of members) state.members.set(member.id, member);
    const view = { state, members };
    if (first === undefined) distributeSlots(view);
    else copySlots(first, view);
    first ??= view;
    return state;
  });
}

function createKnownMember({ id, address }: PlannedNode, nowMs: number): Member {
  const member = newMember(id, address, nowMs);
  member.pongReceivedAtMs = nowMs;
  member.dataReceivedAtMs = nowMs;
  member.replicationOffset = MIN_SYNCED_OFFSET;
  return member;
}

/** The state of a node that knows no other, as after `CLUSTER RESET HARD`. */
export function createSingleNodeState(
  { id, address }: Omit<PlannedNode, 'master'>,
  nowMs: number,
): ClusterState {
  return new ClusterState(newMember(id, address, nowMs), nowMs);
}

function distributeSlots({ state, members }: NodeView): void {
  const masters = members.filter(({ master }) => master === undefined);
  for (const [index, master] of masters.entries()) {
    master.configEpoch = index + 1;
    const first = Math.round((index * SLOT_COUNT) / masters.length);
    const next = Math.round(((index + 1) * SLOT_COUNT) / masters.length);
    for (let slot = first; slot < next; slot++) state.assignSlot(slot, master);
  }
  state.currentEpoch = masters.length;
  state.size = masters.length;
  state.isOk = masters.length > 0;
}

/** Copies the slot assignment into another node's view. It is copied in bulk, so that large clusters start quickly. */
function copySlots(from: NodeView, { state, members }: NodeView): void {
  state.slotOwners.copyFrom(from.state.slotOwners, from.members, members);
  for (const [index, member] of members.entries()) {
    const { slots, configEpoch } = from.members[index]!;
    member.slots.copyFrom(slots);
    member.configEpoch = configEpoch;
  }
  const { currentEpoch, size, isOk } = from.state;
  Object.assign(state, { currentEpoch, size, isOk });
}
