/** Checks whether an AOF's files are intact without replaying them, and repairs them by truncating at the damage. */
import { statSync } from 'node:fs';
import { copyFile, stat } from 'node:fs/promises';
import { resolve } from 'node:path';
import type { Disk } from '../disk/disk.ts';
import { runProcedureAsync } from '../disk/disk-operation.ts';
import { saveFile } from '../disk/save-file.ts';
import { formatRecord, parseRecord, rollBack } from '../snapshot/snapshot-stamp.ts';
import type { AofDirectory } from './aof-directory.ts';
import { type AofFileStatus, readAofFile } from './file/aof-file.ts';
import { type AofFiles, beginsWithRdb, readPreamble } from './load-aof.ts';
import { formatManifest } from './manifest.ts';

/** The result of checking one file. */
export interface CheckedFile extends AofFileStatus {
  readonly path: string;
  /** The number of intact commands. Those in a transaction are counted individually. */
  readonly commandCount: number;
}

/** @throws RdbFileError if the file's RDB preamble can't be read */
async function checkAofFile(path: string, sealedBytes: number | undefined): Promise<CheckedFile> {
  let commandCount = 0;
  const nothing = { key: () => {} };
  const start = beginsWithRdb(path)
    ? await runProcedureAsync(readPreamble(path, nothing, { skipModules: true }))
    : 0;
  const end = await runProcedureAsync(
    readAofFile(path, (group) => void (commandCount += group.length), { start, end: sealedBytes }),
  );
  return { path, commandCount, ...end };
}

/** Checks the files in order, and stops after the first damaged one, because later files can't be used without it. */
export async function checkAof({ paths, sealedBytes }: AofFiles): Promise<readonly CheckedFile[]> {
  const files: CheckedFile[] = [];
  for (const [index, path] of paths.entries()) {
    const file = await checkAofFile(path, sealedBytes?.[index]);
    files.push(file);
    if (file.state !== 'whole') break;
  }
  return files;
}

/** Returns a path for a damaged file's backup that doesn't replace the backup of an earlier repair. */
function findUnusedBackupPath(path: string): string {
  let backup = `${path}.damaged`;
  for (let n = 2; statSync(backup, { throwIfNoEntry: false })?.isFile(); n++) backup = `${path}.${n}.damaged`;
  return backup;
}

/** Backs up a file and truncates it to its intact part. Returns the path of the backup. */
export async function repairFile({ path, intactBytes }: CheckedFile, disk: Disk): Promise<string> {
  const backup = await backUp(path, disk);
  await truncateAndSync(path, intactBytes, disk);
  return backup;
}

/** Returns the path of the copy. It is synced, or a power failure could lose both it and the original. */
async function backUp(path: string, disk: Disk): Promise<string> {
  const backup = findUnusedBackupPath(path);
  await copyFile(path, backup);
  await truncateAndSync(backup, (await stat(backup)).size, disk);
  return backup;
}

async function truncateAndSync(path: string, size: number, disk: Disk): Promise<void> {
  const file = await disk.openForAppend(resolve(path), size).runAsync();
  try {
    await file.sync().runAsync();
  } finally {
    file.close();
  }
}

/**
 * Truncates the AOF at the damage in `broken`. Later files are backed up, and removed from the AOF. Returns the paths
 * of the backups.
 * @throws AofFileError, or an Error if the disk fails
 */
export async function repairAof(
  directory: AofDirectory,
  broken: CheckedFile,
  { disk, name }: { readonly disk: Disk; readonly name: string },
): Promise<readonly string[]> {
  const manifest = await directory.readManifest();
  if (manifest === undefined) return [await repairFile(broken, disk)];
  const last = manifest.incrementalFiles.findIndex((part) => directory.pathOf(part.name) === broken.path);
  const later = manifest.incrementalFiles.slice(last + 1).map((part) => directory.pathOf(part.name));
  // Back up first, because the next start deletes the files that the manifest doesn't list.
  const kept = [await backUp(broken.path, disk)];
  for (const path of later) if ((await stat(path)).size > 0) kept.push(await backUp(path, disk));
  // The repaired file is written to again, so its seal would cut off later writes.
  const lasting = manifest.incrementalFiles
    .slice(0, last + 1)
    .map((part, index) => (index === last ? { ...part, sealedBytes: undefined } : part));
  // The snapshot may contain writes that the AOF is about to lose, so the next start must keep it.
  const losesWrites = broken.state !== 'cut' || later.length > 0;
  const superseded = losesWrites
    ? formatRecord(rollBack(parseRecord(manifest.superseded)))
    : manifest.superseded;
  const chunks = [
    Buffer.from(formatManifest({ ...manifest, incrementalFiles: lasting, superseded }), 'latin1'),
  ];
  await runProcedureAsync(
    saveFile({ next: () => chunks.shift() }, { disk, path: directory.manifestPath, tempFileId: name }),
  );
  for (const path of later) await disk.remove(path).runAsync();
  // Truncate last: while the manifest lists the later files, only the damage keeps the AOF from loading with a gap.
  await truncateAndSync(broken.path, broken.intactBytes, disk);
  return kept;
}
