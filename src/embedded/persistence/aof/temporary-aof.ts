/**
 * The AOF that an engine keeps by default, much as SQLite keeps its write-ahead log. It is created by the first write,
 * and deleted after the final snapshot, so a directory only contains one while its engine runs, or after a crash.
 * Apart from a comment in its manifest, it is an ordinary AOF that doesn't depend on the snapshot file.
 */
import type { Effect, EffectGroup } from '../../core/command/effect.ts';
import type { Core } from '../../core/core.ts';
import { InputFile } from '../disk/input-file.ts';
import type { SnapshotFile } from '../snapshot/snapshot-file.ts';
import type { AppendOnlyFile, BaseSource } from './append-only-file.ts';

const COPY_CHUNK_BYTES = 2 ** 20;

export class TemporaryAof {
  readonly #core: Core;
  readonly #aof: AppendOnlyFile;
  readonly #snapshot: SnapshotFile;
  /** Defined while the first write is awaited. */
  #stopWaiting: (() => void) | undefined;
  /** The snapshot that was loaded, if its file and these deletions still give the data in memory. */
  #loaded: { readonly id: string; readonly deletions: readonly Effect[] } | undefined;

  constructor(core: Core, aof: AppendOnlyFile, snapshot: SnapshotFile) {
    this.#core = core;
    this.#aof = aof;
    this.#snapshot = snapshot;
  }

  /** @param deletions remove what had expired in the snapshot. Undefined if its file can't serve as a base file */
  startAtFirstWrite(deletions: readonly Effect[] | undefined): void {
    this.#loaded = deletions && { id: this.#snapshot.stamp.id, deletions };
    this.#stopWaiting = this.#core.effects.listen((group) => {
      if (group.some(({ only }) => only !== 'replicas')) this.start(group);
    });
  }

  /** Call it when the data changes without effects. */
  forgetSnapshot(): void {
    this.#loaded = undefined;
  }

  stopWaiting(): void {
    this.#stopWaiting?.();
    this.#stopWaiting = this.#loaded = undefined;
  }

  /**
   * Creates the AOF synchronously, if it is still due. If the disk fails, writes are rejected until a retry succeeds.
   * @param group the write that has just been applied
   */
  start(group: EffectGroup = []): void {
    if (this.#stopWaiting === undefined) return;
    const [aof, loaded] = [this.#aof, this.#loaded];
    this.stopWaiting();
    aof.isTemporary = true;
    aof.turnOn();
    try {
      // Copying the file is many times faster than encoding the data again.
      const isCopied = loaded?.id === this.#snapshot.stamp.id && this.#snapshot.inspect() === 'current';
      aof.replaceBase(isCopied ? () => readInChunks(this.#snapshot.path) : undefined);
      if (!isCopied) return;
      for (const deletion of loaded.deletions) aof.writer.addToBatch([deletion]);
      aof.writer.addToBatch(group);
    } catch (error) {
      if (aof.writer.writeError === undefined) aof.writer.failUntilRewritten(error as Error);
      aof.writer.refusePendingReplies();
    }
  }
}

function readInChunks(path: string): BaseSource {
  const file = new InputFile(path);
  const buffer = Buffer.allocUnsafe(Math.min(COPY_CHUNK_BYTES, file.size));
  let position = 0;
  return {
    next() {
      const count = file.read(buffer, 0, position).runSync();
      position += count;
      return count === 0 ? undefined : buffer.subarray(0, count);
    },
    end: () => file.close(),
  };
}
