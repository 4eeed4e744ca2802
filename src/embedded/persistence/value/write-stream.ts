/**
 * Writes a stream node by node. Deleted entries are written as empty tombstones, so that the loaded nodes are as full
 * as before and approximate trimming gives the same results.
 */

import { EMPTY } from '../../../base/bytes.ts';
import { canonicalInt } from '../../../base/structs/int-set.ts';
import type { StreamEntry } from '../../../base/structs/packed-entries.ts';
import type { StreamChunk } from '../../../base/structs/stream-chunk.ts';
import type { StreamId, Uint64 } from '../../../base/structs/stream-id.ts';
import type { ConsumerGroup } from '../../keyspace/value/stream/group.ts';
import type { Stream } from '../../keyspace/value/stream/stream.ts';
import type { ListpackWriter } from '../../rdb/packed/listpack-writer.ts';
import { RDB_TYPE } from '../../rdb/rdb-format.ts';
import type { RdbDialect } from '../../rdb/rdb-version.ts';
import type { RdbWriter } from '../../rdb/rdb-writer.ts';

const DELETED_FLAG = 1;
const SAME_FIELDS_FLAG = 2;
const ID_BYTES = 16;
/** The value for a consumer group whose `entries-read` is unknown. */
const UNKNOWN_ENTRIES_READ = 2n ** 64n - 1n;
/** The value written as a consumer's `active-time` if the consumer hasn't received any entry yet. */
const NEVER_ACTIVE_TIMESTAMP = -1;

/** A stream with the RDB type to write it as. */
export interface StreamWithRdbType {
  readonly stream: Stream;
  readonly type: RdbDialect['streamType'];
}

/**
 * Chooses a stream's RDB type. Released entries and idempotency state only fit into the type of Redis 8.8, so a stream
 * that has them uses that type in every dialect. An older server then refuses the data instead of losing part of it.
 */
export function withRdbType(stream: Stream, dialect: RdbDialect): StreamWithRdbType {
  const { producers, groups } = stream;
  const needsNewest =
    producers.producerCount > 0 ||
    !producers.hasDefaultLimits ||
    [...groups].some(({ unassignedEntries }) => unassignedEntries.size > 0);
  return { stream, type: needsNewest ? RDB_TYPE.stream5 : dialect.streamType };
}

export function writeStream(to: RdbWriter, listpack: ListpackWriter, typed: StreamWithRdbType): void {
  const { log } = typed.stream;
  to.writeLength(log.chunkCount);
  for (const chunk of log.chunks) writeChunk(to, listpack, chunk);
  writeStreamMetadata(to, typed);
}

/** Writes one node: the ID of its first entry, then the entries as a listpack. */
export function writeChunk(to: RdbWriter, listpack: ListpackWriter, chunk: StreamChunk): void {
  const first = chunk.idAt(0);
  to.writeLength(ID_BYTES);
  writeId(to, first);
  listpack.reset();
  listpack.writeInteger(chunk.liveCount);
  listpack.writeInteger(chunk.deletedCount);
  const { masterFields } = chunk;
  listpack.writeInteger(masterFields.length);
  for (const name of masterFields) listpack.writeString(name);
  listpack.writeInteger(0);
  for (const entry of chunk.entries) writeEntry(listpack, entry, first, masterFields);
  to.writeBufferAsString(listpack.end());
}

function writeEntry(
  listpack: ListpackWriter,
  { id: { ms, seq }, fields }: StreamEntry,
  first: StreamId,
  names: StreamChunk['masterFields'],
): void {
  const isSame = fields === undefined || hasSameFieldNames(fields, names);
  listpack.writeInteger((fields === undefined ? DELETED_FLAG : 0) | (isSame ? SAME_FIELDS_FLAG : 0));
  listpack.writeInteger(signedDifference(ms, first.ms));
  listpack.writeInteger(signedDifference(seq, first.seq));
  if (fields === undefined) for (let i = 0; i < names.length; i++) listpack.writeString(EMPTY);
  else if (isSame) for (let i = 1; i < fields.length; i += 2) listpack.writeString(fields[i]!);
  else {
    listpack.writeInteger(fields.length / 2);
    for (const word of fields) listpack.writeString(word);
  }
  listpack.writeInteger(isSame ? names.length + 3 : fields.length + 4);
}

function hasSameFieldNames(fields: readonly string[], names: readonly string[]): boolean {
  return fields.length === names.length * 2 && names.every((name, at) => fields[at * 2] === name);
}

/** Returns the signed 64-bit difference between two parts of stream IDs. */
function signedDifference(to: Uint64, from: Uint64): Uint64 {
  if (typeof to === 'number' && typeof from === 'number') return to - from;
  return canonicalInt(BigInt.asIntN(64, BigInt(to) - BigInt(from)));
}

/** Writes the counters and consumer groups, which follow the nodes. */
export function writeStreamMetadata(to: RdbWriter, { stream, type }: StreamWithRdbType): void {
  to.writeLength(stream.size);
  writeRawId(to, stream.lastId);
  writeRawId(to, stream.firstId());
  writeRawId(to, stream.maxDeletedId);
  to.writeUint64(stream.entriesAdded);
  to.writeLength(stream.groupCount);
  for (const group of stream.groups) writeGroup(to, group, type);
  if (type === RDB_TYPE.stream5) writeProducers(to, stream);
}

function writeProducers(to: RdbWriter, { producers }: Stream): void {
  to.writeLength(producers.durationSeconds);
  to.writeLength(producers.maxSize);
  to.writeLength(producers.producerCount);
  for (const [producer, ids] of producers.sortedByName()) {
    to.writeString(producer);
    to.writeLength(ids.size);
    for (const [name, entry] of ids) {
      to.writeString(name);
      writeRawId(to, entry);
    }
  }
  to.writeUint64(producers.addedCount);
  to.writeUint64(producers.duplicateCount);
}

function writeGroup(to: RdbWriter, group: ConsumerGroup, type: StreamWithRdbType['type']): void {
  to.writeString(group.name);
  writeRawId(to, group.lastId);
  to.writeUint64(group.entriesRead ?? UNKNOWN_ENTRIES_READ);
  to.writeLength(group.pending.size);
  for (const nack of group.pending) {
    writeId(to, nack);
    to.writeInt64(nack.deliveredAtMs);
    to.writeUint64(nack.deliveryCount);
  }
  to.writeLength(group.consumers.size);
  for (const consumer of group.consumers) {
    to.writeString(consumer.name);
    to.writeInt64(consumer.seenAtMs);
    if (type >= RDB_TYPE.stream3) to.writeInt64(consumer.activeAtMs ?? NEVER_ACTIVE_TIMESTAMP);
    to.writeLength(consumer.pending.size);
    for (const nack of consumer.pending) writeId(to, nack);
  }
  if (type !== RDB_TYPE.stream5) return;
  to.writeLength(group.unassignedEntries.size);
  for (const nack of group.unassignedEntries) writeId(to, nack);
}

function writeId(to: RdbWriter, { ms, seq }: StreamId): void {
  to.writeStreamIdPart(ms);
  to.writeStreamIdPart(seq);
}

function writeRawId(to: RdbWriter, { ms, seq }: StreamId): void {
  to.writeUint64(ms);
  to.writeUint64(seq);
}
