/**
 * Opens a data directory at startup, in two steps. The first loads the data and changes no data file. The second makes
 * the files match the settings, and renames any that contain data which wasn't loaded.
 */
import { dirname } from 'node:path';
import type { Core } from '../../core/core.ts';
import type { LogLevel } from '../../core/parameter/log.ts';
import type { AppendOnlyFile } from '../aof/append-only-file.ts';
import { AofFileError } from '../aof/file/aof-file-error.ts';
import { type AofReport, describeTruncation, loadAof } from '../aof/load-aof.ts';
import { type Manifest, partsOf } from '../aof/manifest.ts';
import type { Disk } from '../disk/disk.ts';
import { type DiskProcedure, runProcedureAsync } from '../disk/disk-operation.ts';
import { setAside } from '../disk/set-aside.ts';
import { DatasetLoader, type LoadReport } from '../load/dataset-loader.ts';
import { describeDroppedData } from '../load/dropped-data.ts';
import { LoadProgressLogger } from '../load/load-progress-logger.ts';
import { type ReadOptions, readRdbFile } from '../load/rdb-input.ts';
import type { DirectoryLock } from '../lock/directory-lock.ts';
import type { SnapshotFile } from '../snapshot/snapshot-file.ts';
import { NO_SNAPSHOT, parseRecord, type SnapshotStamp, stampOf } from '../snapshot/snapshot-stamp.ts';
import { chooseFile, type FoundAof, isWrittenByTidelock, relateSnapshot } from './choose-file.ts';
import { compareSnapshot } from './compare-snapshot.ts';

/** A data directory's files, and the means to change them and to report on that. */
export interface DataFiles {
  readonly snapshot: SnapshotFile;
  readonly aof: AppendOnlyFile;
  readonly disk: Disk;
  readonly lock: DirectoryLock | undefined;
  readonly log: (message: string, level?: LogLevel) => void;
  /** Like `log`, but the message reaches the user even if nobody reads the log. */
  readonly warn: (message: string) => void;
}

export interface LoadedDirectory {
  /** Undefined if the directory has no data. */
  readonly report: LoadReport | undefined;
  /** The same as `report` if the data came from the AOF. */
  readonly aofReport: AofReport | undefined;
  readonly foundAof: FoundAof | undefined;
  readonly foundSnapshot: SnapshotStamp | undefined;
  /** The file whose data is not in memory, and must be kept. */
  readonly unloaded: 'aof' | 'snapshot' | undefined;
}

/** @throws RdbFileError or AofFileError, leaving the files unchanged */
export async function loadDirectory(
  core: Core,
  files: DataFiles,
  options: ReadOptions & { readonly appendonly?: boolean | undefined },
): Promise<LoadedDirectory> {
  const { snapshot, aof, lock, disk, log } = files;
  for (const path of [snapshot.path, aof.directory.manifestPath]) await lock?.prepareToRead(path);
  const manifest = await aof.directory.readManifest();
  const aofFiles = aof.directory.filesOf(manifest);
  const foundAof = aofFiles.paths.length === 0 ? undefined : { manifest, paths: aofFiles.paths };
  const start = disk.peek(snapshot.path);
  // An empty file is no alternative to the AOF, and neither is a single-file AOF that has the snapshot's name.
  const isIgnored = foundAof !== undefined && (start?.size === 0 || foundAof.paths.includes(snapshot.path));
  const foundSnapshot = start === undefined || isIgnored ? undefined : stampOf(start);
  const relation =
    foundSnapshot && (foundAof ? relateSnapshot(snapshot.path, foundSnapshot, foundAof, disk) : 'unrelated');
  const { load, other } = chooseFile(
    { hasAof: foundAof !== undefined, snapshot: relation },
    options.appendonly,
  );

  const progressLogger = new LoadProgressLogger(core.world, log);
  const onProgress: ReadOptions['onProgress'] = (progress) => {
    progressLogger.logProgress(progress);
    options.onProgress?.(progress);
  };
  const reading = { ...options, onProgress };
  // Drop anything that `onLoading` has restored. An AOF without an RDB preamble would be replayed on top of it.
  if (load !== 'nothing' && core.stats.unsavedChanges > 0) new DatasetLoader(core).finish();
  const aofReport = load === 'aof' ? await runProcedureAsync(loadAof(core, aofFiles, reading)) : undefined;
  const report = load === 'snapshot' ? await loadOwnSnapshot(core, snapshot.path, reading) : aofReport;
  progressLogger.logFinished(load === 'aof' ? 'append only file' : 'disk');

  let unloaded: LoadedDirectory['unloaded'] = load === 'snapshot' && other === 'keep' ? 'aof' : undefined;
  if (load === 'aof' && other !== 'leave') {
    const comparison = await compareSnapshot(core, snapshot.path);
    if (comparison === 'different' && other === 'refuse')
      throw createConflictError(files, manifest === undefined);
    if (comparison !== 'same') unloaded = 'snapshot';
  }
  if (aofReport?.truncation !== undefined) log(describeTruncation(aofReport.truncation), 'warning');
  for (const loss of describeDroppedData(report ?? {})) log(loss, 'warning');
  return { report, aofReport, foundAof, foundSnapshot, unloaded };
}

/** Turns the AOF on or off, according to the `appendonly` setting. @throws Error if the disk fails */
export function* prepareFiles(core: Core, files: DataFiles, loaded: LoadedDirectory): DiskProcedure<void> {
  const { snapshot, aof, lock } = files;
  const { aofReport, foundAof, unloaded } = loaded;
  const manifest = aofReport && foundAof?.manifest;
  snapshot.record = parseRecord(manifest?.superseded);
  snapshot.stamp = resumeStamp(snapshot, loaded);
  if (unloaded === 'snapshot') yield* keepUnloaded(files, snapshot.path, 'the AOF');
  if (unloaded === 'aof') yield* keepAof(files, foundAof as FoundAof, snapshot.path);
  if (manifest !== undefined) yield* keepUnlistedParts(files, manifest);

  if (core.config.appendonly && aofReport !== undefined && manifest !== undefined) {
    aof.adopt(manifest);
    yield* aof.resume(aofReport, { isTakeover: lock?.isTakeover });
  } else if (core.config.appendonly) {
    aof.turnOn();
    yield* aof.writeBase(new AbortController().signal);
  } else if (aofReport !== undefined) yield* convertToSnapshot(files, foundAof as FoundAof, aofReport);
}

/** Replaces the loaded AOF with a snapshot. The AOF is only deleted if it is tidelock's own, and all of it was loaded. */
function* convertToSnapshot(files: DataFiles, found: FoundAof, report: AofReport): DiskProcedure<void> {
  const { snapshot, aof, disk } = files;
  const isDisposable = describeDroppedData(report).length === 0 && isWrittenByTidelock(found, disk);
  if (found.paths.includes(snapshot.path)) snapshot.acceptFile();
  yield* snapshot.write(new AbortController().signal);
  if (found.manifest === undefined || !isDisposable) return yield* keepAof(files, found);
  aof.adopt(found.manifest);
  aof.turnOff();
}

function* keepAof(files: DataFiles, { manifest }: FoundAof, loadedInstead?: string): DiskProcedure<void> {
  const { directory } = files.aof;
  // The single file comes first, because the next start would load it if the manifest were gone.
  const hasLegacyFile = directory.hasLegacyFile && directory.legacyFilePath !== files.snapshot.path;
  if (hasLegacyFile) yield* keepUnloaded(files, directory.legacyFilePath, loadedInstead);
  if (manifest !== undefined) yield* keepUnloaded(files, directory.path, loadedInstead);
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
  { disk, snapshot, warn }: DataFiles,
  path: string,
  loadedInstead: string | undefined,
): DiskProcedure<void> {
  const kept = yield* setAside(disk, path);
  const reason = loadedInstead === undefined ? 'the AOF is off' : `tidelock loaded ${loadedInstead} instead`;
  const advice = path === snapshot.path ? ', or stop the engine and restore it as a backup' : '';
  warn(`${path} was renamed to ${kept}, because ${reason}. Delete it if you don't need its data${advice}`);
}

/** Continues the series of the loaded AOF. Otherwise a new one begins, so that no backup can pass for a later snapshot. */
function resumeStamp(snapshot: SnapshotFile, { foundSnapshot, unloaded }: LoadedDirectory): SnapshotStamp {
  const { series, count } = [...snapshot.record.values()].at(-1) ?? snapshot.stamp;
  return {
    series,
    count: foundSnapshot?.series === series ? Math.max(count, foundSnapshot.count) : count,
    id: foundSnapshot === undefined || unloaded === 'snapshot' ? NO_SNAPSHOT : foundSnapshot.id,
  };
}

function createConflictError({ aof, snapshot }: DataFiles, isSingleFile: boolean): AofFileError {
  const aofPath = isSingleFile ? aof.directory.legacyFilePath : aof.directory.path;
  return new AofFileError(
    dirname(snapshot.path),
    `the snapshot ${snapshot.path} and the AOF ${aofPath} contain different data, and either may be the one you want. Nothing was changed. To load the snapshot, start with --appendonly no (appendonly: false). To load the AOF, start with --appendonly yes (appendonly: true). The other one is then kept under a new name`,
  );
}

/** Loads the engine's own snapshot file, and resumes replication from the offset that it records. */
async function loadOwnSnapshot(core: Core, path: string, options: ReadOptions): Promise<LoadReport> {
  // A replica keeps expired keys, because only its master decides what has expired.
  const loader = new DatasetLoader(core, { keepsExpired: core.config.replicaof !== '' });
  await readRdbFile(path, loader, options);
  const report = loader.finish();
  loader.resumeReplication();
  return report;
}
