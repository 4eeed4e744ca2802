/** Sorted set commands for individual members: ZREM, ZSCORE, ZMSCORE, ZCARD, ZRANK, ZREVRANK and ZSCAN. */

import { type ByteString, bytes } from '../../../base/bytes.ts';
import { SYNTAX_ERROR, wrongArity } from '../../../base/error-reply.ts';
import { allocationMeter, ESTIMATED_BYTES } from '../../../base/memory/allocation-meter.ts';
import { formatG } from '../../../base/number/number.ts';
import { formatShortest } from '../../../base/number/shortest-double.ts';
import { Double, EMPTY_ARRAY, NULL_ARRAY, type Reply } from '../../../base/reply.ts';
import { isKeyword } from '../../core/command/argument.ts';
import { type Argv, arg, type CommandSpec } from '../../core/command/command.ts';
import { keyAt } from '../../core/command/key-spec.ts';
import { cursorArg, parseScanOptions, scanReply } from '../../core/command/scan.ts';
import type { Context } from '../../core/run/context.ts';
import { command } from '../../core/run/handler.ts';
import { lookUpZSetForRead, lookUpZSetForWrite } from '../../keyspace/value/zset.ts';

/** Enough significant digits for any double to round-trip. */
const SCORE_DIGITS = 17;
/** A listpack stores whole-number scores up to this magnitude as integers. */
const MAX_LISTPACK_INTEGER = 2 ** 62;

export const zrem = command(
  {
    name: 'zrem',
    summary: 'Removes members from a sorted set, and deletes the key if it becomes empty.',
    since: '1.2.0',
    group: 'sorted-set',
    complexity: 'O(M*log N) where N is the size of the sorted set and M the number of members given.',
    cost: 'skiplist-members',
    arity: -3,
    flags: 'write fast',
    acl: 'write sortedset fast',
    keys: [keyAt(1, 'RW DELETE')],
    syntax: 'key member ...',
    reply: 'integer',
    history: ['2.4.0 Accepts multiple members.'],
  },
  (ctx, argv) => {
    const key = argv[1];
    const zset = lookUpZSetForWrite(ctx, key);
    if (zset === undefined) return 0;
    const { entries } = zset;
    let removed = 0;
    for (let i = 2; i < argv.length && entries.size > 0; i++) if (entries.delete(arg(argv, i))) removed++;
    if (removed === 0) return 0;
    ctx.recordWrite('z', 'zrem', key, removed);
    if (entries.size === 0) ctx.deleteEmptiedKey(key);
    return removed;
  },
);

export const zscore = command(
  {
    name: 'zscore',
    summary: 'Returns the score of a member of a sorted set.',
    since: '1.2.0',
    group: 'sorted-set',
    complexity: 'O(1)',
    arity: 3,
    flags: 'readonly fast',
    acl: 'read sortedset fast',
    keys: [keyAt(1, 'RO ACCESS')],
    syntax: 'key member',
    reply: 'double?',
  },
  (ctx, argv) => scoreReply(lookUpZSetForRead(ctx, argv[1])?.entries.scoreOf(argv[2])),
);

export const zmscore = command(
  {
    name: 'zmscore',
    summary: 'Returns the scores of several members of a sorted set.',
    since: '6.2.0',
    group: 'sorted-set',
    complexity: 'O(N) where N is the number of members given.',
    arity: -3,
    flags: 'readonly fast',
    acl: 'read sortedset fast',
    keys: [keyAt(1, 'RO ACCESS')],
    syntax: 'key member ...',
    reply: 'double?[n]',
  },
  (ctx, argv) => {
    const entries = lookUpZSetForRead(ctx, argv[1])?.entries;
    const scores: Reply[] = [];
    for (let i = 2; i < argv.length; i++) scores.push(scoreReply(entries?.scoreOf(arg(argv, i))));
    return scores;
  },
);

function scoreReply(score: number | undefined): Reply {
  return score === undefined ? null : new Double(score);
}

export const zcard = command(
  {
    name: 'zcard',
    summary: 'Returns how many members a sorted set has.',
    since: '1.2.0',
    group: 'sorted-set',
    complexity: 'O(1)',
    arity: 2,
    flags: 'readonly fast',
    acl: 'read sortedset fast',
    keys: [keyAt(1, 'RO')],
    syntax: 'key',
    reply: 'integer',
  },
  (ctx, argv) => lookUpZSetForRead(ctx, argv[1])?.size ?? 0,
);

const rankSpec = {
  since: '2.0.0',
  group: 'sorted-set',
  complexity: 'O(log N) where N is the size of the sorted set.',
  cost: 'skiplist-range',
  arity: -3,
  flags: 'readonly fast',
  acl: 'read sortedset fast',
  keys: [keyAt(1, 'RO ACCESS')],
  syntax: 'key member [WITHSCORE +7.2.0]',
} as const satisfies Partial<CommandSpec>;

export const zrank = command(
  {
    ...rankSpec,
    name: 'zrank',
    summary: 'Returns the rank of a member of a sorted set, counted from the lowest score.',
    reply: 'integer? | other with WITHSCORE',
  },
  (ctx, argv) => rankReply(ctx, argv, (rank) => rank),
);

export const zrevrank = command(
  {
    ...rankSpec,
    name: 'zrevrank',
    summary: 'Returns the rank of a member of a sorted set, counted from the highest score.',
    reply: 'integer? | other with WITHSCORE',
  },
  (ctx, argv) => rankReply(ctx, argv, (rank, size) => size - 1 - rank),
);

/**
 * Builds the reply of ZRANK or ZREVRANK.
 * @param counted converts an ascending rank to the rank that the command reports
 */
function rankReply(ctx: Context, argv: Argv<-3>, counted: (rank: number, size: number) => number): Reply {
  const withScore = argv.length > 3;
  if (withScore) checkWithScore(argv);
  const entries = lookUpZSetForRead(ctx, argv[1])?.entries;
  const rank = entries?.rankOf(argv[2]) ?? -1;
  if (entries === undefined || rank < 0) return withScore ? NULL_ARRAY : null;
  const reply = counted(rank, entries.size);
  return withScore ? [reply, scoreReply(entries.scoreOf(argv[2]))] : reply;
}

/**
 * Validates the WITHSCORE argument, which Redis 7.0 does not accept.
 * @throws ErrorReply if anything else follows the member
 */
function checkWithScore(argv: Argv<-3>): void {
  if (argv.length > 4) throw wrongArity(argv[0].toLowerCase());
  if (!isKeyword(argv[3], 'WITHSCORE')) throw SYNTAX_ERROR;
}

export const zscan = command(
  {
    name: 'zscan',
    summary: 'Iterates over the members of a sorted set and their scores.',
    since: '2.8.0',
    group: 'sorted-set',
    complexity: 'O(1) per call, O(N) for a full iteration, where N is the size of the sorted set.',
    cost: 'cursor',
    arity: -3,
    flags: 'readonly',
    acl: 'read sortedset slow',
    keys: [keyAt(1, 'RO ACCESS')],
    tips: ['nondeterministic_output'],
    syntax: 'key cursor [MATCH pattern] [COUNT count] [NOSCORES valkey+8.0.0]',
  },
  (ctx, argv) => {
    const cursor = cursorArg(argv[2], ctx.compat);
    const zset = lookUpZSetForRead(ctx, argv[1]);
    if (zset === undefined) return scanReply(0, EMPTY_ARRAY);
    const { count, matchesPattern, omitsValues } = parseScanOptions(ctx.compat, argv, 'zset');
    const found: Reply[] = [];
    const inList = zset.encoding() === 'listpack';
    const shortens = inList && ctx.compat.shortensDoubles;
    const next = zset.scan(cursor, count, (score, member) => {
      if (matchesPattern !== undefined && !matchesPattern(member)) return;
      allocationMeter.reserveOrThrow(2 * ESTIMATED_BYTES.pushed + ESTIMATED_BYTES.object);
      found.push(member);
      if (!omitsValues) found.push(formatScore(score, inList, shortens));
    });
    return scanReply(next, found);
  },
);

/** Formats a score for ZSCAN. Scores that a listpack stores as integers are written in full, without an exponent. */
function formatScore(score: number, inList: boolean, shortens: boolean): ByteString {
  if (inList && Number.isInteger(score) && Math.abs(score) <= MAX_LISTPACK_INTEGER)
    return bytes(Math.abs(score) <= Number.MAX_SAFE_INTEGER ? String(score) : String(BigInt(score)));
  return shortens ? formatShortest(score) : formatG(score, SCORE_DIGITS);
}
