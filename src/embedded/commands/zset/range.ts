/**
 * Commands that return a range of a sorted set: ZRANGE, ZRANGESTORE, and older commands such as ZREVRANGEBYSCORE. As in
 * Redis, the older commands are ZRANGE with some options fixed.
 */

import type { ByteString } from '../../../base/bytes.ts';
import { SYNTAX_ERROR } from '../../../base/error-reply.ts';
import { allocationMeter, ESTIMATED_BYTES } from '../../../base/memory/allocation-meter.ts';
import { EMPTY_ARRAY, ErrorReply, type Reply } from '../../../base/reply.ts';
import { integerArg, isKeyword } from '../../core/command/argument.ts';
import { type Argv, arg, type CommandSpec } from '../../core/command/command.ts';
import { keyAt } from '../../core/command/key-spec.ts';
import type { Context } from '../../core/run/context.ts';
import { command } from '../../core/run/handler.ts';
import { lookUpZSetForRead, type ZSetValue } from '../../keyspace/value/zset.ts';
import type { RankRange } from '../../keyspace/value/zset-entry.ts';
import { applyLimit, parseLexRange, parseScoreRange, rankRange, reverseRanks } from './interval.ts';
import { entriesReply, scoresAsStored, storeResult, WITH_SCORES_REPLY_TYPE } from './result.ts';

const LIMIT_WITH_RANK_RANGE = new ErrorReply(
  'ERR syntax error, LIMIT is only supported in combination with either BYSCORE or BYLEX',
);
const WITHSCORES_WITH_BYLEX = new ErrorReply(
  'ERR syntax error, WITHSCORES not supported in combination with BYLEX',
);

type RangeKind = 'rank' | 'score' | 'lex';

/** The options that are implied by a command's name. Those left undefined are parsed from the request. */
interface ImpliedOptions {
  readonly by?: RangeKind;
  readonly reverse?: boolean;
}

/** All options of a request, whether implied or parsed. */
interface RangeQuery {
  by: RangeKind | undefined;
  reverse: boolean | undefined;
  withScores: boolean;
  offset: number;
  limit: number;
}

/** Parses the options from index `from` onwards. */
function parseQuery(argv: Argv, from: number, implied: ImpliedOptions, storing: boolean): RangeQuery {
  const query: RangeQuery = {
    by: implied.by,
    reverse: implied.reverse,
    withScores: false,
    offset: 0,
    limit: -1,
  };
  for (let i = from; i < argv.length; i++) {
    const argument = argv[i];
    if (!storing && isKeyword(argument, 'WITHSCORES')) query.withScores = true;
    else if (isKeyword(argument, 'LIMIT') && i + 2 < argv.length) {
      query.offset = integerArg(arg(argv, ++i));
      query.limit = integerArg(arg(argv, ++i));
    } else if (query.reverse === undefined && isKeyword(argument, 'REV')) query.reverse = true;
    else if (query.by === undefined && isKeyword(argument, 'BYLEX')) query.by = 'lex';
    else if (query.by === undefined && isKeyword(argument, 'BYSCORE')) query.by = 'score';
    else throw SYNTAX_ERROR;
  }
  if (query.limit !== -1 && (query.by ?? 'rank') === 'rank') throw LIMIT_WITH_RANK_RANGE;
  if (query.withScores && query.by === 'lex') throw WITHSCORES_WITH_BYLEX;
  return query;
}

/**
 * Parses the bounds of a rank, score or lexicographic range. Returns a function that finds the range's ranks in a
 * sorted set.
 */
function parseRange(
  ctx: Context,
  [first, second]: readonly [ByteString, ByteString],
  query: RangeQuery,
): (zset: ZSetValue) => RankRange {
  const { offset, limit } = query;
  const reverse = query.reverse === true;
  if (query.by === 'score') {
    const range = reverse ? parseScoreRange(second, first, ctx) : parseScoreRange(first, second, ctx);
    return (zset) => applyLimit(zset.ranksInScoreRange(range), offset, limit, reverse);
  }
  if (query.by === 'lex') {
    const range = reverse ? parseLexRange(second, first) : parseLexRange(first, second);
    return (zset) =>
      applyLimit(zset.ranksInLexRange(range, { reverse, skipCount: offset }), 0, limit, reverse);
  }
  const start = integerArg(first);
  const stop = integerArg(second);
  return ({ size }) => {
    const ranks = rankRange(size, start, stop);
    return reverse ? reverseRanks(ranks, size) : ranks;
  };
}

function rangeReply(ctx: Context, argv: Argv<-4>, implied: ImpliedOptions): Reply {
  const query = parseQuery(argv, 4, implied, false);
  const ranksIn = parseRange(ctx, [arg(argv, 2), arg(argv, 3)], query);
  const zset = lookUpZSetForRead(ctx, argv[1]);
  if (zset === undefined) return EMPTY_ARRAY;
  const { withScores } = query;
  return entriesReply(zset, ranksIn(zset), { reverse: query.reverse === true, withScores, resp: ctx.resp });
}

/** Creates a command that returns a range of one sorted set. */
function rangeCommand(
  spec: Pick<CommandSpec, 'name' | 'summary' | 'since' | 'syntax' | 'reply' | 'history' | 'deprecated'>,
  implied: ImpliedOptions,
): ReturnType<typeof command> {
  return command(
    {
      ...spec,
      group: 'sorted-set',
      complexity: 'O(log N + M) where N is the size of the sorted set and M the number of members returned.',
      cost: 'skiplist-range',
      arity: -4,
      flags: 'readonly',
      acl: 'read sortedset slow',
      keys: [keyAt(1, 'RO ACCESS')],
    },
    (ctx, argv) => rangeReply(ctx, argv, implied),
  );
}

export const zrange = rangeCommand(
  {
    name: 'zrange',
    summary: 'Returns a range of a sorted set, by rank, by score or lexicographically.',
    since: '1.2.0',
    syntax:
      'key start<string> stop<string> [sortby(BYSCORE|BYLEX) +6.2.0] [REV +6.2.0] [LIMIT offset_count(offset count) +6.2.0] [WITHSCORES]',
    reply: WITH_SCORES_REPLY_TYPE,
  },
  {},
);

export const zrevrange = rangeCommand(
  {
    name: 'zrevrange',
    summary: 'Returns a range of a sorted set by rank, from the highest score down.',
    since: '1.2.0',
    syntax: 'key start stop [WITHSCORES]',
    reply: WITH_SCORES_REPLY_TYPE,
    deprecated: ['6.2.0', '`ZRANGE` with `REV`'],
  },
  { by: 'rank', reverse: true },
);

export const zrangebyscore = rangeCommand(
  {
    name: 'zrangebyscore',
    summary: 'Returns the members of a sorted set with scores in a range.',
    since: '1.0.5',
    syntax: 'key min<double> max<double> [WITHSCORES +2.0.0] [LIMIT offset_count(offset count)]',
    reply: WITH_SCORES_REPLY_TYPE,
    deprecated: ['6.2.0', '`ZRANGE` with `BYSCORE`'],
  },
  { by: 'score', reverse: false },
);

export const zrevrangebyscore = rangeCommand(
  {
    name: 'zrevrangebyscore',
    summary: 'Returns the members of a sorted set with scores in a range, from the highest down.',
    since: '2.2.0',
    syntax: 'key max<double> min<double> [WITHSCORES] [LIMIT offset_count(offset count)]',
    reply: WITH_SCORES_REPLY_TYPE,
    history: ['2.1.6 Range bounds can be exclusive.'],
    deprecated: ['6.2.0', '`ZRANGE` with `REV` and `BYSCORE`'],
  },
  { by: 'score', reverse: true },
);

export const zrangebylex = rangeCommand(
  {
    name: 'zrangebylex',
    summary: 'Returns the members of a sorted set in a lexicographic range. All scores must be equal.',
    since: '2.8.9',
    syntax: 'key min max [LIMIT offset_count(offset count)]',
    reply: 'string[]',
    deprecated: ['6.2.0', '`ZRANGE` with `BYLEX`'],
  },
  { by: 'lex', reverse: false },
);

export const zrevrangebylex = rangeCommand(
  {
    name: 'zrevrangebylex',
    summary: 'Returns the members of a sorted set in a lexicographic range, in reverse order.',
    since: '2.8.9',
    syntax: 'key max min [LIMIT offset_count(offset count)]',
    reply: 'string[]',
    deprecated: ['6.2.0', '`ZRANGE` with `REV` and `BYLEX`'],
  },
  { by: 'lex', reverse: true },
);

export const zrangestore = command(
  {
    name: 'zrangestore',
    summary: 'Stores a range of a sorted set at another key.',
    since: '6.2.0',
    group: 'sorted-set',
    complexity: 'O(log N + M) where N is the size of the sorted set and M the number of members stored.',
    cost: 'skiplist-range',
    arity: -5,
    flags: 'write denyoom',
    acl: 'write sortedset slow',
    keys: [keyAt(1, 'OW UPDATE'), keyAt(2, 'RO ACCESS')],
    syntax: 'dst src@1 min max [sortby(BYSCORE|BYLEX)] [REV] [LIMIT offset_count(offset count)]',
    reply: 'integer',
  },
  (ctx, argv) => {
    const query = parseQuery(argv, 5, {}, true);
    const ranksIn = parseRange(ctx, [arg(argv, 3), arg(argv, 4)], query);
    const source = lookUpZSetForRead(ctx, argv[2]);
    const scores: number[] = [];
    const members: ByteString[] = [];
    if (source !== undefined) {
      const { start, stop } = ranksIn(source);
      allocationMeter.reserveOrThrow(Math.max(0, stop - start) * 2 * ESTIMATED_BYTES.pushed);
      source.entries.range(start, stop, (score, member) => {
        scores.push(score);
        members.push(member);
      });
    }
    const gathered = { reverse: query.reverse === true, isSizeKnown: (query.by ?? 'rank') === 'rank' };
    const result = { scores: scoresAsStored({ scores, members }, gathered, ctx.config), members };
    return storeResult(ctx, argv[1], result, 'zrangestore');
  },
);
