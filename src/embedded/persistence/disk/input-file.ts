/** A file that is read in chunks, either synchronously or asynchronously. */
import { closeSync, fstatSync, openSync, read, readSync } from 'node:fs';
import { retryWhileBusy } from '../../../base/busy-file.ts';
import type { DiskOperation } from './disk-operation.ts';

export class InputFile {
  readonly size: number;
  readonly #fd: number;

  /** @throws Error when there is no such file */
  constructor(path: string) {
    this.#fd = retryWhileBusy(() => openSync(path, 'r'));
    this.size = fstatSync(this.#fd).size;
  }

  /**
   * Reads from file offset `position` into `target`, starting at index `start`. Returns the number of bytes read, which
   * is 0 at EOF.
   */
  read(target: Buffer, start: number, position: number): DiskOperation<number> {
    const length = target.length - start;
    return {
      runSync: () => readSync(this.#fd, target, start, length, position),
      runAsync: () =>
        new Promise((resolve, reject) =>
          read(this.#fd, target, start, length, position, (error, count) =>
            error === null ? resolve(count) : reject(error),
          ),
        ),
    };
  }

  close(): void {
    closeSync(this.#fd);
  }
}
