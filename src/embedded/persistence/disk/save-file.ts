/**
 * Writes a file atomically, so that a crash leaves either the old file or the new one intact. It writes a temporary
 * file in the same directory, syncs it, and renames it.
 */
import { dirname, join } from 'node:path';
import type { Disk, OpenFile } from './disk.ts';
import { type DiskProcedure, yieldOperation } from './disk-operation.ts';

/** The file is synced after this many bytes, so that the final sync is quick. */
const SYNC_EVERY_BYTES = 8 * 2 ** 20;
/** Matches the temporary files that a crash may have left. */
export const TEMPORARY_FILE_PATTERN = /^temp-tidelock-[0-9a-f]+\.rdb$/;

export function temporaryPath(directory: string, name: string): string {
  return join(directory, `temp-tidelock-${name}.rdb`);
}

/** A source of chunks to write. `next` returns undefined after the last one. */
export interface ChunkReader {
  next(): Buffer | undefined;
}

export interface SaveTarget {
  readonly disk: Disk;
  readonly path: string;
  /** A unique hex string for the temporary file's name. */
  readonly tempFileId: string;
  /** Called when the new file is on disk. It can throw to keep the old file. */
  readonly beforeRename?: (tempFilePath: string) => void;
  /** Called when the new file has replaced the old one. A power loss can undo that until the procedure has returned. */
  readonly afterRename?: () => void;
}

/**
 * Returns the size of the new file.
 * @throws Error if the disk fails. The old file is then unchanged, unless `afterRename` has been called
 */
export function* saveFile(
  chunks: ChunkReader,
  { disk, path, tempFileId, beforeRename, afterRename }: SaveTarget,
): DiskProcedure<number> {
  const directory = dirname(path);
  const temporary = temporaryPath(directory, tempFileId);
  const file = yield* yieldOperation(disk.create(temporary));
  let bytes = 0;
  try {
    try {
      bytes = yield* writeAll(chunks, file);
    } finally {
      yield* yieldOperation(file.close());
    }
    beforeRename?.(temporary);
    yield* yieldOperation(disk.rename(temporary, path));
  } catch (error) {
    yield* yieldOperation(disk.remove(temporary));
    throw error;
  }
  afterRename?.();
  yield* yieldOperation(disk.syncDirectory(directory));
  return bytes;
}

function* writeAll(chunks: ChunkReader, file: OpenFile): DiskProcedure<number> {
  let bytes = 0;
  let unsynced = 0;
  for (let chunk = chunks.next(); chunk !== undefined; chunk = chunks.next()) {
    yield* yieldOperation(file.write(chunk));
    bytes += chunk.length;
    unsynced += chunk.length;
    if (unsynced < SYNC_EVERY_BYTES) continue;
    yield* yieldOperation(file.sync());
    unsynced = 0;
  }
  yield* yieldOperation(file.sync());
  return bytes;
}
