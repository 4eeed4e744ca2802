/**
 * An engine's AOF: a base file with a snapshot of all data, plus incremental files with every write since. The manifest
 * lists the valid files and is replaced atomically, so a crash at any moment leaves either the old AOF or the new one.
 *
 * This class only knows how to change the files. The job queue decides when (see job/state-machine.ts).
 */

import type { Core } from '../../core/core.ts';
import type { LogLevel } from '../../core/parameter/log.ts';
import { type AppendableFile, type Disk, isDiskFull } from '../disk/disk.ts';
import { type DiskProcedure, runProcedureSync, waitFor, yieldOperation } from '../disk/disk-operation.ts';
import { FileReplacer, type ReplaceOptions } from '../disk/file-replacer.ts';
import { setAside } from '../disk/set-aside.ts';
import type { AofStatus } from '../job/state-machine.ts';
import type { DatasetWriter, DatasetWriterOptions } from '../snapshot/dataset-writer.ts';
import { RdbEncoder } from '../snapshot/rdb-encoder.ts';
import type { SnapshotFile } from '../snapshot/snapshot-file.ts';
import { type AofPosition, createRandomId, formatRecord } from '../snapshot/snapshot-stamp.ts';
import { AofDirectory } from './aof-directory.ts';
import { AofWriter } from './aof-writer.ts';
import { CommandEncoder } from './base/command-encoder.ts';
import type { AofFiles, AofReport } from './load-aof.ts';
import {
  type AofPart,
  formatManifest,
  isUnfinishedManifest,
  type Manifest,
  partsOf,
  UNFINISHED_MANIFEST,
} from './manifest.ts';

export interface AppendOnlyFileOptions {
  /** The data directory. The AOF lives in a subdirectory. */
  readonly directory: string;
  readonly disk: Disk;
  readonly snapshot: Pick<SnapshotFile, 'path' | 'record'>;
  /** Receives the messages that redis-server would log. */
  readonly log: (message: string, level?: LogLevel) => void;
  /** Tells the user about a file that was renamed. */
  readonly warn: (message: string) => void;
  /** Starts a walk over the dataset. */
  readonly startWriter: (options: DatasetWriterOptions) => DatasetWriter;
  /** Whether a job is keeping the disk busy. */
  readonly isDiskBusy: () => boolean;
  /** Whether another process has taken over the directory, which makes retries pointless. */
  readonly hasLostDirectoryLock: () => boolean;
  /** Called when the AOF starts or stops rejecting writes. With `isLost`, it needs a base file that begins later. */
  readonly onWriteErrorChange: (isLost: boolean) => void;
}

/** The contents of a base file. */
export type BaseSource = Pick<DatasetWriter, 'next' | 'end'>;

export class AppendOnlyFile {
  readonly directory: AofDirectory;
  readonly writer: AofWriter;
  readonly #core: Core;
  readonly #options: AppendOnlyFileOptions;
  readonly #replacer: FileReplacer;
  #status: AofStatus = 'off';
  #id = createRandomId();
  /** The sequence number of the incremental file that receives the writes. */
  #sequence = 0;
  /** Whether the AOF is only kept until the engine closes, although `appendonly` is `no` (see temporary-aof.ts). */
  isTemporary = false;
  /** Whether the AOF was left by an earlier process. */
  isAdopted = false;
  /** The last manifest that is known to survive a power loss. */
  #manifest: Manifest | undefined;
  /** Whether the next start may find a manifest. That is so from the moment at which the first one's rename begins. */
  #mayBeOnDisk = false;
  /** The file number of the last aborted rewrite, whose disk operations may still be in flight. */
  #abortedSequence = 0;
  #unsubscribeFromEffects = (): void => {};
  /** The total size of the files before the current incremental file. */
  #earlierFilesBytes = 0;
  /** The AOF's total size after the last rewrite. After a restart, it is the size of the base file. */
  sizeAfterRewrite = 0;
  rewriteCount = 0;

  constructor(core: Core, options: AppendOnlyFileOptions) {
    this.#core = core;
    this.#options = options;
    this.directory = new AofDirectory(options.directory, core.config);
    this.#replacer = new FileReplacer(options.disk, core.world);
    this.writer = new AofWriter(core, {
      isDiskBusy: options.isDiskBusy,
      hasLostDirectoryLock: options.hasLostDirectoryLock,
      onFailure: (error, isLost) => {
        if (isLost && this.#status === 'complete') this.#status = 'broken';
        options.log(`Error writing to the AOF file: ${error.message}`, 'warning');
        options.onWriteErrorChange(isLost);
      },
      onRecovery: () => {
        options.log('AOF write error looks solved. The AOF logs are written again.', 'warning');
        options.onWriteErrorChange(false);
      },
    });
  }

  get status(): AofStatus {
    return this.#status;
  }

  /** The value of `appendonly`. */
  get isEnabled(): boolean {
    return this.#status !== 'off' && !this.isTemporary;
  }

  /** Whether the next start may load this AOF instead of the snapshot. */
  get mayBeOnDisk(): boolean {
    return this.#mayBeOnDisk;
  }

  /** The files that the manifest lists, or undefined if there is none yet. */
  get files(): AofFiles | undefined {
    return this.#manifest && this.directory.filesOf(this.#manifest);
  }

  /** The point up to which the AOF must be loaded in order to get the data that is in memory now. */
  get position(): AofPosition {
    const aofId = this.#id;
    const lastListed = this.#manifest?.incrementalFiles.at(-1)?.sequence;
    if (lastListed === undefined) return { aofId, sequence: 0, offset: 0 };
    // Only the next base file will contain that data.
    if (this.#status === 'broken') return { aofId, sequence: lastListed, offset: Number.MAX_SAFE_INTEGER };
    // FLUSHALL saves before its own effect has been appended.
    const unappendedBytes = Math.sign(this.#core.effects.pendingCount);
    const offset = this.writer.size + this.writer.pendingBytes + unappendedBytes;
    return { aofId, sequence: this.#sequence, offset };
  }

  /** The total size of all AOF files. */
  get size(): number {
    return this.#earlierFilesBytes + this.writer.size;
  }

  /** Whether the AOF has reached `auto-aof-rewrite-percentage` and `auto-aof-rewrite-min-size`. */
  get hasGrown(): boolean {
    const { config } = this.#core;
    const percentage = config['auto-aof-rewrite-percentage'];
    if (percentage === 0 || this.size <= config['auto-aof-rewrite-min-size']) return false;
    return (100 * this.size) / (this.sizeAfterRewrite || 1) - 100 >= percentage;
  }

  /** Whether the AOF is complete, and nobody has deleted any of its files. @throws Error if the disk fails */
  isIntact(): boolean {
    const paths = [this.directory.manifestPath, ...(this.files?.paths ?? [])];
    return this.#status === 'complete' && paths.every((path) => this.#options.disk.peek(path) !== undefined);
  }

  /** Takes over the manifest that was loaded at startup. Follow it with `resume` or `turnOff`. */
  adopt(manifest: Manifest): void {
    this.#manifest = manifest;
    this.#id = manifest.id ?? this.#id;
    this.#mayBeOnDisk = this.isAdopted = true;
  }

  /**
   * Continues the adopted AOF. Set `isTakeover` if a former owner may still have the files open.
   * @throws Error if the disk fails
   */
  *resume({ loadedBytes, truncation }: AofReport, { isTakeover = false } = {}): DiskProcedure<void> {
    const { disk } = this.#options;
    const sizeOf = (part: AofPart): number => loadedBytes.get(this.directory.pathOf(part.name)) ?? 0;
    yield* this.directory.removeLeftovers(this.#manifest, disk);
    if (truncation !== undefined) yield* this.#truncate(truncation.path, truncation.intactBytes);
    if (isTakeover) yield* this.#sealIncrementalFiles(this.#manifest as Manifest, sizeOf);
    const manifest = this.#manifest as Manifest;
    const last = manifest.incrementalFiles.at(-1);
    const isAppendable = last !== undefined && last.sealedBytes === undefined;
    const part = isAppendable ? last : this.directory.nextPart(manifest, 'incr.aof');
    const file = yield* yieldOperation(disk.openForAppend(this.directory.pathOf(part.name), sizeOf(part)));
    this.writer.startFile(file, sizeOf(part));
    this.#sequence = part.sequence;
    yield* yieldOperation(file.sync());
    yield* yieldOperation(disk.syncDirectory(this.directory.path));
    if (!isAppendable)
      yield* this.#saveManifest({ ...manifest, incrementalFiles: [...manifest.incrementalFiles, part] });
    this.turnOn();
    this.#status = 'complete';
    this.writer.markBaseWritten();
    this.#earlierFilesBytes = partsOf(manifest).reduce((sum, each) => sum + sizeOf(each), 0) - sizeOf(part);
    this.sizeAfterRewrite = manifest.base === undefined ? 0 : sizeOf(manifest.base);
    yield* this.#deleteObsoleteFiles();
    yield* this.recordSnapshot();
  }

  /** Turns the AOF on. It isn't valid until `writeBase` has succeeded. */
  turnOn(): void {
    this.#status = 'starting';
    this.#unsubscribeFromEffects = this.#core.effects.listen(this.writer.appendEffects);
  }

  /**
   * Turns the AOF off and deletes it. The caller must have saved the data elsewhere. The AOF is first made invalid in one
   * step, and only then stops receiving writes. Otherwise the next start could load an AOF that is partial or outdated.
   * @throws Error if the disk fails before that step, in which case the AOF stays on
   */
  turnOff(): void {
    const { disk, log } = this.#options;
    const manifest = this.#manifest;
    runProcedureSync(this.#setAsideLegacyFile());
    try {
      if (this.#mayBeOnDisk) runProcedureSync(this.#invalidateManifest());
    } catch (error) {
      if (this.#mayBeOnDisk) throw error;
      log(`The AOF is off, but its directory could not be synced: ${(error as Error).message}`, 'warning');
    }
    this.#manifest = undefined;
    this.#id = createRandomId();
    this.isTemporary = this.isAdopted = false;
    this.abandon();
    try {
      if (this.#readManifestKind() === 'placeholder')
        runProcedureSync(this.directory.removeFiles(manifest, disk));
    } catch (error) {
      log(`The AOF is off, but its files could not be removed: ${(error as Error).message}`, 'warning');
    }
  }

  /** Stops writing, and discards pending writes. */
  abandon(): void {
    this.#status = 'off';
    this.#unsubscribeFromEffects();
    this.#unsubscribeFromEffects = () => {};
    this.writer.abandon();
    this.#options.onWriteErrorChange(false);
  }

  /** Retries any pending writes, and syncs everything. @throws Error if the disk fails */
  flush(): void {
    if (this.#status === 'complete') this.writer.resumeAfterFailure();
    this.writer.flush();
  }

  /**
   * Notes in the manifest that the AOF supersedes the current snapshot. If that fails, the final save tries again.
   * Don't call it during a rewrite.
   */
  *recordSnapshot(signal?: AbortSignal): DiskProcedure<void> {
    const manifest = this.#manifest;
    const { log } = this.#options;
    if (this.#status !== 'complete' || manifest === undefined) return;
    if (formatManifest(manifest) === formatManifest(this.#withComments(manifest))) return;
    try {
      yield* this.#saveManifest(manifest, { signal });
    } catch (error) {
      if (signal?.aborted) return;
      log(`The AOF's manifest could not be updated: ${(error as Error).message}`, 'warning');
    }
  }

  /**
   * Replaces the AOF synchronously, for when its files no longer lead to the data in memory.
   * @throws Error if the disk fails. The old files then stay, and writes are rejected until a rewrite has succeeded
   */
  replaceBase(openCopy?: () => BaseSource): void {
    // Replies may be waiting for the pending writes.
    this.writer.commit();
    if (this.#status === 'complete') this.#status = 'broken';
    try {
      runProcedureSync(this.writeBase(undefined, openCopy));
    } catch (error) {
      this.writer.failUntilRewritten(error as Error);
      throw error;
    }
  }

  /**
   * Rewrites the AOF. It writes a snapshot of the data as the new base file, and sends all writes after that snapshot
   * to a new incremental file. Once the base is on disk, it replaces the manifest with one that lists these two files.
   * Without a `signal`, the procedure must be run synchronously.
   * @param openCopy supplies the base file in RDB format, in place of the data in memory
   */
  *writeBase(signal?: AbortSignal, openCopy?: () => BaseSource): DiskProcedure<void> {
    const core = this.#core;
    const old = this.#manifest;
    const hasPreamble = openCopy !== undefined || core.config['aof-use-rdb-preamble'];
    const increment = this.directory.nextPart(old, 'incr.aof', this.#abortedSequence);
    const base = this.directory.nextPart(old, hasPreamble ? 'base.rdb' : 'base.aof', this.#abortedSequence);
    signal?.addEventListener('abort', () => (this.#abortedSequence = base.sequence));
    yield* this.#startIncrementalFile(increment, signal);
    const encoder = hasPreamble ? new RdbEncoder(core, { isAofBase: true }) : new CommandEncoder(core);
    const chunks =
      openCopy?.() ?? this.#options.startWriter({ encoder, signal, isSynchronous: signal === undefined });
    let bytes: number;
    try {
      bytes = yield* this.#replacer.replace(this.directory.pathOf(base.name), chunks, { signal });
    } finally {
      chunks.end();
    }
    const history = old === undefined ? [] : [...old.history, ...partsOf(old)];
    yield* this.#saveManifest({ base, incrementalFiles: [increment], history }, { signal });
    this.#earlierFilesBytes = bytes;
    this.sizeAfterRewrite = this.size;
    this.#status = 'complete';
    this.writer.markBaseWritten();
    this.writer.resumeAfterFailure();
    yield* this.#deleteObsoleteFiles(signal);
  }

  /** Sends all further writes to a new file. The caller must start its snapshot before anything else runs. */
  *#startIncrementalFile(part: AofPart, signal: AbortSignal | undefined): DiskProcedure<void> {
    const { disk } = this.#options;
    const { executor, replication } = this.#core;
    const continued = this.#status === 'complete' ? this.#manifest : undefined;
    if (continued === undefined) yield* this.#prepareDirectory(signal);
    // The current file has to be completed first, because the manifest keeps listing it until the base is written.
    else if (this.writer.writeError !== undefined) throw new Error('the AOF cannot be written');
    signal?.throwIfAborted();
    const path = this.directory.pathOf(part.name);
    // A former owner of the directory may still have a file of this name open, and be about to truncate it.
    if (this.#manifest === undefined) disk.remove(path).runSync();
    // In the background, an aborted rewrite could create this file after the AOF has been turned off and deleted.
    const file = disk.openForAppend(path, 0).runSync();
    try {
      yield* yieldOperation(disk.syncDirectory(this.directory.path));
      if (continued !== undefined)
        yield* this.#saveManifest(
          { ...continued, incrementalFiles: [...continued.incrementalFiles, part] },
          { signal },
        );
      let resumeAfterScript = (): void => {};
      signal?.addEventListener('abort', () => resumeAfterScript());
      while (signal?.aborted === false && executor.busyScripts.isActive)
        yield* waitFor((resume) => executor.busyScripts.runWhenIdle((resumeAfterScript = resume)));
      // If the snapshot applied these, they would be both in the base and in the new file.
      replication.ifCreated?.applyReceivedWrites();
      signal?.throwIfAborted();
      this.#switchToFile(file, continued !== undefined);
      this.#sequence = part.sequence;
    } catch (error) {
      file.close();
      throw error;
    }
  }

  /** Creates the AOF's directory. Until the first base is complete, its manifest is a placeholder. */
  *#prepareDirectory(signal: AbortSignal | undefined): DiskProcedure<void> {
    const { disk, directory } = this.#options;
    if (!this.#mayBeOnDisk && this.#readManifestKind() === 'real') yield* this.#setAside(this.directory.path);
    yield* yieldOperation(disk.createDirectory(this.directory.path));
    yield* yieldOperation(disk.syncDirectory(directory));
    if (this.#manifest === undefined) yield* this.#invalidateManifest(signal);
  }

  /** If it throws, the writer hasn't taken the file. */
  #switchToFile(file: AppendableFile, continues: boolean): void {
    if (continues) {
      const { size } = this.writer;
      this.writer.switchToFile(file);
      this.#earlierFilesBytes += size;
      return;
    }
    // A first rewrite has just created the file. A later one may have reopened that of a failed rewrite, which has been
    // receiving writes until now. The new base includes them, so a power loss must not bring them back.
    if (this.#manifest !== undefined) {
      file.truncate(0);
      file.sync().runSync();
    }
    this.writer.startFile(file, 0);
  }

  /** Truncates or creates a file, and syncs it. */
  *#truncate(path: string, size: number): DiskProcedure<void> {
    const file = yield* yieldOperation(this.#options.disk.openForAppend(path, size));
    try {
      yield* yieldOperation(file.sync());
    } finally {
      file.close();
    }
  }

  /** Records how much of each incremental file was loaded, and adds a new one that a former owner can't have open. */
  *#sealIncrementalFiles(manifest: Manifest, sizeOf: (part: AofPart) => number): DiskProcedure<void> {
    const { disk, log } = this.#options;
    const next = this.directory.nextPart(manifest, 'incr.aof');
    const sealed = manifest.incrementalFiles.map((part) => ({ ...part, sealedBytes: sizeOf(part) }));
    let isSealed = false;
    try {
      // The former owner may not have synced its last writes, and a power cut must not leave a gap before the new file.
      for (const { name, sealedBytes } of sealed)
        if (sealedBytes > 0) yield* this.#truncate(this.directory.pathOf(name), sealedBytes);
      yield* this.#truncate(this.directory.pathOf(next.name), 0);
      yield* yieldOperation(disk.syncDirectory(this.directory.path));
      const incrementalFiles = [...sealed.filter((part) => part.sealedBytes > 0), next];
      const history = [...manifest.history, ...sealed.filter((part) => part.sealedBytes === 0)];
      yield* this.#saveManifest(
        { base: manifest.base, incrementalFiles, history },
        { afterRename: () => (isSealed = true) },
      );
    } catch (error) {
      // A full disk is a common reason for the crash, and must not keep the data from being read. But writes to a
      // sealed file would never be loaded.
      if (isSealed || !isDiskFull(error)) throw error;
      log('The disk is full, so the AOF continues in the file that its previous owner had open', 'warning');
    }
  }

  /** Deletes the files that the AOF no longer needs. Any that can't be deleted now are deleted at the next start. */
  *#deleteObsoleteFiles(signal?: AbortSignal): DiskProcedure<void> {
    const manifest = this.#manifest as Manifest;
    const { disk, log } = this.#options;
    try {
      yield* this.directory.removeLeftovers(manifest, disk, signal);
      yield* this.#setAsideLegacyFile();
      if (manifest.history.length === 0 || this.#core.config['aof-disable-auto-gc']) return;
      for (const { name } of manifest.history) {
        signal?.throwIfAborted();
        yield* yieldOperation(disk.remove(this.directory.pathOf(name)));
      }
      yield* this.#saveManifest({ ...manifest, history: [] }, { signal });
    } catch (error) {
      if (!signal?.aborted)
        log(`Obsolete AOF files could not be removed: ${(error as Error).message}`, 'warning');
    }
  }

  /** Renames a pre-7.0 `appendonly.aof`, which tidelock didn't write, so that the next start doesn't load it. */
  *#setAsideLegacyFile(): DiskProcedure<void> {
    const { hasLegacyFile, legacyFilePath } = this.directory;
    const inUse = [this.#options.snapshot.path, ...(this.files?.paths ?? [])];
    if (hasLegacyFile && !inUse.includes(legacyFilePath)) yield* this.#setAside(legacyFilePath);
  }

  *#setAside(path: string): DiskProcedure<void> {
    const kept = yield* setAside(this.#options.disk, path);
    this.#options.warn(
      `${path} was renamed to ${kept}, because a new AOF has replaced it. Delete it if you don't need its data`,
    );
  }

  #readManifestKind(): 'none' | 'placeholder' | 'real' {
    const found = this.#options.disk.peek(this.directory.manifestPath);
    if (found === undefined) return 'none';
    return isUnfinishedManifest(found.start.toString('latin1')) ? 'placeholder' : 'real';
  }

  #withComments(parts: Manifest): Manifest {
    const superseded = formatRecord(this.#options.snapshot.record);
    return { ...parts, superseded, id: this.#id, isTemporary: this.isTemporary };
  }

  *#saveManifest(parts: Manifest, options: ReplaceOptions = {}): DiskProcedure<void> {
    const manifest = this.#withComments(parts);
    const beforeRename = (): void => void (this.#mayBeOnDisk = true);
    yield* this.#writeManifest(formatManifest(manifest), { ...options, beforeRename });
    this.#manifest = manifest;
  }

  *#invalidateManifest(signal?: AbortSignal): DiskProcedure<void> {
    yield* this.#writeManifest(UNFINISHED_MANIFEST, {
      signal,
      afterRename: () => (this.#mayBeOnDisk = false),
    });
  }

  #writeManifest(text: string, options: ReplaceOptions): DiskProcedure<number> {
    const chunks = [Buffer.from(text, 'latin1')];
    return this.#replacer.replace(this.directory.manifestPath, { next: () => chunks.shift() }, options);
  }
}
