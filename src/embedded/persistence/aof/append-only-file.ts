/**
 * An engine's AOF: a base file with a snapshot of all data, plus incremental files with every write since. The manifest
 * lists the valid files and is replaced atomically, so a crash at any moment leaves either the old AOF or the new one.
 *
 * It is long because loading, rewriting and recovering from disk errors all change the manifest, which needs one owner.
 */

import { isBusy } from '../../../base/busy-file.ts';
import { ErrorReply } from '../../../base/reply.ts';
import type { Timer } from '../../../base/world.ts';
import type { Core } from '../../core/core.ts';
import type { LogLevel } from '../../core/parameter/log.ts';
import type { PersistenceInfo } from '../../core/port/persistence.ts';
import { type AppendableFile, type Disk, isDiskFull } from '../disk/disk.ts';
import { type DiskProcedure, runProcedureAsync, runProcedureSync } from '../disk/disk-operation.ts';
import { saveFile } from '../disk/save-file.ts';
import { DatasetLoader } from '../load/dataset-loader.ts';
import type { ReadOptions } from '../load/rdb-input.ts';
import { stashDataset } from '../load/stash-dataset.ts';
import { DatasetWriter } from '../snapshot/dataset-writer.ts';
import { RdbEncoder } from '../snapshot/rdb-encoder.ts';
import { AofDirectory } from './aof-directory.ts';
import { AOF_OFF_INFO } from './aof-info.ts';
import { AofWriter } from './aof-writer.ts';
import { AutoRewritePolicy } from './auto-rewrite.ts';
import { CommandEncoder } from './base/command-encoder.ts';
import { datasetAsEffects } from './dataset-as-effects.ts';
import { type AofReport, describeTruncation, loadAof } from './load-aof.ts';
import { type AofPart, formatManifest, type Manifest, partsOf, UNFINISHED_MANIFEST } from './manifest.ts';

const REWRITE_IN_PROGRESS = new ErrorReply('ERR Background append only file rewriting already in progress');
const AOF_IS_OFF = new ErrorReply('ERR The AOF is off: turn it on with CONFIG SET appendonly yes');
const REWRITE_RETRY_DELAY_MS = 1000;

export interface AppendOnlyFileOptions {
  /** The data directory. The AOF lives in a subdirectory. */
  readonly directory: string;
  readonly disk: Disk;
  /** Receives the messages that redis-server would log. */
  readonly log: (message: string, level?: LogLevel) => void;
  /** Whether a snapshot is being written. A snapshot and an AOF rewrite can't run at the same time. */
  readonly isSaving: () => boolean;
  /** Called when the AOF starts or stops rejecting writes because of a disk error. */
  readonly onWriteErrorChange: () => void;
  /** Whether another process has taken over the directory, which makes retries pointless. */
  readonly hasLostDirectoryLock: () => boolean;
}

/** An AOF rewrite in progress. */
interface RunningRewrite {
  readonly startedAtMs: number;
  done: Promise<boolean>;
  isAborted: boolean;
}

export class AppendOnlyFile {
  readonly #core: Core;
  readonly #options: AppendOnlyFileOptions;
  readonly #directory: AofDirectory;
  readonly #writer: AofWriter;
  /** The last manifest that is known to survive a power loss. */
  #manifest: Manifest | undefined;
  /** The manifest that the next start would read. It differs from `#manifest` if the fsync after its rename failed. */
  #manifestOnDisk: Manifest | undefined;
  #unsubscribeFromEffects: (() => void) | undefined;
  #rewrite: RunningRewrite | undefined;
  #isRewriteScheduled = false;
  #retryTimer: Timer | undefined;
  /**
   * Set when it is unknown which writes reached the disk, as after a failed fsync. Only a rewrite can recover from
   * that.
   */
  #needsRewrite = false;
  #lostWriteCount = 0;
  /** Whether the loaded AOF is a single file from before Redis 7.0. */
  #isLegacySingleFile = false;
  /** The total size of the files before the current incremental file. */
  #earlierFilesBytes = 0;
  readonly #autoRewritePolicy: AutoRewritePolicy;
  #rewriteCount = 0;
  #lastRewriteSeconds = -1;

  constructor(core: Core, options: AppendOnlyFileOptions) {
    this.#core = core;
    this.#options = options;
    this.#directory = new AofDirectory(options.directory, core.config);
    this.#autoRewritePolicy = new AutoRewritePolicy(core);
    this.#writer = new AofWriter(core, {
      isDiskBusy: () => this.isRewriting || options.isSaving(),
      hasLostDirectoryLock: options.hasLostDirectoryLock,
      onFailure: (error, isLost) => this.#onWriteFailure(error, isLost),
      onRecovery: () => {
        options.log('AOF write error looks solved. The AOF logs are written again.', 'warning');
        options.onWriteErrorChange();
      },
    });
  }

  get isOn(): boolean {
    return this.#unsubscribeFromEffects !== undefined;
  }

  /** Whether the AOF is on and contains all data, so that the next start can load it. */
  get containsAllData(): boolean {
    return this.isOn && this.#manifest !== undefined;
  }

  /** Resolves when the running rewrite has finished. Undefined if none is running. */
  get rewriteDone(): Promise<unknown> | undefined {
    return this.#rewrite?.done;
  }

  get isRewriting(): boolean {
    return this.#rewrite !== undefined;
  }

  /** The error with which writes are rejected, if the AOF can't be written. */
  get writeError(): ErrorReply | undefined {
    return this.#writer.writeError;
  }

  get manifestPath(): string {
    return this.#directory.manifestPath;
  }

  /**
   * Loads the AOF. Returns undefined if there is none. @throws AofFileError or RdbFileError, leaving the files
   * unchanged
   */
  async load(options: ReadOptions): Promise<AofReport | undefined> {
    const manifest = await this.#directory.readManifest();
    if (manifest === undefined && !this.#directory.hasLegacyFile) return undefined;
    // An AOF without an RDB preamble would be replayed on top of anything that `onLoading` has restored.
    new DatasetLoader(this.#core).finish();
    const report = await runProcedureAsync(loadAof(this.#core, this.#directory.filesOf(manifest), options));
    this.#manifest = this.#manifestOnDisk = manifest;
    this.#isLegacySingleFile = manifest === undefined;
    if (report.truncation !== undefined) this.#options.log(describeTruncation(report.truncation), 'warning');
    return report;
  }

  /**
   * Replaces the data with the contents of the AOF, for DEBUG LOADAOF.
   * @throws ErrorReply, AofFileError or RdbFileError, leaving the data unchanged
   */
  reload(): AofReport {
    if (!this.isOn) throw AOF_IS_OFF;
    const manifest = this.#manifest;
    if (manifest === undefined) throw REWRITE_IN_PROGRESS;
    const core = this.#core;
    core.effects.flush();
    this.flush();
    const bringBack = stashDataset(core);
    core.keyspace.isLoading = true;
    try {
      const files = { ...this.#directory.filesOf(manifest), isComplete: true };
      return core.executor.runNested(() => runProcedureSync(loadAof(core, files)));
    } catch (error) {
      bringBack();
      throw error;
    } finally {
      core.keyspace.isLoading = false;
    }
  }

  /**
   * Continues the loaded AOF, or creates one from the current data. Set `isTakeover` if a former owner may still have
   * the files open. @throws Error if the disk fails
   */
  async start(report: AofReport | undefined, { isTakeover = false } = {}): Promise<void> {
    await this.#directory.removeLeftovers(this.#manifest, this.#options.disk);
    this.#subscribeToEffects();
    if (this.#manifest !== undefined && report !== undefined) {
      if (report.truncation !== undefined)
        await this.#truncate(report.truncation.path, report.truncation.intactBytes);
      if (isTakeover) await this.#sealIncrementalFiles(this.#manifest, report);
      return this.#resumeAppending(this.#manifest, report);
    }
    // Register the writing of the first base file as a rewrite, so that no other rewrite starts meanwhile.
    this.#rewrite = { startedAtMs: this.#core.world.nowMs(), done: Promise.resolve(true), isAborted: false };
    try {
      await this.#writeBase(this.#rewrite);
    } finally {
      this.#rewrite = undefined;
    }
  }

  /**
   * Turns the AOF on. Its base file is written in the background, after any running snapshot and with retries until
   * that succeeds. Only then is the AOF valid.
   */
  turnOn(): void {
    this.#subscribeToEffects();
    this.rewriteInBackground({ schedules: false });
  }

  /** @throws ErrorReply if a rewrite is in progress */
  assertNotRewriting(): void {
    if (this.isRewriting) throw REWRITE_IN_PROGRESS;
  }

  /**
   * Turns the AOF off and deletes it. The caller must have saved the data elsewhere. The AOF is first made invalid in one
   * step, and only then stops receiving writes. Otherwise the next start could load an AOF that is partial or outdated.
   * @throws Error if the disk fails before that step, in which case the AOF stays on
   */
  turnOff(snapshotPath: string): void {
    const { disk, log } = this.#options;
    const { legacyFilePath } = this.#directory;
    if (this.#isLegacySingleFile && legacyFilePath !== snapshotPath) disk.remove(legacyFilePath).runSync();
    else runProcedureSync(this.#directory.setAsideLegacyFile(snapshotPath, this.#options));
    this.#isLegacySingleFile = false;
    const manifest = this.#manifestOnDisk;
    try {
      if (manifest !== undefined) runProcedureSync(this.#writeManifest(undefined));
    } catch (error) {
      if (this.#manifestOnDisk !== undefined) throw error;
      log(`The AOF is off, but its directory could not be synced: ${(error as Error).message}`, 'warning');
    }
    this.#manifest = undefined;
    this.#isRewriteScheduled = false;
    this.abandon();
    this.#options.onWriteErrorChange();
    try {
      this.#deleteFiles(manifest);
    } catch (error) {
      log(`The AOF is off, but its files could not be removed: ${(error as Error).message}`, 'warning');
    }
  }

  /**
   * Starts a background rewrite, or schedules one for later if `schedules` is set or a snapshot is running. If the AOF
   * is off, this does nothing, unlike redis-server, which writes a base file that it never reads.
   * @throws ErrorReply if a rewrite is already in progress
   */
  rewriteInBackground({ schedules }: { readonly schedules: boolean }): 'started' | 'scheduled' {
    if (!this.isOn) return 'started';
    if (this.isRewriting) throw REWRITE_IN_PROGRESS;
    if (schedules || this.#options.isSaving()) {
      this.#isRewriteScheduled = true;
      return 'scheduled';
    }
    this.#beginRewrite();
    return 'started';
  }

  /** Starts a rewrite if one is due. */
  tick(): void {
    if (!this.isOn || this.isRewriting || this.#retryTimer !== undefined) return;
    if (this.#options.isSaving() || this.#options.hasLostDirectoryLock()) return;
    const isWanted = this.#isRewriteScheduled || this.#manifest === undefined || this.#needsRewrite;
    if (isWanted || this.#autoRewritePolicy.needsRewrite(this.#size)) this.#beginRewrite();
  }

  /**
   * Appends the whole dataset to the AOF. Call it when the data was replaced without running commands, as by `restore`
   * or a full sync.
   */
  onDataReplaced(): void {
    if (!this.isOn) return;
    try {
      this.#writer.addToBatch(datasetAsEffects(this.#core));
    } catch (error) {
      // A value is too large for one command. Force a rewrite, which writes values in chunks.
      this.#writer.failUntilRewritten(error as Error);
    }
  }

  /** Writes and syncs everything. @throws Error if the disk fails */
  flush(): void {
    this.#writer.flush();
  }

  /** Aborts a running rewrite. The existing AOF stays valid. */
  async abortRewrite(): Promise<void> {
    if (this.#rewrite === undefined) return;
    this.#rewrite.isAborted = true;
    await this.#rewrite.done;
  }

  /** Retries any pending writes. Returns false if they still fail. */
  retryPendingWrites(): boolean {
    if (!this.#needsRewrite) this.#writer.resumeAfterFailure();
    return (this.#writer.commit() ?? this.writeError) === undefined;
  }

  /** Syncs everything and closes the AOF. @throws Error if the disk fails, after which it can be called again */
  async close(): Promise<void> {
    await this.abortRewrite();
    await this.#writer.runningFsync;
    if (!this.isOn) return;
    if (this.#manifestOnDisk !== undefined) {
      if (this.#needsRewrite) this.#beginRewrite();
      await this.rewriteDone;
      this.retryPendingWrites();
      this.#writer.close();
    }
    this.abandon();
  }

  /** Stops writing, and discards pending writes. */
  abandon(): void {
    this.#stopReceivingEffects();
    this.#writer.abandon();
  }

  infoFields(): PersistenceInfo {
    const rewrite = this.#rewrite;
    const facts = {
      ...AOF_OFF_INFO,
      aof_enabled: this.isOn ? 1 : 0,
      aof_rewrite_in_progress: rewrite === undefined ? 0 : 1,
      aof_rewrite_scheduled: this.#isRewriteScheduled ? 1 : 0,
      aof_last_rewrite_time_sec: this.#lastRewriteSeconds,
      aof_current_rewrite_time_sec: rewrite === undefined ? -1 : this.#secondsSince(rewrite.startedAtMs),
      aof_last_bgrewrite_status: this.#autoRewritePolicy.consecutiveFailures === 0 ? 'ok' : 'err',
      aof_rewrites: this.#rewriteCount,
      aof_rewrites_consecutive_failures: this.#autoRewritePolicy.consecutiveFailures,
      aof_last_write_status: this.writeError === undefined ? 'ok' : 'err',
    };
    if (!this.isOn) return facts;
    return {
      ...facts,
      aof_current_size: this.#size,
      aof_base_size: this.#autoRewritePolicy.sizeAfterRewrite,
      aof_pending_rewrite: 0,
      aof_buffer_length: this.#writer.pendingBytes,
      aof_pending_bio_fsync: this.#writer.runningFsync === undefined ? 0 : 1,
      aof_delayed_fsync: 0,
    };
  }

  #subscribeToEffects(): void {
    this.#unsubscribeFromEffects = this.#core.effects.listen(this.#writer.appendEffects);
  }

  #stopReceivingEffects(): void {
    this.#unsubscribeFromEffects?.();
    this.#unsubscribeFromEffects = undefined;
  }

  #onWriteFailure(error: Error, isLost: boolean): void {
    this.#needsRewrite ||= isLost;
    if (isLost) this.#lostWriteCount++;
    this.#options.log(`Error writing to the AOF file: ${error.message}`, 'warning');
    this.#options.onWriteErrorChange();
    if (isLost) this.#core.world.setTimer(() => this.tick(), 0);
  }

  /** Truncates or creates a file, and syncs it. */
  async #truncate(path: string, size: number): Promise<void> {
    const file = await this.#options.disk.openForAppend(path, size).runAsync();
    try {
      await file.sync().runAsync();
    } finally {
      file.close();
    }
  }

  /** Records how much of each incremental file was loaded, and adds a new one that a former owner can't have open. */
  async #sealIncrementalFiles(manifest: Manifest, { loadedBytes }: AofReport): Promise<void> {
    const next = this.#directory.nextPart(manifest, 'incr.aof');
    const sealed = manifest.incrementalFiles.map((part) => ({
      ...part,
      sealedBytes: loadedBytes.get(this.#directory.pathOf(part.name)),
    }));
    try {
      // The former owner may not have synced its last writes, and a power cut must not leave a gap before the new file.
      for (const { name, sealedBytes } of sealed)
        if (sealedBytes) await this.#truncate(this.#directory.pathOf(name), sealedBytes);
      await this.#truncate(this.#directory.pathOf(next.name), 0);
      await this.#options.disk.syncDirectory(this.#directory.path).runAsync();
      const incrementalFiles = [...sealed.filter((part) => part.sealedBytes !== 0), next];
      const history = [...manifest.history, ...sealed.filter((part) => part.sealedBytes === 0)];
      await this.#saveManifest({ base: manifest.base, incrementalFiles, history });
    } catch (error) {
      // A full disk is a common reason for the crash, and must not keep the data from being read. But writes to a
      // sealed file would never be loaded.
      if (this.#manifestOnDisk !== manifest || !isDiskFull(error)) throw error;
      this.#options.log(
        'The disk is full, so the AOF continues in the file that its previous owner had open',
        'warning',
      );
    }
  }

  async #resumeAppending(manifest: Manifest, { loadedBytes }: AofReport): Promise<void> {
    const { disk } = this.#options;
    const sizeOf = (part: AofPart): number => loadedBytes.get(this.#directory.pathOf(part.name)) ?? 0;
    const last = manifest.incrementalFiles.at(-1);
    const isAppendable = last !== undefined && last.sealedBytes === undefined;
    const part = isAppendable ? last : this.#directory.nextPart(manifest, 'incr.aof');
    const size = sizeOf(part);
    const file = await disk.openForAppend(this.#directory.pathOf(part.name), size).runAsync();
    await file.sync().runAsync();
    await disk.syncDirectory(this.#directory.path).runAsync();
    if (!isAppendable)
      await this.#saveManifest({ ...manifest, incrementalFiles: [...manifest.incrementalFiles, part] });
    this.#writer.startFile(file, size);
    this.#writer.markBaseWritten();
    this.#earlierFilesBytes = partsOf(manifest).reduce((sum, each) => sum + sizeOf(each), 0) - size;
    this.#autoRewritePolicy.sizeAfterRewrite = manifest.base === undefined ? 0 : sizeOf(manifest.base);
    await this.#deleteObsoleteFiles();
  }

  #beginRewrite(): void {
    this.#isRewriteScheduled = false;
    const rewrite: RunningRewrite = {
      startedAtMs: this.#core.world.nowMs(),
      done: Promise.resolve(false),
      isAborted: false,
    };
    this.#rewrite = rewrite;
    rewrite.done = this.#writeBase(rewrite).then(
      () => this.#finishRewrite(rewrite, undefined),
      (error: Error) => this.#finishRewrite(rewrite, error),
    );
  }

  #finishRewrite(rewrite: RunningRewrite, error: Error | undefined): boolean {
    const { log } = this.#options;
    this.#rewrite = undefined;
    this.#lastRewriteSeconds = this.#secondsSince(rewrite.startedAtMs);
    this.#core.cron.wake();
    if (rewrite.isAborted) return false;
    if (error === undefined) {
      this.#rewriteCount++;
      this.#autoRewritePolicy.consecutiveFailures = 0;
      log('Background AOF rewrite finished successfully');
      return true;
    }
    this.#autoRewritePolicy.recordFailure();
    if (this.#manifest === undefined || this.#needsRewrite) this.#retryRewriteLater();
    log(`Background AOF rewrite terminated with error: ${error.message}`, 'warning');
    return false;
  }

  /** Waits before the next attempt, which gives the save points a chance to write a snapshot. */
  #retryRewriteLater(): void {
    this.#retryTimer?.cancel();
    this.#retryTimer = this.#core.world.setTimer(() => {
      this.#retryTimer = undefined;
      this.tick();
    }, REWRITE_RETRY_DELAY_MS);
  }

  /**
   * Rewrites the AOF. It writes a snapshot of the data as the new base file, and sends all writes after that snapshot
   * to a new incremental file. Once the base is on disk, it replaces the manifest with one that lists these two files.
   */
  async #writeBase(rewrite: RunningRewrite): Promise<void> {
    const { disk, directory } = this.#options;
    const core = this.#core;
    const old = this.#manifest;
    // The current file has to be completed first, unless no manifest lists it.
    if (old !== undefined && this.writeError !== undefined && !this.#needsRewrite)
      throw new Error('the AOF cannot be written');
    const increment = this.#directory.nextPart(old, 'incr.aof');
    const hasPreamble = core.config['aof-use-rdb-preamble'];
    const base = this.#directory.nextPart(old, hasPreamble ? 'base.rdb' : 'base.aof');
    if (old === undefined) {
      await disk.createDirectory(this.#directory.path).runAsync();
      await disk.syncDirectory(directory).runAsync();
      await runProcedureAsync(this.#writeManifest(undefined));
    }
    const file = await disk.openForAppend(this.#directory.pathOf(increment.name), 0).runAsync();
    let losses: number;
    try {
      await disk.syncDirectory(this.#directory.path).runAsync();
      const continues = old !== undefined && !this.#needsRewrite;
      losses = this.#lostWriteCount;
      if (continues)
        await this.#saveManifest({ ...old, incrementalFiles: [...old.incrementalFiles, increment] });
      while (core.executor.busyScripts.isActive)
        await new Promise<void>((resolve) => core.executor.busyScripts.runWhenIdle(resolve));
      this.#switchToFile(file, continues);
    } catch (error) {
      file.close();
      throw error;
    }
    const bytes = await this.#writeDataset(rewrite, base, hasPreamble);
    const history = old === undefined ? [] : [...old.history, ...partsOf(old)];
    await this.#saveManifest({ base, incrementalFiles: [increment], history });
    this.#earlierFilesBytes = bytes;
    this.#autoRewritePolicy.sizeAfterRewrite = this.#size;
    if (losses === this.#lostWriteCount) {
      this.#needsRewrite = false;
      this.#writer.markBaseWritten();
      this.#writer.resumeAfterFailure();
    }
    await this.#deleteObsoleteFiles();
    if (this.#isLegacySingleFile) await disk.remove(this.#directory.legacyFilePath).runAsync();
    this.#isLegacySingleFile = false;
    await this.#directory.removeLeftovers(this.#manifest, this.#options.disk).catch(() => {}); // A failed cleanup is retried at the next startup.
  }

  /** Sends all further writes to a new file. If it throws, the writer hasn't taken the file. */
  #switchToFile(file: AppendableFile, continues: boolean): void {
    if (continues) {
      const { size } = this.#writer;
      this.#writer.switchToFile(file);
      this.#earlierFilesBytes += size;
      return;
    }
    // If an earlier rewrite failed, writes may have gone to a file with this name until now. Discard them, because the
    // new base includes them.
    file.truncate(0);
    this.#writer.startFile(file, 0);
  }

  /** Writes the data as it is at the moment of the call. Returns the size of the file. */
  async #writeDataset(rewrite: RunningRewrite, { name }: AofPart, hasPreamble: boolean): Promise<number> {
    const core = this.#core;
    const encoder = hasPreamble ? new RdbEncoder(core, { isAofBase: true }) : new CommandEncoder(core);
    const chunks = new DatasetWriter(core, { encoder });
    const next = (): Buffer | undefined => {
      if (rewrite.isAborted) throw new Error('the rewrite was aborted');
      return chunks.next();
    };
    try {
      return await runProcedureAsync(saveFile({ next }, this.#saveTargetFor(this.#directory.pathOf(name))));
    } finally {
      chunks.end();
    }
  }

  /** Deletes obsolete files. Any that can't be deleted now are deleted at the next start. */
  async #deleteObsoleteFiles(): Promise<void> {
    const manifest = this.#manifest;
    if (!manifest?.history.length || this.#core.config['aof-disable-auto-gc']) return;
    const { disk, log } = this.#options;
    try {
      for (const { name } of manifest.history) await disk.remove(this.#directory.pathOf(name)).runAsync();
      await this.#saveManifest({ ...manifest, history: [] });
    } catch (error) {
      log(`Obsolete AOF files could not be removed: ${(error as Error).message}`, 'warning');
    }
  }

  #deleteFiles(manifest: Manifest | undefined): void {
    const { disk, directory } = this.#options;
    try {
      disk.removeDirectory(this.#directory.path).runSync();
    } catch (error) {
      // Windows can't move a directory while a file in it is open, as ours is during a background fsync.
      if (!isBusy(error) || manifest === undefined) throw error;
      for (const { name } of partsOf(manifest)) disk.remove(this.#directory.pathOf(name)).runSync();
    }
    disk.syncDirectory(directory).runSync();
  }

  async #saveManifest(manifest: Manifest): Promise<void> {
    await runProcedureAsync(this.#writeManifest(manifest));
    this.#manifest = manifest;
  }

  /** Replaces the manifest atomically. If `manifest` is undefined, it writes a placeholder that invalidates the AOF. */
  #writeManifest(manifest: Manifest | undefined): DiskProcedure<number> {
    const chunks = [
      Buffer.from(manifest === undefined ? UNFINISHED_MANIFEST : formatManifest(manifest), 'latin1'),
    ];
    const afterRename = (): void => void (this.#manifestOnDisk = manifest);
    const target = { ...this.#saveTargetFor(this.#directory.manifestPath), afterRename };
    return saveFile({ next: () => chunks.shift() }, target);
  }

  #saveTargetFor(path: string) {
    return { disk: this.#options.disk, path, tempFileId: this.#core.world.randomName(4) };
  }

  /** The total size of all AOF files. */
  get #size(): number {
    return this.#earlierFilesBytes + this.#writer.size;
  }

  #secondsSince(startedAtMs: number): number {
    return Math.floor((this.#core.world.nowMs() - startedAtMs) / 1000);
  }
}
