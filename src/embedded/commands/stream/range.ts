/** XLEN, XRANGE, XREVRANGE. */
import { SYNTAX_ERROR } from '../../../base/error-reply.ts';
import { EMPTY_ARRAY, NULL_ARRAY } from '../../../base/reply.ts';
import { integerArg, isKeyword } from '../../core/command/argument.ts';
import { type Argv, arg, type CommandSpec } from '../../core/command/command.ts';
import { keyAt } from '../../core/command/key-spec.ts';
import { command } from '../../core/run/handler.ts';
import { lookUpStreamForRead } from '../../keyspace/value/stream/stream.ts';
import { entriesReply, entriesReverseReply } from './entry.ts';
import { endArg, startArg } from './id.ts';

export const xlen = command(
  {
    name: 'xlen',
    summary: 'Returns the number of entries in a stream.',
    since: '5.0.0',
    group: 'stream',
    complexity: 'O(1)',
    arity: 2,
    flags: 'readonly fast',
    acl: 'read stream fast',
    keys: [keyAt(1, 'RO')],
    syntax: 'key',
    reply: 'integer',
  },
  (ctx, argv) => lookUpStreamForRead(ctx, argv[1])?.size ?? 0,
);

const rangeSpec = {
  since: '5.0.0',
  group: 'stream',
  complexity: 'O(log m + n) where m is the length of the stream and n the number of entries returned',
  arity: -4,
  flags: 'readonly',
  acl: 'read stream slow',
  keys: [keyAt(1, 'RO ACCESS')],
} as const satisfies Partial<CommandSpec>;

export const xrange = command(
  {
    ...rangeSpec,
    name: 'xrange',
    summary: 'Returns the stream entries between two IDs, oldest first.',
    syntax: 'key start<string> end<string> [COUNT count]',
    history: ['6.2.0 Range bounds can be exclusive.'],
  },
  (ctx, argv) => {
    const from = startArg(argv[2]);
    const to = endArg(argv[3]);
    const count = countArg(argv);
    const stream = lookUpStreamForRead(ctx, argv[1]);
    if (stream === undefined) return EMPTY_ARRAY;
    return count === 0 ? NULL_ARRAY : entriesReply(stream.log, { from, to, count });
  },
);

export const xrevrange = command(
  {
    ...rangeSpec,
    name: 'xrevrange',
    summary: 'Returns the stream entries between two IDs, newest first.',
    syntax: 'key end<string> start<string> [COUNT count]',
    history: ['6.2.0 Range bounds can be exclusive.'],
  },
  (ctx, argv) => {
    const from = startArg(argv[3]);
    const to = endArg(argv[2]);
    const count = countArg(argv);
    const stream = lookUpStreamForRead(ctx, argv[1]);
    if (stream === undefined) return EMPTY_ARRAY;
    return count === 0 ? NULL_ARRAY : entriesReverseReply(stream.log, { from, to, count });
  },
);

/** Returns the value of the last COUNT option (0 if it is negative), or -1 if there is no COUNT. */
function countArg(argv: Argv): number {
  let count = -1;
  for (let at = 4; at < argv.length; at += 2) {
    if (!isKeyword(argv[at], 'COUNT') || at + 1 >= argv.length) throw SYNTAX_ERROR;
    count = Math.max(0, integerArg(arg(argv, at + 1)));
  }
  return count;
}
