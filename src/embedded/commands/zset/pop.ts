/**
 * Commands that pop the members with the lowest or highest scores: ZPOPMIN, ZPOPMAX, ZMPOP, and the blocking BZPOPMIN,
 * BZPOPMAX and BZMPOP. ZMPOP and the blocking commands are propagated as ZPOPMIN or ZPOPMAX.
 */

import type { ByteString } from '../../../base/bytes.ts';
import { NOT_POSITIVE, SYNTAX_ERROR } from '../../../base/error-reply.ts';
import { allocationMeter } from '../../../base/memory/allocation-meter.ts';
import { Double, EMPTY_ARRAY, ErrorReply, NULL_ARRAY, type Reply } from '../../../base/reply.ts';
import { boundedArg, isKeyword, timeoutArg } from '../../core/command/argument.ts';
import { type Argv, arg, type Command } from '../../core/command/command.ts';
import { keyAt, keyRange, keysByNumkeys } from '../../core/command/key-spec.ts';
import { Block, type Outcome } from '../../core/command/outcome.ts';
import type { Context } from '../../core/run/context.ts';
import { command } from '../../core/run/handler.ts';
import { lookUpZSetForWrite, ZSetValue } from '../../keyspace/value/zset.ts';
import { estimateScoredEntryBytes } from './result.ts';

const NUMKEYS_NOT_POSITIVE = new ErrorReply('ERR numkeys should be greater than 0');
const COUNT_NOT_POSITIVE = new ErrorReply('ERR count should be greater than 0');

type PopSide = 'min' | 'max';
const ADJECTIVE_BY_SIDE = { min: 'lowest', max: 'highest' } as const;
const EVENT_BY_SIDE = { min: 'zpopmin', max: 'zpopmax' } as const;
const PROPAGATED_COMMAND_BY_SIDE = { min: 'ZPOPMIN', max: 'ZPOPMAX' } as const;

/** How many members to pop from which end, and whether the reply is an array of pairs or a flat array. */
interface PopOptions {
  readonly side: PopSide;
  readonly count: number;
  readonly repliesInPairs: boolean;
}

/** Pops up to `count` members (at least one), and deletes the key if it becomes empty. */
function popMembers(
  ctx: Context,
  key: ByteString,
  zset: ZSetValue,
  { side, count, repliesInPairs }: PopOptions,
): Reply[] {
  const { entries } = zset;
  const { size } = entries;
  const taken = Math.min(count, size);
  allocationMeter.reserveOrThrow(taken * estimateScoredEntryBytes(repliesInPairs));
  const popped: Reply[] = [];
  const keep = repliesInPairs
    ? (score: number, member: ByteString) => void popped.push([member, new Double(score)])
    : (score: number, member: ByteString) => void popped.push(member, new Double(score));
  if (side === 'min') entries.deleteRange(0, taken, keep);
  else {
    entries.rangeReverse(size - taken, size, keep);
    entries.deleteRange(size - taken, size);
  }
  ctx.recordWrite('z', EVENT_BY_SIDE[side], key, taken);
  if (entries.size === 0) ctx.deleteEmptiedKey(key);
  return popped;
}

function popCommand(side: PopSide): Command {
  return command(
    {
      name: `zpop${side}`,
      summary: `Removes the members with the ${ADJECTIVE_BY_SIDE[side]} scores from a sorted set and returns them.`,
      since: '5.0.0',
      group: 'sorted-set',
      complexity: 'O(M*log N) where N is the size of the sorted set and M the number of members popped.',
      arity: -2,
      flags: 'write fast',
      acl: 'write sortedset fast',
      keys: [keyAt(1, 'RW ACCESS DELETE')],
      syntax: 'key [count]',
      reply: 'string|double[] | [string double][] with count',
    },
    (ctx, argv) => {
      if (argv.length > 3) throw SYNTAX_ERROR;
      const counted = argv.length === 3;
      const count = counted ? boundedArg(arg(argv, 2), 0, Infinity, NOT_POSITIVE) : 1;
      const zset = lookUpZSetForWrite(ctx, argv[1]);
      if (zset === undefined || count === 0) return EMPTY_ARRAY;
      return popMembers(ctx, argv[1], zset, { side, count, repliesInPairs: counted && ctx.resp === 3 });
    },
  );
}

export const zpopmin = popCommand('min');
export const zpopmax = popCommand('max');

/** Pops one member for BZPOPMIN or BZPOPMAX. The reply is a flat array of key, member and score. */
function popOne(ctx: Context, key: ByteString, zset: ZSetValue, side: PopSide): Reply {
  const popped = popMembers(ctx, key, zset, { side, count: 1, repliesInPairs: false });
  ctx.propagateAs(PROPAGATED_COMMAND_BY_SIDE[side], key);
  return [key, ...popped];
}

/** The arguments of ZMPOP and BZMPOP. */
interface MultiPopRequest {
  readonly keys: readonly ByteString[];
  readonly side: PopSide;
  readonly count: number;
}

function popMany(ctx: Context, key: ByteString, zset: ZSetValue, { side, count }: MultiPopRequest): Reply {
  const popped = popMembers(ctx, key, zset, { side, count, repliesInPairs: true });
  ctx.propagateAs(PROPAGATED_COMMAND_BY_SIDE[side], key, String(popped.length));
  return [key, popped];
}

/** Parses `numkeys key [key ...] MIN|MAX [COUNT count]` from index `from`. */
function parseMultiPop(argv: Argv, from: number): MultiPopRequest {
  const numkeys = boundedArg(arg(argv, from), 1, Infinity, NUMKEYS_NOT_POSITIVE);
  const whereAt = from + numkeys + 1;
  const side = isKeyword(argv[whereAt], 'MIN') ? 'min' : isKeyword(argv[whereAt], 'MAX') ? 'max' : undefined;
  if (side === undefined) throw SYNTAX_ERROR;
  let count: number | undefined;
  for (let i = whereAt + 1; i < argv.length; i += 2) {
    if (count !== undefined || !isKeyword(argv[i], 'COUNT') || i + 1 === argv.length) throw SYNTAX_ERROR;
    count = boundedArg(arg(argv, i + 1), 1, Infinity, COUNT_NOT_POSITIVE);
  }
  return { keys: argv.slice(from + 1, whereAt), side, count: count ?? 1 };
}

/** Pops from the first non-empty key. Returns undefined if all keys are empty. */
function popFromFirstNonEmpty(
  ctx: Context,
  keys: readonly ByteString[],
  pop: (key: ByteString, zset: ZSetValue) => Reply,
): Reply | undefined {
  for (const key of keys) {
    const zset = lookUpZSetForWrite(ctx, key);
    if (zset !== undefined) return pop(key, zset);
  }
  return undefined;
}

export const zmpop = command(
  {
    name: 'zmpop',
    summary: 'Pops the lowest or highest scoring members from the first non-empty sorted set.',
    since: '7.0.0',
    group: 'sorted-set',
    complexity:
      'O(K + M*log N) where K is the number of keys, N the size of the sorted set and M the number of members popped.',
    arity: -4,
    flags: 'write movablekeys',
    acl: 'write sortedset slow',
    keys: [keysByNumkeys(1, 'RW ACCESS DELETE')],
    syntax: 'numkeys key ... where(MIN|MAX) [COUNT count]',
    reply: 'other?',
  },
  (ctx, argv) => {
    const asked = parseMultiPop(argv, 1);
    return popFromFirstNonEmpty(ctx, asked.keys, (key, zset) => popMany(ctx, key, zset, asked)) ?? NULL_ARRAY;
  },
);

/** Pops immediately if possible, and blocks otherwise. The client stays blocked if a key is set to another type. */
function popOrWait(
  ctx: Context,
  keys: readonly ByteString[],
  timeoutMs: number,
  pop: (key: ByteString, zset: ZSetValue) => Reply,
): Outcome {
  const reply = popFromFirstNonEmpty(ctx, keys, (key, zset) => pop(key, zset));
  if (reply !== undefined) return reply;
  return new Block(keys, timeoutMs, NULL_ARRAY, (key) => {
    const value = ctx.db.lookUpForWrite(key);
    return value instanceof ZSetValue ? pop(key, value) : undefined;
  });
}

function blockingPopCommand(side: PopSide): Command {
  return command(
    {
      name: `bzpop${side}`,
      summary: `Pops the member with the ${ADJECTIVE_BY_SIDE[side]} score from the first non-empty sorted set, blocking if all are empty.`,
      since: '5.0.0',
      group: 'sorted-set',
      complexity: 'O(log N) where N is the size of the sorted set.',
      arity: -3,
      flags: 'write noscript blocking fast',
      acl: 'write sortedset fast blocking',
      keys: [keyRange(1, -2, 1, 'RW ACCESS DELETE')],
      syntax: 'key ... timeout',
      reply: 'other?',
      history: ['6.0.0 The timeout can be fractional.'],
    },
    (ctx, argv) => {
      const timeoutMs = timeoutArg(arg(argv, argv.length - 1), ctx);
      return popOrWait(ctx, argv.slice(1, -1), timeoutMs, (key, zset) => popOne(ctx, key, zset, side));
    },
  );
}

export const bzpopmin = blockingPopCommand('min');
export const bzpopmax = blockingPopCommand('max');

export const bzmpop = command(
  {
    name: 'bzmpop',
    summary:
      'Pops the lowest or highest scoring members from the first non-empty sorted set, blocking if all are empty.',
    since: '7.0.0',
    group: 'sorted-set',
    complexity:
      'O(K + M*log N) where K is the number of keys, N the size of the sorted set and M the number of members popped.',
    arity: -5,
    flags: 'write blocking movablekeys',
    acl: 'write sortedset slow blocking',
    keys: [keysByNumkeys(2, 'RW ACCESS DELETE')],
    syntax: 'timeout numkeys key ... where(MIN|MAX) [COUNT count]',
    reply: 'other?',
  },
  (ctx, argv) => {
    const asked = parseMultiPop(argv, 2);
    const timeoutMs = timeoutArg(argv[1], ctx);
    return popOrWait(ctx, asked.keys, timeoutMs, (key, zset) => popMany(ctx, key, zset, asked));
  },
);
