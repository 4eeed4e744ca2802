/**
 * Writes the commands that recreate a stream, as redis-server does in an AOF rewrite. As in redis-server, deleted
 * entries survive only in the stream's counters, and pending entries that refer to them are lost.
 */
import { type ByteString, bytes } from '../../../../base/bytes.ts';
import type { StreamChunk } from '../../../../base/structs/stream-chunk.ts';
import type { SizeLimits } from '../../../keyspace/value/size-limits.ts';
import type { ConsumerGroup } from '../../../keyspace/value/stream/group.ts';
import { formatStreamId } from '../../../keyspace/value/stream/id.ts';
import type { Consumer } from '../../../keyspace/value/stream/pending-list.ts';
import type { Stream } from '../../../keyspace/value/stream/stream.ts';
import type { WriteCommand } from './variadic-command-writer.ts';

type Argv = readonly ByteString[];

export function writeStream(write: WriteCommand, key: ByteString, stream: Stream, config: SizeLimits): void {
  for (const chunk of stream.log.chunks) writeEntries(write, key, chunk);
  for (const argv of streamMetadataCommands(key, stream, config)) write(argv);
}

export function writeEntries(write: WriteCommand, key: ByteString, chunk: StreamChunk): void {
  chunk.visit(0, chunk.length, (id, fields) => write([bytes('XADD'), key, formatStreamId(id), ...fields]));
}

/** Yields the commands that restore the stream's counters and consumer groups. */
export function* streamMetadataCommands(key: ByteString, stream: Stream, config: SizeLimits): Iterable<Argv> {
  if (stream.size === 0) yield argvOf('XADD', key, 'MAXLEN', '0', '0-1', 'x', 'y');
  const counters = ['ENTRIESADDED', String(stream.entriesAdded)];
  const deleted = ['MAXDELETEDID', formatStreamId(stream.maxDeletedId)];
  yield argvOf('XSETID', key, formatStreamId(stream.lastId), ...counters, ...deleted);
  for (const group of stream.groups) yield* commandsOfGroup(key, group);
  yield* commandsOfProducers(key, stream, config);
}

/** The limits are written unless the stream would get them anyway, with our settings and with Redis's defaults. */
function* commandsOfProducers(
  key: ByteString,
  { producers, log }: Stream,
  config: SizeLimits,
): Iterable<Argv> {
  const { durationSeconds, maxSize, hasDefaultLimits } = producers;
  const isConfigured =
    durationSeconds === config['stream-idmp-duration'] && maxSize === config['stream-idmp-maxsize'];
  if (!hasDefaultLimits || !isConfigured)
    yield argvOf('XCFGSET', key, 'IDMP-DURATION', String(durationSeconds), 'IDMP-MAXSIZE', String(maxSize));
  for (const [producer, ids] of producers.sortedByName())
    for (const [name, entry] of ids)
      if (log.has(entry)) yield argvOf('XIDMPRECORD', key, producer, name, formatStreamId(entry));
}

function* commandsOfGroup(key: ByteString, group: ConsumerGroup): Iterable<Argv> {
  const read = String(group.entriesRead ?? -1);
  yield argvOf('XGROUP', 'CREATE', key, group.name, formatStreamId(group.lastId), 'ENTRIESREAD', read);
  for (const consumer of group.consumers)
    if (consumer.pending.size === 0) yield argvOf('XGROUP', 'CREATECONSUMER', key, group.name, consumer.name);
    else yield* commandsOfPendingEntries(key, group, consumer);
  for (const nack of group.unassignedEntries) {
    const options = ['RETRYCOUNT', String(nack.deliveryCount), 'FORCE'];
    yield argvOf('XNACK', key, group.name, 'FAIL', 'IDS', '1', formatStreamId(nack), ...options);
  }
}

function* commandsOfPendingEntries(
  key: ByteString,
  group: ConsumerGroup,
  consumer: Consumer,
): Iterable<Argv> {
  for (const nack of consumer.pending) {
    const delivery = ['TIME', String(nack.deliveredAtMs), 'RETRYCOUNT', String(nack.deliveryCount)];
    const id = formatStreamId(nack);
    yield argvOf('XCLAIM', key, group.name, consumer.name, '0', id, ...delivery, 'JUSTID', 'FORCE');
  }
}

function argvOf(...args: readonly string[]): Argv {
  return args.map(bytes);
}
