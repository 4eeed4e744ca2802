/** Builds a stream from its parsed RDB form. */

import { StreamChunk } from '../../../base/structs/stream-chunk.ts';
import { compareStreamIds, MIN_STREAM_ID, type StreamId } from '../../../base/structs/stream-id.ts';
import type { Config } from '../../core/parameter/config.ts';
import { ConsumerGroup } from '../../keyspace/value/stream/group.ts';
import { Stream } from '../../keyspace/value/stream/stream.ts';
import type { RdbGroup, RdbProducers, RdbStream } from '../../rdb/value/rdb-value.ts';
import type { ValueResult } from './value-result.ts';

/** redis-server's value for a consumer group whose `entries-read` is unknown. */
const UNKNOWN_ENTRIES_READ = 2n ** 64n - 1n;
/** Estimated heap sizes. That of a chunk excludes its entries. */
const CHUNK_HEAP_BYTES = 500;
const PENDING_ENTRY_HEAP_BYTES = 150;

export function streamFromRdb(
  rdb: RdbStream,
  config: Config,
  reserveHeap?: (bytes: number) => void,
): ValueResult {
  const chunks = rdb.nodes.map((decode, index) => {
    const chunk = StreamChunk.from(decode());
    reserveHeap?.(CHUNK_HEAP_BYTES + chunk.listpackBytes);
    if (index < rdb.nodes.length - 1) chunk.pack();
    return chunk;
  });
  if (!isAscending(chunks)) return { problem: 'the entries of a stream are not in order' };
  const stream = Stream.withConfig(config, chunks);
  stream.lastId = reuseId(rdb.lastId, chunks.at(-1)?.entries.at(-1)?.id);
  stream.maxDeletedId = reuseId(rdb.counters?.maxDeletedId ?? MIN_STREAM_ID, MIN_STREAM_ID);
  stream.entriesAdded = rdb.counters?.entriesAdded ?? stream.size;
  for (const group of rdb.groups) {
    if (stream.group(group.name) !== undefined) return { problem: 'a stream has a group twice' };
    const built = groupFromRdb(group, stream, reserveHeap);
    if (built === undefined) return { problem: 'a group has a consumer twice' };
    stream.addGroup(built);
  }
  if (rdb.producers !== undefined) restoreProducers(stream, rdb.producers);
  return { value: stream };
}

/** Shares equal IDs as XADD does, so that a loaded stream takes no more memory than the original. */
function reuseId(id: StreamId, known: StreamId | undefined): StreamId {
  return known !== undefined && compareStreamIds(id, known) === 0 ? known : id;
}

function restoreProducers({ producers }: Stream, { messages, ...settings }: RdbProducers): void {
  Object.assign(producers, settings);
  for (const [producer, name, entry] of messages) producers.recordMessage(producer, name, entry);
}

function isAscending(chunks: readonly StreamChunk[]): boolean {
  let before: StreamId | undefined;
  for (const chunk of chunks)
    for (const { id } of chunk.entries) {
      if (before !== undefined && compareStreamIds(before, id) >= 0) return false;
      before = id;
    }
  return true;
}

function groupFromRdb(
  { name, lastId, entriesRead, consumers, unassignedEntries }: RdbGroup,
  stream: Stream,
  reserveHeap: ((bytes: number) => void) | undefined,
): ConsumerGroup | undefined {
  const read = entriesRead === undefined ? stream.entriesAddedUpTo(lastId) : entriesRead;
  const group = new ConsumerGroup(name, lastId, read === UNKNOWN_ENTRIES_READ ? undefined : read);
  for (const { name: consumerName, seenAtMs, activeAtMs, pending } of consumers) {
    if (group.consumers.get(consumerName) !== undefined) return undefined;
    const consumer = group.addConsumer(consumerName, seenAtMs);
    consumer.activeAtMs = activeAtMs;
    for (const { id, deliveredAtMs, deliveryCount } of pending) {
      reserveHeap?.(PENDING_ENTRY_HEAP_BYTES);
      group.addPending(id, consumer, deliveredAtMs, deliveryCount);
    }
  }
  for (const { id, deliveryCount } of unassignedEntries) {
    reserveHeap?.(PENDING_ENTRY_HEAP_BYTES);
    group.unassignEntry(id).deliveryCount = deliveryCount;
  }
  return group;
}
