/** Writes one snapshot at a time, synchronously or in the background, and remembers the result of the last one. */
import type { Core } from '../../core/core.ts';
import type { LogLevel } from '../../core/parameter/log.ts';
import type { PersistenceInfo } from '../../core/port/persistence.ts';
import type { Disk } from '../disk/disk.ts';
import { runProcedureAsync, runProcedureSync } from '../disk/disk-operation.ts';
import { saveFile } from '../disk/save-file.ts';
import { DatasetWriter, type DatasetWriterOptions } from './dataset-writer.ts';

/** A snapshot that is being written. */
export interface RunningSnapshot {
  readonly writer: DatasetWriter;
  readonly startedAtMs: number;
  /** The number of unsaved changes when the snapshot began. */
  readonly unsavedChangeCount: number;
  /** The file that it replaces. Undefined if the caller writes the chunks itself. */
  path?: string;
  /** The complete temporary file, once it is being renamed to `path`. */
  tempFilePath?: string;
  done: Promise<boolean>;
  isAborted: boolean;
}

export interface SnapshotWriterOptions {
  readonly disk: Disk;
  readonly log: (message: string, level?: LogLevel) => void;
  /** Whether a path is the engine's own snapshot file. Writing any other file doesn't mark changes as saved. */
  readonly isOwnSnapshotPath: (path: string) => boolean;
  /** Called when a snapshot has succeeded or failed. */
  readonly onFinished: () => void;
  /** Called when a snapshot has succeeded, failed or been aborted, so that the next snapshot or AOF rewrite can start. */
  readonly onIdle: () => void;
}

export class SnapshotWriter {
  readonly #core: Core;
  readonly #options: SnapshotWriterOptions;
  runningSnapshot: RunningSnapshot | undefined;
  lastSaveAtMs: number;
  lastAttemptAtMs = 0;
  hasLastSaveFailed = false;
  /** The error of the last failed snapshot. */
  lastError: unknown;
  #lastSaveDurationSeconds = -1;
  #saveCount = 0;

  constructor(core: Core, options: SnapshotWriterOptions) {
    this.#core = core;
    this.#options = options;
    this.lastSaveAtMs = core.identity.startedAtMs;
  }

  /** Writes the engine's snapshot file synchronously. Returns false on failure. */
  saveSync(path: string): boolean {
    // A running snapshot contains older data, and would replace this one when it finishes.
    if (this.runningSnapshot?.path === path) this.abort();
    const writer = new DatasetWriter(this.#core, { isSynchronous: true });
    try {
      runProcedureSync(saveFile(writer, this.#saveTargetFor(path)));
      this.#recordSuccessfulSave(this.#core.stats.unsavedChanges);
      return true;
    } catch (error) {
      this.lastError = error;
      this.#options.log(`Error trying to save the DB: ${(error as Error).message}`, 'warning');
      return false;
    } finally {
      writer.end();
    }
  }

  /** Starts writing a snapshot to any path in the background. */
  saveInBackground(path: string): RunningSnapshot {
    this.lastAttemptAtMs = this.#core.world.nowMs();
    const running = this.beginSnapshot();
    running.path = path;
    const throwIfAborted = (): void => {
      if (running.isAborted) throw new Error('the snapshot was aborted');
    };
    const chunks = {
      next: () => {
        throwIfAborted();
        return running.writer.next();
      },
    };
    const beforeRename = (tempFilePath: string): void => {
      throwIfAborted();
      running.tempFilePath = tempFilePath;
    };
    running.done = runProcedureAsync(saveFile(chunks, { ...this.#saveTargetFor(path), beforeRename })).then(
      () => this.#finish(running, path),
      (error: unknown) => this.#fail(running, error),
    );
    return running;
  }

  /**
   * Starts a snapshot of the current data, whose chunks the caller writes itself. The caller must call `endSnapshot` at the
   * end.
   */
  beginSnapshot(options?: DatasetWriterOptions): RunningSnapshot {
    return (this.runningSnapshot = {
      writer: new DatasetWriter(this.#core, options),
      startedAtMs: this.#core.world.nowMs(),
      unsavedChangeCount: this.#core.stats.unsavedChanges,
      isAborted: false,
      done: Promise.resolve(false),
    });
  }

  endSnapshot(running: RunningSnapshot): void {
    running.writer.end();
    this.#lastSaveDurationSeconds = Math.floor((this.#core.world.nowMs() - running.startedAtMs) / 1000);
    if (this.runningSnapshot === running) this.runningSnapshot = undefined;
    this.#options.onIdle();
  }

  /** Aborts the running snapshot, so that it can't replace a file that is written from now on. */
  abort(): void {
    const running = this.runningSnapshot;
    if (running === undefined) return;
    running.isAborted = true;
    running.writer.end();
    this.runningSnapshot = undefined;
    if (running.tempFilePath === undefined) return;
    // The rename may still be waiting in Node's thread pool. It can't be cancelled, but it fails without its source.
    try {
      this.#options.disk.remove(running.tempFilePath).runSync();
    } catch (error) {
      this.#options.log(`Error removing an aborted snapshot: ${(error as Error).message}`, 'warning');
    }
  }

  infoFields(): PersistenceInfo {
    const { runningSnapshot } = this;
    const { world, stats } = this.#core;
    const { keysWritten, initialKeyCount } = runningSnapshot?.writer ?? {
      keysWritten: 0,
      initialKeyCount: 0,
    };
    return {
      current_fork_perc: (initialKeyCount === 0 ? 0 : (100 * keysWritten) / initialKeyCount).toFixed(2),
      current_save_keys_processed: keysWritten,
      current_save_keys_total: initialKeyCount,
      rdb_changes_since_last_save: stats.unsavedChanges,
      rdb_bgsave_in_progress: runningSnapshot === undefined ? 0 : 1,
      rdb_last_save_time: Math.floor(this.lastSaveAtMs / 1000),
      rdb_last_bgsave_status: this.hasLastSaveFailed ? 'err' : 'ok',
      rdb_last_bgsave_time_sec: this.#lastSaveDurationSeconds,
      rdb_current_bgsave_time_sec: runningSnapshot
        ? Math.floor((world.nowMs() - runningSnapshot.startedAtMs) / 1000)
        : -1,
      rdb_saves: this.#saveCount,
    };
  }

  #saveTargetFor(path: string) {
    return { disk: this.#options.disk, path, tempFileId: this.#core.world.randomName(4) };
  }

  #finish(running: RunningSnapshot, path: string): boolean {
    this.endSnapshot(running);
    // If it was aborted too late to stop it, a newer snapshot may already have marked the same changes as saved.
    if (!running.isAborted && this.#options.isOwnSnapshotPath(path))
      this.#recordSuccessfulSave(running.unsavedChangeCount);
    this.#options.log('Background saving terminated with success');
    return true;
  }

  #fail(running: RunningSnapshot, error: unknown): boolean {
    this.endSnapshot(running);
    if (running.isAborted) return false;
    this.lastError = error;
    this.hasLastSaveFailed = true;
    this.#options.onFinished();
    this.#options.log(`Background saving error: ${(error as Error).message}`, 'warning');
    return false;
  }

  #recordSuccessfulSave(changes: number): void {
    this.#core.stats.unsavedChanges -= changes;
    this.lastSaveAtMs = this.#core.world.nowMs();
    this.hasLastSaveFailed = false;
    this.#options.onFinished();
    this.#saveCount++;
  }
}
