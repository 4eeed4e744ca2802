/**
 * The file operations that persistence needs, and their real implementation. Tests use a simulated disk that can lose
 * unsynced data.
 */
import {
  closeSync,
  constants,
  fdatasync,
  fdatasyncSync,
  fstatSync,
  fsyncSync,
  ftruncateSync,
  mkdirSync,
  openSync,
  readdirSync,
  readSync,
  renameSync,
  rmdirSync,
  rmSync,
  statSync,
  writeSync,
} from 'node:fs';
import * as files from 'node:fs/promises';
import { retryWhileBusy, retryWhileBusyAsync } from '../../../base/busy-file.ts';
import type { DiskOperation } from './disk-operation.ts';
import { isDirectory, statIfExists } from './path-exists.ts';

/** A file that is open for writing. */
export interface OpenFile {
  /** Appends all of the bytes. */
  write(bytes: Uint8Array): DiskOperation<void>;
  /** Completes when everything written so far is on disk. */
  sync(): DiskOperation<void>;
  close(): DiskOperation<void>;
}

/** A file with synchronous appends, for the AOF, where a write must be complete before its reply is sent. */
export interface AppendableFile {
  /** Appends all of the bytes. If it throws, some of them may have been written. */
  write(bytes: Uint8Array): void;
  /** Truncates the file, and continues writing from there. */
  truncate(size: number): void;
  /** Completes when everything written so far is on disk. */
  sync(): DiskOperation<void>;
  close(): void;
}

/** A file's size, and enough of its first bytes to contain an RDB header or a short manifest. */
export interface FileStart {
  readonly size: number;
  readonly start: Buffer;
}

const FILE_START_BYTES = 4096;

export interface Disk {
  /** Reads the start of a file. Returns undefined if there is no such file. @throws Error if it can't be read */
  peek(path: string): FileStart | undefined;
  /** Returns the names in a directory, or none if it doesn't exist. */
  list(path: string): readonly string[];
  /** Opens a file for appending after truncating it to `size` bytes. Creates the file if necessary. */
  openForAppend(path: string, size: number): DiskOperation<AppendableFile>;
  /** Creates a directory unless it exists. */
  createDirectory(path: string): DiskOperation<void>;
  /** Removes a directory. It fails unless the directory is empty. */
  removeEmptyDirectory(path: string): DiskOperation<void>;
  /** Creates a file, replacing any existing one. */
  create(path: string): DiskOperation<OpenFile>;
  /** Renames a file atomically, replacing any existing file with the new name. */
  rename(from: string, to: string): DiskOperation<void>;
  /** Completes when the directory's entries are on disk. */
  syncDirectory(path: string): DiskOperation<void>;
  /** Removes a file if it exists. */
  remove(path: string): DiskOperation<void>;
}

/**
 * The error codes of file systems that can't fsync a directory and don't need to: network drives, shared directories of
 * virtual machines, and some FUSE file systems. redis-server ignores such errors too (`fsyncFileDir` in util.c).
 */
const DIRECTORY_SYNC_UNSUPPORTED_CODES: ReadonlySet<string> = new Set([
  ...['EBADF', 'EINVAL', 'EISDIR', 'ENOSYS', 'ENOTSUP', 'EOPNOTSUPP', 'EPERM'],
  ...(process.platform === 'win32' ? ['EACCES'] : []),
]);

class RealFile implements OpenFile {
  readonly #handle: files.FileHandle | number;

  constructor(handle: files.FileHandle | number) {
    this.#handle = handle;
  }

  write(bytes: Uint8Array): DiskOperation<void> {
    return {
      runSync: () => {
        for (let at = 0; at < bytes.length;) at += writeSync(this.#fd, bytes, at);
      },
      runAsync: async () => {
        for (let at = 0; at < bytes.length;) at += (await this.#file.write(bytes, at)).bytesWritten;
      },
    };
  }

  sync(): DiskOperation<void> {
    return { runSync: () => fsyncSync(this.#fd), runAsync: () => this.#file.sync() };
  }

  close(): DiskOperation<void> {
    return { runSync: () => closeSync(this.#fd), runAsync: () => this.#file.close() };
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
export class RealAppendableFile implements AppendableFile {
  readonly #path: string;
  readonly #fd: number;
  #size: number;

  /** Opens the file without changing it, or creates it. */
  constructor(path: string) {
    this.#path = path;
    this.#fd = retryWhileBusy(() => openSync(path, constants.O_WRONLY | constants.O_CREAT));
    this.#size = fstatSync(this.#fd).size;
  }

  /** Whether the path still leads to this file, and nobody else has appended to it. */
  isUnchanged(): boolean {
    // The file IDs of NTFS are too large for a number.
    const file = statSync(this.#path, { throwIfNoEntry: false, bigint: true });
    return file?.ino === fstatSync(this.#fd, { bigint: true }).ino && Number(file.size) === this.#size;
  }

  write(bytes: Uint8Array): void {
    for (let at = 0; at < bytes.length;) {
      const written = writeSync(this.#fd, bytes, at, bytes.length - at, this.#size);
      at += written;
      this.#size += written;
    }
  }

  truncate(size: number): void {
    ftruncateSync(this.#fd, size);
    this.#size = size;
  }

  sync(): DiskOperation<void> {
    return {
      runSync: () => fdatasyncSync(this.#fd),
      runAsync: () =>
        new Promise((resolve, reject) =>
          fdatasync(this.#fd, (error) => (error === null ? resolve() : reject(error))),
        ),
    };
  }

  close(): void {
    closeSync(this.#fd);
  }
}

function openForAppendSync(path: string, size: number): AppendableFile {
  const file = new RealAppendableFile(path);
  try {
    file.truncate(size);
  } catch (error) {
    file.close();
    throw error;
  }
  return file;
}

/** Doesn't create parent directories, so that a deleted data directory stays deleted. */
function createDirectorySync(path: string): void {
  try {
    mkdirSync(path);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EEXIST' || !statSync(path).isDirectory()) throw error;
  }
}

/** Wraps an operation that is fast enough to run synchronously in both modes. */
function createSyncOperation<Result>(act: () => Result): DiskOperation<Result> {
  return { runSync: act, runAsync: async () => act() };
}

function withBusyRetry({ runSync, runAsync }: DiskOperation<void>): DiskOperation<void> {
  return { runSync: () => retryWhileBusy(runSync), runAsync: () => retryWhileBusyAsync(runAsync) };
}

function peekFile(path: string): FileStart | undefined {
  const found = statIfExists(path);
  if (found === undefined) return undefined;
  if (!found.isFile()) return { size: 0, start: Buffer.alloc(0) };
  const file = retryWhileBusy(() => openSync(path, 'r'));
  try {
    const start = Buffer.alloc(FILE_START_BYTES);
    return { size: Number(found.size), start: start.subarray(0, readSync(file, start)) };
  } finally {
    closeSync(file);
  }
}

/** Removes a file, or a directory and its contents. It is only for the lock's own temporary entries. */
export function removeRecursively(path: string): DiskOperation<void> {
  return withBusyRetry({
    runSync: () => rmSync(path, { recursive: true, force: true }),
    runAsync: () => files.rm(path, { recursive: true, force: true }),
  });
}

/** The disk of this machine. */
export const realDisk: Disk = {
  peek: peekFile,
  list: (path) => (isDirectory(path) ? readdirSync(path) : []),
  openForAppend: (path, size) => createSyncOperation(() => openForAppendSync(path, size)),
  createDirectory: (path) => createSyncOperation(() => createDirectorySync(path)),
  removeEmptyDirectory: (path) => createSyncOperation(() => rmdirSync(path)),
  create: (path) => ({
    runSync: () => new RealFile(openSync(path, 'w')),
    runAsync: async () => new RealFile(await files.open(path, 'w')),
  }),
  rename: (from, to) =>
    withBusyRetry({ runSync: () => renameSync(from, to), runAsync: () => files.rename(from, to) }),
  remove: (path) =>
    withBusyRetry({
      runSync: () => rmSync(path, { force: true }),
      runAsync: () => files.rm(path, { force: true }),
    }),
  syncDirectory: (path) => ({
    runSync: () => {
      try {
        const directory = openSync(path, 'r');
        try {
          fsyncSync(directory);
        } finally {
          closeSync(directory);
        }
      } catch (error) {
        if (!cannotSyncDirectories(error)) throw error;
      }
    },
    runAsync: async () => {
      try {
        const directory = await files.open(path, 'r');
        try {
          await directory.sync();
        } finally {
          await directory.close();
        }
      } catch (error) {
        if (!cannotSyncDirectories(error)) throw error;
      }
    },
  }),
};

function cannotSyncDirectories(error: unknown): boolean {
  return DIRECTORY_SYNC_UNSUPPORTED_CODES.has((error as NodeJS.ErrnoException).code ?? '');
}

export function isDiskFull(error: unknown): boolean {
  return ['ENOSPC', 'EDQUOT'].includes((error as NodeJS.ErrnoException).code ?? '');
}
