/**
 * Opens a data directory at startup, in two steps. The first loads the data, and changes no data file except to
 * settle an interrupted restore. The second makes the files match the settings, and renames any that may contain data
 * which wasn't loaded.
 */
import { basename, dirname } from 'node:path';
import type { Effect } from '../../core/command/effect.ts';
import type { Core } from '../../core/core.ts';
import type { LogLevel } from '../../core/parameter/log.ts';
import type { AppendOnlyFile } from '../aof/append-only-file.ts';
import { type AofReport, beginsWithRdb, describeTruncation, loadAof } from '../aof/load-aof.ts';
import { type Manifest, partsOf } from '../aof/manifest.ts';
import type { TemporaryAof } from '../aof/temporary-aof.ts';
import type { Disk } from '../disk/disk.ts';
import { type DiskProcedure, runProcedureAsync, yieldOperation } from '../disk/disk-operation.ts';
import { settleInterruptedSwaps } from '../disk/file-swap.ts';
import { setAside } from '../disk/set-aside.ts';
import { DatasetLoader, type LoadReport } from '../load/dataset-loader.ts';
import { describeDroppedData } from '../load/dropped-data.ts';
import { LoadProgressLogger } from '../load/load-progress-logger.ts';
import { type ReadOptions, readRdbFile } from '../load/rdb-input.ts';
import type { DirectoryLock } from '../lock/directory-lock.ts';
import type { SnapshotFile } from '../snapshot/snapshot-file.ts';
import { NO_SNAPSHOT, parseRecord } from '../snapshot/snapshot-stamp.ts';
import { chooseFile, type FileChoice, type FoundAof, isWrittenByTidelock } from './choose-file.ts';

/** A data directory's files, and the means to change them and to report on that. */
export interface DataFiles {
  readonly snapshot: SnapshotFile;
  readonly aof: AppendOnlyFile;
  readonly temporaryAof: TemporaryAof;
  readonly disk: Disk;
  readonly lock: DirectoryLock | undefined;
  readonly log: (message: string, level?: LogLevel) => void;
  /** Like `log`, but the message reaches the user even if nobody reads the log. */
  readonly warn: (message: string) => void;
}

export interface LoadedDirectory {
  readonly choice: FileChoice;
  /** Undefined if the directory has no data. */
  readonly report: LoadReport | undefined;
  /** The same as `report` if the data came from the AOF. */
  readonly aofReport?: AofReport | undefined;
  /** Set if the snapshot could be loaded as an AOF's base file, after which these deletions give the same data. */
  readonly deletions?: readonly Effect[] | undefined;
}

/** @throws RdbFileError or AofFileError, leaving the files unchanged */
export async function loadDirectory(
  core: Core,
  files: DataFiles,
  options: ReadOptions & { readonly appendonly?: boolean | undefined },
): Promise<LoadedDirectory> {
  const { snapshot, lock, disk, log, warn } = files;
  const { directory } = files.aof;
  await settleInterruptedSwaps({ disk, directory: directory.dataDirectory, warn });
  for (const path of [snapshot.path, directory.manifestPath]) await lock?.prepareToRead(path);
  const criteria = {
    directory,
    snapshotPath: snapshot.path,
    appendonly: options.appendonly,
    isStartup: true,
  };
  let choice = await chooseFile(disk, criteria);

  const progressLogger = new LoadProgressLogger(core.world, log);
  const onProgress: ReadOptions['onProgress'] = (progress) => {
    progressLogger.logProgress(progress);
    options.onProgress?.(progress);
  };
  const reading = { ...options, onProgress };
  // Drop anything that `onLoading` has restored. An AOF without an RDB preamble would be replayed on top of it.
  if (choice.load !== 'nothing' && core.stats.unsavedChanges > 0) new DatasetLoader(core).finish();
  const aofReport =
    choice.load === 'aof'
      ? await runProcedureAsync(loadAof(core, directory.filesOf(choice.aof?.manifest), reading))
      : undefined;
  // Without its incomplete last write, the AOF may be the older file.
  if (aofReport?.truncation !== undefined)
    choice = await chooseFile(disk, { ...criteria, loadedBytes: aofReport.loadedBytes });
  const loaded: LoadedDirectory =
    choice.load === 'snapshot'
      ? { choice, ...(await loadOwnSnapshot(core, snapshot.path, reading)) }
      : { choice, report: aofReport, aofReport };
  progressLogger.logFinished(choice.load === 'aof' ? 'append only file' : 'disk');

  if (aofReport?.truncation !== undefined) log(describeTruncation(aofReport.truncation), 'warning');
  for (const loss of describeDroppedData(loaded.report ?? {})) log(loss, 'warning');
  return loaded;
}

/** Turns the AOF on or off, according to `appendonly` and `aof.isTemporary`. @throws Error if the disk fails */
export function* prepareFiles(core: Core, files: DataFiles, loaded: LoadedDirectory): DiskProcedure<void> {
  const { snapshot, aof, lock } = files;
  const { aofReport, choice } = loaded;
  const { unloaded, snapshotId = NO_SNAPSHOT } = choice;
  const manifest = aofReport && choice.aof?.manifest;
  snapshot.resume(parseRecord(manifest?.superseded), unloaded === 'snapshot' ? NO_SNAPSHOT : snapshotId);
  if (unloaded === 'snapshot') yield* keepUnloaded(files, snapshot.path, 'the AOF');
  if (unloaded === 'aof') yield* keepAof(files, choice.aof, snapshot.path);
  if (manifest !== undefined) yield* keepUnlistedParts(files, manifest);

  const isOn = core.config.appendonly || aof.isTemporary;
  if (isOn && aofReport !== undefined && manifest !== undefined) {
    aof.adopt(manifest);
    yield* aof.resume(aofReport, { isTakeover: lock?.isTakeover });
  } else if (isOn) {
    aof.turnOn();
    yield* aof.writeBase(new AbortController().signal);
  } else if (aofReport !== undefined) yield* convertToSnapshot(files, choice.aof as FoundAof, aofReport);
}

/** Replaces the loaded AOF with a snapshot. The AOF is only deleted if it is tidelock's own, and all of it was loaded. */
function* convertToSnapshot(files: DataFiles, found: FoundAof, report: AofReport): DiskProcedure<void> {
  const { snapshot, aof, disk } = files;
  const isDisposable = describeDroppedData(report).length === 0 && isWrittenByTidelock(found, disk);
  if (found.paths.includes(snapshot.path)) snapshot.acceptFile();
  else if (snapshot.stamp.id !== NO_SNAPSHOT && !found.manifest?.isTemporary)
    yield* keepSupersededSnapshot(files);
  yield* snapshot.write(new AbortController().signal);
  if (found.manifest === undefined || !isDisposable) return yield* keepAof(files, found);
  aof.adopt(found.manifest);
  aof.turnOff();
}

/**
 * Keeps the snapshot that the AOF continues from, because redis-server would have loaded it, and the user may have meant
 * that. Its data is an earlier state of what was loaded, so only the latest one is kept.
 */
function* keepSupersededSnapshot({ disk, snapshot, log }: DataFiles): DiskProcedure<void> {
  const kept = `${snapshot.path}.superseded`;
  yield* yieldOperation(disk.rename(snapshot.path, kept));
  log(
    `The AOF continues from ${snapshot.path}, so tidelock loaded the AOF, and kept that snapshot as ${kept}`,
  );
}

/** @param found undefined if the AOF's directory is too damaged to list its files */
function* keepAof(
  files: DataFiles,
  found: FoundAof | undefined,
  loadedInstead?: string,
): DiskProcedure<void> {
  const { directory } = files.aof;
  // The single file comes first, because the next start would load it if the manifest were gone.
  const hasLegacyFile = directory.hasLegacyFile && directory.legacyFilePath !== files.snapshot.path;
  if (hasLegacyFile) yield* keepUnloaded(files, directory.legacyFilePath, loadedInstead);
  if (found === undefined || found.manifest !== undefined)
    yield* keepUnloaded(files, directory.path, loadedInstead);
}

/**
 * An interrupted rewrite leaves files that are empty, or no newer than the last one in the manifest. Any other unlisted
 * part may be all that is left of newer data, as when an old AOF was copied over a new one.
 */
function* keepUnlistedParts(files: DataFiles, manifest: Manifest): DiskProcedure<void> {
  const { aof, disk } = files;
  const lastListed = Math.max(...partsOf(manifest).map((part) => part.sequence));
  for (const { name, sequence } of aof.directory.findUnlistedParts(manifest, disk)) {
    const path = aof.directory.pathOf(name);
    if (sequence > lastListed && disk.peek(path)?.size !== 0)
      yield* keepUnloaded(files, path, 'the files in the manifest');
  }
}

function* keepUnloaded(
  { disk, snapshot, aof, warn }: DataFiles,
  path: string,
  loadedInstead: string | undefined,
): DiskProcedure<void> {
  const kept = yield* setAside(disk, path);
  const reason = loadedInstead === undefined ? 'the AOF is off' : `tidelock loaded ${loadedInstead} instead`;
  // A single part of an AOF can't be restored, and an AOF that was loaded needn't be.
  const isRestorable = loadedInstead !== undefined && dirname(path) === dirname(snapshot.path);
  const command = aof.directory.formatRestoreCommand(kept, basename(snapshot.path));
  const advice = isRestorable ? `. To load it instead, stop the engine and run \`${command}\`` : '';
  warn(`${path} was renamed to ${kept}, because ${reason}. Delete it if you don't need its data${advice}`);
}

/** Loads the engine's own snapshot file, and resumes replication from the offset that it records. */
async function loadOwnSnapshot(core: Core, path: string, options: ReadOptions) {
  // A replica keeps expired keys, because only its master decides what has expired.
  const loader = new DatasetLoader(core, { keepsExpired: core.config.replicaof !== '' });
  const { trailingBytes } = await readRdbFile(path, loader, options);
  const report = loader.finish();
  loader.resumeReplication();
  const isPlain = trailingBytes.length === 0 && options.checksum !== false && beginsWithRdb(path);
  const isValidBase = isPlain && describeDroppedData(report).length === 0;
  return { report, deletions: isValidBase ? loader.deletions : undefined };
}
