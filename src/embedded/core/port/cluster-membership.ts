/**
 * ClusterMembership: the interface through which a cluster node's engine uses the cluster (src/embedded/cluster). An engine outside
 * cluster mode has none.
 */
import type { ByteString } from '../../../base/bytes.ts';
import type { ErrorReply } from '../../../base/reply.ts';
import type { RoutingMode } from '../client/routing-mode.ts';
import type { Session } from '../client/session.ts';
import type { Command } from '../command/command.ts';
import type { Outcome } from '../command/outcome.ts';

/** A command that a script calls. */
export interface ScriptRequest {
  readonly command: Command;
  readonly argv: readonly ByteString[];
  /** Whether all keys that the script accesses must be in the same slot. */
  readonly staysInSlot: boolean;
  /** Whether the script has already written, so that it must finish even if the cluster's state has changed. */
  readonly hasWritten: boolean;
}

/** An index of a node's keys by hash slot. */
export interface SlotIndex {
  /**
   * A version tag for scan cursors. It changes whenever the keys' positions in the index change, which invalidates
   * existing cursors.
   */
  readonly versionTag: string;
  /** Returns a short string that hashes to the given slot. */
  hashTagFor(slot: number): string;
  /** Returns up to `count` keys of a slot starting at `index`, and the index to continue from. */
  scanSlot(
    slot: number,
    index: number,
    count: number,
  ): { readonly keys: readonly ByteString[]; readonly next?: number };
}

export interface ClusterMembership {
  readonly slotKeys: SlotIndex;
  /** Whether this node stores the keys of a slot, as a master or as a replica. */
  hasKeysOf(slot: number): boolean;
  /** Returns an error such as MOVED if this node can't serve the request, or undefined if it can. */
  checkRequest(session: Session, command: Command, argv: readonly ByteString[]): ErrorReply | undefined;
  /** Like `checkRequest`, for a command called by a script. `mode` belongs to the client that runs the script. */
  checkScriptRequest(mode: RoutingMode, request: ScriptRequest): ErrorReply | undefined;
  /** Returns the MOVED error that redirects to a slot's master, or undefined if this node is that master. */
  movedErrorFor(slot: number): ErrorReply | undefined;
  /** Implements ASKING, READONLY, READWRITE and CLUSTER. For CLUSTER, `name` is the subcommand. */
  runClusterCommand(session: Session, name: string, argv: readonly ByteString[]): Outcome;
  /** Whether this node is a master that serves at least one slot. */
  readonly isMasterWithSlots: boolean;
  /** Fails over to this node's most up-to-date replica, if it has any. */
  failOverToReplica(): void;
  /** Called when CONFIG SET changes `port`, or one of the `cluster-announce-*` settings. */
  onConfigured(name: string): void;
  /** Called when a key is created. */
  keyAdded(key: ByteString): void;
  /** Called when the whole dataset is replaced with another engine's. */
  dataReplaced(): void;
  /** Forwards a published message to the other nodes. A shard message only goes to the nodes that serve its slot. */
  forwardPublish(channel: ByteString, message: ByteString, options: { readonly isShard: boolean }): void;
}
