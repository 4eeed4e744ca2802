/**
 * One node's view of the cluster: members, slot owners, epochs and overall health. It is updated by the handlers for
 * messages, ticks and commands, none of which do any I/O.
 */
import { isMaster, type Member, type NodeAddress, type NodeId } from './member.ts';
import { SlotOwners } from './slot-owners.ts';
import { SlotSet } from './slot-set.ts';

/** The `cluster-*` settings that govern failure handling and redirections. */
export interface ClusterSettings {
  /** How long a node may be unresponsive before it is suspected. */
  nodeTimeoutMs: number;
  /** If false, the available slots are still served while others are down. */
  requiresFullCoverage: boolean;
  allowsReadsWhenDown: boolean;
  allowsShardPubSubWhenDown: boolean;
  /** How old a replica's data may be for it to be elected, in node timeouts. With 0, any age is allowed. */
  replicaValidityFactor: number;
  allowsReplicaMigration: boolean;
  /** Which form of a node's address appears in redirections and CLUSTER SLOTS. */
  preferredEndpoint: 'ip' | 'hostname' | 'unknown-endpoint';
  /** How many replicas a master must keep when one of them migrates to an orphaned master. */
  migrationBarrier: number;
}

const DEFAULT_SETTINGS: ClusterSettings = {
  nodeTimeoutMs: 15_000,
  requiresFullCoverage: true,
  allowsReadsWhenDown: false,
  allowsShardPubSubWhenDown: true,
  replicaValidityFactor: 10,
  allowsReplicaMigration: true,
  preferredEndpoint: 'ip',
  migrationBarrier: 1,
};

/** A replica's attempt to become master. */
export interface Election {
  /** The time at which the replica will ask for votes, or 0 before the first election. */
  startsAtMs: number;
  hasAsked: boolean;
  /** The epoch in which the replica asked for votes. */
  epoch: number;
  readonly votes: Set<NodeId>;
  /** How many replicas of the same master have newer data. */
  rank: number;
}

/** A failover requested with CLUSTER FAILOVER. */
export interface ManualFailover {
  readonly endsAtMs: number;
  /** The replication offset at which the master paused its clients. Only used on the replica. */
  masterOffset: number | undefined;
  /** The replica that takes over. Only used on the master. */
  readonly replica: NodeId | undefined;
  /** Whether the election may start, because the replica has caught up or FORCE was given. Only used on the replica. */
  mayStartElection: boolean;
}

export class ClusterState {
  readonly myself: Member;
  /** The address on which the node really listens, whatever it announces. */
  readonly listeningAddress: NodeAddress;
  readonly members = new Map<NodeId, Member>();
  /** The master of each slot. */
  readonly slotOwners = new SlotOwners();
  /** Slots that their owner no longer claims, and that no other node has claimed yet. */
  readonly unclaimedSlots = new Set<number>();
  /** `migrationTargetBySlot` maps outgoing slots to their target node, and `importSourceBySlot` maps incoming slots to their source node. */
  readonly migrationTargetBySlot = new Map<number, NodeId>();
  readonly importSourceBySlot = new Map<number, NodeId>();
  /** Nodes removed by CLUSTER FORGET, with the time until which gossip can't add them again. */
  readonly forgottenUntilMsByNode = new Map<NodeId, number>();
  settings: ClusterSettings = { ...DEFAULT_SETTINGS };
  currentEpoch = 0;
  /** The epoch of the last election in which this node voted. */
  lastVoteEpoch = 0;
  isOk = false;
  /**
   * Whether this is a single-node cluster that no other node can join. Until it has slots, it serves all keys like a
   * standalone server.
   */
  isSingleNodeCluster = false;
  /** The number of masters that own slots. */
  size = 1;
  startedAtMs: number;
  /** The last time at which this node could reach only a minority of the masters. */
  lastInMinorityAtMs = 0;
  tickCount = 0;
  election: Election = { startsAtMs: 0, hasAsked: false, epoch: 0, votes: new Set(), rank: 0 };
  manualFailover: ManualFailover | undefined;
  /** Incremented on every change of slots or roles. */
  version = 0;

  constructor(myself: Member, nowMs: number) {
    this.myself = myself;
    this.listeningAddress = myself.address;
    this.members.set(myself.id, myself);
    this.startedAtMs = nowMs;
  }

  /** Simulates a restart: clears the volatile state, and keeps the members and slots, as nodes.conf would. */
  restart(nowMs: number): void {
    this.startedAtMs = nowMs;
    this.isOk = false;
    this.election = { startsAtMs: 0, hasAsked: false, epoch: 0, votes: new Set(), rank: 0 };
    this.manualFailover = undefined;
    for (const member of this.members.values()) {
      member.pingSentAtMs = 0;
      member.pongReceivedAtMs = 0;
      member.dataReceivedAtMs = nowMs;
      member.failReportAtMsByNode.clear();
    }
    this.version++;
  }

  /** Abandons slot migrations, and takes all nodes for healthy without the usual delays. The next tick pings them all. */
  forgetFaults(): void {
    this.migrationTargetBySlot.clear();
    this.importSourceBySlot.clear();
    this.lastInMinorityAtMs = Number.NEGATIVE_INFINITY;
    for (const member of this.members.values()) {
      member.health = 'ok';
      member.pingSentAtMs = 0;
      member.pongReceivedAtMs = 0;
      member.failReportAtMsByNode.clear();
    }
    this.version++;
  }

  /** This node if it is a master, otherwise its master. */
  get myMaster(): Member {
    return this.myself.master ?? this.myself;
  }

  /** Assigns a slot to a node, or unassigns it. */
  assignSlot(slot: number, owner: Member | undefined): void {
    const before = this.slotOwners.ownerOf(slot);
    if (before === owner) return;
    before?.slots.delete(slot);
    owner?.slots.add(slot);
    this.slotOwners.set(slot, owner);
    this.unclaimedSlots.delete(slot);
    this.version++;
  }

  /** Gives all slots of one node to another, which has none. */
  transferSlots(from: Member, to: Member): void {
    to.slots.copyFrom(from.slots);
    from.slots.copyFrom(new SlotSet());
    this.slotOwners.transferSlots(from, to);
    this.version++;
  }

  /** Makes a node a replica of `master`, or a master if that is undefined. */
  setMasterOf(member: Member, master: Member | undefined): void {
    if (member.master === master) return;
    member.master = master;
    if (master !== undefined) member.shardId = master.shardId;
    if (master !== undefined) this.#dropSlots(member);
    this.version++;
  }

  replicasOf(master: Member): readonly Member[] {
    return [...this.members.values()].filter((member) => member.master === master);
  }

  /** Removes a node, its slots and all references to it. */
  removeMember(member: Member): void {
    this.#dropSlots(member);
    this.members.delete(member.id);
    for (const other of this.members.values()) {
      other.failReportAtMsByNode.delete(member.id);
      if (other.master === member) other.master = undefined;
    }
    this.version++;
  }

  /**
   * The number of votes needed to win an election or to mark a node as failed: a majority of the masters that own
   * slots.
   */
  get quorum(): number {
    return Math.floor(this.size / 2) + 1;
  }

  mastersWithSlots(): readonly Member[] {
    return [...this.members.values()].filter((member) => isMaster(member) && member.slots.size > 0);
  }

  #dropSlots(member: Member): void {
    if (member.slots.size === 0) return;
    member.slots.copyFrom(new SlotSet());
    this.slotOwners.unassignSlotsOf(member);
  }
}
