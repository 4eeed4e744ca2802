/**
 * StreamChunk: about a hundred consecutive entries of a StreamLog. They are stored as objects while the chunk grows,
 * and packed into one buffer once it is full. A deleted entry remains as a tombstone (an ID without fields) until the
 * whole chunk is deleted. `listpackBytes` is the size that the chunk would have as a Redis listpack (listpack.c, t_stream.c).
 * That size decides when a new chunk starts, so approximate trimming, which drops whole chunks, removes the same
 * entries as Redis.
 */
import { type ByteString, EMPTY } from '../bytes.ts';
import { haveSameFieldNames, PackedEntries, type StreamEntry, type StreamVisitor } from './packed-entries.ts';
import { compareStreamIds, type StreamId, type Uint64 } from './stream-id.ts';

const NO_ENTRIES: StreamEntry[] = [];

/** The contents of a chunk, as read from an RDB file or a DUMP payload. */
export interface ChunkParts {
  readonly ms: readonly Uint64[];
  readonly seq: readonly Uint64[];
  readonly fields: readonly (readonly ByteString[] | undefined)[];
  readonly masterFields: readonly ByteString[];
  readonly listpackBytes: number;
}

/**
 * A full chunk is only packed into a buffer if it has at least this many entries. With fewer, the buffer's overhead
 * exceeds the memory saved.
 */
const MIN_ENTRIES_TO_PACK = 16;

/** V8's heap overhead for a chunk, for an entry (excluding its fields), and for a packed chunk. */
const CHUNK_OVERHEAD_BYTES = 200;
const ENTRY_OVERHEAD_BYTES = 80;
const PACKED_OVERHEAD_BYTES = 600;

export type SizeOfFields = (fields: readonly ByteString[]) => number;

/** A run of consecutive stream entries. */
export class StreamChunk {
  /** The entries as objects. This array is unused once the entries have been packed into `#packed`. */
  #entries: StreamEntry[] = NO_ENTRIES;
  #packed: PackedEntries | undefined = undefined;
  /**
   * The first entry's fields (the master entry in Redis), of which only the names matter. In a listpack, later entries
   * with the same field names don't repeat them.
   */
  #masterFields: readonly ByteString[] = [];
  liveCount = 0;
  /** Whether a snapshot is reading this chunk, in which case it must not be modified. */
  isFrozen = false;
  /** The size that this chunk would have as a listpack, including its header and terminator. */
  listpackBytes = 0;

  /** Creates a chunk from an RDB file or a DUMP payload. Deleted entries have undefined `fields`. */
  static from({ ms, seq, fields, masterFields, listpackBytes }: ChunkParts): StreamChunk {
    const chunk = new StreamChunk();
    chunk.#entries = ms.map((half, at) => ({ id: { ms: half, seq: seq[at]! }, fields: fields[at] }));
    chunk.liveCount = fields.reduce((count, each) => (each === undefined ? count : count + 1), 0);
    const names = masterFields.flatMap((name) => [name, EMPTY]);
    // Share the first entry's array if possible, as `append` does.
    chunk.#masterFields = fields[0] !== undefined && haveSameFieldNames(fields[0], names) ? fields[0] : names;
    chunk.listpackBytes = listpackBytes;
    return chunk;
  }

  /** The field names of the first entry, which later entries need not repeat in a listpack. */
  get masterFields(): readonly ByteString[] {
    return this.#masterFields.filter((_, at) => at % 2 === 0);
  }

  /** The number of entries, including tombstones. */
  get length(): number {
    return this.#packed === undefined ? this.#entries.length : this.#packed.length;
  }

  get deletedCount(): number {
    return this.length - this.liveCount;
  }

  /** All entries, including tombstones. Don't modify them. */
  get entries(): readonly StreamEntry[] {
    return this.#packed === undefined ? this.#entries : this.#packed.unpack();
  }

  idAt(at: number): StreamId {
    return this.#packed === undefined ? this.#entries[at]!.id : this.#packed.idAt(at);
  }

  /** Returns the fields of an entry, or undefined if it was deleted. */
  fieldsAt(at: number): readonly ByteString[] | undefined {
    return this.#packed === undefined ? this.#entries[at]?.fields : this.#packed.fieldsAt(at);
  }

  /** Whether this chunk starts after `id`. */
  startsAfter(id: StreamId): boolean {
    return compareStreamIds(this.#packed?.firstId ?? this.#entries[0]!.id, id) > 0;
  }

  /** Adds an entry whose id is after all others. */
  append(id: StreamId, fields: readonly ByteString[]): void {
    const entry = { id, fields };
    if (this.#packed !== undefined) this.#unpack(this.#packed);
    if (this.#entries.length > 0) this.#entries.push(entry);
    else {
      // Avoid `push`, which would allocate space for 17 elements. That matters to applications with many streams, most
      // of which are short.
      this.#entries = [entry];
      this.#masterFields = fields;
      this.listpackBytes = listpackOverheadBytes(fields);
    }
    this.liveCount++;
    this.listpackBytes +=
      this.#entrySize(id, fields) +
      listpackIntegerBytes(this.liveCount) -
      listpackIntegerBytes(this.liveCount - 1);
  }

  /** Deletes an entry, leaving a tombstone. Returns false if it was already deleted. */
  remove(at: number): boolean {
    if (!this.#removeAt(at)) return false;
    const { liveCount, deletedCount } = this;
    this.liveCount--;
    this.listpackBytes +=
      listpackIntegerBytes(liveCount - 1) +
      listpackIntegerBytes(deletedCount + 1) -
      listpackIntegerBytes(liveCount) -
      listpackIntegerBytes(deletedCount);
    return true;
  }

  /** Returns the index of the first entry whose ID is greater than or equal to `id`. */
  lowerBound(id: StreamId): number {
    if (this.#packed !== undefined) return this.#packed.lowerBound(id);
    let low = 0;
    let high = this.#entries.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (compareStreamIds(this.#entries[middle]!.id, id) < 0) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  /** Visits the entries in [from, to) in order. Returns false if the visitor stopped early. */
  visit(from: number, to: number, visitor: StreamVisitor): boolean {
    if (this.#packed !== undefined) return this.#packed.visit(from, to, visitor);
    for (let at = from; at < to; at++) if (!this.#visitAt(at, visitor)) return false;
    return true;
  }

  /** Like `visit`, in reverse order. */
  visitBack(from: number, to: number, visitor: StreamVisitor): boolean {
    if (this.#packed !== undefined) return this.#packed.visitBack(from, to, visitor);
    for (let at = to - 1; at >= from; at--) if (!this.#visitAt(at, visitor)) return false;
    return true;
  }

  /**
   * Packs the entries to save memory. Call this once the chunk is full; appending still works, but unpacks it again.
   */
  pack(): void {
    if (this.#packed !== undefined || this.#entries.length < MIN_ENTRIES_TO_PACK) return;
    const names = this.#masterFields.map((word, at) => (at % 2 === 0 ? word : EMPTY));
    this.#packed = PackedEntries.of(this.#entries, names);
    if (this.#packed === undefined) return;
    this.#entries = NO_ENTRIES;
    this.#masterFields = names;
  }

  clone(): StreamChunk {
    const copy = new StreamChunk();
    copy.#entries = this.#entries.slice();
    copy.#packed = this.#packed?.clone();
    copy.#masterFields = this.#masterFields;
    copy.liveCount = this.liveCount;
    copy.listpackBytes = this.listpackBytes;
    return copy;
  }

  /** Returns the chunk's memory usage, on and off V8's heap. `sizeOf` measures one entry's fields. */
  heapBytes(sizeOf: SizeOfFields): number {
    if (this.#packed !== undefined) return PACKED_OVERHEAD_BYTES + this.#packed.byteLength;
    return this.#entries.reduce(
      (sum, { fields = [] }) => sum + ENTRY_OVERHEAD_BYTES + sizeOf(fields),
      CHUNK_OVERHEAD_BYTES,
    );
  }

  #unpack(packed: PackedEntries): void {
    this.#entries = packed.unpack();
    this.#packed = undefined;
  }

  #removeAt(at: number): boolean {
    if (this.#packed !== undefined) return this.#packed.remove(at);
    const entry = this.#entries[at]!;
    if (entry.fields === undefined) return false;
    this.#entries[at] = { id: entry.id, fields: undefined };
    return true;
  }

  #visitAt(at: number, visitor: StreamVisitor): boolean {
    const entry = this.#entries[at]!;
    return entry.fields === undefined || visitor(entry.id, entry.fields) !== false;
  }

  /**
   * Returns an entry's size in a listpack: flags, ID delta, field names (unless they match the first entry's), values
   * and item count.
   */
  #entrySize(id: StreamId, fields: readonly ByteString[]): number {
    const pairs = fields.length / 2;
    const isSame = haveSameFieldNames(fields, this.#masterFields);
    const first = this.#entries[0]!.id;
    let size =
      listpackIntegerBytes(0) +
      listpackIntegerBytes(signedDifference(id.ms, first.ms)) +
      listpackIntegerBytes(signedDifference(id.seq, first.seq));
    for (let at = 1; at < fields.length; at += 2) size += listpackStringBytes(fields[at]!);
    if (isSame) return size + listpackIntegerBytes(pairs + 3);
    for (let at = 0; at < fields.length; at += 2) size += listpackStringBytes(fields[at]!);
    return size + listpackIntegerBytes(pairs) + listpackIntegerBytes(2 * pairs + 4);
  }
}

/** Returns a listpack's overhead: header, terminator, counters and the first entry's field names. */
function listpackOverheadBytes(fields: readonly ByteString[]): number {
  let size =
    6 + 1 + listpackIntegerBytes(0) * 2 + listpackIntegerBytes(fields.length / 2) + listpackIntegerBytes(0);
  for (let at = 0; at < fields.length; at += 2) size += listpackStringBytes(fields[at]!);
  return size;
}

/** Returns the difference as a signed 64-bit integer, wrapping as in C. */
function signedDifference(to: Uint64, from: Uint64): Uint64 {
  if (typeof to === 'number' && typeof from === 'number') return to - from;
  return BigInt.asIntN(64, BigInt(to) - BigInt(from));
}

/** Returns the size of an integer in a listpack, including its trailing length field. */
export function listpackIntegerBytes(value: Uint64): number {
  if (value >= 0 && value <= 127) return 2;
  if (value >= -4096 && value <= 4095) return 3;
  if (value >= -32768 && value <= 32767) return 4;
  if (value >= -8388608 && value <= 8388607) return 5;
  return value >= -2147483648 && value <= 2147483647 ? 6 : 10;
}

/**
 * Returns the size of a string in a listpack, including its trailing length field. Numeric strings are stored as
 * integers.
 */
export function listpackStringBytes(value: ByteString): number {
  const { length } = value;
  const integer = toInt64(value);
  if (integer !== undefined) return listpackIntegerBytes(integer);
  const size = length + (length < 64 ? 1 : length < 4096 ? 2 : 5);
  if (size <= 127) return size + 1;
  if (size < 16383) return size + 2;
  if (size < 2097151) return size + 3;
  return size + (size < 268435455 ? 4 : 5);
}

/** The maximum length of an int64 in decimal. Up to SAFE_DIGITS digits always fit in a safe integer. */
const MAX_INT64_LENGTH = 20;
const ALWAYS_SAFE_DIGIT_COUNT = 15;
const INT64_PATTERN = /^(?:0|-?[1-9][0-9]{0,18})$/;

/** Parses a canonical decimal int64, or returns undefined. */
function toInt64(value: ByteString): Uint64 | undefined {
  if (value.length === 0 || value.length > MAX_INT64_LENGTH) return undefined;
  const first = value.charCodeAt(0);
  if ((first < 48 || first > 57) && first !== 45) return undefined;
  if (!INT64_PATTERN.test(value)) return undefined;
  if (value.length <= ALWAYS_SAFE_DIGIT_COUNT) return Number(value);
  const wide = BigInt(value);
  return wide === BigInt.asIntN(64, wide) ? wide : undefined;
}
