/**
 * StreamLog: a stream's entries in ID order, stored in chunks. The caller must only append increasing IDs. Chunks are
 * filled and trimmed like the nodes of a Redis stream (t_stream.c), so approximate trimming removes the same entries. A
 * chunk is dropped when its last live entry is deleted. There is one exception, as in Redis: if trimming by ID leaves
 * only tombstones in a chunk, the next trim drops it.
 */
import type { ByteString } from '../bytes.ts';
import type { StreamVisitor } from './packed-entries.ts';
import { Ring } from './ring.ts';
import { type SizeOfFields, StreamChunk } from './stream-chunk.ts';
import { compareStreamIds, type StreamId } from './stream-id.ts';

/** The limits at which a chunk is full. They are read on every append, so they may change. */
export interface StreamLimits {
  /** The maximum number of entries, including deleted ones, or 0 for no limit. Redis defaults to 100. */
  readonly maxChunkEntries: number;
  /** The maximum size as a listpack, or 0 for the largest possible size. Redis defaults to 4096. */
  readonly maxChunkBytes: number;
}

/** Redis's default limits. */
const DEFAULT_STREAM_LIMITS: StreamLimits = { maxChunkEntries: 100, maxChunkBytes: 4096 };

export interface TrimOptions {
  /**
   * Remove whole chunks only.
   * @defaultValue false
   */
  readonly approximate?: boolean;
  /**
   * The maximum number of entries to remove. Trimming stops before a chunk that would exceed it. Defaults to 0 (no
   * limit).
   */
  readonly limit?: number;
  /**
   * Called for each entry that the trim would remove, which is kept if this returns false. The trim then works entry by
   * entry, even if it is approximate.
   */
  readonly mayRemove?: ((id: StreamId) => boolean) | undefined;
}

/** Redis's upper limit for the size of a chunk (STREAM_LISTPACK_MAX_SIZE). */
const MAX_CHUNK_BYTES = 1 << 30;

/**
 * A log of entries in order of their ids. Fast at appending, and at removing from the front.
 * @example
 * log.append(streamId(1_700_000_000_000, 0), [bytes('field'), bytes('value')]);
 * log.range(MIN_STREAM_ID, MAX_STREAM_ID, (id, fields) => { … });
 * log.trimToLength(1000, { approximate: true }); // how many were removed
 */
export class StreamLog {
  readonly #limits: StreamLimits;
  #chunks = new Ring<StreamChunk>();
  #size = 0;

  constructor(limits: StreamLimits = DEFAULT_STREAM_LIMITS) {
    this.#limits = limits;
  }

  /** Creates a log from chunks, which must be in ID order. */
  static fromChunks(chunks: readonly StreamChunk[], limits?: StreamLimits): StreamLog {
    const log = new StreamLog(limits);
    log.#chunks = Ring.from(chunks);
    for (const chunk of chunks) log.#size += chunk.liveCount;
    return log;
  }

  /** The chunks in order. Don't modify them. */
  get chunks(): Iterable<StreamChunk> {
    return this.#chunks;
  }

  /**
   * Returns the current chunks for a snapshot to read later. Frozen chunks are copy-on-write. Set a chunk's `isFrozen`
   * to false once you have read it.
   */
  freeze(): readonly StreamChunk[] {
    const chunks = this.#chunks.slice();
    for (const chunk of chunks) chunk.isFrozen = true;
    return chunks;
  }

  /** The number of entries, excluding deleted ones. */
  get size(): number {
    return this.#size;
  }

  get chunkCount(): number {
    return this.#chunks.length;
  }

  /** Chunks are only added at the end, so the same last chunk and count mean that all chunks have the same first IDs. */
  get lastChunk(): StreamChunk | undefined {
    return this.#chunks.get(this.#chunks.length - 1);
  }

  /** The first id of each chunk, in order, even if that entry is deleted. */
  *chunkIds(): IterableIterator<StreamId> {
    for (let index = 0; index < this.#chunks.length; index++)
      yield (this.#chunks.get(index) as StreamChunk).idAt(0);
  }

  /** Estimates memory usage, on and off V8's heap, from up to `samples` evenly spaced chunks. 0 measures all chunks. */
  heapBytes(samples: number, sizeOf: SizeOfFields): number {
    const count = this.#chunks.length;
    const looked = samples === 0 ? count : Math.min(count, samples);
    let sum = 0;
    for (let i = 0; i < looked; i++)
      sum += (this.#chunks.get(Math.floor((i * count) / looked)) as StreamChunk).heapBytes(sizeOf);
    return looked === 0 ? 0 : (sum * count) / looked;
  }

  /** Appends an entry (field, value, field, value …). `id` must be greater than all earlier IDs. */
  append(id: StreamId, fields: readonly ByteString[]): void {
    const last = this.lastChunk;
    if (last === undefined || this.#isFull(last, fields)) {
      last?.pack();
      this.#chunks.pushBack(new StreamChunk());
    }
    this.#writableChunk(this.#chunks.length - 1).append(id, fields);
    this.#size++;
  }

  /** Returns an entry's fields, or undefined if the entry doesn't exist. */
  get(id: StreamId): readonly ByteString[] | undefined {
    const chunk = this.#chunks.get(this.#chunkIndexOf(id));
    if (chunk === undefined) return undefined;
    const at = chunk.lowerBound(id);
    return at < chunk.length && compareStreamIds(chunk.idAt(at), id) === 0 ? chunk.fieldsAt(at) : undefined;
  }

  has(id: StreamId): boolean {
    return this.get(id) !== undefined;
  }

  /** Deletes an entry. Returns false if it didn't exist. */
  delete(id: StreamId): boolean {
    const index = this.#chunkIndexOf(id);
    const chunk = this.#chunks.get(index);
    if (chunk === undefined) return false;
    const at = chunk.lowerBound(id);
    if (at >= chunk.length || compareStreamIds(chunk.idAt(at), id) !== 0) return false;
    const own = this.#writableChunk(index);
    if (!own.remove(at)) return false;
    if (own.liveCount === 0) this.#chunks.removeAt(index);
    this.#size--;
    return true;
  }

  /** Returns the ID of the first entry, or undefined if the log is empty. */
  firstId(): StreamId | undefined {
    let found: StreamId | undefined;
    for (let index = 0; found === undefined && index < this.#chunks.length; index++) {
      const chunk = this.#chunks.get(index) as StreamChunk;
      chunk.visit(0, chunk.length, (id) => !(found = id));
    }
    return found;
  }

  /** Returns the ID of the last entry, or undefined if the log is empty. */
  lastId(): StreamId | undefined {
    let found: StreamId | undefined;
    for (let index = this.#chunks.length - 1; found === undefined && index >= 0; index--) {
      const chunk = this.#chunks.get(index) as StreamChunk;
      chunk.visitBack(0, chunk.length, (id) => !(found = id));
    }
    return found;
  }

  /** Visits the entries from `from` to `to`, inclusive, in order. Don't modify the stream during the visit. */
  range(from: StreamId, to: StreamId, visit: StreamVisitor): void {
    for (let index = Math.max(0, this.#chunkIndexOf(from)); index < this.#chunks.length; index++) {
      const chunk = this.#chunks.get(index) as StreamChunk;
      if (chunk.startsAfter(to)) return;
      const start = chunk.lowerBound(from);
      if (!chunk.visit(start, this.#upperBound(chunk, to), visit)) return;
    }
  }

  /** Like `range`, in reverse order. */
  rangeReverse(from: StreamId, to: StreamId, visit: StreamVisitor): void {
    for (let index = this.#chunkIndexOf(to); index >= 0; index--) {
      const chunk = this.#chunks.get(index) as StreamChunk;
      const start = chunk.lowerBound(from);
      if (!chunk.visitBack(start, this.#upperBound(chunk, to), visit)) return;
      if (start > 0) return;
    }
  }

  /** Removes entries from the front until `maxLength` are left, or a few more if only whole chunks may be removed. */
  trimToLength(maxLength: number, options: TrimOptions = {}): number {
    return this.#trim(options, {
      isDone: () => this.#size <= maxLength,
      coversChunk: (chunk) => this.#size - chunk.liveCount >= maxLength,
      firstKeptIndex: (chunk) => chunk.length,
    });
  }

  /**
   * Removes the entries before `minId` (only whole chunks if the trim is approximate), and returns how many it removed.
   */
  trimBefore(minId: StreamId, options: TrimOptions = {}): number {
    return this.#trim(options, {
      isDone: () => false,
      coversChunk: (chunk) => compareStreamIds(chunk.idAt(chunk.length - 1), minId) < 0,
      firstKeptIndex: (chunk) => chunk.lowerBound(minId),
    });
  }

  /** Returns a copy that shares only the field arrays, which are never modified. */
  clone(): StreamLog {
    const copy = new StreamLog(this.#limits);
    copy.#chunks = this.#chunks.clone((chunk) => chunk.clone());
    copy.#size = this.#size;
    return copy;
  }

  /** Whether an entry with these fields must begin a new chunk. */
  #isFull(chunk: StreamChunk, fields: readonly ByteString[]): boolean {
    const { maxChunkEntries, maxChunkBytes } = this.#limits;
    if (maxChunkEntries > 0 && chunk.length >= maxChunkEntries) return true;
    let added = 0;
    for (const field of fields) added += field.length;
    const isBounded = maxChunkBytes > 0 && maxChunkBytes <= MAX_CHUNK_BYTES;
    return chunk.listpackBytes + added >= (isBounded ? maxChunkBytes : MAX_CHUNK_BYTES);
  }

  /**
   * Returns the index of the only chunk that could contain `id`: the last one that starts at or before it, or -1 if
   * there is none. The last chunk is checked first, because most commands access the newest entries.
   */
  #chunkIndexOf(id: StreamId): number {
    const chunks = this.#chunks;
    const last = chunks.length - 1;
    if (last < 0 || !(chunks.get(last) as StreamChunk).startsAfter(id)) return last;
    let low = 0;
    let high = last;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((chunks.get(middle) as StreamChunk).startsAfter(id)) high = middle;
      else low = middle + 1;
    }
    return low - 1;
  }

  /** Returns the index just past the last entry whose ID is at most `to`. */
  #upperBound(chunk: StreamChunk, to: StreamId): number {
    if (compareStreamIds(chunk.idAt(chunk.length - 1), to) <= 0) return chunk.length;
    const at = chunk.lowerBound(to);
    return compareStreamIds(chunk.idAt(at), to) === 0 ? at + 1 : at;
  }

  /** Returns a chunk for writing, first replacing it with a copy if it is frozen. */
  #writableChunk(index: number): StreamChunk {
    const chunk = this.#chunks.get(index) as StreamChunk;
    if (!chunk.isFrozen) return chunk;
    const copy = chunk.clone();
    this.#chunks.set(index, copy);
    return copy;
  }

  #trim({ approximate = false, limit = 0, mayRemove }: TrimOptions, goal: TrimGoal): number {
    const before = this.#size;
    for (let index = 0; index < this.#chunks.length && !goal.isDone();) {
      const chunk = this.#chunks.get(index) as StreamChunk;
      if (limit > 0 && before - this.#size + chunk.liveCount > limit) break;
      const isWhollyPast = goal.coversChunk(chunk);
      if (isWhollyPast && mayRemove === undefined) {
        this.#chunks.popFront();
        this.#size -= chunk.liveCount;
        continue;
      }
      if (approximate && mayRemove === undefined) break;
      const isEmptied = this.#trimWithinChunk(index, goal, mayRemove);
      if (!isWhollyPast) break;
      if (isEmptied) this.#chunks.removeAt(index);
      else index++;
    }
    return before - this.#size;
  }

  /** Removes entries from the start of one chunk. Returns whether the chunk has no entries left. */
  #trimWithinChunk(index: number, goal: TrimGoal, mayRemove: TrimOptions['mayRemove']): boolean {
    const chunk = this.#writableChunk(index);
    const end = goal.firstKeptIndex(chunk);
    for (let at = 0; at < end && !goal.isDone(); at++) {
      const isKept =
        mayRemove !== undefined && (chunk.fieldsAt(at) === undefined || !mayRemove(chunk.idAt(at)));
      if (!isKept && chunk.remove(at)) this.#size--;
    }
    return chunk.liveCount === 0;
  }
}

/** The point at which a trim stops: a length or an ID. */
interface TrimGoal {
  readonly isDone: () => boolean;
  readonly coversChunk: (chunk: StreamChunk) => boolean;
  /** Returns the index of the first entry in the chunk that must stay. */
  readonly firstKeptIndex: (chunk: StreamChunk) => number;
}
