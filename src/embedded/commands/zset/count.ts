/** Sorted set commands that count or remove a range: ZCOUNT, ZLEXCOUNT, ZREMRANGEBYRANK, -BYSCORE and -BYLEX. */
import { integerArg } from '../../core/command/argument.ts';
import type { Argv, Command } from '../../core/command/command.ts';
import { keyAt } from '../../core/command/key-spec.ts';
import type { Context } from '../../core/run/context.ts';
import { command } from '../../core/run/handler.ts';
import { lookUpZSetForRead, lookUpZSetForWrite, type ZSetValue } from '../../keyspace/value/zset.ts';
import type { RankRange } from '../../keyspace/value/zset-entry.ts';
import { parseLexRange, parseScoreRange, rankRange } from './interval.ts';

/**
 * Parses the range bounds in arguments 2 and 3. Returns a function that finds the ranks of that range in a sorted set.
 */
type RangeParser = (argv: Argv<4>, ctx: Context) => (zset: ZSetValue) => RankRange;

const parseRankRangeArgs: RangeParser = (argv) => {
  const start = integerArg(argv[2]);
  const stop = integerArg(argv[3]);
  return ({ size }) => rankRange(size, start, stop);
};

const parseScoreRangeArgs: RangeParser = (argv, ctx) => {
  const range = parseScoreRange(argv[2], argv[3], ctx);
  return (zset) => zset.ranksInScoreRange(range);
};

const parseLexRangeArgs: RangeParser = (argv) => {
  const range = parseLexRange(argv[2], argv[3]);
  return (zset) => zset.ranksInLexRange(range, { reverse: false, skipCount: 0 });
};

interface RangeCommandSpec {
  readonly name: string;
  readonly since: string;
  readonly summary: string;
  readonly syntax: string;
}

function createCountCommand(spec: RangeCommandSpec, parseRange: RangeParser): Command {
  return command(
    {
      ...spec,
      group: 'sorted-set',
      complexity: 'O(log N) where N is the size of the sorted set.',
      cost: 'skiplist-range',
      arity: 4,
      flags: 'readonly fast',
      acl: 'read sortedset fast',
      keys: [keyAt(1, 'RO ACCESS')],
      reply: 'integer',
    },
    (ctx, argv) => {
      const ranksIn = parseRange(argv, ctx);
      const zset = lookUpZSetForRead(ctx, argv[1]);
      if (zset === undefined) return 0;
      const { start, stop } = ranksIn(zset);
      return stop - start;
    },
  );
}

export const zcount = createCountCommand(
  {
    name: 'zcount',
    since: '2.0.0',
    summary: 'Counts the members of a sorted set with scores in a range.',
    syntax: 'key min<double> max<double>',
  },
  parseScoreRangeArgs,
);

export const zlexcount = createCountCommand(
  {
    name: 'zlexcount',
    since: '2.8.9',
    summary: 'Counts the members of a sorted set in a lexicographic range. All scores must be equal.',
    syntax: 'key min max',
  },
  parseLexRangeArgs,
);

/** Creates a command that removes a range. Its keyspace event is named after the command. */
function createRemoveCommand(spec: RangeCommandSpec, parseRange: RangeParser): Command {
  return command(
    {
      ...spec,
      group: 'sorted-set',
      complexity: 'O(log N + M) where N is the size of the sorted set and M the number of members removed.',
      cost: 'skiplist-range',
      arity: 4,
      flags: 'write',
      acl: 'write sortedset slow',
      keys: [keyAt(1, 'RW DELETE')],
      reply: 'integer',
    },
    (ctx, argv) => {
      const ranksIn = parseRange(argv, ctx);
      const key = argv[1];
      const zset = lookUpZSetForWrite(ctx, key);
      if (zset === undefined) return 0;
      const { start, stop } = ranksIn(zset);
      if (start >= stop) return 0;
      const removed = zset.entries.deleteRange(start, stop);
      ctx.recordWrite('z', spec.name, key, removed);
      if (zset.size === 0) ctx.deleteEmptiedKey(key);
      return removed;
    },
  );
}

export const zremrangebyrank = createRemoveCommand(
  {
    name: 'zremrangebyrank',
    since: '2.0.0',
    summary: 'Removes the members of a sorted set between two ranks.',
    syntax: 'key start stop',
  },
  parseRankRangeArgs,
);

export const zremrangebyscore = createRemoveCommand(
  {
    name: 'zremrangebyscore',
    since: '1.2.0',
    summary: 'Removes the members of a sorted set with scores in a range.',
    syntax: 'key min<double> max<double>',
  },
  parseScoreRangeArgs,
);

export const zremrangebylex = createRemoveCommand(
  {
    name: 'zremrangebylex',
    since: '2.8.9',
    summary: 'Removes the members of a sorted set in a lexicographic range. All scores must be equal.',
    syntax: 'key min max',
  },
  parseLexRangeArgs,
);
