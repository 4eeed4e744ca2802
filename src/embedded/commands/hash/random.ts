/** HRANDFIELD: random fields of a hash. */

import { SYNTAX_ERROR } from '../../../base/error-reply.ts';
import { allocationMeter, ESTIMATED_BYTES } from '../../../base/memory/allocation-meter.ts';
import { EMPTY_ARRAY, ErrorReply, type Reply } from '../../../base/reply.ts';
import { int64Arg, isKeyword } from '../../core/command/argument.ts';
import { type Argv, arg } from '../../core/command/command.ts';
import { keyAt } from '../../core/command/key-spec.ts';
import {
  distinctRandomIndexes,
  randomIndex,
  randomIndexesWithRepeats,
  sampleCountArg,
} from '../../core/command/sample.ts';
import type { Context } from '../../core/run/context.ts';
import { command } from '../../core/run/handler.ts';
import type { HashValue } from '../../keyspace/value/hash.ts';
import { lookUpHashForRead } from './read.ts';

const COUNT_OUT_OF_RANGE = new ErrorReply('ERR value is out of range');
/** The largest count with WITHVALUES, where the reply has twice as many elements: LONG_MAX / 2. */
const MAX_COUNT_WITH_VALUES = 2n ** 62n - 1n;

export const hrandfield = command(
  {
    name: 'hrandfield',
    summary: 'Returns random fields of a hash, optionally with their values.',
    since: '6.2.0',
    group: 'hash',
    complexity: 'O(N) where N is the number of fields returned.',
    arity: -2,
    flags: 'readonly',
    acl: 'read hash slow',
    keys: [keyAt(1, 'RO ACCESS')],
    tips: ['nondeterministic_output'],
    syntax: 'key [options(count [WITHVALUES])]',
    reply: 'string? | string[] with count | [string string][] with WITHVALUES',
  },
  (ctx, argv) => {
    if (argv.length > 2) return randomFieldsReply(ctx, argv);
    const hash = lookUpHashForRead(ctx, argv[1]);
    return hash === undefined ? null : hash.fieldAt(randomIndex(hash.size, () => ctx.world.random()));
  },
);

function randomFieldsReply(ctx: Context, argv: Argv<-2>): Reply {
  const given = arg(argv, 2);
  const count = sampleCountArg(given);
  const withValues = argv.length > 3;
  if (argv.length > 4 || (withValues && !isKeyword(argv[3], 'WITHVALUES'))) throw SYNTAX_ERROR;
  if (withValues && isTooManyPairs(int64Arg(given))) throw COUNT_OUT_OF_RANGE;
  const hash = lookUpHashForRead(ctx, argv[1]);
  if (hash === undefined || count === 0) return EMPTY_ARRAY;
  if (count >= hash.size && !withValues) return hash.fields();
  const indexes = pickIndexes(ctx, hash, count);
  if (!withValues) return indexes.map((index) => hash.fieldAt(index));
  allocationMeter.reserveOrThrow(indexes.length * (ESTIMATED_BYTES.tuple + ESTIMATED_BYTES.pushed));
  return ctx.resp === 2
    ? indexes.flatMap((index) => [hash.fieldAt(index), hash.valueAt(index)])
    : indexes.map((index) => [hash.fieldAt(index), hash.valueAt(index)]);
}

function isTooManyPairs(count: number | bigint): boolean {
  return typeof count === 'bigint' && (count > MAX_COUNT_WITH_VALUES || count < -MAX_COUNT_WITH_VALUES);
}

/** Picks the indexes of the fields to return. If `count` is at least the hash's size, returns all of them in order. */
function pickIndexes(ctx: Context, hash: HashValue, count: number): readonly number[] {
  const random = () => ctx.world.random();
  if (count < 0) return randomIndexesWithRepeats(hash.size, -count, random);
  if (count >= hash.size) return Array.from({ length: hash.size }, (_, index) => index);
  return distinctRandomIndexes(hash.size, count, random);
}
