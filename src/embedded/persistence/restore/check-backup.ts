/** Finds the files of a backup, and checks them by loading them into a temporary engine, as the next start will. */
import { basename, dirname, join } from 'node:path';
import type { Core } from '../../core/core.ts';
import { isGzip } from '../../rdb/file/non-rdb-file.ts';
import { AofDirectory, findLaterPart } from '../aof/aof-directory.ts';
import { AofFileError } from '../aof/file/aof-file-error.ts';
import {
  type AofFiles,
  type AofReport,
  describeTruncation,
  hasCommandsAt,
  loadAof,
  readPreamble,
} from '../aof/load-aof.ts';
import { realDisk } from '../disk/disk.ts';
import { runProcedureAsync } from '../disk/disk-operation.ts';
import { assertNoSwapInProgress } from '../disk/file-swap.ts';
import { isDirectory, pathExists, readFileFingerprint } from '../disk/path-exists.ts';
import { DatasetLoader, type LoadReport } from '../load/dataset-loader.ts';
import { type ReadOptions, readRdbFile } from '../load/rdb-input.ts';
import { chooseFile } from '../open/choose-file.ts';

export interface BackupFile {
  readonly path: string;
  /** How many of its bytes are data. A gzipped file is decompressed instead. */
  readonly size: number | 'gzipped';
  /** The version of the file that was checked. */
  readonly fingerprint: string | undefined;
}

export interface CheckedBackup {
  readonly kind: 'snapshot' | 'aof';
  /** The snapshot, or the AOF's base file if it has one. */
  readonly base: BackupFile | undefined;
  readonly incrementalFiles: readonly BackupFile[];
  readonly report: LoadReport;
  /** Whether the backup's engine had `appendonly` on. */
  readonly hadAof?: boolean;
}

export interface CheckOptions extends ReadOptions {
  /** The file name of the snapshot in a data directory. */
  readonly snapshotName: string;
  /** The shell command for this restore, for error messages. */
  readonly command: string;
  readonly skipModulesHint: string;
  readonly warn: (message: string) => void;
}

/** @throws RdbFileError or AofFileError if the backup can't be loaded, or an Error if it isn't one */
export async function checkBackup(core: Core, path: string, options: CheckOptions): Promise<CheckedBackup> {
  if (!isDirectory(path)) return checkFile(core, path, options);
  assertNoSwapInProgress(realDisk, path);
  const [configured, found] = [new AofDirectory(path, core.config), AofDirectory.findIn(path)];
  const directory =
    pathExists(found.manifestPath) && !pathExists(configured.manifestPath) ? found : configured;
  const snapshotPath = join(path, options.snapshotName);
  const choose = (loadedBytes?: AofReport['loadedBytes']) =>
    chooseFile(realDisk, { directory, snapshotPath, loadedBytes });
  const { load, aof, unloaded } = await choose();
  if (load === 'nothing') throw new Error(`${path} contains neither ${options.snapshotName} nor an AOF`);
  if (aof === undefined) return checkFile(core, snapshotPath, options);
  const hadAof = aof.manifest?.isTemporary !== true;
  if (load === 'aof') {
    if (unloaded === 'snapshot')
      options.warn(
        `Restoring the AOF in ${path}. The snapshot beside it may contain other data: to restore that, pass ${snapshotPath}`,
      );
    const hasBase = aof.manifest === undefined || aof.manifest.base !== undefined;
    const checked = await checkAof(core, { ...directory.filesOf(aof.manifest), hasBase }, options);
    // Without an incomplete last write, the AOF may be the older file.
    const loadedBytes = new Map(checked.incrementalFiles.map((file) => [file.path, Number(file.size)]));
    if ((await choose(loadedBytes)).load === 'aof') return { ...checked, hadAof };
  }
  options.warn(`Restoring ${snapshotPath}, because it is newer than the AOF beside it`);
  return { ...(await checkFile(core, snapshotPath, options)), hadAof };
}

async function checkFile(core: Core, path: string, options: CheckOptions): Promise<CheckedBackup> {
  if (basename(path).includes('.incr.aof'))
    throw new AofFileError(
      path,
      `it is only one part of an AOF: restore the directory ${dirname(path)} instead`,
    );
  const later = findLaterPart(path);
  if (later !== undefined)
    options.warn(
      `${path} is only the base file of an AOF. To include the later writes in ${later}, restore the directory ${dirname(path)}`,
    );
  const fingerprint = readFileFingerprint(path);
  const loader = new DatasetLoader(core);
  let size: BackupFile['size'] = 'gzipped';
  if (isGzip(realDisk.peek(path)?.start ?? Buffer.alloc(0))) {
    if ((await readRdbFile(path, loader, options)).trailingBytes.length > 0)
      throw new Error(`${path} contains more than a snapshot: decompress it, and restore the result`);
  } else {
    // A single-file AOF may begin with a snapshot, whatever its name is.
    size = hasCommandsAt(path, 0) ? 0 : await runProcedureAsync(readPreamble(path, loader, options));
    if (hasCommandsAt(path, size)) {
      const repairCommand = `tidelock check --fix ${path}`;
      return {
        ...(await checkAof(core, { paths: [path], repairCommand, hasBase: true }, options)),
        hadAof: true,
      };
    }
  }
  return {
    kind: 'snapshot',
    base: { path, size, fingerprint },
    incrementalFiles: [],
    report: loader.finish(),
  };
}

async function checkAof(
  core: Core,
  aof: AofFiles & { readonly hasBase: boolean },
  options: CheckOptions,
): Promise<CheckedBackup> {
  const versions = aof.paths.map((path) => ({ path, fingerprint: readFileFingerprint(path) }));
  core.keyspace.isLoading = true;
  const { loadedBytes, truncation, ...report } = await runProcedureAsync(
    loadAof(core, { ...aof, serveCommand: options.command }, options),
  );
  if (truncation !== undefined) options.warn(describeTruncation(truncation));
  const files = versions.map((file) => ({ ...file, size: loadedBytes.get(file.path) ?? 0 }));
  return { kind: 'aof', base: aof.hasBase ? files.shift() : undefined, incrementalFiles: files, report };
}
