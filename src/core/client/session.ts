/**
 * Session: the state of one client, connected over a socket or in the process: protocol version, selected database,
 * transaction, subscriptions. Its peer is the way back to the client.
 */
import { type ByteString, EMPTY } from '../../base/bytes.ts';
import type { ErrorReply, Reply } from '../../base/reply.ts';
import type { RunTerms } from '../../base/script-call.ts';
import type { Timer } from '../../base/world.ts';
import type { Database } from '../../keyspace/database.ts';
import type { User } from '../acl/user.ts';
import type { Argv, Command } from '../command/command.ts';
import type { Block } from '../command/outcome.ts';
import type { ClientTracking } from './client-tracking.ts';
import type { RoutingMode } from './routing-mode.ts';

/** A command that talks with its client while it runs: it gets the client's next requests. */
export interface Dialog {
  hear(words: readonly ByteString[]): void;
  /** The client has gone. */
  left(): void;
}

/** Sends to the client of a session: a connection, or a caller in the process. */
export interface Peer {
  /** Sends a message that is no reply to a request, such as a published message. */
  push(reply: Reply): void;
  /** Sends bytes that are no replies: a snapshot, or the replication stream. `sent` is called when they have left. */
  send?(bytes: Buffer, sent?: () => void): void;
  /** Sends the reply of a command that had to wait. The next request may then run. */
  answer(reply: Reply): void;
  /** Closes the connection; with `flush`, after everything written so far has been sent. */
  close(options: { flush: boolean }): void;
  /**
   * Drops the replies that were not sent yet, because the writes that they confirm are lost, and closes the
   * connection.
   */
  revoke?(): void;
  /** Remote and local address as CLIENT LIST shows them, and the bytes waiting at each side. */
  describe(): PeerFacts;
}

export interface PeerFacts {
  readonly addr: string;
  readonly laddr: string;
  readonly fd: number;
  /** Input that no word has been made of yet. */
  readonly inputBytes: number;
  /** How long the word will be that is on its way. */
  readonly awaitedBytes?: number;
  /** The words of the request that runs, waits, or is not complete yet, and their bytes. */
  readonly wordCount?: number;
  readonly requestBytes?: number;
  readonly outputBytes: number;
  /** Replies to earlier requests have not left yet. */
  readonly hasReplies?: boolean;
}

/** The peer of sessions that receive nothing: those of scripts and of synchronous callers. */
export const SILENT_PEER: Peer = {
  push: () => {},
  answer: () => {},
  close: () => {},
  describe: () => ({ addr: '', laddr: '', fd: -1, inputBytes: 0, outputBytes: 0 }),
};

/** Why the requests of a session must be checked before they run (run/request-check.ts), one bit each. */
export const GUARD = {
  auth: 1,
  multi: 2,
  subscribed: 4,
  acl: 8,
  cluster: 16,
  told: 32,
  noTouch: 64,
} as const;

const DEFAULT_USER = 'default' as ByteString;
const SUPERUSER = '(superuser)' as ByteString;

/** A client can wait for its reply, so its scripts may run in slices. */
const CAN_WAIT: RunTerms = { maySuspend: true };

export interface QueuedCommand {
  readonly command: Command;
  readonly argv: Argv;
}

export interface Transaction {
  readonly queue: QueuedCommand[];
  /** A request was refused while queueing: EXEC must answer EXECABORT. */
  broken: boolean;
  /** The size of the queued commands. */
  bytes: number;
  /** Why a command is refused instead of being queued, where a connection has rules of its own. */
  refusalOf?: (command: Command, argv: readonly ByteString[]) => ErrorReply | undefined;
}

/** A session that waits for keys of a database. */
export interface Waiter {
  readonly session: Session;
  /** Its request. */
  readonly command: Command;
  readonly argv: readonly ByteString[];
  readonly block: Block;
  readonly db: Database;
  timer: Timer | undefined;
}

export class Session {
  readonly id: number;
  readonly peer: Peer;
  readonly createdMs: number;
  db: Database;
  resp: 2 | 3 = 2;
  name: ByteString = EMPTY;
  libraryName: ByteString = EMPTY;
  libraryVersion: ByteString = EMPTY;
  /** The user of the client; undefined for callers in the process, which have all rights. */
  user: User | undefined;
  authenticated: boolean;
  transaction: Transaction | undefined;
  /** Keys under WATCH, by database, and whether one of them has changed since. */
  readonly watched = new Map<Database, Set<ByteString>>();
  watchBroken = false;
  readonly channels = new Set<ByteString>();
  readonly patterns = new Set<ByteString>();
  readonly shardChannels = new Set<ByteString>();
  waiter: Waiter | undefined;
  /** A request that is held back by CLIENT PAUSE, or by another client's script that takes long. */
  postponed: QueuedCommand | undefined;
  /** Its own script takes long and runs in slices. */
  isSuspended = false;
  /** How its scripts run. */
  terms: RunTerms = CAN_WAIT;
  /** SCRIPT DEBUG: its scripts are debugged, on a copy of the data or on the data themselves. */
  debugging: 'copy' | 'sync' | undefined = undefined;
  /** Its connection is closed after the reply that it has: others in the same transaction are not sent. */
  hasLastReply = false;
  /** Its own command that talks with it. */
  dialog: Dialog | undefined = undefined;
  /** CLIENT REPLY: with `skip-next` the next request gets no reply, with `skip` the one that runs now. */
  replyMode: 'on' | 'off' | 'skip-next' | 'skip' = 'on';
  closing = false;
  /** CLIENT TRACKING; undefined while it is off. */
  tracking: ClientTracking | undefined;
  /** It has sent MONITOR. */
  isMonitor = false;
  /** Messages about its own running request, to be sent after the reply. */
  readonly owed: Reply[] = [];
  /** CLIENT NO-EVICT: it is not disconnected to save memory. */
  noEvict = false;
  /** CLIENT NO-TOUCH: its commands do not count as a use of their keys. */
  noTouch = false;
  /** CLIENT CAPA: it goes to the master where a replica tells it so. */
  followsRedirects = false;
  /** READONLY, without a cluster: it may read from this replica all the same. */
  readsReplica = false;
  /** False for a synchronous caller: a blocking command answers at once, as after its timeout. */
  mayBlock = true;
  /** It serves a request of Upstash's REST protocol, so Upstash's rules apply, such as the flag allow-key-locking. */
  isUpstash = false;
  lastCommand = 'NULL';
  /** It is the connection of a replica. */
  isReplica = false;
  /** It is the connection of this replica to its master. */
  isMaster = false;
  /** The offset of replication after its last command, for WAIT; kept only while there are replicas. */
  replicationOffset = 0;
  activeAtMs: number;
  /** How requests are routed, if the engine is a node of a cluster. Callers in the process use its own data. */
  routing: RoutingMode | undefined;
  /** Bits of GUARD. */
  guard = 0;

  constructor(id: number, peer: Peer, db: Database, createdMs: number, authenticated: boolean) {
    this.id = id;
    this.peer = peer;
    this.db = db;
    this.createdMs = createdMs;
    this.activeAtMs = createdMs;
    this.authenticated = authenticated;
    this.refreshGuard();
  }

  /** True while a request has no reply yet: the next one of this session must wait. */
  get isWaiting(): boolean {
    return this.waiter !== undefined || this.postponed !== undefined || this.isSuspended;
  }

  /** The name of its user. */
  get userName(): ByteString {
    return this.isMaster ? SUPERUSER : (this.user?.name ?? DEFAULT_USER);
  }

  get subscriptionCount(): number {
    return this.channels.size + this.patterns.size;
  }

  /** Whether it may get messages that are no replies: it is subscribed. */
  get isSubscribed(): boolean {
    return this.subscriptionCount + this.shardChannels.size > 0;
  }

  /** To be called after changing a field that `guard` depends on. */
  refreshGuard(): void {
    this.guard =
      (this.authenticated ? 0 : GUARD.auth) |
      (this.transaction === undefined ? 0 : GUARD.multi) |
      (this.noTouch ? GUARD.noTouch : 0) |
      (this.user === undefined || this.user.isUnrestricted ? 0 : GUARD.acl) |
      (this.routing === undefined ? 0 : GUARD.cluster) |
      (this.resp === 2 && this.isSubscribed ? GUARD.subscribed : 0) |
      (this.isMonitor || this.tracking !== undefined || (this.resp === 3 && this.isSubscribed)
        ? GUARD.told
        : 0);
  }
}
