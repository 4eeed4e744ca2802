/** List commands that read: LLEN, LINDEX, LRANGE, LPOS. */

import type { ByteString } from '../../../base/bytes.ts';
import { SYNTAX_ERROR } from '../../../base/error-reply.ts';
import { allocationMeter, ESTIMATED_BYTES } from '../../../base/memory/allocation-meter.ts';
import { EMPTY_ARRAY, ErrorReply, type Reply } from '../../../base/reply.ts';
import { boundedArg, int64Arg, integerArg, isKeyword } from '../../core/command/argument.ts';
import { type Argv, arg } from '../../core/command/command.ts';
import { keyAt } from '../../core/command/key-spec.ts';
import type { Context } from '../../core/run/context.ts';
import { command } from '../../core/run/handler.ts';
import { ListValue } from '../../keyspace/value/list.ts';
import { expectClass } from '../../keyspace/value/value.ts';

export const llen = command(
  {
    name: 'llen',
    summary: 'Returns the length of a list.',
    since: '1.0.0',
    group: 'list',
    complexity: 'O(1)',
    arity: 2,
    flags: 'readonly fast',
    acl: 'read list fast',
    keys: [keyAt(1, 'RO')],
    syntax: 'key',
    reply: 'integer',
  },
  (ctx, argv) => lookUpListForRead(ctx, argv[1])?.length ?? 0,
);

export const lindex = command(
  {
    name: 'lindex',
    summary: 'Returns the list element at an index. Negative indexes count from the tail.',
    since: '1.0.0',
    group: 'list',
    complexity: 'O(1)',
    cost: 'list-index',
    arity: 3,
    flags: 'readonly',
    acl: 'read list slow',
    keys: [keyAt(1, 'RO ACCESS')],
    syntax: 'key index',
    reply: 'string?',
  },
  (ctx, argv) => {
    const list = lookUpListForRead(ctx, argv[1]);
    if (list === undefined) return null;
    const index = integerArg(argv[2]);
    return list.items.get(index < 0 ? list.length + index : index) ?? null;
  },
);

export const lrange = command(
  {
    name: 'lrange',
    summary: 'Returns the list elements in an inclusive range of indexes.',
    since: '1.0.0',
    group: 'list',
    complexity: 'O(N) where N is the number of elements returned.',
    cost: 'list-index',
    arity: 4,
    flags: 'readonly',
    acl: 'read list slow',
    keys: [keyAt(1, 'RO ACCESS')],
    syntax: 'key start stop',
    reply: 'string[]',
  },
  (ctx, argv) => {
    const start = integerArg(argv[2]);
    const stop = integerArg(argv[3]);
    const list = lookUpListForRead(ctx, argv[1]);
    if (list === undefined) return EMPTY_ARRAY;
    const { length } = list;
    const [from, to] = [start < 0 ? length + start : start, (stop < 0 ? length + stop : stop) + 1];
    allocationMeter.reserveOrThrow(
      Math.max(0, Math.min(to, length) - Math.max(from, 0)) * ESTIMATED_BYTES.slot,
    );
    return list.items.slice(from, to);
  },
);

const ZERO_RANK = new ErrorReply(
  "ERR RANK can't be zero: use 1 to start from the first match, 2 from the second ... or use negative to start from the end of the list",
);
/** The most negative RANK. Redis's attempt to negate it overflows, so it behaves like -1. */
const MIN_RANK = -(2n ** 63n);
const RANK_OUT_OF_RANGE = new ErrorReply(
  `ERR value is out of range, value must between ${MIN_RANK + 1n} and ${-MIN_RANK - 1n}`,
);
const NEGATIVE_COUNT = new ErrorReply("ERR COUNT can't be negative");
const NEGATIVE_MAXLEN = new ErrorReply("ERR MAXLEN can't be negative");

export const lpos = command(
  {
    name: 'lpos',
    summary: 'Returns the indexes of the list elements that equal a value.',
    since: '6.0.6',
    group: 'list',
    complexity: 'O(N) where N is the length of the list, or MAXLEN when that is less.',
    cost: 'list-find',
    arity: -3,
    flags: 'readonly',
    acl: 'read list slow',
    keys: [keyAt(1, 'RO ACCESS')],
    syntax: 'key element [RANK rank] [COUNT num-matches] [MAXLEN len]',
    reply: 'integer? | integer[] with COUNT',
  },
  (ctx, argv) => {
    const options = parseLposOptions(argv, ctx.compat.limitsRank);
    const list = lookUpListForRead(ctx, argv[1]);
    const found = list === undefined ? [] : positionsOf(list, argv[2], options);
    return options.count === undefined ? (found[0] ?? null) : (found as Reply);
  },
);

interface LposOptions {
  /** RANK: the match to start from. A negative rank searches from the tail. */
  readonly rank: number;
  /** COUNT: the number of matches, or 0 for all. If undefined, one match is returned without an array. */
  readonly count: number | undefined;
  /** MAXLEN: the maximum number of elements to compare, or 0 for all. */
  readonly maxlen: number;
}

function parseLposOptions(argv: Argv, limitsRank: boolean): LposOptions {
  let rank = 1;
  let count: number | undefined;
  let maxlen = 0;
  for (let i = 3; i < argv.length; i += 2) {
    if (i + 1 === argv.length) throw SYNTAX_ERROR;
    const value = arg(argv, i + 1);
    if (isKeyword(argv[i], 'RANK')) {
      const exact = int64Arg(value);
      if (exact === MIN_RANK && limitsRank) throw RANK_OUT_OF_RANGE;
      rank = exact === MIN_RANK ? -1 : Number(exact);
      if (rank === 0) throw ZERO_RANK;
    } else if (isKeyword(argv[i], 'COUNT')) count = boundedArg(value, 0, Infinity, NEGATIVE_COUNT);
    else if (isKeyword(argv[i], 'MAXLEN')) maxlen = boundedArg(value, 0, Infinity, NEGATIVE_MAXLEN);
    else throw SYNTAX_ERROR;
  }
  return { rank, count, maxlen };
}

function positionsOf(list: ListValue, element: ByteString, options: LposOptions): number[] {
  const { items, length } = list;
  const backward = options.rank < 0;
  const reach = options.maxlen === 0 ? length : Math.min(options.maxlen, length);
  const max = options.count === undefined ? 1 : options.count || length;
  let skip = Math.abs(options.rank) - 1;
  const found: number[] = [];
  for (let seen = 0; seen < reach && found.length < max; seen++) {
    const at = backward ? length - 1 - seen : seen;
    if (items.get(at) !== element) continue;
    if (skip > 0) skip--;
    // Ask for the next growth of the array, which is the only thing that is allocated.
    else if (found.push(at) % 2 ** 16 === 0)
      allocationMeter.reserveOrThrow(found.length * (ESTIMATED_BYTES.pushed - ESTIMATED_BYTES.slot));
  }
  return found;
}

/** Looks up a list for reading. @throws ErrorReply WRONGTYPE if the key holds another type */
function lookUpListForRead(ctx: Context, key: ByteString): ListValue | undefined {
  return expectClass(ctx.db.lookUpForRead(key), ListValue);
}
