/**
 * The disk through which an owner changes its data directory. An owner can be frozen between checking its claim and the
 * next system call, so a check alone protects nothing. Each change therefore first creates a temporary entry, then
 * checks the claim, and then renames into or out of that entry. A successor deletes all temporary entries before it
 * reads, so a late rename fails.
 *
 * Snapshots outside the directory aren't affected, so an evicted owner can still save its data elsewhere.
 */
import { randomBytes } from 'node:crypto';
import { lstatSync, mkdirSync } from 'node:fs';
import { basename, dirname, join, sep } from 'node:path';
import { isBusy } from '../../../base/busy-file.ts';
import {
  type AppendableFile,
  type Disk,
  isDiskFull,
  RealAppendableFile,
  realDisk,
  removeRecursively,
} from '../disk/disk.ts';
import type { DiskOperation } from '../disk/disk-operation.ts';
import { readFileFingerprint } from '../disk/path-exists.ts';
import { TEMPORARY_FILE_PATTERN, temporaryPath } from '../disk/save-file.ts';
import type { DirectoryClaim } from './directory-claim.ts';

export function describeLockLoss(directory: string): string {
  return `this process no longer owns ${directory}: another one has taken it over, or its files were deleted`;
}

export class LockGuardedDisk implements Disk {
  readonly peek = realDisk.peek;
  readonly list = realDisk.list;
  readonly #claim: DirectoryClaim;
  /** The versions of each file that this process has read or written: the last one, and one that is replacing it. */
  readonly #fingerprintsByPath = new Map<string, readonly (string | undefined)[]>();
  readonly #openFiles = new Set<RealAppendableFile>();

  constructor(claim: DirectoryClaim) {
    this.#claim = claim;
  }

  /** Remembers the current version of a file, so that `areDataFilesUnchanged` notices when another process replaces it. */
  recordFingerprint(path: string): void {
    this.#fingerprintsByPath.set(path, [readFileFingerprint(path)]);
  }

  /** Whether no other process has written to the data files. */
  areDataFilesUnchanged(): boolean {
    for (const [path, known] of this.#fingerprintsByPath) {
      const version = readFileFingerprint(path);
      if (version !== undefined && !known.includes(version)) return false;
    }
    return [...this.#openFiles].every((file) => file.isUnchanged());
  }

  openForAppend(path: string, size: number): DiskOperation<AppendableFile> {
    const open = (): AppendableFile => {
      this.#assertClaimHeld();
      const file = this.#guardWrites(new RealAppendableFile(path));
      try {
        // This checks the claim again, which proves that the open file isn't one that a successor has created.
        file.truncate(size);
      } catch (error) {
        file.close();
        throw error;
      }
      return file;
    };
    return { runSync: open, runAsync: async () => open() };
  }

  createDirectory(path: string): DiskOperation<void> {
    return this.#withClaimCheck(path, () => realDisk.createDirectory(path));
  }

  create(path: string): ReturnType<Disk['create']> {
    return this.#withClaimCheck(path, () => realDisk.create(path));
  }

  rename(from: string, to: string): DiskOperation<void> {
    return this.#withClaimCheck(to, () => {
      if (this.#isInDataDirectory(to))
        this.#fingerprintsByPath.set(to, [readFileFingerprint(to), readFileFingerprint(from)]);
      return realDisk.rename(from, to);
    });
  }

  remove(path: string): DiskOperation<void> {
    if (!this.#isInDataDirectory(path) || TEMPORARY_FILE_PATTERN.test(basename(path)))
      return removeRecursively(path);
    this.#fingerprintsByPath.delete(path);
    return this.#withClaimCheck(path, () => {
      const trash = this.#moveToTrash(path);
      const removal = removeRecursively(trash);
      // Windows may keep a file while it is open. Its name is free already, and the next owner empties the trash.
      const unlessInTrash = (error: unknown): void => {
        if (trash === path || !isBusy(error)) throw error;
      };
      const runSync = (): void => {
        try {
          removal.runSync();
        } catch (error) {
          unlessInTrash(error);
        }
      };
      return { runSync, runAsync: () => removal.runAsync().catch(unlessInTrash) };
    });
  }

  removeEmptyDirectory(path: string): DiskOperation<void> {
    return this.#withClaimCheck(path, () => realDisk.removeEmptyDirectory(path));
  }

  syncDirectory(path: string): DiskOperation<void> {
    return realDisk.syncDirectory(path);
  }

  /** Moves an entry into a new temporary directory. Returns the path to delete. */
  #moveToTrash(path: string): string {
    const trash = temporaryPath(dirname(path), randomBytes(4).toString('hex'));
    if (lstatSync(path, { throwIfNoEntry: false }) === undefined) return trash;
    try {
      mkdirSync(trash);
      this.#assertClaimHeld();
      realDisk.rename(path, join(trash, basename(path))).runSync();
      return trash;
    } catch (error) {
      removeRecursively(trash).runSync();
      this.#assertClaimHeld();
      // The disk is full, or a clean-up job has removed the empty directory. Deleting must still work.
      if (isDiskFull(error) || (error as NodeJS.ErrnoException).code === 'ENOENT') return path;
      throw error;
    }
  }

  /**
   * A write only counts if the claim still stands afterwards. A successor then evicts this process later, and reads the
   * file later still, so it sees the write.
   */
  #guardWrites(file: RealAppendableFile): AppendableFile {
    this.#openFiles.add(file);
    return {
      write: (bytes) => {
        if (!this.#claim.isLost()) file.write(bytes);
        this.#assertClaimHeld();
      },
      truncate: (size) => {
        this.#assertClaimHeld();
        file.truncate(size);
      },
      sync: () => file.sync(),
      close: () => {
        this.#openFiles.delete(file);
        file.close();
      },
    };
  }

  #withClaimCheck<Result>(path: string, begin: () => DiskOperation<Result>): DiskOperation<Result> {
    const checked = (): DiskOperation<Result> => {
      if (this.#isInDataDirectory(path)) this.#assertClaimHeld();
      return begin();
    };
    return { runSync: () => checked().runSync(), runAsync: async () => checked().runAsync() };
  }

  /** Ignores case, as Windows and macOS do. Elsewhere, that can only guard a path too many. */
  #isInDataDirectory(path: string): boolean {
    return (path + sep).toLowerCase().startsWith(join(this.#claim.directory, sep).toLowerCase());
  }

  #assertClaimHeld(): void {
    if (!this.#claim.isHeld()) throw new Error(describeLockLoss(this.#claim.directory));
  }
}
