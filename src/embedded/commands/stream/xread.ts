/**
 * XREAD: returns the entries after the given IDs from one or more streams, optionally blocking until there are some.
 */
import { ErrorReply, NULL_ARRAY, type Reply } from '../../../base/reply.ts';
import {
  compareStreamIds,
  MAX_STREAM_ID,
  MIN_STREAM_ID,
  nextStreamId,
  previousStreamId,
  type StreamId,
} from '../../../base/structs/stream-id.ts';
import { keysAfterKeyword } from '../../core/command/key-spec.ts';
import { Block } from '../../core/command/outcome.ts';
import type { Context } from '../../core/run/context.ts';
import { command } from '../../core/run/handler.ts';
import { formatStreamId } from '../../keyspace/value/stream/id.ts';
import { lookUpStreamForRead, Stream } from '../../keyspace/value/stream/stream.ts';
import { entriesReply, perStreamReply } from './entry.ts';
import { idArg } from './id.ts';
import { parseReadRequest, type ReadRequest } from './request.ts';

const NEW_ONLY_IN_GROUPS = new ErrorReply(
  'ERR The > ID can be specified only when calling XREADGROUP using the GROUP <group> <consumer> option.',
);

export const xread = command(
  {
    name: 'xread',
    summary: 'Reads the entries after the given IDs from streams, optionally blocking for new entries.',
    since: '5.0.0',
    group: 'stream',
    complexity: 'O(n) for each stream, where n is the number of entries returned',
    arity: -4,
    flags: 'readonly blocking movablekeys',
    acl: 'read stream slow blocking',
    keys: [keysAfterKeyword('STREAMS', 1, { lastKey: -1, step: 1, limit: 2 }, 'RO ACCESS')],
    syntax: '[COUNT count] [BLOCK milliseconds] STREAMS streams(key ... id ...)',
    reply: 'other?',
  },
  (ctx, argv) => {
    const request = parseReadRequest(ctx, 'xread', argv);
    const after = startingIds(ctx, request);
    const found = readAvailableEntries(ctx, request, after);
    if (found.length > 0) return perStreamReply(found, ctx.resp);
    if (request.timeoutMs === undefined) return NULL_ARRAY;
    const block = new Block(request.keys, request.timeoutMs, NULL_ARRAY, (key) => {
      const stream = ctx.db.lookUpForRead(key);
      const from = after[request.keys.indexOf(key)]!;
      if (!(stream instanceof Stream) || compareStreamIds(stream.lastId, from) <= 0) return undefined;
      return perStreamReply([key, entriesAfter(stream, from, request.count)], ctx.resp);
    });
    block.reexecutionArgv = [...argv.slice(0, -after.length), ...after.map(formatStreamId)];
    return block;
  },
);

/**
 * Resolves the IDs to read after. `$` becomes the stream's current last ID.
 * @throws ErrorReply if an ID is invalid or a key is not a stream
 */
function startingIds(ctx: Context, { keys, ids }: ReadRequest): readonly StreamId[] {
  return ids.map((id, i) => {
    const stream = lookUpStreamForRead(ctx, keys[i]!);
    if (id === '$') return stream?.lastId ?? MIN_STREAM_ID;
    if (id === '>') throw NEW_ONLY_IN_GROUPS;
    if (id === '+' && ctx.compat.readsLastEntry) return idBeforeLastEntry(ctx, stream);
    return idArg(id);
  });
}

/**
 * Resolves XREAD's `+` to the ID just before the last entry. If the most recently added entry was deleted, Redis 8
 * reads the last remaining entry, but Valkey reads nothing.
 */
function idBeforeLastEntry(ctx: Context, stream: Stream | undefined): StreamId {
  const last = ctx.compat.findsLastRemainingEntry ? stream?.log.lastId() : stream?.lastId;
  return (last && previousStreamId(last)) ?? stream?.lastId ?? MIN_STREAM_ID;
}

/** Returns alternating keys and entries for the streams that have new entries. */
function readAvailableEntries(
  ctx: Context,
  { keys, count }: ReadRequest,
  after: readonly StreamId[],
): Reply[] {
  const flat: Reply[] = [];
  for (const [i, key] of keys.entries()) {
    const stream = ctx.db.peek(key);
    if (!(stream instanceof Stream)) continue;
    const from = after[i]!;
    const top = stream.log.lastId();
    if (top !== undefined && compareStreamIds(top, from) > 0)
      flat.push(key, entriesAfter(stream, from, count));
  }
  return flat;
}

function entriesAfter(stream: Stream, id: StreamId, count: number): readonly Reply[] {
  const from = nextStreamId(id);
  return from === undefined ? [] : entriesReply(stream.log, { from, to: MAX_STREAM_ID, count });
}
