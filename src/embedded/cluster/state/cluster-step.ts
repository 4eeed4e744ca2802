/**
 * The context for handling one message, tick or command on a node. The cluster logic reads the state, the time and the
 * node's data from it, and records its output in it: messages to send, messages to publish and slots to clear. That
 * logic does no I/O itself.
 */
import type { ByteString } from '../../../base/bytes.ts';
import type { ClusterState } from './cluster-state.ts';
import { type Member, type NodeAddress, type NodeId, newMember } from './member.ts';
import type { Body, Gossip, Message } from './message.ts';

/** The information that the cluster logic needs about the node's data. */
export interface NodeData {
  /** The node's replication offset. */
  readonly replicationOffset: number;
  /** The milliseconds since a replica last heard from its master, or 0 while they are connected. */
  readonly dataAgeMs: number;
  /**
   * Whether a node is known to be running and reachable, so that it needn't be pinged. Only the in-process bus can know
   * this.
   */
  isKnownReachable(address: NodeAddress): boolean;
  newestKeys(slot: number, count: number): readonly ByteString[];
  countKeys(slot: number): number;
  /** The slots in which this node has keys. */
  slotsInUse(): ReadonlySet<number>;
  /** Makes a replica apply the writes that it has received, so that `replicationOffset` is up to date. */
  catchUp(): void;
}

export interface Envelope {
  readonly to: NodeAddress;
  readonly message: Message;
}

const NODE_ID_BYTES = 20;
/**
 * In a cluster with up to this many members, a gossip message describes all of them. In a larger cluster, it describes
 * a random sample of about this size.
 */
const FULL_GOSSIP_MAX_MEMBERS = 30;

export class ClusterStep {
  readonly state: ClusterState;
  readonly nowMs: number;
  readonly data: NodeData;
  readonly #world: StepWorld;
  readonly outbox: Envelope[] = [];
  readonly receivedPublishes: {
    readonly channel: ByteString;
    readonly message: ByteString;
    readonly isShard: boolean;
  }[] = [];
  /** Slots that this node has lost, and whose keys it must delete. */
  readonly lostSlots: number[] = [];
  /** Set when a change must be broadcast to all other nodes immediately. */
  needsBroadcast = false;

  constructor(state: ClusterState, data: NodeData, world: StepWorld) {
    this.state = state;
    this.data = data;
    this.#world = world;
    this.nowMs = world.nowMs();
  }

  random(): number {
    return this.#world.random();
  }

  newId(): NodeId {
    return this.#world.randomName(NODE_ID_BYTES) as NodeId;
  }

  newMember(id: NodeId, address: NodeAddress): Member {
    const member = newMember(id, address, this.nowMs);
    this.state.members.set(id, member);
    return member;
  }

  send(to: NodeAddress, body: Body): void {
    this.outbox.push({ to, message: { header: this.#buildHeader(), ...body } });
  }

  /** Sends to all members that can be reached. */
  broadcast(body: Body): void {
    for (const member of this.otherMembers()) this.send(member.address, body);
  }

  sendPing(to: Member): void {
    if (to.pingSentAtMs === 0) to.pingSentAtMs = this.nowMs;
    this.send(to.address, { type: to.handshake === 'meet' ? 'meet' : 'ping', gossip: this.buildGossip() });
  }

  /** Returns the other members whose IDs and addresses are known. */
  otherMembers(): readonly Member[] {
    return [...this.state.members.values()].filter(
      (member) => member !== this.state.myself && member.handshake === 'none' && !member.hasNoAddress,
    );
  }

  /**
   * Builds the gossip about other nodes. In a small cluster it covers all of them, so that news spreads in one message.
   */
  buildGossip(): readonly Gossip[] {
    const others = this.otherMembers();
    const chance = FULL_GOSSIP_MAX_MEMBERS / others.length;
    return others
      .filter(({ health }) => chance >= 1 || health !== 'ok' || this.random() < chance)
      .map(({ id, address, health, hasNoAddress, pongReceivedAtMs }) => ({
        id,
        address,
        health,
        hasNoAddress,
        pongReceivedAtMs,
      }));
  }

  #buildHeader(): Message['header'] {
    const { myself, myMaster, currentEpoch, manualFailover } = this.state;
    return {
      sender: myself.id,
      address: myself.address,
      currentEpoch,
      configEpoch: myMaster.configEpoch,
      replicationOffset: this.data.replicationOffset,
      slots: myMaster.slots.toClaim(),
      master: myself.master?.id,
      shardId: myself.shardId,
      noFailover: myself.noFailover,
      isPausedForFailover: manualFailover?.replica !== undefined,
    };
  }
}

/** The parts of a World that the cluster logic uses. */
export interface StepWorld {
  nowMs(): number;
  random(): number;
  randomName(bytes: number): string;
}
