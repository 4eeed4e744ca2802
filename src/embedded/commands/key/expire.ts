/** Commands that set or remove a key's TTL: EXPIRE, PEXPIRE, EXPIREAT, PEXPIREAT, PERSIST. */
import type { Reply } from '../../../base/reply.ts';
import type { Argv, Command, CommandSpec } from '../../core/command/command.ts';
import {
  EX,
  EXAT,
  type ExpireTimeFormat,
  expireTimeArg,
  millisecondsReply,
  PX,
  PXAT,
} from '../../core/command/expire-time.ts';
import { keyAt } from '../../core/command/key-spec.ts';
import { mayExpireAt, parseExpireConditions } from '../../core/key/expire-condition.ts';
import type { Context } from '../../core/run/context.ts';
import { deleteExpiredKey } from '../../core/run/delete-expired-key.ts';
import { command } from '../../core/run/handler.ts';

const baseSpec = {
  group: 'generic',
  complexity: 'O(1)',
  flags: 'write fast',
  acl: 'keyspace write fast',
  keys: [keyAt(1, 'RW UPDATE')],
} as const satisfies Partial<CommandSpec>;

export const expire = expireCommand(EX, {
  name: 'expire',
  summary: 'Sets the time to live of a key, in seconds.',
  since: '1.0.0',
  timeSyntax: 'seconds',
});

export const pexpire = expireCommand(PX, {
  name: 'pexpire',
  summary: 'Sets the time to live of a key, in milliseconds.',
  since: '2.6.0',
  timeSyntax: 'milliseconds',
});

export const expireat = expireCommand(EXAT, {
  name: 'expireat',
  summary: 'Sets the expiry time of a key, in Unix seconds.',
  since: '1.2.0',
  timeSyntax: 'unix-time-seconds',
});

export const pexpireat = expireCommand(PXAT, {
  name: 'pexpireat',
  summary: 'Sets the expiry time of a key, in Unix milliseconds.',
  since: '2.6.0',
  timeSyntax: 'unix-time-milliseconds',
});

interface ExpireCommandSpec {
  readonly name: string;
  readonly summary: string;
  readonly since: string;
  readonly timeSyntax: string;
}

function expireCommand(form: ExpireTimeFormat, { timeSyntax, ...own }: ExpireCommandSpec): Command {
  return command(
    {
      ...baseSpec,
      ...own,
      arity: -3,
      syntax: `key ${timeSyntax} [condition(NX|XX|GT|LT) +7.0.0]`,
      reply: 'integer',
    },
    (ctx, argv) => runExpire(ctx, argv, form, own.name),
  );
}

function runExpire(ctx: Context, argv: Argv<-3>, form: ExpireTimeFormat, commandName: string): Reply {
  const key = argv[1];
  const conditions = argv.length > 3 ? parseExpireConditions(argv) : 0;
  const nowMs = ctx.nowMs();
  const atMs = expireTimeArg(argv[2], form, { nowMs, commandName });
  if (ctx.db.lookUpForWrite(key) === undefined) return 0;
  if (conditions !== 0 && !mayExpireAt(atMs, ctx.db.expiryOf(key), conditions)) return 0;
  if (atMs <= nowMs && ctx.keyspace.expiredKeyPolicy === 'removed') {
    deleteExpiredKey(ctx, key);
    return 1;
  }
  ctx.db.setExpiry(key, atMs);
  ctx.recordWrite('g', 'expire', key);
  if (ctx.server.effects.hasListeners) ctx.propagateAs('PEXPIREAT', key, String(millisecondsReply(atMs)));
  return 1;
}

export const persist = command(
  {
    ...baseSpec,
    name: 'persist',
    summary: 'Removes the expiry from a key.',
    since: '2.2.0',
    arity: 2,
    syntax: 'key',
    reply: 'integer',
  },
  (ctx, argv) => {
    if (ctx.db.lookUpForWrite(argv[1]) === undefined || !ctx.db.clearExpiry(argv[1])) return 0;
    ctx.recordWrite('g', 'persist', argv[1]);
    return 1;
  },
);
