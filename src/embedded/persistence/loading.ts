/**
 * The ways in which an engine loads data: at startup, for DEBUG RELOAD and DEBUG LOADAOF, and after a replica's failed
 * full sync. While memory doesn't contain the whole dataset, clients get a LOADING error and no file is written.
 */
import { ErrorReply } from '../../base/reply.ts';
import type { Core } from '../core/core.ts';
import type { Persistence, ReloadOptions } from '../core/port/persistence.ts';
import { loadingError } from '../core/run/request-check.ts';
import { runProcedureAsync } from './disk/disk-operation.ts';
import {
  AOF_IS_OFF,
  AOF_NOT_LOADED,
  ENGINE_CLOSED,
  NO_DATA_DIRECTORY,
  RDB_NOT_LOADED,
  REWRITE_IN_PROGRESS,
  SAVE_FAILED,
} from './error-replies.ts';
import type { JobQueue } from './job/job-queue.ts';
import { isStopping } from './job/state-machine.ts';
import { DatasetLoader, type LoadReport } from './load/dataset-loader.ts';
import { ClosedWhileLoadingError, deliverReport, type LoadOptions } from './load/load.ts';
import { type DataFiles, loadDirectory, prepareFiles } from './open/open-directory.ts';
import { reloadAof, reloadSnapshot } from './reload.ts';
import { writeRdbSync } from './snapshot/dataset-writer.ts';

export interface StartupOptions extends LoadOptions {
  readonly appendonly?: boolean | undefined;
  /** If neither this nor `appendonly` is set, the engine keeps a temporary AOF. */
  readonly save?: string | undefined;
}

/** The parts of the persistence manager that loading relies on. */
export interface LoadingHost extends Pick<Persistence, 'setAofEnabled' | 'dataReplaced'> {
  /** Undefined for an in-memory engine. */
  readonly files: DataFiles | undefined;
  readonly jobs: JobQueue;
  readonly log: DataFiles['log'];
  /** Writes the directory's snapshot. Returns false on failure. */
  saveSync(): boolean;
  abortSave(): void;
  scheduleTick(): void;
}

export class Loading {
  readonly #core: Core;
  readonly #host: LoadingHost;
  readonly #files: DataFiles | undefined;
  readonly #jobs: JobQueue;
  /** The value of a CONFIG SET appendonly during loading, which is applied afterwards. */
  deferredAofSetting: boolean | undefined;
  /** The result of the latest load, for INFO. */
  lastLoad = { keysLoaded: 0, keysExpired: 0 };

  constructor(core: Core, host: LoadingHost) {
    this.#core = core;
    this.#host = host;
    this.#files = host.files;
    this.#jobs = host.jobs;
  }

  /**
   * Calls `onLoading`, then loads the AOF or the snapshot (see open/choose-file.ts). Afterwards, `appendonly` turns the
   * AOF on or off; if it is undefined, the AOF stays as it was.
   * @throws RdbFileError or AofFileError. Clients then keep getting LOADING, because memory may have part of the data
   */
  async load(
    files: DataFiles,
    options: StartupOptions,
    onLoading: () => void | Promise<void>,
  ): Promise<void> {
    const core = this.#core;
    const throwIfClosed = (): void => {
      if (isStopping(this.#jobs.state)) throw ENGINE_CLOSED;
    };
    // Otherwise, a CONFIG REWRITE during the load would turn the AOF off in the configuration file.
    core.config.appendonly = options.appendonly ?? false;
    this.#beginLoading();
    try {
      await onLoading();
      const loaded = await loadDirectory(core, files, options);
      this.#jobs.enter('loading', { hasData: true });
      if (loaded.report !== undefined) deliverReport(core, (this.lastLoad = loaded.report), options);
      throwIfClosed();
      const { aof, unloaded } = loaded.choice;
      core.config.appendonly = options.appendonly ?? (aof !== undefined && !aof.manifest?.isTemporary);
      const usesTemporaryAof = (options.appendonly ?? options.save) === undefined && !core.config.appendonly;
      const isRecovering = usesTemporaryAof && loaded.aofReport !== undefined;
      files.aof.isTemporary = isRecovering;
      await runProcedureAsync(prepareFiles(core, files, loaded));
      await files.lock?.finishTakeover();
      throwIfClosed();
      if (usesTemporaryAof && !isRecovering) files.temporaryAof.startAtFirstWrite(loaded.deletions);
      // The files have missed any `restore()` during the load.
      const hasChanged = core.stats.unsavedChanges > 0;
      if (hasChanged) files.temporaryAof.forgetSnapshot();
      this.endLoading();
      if (hasChanged) this.#host.dataReplaced();
      // The next save replaces a snapshot that was set aside or is behind, even if nothing is written until then.
      if (unloaded === 'snapshot' || isRecovering) core.stats.unsavedChanges++;
      this.#jobs.dispatch();
      // Start expiring the loaded keys. A replica leaves that to its master.
      if (core.config.replicaof === '') this.#host.scheduleTick();
    } catch (error) {
      // `close` may have finished before the AOF was opened.
      files.aof.abandon();
      const wasClosed = isStopping(this.#jobs.state);
      this.#jobs.enter('closed');
      if (wasClosed) throw new ClosedWhileLoadingError(error);
      throw error instanceof ErrorReply ? new Error(error.text) : error;
    }
  }

  dropData(): boolean {
    if (this.#jobs.state.phase !== 'running') return false;
    this.#core.effects.flush();
    this.#files?.temporaryAof.forgetSnapshot();
    this.#beginLoading();
    try {
      if (this.#files?.aof.status === 'complete') this.#files.aof.flush();
    } catch (error) {
      // The pending writes must not be appended after `recoverData` has loaded the AOF without them.
      this.#files?.aof.writer.failUntilRewritten(error as Error);
    }
    new DatasetLoader(this.#core).finish();
    return true;
  }

  endLoading(): void {
    if (this.#jobs.state.phase !== 'loading') return;
    this.#jobs.enter('running', { hasData: true });
    this.#core.setLoading(false);
    const { config } = this.#core;
    const isOn = this.deferredAofSetting ?? config.appendonly;
    this.deferredAofSetting = undefined;
    try {
      this.#host.setAofEnabled(isOn);
    } catch (error) {
      this.#host.log(`CONFIG SET appendonly has failed: ${(error as ErrorReply).text}`, 'warning');
    }
    config.appendonly = this.#files?.aof.isEnabled === true;
  }

  recoverData(): boolean {
    const core = this.#core;
    const { snapshot, aof } = this.#files ?? {};
    if (this.#jobs.state.phase !== 'loading') return false;
    const isComplete =
      aof?.status === 'complete' || (aof?.files === undefined && core.stats.unsavedChanges === 0);
    let report: LoadReport | undefined;
    try {
      new DatasetLoader(core).finish();
      if (aof?.files !== undefined) report = reloadAof(core, aof.files);
      else if (snapshot?.readStamp() !== undefined)
        report = reloadSnapshot(core, snapshot.path, { keepsExpired: true });
    } catch (error) {
      this.#host.log(
        `The data is unavailable, and the files are left as they are: ${(error as Error).message}`,
        'warning',
      );
      this.#core.setLoading(true);
      return false;
    }
    this.endLoading();
    return isComplete && report !== undefined;
  }

  reload(options: ReloadOptions): void {
    this.#prepareReload();
    const path = this.#files?.snapshot.path;
    if (path === undefined && options.skipsSave) throw RDB_NOT_LOADED;
    if (path !== undefined && !options.skipsSave && !this.#host.saveSync()) throw SAVE_FAILED;
    const source = path ?? writeRdbSync(this.#core);
    // Only data that has just been saved can be dropped without loss.
    const dropData = options.skipsSave || options.keepsExistingKeys ? undefined : () => void this.dropData();
    let hasChangedData = options.skipsSave;
    // Expired keys and fields are left out without a deletion, so the AOF and the replicas would still have them.
    const onSkippedExpiredData = () => void (hasChangedData = true);
    const load = () => reloadSnapshot(this.#core, source, { ...options, dropData, onSkippedExpiredData });
    this.#reloadWith(load, RDB_NOT_LOADED);
    if (options.skipsSave) this.#files?.snapshot.acceptFile();
    if (!hasChangedData) return;
    this.#host.dataReplaced();
    this.#core.replication.ifCreated?.dataReplaced();
  }

  reloadAof(): void {
    this.#prepareReload();
    if (this.#files === undefined) throw NO_DATA_DIRECTORY;
    const { aof } = this.#files;
    const { files } = aof;
    if (!aof.isEnabled) throw AOF_IS_OFF;
    if (files === undefined) throw REWRITE_IN_PROGRESS;
    if (isStopping(this.#jobs.state)) throw ENGINE_CLOSED;
    this.#reloadWith(() => {
      this.#core.effects.flush();
      aof.writer.flush();
      return reloadAof(this.#core, { ...files, isComplete: true }, () => this.#beginLoading());
    }, AOF_NOT_LOADED);
    this.#core.stats.unsavedChanges = 0;
    this.#core.replication.ifCreated?.dataReplaced();
  }

  #beginLoading(): void {
    this.#jobs.enter('loading', { hasData: false });
    this.#core.setLoading(true);
  }

  #prepareReload(): void {
    if (this.#jobs.state.phase === 'loading') throw loadingError(this.#core);
    this.#host.abortSave();
  }

  #reloadWith(load: () => LoadReport, failure: ErrorReply): void {
    try {
      this.lastLoad = load();
    } catch (error) {
      if (!(error instanceof ErrorReply)) this.#host.log((error as Error).message, 'warning');
      this.recoverData();
      throw failure;
    }
    this.endLoading();
  }
}
