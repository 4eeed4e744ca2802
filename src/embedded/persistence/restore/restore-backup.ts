/**
 * Restores a backup into a data directory. Unless the backup is a temporary AOF, it copies its bytes, so nothing is lost
 * in a conversion. It never reads the current data, so that may be damaged.
 */

import { createReadStream, lstatSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { bytes, toText } from '../../../base/bytes.ts';
import { isUrl } from '../../../base/input/credentials.ts';
import { warn as emitWarning } from '../../../base/input/warning.ts';
import type { Core } from '../../core/core.ts';
import { AofDirectory } from '../aof/aof-directory.ts';
import { type AofPart, formatManifest, type Manifest } from '../aof/manifest.ts';
import type { Disk } from '../disk/disk.ts';
import { settleInterruptedSwaps, swapFiles } from '../disk/file-swap.ts';
import { pathExists, readFileFingerprint } from '../disk/path-exists.ts';
import type { LoadReport } from '../load/dataset-loader.ts';
import { describeDroppedData } from '../load/dropped-data.ts';
import { gunzipped, type ReadOptions } from '../load/rdb-input.ts';
import { openDataDirectory } from '../lock/data-directory.ts';
import { DatasetWriter } from '../snapshot/dataset-writer.ts';
import { formatRecord, NO_SNAPSHOT, recordedName, stampOf, startSeries } from '../snapshot/snapshot-stamp.ts';
import { type BackupFile, type CheckedBackup, checkBackup } from './check-backup.ts';

/** The result of {@link Engine.restoreBackup}. */
export interface RestoreReport extends LoadReport {
  /**
   * The new directory that contains the previous files. Restore it to undo this restore. It is undefined if there were
   * no data files.
   */
  readonly previousDir: string | undefined;
}

/** Where the data files are, or will be. */
interface Layout {
  readonly snapshotPath: string;
  readonly aof: AofDirectory;
}

/**
 * @param core a temporary engine, whose settings name the files
 * @throws DirectoryInUse, RdbFileError or AofFileError, leaving the data unchanged; or an Error if the disk fails
 */
export async function restoreBackup(
  core: Core,
  backupPath: string,
  options: ReadOptions & { readonly dir: string; readonly onLog?: ((message: string) => void) | undefined },
): Promise<RestoreReport> {
  if (!pathExists(backupPath))
    throw new Error(
      `cannot read ${isUrl(backupPath) ? 'a URL as a backup' : backupPath}: no such file or directory`,
    );
  const warn = options.onLog ?? ((message: string) => emitWarning('TIDELOCK_RESTORE', message));
  const snapshotName = toText(bytes(core.config.dbfilename));
  const layoutIn = (directory: string): Layout => ({
    snapshotPath: join(directory, snapshotName),
    aof: new AofDirectory(directory, core.config),
  });
  const { path: directory, lock } = await openDataDirectory(options.dir);
  try {
    const target = { disk: lock.disk, directory, warn };
    const current = layoutIn(directory);
    await settleInterruptedSwaps(target);
    for (const path of [current.snapshotPath, current.aof.manifestPath]) await lock.prepareToRead(path);
    const currentPaths = listDataFiles(current);
    const command = current.aof.formatRestoreCommand(backupPath, snapshotName);
    const skipModulesHint = 'set skipModules, or pass --skip-modules to tidelock restore and tidelock serve';
    const backup = await checkBackup(core, backupPath, {
      ...options,
      snapshotName,
      command,
      warn,
      skipModulesHint,
    });
    for (const loss of describeDroppedData(backup.report)) warn(loss);
    // Without `appendonly`, the AOF is on only if the directory has one. Even a damaged one shows that it was on.
    const hadAof = await current.aof.readManifest().then(
      (manifest) => (manifest === undefined ? current.aof.hasLegacyFile : !manifest.isTemporary),
      () => true,
    );
    const previousDir = await swapFiles(target, currentPaths, async (staging) => {
      const staged = layoutIn(staging);
      if (backup.kind === 'snapshot')
        await copyFile(lock.disk, backup.base as BackupFile, staged.snapshotPath);
      if (backup.hadAof || hadAof) await writeAof(lock.disk, backup, staged);
      // A directory with default settings contains only a snapshot between two runs.
      else if (backup.kind === 'aof') await writeFile(lock.disk, staged.snapshotPath, encodeSnapshot(core));
    });
    return { ...backup.report, previousDir };
  } finally {
    await lock.release();
  }
}

/** Returns the entries that a start would read. @throws Error if they can't be moved safely */
function listDataFiles({ snapshotPath, aof }: Layout): readonly string[] {
  if (dirname(aof.path) !== aof.dataDirectory)
    throw new Error(
      `cannot restore with this appenddirname, because ${aof.path} is not inside the data directory`,
    );
  aof.assertNoOtherAof();
  return [...new Set([snapshotPath, aof.path, aof.legacyFilePath])].filter((path) => {
    const entry = lstatSync(path, { throwIfNoEntry: false });
    if (entry?.isSymbolicLink())
      throw new Error(
        `${path} is a symbolic link, and a restore would move the link instead of its data: move it out of the way first`,
      );
    return entry !== undefined;
  });
}

async function writeAof(disk: Disk, backup: CheckedBackup, { snapshotPath, aof }: Layout): Promise<void> {
  await disk.createDirectory(aof.path).runAsync();
  let sequence = 0;
  const copyPart = async (
    file: BackupFile,
    kind: Parameters<AofDirectory['nextPart']>[1],
  ): Promise<AofPart> => {
    const part = aof.nextPart(undefined, kind, sequence++);
    await copyFile(disk, file, aof.pathOf(part.name));
    return part;
  };
  const isRdb = backup.kind === 'snapshot' || backup.base?.path.endsWith('.rdb');
  const base = backup.base && (await copyPart(backup.base, isRdb ? 'base.rdb' : 'base.aof'));
  const incrementalFiles: AofPart[] = [];
  for (const file of backup.incrementalFiles) incrementalFiles.push(await copyPart(file, 'incr.aof'));
  const snapshot = disk.peek(snapshotPath);
  const stamp = startSeries(snapshot === undefined ? NO_SNAPSHOT : stampOf(snapshot).id);
  const superseded = formatRecord(new Map([[recordedName(snapshotPath), stamp]]));
  const manifest: Manifest = { base, incrementalFiles, history: [], superseded };
  await writeFile(disk, aof.manifestPath, [Buffer.from(formatManifest(manifest), 'latin1')]);
  await disk.syncDirectory(aof.path).runAsync();
}

async function copyFile(disk: Disk, source: BackupFile, path: string): Promise<void> {
  await writeFile(disk, path, readData(source));
  if (readFileFingerprint(source.path) !== source.fingerprint)
    throw new Error(
      `${basename(source.path)} changed after it was checked: restore a copy that nothing writes to`,
    );
}

function* encodeSnapshot(core: Core): Generator<Buffer> {
  const writer = new DatasetWriter(core, { isSynchronous: true });
  for (let chunk = writer.next(); chunk !== undefined; chunk = writer.next()) yield chunk;
}

async function* readData({ path, size }: BackupFile): AsyncGenerator<Buffer> {
  if (size === 'gzipped') yield* gunzipped(createReadStream(path));
  else if (size > 0) yield* createReadStream(path, { end: size - 1 });
}

async function writeFile(
  disk: Disk,
  path: string,
  chunks: AsyncIterable<Buffer> | Iterable<Buffer>,
): Promise<void> {
  const file = await disk.create(path).runAsync();
  try {
    for await (const chunk of chunks) await file.write(chunk).runAsync();
    await file.sync().runAsync();
  } finally {
    await file.close().runAsync();
  }
}
