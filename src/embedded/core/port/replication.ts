/**
 * Replication: the interface through which the rest of the engine uses src/embedded/replication, which implements both the
 * master and the replica role. Available as `core.replication`.
 */
import type { ByteString } from '../../../base/bytes.ts';
import type { ErrorReply, Reply } from '../../../base/reply.ts';
import type { Session } from '../client/session.ts';
import type { Command } from '../command/command.ts';
import type { Outcome } from '../command/outcome.ts';

/** The network address of a server. */
export interface ServerAddress {
  readonly host: string;
  readonly port: number;
}

/** A position in the replication stream, as stored in RDB files. */
export interface StreamPosition {
  /** The replication ID (40 hex digits). Two servers with the same ID and offset have the same data. */
  readonly id: string;
  readonly offset: number;
  /** The database that is selected in the stream at this offset. */
  readonly db: number;
}

/** The fields of INFO replication, with the same names and order as in Redis. */
export type ReplicationInfo = Readonly<Record<string, string | number>>;

export interface Replication {
  readonly isReplica: boolean;
  /** The replication offset: the number of bytes that this engine, or its master, has written to the stream. */
  readonly offset: number;
  /** The offset up to which this engine's AOF has been fsynced, or -1 if the AOF is disabled. */
  readonly fsyncedOffset: number;
  readonly replicas: Replicas;
  /** The dataset's position in the replication stream, or undefined if there is no stream. */
  readonly streamPosition: StreamPosition | undefined;
  /**
   * Restores the replication position stored with a loaded dataset, so that this replica, or this master's replicas,
   * can resync partially.
   */
  restorePosition(position: StreamPosition): void;
  /**
   * Why this replica couldn't apply its master's last write, or undefined if it could. Such a replica must not be
   * promoted automatically, because it lacks writes that the master has acknowledged.
   */
  readonly lastApplyError: string | undefined;
  /** The session that represents the master's network connection, or undefined if there is none. */
  readonly masterSession: Session | undefined;
  /** Makes this engine a replica of the server at `address`. Returns false if it already is, and is healthy. */
  replicaOf(address: ServerAddress): boolean;
  /**
   * Promotes this engine to master with its current data, or does nothing if it already is a master. `loseLastMs` drops
   * the writes of the last that many milliseconds, as if the old master had failed before sending them. Writes that a
   * client has already read from this replica are kept. Returns the number of execution units (commands, scripts or
   * transactions) that were dropped.
   */
  promote(options?: { readonly loseLastMs?: number }): number;
  /**
   * Makes a replica apply the writes that it has received. Call this before reading its data other than through a
   * request.
   */
  applyReceivedWrites(): void;
  /** Call this after the dataset was replaced without propagating commands. Replicas then need a full resync. */
  dataReplaced(): void;
  /** Clears `master_replid2`, so that lock clients don't mistake a test's reset for a failback that has lost data. */
  forgetPromotion(): void;
  /** Call this before checking a client's request, so that a replica first applies the writes that it has received. */
  beforeRequest(command: Command, session: Session): void;
  /** Returns an error if a command with this FLAGS mask isn't allowed in the current role, otherwise undefined. */
  checkCommandAllowed(mask: number, session?: Session): ErrorReply | undefined;
  /** Returns the reply to ROLE. */
  role(): Reply;
  getInfo(): ReplicationInfo;
  /** Called after each fsync of the AOF. */
  onAofSynced(): void;
  /** Called when no pause is in effect any more, so that a replica applies the writes that it has held back. */
  onPauseEnd(): void;
  /** Call this after a configuration change. */
  onConfigured(): void;
  close(): void;
}

/** Extends Replication to engines in the same process, which replicate without a socket. */
export interface InProcessReplication<Engine> extends Replication {
  /** The link to this engine's master, if the master is in the same process. */
  readonly localMasterLink: ReplicaLink<Engine> | undefined;
  /**
   * Finds the in-process engine for an address given to REPLICAOF. By default it finds none, and a socket is opened
   * instead.
   */
  findLocalEngine: (address: ServerAddress) => Engine | undefined;
  /**
   * Makes this engine a replica of another engine in the same process, replacing any previous master. The data is
   * synced before this returns, or soon afterwards if a command is running.
   */
  replicateFrom(master: Engine, options?: ReplicateOptions): ReplicaLink<Engine>;
  /** Called when this engine is promoted. `before` is its previous master, if that is in the same process. */
  onPromoted: (before: Engine | undefined) => void;
}

/** The master side of replication, as used by commands. */
export interface Replicas {
  /** Implements WAIT. */
  wait(session: Session, options: { readonly replicas: number; readonly timeoutMs: number }): Outcome;
  /** Implements WAITAOF. */
  waitForAof(
    session: Session,
    options: { readonly isLocal: boolean; readonly replicas: number; readonly timeoutMs: number },
  ): Outcome;
  /** Implements REPLCONF, by which a replica reports its address, capabilities and offset. */
  handleReplconf(session: Session, args: readonly ByteString[]): Reply;
  /** Implements PSYNC and SYNC, which turn the session into a replica connection. */
  handleSyncRequest(session: Session, request: SyncRequest): Reply;
  /** Implements FAILOVER. */
  failOver(options: FailoverOptions): void;
  /** Implements FAILOVER ABORT. */
  abortFailover(): void;
  /**
   * For SHUTDOWN: pauses writes until all replicas have caught up or `shutdown-timeout` expires. Resolves to false if
   * the shutdown is aborted. Returns undefined if there is no need to wait: no replica is behind, or `isNow` is set and
   * no other SHUTDOWN is waiting.
   */
  drainBeforeShutdown(options: { readonly isNow: boolean }): Promise<boolean> | undefined;
  /** Implements SHUTDOWN ABORT. Returns false if no SHUTDOWN was waiting. */
  abortShutdown(): boolean;
  /** Called when a session disconnects. */
  onDisconnect(session: Session): void;
}

export interface SyncRequest {
  /** The position from which the replica wants to continue. Undefined for SYNC. */
  readonly from?: { readonly id: string; readonly offset: number };
  /** PSYNC FAILOVER: this server, currently a replica, must promote itself first. */
  readonly isFailover?: boolean;
}

export interface FailoverOptions {
  readonly target: ServerAddress | undefined;
  /** The timeout, or 0 to wait indefinitely. */
  readonly timeoutMs: number;
  /** FORCE: promote the target after the timeout, even if it hasn't caught up. */
  readonly isForced: boolean;
}

export interface ReplicateOptions {
  /** The master's address to show in INFO and ROLE. Defaults to the address that the master listens on. */
  readonly address?: ServerAddress;
  /** Starts with the link down. The replica keeps its own data until `heal` is called. */
  readonly startsDisconnected?: boolean;
}

/** The connection of a replica to a master in the same process. */
export interface ReplicaLink<Engine> {
  /** The master's engine. */
  readonly masterEngine: Engine;
  readonly isUp: boolean;
  /** Bytes of the stream that have arrived but aren't applied yet, because nothing has read from the replica since. */
  readonly unappliedBytes: number;
  /** Delays the master's future writes by `ms`, measured on the master's clock. */
  setLag(ms: number): void;
  /** Applies the writes that the lag is still delaying. */
  skipLag(): void;
  /** Breaks the link. Writes in flight are lost, and no more arrive. */
  cut(): void;
  /**
   * Reconnects, with a partial resync if the master still has the missed writes, and a full resync otherwise. Does
   * nothing if the master is itself replicating from this replica, directly or indirectly.
   */
  heal(): void;
}
