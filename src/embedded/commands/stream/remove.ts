/** XDEL, and XSETID, which sets the last id and the counters of a stream. */
import type { ByteString } from '../../../base/bytes.ts';
import { NO_SUCH_KEY, SYNTAX_ERROR } from '../../../base/error-reply.ts';
import { ErrorReply, OK } from '../../../base/reply.ts';
import {
  compareStreamIds,
  MIN_STREAM_ID,
  type StreamId,
  type Uint64,
} from '../../../base/structs/stream-id.ts';
import { int64Arg, isKeyword } from '../../core/command/argument.ts';
import { type Argv, arg } from '../../core/command/command.ts';
import { keyAt } from '../../core/command/key-spec.ts';
import { command } from '../../core/run/handler.ts';
import { lookUpStreamForWrite, type Stream } from '../../keyspace/value/stream/stream.ts';
import { idArg } from './id.ts';

export const xdel = command(
  {
    name: 'xdel',
    summary: 'Deletes stream entries by ID and returns how many existed.',
    since: '5.0.0',
    group: 'stream',
    complexity: 'O(log m) for each ID, where m is the length of the stream',
    arity: -3,
    flags: 'write fast',
    acl: 'write stream fast',
    keys: [keyAt(1, 'RW DELETE')],
    syntax: 'key id ...',
    reply: 'integer',
  },
  (ctx, argv) => {
    const stream = lookUpStreamForWrite(ctx, argv[1]);
    if (stream === undefined) return 0;
    const ids = argv.slice(2).map(idArg);
    let deleted = 0;
    for (const id of ids) if (stream.delete(id)) deleted++;
    if (deleted > 0) ctx.recordWrite('t', 'xdel', argv[1], deleted);
    return deleted;
  },
);

const NEGATIVE_ENTRIES_ADDED = new ErrorReply('ERR entries_added must be positive');
const ID_BELOW_GIVEN_MAX_DELETED = new ErrorReply(
  'ERR The ID specified in XSETID is smaller than the provided max_deleted_entry_id',
);
const ID_BELOW_LAST_ENTRY = new ErrorReply(
  'ERR The ID specified in XSETID is smaller than the target stream top item',
);
const ID_BELOW_MAX_DELETED = new ErrorReply(
  'ERR The ID specified in XSETID is smaller than current max_deleted_entry_id',
);
const ENTRIES_ADDED_BELOW_LENGTH = new ErrorReply(
  'ERR The entries_added specified in XSETID is smaller than the target stream length',
);

export const xsetid = command(
  {
    name: 'xsetid',
    summary: 'Sets the last ID and the counters of a stream. Used for replication.',
    since: '5.0.0',
    group: 'stream',
    complexity: 'O(1)',
    arity: -3,
    flags: 'write denyoom fast',
    acl: 'write stream fast',
    keys: [keyAt(1, 'RW UPDATE')],
    syntax: 'key last-id [ENTRIESADDED entries_added +7.0.0] [MAXDELETEDID max_deleted_entry_id +7.0.0]',
    reply: 'OK',
  },
  (ctx, argv) => {
    const id = idArg(argv[2]);
    const { entriesAdded, maxDeletedId } = parseSetIdOptions(argv, id);
    const stream = lookUpStreamForWrite(ctx, argv[1]);
    if (stream === undefined) throw NO_SUCH_KEY;
    if (ctx.compat.rejectsIdBelowMaxDeleted && compareStreamIds(id, stream.maxDeletedId) < 0)
      throw ID_BELOW_MAX_DELETED;
    validateSetId(stream, id, entriesAdded);
    stream.lastId = id;
    if (entriesAdded !== undefined) stream.entriesAdded = entriesAdded;
    if (compareStreamIds(maxDeletedId, MIN_STREAM_ID) !== 0) stream.maxDeletedId = maxDeletedId;
    ctx.dirty++;
    ctx.notify('t', 'xsetid', argv[1]);
    return OK;
  },
);

interface SetIdOptions {
  entriesAdded: Uint64 | undefined;
  maxDeletedId: StreamId;
}

function parseSetIdOptions(argv: Argv, id: StreamId): SetIdOptions {
  const counters: SetIdOptions = { entriesAdded: undefined, maxDeletedId: MIN_STREAM_ID };
  for (let at = 3; at < argv.length; at += 2) {
    if (at + 1 >= argv.length) throw SYNTAX_ERROR;
    const value: ByteString = arg(argv, at + 1);
    if (isKeyword(argv[at], 'ENTRIESADDED')) {
      counters.entriesAdded = int64Arg(value);
      if (counters.entriesAdded < 0) throw NEGATIVE_ENTRIES_ADDED;
    } else if (isKeyword(argv[at], 'MAXDELETEDID')) {
      counters.maxDeletedId = idArg(value);
      if (compareStreamIds(id, counters.maxDeletedId) < 0) throw ID_BELOW_GIVEN_MAX_DELETED;
    } else throw SYNTAX_ERROR;
  }
  return counters;
}

function validateSetId(stream: Stream, id: StreamId, entriesAdded: Uint64 | undefined): void {
  const top = stream.log.lastId();
  if (top === undefined) return;
  if (compareStreamIds(id, top) < 0) throw ID_BELOW_LAST_ENTRY;
  if (entriesAdded !== undefined && stream.size > entriesAdded) throw ENTRIES_ADDED_BELOW_LENGTH;
}
