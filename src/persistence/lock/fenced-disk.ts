/**
 * Wraps a disk so that an evicted owner can't change the data directory, even if it was paused between a check and the
 * operation. Paths outside the directory aren't affected, so the data can still be saved elsewhere.
 */
import { sep } from 'node:path';
import type { Disk, GrowingFile } from '../disk/disk.ts';
import type { Operation } from '../disk/operation.ts';
import type { Claim } from './claim.ts';

export function describeEviction(folder: string): string {
  return `this process no longer owns ${folder}: another one has taken it over, or its lock file was deleted`;
}

export function fencedDisk(disk: Disk, claim: Claim): Disk {
  const { folder, fencedFolder } = claim;
  const isInside = (path: string): boolean => path === folder || path.startsWith(folder + sep);
  const through = (path: string): string =>
    isInside(path) ? fencedFolder + path.slice(folder.length) : path;
  const fenced = <Result>(path: string, operation: Operation<Result>): Operation<Result> =>
    isInside(path) ? checked(operation, claim) : operation;
  return {
    grow: (path, size) => {
      const opening = fenced(path, disk.grow(through(path), size));
      return {
        now: () => fencedFile(opening.now(), claim),
        later: async () => fencedFile(await opening.later(), claim),
      };
    },
    createFolder: (path) => fenced(path, disk.createFolder(through(path))),
    removeFolder: (path) => fenced(path, disk.removeFolder(through(path))),
    create: (path) => fenced(path, disk.create(through(path))),
    rename: (from, to) => fenced(to, disk.rename(through(from), through(to))),
    remove: (path) => fenced(path, disk.remove(through(path))),
    syncFolder: (path) => disk.syncFolder(path),
  };
}

function checkHeld(claim: Claim): void {
  if (!claim.isHeld()) throw new Error(describeEviction(claim.folder));
}

/** Checks the claim first, for systems where the fence has no effect, and keeps the fence out of error messages. */
function checked<Result>(operation: Operation<Result>, claim: Claim): Operation<Result> {
  const explain = (error: Error): never => {
    checkHeld(claim);
    error.message = error.message.replaceAll(claim.fencedFolder, claim.folder);
    throw error;
  };
  return {
    now: () => {
      checkHeld(claim);
      try {
        return operation.now();
      } catch (error) {
        return explain(error as Error);
      }
    },
    later: async () => {
      checkHeld(claim);
      return operation.later().catch(explain);
    },
  };
}

/**
 * A write only counts if the claim still stands afterwards. The next owner then evicts this one later, and reads the
 * file later still, so it sees the write.
 */
function fencedFile(file: GrowingFile, claim: Claim): GrowingFile {
  return {
    write: (bytes) => {
      if (!claim.isLost()) file.write(bytes);
      checkHeld(claim);
    },
    truncate: (size) => {
      checkHeld(claim);
      file.truncate(size);
    },
    sync: () => file.sync(),
    close: () => file.close(),
  };
}
