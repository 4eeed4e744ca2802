/** The members with which tidelock's own adapters tell the locks more about a client. The locks also work without each of them. */
import type { World } from '../base/world.ts';
import type { Instance } from './instance.ts';
import type { Remedies } from './remedies.ts';
import type { Script } from './transport/script.ts';

/** The ways in which a client makes locks weaker: it doesn't report its reconnects, or it picks between independent servers. */
export type ClientWeakness = 'hidden-reconnects' | 'several-databases';

/** The place where a client keeps its keys, without any login. */
export interface ServerLocation {
  /** `host:port`, or the path of a Unix socket. With Sentinel it is the master's, and for a cluster that of any node. */
  readonly address: string | undefined;
  readonly isTls: boolean;
  readonly database: number;
  readonly keyPrefix?: string | undefined;
}

export interface InternalInstance extends Instance {
  /** Whether the client believes that it has selected another database than 0. It may be wrong if Redis has refused that. */
  hasLeftDatabase0?(): boolean;
  /** Repeats the client's `SELECT` if the server says that the connection is in database 0. */
  restoreDatabase?(): Promise<void>;
  /**
   * Closes the subscriber connections and reports their subscriptions as lost. It is called when the server that runs
   * the scripts can't see a subscription, which has then stayed behind on a demoted master.
   */
  dropSubscriptions?(): void;
  /**
   * Called when the server turns out to be a replica. An adapter that has a connection of its own, as Bun's does,
   * replaces it. It must leave the user's connection alone.
   */
  leaveReplica?(nowMs: number): void;
  /** Called when a reply is late, with a function that returns how long the connection has been silent. */
  watchSilence?(measureMs: () => number): void;
  /** Set for a client with a lasting connection, which can get stuck on a former master. */
  readonly remedies?: Remedies;
  /**
   * If a Sentinel client has moved to another master since the last call with this `scope`, runs a script on the master
   * that it has left. Otherwise it sends nothing.
   */
  evaluateOnFormerMaster?(
    script: Script,
    keys: readonly string[],
    args: readonly string[],
    context: { readonly scope: string; readonly world: World },
  ): Promise<void>;
  /**
   * Returns how long the client keeps a command waiting while it is disconnected, if the user has configured it to fail
   * fast: 0 without an offline queue. Returns `undefined` for a client with default options.
   */
  maxQueueMs?(): number | undefined;
  /**
   * Whether the client has been closed or has stopped reconnecting, so that no request can succeed until the user
   * connects it again.
   */
  isClosed?(): boolean;
  /** Whether the client has lost its connection or failed to open one, and intends to try again. */
  isReconnecting?(): boolean;
  /** Checks on a separate connection whether the server is back, and if so, makes the client reconnect if that is possible. */
  probeServer?(world: World, signal?: AbortSignal): void;
  /** When the last probe that failed had started. */
  lastFailedProbeAtMs?(): number;
  /**
   * Removes this adapter's requests from the queue of a disconnected client, now and from now on. It is called when the
   * locks are closed.
   */
  withdrawRequests?(reason: Error, world: World): void | Promise<void>;
  /** Registers a listener, which is held weakly, for when the client reports that it is closed. Not every client does. */
  onClosed?(listener: () => void): void;
  /** Set for an engine in this process that was passed as an object, or reached through `engine.ioredis()`. Its first lock doesn't wait for a grace period. */
  readonly isEngine?: true;
  /** Set if requests reach that engine without passing through a Redis client. */
  readonly hasNoClient?: true;
  /** Why locks are weaker on this client, if they are. The locks print a warning. */
  readonly weakness?: ClientWeakness;
  /**
   * Whether a request only runs twice after a reconnect, which `onReconnect` reports before the reply. A wrapper, for example,
   * may retry at any time.
   */
  showsResends?(): boolean;
  /** Set for a Sentinel client. */
  readonly hasSentinels?: true;
  /**
   * Returns the host of the server, or of one of its nodes or sentinels, if the client reveals it. A Unix socket is on
   * `localhost`. It decides whether to print a warning, and whether a new server's first wait may be shorter.
   */
  host?(): string | undefined;
  /** Returns what a command such as `tidelock resume-locks` needs to reach the same keys. It is only used in messages. */
  locate?(): ServerLocation | undefined;
  /**
   * The result of the last check of each restart record, by any Redlock on this client. A new Redlock needs it to tell
   * a server that has lost its data from a new one.
   */
  readonly lastSeenRestartRecords?: Map<string, Readonly<Record<'id' | 'since' | 'nodeTerm', string>>>;
  /**
   * Returns when the client last lost a connection, on this world's monotonic clock, or `undefined` if it hasn't since the first
   * call. It shows that the previous server was still running then.
   */
  lastDisconnectAtMs?(world: World): number | undefined;
}
