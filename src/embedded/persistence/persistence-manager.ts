/**
 * An engine's persistence, as commands and the engine see it. It turns each request into a job or a change of phase
 * (see state-machine.ts). An engine without a data directory can still export its data, and send it to replicas.
 * Loading is in loading.ts, and stopping in shutdown.ts.
 *
 * It is long because it implements every command that concerns persistence.
 */

import { realpathSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { warn as emitWarning } from '../../base/input/warning.ts';
import type { ErrorReply } from '../../base/reply.ts';
import { FLAGS } from '../core/command/command.ts';
import type { Core } from '../core/core.ts';
import type { LogLevel } from '../core/parameter/log.ts';
import { nextSaveDueMs, parseSavePoints, type SavePoint } from '../core/parameter/save-point.ts';
import type {
  Persistence,
  PersistenceInfo,
  ReloadOptions,
  SnapshotTransfer,
} from '../core/port/persistence.ts';
import { AppendOnlyFile } from './aof/append-only-file.ts';
import { TemporaryAof } from './aof/temporary-aof.ts';
import type { Disk } from './disk/disk.ts';
import { type DiskProcedure, runProcedureAsync, runProcedureSync } from './disk/disk-operation.ts';
import { FileReplacer } from './disk/file-replacer.ts';
import {
  AOF_REWRITE_IN_PROGRESS,
  aofNotDeletedError,
  DIRECTORY_LOCK_LOST,
  ENGINE_CLOSED,
  misconfError,
  NO_DATA_DIRECTORY,
  REWRITE_IN_PROGRESS,
  SAVE_FAILED,
  SAVE_IN_PROGRESS,
  SNAPSHOT_FAILED_AOF_STAYS_ON,
} from './error-replies.ts';
import { JobQueue } from './job/job-queue.ts';
import {
  type Circumstances,
  isSaving,
  isStopping,
  type JobKind,
  listJobs,
  nextDispatchAtMs,
} from './job/state-machine.ts';
import { Loading, type StartupOptions } from './loading.ts';
import type { DirectoryLock } from './lock/directory-lock.ts';
import { describeLockLoss } from './lock/lock-guarded-disk.ts';
import type { DataFiles } from './open/open-directory.ts';
import { buildPersistenceInfo } from './persistence-info.ts';
import { Shutdown } from './shutdown.ts';
import { DatasetWriter, type DatasetWriterOptions } from './snapshot/dataset-writer.ts';
import { SnapshotFile } from './snapshot/snapshot-file.ts';
import { dialectForReplica } from './value/rdb-version.ts';

/** A few seconds. */
const MAX_SCRIPT_SLICES_AT_CLOSE = 1000;

/** The data directory, which is undefined for an in-memory engine, with the disk and the logger to use. */
export interface PersistenceManagerOptions {
  readonly directory?: string;
  readonly disk: Disk;
  /** The directory's lock, whose disk `disk` must be. */
  readonly lock?: DirectoryLock;
  /** Receives the messages that redis-server would log, whatever their level. They also go to the engine's log. */
  readonly log?: ((message: string) => void) | undefined;
}

export class PersistenceManager implements Persistence {
  readonly #core: Core;
  readonly #options: PersistenceManagerOptions;
  readonly #log: (message: string, level?: LogLevel) => void;
  readonly #jobs: JobQueue;
  /** Undefined for an in-memory engine. */
  readonly #files: DataFiles | undefined;
  readonly #shutdown: Shutdown | undefined;
  readonly #loading: Loading;
  /** The running job's walk over the dataset, for INFO. */
  #progress: DatasetWriter | undefined;

  constructor(core: Core, options: PersistenceManagerOptions) {
    this.#core = core;
    this.#options = options;
    this.#log = (message, level = 'notice') => {
      core.log.write(level, message);
      options.log?.(message);
    };
    this.#jobs = new JobQueue({
      world: core.world,
      readCircumstances: () => this.#readCircumstances(),
      runDefaultWork: (kind, signal) => this.#runInBackground(kind, signal),
      onChange: () => this.#onStateChange(),
    });
    this.#files = options.directory === undefined ? undefined : this.#createFiles(options.directory);
    this.#shutdown = this.#files && new Shutdown(core, this.#files, this.#jobs);
    this.#loading = new Loading(core, {
      files: this.#files,
      jobs: this.#jobs,
      log: this.#log,
      saveSync: () => this.#saveSync(),
      abortSave: () => this.#abortSave(),
      setAofEnabled: (isOn) => this.setAofEnabled(isOn),
      dataReplaced: () => this.dataReplaced(),
      scheduleTick: () => this.#scheduleTick(),
    });
  }

  get lastSaveAtSeconds(): number {
    return Math.floor((this.#files?.snapshot.lastSaveAtMs ?? this.#core.identity.startedAtMs) / 1000);
  }

  get path(): string | undefined {
    return this.#files?.snapshot.path;
  }

  /** Loads the data directory at startup. @throws RdbFileError or AofFileError */
  async load(options: StartupOptions, onLoading: () => void | Promise<void>): Promise<void> {
    await this.#loading.load(this.#requireFiles(), options, onLoading);
  }

  dropData(): boolean {
    return this.#loading.dropData();
  }

  endLoading(): void {
    this.#loading.endLoading();
  }

  recoverData(): boolean {
    return this.#loading.recoverData();
  }

  save(): void {
    this.#requireFiles();
    if (isSaving(this.#jobs.state)) throw SAVE_IN_PROGRESS;
    if (!this.#saveSync()) throw SAVE_FAILED;
  }

  saveInBackground({
    schedules,
    isPatient,
  }: Parameters<Persistence['saveInBackground']>[0]): 'started' | 'scheduled' {
    const { aof } = this.#requireFiles();
    const { state } = this.#jobs;
    if (state.phase === 'closed') throw ENGINE_CLOSED;
    if (isSaving(state)) throw SAVE_IN_PROGRESS;
    // With `appendonly no`, clients don't expect a rewrite to be in the way.
    const waits = isPatient || schedules || (aof.isTemporary && this.#isRewriting);
    if (state.running !== undefined && !waits) throw AOF_REWRITE_IN_PROGRESS;
    return this.#startOrSchedule('snapshot', schedules);
  }

  cancelSave(): ReturnType<Persistence['cancelSave']> {
    const { state } = this.#jobs;
    const job = isSaving(state) ? state.running : this.#jobs.findWaiting('snapshot');
    this.#jobs.cancel([job]);
    return job && (job === state.running ? 'ended' : 'unscheduled');
  }

  /** If the AOF is off, this does nothing, unlike redis-server, which writes a base file that it never reads. */
  rewriteAof({ schedules }: { readonly schedules: boolean }): 'started' | 'scheduled' {
    if (this.#isRewriting) throw REWRITE_IN_PROGRESS;
    const isOn = (this.#files?.aof.status ?? 'off') !== 'off';
    return isOn ? this.#startOrSchedule('base', schedules) : 'started';
  }

  setAofEnabled(isOn: boolean): void {
    if (this.#jobs.state.phase === 'loading') return void (this.#loading.deferredAofSetting = isOn);
    if (isOn === (this.#files?.aof.isEnabled ?? false)) return;
    const { aof, temporaryAof } = this.#requireFiles();
    if (this.#jobs.state.phase === 'closed') throw ENGINE_CLOSED;
    if (isOn) {
      // A temporary AOF protects the writes until the rewrite replaces it.
      temporaryAof.start();
      if (aof.status === 'off') aof.turnOn();
      aof.isTemporary = false;
      this.#startOrSchedule('base', false);
      return;
    }
    if (this.#isRewriting) throw REWRITE_IN_PROGRESS;
    // The snapshot comes first, so that the directory contains the current data at every moment.
    if (!this.#saveSync()) throw SNAPSHOT_FAILED_AOF_STAYS_ON;
    try {
      aof.turnOff();
    } catch (error) {
      throw aofNotDeletedError(error as Error);
    }
    this.#cancelRewrites();
  }

  dataReplaced(): void {
    // The new data supersedes the earlier writes of a running transaction, so the AOF must get those first.
    this.#core.effects.flush();
    if (this.#files === undefined) return;
    // The scheduled snapshot may fail or be cancelled, so the new data counts as a change until one has succeeded.
    this.#core.stats.unsavedChanges++;
    const { phase } = this.#jobs.state;
    if (phase === 'loading' || phase === 'closed') return;
    const { aof, temporaryAof } = this.#files;
    this.#cancelRewrites();
    // The next write is acknowledged as durable, and belongs to the new data, so this can't wait in the queue.
    if (aof.mayBeOnDisk)
      this.#jobs.report(
        'base',
        this.#attempt(() => aof.replaceBase(), 'rewrite the AOF'),
      );
    if (aof.status === 'complete') aof.rewriteCount++;
    temporaryAof.forgetSnapshot();
    temporaryAof.start();
    if (this.#savePoints().length > 0) void this.#jobs.request('snapshot');
    this.#scheduleTick();
  }

  /** Writes a snapshot to any path in the background. @throws Error if the disk fails */
  saveTo(path: string): Promise<void> {
    if (this.path !== undefined && isSameFile(path, this.path)) return this.#jobs.run('snapshot');
    const replacer = new FileReplacer(this.#options.disk, this.#core.world);
    return this.#jobs.run('export', (signal) =>
      this.#withWriter({ signal }, (writer) => runProcedureAsync(replacer.replace(path, writer, { signal }))),
    );
  }

  streamSnapshot({ onBegin, onChunk, valkeyVersion }: SnapshotTransfer): Promise<void> {
    return this.#jobs.run('transfer', (signal) => {
      onBegin();
      return this.#withWriter(
        { signal, dialect: dialectForReplica(this.#core, valkeyVersion) },
        async (writer) => {
          for (let chunk = writer.next(); chunk !== undefined; chunk = writer.next()) await onChunk(chunk);
        },
      );
    });
  }

  reload(options: ReloadOptions): void {
    this.#loading.reload(options);
  }

  reloadAof(): void {
    this.#loading.reloadAof();
  }

  saveAtShutdown(wanted: 'save' | 'nosave' | undefined): boolean {
    return this.#shutdown?.saveForCommand(wanted) ?? wanted !== 'save';
  }

  /** Saves synchronously when the process exits without `close`. Returns a message if changes are lost. */
  saveAtExit(): string | undefined {
    return this.#shutdown?.saveAtExit();
  }

  /** Marks the final save as unnecessary, because SHUTDOWN has done it or was told to skip it. */
  skipFinalSave(): void {
    this.#jobs.enter('closed');
  }

  /**
   * Finishes the snapshots that were asked for, does the final save, and closes the AOF. Writes are rejected from then on.
   * @throws Error if the data couldn't be saved, after which it can be called again
   */
  async close(): Promise<void> {
    const jobs = this.#jobs;
    if (this.#wouldSaveHalfOfScript) await this.#letScriptFinish();
    jobs.enter('closing');
    if (this.#shutdown !== undefined && jobs.state.phase === 'closing')
      await this.#shutdown.saveInBackground();
    jobs.enter('closed');
    // The script is about to be abandoned half-way, so an export that is waiting for its end would wait forever.
    if (this.#core.executor.busyScripts.isActive) jobs.cancel(jobs.state.queue);
    else jobs.dispatch();
    await this.#shutdown?.closeFiles();
  }

  get #wouldSaveHalfOfScript(): boolean {
    const hasWritten = this.#core.executor.busyScripts.script?.hasWritten() === true;
    return hasWritten && this.#shutdown !== undefined && !isStopping(this.#jobs.state);
  }

  /** The wait is limited in time slices, because a script may never end and a manual clock may never move. */
  async #letScriptFinish(): Promise<void> {
    for (let slice = 0; slice < MAX_SCRIPT_SLICES_AT_CLOSE && this.#wouldSaveHalfOfScript; slice++)
      await new Promise<void>((resolve) => this.#core.world.defer(resolve));
  }

  onFlushAll(): void {
    this.#abortSave();
    if (this.#files !== undefined && this.#savePoints().length > 0) this.#saveSync();
  }

  tick(): number | undefined {
    this.#jobs.dispatch();
    const atMs = nextDispatchAtMs(this.#jobs.state, this.#readCircumstances());
    // The cron runs a task one millisecond after the time that it returns.
    return atMs && atMs - 1;
  }

  checkCommand(name: string, mask: number): ErrorReply | undefined {
    const isWrite = (mask & FLAGS.write) !== 0;
    if ((!isWrite && name !== 'ping') || this.#files === undefined) return undefined;
    if (isStopping(this.#jobs.state)) return isWrite ? ENGINE_CLOSED : undefined;
    if (this.#hasLostDirectoryLock) return DIRECTORY_LOCK_LOST;
    const isStopped =
      this.#jobs.state.snapshotFailedAtMs !== undefined && this.#core.config['stop-writes-on-bgsave-error'];
    return isStopped && this.#savePoints().length > 0
      ? misconfError(this.#core)
      : this.#files.aof.writer.writeError;
  }

  getInfo(): PersistenceInfo {
    return buildPersistenceInfo(this.#core, {
      jobs: this.#jobs,
      files: this.#files,
      progress: this.#progress,
      lastLoad: this.#loading.lastLoad,
      lastSaveAtSeconds: this.lastSaveAtSeconds,
    });
  }

  get #isRewriting(): boolean {
    return this.#jobs.state.running?.kind === 'base';
  }

  get #hasLostDirectoryLock(): boolean {
    return this.#options.lock?.isLost() === true;
  }

  #createFiles(directory: string): DataFiles {
    const { disk, lock } = this.#options;
    const log = this.#log;
    const warn = (message: string): void => {
      log(message, 'warning');
      if (this.#options.log === undefined && !this.#core.log.hasListener('warning'))
        emitWarning('TIDELOCK_FILE_KEPT', message);
    };
    const startWriter = (options: DatasetWriterOptions): DatasetWriter => this.#startWriter(options);
    const formatRestoreCommand = (backup: string): string =>
      aof.directory.formatRestoreCommand(backup, basename(snapshot.path));
    const snapshot = new SnapshotFile(this.#core, {
      directory,
      disk,
      warn,
      startWriter,
      formatRestoreCommand,
      getAofPosition: () => aof.position,
    });
    const aof: AppendOnlyFile = new AppendOnlyFile(this.#core, {
      ...{ directory, disk, snapshot, log, warn, startWriter },
      isDiskBusy: () => this.#jobs.state.running !== undefined,
      hasLostDirectoryLock: () => this.#hasLostDirectoryLock,
      onWriteErrorChange: (isLost) => {
        // A running rewrite depends on the incremental file that has just failed.
        if (isLost) this.#cancelRewrites();
        this.#onStateChange();
      },
    });
    lock?.setLostListener(() =>
      log(`Writes are rejected from now on, because ${describeLockLoss(directory)}`, 'warning'),
    );
    return {
      snapshot,
      aof,
      temporaryAof: new TemporaryAof(this.#core, aof, snapshot),
      disk,
      lock,
      log,
      warn,
    };
  }

  #requireFiles(): DataFiles {
    if (this.#files === undefined) throw NO_DATA_DIRECTORY;
    return this.#files;
  }

  #readCircumstances(): Circumstances {
    const { world, executor, stats } = this.#core;
    const { snapshot, aof } = this.#files ?? {};
    const { unsavedChanges } = stats;
    return {
      nowMs: world.nowMs(),
      isScriptRunning: executor.busyScripts.isActive,
      ownsDirectory: snapshot !== undefined && !this.#hasLostDirectoryLock,
      savePointAtMs:
        snapshot && nextSaveDueMs(this.#savePoints(), { lastSaveMs: snapshot.lastSaveAtMs, unsavedChanges }),
      aof: aof?.status ?? 'off',
      hasAofGrown: aof?.hasGrown === true,
    };
  }

  #onStateChange(): void {
    const { executor } = this.#core;
    const { running, queue, snapshotFailedAtMs } = this.#jobs.state;
    if (isStopping(this.#jobs.state)) this.#files?.temporaryAof.stopWaiting();
    if (running === undefined) this.#progress = undefined;
    if (running === undefined && queue.length > 0 && executor.busyScripts.isActive)
      executor.busyScripts.runWhenIdle(() => this.#jobs.dispatch());
    if (this.#files === undefined) return;
    const { aof, lock } = this.#files;
    const isObstructed =
      isStopping(this.#jobs.state) || snapshotFailedAtMs !== undefined || aof.writer.writeError !== undefined;
    // An owner can be evicted at any time, so all of its requests are checked.
    executor.setRejectionSource('persistence', isObstructed || lock !== undefined);
    if (running === undefined && !isStopping(this.#jobs.state) && !this.#core.keyspace.isLoading)
      this.#scheduleTick();
  }

  /** Makes sure that work which is due starts even if no command follows. */
  #scheduleTick(): void {
    if (this.#core.cron.isAsleep) this.#core.cron.wake();
  }

  #startOrSchedule(kind: JobKind, schedules: boolean): 'started' | 'scheduled' {
    const isStarted = !schedules && this.#jobs.state.running === undefined;
    if (isStarted) this.#jobs.startNow(kind);
    else void this.#jobs.request(kind);
    return isStarted ? 'started' : 'scheduled';
  }

  /** Does the work of a `snapshot` or `base` job, and logs how it ends. */
  async #runInBackground(kind: JobKind, signal: AbortSignal): Promise<void> {
    const { aof } = this.#requireFiles();
    const isBase = kind === 'base';
    if (!isBase) this.#log(`${this.#core.stats.unsavedChanges} changes since the last save. Saving...`);
    try {
      await runProcedureAsync(isBase ? aof.writeBase(signal) : this.#writeSnapshot(signal));
    } catch (error) {
      const what = isBase ? 'Background AOF rewrite terminated with error' : 'Background saving error';
      if (!signal.aborted) this.#log(`${what}: ${(error as Error).message}`, 'warning');
      throw error;
    }
    if (isBase) aof.rewriteCount++;
    this.#log(
      isBase ? 'Background AOF rewrite finished successfully' : 'Background saving terminated with success',
    );
  }

  *#writeSnapshot(signal?: AbortSignal): DiskProcedure<void> {
    const { snapshot, aof } = this.#requireFiles();
    yield* snapshot.write(signal);
    if (!this.#isRewriting) yield* aof.recordSnapshot(signal);
  }

  /** Writes the directory's snapshot synchronously. Returns false on failure. */
  #saveSync(): boolean {
    const { running, phase, hasData } = this.#jobs.state;
    if (phase === 'closed' || !hasData) return false;
    // A running snapshot contains older data.
    if (running?.kind === 'snapshot' || running?.kind === 'final') this.#abortSave();
    const isSaved = this.#attempt(() => runProcedureSync(this.#writeSnapshot()), 'save the DB');
    // As in redis-server, only a failure in the background stops writes.
    if (isSaved) this.#jobs.report('snapshot', true);
    return isSaved;
  }

  #abortSave(): void {
    if (isSaving(this.#jobs.state)) this.#jobs.cancel([this.#jobs.state.running]);
  }

  #cancelRewrites(): void {
    this.#jobs.cancel(listJobs(this.#jobs.state).filter(({ kind }) => kind === 'base'));
  }

  #startWriter(options: DatasetWriterOptions): DatasetWriter {
    const writer = new DatasetWriter(this.#core, options);
    if (options.signal !== undefined) this.#progress = writer;
    return writer;
  }

  async #withWriter(
    options: DatasetWriterOptions,
    use: (writer: DatasetWriter) => Promise<unknown>,
  ): Promise<void> {
    const writer = this.#startWriter(options);
    await use(writer).finally(() => writer.end());
  }

  /** Runs a synchronous step, and logs its error. Returns whether it succeeded. */
  #attempt(step: () => void, what: string): boolean {
    try {
      step();
      return true;
    } catch (error) {
      this.#log(`Error trying to ${what}: ${(error as Error).message}`, 'warning');
      return false;
    }
  }

  #savePoints(): readonly SavePoint[] {
    return parseSavePoints(this.#core.config.save) ?? [];
  }
}

/** Whether two paths name the same directory entry, even if they are relative or go through symbolic links. */
function isSameFile(one: string, other: string): boolean {
  const canonical = (path: string): string => {
    try {
      return join(realpathSync(dirname(path)), basename(path));
    } catch {
      return resolve(path);
    }
  };
  return canonical(one) === canonical(other);
}
