/**
 * The file operations that persistence needs, and their real implementation. Tests use a simulated disk that can lose
 * unsynced data.
 */
import {
  closeSync,
  constants,
  fdatasync,
  fdatasyncSync,
  fsyncSync,
  ftruncateSync,
  lstatSync,
  mkdirSync,
  openSync,
  readdirSync,
  renameSync,
  rmdirSync,
  rmSync,
  statSync,
  writeSync,
} from 'node:fs';
import * as files from 'node:fs/promises';
import { sep } from 'node:path';
import type { Operation } from './operation.ts';

/** A file that is open for writing. */
export interface OpenFile {
  /** Appends all of the bytes. */
  write(bytes: Uint8Array): Operation<void>;
  /** Completes when everything written so far is on disk. */
  sync(): Operation<void>;
  close(): Operation<void>;
}

/** A file with synchronous appends, for the AOF, where a write must be complete before its reply is sent. */
export interface GrowingFile {
  /** Appends all of the bytes. If it throws, some of them may have been written. */
  write(bytes: Uint8Array): void;
  /** Truncates the file, and continues writing from there. */
  truncate(size: number): void;
  /** Completes when everything written so far is on disk. */
  sync(): Operation<void>;
  close(): void;
}

export interface Disk {
  /** Opens a file for appending after truncating it to `size` bytes. Creates the file if necessary. */
  grow(path: string, size: number): Operation<GrowingFile>;
  /** Creates a directory unless it exists. */
  createFolder(path: string): Operation<void>;
  /** Removes a directory and its contents, if it exists. */
  removeFolder(path: string): Operation<void>;
  /** Creates a file, replacing any existing one. */
  create(path: string): Operation<OpenFile>;
  /** Renames a file atomically, replacing any existing file with the new name. */
  rename(from: string, to: string): Operation<void>;
  /** Completes when the directory's entries are on disk. */
  syncFolder(path: string): Operation<void>;
  /** Removes a file if it exists. */
  remove(path: string): Operation<void>;
}

/**
 * The error codes of file systems that can't fsync a directory and don't need to: network drives, shared folders of
 * virtual machines, and some FUSE file systems. redis-server ignores such errors too (`fsyncFileDir` in util.c).
 */
const UNSYNCED_FOLDERS: ReadonlySet<string> = new Set([
  ...['EBADF', 'EINVAL', 'EISDIR', 'ENOSYS', 'ENOTSUP', 'EOPNOTSUPP', 'EPERM'],
  ...(process.platform === 'win32' ? ['EACCES'] : []),
]);

class RealFile implements OpenFile {
  readonly #handle: files.FileHandle | number;

  constructor(handle: files.FileHandle | number) {
    this.#handle = handle;
  }

  write(bytes: Uint8Array): Operation<void> {
    return {
      now: () => {
        for (let at = 0; at < bytes.length; ) at += writeSync(this.#fd, bytes, at);
      },
      later: async () => {
        for (let at = 0; at < bytes.length; ) at += (await this.#file.write(bytes, at)).bytesWritten;
      },
    };
  }

  sync(): Operation<void> {
    return { now: () => fsyncSync(this.#fd), later: () => this.#file.sync() };
  }

  close(): Operation<void> {
    return { now: () => closeSync(this.#fd), later: () => this.#file.close() };
  }

  /** The descriptor, for a file that was opened synchronously. */
  get #fd(): number {
    return this.#handle as number;
  }

  /** The handle, for a file that was opened asynchronously. */
  get #file(): files.FileHandle {
    return this.#handle as files.FileHandle;
  }
}

/** Writes at explicit positions, because Windows cannot truncate a file that was opened for appending. */
class RealGrowingFile implements GrowingFile {
  readonly #fd: number;
  #size = 0;

  constructor(fd: number) {
    this.#fd = fd;
  }

  write(bytes: Uint8Array): void {
    for (let at = 0; at < bytes.length; ) {
      const written = writeSync(this.#fd, bytes, at, bytes.length - at, this.#size);
      at += written;
      this.#size += written;
    }
  }

  truncate(size: number): void {
    ftruncateSync(this.#fd, size);
    this.#size = size;
  }

  sync(): Operation<void> {
    return {
      now: () => fdatasyncSync(this.#fd),
      later: () =>
        new Promise((resolve, reject) =>
          fdatasync(this.#fd, (error) => (error === null ? resolve() : reject(error))),
        ),
    };
  }

  close(): void {
    closeSync(this.#fd);
  }
}

function growNow(path: string, size: number): GrowingFile {
  const file = new RealGrowingFile(openSync(path, constants.O_WRONLY | constants.O_CREAT));
  try {
    file.truncate(size);
  } catch (error) {
    file.close();
    throw error;
  }
  return file;
}

/** Doesn't create parent directories, because one of them may be a fence that was removed (see lock/folder-lock.ts). */
function createFolderNow(path: string): void {
  try {
    mkdirSync(path);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EEXIST' || !statSync(path).isDirectory()) throw error;
  }
}

/** Removes each entry by its full path, and not relative to an open directory, so that a fence applies to each. */
function removeFolderNow(path: string): void {
  if (lstatSync(path, { throwIfNoEntry: false })?.isDirectory() === true) {
    for (const name of readdirSync(path)) removeFolderNow(`${path}${sep}${name}`);
    rmdirSync(path);
  } else rmSync(path, { force: true });
}

/** Wraps an operation that is fast enough to run synchronously in both modes. */
function quick<Result>(act: () => Result): Operation<Result> {
  return { now: act, later: async () => act() };
}

/** The disk of this machine. */
export const realDisk: Disk = {
  grow: (path, size) => quick(() => growNow(path, size)),
  createFolder: (path) => quick(() => createFolderNow(path)),
  removeFolder: (path) => quick(() => removeFolderNow(path)),
  create: (path) => ({
    now: () => new RealFile(openSync(path, 'w')),
    later: async () => new RealFile(await files.open(path, 'w')),
  }),
  rename: (from, to) => ({ now: () => renameSync(from, to), later: () => files.rename(from, to) }),
  remove: (path) => ({
    now: () => rmSync(path, { force: true }),
    later: () => files.rm(path, { force: true }),
  }),
  syncFolder: (path) => ({
    now: () => {
      try {
        const folder = openSync(path, 'r');
        try {
          fsyncSync(folder);
        } finally {
          closeSync(folder);
        }
      } catch (error) {
        if (!cannotSyncFolders(error)) throw error;
      }
    },
    later: async () => {
      try {
        const folder = await files.open(path, 'r');
        try {
          await folder.sync();
        } finally {
          await folder.close();
        }
      } catch (error) {
        if (!cannotSyncFolders(error)) throw error;
      }
    },
  }),
};

function cannotSyncFolders(error: unknown): boolean {
  return UNSYNCED_FOLDERS.has((error as NodeJS.ErrnoException).code ?? '');
}
