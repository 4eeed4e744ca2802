/** Opens the folder in which an engine's data live: creates it, becomes its owner, and removes what a crash has left. */
import { constants, existsSync } from 'node:fs';
import { access, mkdir, readdir, rm, stat } from 'node:fs/promises';
import { dirname, join, resolve } from 'node:path';
import { type FolderLock, lockFolder } from './folder-lock.ts';
import { TEMPORARY } from './save-file.ts';

export interface OwnedFolder {
  readonly path: string;
  readonly lock: FolderLock;
}

/** @throws DirectoryInUse, or Error of the disk */
export async function openFolder(dir: string): Promise<OwnedFolder> {
  const path = resolve(dir);
  try {
    await createFolder(path);
    if (!(await stat(path)).isDirectory()) throw new Error('there is a file');
    await access(path, constants.R_OK | constants.W_OK | constants.X_OK);
  } catch (error) {
    throw new Error(`${path} cannot be ${await problemOf(path, error)}`, { cause: error });
  }
  const lock = await lockFolder(path);
  for (const file of await readdir(path))
    if (TEMPORARY.test(file)) await rm(join(path, file), { force: true });
  return { path, lock };
}

/** Not by `mkdir` with `recursive`: that never ends below /proc. */
async function createFolder(path: string): Promise<void> {
  if (existsSync(path)) return;
  await createFolder(dirname(path));
  await mkdir(path).catch((error: NodeJS.ErrnoException) => {
    if (error.code !== 'EEXIST') throw error;
  });
}

async function problemOf(path: string, error: unknown): Promise<string> {
  const { code, message } = error as NodeJS.ErrnoException;
  if (code === undefined || code === 'ENOTDIR') return 'used as a directory: a file is in the way';
  const reason = message.replace(/^\w+: |, \w+ '.*$/g, '');
  if (!existsSync(path)) return `created: ${reason}`;
  const [owner, user] = [(await stat(path)).uid, process.getuid?.()];
  const isForeign = user !== undefined && owner !== user;
  return `written: ${reason}${isForeign ? ` (it belongs to user ${owner}, and this process runs as user ${user})` : ''}`;
}
