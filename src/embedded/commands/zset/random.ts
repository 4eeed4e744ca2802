/** ZRANDMEMBER: returns random members of a sorted set, optionally with their scores. */

import { SYNTAX_ERROR } from '../../../base/error-reply.ts';
import { allocationMeter } from '../../../base/memory/allocation-meter.ts';
import { Double, EMPTY_ARRAY, ErrorReply, type Reply } from '../../../base/reply.ts';
import { isKeyword } from '../../core/command/argument.ts';
import { arg } from '../../core/command/command.ts';
import { keyAt } from '../../core/command/key-spec.ts';
import {
  distinctRandomIndexes,
  randomIndex,
  randomIndexesWithRepeats,
  sampleCountArg,
} from '../../core/command/sample.ts';
import { command } from '../../core/run/handler.ts';
import { lookUpZSetForRead, type ZSetValue } from '../../keyspace/value/zset.ts';
import { entriesReply, estimateScoredEntryBytes } from './result.ts';

const COUNT_OUT_OF_RANGE = new ErrorReply('ERR value is out of range');
/**
 * The limit on the count when WITHSCORES is given. It is half the 64-bit range, because the reply has two elements per
 * member.
 */
const MAX_COUNT_WITH_SCORES = 2 ** 62;

export const zrandmember = command(
  {
    name: 'zrandmember',
    summary: 'Returns random members of a sorted set without removing them.',
    since: '6.2.0',
    group: 'sorted-set',
    complexity: 'O(N) where N is the number of members returned.',
    arity: -2,
    flags: 'readonly',
    acl: 'read sortedset slow',
    keys: [keyAt(1, 'RO ACCESS')],
    tips: ['nondeterministic_output'],
    syntax: 'key [options(count [WITHSCORES])]',
    reply: 'string? | string[] with count | [string double][] with WITHSCORES',
  },
  (ctx, argv) => {
    const random = () => ctx.world.random();
    if (argv.length === 2) {
      const entries = lookUpZSetForRead(ctx, argv[1])?.entries;
      return entries === undefined ? null : entries.memberAt(randomIndex(entries.size, random));
    }
    const count = sampleCountArg(arg(argv, 2));
    const withScores = argv.length > 3;
    if (argv.length > 4 || (withScores && !isKeyword(argv[3], 'WITHSCORES'))) throw SYNTAX_ERROR;
    if (withScores && Math.abs(count) >= MAX_COUNT_WITH_SCORES) throw COUNT_OUT_OF_RANGE;
    const zset = lookUpZSetForRead(ctx, argv[1]);
    if (zset === undefined || count === 0) return EMPTY_ARRAY;
    const { size } = zset;
    if (count >= size)
      return entriesReply(zset, { start: 0, stop: size }, { reverse: true, withScores, resp: ctx.resp });
    const indexes =
      count < 0 ? randomIndexesWithRepeats(size, -count, random) : distinctRandomIndexes(size, count, random);
    return withScores
      ? membersWithScoresReply(zset, indexes, ctx.resp)
      : indexes.map((index) => zset.entries.memberAt(index));
  },
);

function membersWithScoresReply({ entries }: ZSetValue, indexes: readonly number[], resp: 2 | 3): Reply {
  allocationMeter.reserveOrThrow(indexes.length * estimateScoredEntryBytes(resp === 3));
  const reply: Reply[] = [];
  for (const index of indexes) {
    const member = entries.memberAt(index);
    const score = new Double(entries.scoreAt(index));
    if (resp === 3) reply.push([member, score]);
    else reply.push(member, score);
  }
  return reply;
}
