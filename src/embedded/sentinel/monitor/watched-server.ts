/** The interface through which a sentinel inspects and reconfigures a server. */
import type { Endpoint } from '../network.ts';

/** A server as a sentinel sees it. */
export interface WatchedServer extends Endpoint {
  readonly runId: string;
  /** The role that the server itself reports, which may be out of date. */
  readonly role: 'master' | 'replica';
  /** The server's replication offset. */
  readonly offset: number;
  /** The `replica-priority` setting. Lower values are preferred, and 0 means that the replica is never promoted. */
  readonly priority: number;
  /** The master that this server replicates, if any. */
  readonly master: Endpoint | undefined;
  readonly isConnectedToMaster: boolean;
  /**
   * The newest master configuration that any sentinel has announced on this server. This field takes the place of the
   * hello channel that real sentinels publish to.
   */
  hello: MasterConfig | undefined;
  /** Promotes the server to master, discarding the writes of the last `loseLastMs` milliseconds. */
  lead(loseLastMs?: number): void;
  /** Makes the server a replica of `master`. */
  follow(master: Endpoint): void;
}

/** The current master, and the epoch in which it was elected. The configuration with the highest epoch wins. */
export interface MasterConfig {
  readonly master: WatchedServer;
  readonly epoch: number;
}
