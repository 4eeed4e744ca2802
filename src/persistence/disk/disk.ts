/** Disk: what persistence does with files, as a port; and the real one. A simulated one can lose what was not synced. */
import {
  closeSync,
  constants,
  fdatasync,
  fdatasyncSync,
  fsyncSync,
  ftruncateSync,
  mkdirSync,
  openSync,
  renameSync,
  rmSync,
  writeSync,
} from 'node:fs';
import * as files from 'node:fs/promises';
import type { Operation } from './operation.ts';

/** A file that is open for writing. */
export interface OpenFile {
  /** Writes all of the bytes after those before. */
  write(bytes: Uint8Array): Operation<void>;
  /** Is done when everything written is on the disk. */
  sync(): Operation<void>;
  close(): Operation<void>;
}

/** A file that grows at its end while the event loop stands: what follows relies on it. */
export interface GrowingFile {
  /** Writes all of the bytes. When it throws, a part of them may be there. */
  write(bytes: Uint8Array): void;
  /** Cuts the file. */
  truncate(size: number): void;
  /** Is done when everything written is on the disk. */
  sync(): Operation<void>;
  close(): void;
}

export interface Disk {
  /** Opens a file to write behind its first `size` bytes, and cuts away what follows them; creates it if need be. */
  grow(path: string, size: number): Operation<GrowingFile>;
  /** Creates a folder if it is not there. */
  createFolder(path: string): Operation<void>;
  /** Removes a folder with all that is in it, if it is there. */
  removeFolder(path: string): Operation<void>;
  /** Creates a file; one of that name is replaced. */
  create(path: string): Operation<OpenFile>;
  /** Gives a file another name, in the place of one that has it, in one step. */
  rename(from: string, to: string): Operation<void>;
  /** Is done when the names in a folder are on the disk. */
  syncFolder(path: string): Operation<void>;
  /** Removes a file if it is there. */
  remove(path: string): Operation<void>;
}

/**
 * What is said of a folder that cannot be synced, and need not be: by network drives, shared folders of virtual machines and
 * some FUSE file systems. redis-server ignores it, too (`fsyncFileDir` in util.c).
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

  /** Of a file that was opened at once. */
  get #fd(): number {
    return this.#handle as number;
  }

  /** Of a file that was opened later. */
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

/** What takes no time worth speaking of is done at once either way. */
function quick<Result>(act: () => Result): Operation<Result> {
  return { now: act, later: async () => act() };
}

/** The disk of this machine. */
export const realDisk: Disk = {
  grow: (path, size) => quick(() => growNow(path, size)),
  createFolder: (path) => quick(() => void mkdirSync(path, { recursive: true })),
  removeFolder: (path) => quick(() => rmSync(path, { recursive: true, force: true })),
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
