/** Looks whether the files of a log are whole without running them, and cuts away what cannot be read on. */
import { copyFile, open, rename, stat } from 'node:fs/promises';
import { realDisk } from '../disk/disk.ts';
import { runLater } from '../disk/operation.ts';
import { saveFile } from '../disk/save-file.ts';
import { type LogFileEnd, readLogFile } from './file/log-file.ts';
import { beginsWithRdb, readPreamble } from './load-log.ts';
import type { LogFolder } from './log-folder.ts';
import { formatManifest } from './manifest.ts';

/** What is to be said of one file. */
export interface CheckedFile extends LogFileEnd {
  readonly path: string;
  /** Commands that are whole; those of a transaction are counted one by one. */
  readonly commands: number;
}

/** @throws RdbFileError when the RDB at its beginning cannot be read */
export async function checkLogFile(path: string): Promise<CheckedFile> {
  let commands = 0;
  const nothing = { key: () => {} };
  const start = beginsWithRdb(path) ? await runLater(readPreamble(path, nothing, { skipModules: true })) : 0;
  const end = await runLater(readLogFile(path, (group) => void (commands += group.length), { start }));
  return { path, commands, ...end };
}

/** Every file up to the first that is not whole: what follows that cannot count. */
export async function checkLog(paths: readonly string[]): Promise<readonly CheckedFile[]> {
  const files: CheckedFile[] = [];
  for (const path of paths) {
    const file = await checkLogFile(path);
    files.push(file);
    if (file.state !== 'whole') break;
  }
  return files;
}

/** Where what was taken out of a log is kept. */
function aside(path: string): string {
  return `${path}.damaged`;
}

/** Cuts a file to what is whole, and keeps a copy of what it was. Returns the path of the copy. */
export async function repairFile({ path, wholeBytes }: CheckedFile): Promise<string> {
  await copyFile(path, aside(path));
  const file = await open(path, 'r+');
  try {
    await file.truncate(wholeBytes);
    await file.sync();
  } finally {
    await file.close();
  }
  return aside(path);
}

/**
 * Makes a log end where `broken` can no longer be read. Files after it no longer belong to it: they keep their content
 * under another name. Returns what was put aside. @throws AofFileError or Error of the disk
 */
export async function repairLog(
  folder: LogFolder,
  broken: CheckedFile,
  name: string,
): Promise<readonly string[]> {
  const manifest = await folder.read();
  const kept = [await repairFile(broken)];
  if (manifest === undefined) return kept;
  const last = manifest.increments.findIndex((part) => folder.file(part.name) === broken.path);
  const later = manifest.increments.slice(last + 1);
  const lasting = manifest.increments.slice(0, last + 1);
  const pieces = [Buffer.from(formatManifest({ ...manifest, increments: lasting }), 'latin1')];
  await runLater(
    saveFile({ next: () => pieces.shift() }, { disk: realDisk, path: folder.manifestPath, name }),
  );
  for (const part of later) {
    const path = folder.file(part.name);
    if ((await stat(path)).size > 0) kept.push(aside(path));
    await rename(path, aside(path));
  }
  return kept;
}
