/**
 * Writes changes to the AOF before their replies are sent, in one batch per event loop turn, and syncs according to
 * `appendfsync`. If a write fails, the batch is kept and retried, and write commands are rejected until it succeeds.
 */
import { ErrorReply } from '../../../base/reply.ts';
import type { Timer } from '../../../base/world.ts';
import type { EffectGroup } from '../../core/command/effect.ts';
import type { Core } from '../../core/core.ts';
import type { AofProgress } from '../../core/port/aof-sync.ts';
import type { AppendableFile } from '../disk/disk.ts';
import { Batch } from './file/batch.ts';

const FSYNC_INTERVAL_MS = 1000;
const WRITE_RETRY_DELAY_MS = 1000;
/** A batch of this size is written immediately, without waiting for the end of the turn. */
const LARGE_BATCH_BYTES = 4 * 2 ** 20;
/** redis-server's wording for the errors that Node describes differently. */
const STRERROR_BY_CODE: Readonly<Record<string, string>> = {
  EIO: 'Input/output error',
  EDQUOT: 'Disk quota exceeded',
};

/** The callbacks through which the writer talks to its owner. */
export interface AofWriterCallbacks {
  /** Whether a snapshot or a rewrite is keeping the disk busy. */
  isDiskBusy(): boolean;
  /** Whether another process has taken over the directory. */
  hasLostDirectoryLock(): boolean;
  /**
   * Called when a write or an fsync fails. `isLost` means that the file's state on disk is unknown, so only a rewrite
   * can recover.
   */
  onFailure(error: Error, isLost: boolean): void;
  onRecovery(): void;
}

export class AofWriter {
  readonly #core: Core;
  readonly #callbacks: AofWriterCallbacks;
  readonly #batch = new Batch();
  #file: AppendableFile | undefined;
  /** The file's size up to the last complete batch. `#syncedBytes` is how much of that has been synced. */
  #size = 0;
  #syncedBytes = 0;
  /** The position at which the current file starts, counted in bytes across all AOF files (see `#appendedBytes`). */
  #fileStartOffset = 0;
  /** Whether the AOF base file and all earlier AOF files are on disk. */
  #isBaseWritten = false;
  /** Whether a failed write has left a partial batch in the file, beyond offset `#size`. */
  #hasPartialBatch = false;
  #runningFsync: Promise<void> | undefined;
  #syncTimer: Timer | undefined;
  #retryTimer: Timer | undefined;
  #isCommitScheduled = false;
  /** The error with which writes are rejected, while the AOF can't be written. */
  writeError: ErrorReply | undefined;

  constructor(core: Core, callbacks: AofWriterCallbacks) {
    this.#core = core;
    this.#callbacks = callbacks;
    core.logSync.progress = () => this.#syncProgress;
    core.logSync.onPolicyChange = () => {
      if (core.config.appendfsync !== 'no' && this.#size > this.#syncedBytes) this.#scheduleFsync();
    };
  }

  get #syncProgress(): AofProgress | undefined {
    if (this.#file === undefined) return undefined;
    const syncedBytes = this.#isBaseWritten ? this.#fileStartOffset + this.#syncedBytes : -1;
    return { appendedBytes: this.#appendedBytes, syncedBytes };
  }

  /** The total number of bytes added to the AOF, across all files, including those not yet written. */
  get #appendedBytes(): number {
    return this.#fileStartOffset + this.#size + this.#batch.length;
  }

  get size(): number {
    return this.#size;
  }

  /** The bytes not yet written. */
  get pendingBytes(): number {
    return this.#batch.length;
  }

  /** Resolves when the background fsync has finished. Undefined if none is running. */
  get runningFsync(): Promise<void> | undefined {
    return this.#runningFsync;
  }

  /**
   * Switches to appending to `file`, which already has `size` bytes. Anything still pending for the previous file is
   * discarded.
   */
  startFile(file: AppendableFile, size: number): void {
    const taken = this.#appendedBytes;
    this.#releaseFile();
    this.#file = file;
    this.#fileStartOffset = taken - size;
    this.#isBaseWritten = false;
    this.#size = this.#syncedBytes = size;
    this.#hasPartialBatch = false;
    this.#batch.clear();
    this.#batch.beginFile();
    this.#core.logSync.beforeReplies = undefined;
    this.#retryTimer?.cancel();
  }

  /**
   * Accepts writes again, and retries the pending batch. After a failed fsync, write a new AOF base file before you
   * call this.
   */
  resumeAfterFailure(): void {
    if (this.writeError === undefined) return;
    this.writeError = undefined;
    if (this.commit() === undefined) this.#callbacks.onRecovery();
  }

  /** Rejects writes until the AOF has been rewritten. Replies may be waiting for the pending batch, so it is written first. */
  failUntilRewritten(error: Error): void {
    this.commit();
    this.#fail(error, true);
  }

  /** Syncs the current file, then switches to a new one. @throws Error if the disk fails */
  switchToFile(file: AppendableFile): void {
    this.flush();
    const hasBase = this.#isBaseWritten;
    this.startFile(file, 0);
    this.#isBaseWritten = hasBase;
  }

  /** Records that the AOF base file, which precedes the current file, is now on disk. */
  markBaseWritten(): void {
    this.#isBaseWritten = true;
    this.#core.replication.ifCreated?.onAofSynced();
  }

  /** Writes and syncs everything. @throws Error if the disk fails */
  flush(): void {
    const refusal = this.commit() ?? this.writeError;
    if (refusal !== undefined) throw new Error(refusal.text);
    if (this.#syncedBytes === this.#size) return;
    try {
      this.#file?.sync().runSync();
    } catch (error) {
      this.#fail(error as Error, true);
      throw error;
    }
    this.#syncedBytes = this.#size;
  }

  /**
   * Syncs the file, and appends an annotation that says that all of it is on disk.
   * @throws Error if the sync fails, after which it can be called again
   */
  close(): void {
    this.flush();
    const file = this.#file;
    this.#batch.annotateSyncedBytes(this.#size);
    if (file === undefined || this.#batch.isEmpty) return;
    try {
      this.#write(file);
      file.sync().runSync();
    } catch {
      // Ignore the error: the annotation isn't data, so nothing is lost if a full disk has no room for it.
      if (this.#hasPartialBatch) this.#truncatePartialBatch();
    }
  }

  /** Stops writing, and discards the pending batch. */
  abandon(): void {
    this.#releaseFile();
    this.#batch.clear();
    this.#retryTimer?.cancel();
    this.#core.logSync.beforeReplies = undefined;
    this.writeError = undefined;
  }

  /** Like `addToBatch`, but a failure also rejects writes until the AOF has been rewritten. */
  readonly appendEffects = (group: EffectGroup): void => {
    try {
      this.addToBatch(group);
    } catch (error) {
      this.failUntilRewritten(error as Error);
      throw error;
    }
  };

  /** Adds the effects of one command, script or transaction. @throws Error if they are too large to encode */
  addToBatch(group: EffectGroup): void {
    if (this.#file === undefined) return;
    const batch = this.#batch;
    const wasEmpty = batch.isEmpty;
    const { config, world } = this.#core;
    batch.add(group, {
      timestampSeconds: config['aof-timestamp-enabled'] ? Math.floor(world.nowMs() / 1000) : undefined,
      syncedBytes: this.#syncedBytes,
    });
    if (batch.length > LARGE_BATCH_BYTES) this.#commitMidCommand();
    else if (wasEmpty && !batch.isEmpty && this.writeError === undefined) this.#scheduleCommit();
  }

  /** Writes the pending batch. Returns the error reply if that fails. */
  readonly commit = (): ErrorReply | undefined => {
    this.#core.logSync.beforeReplies = undefined;
    const file = this.#file;
    if (file === undefined || this.#batch.isEmpty || this.writeError !== undefined) return undefined;
    try {
      this.#write(file);
    } catch (error) {
      return this.#rejectBatch(error as Error, false);
    }
    const { appendfsync } = this.#core.config;
    if (appendfsync === 'everysec' || (appendfsync === 'always' && this.#skipsFsync)) this.#scheduleFsync();
    const { logSync, world } = this.#core;
    logSync.lastFsyncDurationMs = 0;
    if (appendfsync !== 'always' || this.#skipsFsync) return undefined;
    const startMs = world.monotonicMs();
    try {
      file.sync().runSync();
    } catch (error) {
      return this.#rejectBatch(error as Error, true);
    }
    logSync.lastFsyncDurationMs = world.monotonicMs() - startMs;
    this.#syncedBytes = this.#size;
    this.#core.replication.ifCreated?.onAofSynced();
    return undefined;
  };

  /** Writes the batch while its command is still running. A failure is kept for that command's reply. */
  #commitMidCommand(): void {
    if (this.commit() !== undefined) this.refusePendingReplies();
  }

  /** After a failure in the middle of a command, keeps its write from being acknowledged. */
  refusePendingReplies(): void {
    const refusal = this.writeError;
    const { logSync } = this.#core;
    logSync.beforeReplies = () => {
      logSync.beforeReplies = undefined;
      this.#disconnectClientsWithReplies();
      return refusal;
    };
  }

  /**
   * Whether to skip the fsync for now, because `no-appendfsync-on-rewrite` is set and a snapshot or rewrite is running.
   */
  get #skipsFsync(): boolean {
    return this.#core.config['no-appendfsync-on-rewrite'] && this.#callbacks.isDiskBusy();
  }

  /**
   * Schedules the pending batch to be written before the next replies are sent. If no replies are waiting, it is
   * written in the next turn of the event loop.
   */
  #scheduleCommit(): void {
    this.#core.logSync.beforeReplies = this.commit;
    if (this.#isCommitScheduled) return;
    this.#isCommitScheduled = true;
    this.#core.world.defer(() => {
      this.#isCommitScheduled = false;
      if (this.#batch.isEmpty) return;
      if (this.#core.logSync.serversAboutToReplyCount > 0) this.#scheduleCommit();
      else this.commit();
    });
  }

  #write(file: AppendableFile): void {
    if (this.#hasPartialBatch) file.truncate(this.#size);
    this.#hasPartialBatch = true;
    const content = this.#batch.seal();
    file.write(content);
    this.#hasPartialBatch = false;
    this.#size += content.length;
    this.#batch.clear();
  }

  /** Handles a failure to write or sync a batch. */
  #rejectBatch(error: Error, isLost: boolean): ErrorReply {
    const refusal = this.#fail(error, isLost);
    this.#disconnectClientsWithReplies();
    return refusal;
  }

  /** Buffered replies would confirm writes that weren't persisted. */
  #disconnectClientsWithReplies(): void {
    for (const session of [...this.#core.clients.sessions.values()]) session.peer.discardRepliesAndClose?.();
  }

  #fail(error: Error, isLost: boolean): ErrorReply {
    // The retry of an earlier failed write must not accept writes again before the rewrite.
    this.#retryTimer?.cancel();
    if (isLost) this.#isBaseWritten = false;
    if (this.#hasPartialBatch) this.#truncatePartialBatch();
    this.writeError = new ErrorReply(`MISCONF Errors writing to the AOF file: ${formatStrerror(error)}`);
    this.#callbacks.onFailure(error, isLost);
    if (!isLost && !this.#callbacks.hasLostDirectoryLock())
      this.#retryTimer = this.#core.world.setTimer(() => this.resumeAfterFailure(), WRITE_RETRY_DELAY_MS);
    return this.writeError;
  }

  /**
   * Truncates a partial batch now, so that a crash doesn't leave it behind. If that fails, it is retried before the
   * next write.
   */
  #truncatePartialBatch(): void {
    try {
      this.#file?.truncate(this.#size);
      this.#hasPartialBatch = false;
    } catch {
      this.#hasPartialBatch = true;
    }
  }

  #scheduleFsync(): void {
    if (this.#syncTimer !== undefined || this.#runningFsync !== undefined) return;
    this.#syncTimer = this.#core.world.setTimer(() => {
      this.#syncTimer = undefined;
      if (this.#skipsFsync) this.#scheduleFsync();
      else this.#fsyncInBackground();
    }, FSYNC_INTERVAL_MS);
  }

  #fsyncInBackground(): void {
    const file = this.#file;
    const size = this.#size;
    if (file === undefined || size === this.#syncedBytes) return;
    const over = (error?: Error): void => {
      this.#runningFsync = undefined;
      if (this.#file === undefined) return;
      // A rewrite may have switched files meanwhile. The AOF needs the old one until that rewrite has finished.
      if (error !== undefined) this.failUntilRewritten(error);
      else if (this.#file === file) {
        this.#syncedBytes = Math.max(size, this.#syncedBytes);
        this.#core.replication.ifCreated?.onAofSynced();
      }
      if (error === undefined && this.#size > this.#syncedBytes) this.#scheduleFsync();
    };
    this.#runningFsync = file
      .sync()
      .runAsync()
      .then(() => over(), over);
  }

  /** Lets go of the current file, and closes it once any background fsync has finished. */
  #releaseFile(): void {
    const file = this.#file;
    this.#file = undefined;
    this.#syncTimer?.cancel();
    this.#syncTimer = undefined;
    if (file === undefined) return;
    if (this.#runningFsync === undefined) file.close();
    else void this.#runningFsync.then(() => file.close());
  }
}

/** Formats an error as C's strerror would, such as `No space left on device`. */
function formatStrerror(error: Error): string {
  const { code } = error as NodeJS.ErrnoException;
  const text = /^[A-Z0-9]+: (.*?)(?:, \w|$)/.exec(error.message)?.[1] ?? error.message;
  return STRERROR_BY_CODE[code ?? ''] ?? `${text.charAt(0).toUpperCase()}${text.slice(1)}`;
}
