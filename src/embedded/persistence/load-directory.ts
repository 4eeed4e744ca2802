/** Loads a data directory at startup: the AOF, or the snapshot if there is no AOF or the snapshot is newer. */
import type { Core } from '../core/core.ts';
import type { LogLevel } from '../core/parameter/log.ts';
import type { AppendOnlyFile } from './aof/append-only-file.ts';
import { findOutdatedAof } from './aof/outdated-aof.ts';
import type { Disk } from './disk/disk.ts';
import { pathExists } from './disk/path-exists.ts';
import { DatasetLoader, type LoadReport } from './load/dataset-loader.ts';
import { describeDroppedData } from './load/dropped-data.ts';
import { LoadProgressLogger } from './load/load-progress-logger.ts';
import { type ReadOptions, readRdbFile } from './load/rdb-input.ts';
import type { DirectoryLock } from './lock/directory-lock.ts';

interface DataFiles {
  readonly directory: string;
  readonly snapshotPath: string;
  readonly aof: AppendOnlyFile;
  readonly disk: Disk;
  readonly lock: DirectoryLock | undefined;
  readonly log: (message: string, level?: LogLevel) => void;
}

/**
 * Returns a `report` unless the directory has no data, and the same as `aofReport` if the data came from the AOF.
 * @throws RdbFileError or AofFileError
 */
export async function loadDirectory(core: Core, files: DataFiles, options: ReadOptions) {
  const { snapshotPath, aof, lock, log } = files;
  for (const path of [snapshotPath, aof.manifestPath]) await lock?.prepareToRead(path);
  const progressLogger = new LoadProgressLogger(core.world, log);
  const reading: ReadOptions = {
    ...options,
    onProgress: (progress) => {
      progressLogger.logProgress(progress);
      options.onProgress?.(progress);
    },
  };
  const outdatedAof = await findOutdatedAof(files, snapshotPath, core.config);
  const aofReport = outdatedAof === undefined ? await aof.load(reading) : undefined;
  const report =
    aofReport ?? (pathExists(snapshotPath) ? await loadOwnSnapshot(core, snapshotPath, reading) : undefined);
  progressLogger.logFinished(aofReport === undefined ? 'disk' : 'append only file');
  if (report !== undefined) for (const loss of describeDroppedData(report)) log(loss, 'warning');
  return { report, aofReport, outdatedAof };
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
