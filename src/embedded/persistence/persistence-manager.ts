/**
 * Coordinates an engine's persistence: loads the data at startup, and writes snapshots at save points, on command and
 * at shutdown, one at a time. An engine without a data directory persists nothing, but still supports DEBUG RELOAD.
 *
 * It is long because snapshots, the AOF and shutdown exclude each other, which needs one place that knows all three.
 */

import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { bytes, toText } from '../../base/bytes.ts';
import { ErrorReply } from '../../base/reply.ts';
import { type Command, FLAGS } from '../core/command/command.ts';
import type { Core } from '../core/core.ts';
import type { LogLevel } from '../core/parameter/log.ts';
import { nextSaveDueMs, parseSavePoints, type SavePoint } from '../core/parameter/save-point.ts';
import type {
  Persistence,
  PersistenceInfo,
  ReloadOptions,
  SnapshotTransfer,
} from '../core/port/persistence.ts';
import { loadingError } from '../core/run/request-check.ts';
import { AOF_OFF_INFO } from './aof/aof-info.ts';
import { AppendOnlyFile } from './aof/append-only-file.ts';
import type { Disk } from './disk/disk.ts';
import { isMissingFileError } from './disk/path-exists.ts';
import {
  AOF_NOT_LOADED,
  AOF_REWRITE_IN_PROGRESS,
  aofNotDeletedError,
  DIRECTORY_LOCK_LOST,
  ENGINE_CLOSED,
  misconfError,
  NO_DATA_DIRECTORY,
  RDB_NOT_LOADED,
  SAVE_FAILED,
  SAVE_IN_PROGRESS,
  SNAPSHOT_FAILED_AOF_STAYS_ON,
} from './error-replies.ts';
import { DatasetLoader } from './load/dataset-loader.ts';
import { ClosedWhileLoadingError, deliverReport, type LoadOptions } from './load/load.ts';
import { readRdbBytesSync, readRdbFileSync } from './load/rdb-input.ts';
import { loadDirectory } from './load-directory.ts';
import type { DirectoryLock } from './lock/directory-lock.ts';
import { describeLockLoss } from './lock/lock-guarded-disk.ts';
import { writeRdbSync } from './snapshot/dataset-writer.ts';
import { type RunningSnapshot, SnapshotWriter } from './snapshot/snapshot-writer.ts';
import { dialectForReplica } from './value/rdb-version.ts';

/** After a failed snapshot, save points wait this long before retrying. */
const SAVE_RETRY_SECONDS = 5;

/** The data directory, which is undefined for an in-memory engine, with the disk and the logger to use. */
export interface PersistenceManagerOptions {
  readonly directory?: string;
  readonly disk: Disk;
  /** The directory's lock, whose disk `disk` must be. */
  readonly lock?: DirectoryLock;
  /** Receives the messages that redis-server would log. */
  readonly log?: (message: string, level?: LogLevel) => void;
}

type StartupOptions = LoadOptions & { readonly appendonly?: boolean | undefined };

interface Startup {
  isDataComplete: boolean;
  finished?: Promise<void>;
  /** The last value of a CONFIG SET, which is applied afterwards. */
  appendonly?: boolean;
}

export class PersistenceManager implements Persistence {
  readonly #core: Core;
  readonly #options: PersistenceManagerOptions;
  readonly #writer: SnapshotWriter;
  #isSaveScheduled = false;
  /** Set until `load` has finished. Commands must not write to the directory before that. */
  #startup: Startup | undefined;
  /** Set once `close` has begun the final save. */
  #isClosing = false;
  #isClosed = false;
  /** Set once `close` has reported that the last changes can never be saved in the directory. */
  #hasReportedLockLoss = false;
  readonly #log: (message: string, level?: LogLevel) => void;
  /** The AOF, which may be on or off. Undefined for an in-memory engine. */
  readonly #aof: AppendOnlyFile | undefined;
  /** The key counts of the last load, for INFO. */
  lastLoadCounts = { keysLoaded: 0, keysExpired: 0 };

  constructor(core: Core, options: PersistenceManagerOptions) {
    this.#core = core;
    this.#options = options;
    this.#log = options.log ?? (() => {});
    this.#writer = new SnapshotWriter(core, {
      disk: options.disk,
      log: this.#log,
      isOwnSnapshotPath: (path) => path === this.path,
      onFinished: () => this.#updateRejectionSource(),
      onIdle: () => this.#startWaitingWork(),
    });
    const { directory, lock } = options;
    if (directory === undefined) return;
    lock?.setLostListener(() =>
      this.#log(`Writes are rejected from now on, because ${describeLockLoss(directory)}`, 'warning'),
    );
    this.#aof = new AppendOnlyFile(core, {
      directory,
      hasLostDirectoryLock: () => this.#hasLostDirectoryLock,
      disk: options.disk,
      log: this.#log,
      isSaving: () => this.#writer.runningSnapshot !== undefined,
      onWriteErrorChange: () => this.#updateRejectionSource(),
    });
  }

  get lastSaveAtSeconds(): number {
    return Math.floor(this.#writer.lastSaveAtMs / 1000);
  }

  get path(): string | undefined {
    const { directory } = this.#options;
    return directory === undefined ? undefined : this.#snapshotPathIn(directory);
  }

  /**
   * Calls `onLoading`, then loads the AOF, or the snapshot if there is no AOF. Afterwards, `appendonly` turns the AOF
   * on or off; if it is undefined, the AOF stays as it was.
   * @throws RdbFileError or AofFileError
   */
  load(options: StartupOptions, onLoading: () => void | Promise<void>): Promise<void> {
    const startup: Startup = { isDataComplete: false };
    this.#startup = startup;
    startup.finished = this.#load(startup, options, onLoading);
    return startup.finished;
  }

  save(): void {
    if (this.path === undefined) throw NO_DATA_DIRECTORY;
    if (this.#writer.runningSnapshot !== undefined) throw SAVE_IN_PROGRESS;
    if (!this.#writer.saveSync(this.path)) throw SAVE_FAILED;
  }

  saveInBackground({
    schedules,
    isPatient = false,
  }: Parameters<Persistence['saveInBackground']>[0]): 'started' | 'scheduled' {
    if (this.path === undefined) throw NO_DATA_DIRECTORY;
    if (this.#writer.runningSnapshot !== undefined) throw SAVE_IN_PROGRESS;
    const isRewriting = this.#aof?.isRewriting === true;
    if (isRewriting && !isPatient && !schedules) throw AOF_REWRITE_IN_PROGRESS;
    if (schedules || isRewriting) {
      this.#isSaveScheduled = true;
      this.#core.cron.isAsleep = true;
      return 'scheduled';
    }
    this.#startSave(this.path);
    return 'started';
  }

  cancelSave(): ReturnType<Persistence['cancelSave']> {
    const isRunning = this.#writer.runningSnapshot !== undefined;
    if (!isRunning && !this.#isSaveScheduled) return undefined;
    if (isRunning) this.#writer.abort();
    else this.#isSaveScheduled = false;
    return isRunning ? 'ended' : 'unscheduled';
  }

  rewriteAof(options: { readonly schedules: boolean }): 'started' | 'scheduled' {
    return this.#aof?.rewriteInBackground(options) ?? 'started';
  }

  setAofEnabled(isOn: boolean): void {
    if (this.#startup !== undefined) return void (this.#startup.appendonly = isOn);
    const aof = this.#aof;
    if (aof === undefined && isOn) throw NO_DATA_DIRECTORY;
    if (aof === undefined || isOn === aof.isOn) return;
    if (isOn) aof.turnOn();
    else this.#turnOffAof(aof);
  }

  dataReplaced(): void {
    // The new data supersedes the earlier writes of a running transaction, so the AOF must get those first.
    this.#core.effects.flush();
    this.#aof?.onDataReplaced();
    // The scheduled snapshot may fail or be cancelled, so the new data counts as a change until one has succeeded.
    if (this.path !== undefined) this.#core.stats.unsavedChanges++;
    this.#isSaveScheduled ||= this.#savePoints().length > 0;
    this.#scheduleTick();
  }

  /** Writes a snapshot to any path in the background. @throws Error if the disk fails */
  async saveTo(path: string): Promise<void> {
    if (this.#startup?.isDataComplete === false)
      throw new Error('the data is still loading: call save() after Engine.open() has resolved');
    // The rest of the startup may write a snapshot or an AOF base of its own.
    if (this.#startup !== undefined) await this.#startup.finished;
    while (this.#isBackgroundWriteRunning) await this.#waitForBackgroundWrite();
    const running = this.#startSave(path);
    if (!(await running.done))
      throw running.isAborted ? new Error('the snapshot was aborted') : this.#writer.lastError;
  }

  async streamSnapshot({ onBegin, onChunk, valkeyVersion }: SnapshotTransfer): Promise<void> {
    const { busyScripts } = this.#core.executor;
    while (this.#isBackgroundWriteRunning || busyScripts.isActive)
      await (busyScripts.isActive
        ? new Promise<void>((resolve) => busyScripts.runWhenIdle(resolve))
        : this.#waitForBackgroundWrite());
    onBegin();
    const running = this.#writer.beginSnapshot({ dialect: dialectForReplica(this.#core, valkeyVersion) });
    const handOut = async (): Promise<void> => {
      for (let chunk = running.writer.next(); chunk !== undefined; chunk = running.writer.next()) {
        await onChunk(chunk);
        if (running.isAborted) throw new Error('the snapshot was aborted');
      }
    };
    const end = handOut().finally(() => this.#writer.endSnapshot(running));
    running.done = end.then(
      () => true,
      () => false,
    );
    await end;
  }

  reload(options: ReloadOptions): void {
    if (this.#startup !== undefined) throw loadingError(this.#core);
    this.#writer.abort();
    const { path } = this;
    const loader = new DatasetLoader(this.#core);
    if (path === undefined) {
      if (options.skipsSave) throw RDB_NOT_LOADED;
      readRdbBytesSync(writeRdbSync(this.#core), loader);
    } else {
      if (!options.skipsSave && !this.#writer.saveSync(path)) throw SAVE_FAILED;
      try {
        readRdbFileSync(path, loader);
      } catch (error) {
        this.#log((error as Error).message, 'warning');
        throw RDB_NOT_LOADED;
      }
    }
    if (options.keepsExistingKeys && !options.replacesExistingKeys && loader.hasKeyConflicts)
      throw RDB_NOT_LOADED;
    this.lastLoadCounts = loader.finish({ keepsData: options.keepsExistingKeys });
    // Expired keys were left out without a DEL, so the AOF and the replicas would still have them.
    if (!options.skipsSave && this.lastLoadCounts.keysExpired === 0) return;
    this.dataReplaced();
    this.#core.replication.ifCreated?.dataReplaced();
  }

  reloadAof(): void {
    if (this.#startup !== undefined) throw loadingError(this.#core);
    if (this.#aof === undefined) throw NO_DATA_DIRECTORY;
    this.#writer.abort();
    try {
      this.lastLoadCounts = this.#aof.reload();
    } catch (error) {
      if (error instanceof ErrorReply) throw error;
      this.#log((error as Error).message, 'warning');
      throw AOF_NOT_LOADED;
    }
    this.#core.stats.unsavedChanges = 0;
    this.#core.replication.ifCreated?.dataReplaced();
  }

  saveAtShutdown(wanted: 'save' | 'nosave' | undefined): boolean {
    if (this.#startup !== undefined) return true;
    const { path } = this;
    this.#writer.abort();
    const isLogged = this.#flushAof();
    if (path === undefined) return wanted !== 'save';
    if (wanted === 'nosave') return true;
    if (wanted === undefined && this.#hasLostDirectoryLock && !this.#hasUnsavedWrites) return true;
    if (!isLogged) return false;
    if (wanted === undefined && !this.#savesAtShutdown) return true;
    if (wanted === undefined && !this.#hasChangedSinceSnapshot && existsSync(path)) return true;
    this.#log('Saving the final RDB snapshot before exiting.');
    return this.#writer.saveSync(path);
  }

  onFlushAll(): void {
    this.#writer.abort();
    if (this.path !== undefined && this.#savePoints().length > 0) this.#writer.saveSync(this.path);
  }

  tick(): number | undefined {
    if (this.path === undefined || this.#startup !== undefined || this.#isClosed) return undefined;
    if (this.#hasLostDirectoryLock) return undefined;
    this.#aof?.tick();
    if (this.#isBackgroundWriteRunning) return undefined;
    const nowMs = this.#core.world.nowMs();
    const nextMs = this.#isSaveScheduled ? nowMs : this.#nextSaveAtMs();
    if (nextMs === undefined || nextMs > nowMs) return nextMs;
    this.#log(`${this.#core.stats.unsavedChanges} changes since the last save. Saving...`);
    this.#startSave(this.path);
    return undefined;
  }

  checkCommand(command: Command): ErrorReply | undefined {
    const isWrite = (command.mask & FLAGS.write) !== 0;
    if (!isWrite && command.name !== 'ping') return undefined;
    if (this.#isClosing) return isWrite ? ENGINE_CLOSED : undefined;
    if (this.#hasLostDirectoryLock) return DIRECTORY_LOCK_LOST;
    const isStopped = this.#writer.hasLastSaveFailed && this.#core.config['stop-writes-on-bgsave-error'];
    return isStopped && this.#savePoints().length > 0 ? misconfError(this.#core) : this.#aof?.writeError;
  }

  getInfo(): PersistenceInfo {
    return {
      loading: this.#core.keyspace.isLoading ? 1 : 0,
      async_loading: 0,
      current_cow_peak: 0,
      current_cow_size: 0,
      current_cow_size_age: 0,
      ...this.#writer.infoFields(),
      rdb_last_cow_size: 0,
      rdb_last_load_keys_expired: this.lastLoadCounts.keysExpired,
      rdb_last_load_keys_loaded: this.lastLoadCounts.keysLoaded,
      ...(this.#aof?.infoFields() ?? AOF_OFF_INFO),
    };
  }

  /**
   * Saves any unsaved changes if there are save points, and closes the AOF. Writes are rejected from then on.
   * @throws Error if the data couldn't be saved, after which it can be called again
   */
  async close(): Promise<void> {
    this.#isClosing = this.path !== undefined;
    this.#updateRejectionSource();
    const aof = this.#aof;
    if (this.#hasLostDirectoryLock) return this.#closeAfterLockLoss();
    try {
      await aof?.abortRewrite();
      if (!this.#isClosed) await this.#saveFinalSnapshot();
      this.#writer.abort();
      await aof?.close();
    } catch (error) {
      const problem = `the last changes are not saved in ${this.#options.directory}: ${(error as Error).message}`;
      if (!this.#isClosed)
        throw new Error(
          `${problem}. They are still in memory: call close() to try again, or save(path) to write the data elsewhere`,
          { cause: error },
        );
      this.#log(problem, 'warning');
      aof?.abandon();
    }
    this.#isClosed = true;
  }

  /** Closes without touching the directory. @throws Error the first time, if that loses acknowledged writes */
  async #closeAfterLockLoss(): Promise<void> {
    const { directory = '' } = this.#options;
    const isLoss =
      !this.#isClosed && !this.#hasReportedLockLoss && this.#hasUnsavedWrites && !this.#isDirectoryGone();
    this.#hasReportedLockLoss = true;
    if (isLoss)
      throw new Error(
        `the last changes are not saved, because ${describeLockLoss(directory)}. They are still in memory: call save(path) to write the data elsewhere, and close() again to discard it`,
      );
    this.#writer.abort();
    await this.#aof?.abortRewrite();
    this.#aof?.abandon();
    this.#isClosed = true;
  }

  /** Marks the final save as unnecessary, because SHUTDOWN has done it or was told to skip it. */
  skipFinalSave(): void {
    this.#isClosed = true;
  }

  /** Saves unsaved changes synchronously when the process exits without `close`. Returns a message if they are lost. */
  saveAtExit(): string | undefined {
    const { path } = this;
    const { keyspace, executor } = this.#core;
    if (this.#isClosed || keyspace.isLoading || path === undefined) return undefined;
    if (this.#hasLostDirectoryLock && !this.#hasUnsavedWrites) return undefined;
    const aof = this.#aof?.containsAllData === true ? this.#aof : undefined;
    const isKept =
      aof === undefined ? !this.#hasChangedSinceSnapshot || !this.#savesAtShutdown : aof.retryPendingWrites();
    if (isKept) return undefined;
    const { isActive } = executor.busyScripts;
    if (aof === undefined && !isActive && (this.#writer.saveSync(path) || this.#isDirectoryGone()))
      return undefined;
    const reason =
      aof?.writeError?.text ??
      (isActive ? 'a script was running' : (this.#writer.lastError as Error).message);
    return `the last changes are not saved in ${this.#options.directory}: ${reason}`;
  }

  async #load(
    startup: Startup,
    options: StartupOptions,
    onLoading: () => void | Promise<void>,
  ): Promise<void> {
    const core = this.#core;
    const aof = this.#aof;
    const { directory, disk, lock } = this.#options;
    if (aof === undefined || directory === undefined) throw new Error('only a data directory can be loaded');
    // Otherwise, a CONFIG REWRITE during the load would turn the AOF off in the configuration file.
    core.config.appendonly = options.appendonly ?? false;
    core.keyspace.isLoading = true;
    core.executor.setRejectionSource('loading', true);
    const isClosed = (): boolean => this.#isClosing || this.#isClosed;
    try {
      await onLoading();
      const files = {
        directory,
        disk,
        lock,
        aof,
        log: this.#log,
        snapshotPath: this.#snapshotPathIn(directory),
      };
      const { report, aofReport, outdatedAof } = await loadDirectory(core, files, options);
      startup.isDataComplete = true;
      if (report !== undefined) {
        this.lastLoadCounts = report;
        deliverReport(core, report, options);
      }
      await outdatedAof?.renameAsOutdated();
      core.config.appendonly = options.appendonly ?? (outdatedAof ?? aofReport) !== undefined;
      if (core.config.appendonly) await aof.start(aofReport, { isTakeover: lock?.isTakeover });
      else if (aofReport !== undefined) this.#turnOffAof(aof);
      await lock?.finishTakeover();
      if (isClosed()) throw ENGINE_CLOSED;
      this.#startup = undefined;
      core.config.appendonly = startup.appendonly ?? core.config.appendonly;
      this.setAofEnabled(core.config.appendonly);
      // The AOF has missed any `restore()` during the load.
      if (core.stats.unsavedChanges > 0) this.dataReplaced();
      // Start expiring the loaded keys. A replica leaves that to its master.
      if (core.config.replicaof === '') this.#scheduleTick();
    } catch (error) {
      if (!isClosed()) throw error instanceof ErrorReply ? new Error(error.text) : error;
      // `close` may have finished before the AOF was opened.
      aof.abandon();
      throw new ClosedWhileLoadingError(error);
    } finally {
      core.keyspace.isLoading = false;
      core.executor.setRejectionSource('loading', false);
      this.#updateRejectionSource();
    }
  }

  #snapshotPathIn(directory: string): string {
    return join(directory, toText(bytes(this.#core.config.dbfilename)));
  }

  #startSave(path: string): RunningSnapshot {
    this.#isSaveScheduled = false;
    return this.#writer.saveInBackground(path);
  }

  /** Whether a background snapshot or AOF rewrite is running. Only one can run at a time. */
  get #isBackgroundWriteRunning(): boolean {
    return this.#writer.runningSnapshot !== undefined || this.#aof?.isRewriting === true;
  }

  get #hasLostDirectoryLock(): boolean {
    return this.#options.lock?.isLost() === true;
  }

  /** Whether the directory lacks acknowledged writes that a shutdown would have saved. */
  get #hasUnsavedWrites(): boolean {
    return this.#aof?.containsAllData !== true && this.#hasChangedSinceSnapshot && this.#savesAtShutdown;
  }

  /** Whether there are changes since the last snapshot. */
  get #hasChangedSinceSnapshot(): boolean {
    return this.#core.stats.unsavedChanges > 0 || this.#isSaveScheduled;
  }

  /**
   * Whether to write a snapshot at shutdown: if there are save points, or if the AOF was just turned on and has no base
   * yet.
   */
  get #savesAtShutdown(): boolean {
    const aof = this.#aof;
    return this.#savePoints().length > 0 || (aof?.isOn === true && !aof.containsAllData);
  }

  async #saveFinalSnapshot(): Promise<void> {
    const { path } = this;
    if (path === undefined || this.#startup !== undefined || !this.#savesAtShutdown) return;
    while (this.#writer.runningSnapshot !== undefined) await this.#writer.runningSnapshot.done;
    if (!this.#hasChangedSinceSnapshot) return;
    const running = this.#startSave(path);
    if ((await running.done) || this.#aof?.containsAllData === true) return;
    // The command that aborted the snapshot may have written its own, or may be SHUTDOWN NOSAVE.
    if (running.isAborted && (this.#isClosed || !this.#hasChangedSinceSnapshot)) return;
    if (this.#isDirectoryGone()) return;
    this.#isSaveScheduled = true;
    throw running.isAborted ? new Error('the snapshot was aborted') : this.#writer.lastError;
  }

  /**
   * Whether the data directory was deleted or emptied. Unsaved changes then only cause a warning, because tests often
   * clean up before they close the engine.
   */
  #isDirectoryGone(): boolean {
    const { directory = '' } = this.#options;
    let isGone: boolean;
    try {
      isGone = readdirSync(directory).length === 0 && this.#hasLostDirectoryLock;
    } catch (error) {
      isGone = isMissingFileError(error);
    }
    if (isGone)
      this.#log(
        `${this.#options.directory} no longer exists, so the unsaved changes were discarded`,
        'warning',
      );
    return isGone;
  }

  /** Writes and syncs the AOF. Returns false on failure. */
  #flushAof(): boolean {
    const aof = this.#aof;
    if (aof?.containsAllData !== true) return true;
    this.#log('Calling fsync() on the AOF file.');
    try {
      aof.flush();
      return true;
    } catch (error) {
      this.#log(`Fail to fsync the AOF file: ${(error as Error).message}`, 'warning');
      return false;
    }
  }

  async #waitForBackgroundWrite(): Promise<void> {
    await Promise.all([this.#writer.runningSnapshot?.done, this.#aof?.rewriteDone]);
  }

  /**
   * Turns the AOF off. It writes a snapshot first, so that the directory contains the current data at every moment.
   * @throws ErrorReply if a rewrite is running, or the disk fails
   */
  #turnOffAof(aof: AppendOnlyFile): void {
    aof.assertNotRewriting();
    const path = this.path as string;
    if (!this.#writer.saveSync(path)) throw SNAPSHOT_FAILED_AOF_STAYS_ON;
    try {
      aof.turnOff(path);
    } catch (error) {
      throw aofNotDeletedError(error as Error);
    }
  }

  /** Called when a snapshot ends. A waiting AOF rewrite starts at once, before another snapshot can delay it. */
  #startWaitingWork(): void {
    if (!this.#isClosing && !this.#isClosed) this.#aof?.tick();
    this.#scheduleTick();
  }

  /** Makes sure that work which is due starts even if no command follows. */
  #scheduleTick(): void {
    const { cron } = this.#core;
    if (cron.isAsleep && this.path !== undefined) cron.wake();
  }

  #updateRejectionSource(): void {
    const isObstructed =
      this.#isClosing || this.#writer.hasLastSaveFailed || this.#aof?.writeError !== undefined;
    // An owner can be evicted at any time, so all of its requests are checked.
    this.#core.executor.setRejectionSource('persistence', isObstructed || this.#options.lock !== undefined);
  }

  #savePoints(): readonly SavePoint[] {
    return parseSavePoints(this.#core.config.save) ?? [];
  }

  #nextSaveAtMs(): number | undefined {
    const { unsavedChanges } = this.#core.stats;
    const firstMs = nextSaveDueMs(this.#savePoints(), {
      lastSaveMs: this.#writer.lastSaveAtMs,
      unsavedChanges,
    });
    if (firstMs === undefined || !this.#writer.hasLastSaveFailed) return firstMs;
    return Math.max(firstMs, this.#writer.lastAttemptAtMs + SAVE_RETRY_SECONDS * 1000);
  }
}
