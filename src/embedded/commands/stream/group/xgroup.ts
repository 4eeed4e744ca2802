/** XGROUP: creates and destroys the groups of a stream, and their consumers. */

import type { ByteString } from '../../../../base/bytes.ts';
import { replaceLineBreaks, subcommandSyntaxError } from '../../../../base/error-reply.ts';
import { ErrorReply, OK, type Reply } from '../../../../base/reply.ts';
import {
  MAX_STREAM_ID,
  MIN_STREAM_ID,
  type StreamId,
  type Uint64,
} from '../../../../base/structs/stream-id.ts';
import { int64Arg, isKeyword } from '../../../core/command/argument.ts';
import { type Argv, arg, type CommandSpec } from '../../../core/command/command.ts';
import { keyAt } from '../../../core/command/key-spec.ts';
import type { Context } from '../../../core/run/context.ts';
import { command, containerCommand } from '../../../core/run/handler.ts';
import { helpCommand } from '../../../core/run/help.ts';
import { ConsumerGroup } from '../../../keyspace/value/stream/group.ts';
import { lookUpStreamForWrite, Stream } from '../../../keyspace/value/stream/stream.ts';
import { idArg } from '../id.ts';
import { createConsumer, type GroupLookup } from './lookup.ts';

const KEY_MUST_EXIST = new ErrorReply(
  'ERR The XGROUP subcommand requires the key to exist. Note that for CREATE you may want to use the MKSTREAM option to create an empty stream automatically.',
);
const BUSY_GROUP = new ErrorReply('BUSYGROUP Consumer Group name already exists');
const INVALID_ENTRIES_READ = new ErrorReply('ERR value for ENTRIESREAD must be positive or -1');

/** The maximum argument counts of XGROUP CREATE and XGROUP SETID, reached when every option is given once. */
const MAX_CREATE_ARGS = 8;
const MAX_SETID_ARGS = 7;

const baseSpec = {
  since: '5.0.0',
  group: 'stream',
  complexity: 'O(1)',
  flags: 'write',
  acl: 'write stream slow',
} as const satisfies Partial<CommandSpec>;

const create = command(
  {
    ...baseSpec,
    name: 'create',
    summary: 'Creates a consumer group, and optionally the stream.',
    arity: -5,
    flags: 'write denyoom',
    keys: [keyAt(2, 'RW INSERT')],
    syntax: 'key groupname id(id|new_id=$) [MKSTREAM] [ENTRIESREAD entries_read]',
    history: ['7.0.0 Added the option `ENTRIESREAD`.'],
  },
  (ctx, argv) => {
    const { mayCreateStream, entriesRead } = parseGroupOptions(argv, true);
    const [, , key, name] = argv;
    const existing = lookUpStreamForWrite(ctx, key);
    if (existing === undefined && !mayCreateStream) throw KEY_MUST_EXIST;
    if (argv.length > MAX_CREATE_ARGS) throw subcommandSyntaxError('xgroup', argv[1]);
    const lastId = lastDeliveredIdArg(argv[4], existing);
    const stream = existing ?? createStream(ctx, key);
    if (stream.group(name) !== undefined) throw BUSY_GROUP;
    stream.addGroup(new ConsumerGroup(name, lastId, clampEntriesRead(ctx, stream, entriesRead)));
    recordGroupChange(ctx, 'xgroup-create', key);
    return OK;
  },
);

const setId = command(
  {
    ...baseSpec,
    name: 'setid',
    summary: 'Sets the last delivered ID of a consumer group.',
    arity: -5,
    keys: [keyAt(2, 'RW UPDATE')],
    syntax: 'key groupname id(id|new_id=$) [ENTRIESREAD entries_read]',
    history: ['7.0.0 Added the option `ENTRIESREAD`.'],
  },
  (ctx, argv) => {
    const { entriesRead } = parseGroupOptions(argv, false);
    const { key, stream, group } = lookUpGroup(ctx, argv);
    if (argv.length > MAX_SETID_ARGS) throw subcommandSyntaxError('xgroup', argv[1]);
    group.lastId =
      argv[4] === '-' ? MIN_STREAM_ID : argv[4] === '+' ? MAX_STREAM_ID : lastDeliveredIdArg(argv[4], stream);
    group.entriesRead = clampEntriesRead(ctx, stream, entriesRead);
    recordGroupChange(ctx, 'xgroup-setid', key);
    return OK;
  },
);

const destroy = command(
  {
    ...baseSpec,
    name: 'destroy',
    summary: 'Deletes a consumer group.',
    complexity: 'O(n) where n is the number of pending entries',
    arity: 4,
    keys: [keyAt(2, 'RW DELETE')],
    syntax: 'key groupname',
  },
  (ctx, argv) => {
    const key = argv[2];
    const stream = lookUpStreamForWrite(ctx, key);
    if (stream === undefined) throw KEY_MUST_EXIST;
    if (!stream.removeGroup(argv[3])) return 0;
    recordGroupChange(ctx, 'xgroup-destroy', key);
    ctx.server.waiting.markReady(ctx.db, key);
    return 1;
  },
);

const createConsumerCommand = command(
  {
    ...baseSpec,
    name: 'createconsumer',
    summary: 'Creates a consumer in a group.',
    since: '6.2.0',
    arity: 5,
    flags: 'write denyoom',
    keys: [keyAt(2, 'RW INSERT')],
    syntax: 'key groupname consumername',
  },
  (ctx, argv) => {
    const found = lookUpGroup(ctx, argv);
    if (found.group.consumers.get(argv[4]) !== undefined) return 0;
    createConsumer(ctx, found, argv[4]);
    return 1;
  },
);

const deleteConsumer = command(
  {
    ...baseSpec,
    name: 'delconsumer',
    summary: 'Deletes a consumer from a group and returns how many entries it had pending.',
    arity: 5,
    keys: [keyAt(2, 'RW DELETE')],
    syntax: 'key groupname consumername',
  },
  (ctx, argv) => {
    const { key, group } = lookUpGroup(ctx, argv);
    const consumer = group.removeConsumer(argv[4]);
    if (consumer === undefined) return 0;
    recordGroupChange(ctx, 'xgroup-delconsumer', key);
    return consumer.pending.size;
  },
);

const help = helpCommand('XGROUP', { group: 'stream', acl: 'stream slow', since: '5.0.0' }, [
  'CREATE <key> <group> <id|$> [MKSTREAM] [ENTRIESREAD <count>]',
  '    Create a group that starts reading after the ID. MKSTREAM creates the stream if necessary.',
  'CREATECONSUMER <key> <group> <consumer>',
  '    Create a consumer in the group.',
  'DELCONSUMER <key> <group> <consumer>',
  '    Delete a consumer and its pending entries.',
  'DESTROY <key> <group>',
  '    Delete the group with its consumers.',
  'SETID <key> <group> <id|$> [ENTRIESREAD <count>]',
  '    Set the last delivered ID of the group.',
]);

export const xgroup = containerCommand({
  name: 'xgroup',
  summary: 'Manages the consumer groups of a stream.',
  since: '5.0.0',
  group: 'stream',
  complexity: 'Depends on the subcommand',
  arity: -2,
  flags: '',
  acl: 'slow',
  syntax: '',
  subcommands: [create, destroy, createConsumerCommand, help, deleteConsumer, setId],
});

interface GroupOptions {
  readonly mayCreateStream: boolean;
  readonly entriesRead: Uint64 | undefined;
}

/**
 * Parses ENTRIESREAD and, if allowed, MKSTREAM.
 * @throws ErrorReply if an option is invalid
 */
function parseGroupOptions(argv: Argv<-5>, mayMakeStream: boolean): GroupOptions {
  let mayCreateStream = false;
  let entriesRead: Uint64 | undefined;
  for (let at = 5; at < argv.length; at++) {
    if (mayMakeStream && isKeyword(argv[at], 'MKSTREAM')) mayCreateStream = true;
    else if (isKeyword(argv[at], 'ENTRIESREAD') && at + 1 < argv.length) {
      const value = int64Arg(arg(argv, ++at));
      if (value < -1) throw INVALID_ENTRIES_READ;
      entriesRead = value < 0 ? undefined : value;
    } else throw subcommandSyntaxError('xgroup', argv[1]);
  }
  return { mayCreateStream, entriesRead };
}

/**
 * Parses an ID, where `$` means the stream's last ID.
 * @throws ErrorReply if the ID is invalid
 */
function lastDeliveredIdArg(text: ByteString, stream: Stream | undefined): StreamId {
  return text === '$' ? (stream?.lastId ?? MIN_STREAM_ID) : idArg(text);
}

function clampEntriesRead(
  { compat }: Context,
  { entriesAdded }: Stream,
  entriesRead: Uint64 | undefined,
): Uint64 | undefined {
  return compat.limitsEntriesRead && entriesRead !== undefined && entriesRead > entriesAdded
    ? entriesAdded
    : entriesRead;
}

function createStream(ctx: Context, key: ByteString): Stream {
  const stream = Stream.withConfig(ctx.config);
  ctx.db.put(key, stream);
  ctx.markModified(key);
  return stream;
}

/**
 * Returns the group that the request names.
 * @throws ErrorReply if the key or the group does not exist
 */
function lookUpGroup(ctx: Context, argv: Argv<-4>): GroupLookup {
  const [, , key, name] = argv;
  const stream = lookUpStreamForWrite(ctx, key);
  if (stream === undefined) throw KEY_MUST_EXIST;
  const group = stream.group(name);
  if (group === undefined)
    throw new ErrorReply(replaceLineBreaks(`NOGROUP No such consumer group '${name}' for key name '${key}'`));
  return { key, stream, group };
}

/** Counts a change and sends its keyspace notification. As in Redis, changes to groups do not trigger WATCH. */
function recordGroupChange(ctx: Context, event: string, key: ByteString): Reply {
  ctx.dirty++;
  ctx.notify('t', event, key);
  return OK;
}
