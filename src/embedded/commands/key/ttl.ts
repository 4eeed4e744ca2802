/** Key commands that return when a key expires: TTL, PTTL, EXPIRETIME, PEXPIRETIME. */
import type { Reply } from '../../../base/reply.ts';
import type { Argv, CommandSpec } from '../../core/command/command.ts';
import { millisecondsReply, secondsReply } from '../../core/command/expire-time.ts';
import { keyAt } from '../../core/command/key-spec.ts';
import type { Context } from '../../core/run/context.ts';
import { command } from '../../core/run/handler.ts';

/** The reply for a key that doesn't exist. */
const NO_KEY_CODE = -2;
/** The reply for a key without a TTL. */
const NO_EXPIRY_CODE = -1;

const baseSpec = {
  group: 'generic',
  complexity: 'O(1)',
  arity: 2,
  flags: 'readonly fast',
  acl: 'keyspace read fast',
  keys: [keyAt(1, 'RO ACCESS')],
  syntax: 'key',
} as const satisfies Partial<CommandSpec>;

const remainingTtlTips = { tips: ['nondeterministic_output'] };

export const ttl = command(
  {
    ...baseSpec,
    ...remainingTtlTips,
    name: 'ttl',
    summary: 'Returns the remaining TTL of a key, in seconds.',
    since: '1.0.0',
    reply: 'integer',
    history: ['2.8.0 Returns -2 if the key does not exist.'],
  },
  (ctx, argv) => ttlReply(ctx, argv, secondsReply, ctx.nowMs()),
);

export const pttl = command(
  {
    ...baseSpec,
    ...remainingTtlTips,
    name: 'pttl',
    summary: 'Returns the remaining TTL of a key, in milliseconds.',
    since: '2.6.0',
    reply: 'integer',
    history: ['2.8.0 Returns -2 if the key does not exist.'],
  },
  (ctx, argv) => ttlReply(ctx, argv, millisecondsReply, ctx.nowMs()),
);

export const expiretime = command(
  {
    ...baseSpec,
    name: 'expiretime',
    summary: 'Returns the expiry time of a key, in Unix seconds.',
    since: '7.0.0',
    reply: 'integer',
  },
  (ctx, argv) => ttlReply(ctx, argv, secondsReply, 0),
);

export const pexpiretime = command(
  {
    ...baseSpec,
    name: 'pexpiretime',
    summary: 'Returns the expiry time of a key, in Unix milliseconds.',
    since: '7.0.0',
    reply: 'integer',
  },
  (ctx, argv) => ttlReply(ctx, argv, millisecondsReply, 0),
);

type TimeReplyFormatter = (atMs: number, fromMs: number) => Reply;

function ttlReply(ctx: Context, argv: Argv<-2>, formatTime: TimeReplyFormatter, fromMs: number): Reply {
  const atMs = ctx.db.readExpiry(argv[1]);
  if (atMs === undefined) return NO_KEY_CODE;
  return atMs === null ? NO_EXPIRY_CODE : formatTime(atMs, fromMs);
}
