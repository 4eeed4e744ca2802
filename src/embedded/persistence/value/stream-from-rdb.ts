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

export function streamFromRdb(rdb: RdbStream, config: Config): ValueResult {
  const chunks = rdb.nodes.map((decode, index) => {
    const chunk = StreamChunk.from(decode());
    if (index < rdb.nodes.length - 1) chunk.pack();
    return chunk;
  });
  if (!isAscending(chunks)) return { problem: 'the entries of a stream are not in order' };
  const stream = Stream.withConfig(config, chunks);
  stream.lastId = rdb.lastId;
  stream.maxDeletedId = rdb.counters?.maxDeletedId ?? MIN_STREAM_ID;
  stream.entriesAdded = rdb.counters?.entriesAdded ?? stream.size;
  for (const group of rdb.groups) {
    if (stream.group(group.name) !== undefined) return { problem: 'a stream has a group twice' };
    const built = groupFromRdb(group, stream);
    if (built === undefined) return { problem: 'a group has a consumer twice' };
    stream.addGroup(built);
  }
  if (rdb.producers !== undefined) restoreProducers(stream, rdb.producers);
  return { value: stream };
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
): ConsumerGroup | undefined {
  const read = entriesRead === undefined ? stream.entriesAddedUpTo(lastId) : entriesRead;
  const group = new ConsumerGroup(name, lastId, read === UNKNOWN_ENTRIES_READ ? undefined : read);
  for (const { name: consumerName, seenAtMs, activeAtMs, pending } of consumers) {
    if (group.consumers.get(consumerName) !== undefined) return undefined;
    const consumer = group.addConsumer(consumerName, seenAtMs);
    consumer.activeAtMs = activeAtMs;
    for (const { id, deliveredAtMs, deliveryCount } of pending)
      group.addPending(id, consumer, deliveredAtMs, deliveryCount);
  }
  for (const { id, deliveryCount } of unassignedEntries)
    group.unassignEntry(id).deliveryCount = deliveryCount;
  return group;
}
