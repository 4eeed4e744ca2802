/** Opens an engine's data directory: creates it and locks it. */
import { constants, existsSync } from 'node:fs';
import { access, mkdir, stat } from 'node:fs/promises';
import { dirname, resolve } from 'node:path';
import { type DirectoryLock, lockDirectory } from './directory-lock.ts';

export interface LockedDirectory {
  readonly path: string;
  readonly lock: DirectoryLock;
}

/** @throws DirectoryInUse, or an Error if the directory can't be created or written */
export async function openDataDirectory(dir: string): Promise<LockedDirectory> {
  const path = resolve(dir);
  try {
    await createDirectory(path);
    if (!(await stat(path)).isDirectory()) throw new Error('there is a file');
    await access(path, constants.R_OK | constants.W_OK | constants.X_OK);
  } catch (error) {
    throw new Error(`${path} cannot be ${await describeDirectoryError(path, error)}`, { cause: error });
  }
  return { path, lock: await lockDirectory(path) };
}

/** Creates a directory and its parents. `mkdir` with `recursive` isn't used, because it loops forever below /proc. */
async function createDirectory(path: string): Promise<void> {
  if (existsSync(path)) return;
  // On Windows, even the root may be missing: a drive that isn't connected.
  if (dirname(path) !== path) await createDirectory(dirname(path));
  await mkdir(path).catch((error: NodeJS.ErrnoException) => {
    if (error.code !== 'EEXIST') throw error;
  });
}

async function describeDirectoryError(path: string, error: unknown): Promise<string> {
  const { code, message } = error as NodeJS.ErrnoException;
  if (code === undefined || code === 'ENOTDIR') return 'used as a directory: a file is in the way';
  const reason = message.replace(/^\w+: |, \w+ '.*/gs, '');
  if (!existsSync(path)) return `created: ${reason}`;
  const [owner, user] = [(await stat(path)).uid, process.getuid?.()];
  const isForeign = user !== undefined && owner !== user;
  return `written: ${reason}${isForeign ? ` (it belongs to user ${owner}, and this process runs as user ${user})` : ''}`;
}
