/** The output format of a DatasetWriter: an RDB file, or the commands that recreate the data. */
import type { WalkedKey } from '../../keyspace/key-walk.ts';
import type { Crc64 } from '../../rdb/crc64.ts';

/** An output format for the dataset. It buffers its output until `take` is called. */
export interface DatasetEncoder extends ChunkSource {
  /** The checksum of the whole file, if the format has one. The caller must update it with each chunk, in order. */
  readonly checksum: Crc64 | undefined;
  /** Whether enough output is buffered for one chunk. */
  isFull(): boolean;
  /** Writes the header, which precedes all keys. */
  begin(): void;
  /** Writes one key of database `index` in a single step. */
  writeKey(index: number, found: WalkedKey): void;
  /**
   * Starts writing a large value incrementally. Returns undefined, without writing anything, if the value doesn't
   * support that.
   */
  beginLargeValue(index: number, found: WalkedKey): LargeValueWriter | undefined;
  /** Writes the trailer, which follows all keys. */
  end(): void;
}

export interface ChunkSource {
  /**
   * Returns the bytes written since the last call, or undefined if there are none. The returned buffer is never
   * modified.
   */
  take(): Buffer | undefined;
}

/** A value that is too large to write in one step. The output reflects the value as it was when writing began. */
export interface LargeValueWriter extends ChunkSource {
  /** Writes about one chunk. Returns false when the value is complete. */
  step(): boolean;
  /** Releases the value. It must be called at the end, and may be called earlier to abort. */
  end(): void;
}
