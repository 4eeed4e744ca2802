/**
 * The cluster bus messages. They have the same fields as redis-server's binary protocol, so sending them over a socket
 * would only require encoding them.
 */
import type { ByteString } from '../../../base/bytes.ts';
import type { Member, NodeAddress, NodeId } from './member.ts';
import type { SlotClaim } from './slot-set.ts';

/** The sender's own state, included in every message. */
export interface Header {
  readonly sender: NodeId;
  readonly address: NodeAddress;
  readonly currentEpoch: number;
  /** The sender's config epoch, or its master's if the sender is a replica. */
  readonly configEpoch: number;
  /** The sender's replication offset. */
  readonly replicationOffset: number;
  /** The sender's slots, or its master's if the sender is a replica. */
  readonly slots: SlotClaim;
  /** The ID of the sender's master, or undefined if the sender is a master. */
  readonly master: NodeId | undefined;
  readonly shardId: ByteString;
  readonly noFailover: boolean;
  /** Whether the sender is a master that has paused its clients for a manual failover. */
  readonly isPausedForFailover: boolean;
}

/** The sender's view of one other node. */
export interface Gossip {
  readonly id: NodeId;
  readonly address: NodeAddress;
  readonly health: Member['health'];
  readonly hasNoAddress: boolean;
  readonly pongReceivedAtMs: number;
}

export type Body =
  | { readonly type: 'ping' | 'pong' | 'meet'; readonly gossip: readonly Gossip[] }
  | { readonly type: 'fail'; readonly failedNodeId: NodeId }
  | { readonly type: 'publish' | 'publishshard'; readonly channel: ByteString; readonly message: ByteString }
  /** A replica's request for a vote. `isForced` is set for a manual failover, where the master hasn't failed. */
  | { readonly type: 'auth-req'; readonly isForced: boolean }
  | { readonly type: 'auth-ack' | 'mfstart' }
  /** Names the current owner of slots that the receiver claimed with an outdated epoch. */
  | {
      readonly type: 'update';
      readonly owner: NodeId;
      readonly configEpoch: number;
      readonly slots: SlotClaim;
    };

export type Message = { readonly header: Header } & Body;
export type MessageType = Message['type'];
