/** A simulated disk with fault injection. A power loss discards everything that was not synced. */
import { basename, dirname } from 'node:path';
import type {
  AppendableFile,
  Disk,
  FileStart,
  OpenFile,
} from '../../../../src/embedded/persistence/disk/disk.ts';
import type { DiskOperation } from '../../../../src/embedded/persistence/disk/disk-operation.ts';

interface Content {
  written: Buffer;
  synced: Buffer;
}

export class SimulatedDisk implements Disk {
  /** The directory entries that applications see, and those that are durable. */
  readonly #names = new Map<string, Content>();
  #durable = new Map<string, Content>();
  /** Operations so far. */
  operations = 0;
  /** The 1-based number of the operation that fails, or 0 for none. */
  failsAt = 0;
  /** After this many operations, nothing more reaches the disk. */
  stopsAfter = Number.POSITIVE_INFINITY;
  /** The number of free bytes left for appending to a file. */
  roomForGrowth = Number.POSITIVE_INFINITY;
  /** How many files are open for appending. */
  appendableFileCount = 0;
  failsToSync = false;
  failsToTruncate = false;
  failsToCreate = false;
  /** Whether asynchronous operations yield to the event loop first. */
  takesTime = false;
  #hold: Promise<void> | undefined;

  /** Makes the next asynchronous operation wait until the returned function is called. */
  holdNextAsyncOperation(): () => void {
    let release = (): void => {};
    this.#hold = new Promise((resolve) => (release = resolve));
    return release;
  }

  /** Returns the contents of a file after a power loss. */
  afterPowerLoss(path: string): Buffer | undefined {
    return this.#durable.get(path)?.synced;
  }

  read(path: string): Buffer | undefined {
    return this.#names.get(path)?.written;
  }

  get files(): readonly string[] {
    return [...this.#names.keys()];
  }

  create(path: string): DiskOperation<OpenFile> {
    return this.#operation(() => {
      if (this.failsToCreate) throw noSpace();
      const content: Content = { written: Buffer.alloc(0), synced: Buffer.alloc(0) };
      this.#names.set(path, content);
      return {
        write: (bytes) =>
          this.#operation(() => void (content.written = Buffer.concat([content.written, bytes]))),
        sync: () => this.#operation(() => void (content.synced = content.written)),
        close: () => this.#operation(() => {}),
      };
    });
  }

  openForAppend(path: string, size: number): DiskOperation<AppendableFile> {
    return this.#operation(() => {
      if (this.failsToCreate && !this.#names.has(path)) throw noSpace();
      const content = this.#names.get(path) ?? { written: Buffer.alloc(0), synced: Buffer.alloc(0) };
      this.#names.set(path, content);
      content.written = content.written.subarray(0, size);
      this.appendableFileCount++;
      return {
        write: (bytes) => {
          const room = this.roomForGrowth;
          content.written = Buffer.concat([content.written, bytes.subarray(0, room)]);
          this.#count();
          if (bytes.length > room) throw noSpace();
        },
        truncate: (to) => {
          if (this.failsToTruncate) throw noSpace();
          content.written = content.written.subarray(0, to);
        },
        sync: () =>
          this.#operation(() => {
            if (this.failsToSync)
              throw Object.assign(new Error('EIO: i/o error, fdatasync'), { code: 'EIO' });
            content.synced = content.written;
          }),
        close: () => void this.appendableFileCount--,
      };
    });
  }

  createDirectory(): DiskOperation<void> {
    return this.#operation(() => {});
  }

  removeEmptyDirectory(): DiskOperation<void> {
    return this.#operation(() => {});
  }

  peek(path: string): FileStart | undefined {
    const content = this.read(path);
    return content && { size: content.length, start: content.subarray(0, 4096) };
  }

  list(path: string): readonly string[] {
    return this.files.filter((name) => dirname(name) === path).map((name) => basename(name));
  }

  /** Files as they are after the process was killed, by path. */
  get visibleFiles(): ReadonlyMap<string, Buffer> {
    return new Map([...this.#names].map(([path, { written }]) => [path, written]));
  }

  /** Files as they are after a power loss, by path. */
  get durableFiles(): ReadonlyMap<string, Buffer> {
    return new Map([...this.#durable].map(([path, { synced }]) => [path, synced]));
  }

  rename(from: string, to: string): DiskOperation<void> {
    return this.#operation(() => {
      const content = this.#names.get(from);
      if (content === undefined) throw Object.assign(new Error(`ENOENT: ${from}`), { code: 'ENOENT' });
      this.#names.set(to, content);
      this.#names.delete(from);
    });
  }

  remove(path: string): DiskOperation<void> {
    return this.#operation(() => void this.#names.delete(path));
  }

  syncDirectory(path: string): DiskOperation<void> {
    const isInside = ([name]: readonly [string, Content]): boolean => dirname(name) === path;
    return this.#operation(() => {
      const others = [...this.#durable].filter((entry) => !isInside(entry));
      this.#durable = new Map([...others, ...[...this.#names].filter(isInside)]);
    });
  }

  #operation<Result>(act: () => Result): DiskOperation<Result> {
    const runSync = (): Result => {
      this.#count();
      return act();
    };
    const runAsync = async (): Promise<Result> => {
      const hold = this.#hold;
      this.#hold = undefined;
      if (hold !== undefined) await hold;
      if (this.takesTime) await new Promise((resolve) => setImmediate(resolve));
      return runSync();
    };
    return { runSync, runAsync };
  }

  #count(): void {
    this.operations++;
    if (this.operations === this.failsAt) throw noSpace();
    if (this.operations > this.stopsAfter) throw new Error('simulated power loss');
  }
}

function noSpace(): Error {
  return Object.assign(new Error('ENOSPC: no space left on device'), { code: 'ENOSPC' });
}
