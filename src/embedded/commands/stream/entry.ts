/** Builds replies from stream entries. Each entry is an ID and a flat array of fields and values. */

import type { ByteString } from '../../../base/bytes.ts';
import { allocationMeter, ESTIMATED_BYTES } from '../../../base/memory/allocation-meter.ts';
import { MapReply, type Reply } from '../../../base/reply.ts';
import type { StreamId } from '../../../base/structs/stream-id.ts';
import type { StreamLog } from '../../../base/structs/stream-log.ts';
import { formatStreamId } from '../../keyspace/value/stream/id.ts';

/** A range of entries; both ends are included. */
export interface EntryRange {
  readonly from: StreamId;
  readonly to: StreamId;
  /** The maximum number of entries; 0 means no limit. */
  readonly count: number;
}

/** Builds the reply for one entry. */
export function entryReply(id: StreamId, fields: readonly ByteString[]): Reply {
  return [formatStreamId(id), fields];
}

/** Estimates the heap size of an entry's reply. It is many times the size of the packed entry. */
export function estimateEntryReplyBytes(fields: readonly ByteString[]): number {
  let size = ESTIMATED_BYTES.pushed + 2 * ESTIMATED_BYTES.tuple + ESTIMATED_BYTES.object;
  for (const arg of fields) size += ESTIMATED_BYTES.object + arg.length;
  return size;
}

/** Returns the entries in a range, in ascending order. */
export function entriesReply(log: StreamLog, { from, to, count }: EntryRange): readonly Reply[] {
  const entries: Reply[] = [];
  log.range(from, to, (id, fields) => {
    allocationMeter.reserveOrThrow(estimateEntryReplyBytes(fields));
    entries.push(entryReply(id, fields));
    return entries.length !== count;
  });
  return entries;
}

/** Returns the entries in a range, in descending order. */
export function entriesReverseReply(log: StreamLog, { from, to, count }: EntryRange): readonly Reply[] {
  const entries: Reply[] = [];
  log.rangeReverse(from, to, (id, fields) => {
    allocationMeter.reserveOrThrow(estimateEntryReplyBytes(fields));
    entries.push(entryReply(id, fields));
    return entries.length !== count;
  });
  return entries;
}

/** Builds the XREAD reply from alternating keys and entries: a map in RESP3, an array of pairs in RESP2. */
export function perStreamReply(flat: readonly Reply[], resp: 2 | 3): Reply {
  if (resp === 3) return new MapReply(flat);
  const pairs: Reply[] = [];
  for (let i = 0; i < flat.length; i += 2) pairs.push([flat[i] as Reply, flat[i + 1] as Reply]);
  return pairs;
}
