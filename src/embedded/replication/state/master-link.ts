/** A replica's link to its master, which is either an engine in the same process or a remote server. */
import type { ServerAddress } from '../../core/port/replication.ts';

/** The link states, as ROLE reports them. */
export type LinkState = 'connect' | 'connecting' | 'handshake' | 'sync' | 'connected';

/** The progress of a full sync. The total is unknown if the master streams its snapshot. */
export interface TransferProgress {
  readonly totalBytes: number | undefined;
  readBytes: number;
}

export interface MasterLink {
  readonly address: ServerAddress;
  readonly state: LinkState;
  /** When data last arrived from the master, in milliseconds since the epoch. */
  readonly lastContactAtMs: number;
  /** When the connection was lost, or the first attempt to connect began, in milliseconds since the epoch. */
  readonly downSinceMs: number;
  /** The progress of the full sync, while one is running. */
  readonly transfer?: TransferProgress | undefined;
  /** Applies the writes that have arrived, or only those that had arrived `agoMs` ago. */
  applyReceivedWrites(agoMs?: number): void;
  /** Sends the replica's offset to the master. */
  acknowledge(): void;
  /** Called after the replica has synced its AOF. */
  onAofSynced(): void;
  /** Applies the writes that were held back while the replica's clients were paused. */
  onPauseEnd(): void;
  /** Reconnects, because the replica's data no longer matches the master's. */
  reconnect(): void;
  /**
   * Applies the writes that had already arrived `agoMs` milliseconds ago, drops the newer ones, and closes the link
   * permanently. Returns the number of commands or transactions that were dropped.
   */
  close(agoMs?: number): number;
}
