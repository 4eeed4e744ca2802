/**
 * The interface to one Redis: all that locks need from it. Anything that can run a script with keys and arguments can
 * be an instance; this folder has the ready-made ones.
 */

/** A script that an instance runs. */
export interface Script {
  /** The name of its file in the package's lua/redlock, without the extension. */
  readonly name: string;
  readonly source: string;
  /** SHA1 of the source, 40 hex digits, for EVALSHA. */
  readonly sha1: string;
}

/** Ends a subscription; calling it again has no effect. */
export type Unsubscribe = () => void;

/**
 * One Redis of a quorum, embedded or remote.
 *
 *
 * @example
 * const instance: Instance = {
 *   name: 'redis-a',
 *   evaluate: ({ source }, keys, args) => client.eval(source, keys.length, ...keys, ...args),
 * };
 */
export interface Instance {
  /** Identifies the instance in votes and events; unique within a quorum. */
  readonly name: string;
  /** The keys of one call must share a hash slot, and releases are published with SPUBLISH. Default false. */
  readonly isCluster?: boolean;
  /**
   * Runs a script and returns its reply (numbers, text or bytes), directly or by a promise. Throws or rejects with the
   * server's error. It handles NOSCRIPT itself, so that every script seems to be loaded.
   * @param signal aborts when the answer is no longer needed; an instance may ignore it
   */
  evaluate(script: Script, keys: readonly string[], args: readonly string[], signal: AbortSignal): unknown;
  /**
   * As `evaluate`, but answers only when the script's writes are on the instance's own disk (WAITAOF, Redis 7.2).
   * Rejects if that takes longer than `timeoutMs`, and if the connection was lost in between, because then the state
   * of the disk is unknown. Optional: without it, the option `waitForDisk` refuses the instance.
   */
  evaluateOnDisk?(
    script: Script,
    keys: readonly string[],
    args: readonly string[],
    wait: { readonly timeoutMs: number; readonly signal: AbortSignal },
  ): Promise<unknown>;
  /**
   * The run id of the server if it has each write on its disk before it answers (`appendfsync always`); undefined if not,
   * or if that is not known. Optional: with it, such a server votes again directly after a restart.
   */
  syncedRun?(): Promise<string | undefined>;
  /**
   * The reply to INFO, sent by the client itself. Optional: with it, locks can identify a server that refuses INFO in
   * scripts, as Redis Cloud does.
   */
  info?(): Promise<string>;
  /**
   * Calls back whenever the client has reconnected. Must not keep `listener` from being garbage-collected. Optional: with
   * it, a grace period starts and holders reclaim their locks right after a restart, not at their next request.
   */
  onReconnect?(listener: () => void): void;
  /**
   * Listens to a channel; resolves when the server has confirmed the subscription. Optional: without it, waiting
   * callers try again when the lock should have expired. On a cluster, the subscription must be sharded (SSUBSCRIBE).
   * @param onLost to be called once when messages may have been missed, for instance after a lost connection. The
   * subscription has ended then, and whoever still needs it subscribes again
   */
  subscribe?(
    channel: string,
    onMessage: (message: string) => void,
    onLost?: () => void,
  ): Promise<Unsubscribe>;
  /**
   * What is wrong with its connection, for the error of a lock that it did not answer; undefined if nothing is known to be.
   * Optional.
   */
  connectionError?(): Error | undefined;
  /**
   * Closes what the instance has opened itself (such as connections for subscriptions), not the client that it was
   * given.
   */
  close?(): void | Promise<void>;
}
