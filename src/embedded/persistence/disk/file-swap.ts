/**
 * Replaces several entries of a data directory as one transaction, for a restore. It works in a directory of its own:
 *
 * 1. It writes the new files to `new`, and moves the current ones to `old`.
 * 2. It commits by renaming `old` to `before-restore-N`.
 * 3. It moves the files in `new` into place.
 *
 * So whoever locks the directory after a crash knows what to do: if `old` exists, its files go back, and otherwise those
 * in `new` are installed. Every rename needs the work directory, which that process deletes, so a frozen one can't resume.
 */
import { randomBytes } from 'node:crypto';
import { basename, join } from 'node:path';
import type { Disk } from './disk.ts';
import { runProcedureAsync } from './disk-operation.ts';
import { pathExists } from './path-exists.ts';
import { setAside } from './set-aside.ts';

const WORK_DIRECTORY_PATTERN = /^\.tidelock-[0-9a-f]{16}\.restore$/;
const PREVIOUS_DIRECTORY_PATTERN = /^before-restore-(\d{1,15})$/;

export interface SwapTarget {
  /** The disk of the directory's lock. */
  readonly disk: Disk;
  readonly directory: string;
  readonly warn: (message: string) => void;
}

/**
 * Returns the directory that now contains the entries in `currentPaths`, or undefined if there were none.
 * @param writeNewFiles writes and syncs the new entries in the given directory
 * @throws Error if the disk fails. Its message says which data the next start loads
 */
export async function swapFiles(
  target: SwapTarget,
  currentPaths: readonly string[],
  writeNewFiles: (directory: string) => Promise<void>,
): Promise<string | undefined> {
  const { disk, directory } = target;
  const work = join(directory, `.tidelock-${randomBytes(8).toString('hex')}.restore`);
  const [old, fresh] = [join(work, 'old'), join(work, 'new')];
  const previous = currentPaths.length === 0 ? undefined : namePreviousDirectory(target);
  try {
    for (const path of [work, old]) await disk.createDirectory(path).runAsync();
    await syncDirectories(disk, work, directory);
    await disk.createDirectory(fresh).runAsync();
    await writeNewFiles(fresh);
    await syncDirectories(disk, fresh, work);
    for (const path of currentPaths) await disk.rename(path, join(old, basename(path))).runAsync();
    await syncDirectories(disk, old, directory);
    await (previous === undefined ? disk.removeEmptyDirectory(old) : disk.rename(old, previous)).runAsync();
  } catch (cause) {
    await settle(target, work).catch(() => {}); // The next start tries again, and reports any error.
    throw new Error(`nothing was restored, and ${directory} keeps its data: ${(cause as Error).message}`, {
      cause,
    });
  }
  try {
    await settle(target, work);
  } catch (cause) {
    const moved = previous === undefined ? '' : ` The previous files are in ${previous}.`;
    throw new Error(
      `the restore was interrupted: ${(cause as Error).message}.${moved} The next start of tidelock in ${directory} completes it`,
      { cause },
    );
  }
  return previous;
}

/** Completes or rolls back any swap that a crash has interrupted. Call it under the lock, before reading the directory. */
export async function settleInterruptedSwaps(target: SwapTarget): Promise<void> {
  for (const work of listWorkDirectories(target.disk, target.directory)) {
    const isCommitted = pathExists(join(work, 'new')) && !pathExists(join(work, 'old'));
    const isRolledBack = pathExists(join(work, 'old'));
    await settle(target, work);
    const interrupted = `A restore in ${target.directory} was interrupted`;
    if (isCommitted) target.warn(`${interrupted}, and has now been completed`);
    if (isRolledBack) target.warn(`${interrupted}, and has been rolled back: the backup was not installed`);
  }
}

/** For readers that don't take the lock. @throws Error if the directory may have only some of its files */
export function assertNoSwapInProgress(disk: Disk, directory: string): void {
  if (listWorkDirectories(disk, directory).length > 0)
    throw new Error(
      `a restore in ${directory} is running or was interrupted: wait for it, or start tidelock on that directory once`,
    );
}

function listWorkDirectories(disk: Disk, directory: string): readonly string[] {
  return disk
    .list(directory)
    .flatMap((name) => (WORK_DIRECTORY_PATTERN.test(name) ? [join(directory, name)] : []));
}

/** Moves the old or the new files into place, and deletes the work directory. It can be repeated after a crash. */
async function settle({ disk, directory, warn }: SwapTarget, work: string): Promise<void> {
  if (!pathExists(work)) return;
  const [old, fresh] = [join(work, 'old'), join(work, 'new')];
  // A power loss must not undo the commit once files have been installed.
  await syncDirectories(disk, directory, work);
  const source = pathExists(old) ? old : fresh;
  for (const name of disk.list(source)) {
    const path = join(directory, name);
    // redis-server, which knows nothing of the swap, may have run since the crash.
    if (pathExists(path))
      warn(
        `${path} was renamed to ${await runProcedureAsync(setAside(disk, path))}, because it appeared during a restore`,
      );
    await disk.rename(join(source, name), path).runAsync();
  }
  if (pathExists(source)) await syncDirectories(disk, directory, source);
  // On a full disk, removing a directory is not atomic. Without `old`, anything left in `new` would count as committed.
  await disk.remove(fresh).runAsync();
  await syncDirectories(disk, work);
  await disk.remove(work).runAsync();
}

/** After a move, pass the destination first, so that a power loss can't leave the file in neither directory. */
async function syncDirectories(disk: Disk, ...paths: readonly string[]): Promise<void> {
  for (const path of paths) await disk.syncDirectory(path).runAsync();
}

function namePreviousDirectory({ disk, directory }: SwapTarget): string {
  const numbers = disk.list(directory).map((name) => Number(PREVIOUS_DIRECTORY_PATTERN.exec(name)?.[1] ?? 0));
  return join(directory, `before-restore-${numbers.reduce((last, each) => Math.max(last, each), 0) + 1}`);
}
