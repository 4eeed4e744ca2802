/**
 * Stream: the value of a stream key. It contains the entries, the consumer groups, and counters that also account for
 * deleted entries. The rules for IDs, deleted entries and lag follow t_stream.c in Redis 7.0.
 */

import type { ByteString } from '../../../../base/bytes.ts';
import type { StreamChunk } from '../../../../base/structs/stream-chunk.ts';
import {
  canonicalUint64,
  compareStreamIds,
  MIN_STREAM_ID,
  type StreamId,
  type Uint64,
} from '../../../../base/structs/stream-id.ts';
import { type StreamLimits, StreamLog } from '../../../../base/structs/stream-log.ts';
import type { Differences } from '../../../compat/difference.ts';
import type { SizeLimits } from '../size-limits.ts';
import { type DatabaseContext, expectClass, type MeasureOptions, type ObjectValue } from '../value.ts';
import { sampledStringBytes } from '../value-size.ts';
import type { ConsumerGroup } from './group.ts';
import { IdempotentProducers } from './idempotent-producers.ts';
import { countRadixNodes } from './radix.ts';
import { SortedNameList } from './sorted-name-list.ts';

/** The limits of a chunk, read from the configuration at each append. */
class ConfiguredLimits implements StreamLimits {
  readonly #config: SizeLimits;

  constructor(config: SizeLimits) {
    this.#config = config;
  }

  get maxChunkEntries(): number {
    return this.#config['stream-node-max-entries'];
  }

  get maxChunkBytes(): number {
    return this.#config['stream-node-max-bytes'];
  }
}

/** The version differences that affect how a group's lag is computed. */
type LagVersionDifferences = Pick<Differences, 'countsReadFromLast' | 'knowsLagOfRest'>;

export class Stream implements ObjectValue {
  readonly type = 'stream';
  readonly log: StreamLog;
  /** The highest ID ever added. New entries must have a higher one. */
  lastId: StreamId = MIN_STREAM_ID;
  /** The highest ID deleted by XDEL. */
  maxDeletedId: StreamId = MIN_STREAM_ID;
  /** How many entries were ever added. */
  entriesAdded: Uint64 = 0;
  /** The idempotency IDs of `XADD IDMP`. */
  readonly producers: IdempotentProducers;
  /** The consumer groups. Undefined until the first one is created. */
  #groups: SortedNameList<ConsumerGroup> | undefined;
  /** The last result of `countRadixNodes`, and the chunks that it is valid for. */
  #radixTree:
    | { readonly lastChunk: unknown; readonly chunkCount: number; readonly nodeCount: number }
    | undefined;

  constructor(log: StreamLog, producers = new IdempotentProducers()) {
    this.log = log;
    this.producers = producers;
  }

  /**
   * Creates a stream that uses the configured chunk limits, optionally from the chunks of an RDB file or DUMP payload.
   */
  static withConfig(config: SizeLimits, chunks: readonly StreamChunk[] = []): Stream {
    const producers = new IdempotentProducers(config['stream-idmp-duration'], config['stream-idmp-maxsize']);
    return new Stream(StreamLog.fromChunks(chunks, new ConfiguredLimits(config)), producers);
  }

  get size(): number {
    return this.log.size;
  }

  /** The number of nodes in Redis's radix tree. It is cached, because monitoring polls XINFO STREAM. */
  get radixNodeCount(): number {
    const { lastChunk, chunkCount } = this.log;
    if (this.#radixTree?.chunkCount !== chunkCount || this.#radixTree.lastChunk !== lastChunk)
      this.#radixTree = { lastChunk, chunkCount, nodeCount: countRadixNodes(this.log.chunkIds()) };
    return this.#radixTree.nodeCount;
  }

  get groupCount(): number {
    return this.#groups?.size ?? 0;
  }

  /** The consumer groups, sorted bytewise by name. */
  get groups(): Iterable<ConsumerGroup> {
    return this.#groups ?? [];
  }

  group(name: ByteString): ConsumerGroup | undefined {
    return this.#groups?.get(name);
  }

  /** Adds a group. The name must not be in use. */
  addGroup(group: ConsumerGroup): void {
    this.#groups ??= new SortedNameList();
    this.#groups.add(group);
  }

  removeGroup(name: ByteString): boolean {
    return this.#groups?.remove(name) !== undefined;
  }

  /** Appends an entry whose id is after `lastId`. */
  append(id: StreamId, fields: readonly ByteString[]): void {
    this.log.append(id, fields);
    this.lastId = id;
    this.entriesAdded = addUint64(this.entriesAdded, 1);
  }

  /** Deletes an entry and updates `maxDeletedId`. Returns false if the entry doesn't exist. */
  delete(id: StreamId): boolean {
    if (!this.log.delete(id)) return false;
    if (compareStreamIds(id, this.maxDeletedId) > 0) this.maxDeletedId = id;
    return true;
  }

  /** Whether a group has yet to read an entry, or to acknowledge it. */
  isReferenced(id: StreamId): boolean {
    for (const group of this.groups)
      if (compareStreamIds(group.lastId, id) < 0 || group.pending.get(id) !== undefined) return true;
    return false;
  }

  /** Returns the ID of the first entry, or `0-0` if the stream is empty. */
  firstId(): StreamId {
    return this.log.firstId() ?? MIN_STREAM_ID;
  }

  /** Advances a group past an entry that it has read. `id` must be greater than the group's last delivered ID. */
  advanceGroup(group: ConsumerGroup, id: StreamId, rule: LagVersionDifferences): void {
    const isCounted = rule.countsReadFromLast
      ? compareStreamIds(group.lastId, this.firstId()) >= 0 && !this.#hasDeletionFrom(group.lastId)
      : !this.#hasInteriorDeletionFrom(id);
    if (group.entriesRead !== undefined && isCounted) group.entriesRead = addUint64(group.entriesRead, 1);
    else if (this.entriesAdded !== 0) group.entriesRead = this.#versionedEntriesAddedUpTo(rule, id);
    group.lastId = id;
  }

  /** Returns the number of entries that a group has yet to read, or undefined if deletions make that unknown. */
  lagOf(group: ConsumerGroup, rule: LagVersionDifferences): Uint64 | undefined {
    const { lastId, entriesRead } = group;
    if (this.entriesAdded === 0) return 0;
    if (rule.knowsLagOfRest && (this.size === 0 || this.#precedesAllEntries(lastId))) return this.size;
    const hasGap = rule.countsReadFromLast
      ? this.#hasDeletionFrom(lastId)
      : this.#hasInteriorDeletionFrom(lastId);
    const read =
      entriesRead !== undefined && !hasGap ? entriesRead : this.#versionedEntriesAddedUpTo(rule, lastId);
    return read === undefined ? undefined : subtractUint64(this.entriesAdded, read);
  }

  /** Whether all remaining entries come after both `id` and the highest deleted ID. */
  #precedesAllEntries(id: StreamId): boolean {
    const first = this.firstId();
    return compareStreamIds(id, first) < 0 && compareStreamIds(this.maxDeletedId, first) < 0;
  }

  /**
   * Like `entriesAddedUpTo`, but follows the imitated version. Newer versions return undefined (unknown) for any ID lower
   * than the highest deleted ID, even if the deleted entry was at the start of the stream.
   */
  #versionedEntriesAddedUpTo(
    { countsReadFromLast }: LagVersionDifferences,
    id: StreamId,
  ): Uint64 | undefined {
    const isBeforeGap = this.size > 0 && !isZeroId(id) && compareStreamIds(id, this.maxDeletedId) < 0;
    return countsReadFromLast && isBeforeGap ? undefined : this.entriesAddedUpTo(id);
  }

  encoding(): string {
    return 'stream';
  }

  heapBytes({ maxSamples }: MeasureOptions): number {
    let bytes = 780 + this.log.heapBytes(maxSamples, fieldsHeapBytes);
    bytes += 250 * this.producers.producerCount + 130 * this.producers.idCount;
    for (const group of this.groups) bytes += 700 + 500 * group.consumers.size + 120 * group.pending.size;
    return bytes;
  }

  clone(): Stream {
    const copy = new Stream(this.log.clone(), this.producers.clone());
    copy.lastId = this.lastId;
    copy.maxDeletedId = this.maxDeletedId;
    copy.entriesAdded = this.entriesAdded;
    for (const group of this.groups) copy.addGroup(group.clone());
    return copy;
  }

  /** Whether an entry with an ID of at least `id` has been deleted. */
  #hasDeletionFrom(id: StreamId): boolean {
    return this.size > 0 && !isZeroId(this.maxDeletedId) && compareStreamIds(id, this.maxDeletedId) <= 0;
  }

  /** Whether an entry at or after `id` may have been deleted, ignoring deletions before the first remaining entry. */
  #hasInteriorDeletionFrom(id: StreamId): boolean {
    if (this.size === 0 || isZeroId(this.maxDeletedId)) return false;
    if (compareStreamIds(id, this.maxDeletedId) > 0) return false;
    return compareStreamIds(this.firstId(), this.maxDeletedId) <= 0;
  }

  /** Returns the number of entries ever added up to `id`, or undefined if deletions make that unknown. */
  entriesAddedUpTo(id: StreamId): Uint64 | undefined {
    if (this.entriesAdded === 0) return 0;
    const toLast = compareStreamIds(id, this.lastId);
    if (this.size === 0 && toLast <= 0) return this.entriesAdded;
    if (toLast === 0) return this.entriesAdded;
    if (toLast > 0) return undefined;
    const first = this.firstId();
    if (!isZeroId(this.maxDeletedId) && compareStreamIds(this.maxDeletedId, first) >= 0) return undefined;
    const toFirst = compareStreamIds(id, first);
    if (toFirst > 0) return undefined;
    return subtractUint64(this.entriesAdded, toFirst < 0 ? this.size : this.size - 1);
  }
}

/** Looks up a stream for reading. @throws ErrorReply WRONGTYPE if the key holds another type */
export function lookUpStreamForRead(keys: DatabaseContext, key: ByteString): Stream | undefined {
  return expectClass(keys.db.lookUpForRead(key), Stream);
}

/** Looks up a stream for writing. @throws ErrorReply WRONGTYPE if the key holds another type */
export function lookUpStreamForWrite(keys: DatabaseContext, key: ByteString): Stream | undefined {
  return expectClass(keys.db.lookUpForWrite(key), Stream);
}

/** Returns the heap size of an entry's fields: the array plus its strings. */
function fieldsHeapBytes(fields: readonly ByteString[]): number {
  return 48 + 8 * fields.length + sampledStringBytes(fields.length, (index) => fields[index]!, 0);
}

function isZeroId(id: StreamId): boolean {
  return id.ms === 0 && id.seq === 0;
}

/** Adds to a 64-bit counter. */
export function addUint64(value: Uint64, step: number): Uint64 {
  if (typeof value === 'number' && value < Number.MAX_SAFE_INTEGER - step) return value + step;
  return canonicalUint64(BigInt(value) + BigInt(step));
}

function subtractUint64(value: Uint64, other: Uint64): Uint64 {
  if (typeof value === 'number' && typeof other === 'number') return value - other;
  const difference = BigInt(value) - BigInt(other);
  return difference < 0 ? difference : canonicalUint64(difference);
}
