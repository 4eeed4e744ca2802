/** Reads streams, in the five formats that Redis has used since 5.0. */
import type { ByteString } from '../../../base/bytes.ts';
import { ListpackReader } from '../packed/listpack.ts';
import { RDB_TYPE } from '../rdb-format.ts';
import type { RdbReader } from '../rdb-reader.ts';
import type {
  RdbConsumer,
  RdbGroup,
  RdbProducers,
  RdbStream,
  RdbStreamId,
  RdbStreamNode,
} from './rdb-value.ts';
import { PendingEntries, STREAM_ID_BYTES } from './read-pending.ts';

type Uint64 = number | bigint;

const FLAG_DELETED = 1;
const FLAG_SAME_FIELDS = 2;
const UINT64_RANGE = 2n ** 64n;
/** The estimated heap sizes of a decoded consumer, and of a decoded entry without its strings. */
const CONSUMER_HEAP_BYTES = 500;
const DECODED_ENTRY_HEAP_BYTES = 250;
/** A decoded node is about ten times as large as a stored one, so a long stream isn't kept in that form. */
const MAX_NODES_KEPT_DECODED = 100;

/** The features that later stream formats add to the original one. */
interface StreamFormat {
  readonly hasCounters: boolean;
  readonly hasActiveTime: boolean;
  /** Whether the format stores producer IDs for idempotent XADD (Redis 8.6). */
  readonly hasProducers: boolean;
  /** Whether the format stores pending entries that a consumer has released (Redis 8.8). */
  readonly hasReleasedEntries: boolean;
}

function streamFormatOf(type: number): StreamFormat {
  return {
    hasCounters: type !== RDB_TYPE.stream,
    hasActiveTime: type >= RDB_TYPE.stream3,
    hasProducers: type >= RDB_TYPE.stream4,
    hasReleasedEntries: type >= RDB_TYPE.stream5,
  };
}

/** @throws RdbCorruptionError */
export function readStream(reader: RdbReader, type: number): RdbStream {
  const layout = streamFormatOf(type);
  const nodes: (() => RdbStreamNode)[] = [];
  for (let left = reader.readCount(2); left > 0; left--)
    nodes.push(readNode(reader, nodes.length < MAX_NODES_KEPT_DECODED));
  reader.readUint64(); // Skip the entry count, which can be derived from the nodes.
  const lastId = readId(reader);
  if (layout.hasCounters) readId(reader); // Skip the ID of the first entry, which can be derived from the nodes.
  const counters = layout.hasCounters
    ? { maxDeletedId: readId(reader), entriesAdded: reader.readUint64() }
    : undefined;
  const groups: RdbGroup[] = [];
  for (let left = reader.readCount(5); left > 0; left--) groups.push(readGroup(reader, layout));
  const producers = layout.hasProducers ? readProducers(reader) : undefined;
  return { kind: 'stream', nodes, lastId, counters, groups, producers };
}

function readId(reader: RdbReader): RdbStreamId {
  return { ms: reader.readUint64(), seq: reader.readUint64() };
}

function readRawId(reader: RdbReader): RdbStreamId {
  return { ms: reader.readStreamIdPart(), seq: reader.readStreamIdPart() };
}

/** Checks a node. Unless `isKept`, only its bytes are kept, outside the heap, and it is decoded again on demand. */
function readNode(reader: RdbReader, isKept: boolean): () => RdbStreamNode {
  if (reader.readLength() !== STREAM_ID_BYTES) throw reader.corruptionError('a stream node has no ID');
  const first = readRawId(reader);
  const content = reader.readStringAsBuffer();
  const node = decodeNode(reader, first, content);
  // A node that isn't kept counts too, because V8 may not collect it before a small heap is full.
  reader.reserveHeap?.(content.length + node.fields.length * DECODED_ENTRY_HEAP_BYTES);
  return isKept ? () => node : decodeNode.bind(undefined, reader, first, Buffer.from(content));
}

function decodeNode(reader: RdbReader, first: RdbStreamId, content: Buffer): RdbStreamNode {
  const items = new ListpackReader(content, reader.fileOffset - content.length);
  const live = Number(items.readInteger());
  const deleted = Number(items.readInteger());
  const masterFields: ByteString[] = [];
  for (let left = Number(items.readInteger()); left > 0; left--) masterFields.push(items.readString());
  items.readInteger(); // Skip the terminator that follows the field names.
  const node = { ms: [], seq: [], fields: [], masterFields, listpackBytes: content.length } as RdbStreamNode;
  while (!items.isAtEnd) readEntry(items, first, node);
  const found = node.fields.reduce((sum, fields) => sum + (fields === undefined ? 0 : 1), 0);
  // A node may contain only deleted entries: XTRIM MINID keeps it if one of those is at or above the limit.
  if (found !== live || node.fields.length !== live + deleted || node.fields.length === 0)
    throw reader.corruptionError('a stream node has the wrong entry count in its header');
  return node;
}

function readEntry(items: ListpackReader, first: RdbStreamId, node: RdbStreamNode): void {
  const flags = Number(items.readInteger());
  node.ms.push(addUint64(first.ms, items.readInteger()));
  node.seq.push(addUint64(first.seq, items.readInteger()));
  const fields: ByteString[] = [];
  if ((flags & FLAG_SAME_FIELDS) !== 0)
    for (const name of node.masterFields) fields.push(name, items.readString());
  else
    for (let left = Number(items.readInteger()); left > 0; left--)
      fields.push(items.readString(), items.readString());
  items.readInteger(); // Skip the entry's item count, which Redis uses to iterate in reverse.
  // An array that has grown by `push` has spare capacity, which the stream would keep.
  node.fields.push((flags & FLAG_DELETED) === 0 ? fields.slice() : undefined);
}

/** Adds two 64-bit integers, wrapping around on overflow. */
function addUint64(base: Uint64, step: Uint64): Uint64 {
  const sum = Number(base) + Number(step);
  if (sum >= 0 && sum <= Number.MAX_SAFE_INTEGER) return sum;
  const exact = (BigInt(base) + BigInt(step) + UINT64_RANGE) % UINT64_RANGE;
  return exact <= Number.MAX_SAFE_INTEGER ? Number(exact) : exact;
}

function readGroup(reader: RdbReader, layout: StreamFormat): RdbGroup {
  const name = reader.readString();
  const lastId = readId(reader);
  const entriesRead = layout.hasCounters ? reader.readUint64() : undefined;
  const pending = new PendingEntries(reader);
  const consumers: RdbConsumer[] = [];
  for (let left = reader.readCount(10); left > 0; left--)
    consumers.push(readConsumer(reader, layout, pending));
  const unassignedEntries = layout.hasReleasedEntries ? pending.take() : [];
  if (!pending.areAllTaken) throw reader.corruptionError('a pending entry has no consumer');
  return { name, lastId, entriesRead, consumers, unassignedEntries };
}

function readConsumer(reader: RdbReader, layout: StreamFormat, pending: PendingEntries): RdbConsumer {
  reader.reserveHeap?.(CONSUMER_HEAP_BYTES);
  const name = reader.readString();
  const seenAtMs = reader.readInt64();
  const activeAtMs = layout.hasActiveTime ? reader.readInt64() : seenAtMs;
  return { name, seenAtMs, activeAtMs: activeAtMs < 0 ? undefined : activeAtMs, pending: pending.take() };
}

function readProducers(reader: RdbReader): RdbProducers {
  const durationSeconds = reader.readLength();
  const maxSize = reader.readLength();
  if (durationSeconds === 0 || maxSize === 0)
    throw reader.corruptionError('a stream has an idempotency limit of 0');
  const messages: RdbProducers['messages'][number][] = [];
  for (let left = reader.readCount(2); left > 0; left--) {
    const producer = reader.readString();
    for (let ids = reader.readCount(3); ids > 0; ids--)
      messages.push([producer, reader.readString(), readId(reader)]);
  }
  return {
    durationSeconds,
    maxSize,
    messages,
    addedCount: reader.readUint64(),
    duplicateCount: reader.readUint64(),
  };
}
