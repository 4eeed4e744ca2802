/**
 * XREADGROUP: reads entries that are new to the group, or re-reads the consumer's pending entries. With CLAIM, it first
 * takes over pending entries that have been idle long enough.
 */

import type { ByteString } from '../../../../base/bytes.ts';
import { allocationMeter, ESTIMATED_BYTES } from '../../../../base/memory/allocation-meter.ts';
import { ErrorReply, NULL_ARRAY, type Reply } from '../../../../base/reply.ts';
import {
  compareStreamIds,
  MAX_STREAM_ID,
  nextStreamId,
  type StreamId,
} from '../../../../base/structs/stream-id.ts';
import { keysAfterKeyword } from '../../../core/command/key-spec.ts';
import { Block } from '../../../core/command/outcome.ts';
import type { Context } from '../../../core/run/context.ts';
import { command } from '../../../core/run/handler.ts';
import type { Database } from '../../../keyspace/database.ts';
import { formatStreamId } from '../../../keyspace/value/stream/id.ts';
import { Consumer, type Nack } from '../../../keyspace/value/stream/pending-list.ts';
import { lookUpStreamForRead, Stream } from '../../../keyspace/value/stream/stream.ts';
import { entryReply, estimateEntryReplyBytes, perStreamReply } from '../entry.ts';
import { idArg } from '../id.ts';
import { parseReadRequest, type ReadRequest } from '../request.ts';
import { createConsumer, type GroupLookup, propagateClaim, propagateLastId, requireGroup } from './lookup.ts';

const DOLLAR_ID_NOT_ALLOWED = new ErrorReply(
  'ERR The $ ID is meaningless in the context of XREADGROUP: you want to read the history of this consumer by specifying a proper ID, or use the > ID to get new messages. The $ ID would just return an empty result set.',
);
const PLUS_ID_NOT_ALLOWED = new ErrorReply(DOLLAR_ID_NOT_ALLOWED.text.replaceAll('$', '+'));
const STREAM_GONE = new ErrorReply('UNBLOCKED the stream key no longer exists');
const GROUP_GONE = new ErrorReply('NOGROUP the consumer group this client was blocked on no longer exists');

/** The minimum time between two checks by a blocked CLAIM whose groups have no pending entries. */
const NO_PENDING_RETRY_MS = 1000;
/** Up to this many entries are delivered without measuring them first. */
const MAX_ENTRIES_WITHOUT_HEAP_CHECK = 1000;

/** One of the streams named in an XREADGROUP request, with its consumer group and the ID to read after. */
interface StreamSource extends GroupLookup {
  readonly request: ReadRequest;
  /** The ID to read after. The special ID `>`, which asks for new entries, is stored as MAX_STREAM_ID. */
  readonly afterId: StreamId;
}

export const xreadgroup = command(
  {
    name: 'xreadgroup',
    summary: 'Reads from streams as a member of a consumer group, optionally blocking for new entries.',
    since: '5.0.0',
    group: 'stream',
    complexity: 'O(n) for each stream, where n is the number of entries returned',
    arity: -7,
    flags: 'write blocking movablekeys',
    acl: 'write stream slow blocking',
    keys: [keysAfterKeyword('STREAMS', 4, { lastKey: -1, step: 1, limit: 2 }, 'RO ACCESS')],
    syntax:
      'GROUP group_consumer(group consumer) [COUNT count] [BLOCK milliseconds] [CLAIM min-idle-time<integer> +8.4.0] [NOACK] STREAMS streams(key ... id ...)',
    reply: 'other?',
  },
  (ctx, argv) => {
    const request = parseReadRequest(ctx, 'xreadgroup', argv);
    const sources: StreamSource[] = [];
    for (let i = 0; i < request.keys.length; i++) sources.push(resolveSource(ctx, request, i));
    checkHeapSpace(sources);
    ctx.propagateAs();
    const flat: Reply[] = [];
    for (const source of sources) {
      const entries = readStreamSource(ctx, source);
      if (entries !== undefined) flat.push(source.key, entries);
      // As in Redis, reading a consumer's history turns CLAIM off for the streams that follow.
      if (!wantsNewEntries(source)) request.minIdleMs = undefined;
    }
    if (flat.length > 0) return perStreamReply(flat, ctx.resp);
    if (request.timeoutMs === undefined) return NULL_ARRAY;
    const block = new Block(request.keys, request.timeoutMs, NULL_ARRAY, (key) =>
      serveBlocked(ctx, request, key),
    );
    const { db, world } = ctx;
    if (request.minIdleMs !== undefined) block.retryInMs = () => msUntilClaimable(db, request, world.nowMs());
    return block;
  },
);

function resolveSource(ctx: Context, request: ReadRequest, at: number): StreamSource {
  const key = request.keys[at]!;
  const id = request.ids[at]!;
  const stream = lookUpStreamForRead(ctx, key);
  const found = requireGroup(stream, { key, name: request.group, more: ' in XREADGROUP with GROUP option' });
  if (id === '$') throw DOLLAR_ID_NOT_ALLOWED;
  if (id === '+' && ctx.compat.readsLastEntry) throw PLUS_ID_NOT_ALLOWED;
  const afterId = id === '>' ? MAX_STREAM_ID : idArg(id);
  return { request, key, stream: found.stream, group: found.group, afterId };
}

function wantsNewEntries({ afterId }: StreamSource): boolean {
  return compareStreamIds(afterId, MAX_STREAM_ID) === 0;
}

function hasNewEntries({ stream, group }: GroupLookup): boolean {
  const top = stream.log.lastId();
  return top !== undefined && compareStreamIds(top, group.lastId) > 0;
}

/**
 * Checks that the new entries fit into the heap, before any of them is delivered. Otherwise the group would move past
 * entries that the client never receives.
 */
function checkHeapSpace(sources: readonly StreamSource[]): void {
  let size = 0;
  for (const { stream, group, request } of sources.filter(wantsNewEntries)) {
    if (Math.min(request.count || stream.size, stream.size) <= MAX_ENTRIES_WITHOUT_HEAP_CHECK) continue;
    let count = 0;
    stream.log.range(nextStreamId(group.lastId) ?? MAX_STREAM_ID, MAX_STREAM_ID, (_id, fields) => {
      const replyBytes = estimateEntryReplyBytes(fields);
      // Decoding creates garbage too, which V8 may put straight into the old generation.
      allocationMeter.reserveOrThrow(replyBytes);
      size += replyBytes + (request.noAck ? 0 : ESTIMATED_BYTES.member + ESTIMATED_BYTES.effect);
      return ++count !== request.count;
    });
  }
  allocationMeter.reserveOrThrow(size);
}

/** Reads one stream. Returns undefined if new entries are wanted, but there are none to deliver or claim. */
function readStreamSource(ctx: Context, source: StreamSource): Reply | undefined {
  const claimable = wantsNewEntries(source) ? findClaimable(source, ctx.nowMs()) : [];
  if (!wantsNewEntries(source) || claimable.length > 0 || hasNewEntries(source))
    return deliverAndReply(ctx, source, claimable);
  if (ctx.compat.createsConsumersFirst) withConsumer(ctx, source, () => []);
  return undefined;
}

function deliverAndReply(ctx: Context, source: StreamSource, claimable: readonly Nack[]): Reply {
  if (wantsNewEntries(source) || !ctx.compat.propagatesIdleConsumers) ctx.dirty++;
  return withConsumer(ctx, source, (consumer) =>
    wantsNewEntries(source)
      ? deliverEntries(ctx, source, consumer, claimable)
      : redeliverPending(ctx, source, consumer),
  );
}

/**
 * Calls `use` with the request's consumer, creating it if necessary. The creation needn't be propagated if a propagated
 * XCLAIM creates the consumer anyway.
 */
function withConsumer(
  ctx: Context,
  source: StreamSource,
  use: (consumer: Consumer) => readonly Reply[],
): Reply {
  const { consumer: name, noAck } = source.request;
  ctx.db.beforeValueChange(source.key);
  ctx.keyspace.touchForLrm(ctx.db, source.key);
  const known = source.group.consumers.get(name);
  if (known !== undefined) {
    known.seenAtMs = ctx.nowMs();
    return use(known);
  }
  // Upstash doesn't register a consumer that will have no pending entries.
  if (noAck && ctx.session.isUpstash && source.request.minIdleMs === undefined)
    return use(new Consumer(name, ctx.nowMs()));
  const { propagatesIdleConsumers } = ctx.compat;
  const creation = ['XGROUP', 'CREATECONSUMER', source.key, source.group.name, name];
  if (noAck && !propagatesIdleConsumers) ctx.propagateAs(...creation);
  const entries = use(createConsumer(ctx, source, name));
  if (propagatesIdleConsumers && (noAck || entries.length === 0)) ctx.propagateAs(...creation);
  return entries;
}

/** Returns the pending entries that CLAIM takes over: released ones first, then those that have been idle longest. */
function findClaimable(
  { stream, group, request: { minIdleMs, count } }: StreamSource,
  nowMs: number,
): readonly Nack[] {
  const found: Nack[] = [];
  if (minIdleMs === undefined) return found;
  for (const nack of group.inClaimOrder()) {
    if (!nack.isIdle(minIdleMs, nowMs)) break;
    if (stream.log.has(nack) && found.push(nack) === count) break;
  }
  allocationMeter.reserveOrThrow(found.length * (estimateEntryReplyBytes([]) + ESTIMATED_BYTES.effect));
  return found;
}

/** Returns how long a blocked CLAIM must wait until a pending entry has been idle long enough. */
function msUntilClaimable(
  db: Database,
  { keys, group: name, minIdleMs = 0 }: ReadRequest,
  nowMs: number,
): number {
  let waitMs = Math.max(minIdleMs, NO_PENDING_RETRY_MS);
  for (const key of keys) {
    const stream = db.peek(key);
    if (!(stream instanceof Stream)) continue;
    for (const nack of stream.group(name)?.inClaimOrder() ?? []) {
      if (!stream.log.has(nack)) continue;
      waitMs = Math.min(waitMs, nack.deliveredAtMs + minIdleMs - nowMs);
      break;
    }
  }
  return Math.max(1, waitMs);
}

/**
 * Returns the claimed entries, followed by those after the group's last delivered ID, which become pending unless NOACK
 * was given. With CLAIM, each entry also has its idle time and its number of earlier deliveries.
 */
function deliverEntries(
  ctx: Context,
  source: StreamSource,
  consumer: Consumer,
  claimable: readonly Nack[],
): readonly Reply[] {
  const { stream, group, request } = source;
  const { count, noAck, minIdleMs } = request;
  const { compat } = ctx;
  const nowMs = ctx.nowMs();
  const entries: Reply[] = [];
  for (const nack of claimable) entries.push(claimEntry(ctx, source, { nack, consumer }));
  if (count > 0 && entries.length === count) return entries;
  const { lastId } = group;
  stream.log.range(nextStreamId(lastId) ?? MAX_STREAM_ID, MAX_STREAM_ID, (id, fields) => {
    stream.advanceGroup(group, id, compat);
    if (!noAck)
      propagateClaim(
        ctx,
        source,
        group.deliver(id, consumer, nowMs),
        compat.propagatesIdleConsumers ? lastId : id,
      );
    entries.push(minIdleMs === undefined ? entryReply(id, fields) : [formatStreamId(id), fields, 0, 0]);
    return entries.length !== count;
  });
  if ((noAck || compat.propagatesEntriesRead) && entries.length > claimable.length)
    propagateLastId(ctx, source);
  return entries;
}

function claimEntry(
  ctx: Context,
  source: StreamSource,
  { nack, consumer }: { nack: Nack; consumer: Consumer },
): Reply {
  const nowMs = ctx.nowMs();
  const fields = source.stream.log.get(nack) as readonly ByteString[];
  const reply = [formatStreamId(nack), fields, Math.max(0, nowMs - nack.deliveredAtMs), nack.deliveryCount];
  source.group.assign(nack, consumer, nowMs);
  nack.incrementDeliveryCount();
  consumer.activeAtMs = nowMs;
  propagateClaim(ctx, source, nack);
  return reply;
}

/** Delivers the consumer's pending entries again. For a deleted entry, only the ID is returned. */
function redeliverPending(
  ctx: Context,
  { stream, group, afterId, request }: StreamSource,
  consumer: Consumer,
): readonly Reply[] {
  const { pending } = consumer;
  const entries: Reply[] = [];
  for (let nack = pending.after(afterId); nack !== undefined; nack = pending.after(nack)) {
    const fields = stream.log.get(nack);
    allocationMeter.reserveOrThrow(estimateEntryReplyBytes(fields ?? []));
    if (fields === undefined) entries.push([formatStreamId(nack), NULL_ARRAY]);
    else {
      entries.push(entryReply(nack, fields));
      group.assign(nack, consumer, ctx.nowMs());
      nack.incrementDeliveryCount();
    }
    if (entries.length === request.count) break;
  }
  return entries;
}

/**
 * Called when a key that the request is blocked on changes: new entries arrived, or the stream or group was deleted.
 */
function serveBlocked(ctx: Context, request: ReadRequest, key: ByteString): Reply | undefined {
  const stream = ctx.db.lookUpForWrite(key);
  if (!(stream instanceof Stream)) return STREAM_GONE;
  const group = stream.group(request.group);
  if (group === undefined) return GROUP_GONE;
  const source = { request, key, stream, group, afterId: MAX_STREAM_ID };
  const claimable = findClaimable(source, ctx.nowMs());
  if (claimable.length === 0 && compareStreamIds(stream.lastId, group.lastId) <= 0) return undefined;
  checkHeapSpace([source]);
  return perStreamReply([key, deliverAndReply(ctx, source, claimable)], ctx.resp);
}
