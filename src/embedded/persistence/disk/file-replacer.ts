/**
 * Replaces files atomically, one at a time. A new write supersedes an unfinished one, which then can't replace any
 * file. So a slow background write never overwrites the newer file of a synchronous one.
 */
import type { World } from '../../../base/world.ts';
import type { Disk } from './disk.ts';
import type { DiskProcedure } from './disk-operation.ts';
import { type ChunkReader, saveFile } from './save-file.ts';

export interface ReplaceOptions {
  /** Aborts the write. */
  readonly signal?: AbortSignal | undefined;
  /** Called when the rename begins, after which the new file may be in place even if the write throws. */
  readonly beforeRename?: () => void;
  /** Called when the new file is in place. A power loss can undo that until the write has returned. */
  readonly afterRename?: () => void;
}

interface PendingWrite {
  isCancelled: boolean;
  /** The complete temporary file, while it is being renamed. */
  renamedPath: string | undefined;
}

export class FileReplacer {
  readonly #disk: Disk;
  readonly #world: World;
  #pending: PendingWrite | undefined;

  constructor(disk: Disk, world: World) {
    this.#disk = disk;
    this.#world = world;
  }

  /** Returns the size of the new file. @throws Error if the disk fails, or the write is aborted or superseded */
  *replace(path: string, source: ChunkReader, options: ReplaceOptions = {}): DiskProcedure<number> {
    const { signal } = options;
    signal?.throwIfAborted();
    if (this.#pending !== undefined) this.#cancel(this.#pending);
    const write: PendingWrite = { isCancelled: false, renamedPath: undefined };
    this.#pending = write;
    const throwIfCancelled = (): void => {
      if (write.isCancelled) throw new Error(`the write to ${path} was cancelled`);
    };
    const onAbort = (): void => {
      try {
        this.#cancel(write);
      } catch {
        // The write stays pending, so the next one tries again, and fails if it still can't stop this one.
      }
    };
    const next = (): Buffer | undefined => {
      throwIfCancelled();
      return source.next();
    };
    signal?.addEventListener('abort', onAbort);
    try {
      const size = yield* saveFile(
        { next },
        {
          disk: this.#disk,
          path,
          tempFileId: this.#world.randomName(4),
          beforeRename: (tempFilePath) => {
            throwIfCancelled();
            write.renamedPath = tempFilePath;
            options.beforeRename?.();
          },
          afterRename: () => {
            write.renamedPath = undefined;
            if (!write.isCancelled) options.afterRename?.();
          },
        },
      );
      throwIfCancelled();
      return size;
    } finally {
      signal?.removeEventListener('abort', onAbort);
      if (this.#pending === write) this.#pending = undefined;
    }
  }

  /** A rename that is waiting in Node's thread pool can't be cancelled, but it fails without its source. */
  #cancel(write: PendingWrite): void {
    write.isCancelled = true;
    if (write.renamedPath !== undefined) this.#disk.remove(write.renamedPath).runSync();
    write.renamedPath = undefined;
  }
}
