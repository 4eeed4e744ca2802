/** String commands that store several values at once: MSET, MSETNX, MSETEX. */
import { SYNTAX_ERROR, wrongArity } from '../../../base/error-reply.ts';
import { ErrorReply, OK } from '../../../base/reply.ts';
import { integerArg } from '../../core/command/argument.ts';
import { type Argv, arg, type CommandSpec } from '../../core/command/command.ts';
import { EXPIRE_TIME_SYNTAX, millisecondsReply } from '../../core/command/expire-time.ts';
import { keyRange, keysByNumkeys } from '../../core/command/key-spec.ts';
import { prefetchKeys } from '../../core/command/prefetch.ts';
import type { Context } from '../../core/run/context.ts';
import { command } from '../../core/run/handler.ts';
import { MSETEX_OPTIONS, OPTION_BITS, parseExpireAtMs, readOptions } from './option.ts';

const baseSpec = {
  group: 'string',
  since: '1.0.1',
  complexity: 'O(N) where N is the number of keys',
  arity: -3,
  flags: 'write denyoom',
  acl: 'write string slow',
  syntax: 'key_value(key value) ...',
} as const satisfies Partial<CommandSpec>;

export const mset = command(
  {
    ...baseSpec,
    name: 'mset',
    summary: 'Sets several keys to string values atomically.',
    keys: [keyRange(1, -1, 2, 'OW UPDATE')],
    tips: ['request_policy:multi_shard', 'response_policy:all_succeeded'],
    reply: 'OK',
  },
  (ctx, argv) => {
    if (argv.length % 2 === 0) throw wrongArity('mset');
    setAllPairs(ctx, argv);
    return OK;
  },
);

export const msetnx = command(
  {
    ...baseSpec,
    name: 'msetnx',
    summary: 'Sets several keys to string values, only if none of them exists.',
    keys: [keyRange(1, -1, 2, 'OW INSERT')],
    tips: ['request_policy:multi_shard', 'response_policy:agg_min'],
    reply: 'integer',
  },
  (ctx, argv) => {
    if (argv.length % 2 === 0) throw wrongArity('msetnx');
    for (let i = 1; i < argv.length; i += 2) if (ctx.db.lookUpForWrite(arg(argv, i)) !== undefined) return 0;
    setAllPairs(ctx, argv);
    return 1;
  },
);

const INVALID_NUMKEYS = new ErrorReply('ERR invalid numkeys value or out of range');
const MISSING_PAIRS = new ErrorReply('ERR wrong number of key-value pairs');
const MAX_NUMKEYS = 2 ** 31 - 1;

export const msetex = command(
  {
    ...baseSpec,
    name: 'msetex',
    summary:
      'Sets several keys to string values with one expiry, optionally only if they do or do not exist.',
    since: '8.4.0',
    valkeySince: '9.1.0',
    arity: -4,
    flags: 'write denyoom movablekeys',
    keys: [keysByNumkeys(1, 'OW UPDATE', 2)],
    tips: ['request_policy:multi_shard', 'response_policy:all_succeeded'],
    syntax: `numkeys data(key value) ... [condition(NX|XX)] [expiration(${EXPIRE_TIME_SYNTAX}|KEEPTTL)]`,
    reply: 'integer',
  },
  (ctx, argv) => {
    const count = integerArg(argv[1], INVALID_NUMKEYS);
    if (count < 1 || count > MAX_NUMKEYS) throw INVALID_NUMKEYS;
    const end = 2 + 2 * count;
    if (end > argv.length) throw ctx.compat.namesMissingPairs ? MISSING_PAIRS : SYNTAX_ERROR;
    const options = readOptions(argv, end, MSETEX_OPTIONS);
    const atMs = parseExpireAtMs(ctx, argv, options, 'msetex');
    const keys = argv.slice(2, end).filter((_, i) => i % 2 === 0);
    if ((options & (OPTION_BITS.NX | OPTION_BITS.XX)) !== 0) {
      const wanted = (options & OPTION_BITS.XX) !== 0;
      if (keys.some((key) => (ctx.db.lookUpForWrite(key) !== undefined) !== wanted)) return 0;
    }
    const keepsExpiry = (options & OPTION_BITS.KEEPTTL) !== 0;
    const { notifiesExpireFirst } = ctx.compat;
    for (const [i, key] of keys.entries()) {
      const value = arg(argv, 3 + 2 * i);
      ctx.db.replace(key, value, keepsExpiry);
      if (atMs !== undefined) ctx.db.setExpiry(key, atMs);
      if (atMs !== undefined && notifiesExpireFirst) ctx.notify('g', 'expire', key);
      ctx.recordWrite('$', 'set', key);
      if (atMs !== undefined && !notifiesExpireFirst) ctx.notify('g', 'expire', key);
      const lifetime = atMs === undefined ? [] : ['PXAT', String(millisecondsReply(atMs))];
      // Propagate as SET, which every server version can replay.
      ctx.propagateAs('SET', key, value, ...(keepsExpiry ? ['KEEPTTL'] : lifetime));
    }
    return 1;
  },
);

function setAllPairs(ctx: Context, argv: Argv): void {
  const ahead = prefetchKeys(ctx.db, argv, 2);
  for (let i = 1; i < argv.length; i += 2) {
    const key = arg(argv, i);
    ctx.db.replace(key, arg(argv, i + 1));
    ctx.recordWrite('$', 'set', key);
    ahead.next();
  }
}
