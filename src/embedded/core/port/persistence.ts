/** Persistence: the interface through which commands use snapshots and the AOF (src/embedded/persistence). */
import type { ErrorReply } from '../../../base/reply.ts';

/** The fields of INFO persistence, with the same names and order as in Redis. */
export type PersistenceInfo = Readonly<Record<string, string | number>>;

export interface Persistence {
  /** The path of the snapshot file, or undefined for an in-memory engine. */
  readonly path: string | undefined;
  /** The Unix time in seconds of the last successful snapshot, or of the engine's start if there hasn't been one. */
  readonly lastSaveAtSeconds: number;
  /** Writes a snapshot, blocking all other commands (SAVE). @throws ErrorReply */
  save(): void;
  /**
   * Starts writing a snapshot while commands keep running (BGSAVE). With `schedules`, it starts after the current
   * script or transaction. With `isPatient`, it is scheduled for later if it can't start now.
   * @throws ErrorReply
   */
  saveInBackground(options: {
    readonly schedules: boolean;
    readonly isPatient?: boolean;
  }): 'started' | 'scheduled';
  /** Cancels a running or scheduled snapshot. Returns undefined if there is neither. */
  cancelSave(): 'ended' | 'unscheduled' | undefined;
  /** Starts or schedules a background rewrite of the AOF (BGREWRITEAOF). @throws ErrorReply */
  rewriteAof(options: { readonly schedules: boolean }): 'started' | 'scheduled';
  /** Turns the AOF on or off. @throws ErrorReply, in which case nothing has changed */
  setAofEnabled(isOn: boolean): void;
  /** Call this after the dataset was replaced without recording effects, for example by loading a snapshot. */
  dataReplaced(): void;
  /**
   * Empties the engine to make room for a dataset that is being loaded. Until `endLoading` or `recoverData`, commands
   * get a LOADING error, and the files keep the old data. Returns false, and does nothing, unless the engine is running.
   */
  dropData(): boolean;
  /** Call this after `dropData`, once the new dataset is in place. */
  endLoading(): void;
  /** Call this after `dropData` if the load has failed. It loads the files, and returns whether they had all the data. */
  recoverData(): boolean;
  /**
   * Streams the dataset as an RDB, in chunks, while commands keep running. The RDB reflects the data at the time
   * `onBegin` is called.
   * @throws any error thrown by `onChunk`
   */
  streamSnapshot(transfer: SnapshotTransfer): Promise<void>;
  /** Saves and reloads the dataset (DEBUG RELOAD). @throws ErrorReply, in which case the data is unchanged */
  reload(options: ReloadOptions): void;
  /** Reloads the dataset from the AOF (DEBUG LOADAOF). @throws ErrorReply, in which case the data is unchanged */
  reloadAof(): void;
  /** Saves the data as part of SHUTDOWN. Returns false if saving failed. */
  saveAtShutdown(wanted: 'save' | 'nosave' | undefined): boolean;
  /** Called after FLUSHALL. */
  onFlushAll(): void;
  /**
   * Starts a snapshot or an AOF rewrite if one is due. Returns the Unix time in ms at which to call this again, or undefined for never.
   */
  tick(): number | undefined;
  /** Returns an error if a command with this FLAGS mask must be rejected because saving has failed, otherwise undefined. */
  checkCommand(name: string, mask: number): ErrorReply | undefined;
  getInfo(): PersistenceInfo;
}

export interface SnapshotTransfer {
  readonly onBegin: () => void;
  readonly onChunk: (chunk: Buffer) => Promise<void>;
  /** The Valkey version of the receiver, or undefined if the receiver is Redis. */
  readonly valkeyVersion: number | undefined;
}

/** The options of DEBUG RELOAD. */
export interface ReloadOptions {
  /** MERGE: a key in the file replaces an existing key with the same name. */
  readonly replacesExistingKeys: boolean;
  /** NOFLUSH: don't remove the existing keys first. */
  readonly keepsExistingKeys: boolean;
  /** NOSAVE: load the last snapshot without saving first. */
  readonly skipsSave: boolean;
}
