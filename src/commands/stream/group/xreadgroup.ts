/** XREADGROUP: reads entries that are new to the group, or re-reads the consumer's pending entries. */
import type { ByteString } from '../../../base/bytes.ts';
import { ErrorReply, NULL_ARRAY, type Reply } from '../../../base/reply.ts';
import { keysAfter } from '../../../core/command/key-spec.ts';
import { Block } from '../../../core/command/outcome.ts';
import type { Context } from '../../../core/run/context.ts';
import { command } from '../../../core/run/handler.ts';
import { formatStreamId } from '../../../keyspace/value/stream/id.ts';
import { Consumer } from '../../../keyspace/value/stream/pending-list.ts';
import { plus, readStream, Stream } from '../../../keyspace/value/stream/stream.ts';
import { compareStreamIds, MAX_STREAM_ID, nextStreamId, type StreamId } from '../../../structs/stream-id.ts';
import { entryReply, perStreamReply } from '../entry.ts';
import { idArg } from '../id.ts';
import { type ReadRequest, readRequest } from '../request.ts';
import { claimEffect, createConsumer, type Found, groupOf, positionEffect } from './lookup.ts';

const LAST_IS_MEANINGLESS = new ErrorReply(
  'ERR The $ ID is meaningless in the context of XREADGROUP: you want to read the history of this consumer by specifying a proper ID, or use the > ID to get new messages. The $ ID would just return an empty result set.',
);
const BEFORE_LAST_IS_MEANINGLESS = new ErrorReply(LAST_IS_MEANINGLESS.text.replaceAll('$', '+'));
const STREAM_GONE = new ErrorReply('UNBLOCKED the stream key no longer exists');
const GROUP_GONE = new ErrorReply('NOGROUP the consumer group this client was blocked on no longer exists');

/** One of the streams named in an XREADGROUP request, with its consumer group and the ID to read after. */
interface Source extends Found {
  readonly request: ReadRequest;
  /** The ID to read after. The special ID `>`, which asks for new entries, is stored as MAX_STREAM_ID. */
  readonly after: StreamId;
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
    keys: [keysAfter('STREAMS', 4, { lastKey: -1, step: 1, limit: 2 }, 'RO ACCESS')],
    syntax:
      'GROUP group_consumer(group consumer) [COUNT count] [BLOCK milliseconds] [NOACK] STREAMS streams(key ... id ...)',
    reply: 'other?',
  },
  (ctx, argv) => {
    const request = readRequest(ctx, 'xreadgroup', argv);
    const sources: Source[] = [];
    for (let i = 0; i < request.keys.length; i++) sources.push(sourceOf(ctx, request, i));
    ctx.effect();
    const flat: Reply[] = [];
    for (const source of sources) {
      if (ctx.compat.createsConsumersFirst) prepareConsumer(ctx, source);
      if (isServedNow(source)) flat.push(source.key, serve(ctx, source));
    }
    if (flat.length > 0) return perStreamReply(flat, ctx.resp);
    if (request.timeoutMs === undefined) return NULL_ARRAY;
    return new Block(request.keys, request.timeoutMs, NULL_ARRAY, (key) => serveLater(ctx, request, key));
  },
);

function sourceOf(ctx: Context, request: ReadRequest, at: number): Source {
  const key = request.keys[at] as ByteString;
  const id = request.ids[at] as ByteString;
  const stream = readStream(ctx, key);
  const found = groupOf(stream, { key, name: request.group, more: ' in XREADGROUP with GROUP option' });
  if (id === '$') throw LAST_IS_MEANINGLESS;
  if (id === '+' && ctx.compat.readsLastEntry) throw BEFORE_LAST_IS_MEANINGLESS;
  const after = id === '>' ? MAX_STREAM_ID : idArg(id);
  return { request, key, stream: found.stream, group: found.group, after };
}

function isNew({ after }: Source): boolean {
  return compareStreamIds(after, MAX_STREAM_ID) === 0;
}

/**
 * Whether the stream can be served without blocking: always for pending entries (even if there are none), and for new
 * entries only if some exist.
 */
function isServedNow(source: Source): boolean {
  if (!isNew(source)) return true;
  const top = source.stream.log.lastId();
  return top !== undefined && compareStreamIds(top, source.group.lastId) > 0;
}

function prepareConsumer(ctx: Context, source: Source): void {
  ctx.db.willChange(source.key);
  consumerOf(ctx, source);
}

function serve(ctx: Context, source: Source): Reply {
  ctx.db.willChange(source.key);
  const consumer = consumerOf(ctx, source);
  ctx.dirty++;
  return isNew(source) ? deliver(ctx, source, consumer) : history(ctx, source, consumer);
}

/**
 * Returns the request's consumer, creating it if necessary. The creation is propagated only with NOACK; otherwise the
 * propagated XCLAIM creates the consumer.
 */
function consumerOf(ctx: Context, source: Source): Consumer {
  const { consumer: name, noAck } = source.request;
  const consumer = source.group.consumers.get(name);
  if (consumer !== undefined) {
    consumer.seenAtMs = ctx.nowMs();
    return consumer;
  }
  // Upstash doesn't register a consumer that will have no pending entries.
  if (noAck && ctx.session.isUpstash) return new Consumer(name, ctx.nowMs());
  if (noAck) ctx.effect('XGROUP', 'CREATECONSUMER', source.key, source.group.name, name);
  return createConsumer(ctx, source, name);
}

/** Returns the entries after the group's last delivered ID. They become pending unless NOACK was given. */
function deliver(ctx: Context, source: Source, consumer: Consumer): Reply {
  const { stream, group, request } = source;
  const { count, noAck } = request;
  const { compat } = ctx;
  const nowMs = ctx.nowMs();
  const entries: Reply[] = [];
  const from = nextStreamId(group.lastId) ?? MAX_STREAM_ID;
  stream.log.range(from, MAX_STREAM_ID, (id, fields) => {
    stream.advance(group, id, compat);
    if (!noAck) claimEffect(ctx, source, group.deliver(id, consumer, nowMs));
    entries.push(entryReply(id, fields));
    return entries.length !== count;
  });
  if ((noAck || compat.sharesEntriesRead) && entries.length > 0) positionEffect(ctx, source);
  return entries;
}

/** Delivers the consumer's pending entries again. For a deleted entry, only the ID is returned. */
function history(ctx: Context, { stream, after, request }: Source, { pending }: Consumer): Reply {
  const entries: Reply[] = [];
  for (let nack = pending.after(after); nack !== undefined; nack = pending.after(nack)) {
    const fields = stream.log.get(nack);
    if (fields === undefined) entries.push([formatStreamId(nack), NULL_ARRAY]);
    else {
      entries.push(entryReply(nack, fields));
      nack.deliveredAtMs = ctx.nowMs();
      nack.deliveryCount = plus(nack.deliveryCount, 1);
    }
    if (entries.length === request.count) break;
  }
  return entries;
}

/**
 * Called when a key that the request is blocked on changes: new entries arrived, or the stream or group was deleted.
 */
function serveLater(ctx: Context, request: ReadRequest, key: ByteString): Reply | undefined {
  const stream = ctx.db.write(key);
  if (!(stream instanceof Stream)) return STREAM_GONE;
  const group = stream.group(request.group);
  if (group === undefined) return GROUP_GONE;
  if (compareStreamIds(stream.lastId, group.lastId) <= 0) return undefined;
  const entries = serve(ctx, { request, key, stream, group, after: MAX_STREAM_ID });
  return perStreamReply([key, entries], ctx.resp);
}
