/** Sorted set commands that set scores: ZADD and ZINCRBY. */
import { SYNTAX_ERROR } from '../../../base/error-reply.ts';
import { Double, ErrorReply, type Reply } from '../../../base/reply.ts';
import { floatArg, isKeyword } from '../../core/command/argument.ts';
import { type Argv, arg } from '../../core/command/command.ts';
import { keyAt } from '../../core/command/key-spec.ts';
import type { Context } from '../../core/run/context.ts';
import { command } from '../../core/run/handler.ts';
import { lookUpZSetForWrite, ZSetValue } from '../../keyspace/value/zset.ts';
import { MEMBER_ADDED, MEMBER_UNCHANGED, SCORE_UPDATED } from '../../keyspace/value/zset-entry.ts';

const XX_AND_NX = new ErrorReply('ERR XX and NX options at the same time are not compatible');
const GT_LT_NX = new ErrorReply('ERR GT, LT, and/or NX options at the same time are not compatible');
const INCR_NEEDS_ONE_PAIR = new ErrorReply('ERR INCR option supports a single increment-element pair');
const RESULT_NAN = new ErrorReply('ERR resulting score is not a number (NaN)');

const NX = 1;
const XX = 2;
const GT = 4;
const LT = 8;
const CH = 16;
const INCR = 32;
/** Options whose result depends on the member's current score. */
const SCORE_DEPENDENT_OPTIONS = NX | XX | GT | LT | INCR;

const OPTION_BITS: readonly (readonly [string, number])[] = [
  ['NX', NX],
  ['XX', XX],
  ['CH', CH],
  ['INCR', INCR],
  ['GT', GT],
  ['LT', LT],
];
/** The length of the longest option name. */
const MAX_OPTION_LENGTH = 4;

export const zadd = command(
  {
    name: 'zadd',
    summary: 'Adds members to a sorted set, or updates their scores.',
    since: '1.2.0',
    group: 'sorted-set',
    complexity: 'O(log N) for each member given, where N is the size of the sorted set.',
    cost: 'skiplist-members',
    arity: -4,
    flags: 'write denyoom fast',
    acl: 'write sortedset fast',
    keys: [keyAt(1, 'RW UPDATE')],
    syntax:
      'key [condition(NX|XX) +3.0.2] [comparison(GT|LT) +6.2.0] [change=CH +3.0.2] [increment=INCR +3.0.2] score_member(score member) ...',
    reply: 'integer | double? with INCR',
    history: ['2.4.0 Accepts multiple members.'],
  },
  (ctx, argv) => runZadd(ctx, argv, 0),
);

export const zincrby = command(
  {
    name: 'zincrby',
    summary: 'Increments the score of a sorted set member, adding the member if necessary.',
    since: '1.2.0',
    group: 'sorted-set',
    complexity: 'O(log N) where N is the size of the sorted set.',
    cost: 'skiplist-members',
    arity: 4,
    flags: 'write denyoom fast',
    acl: 'write sortedset fast',
    keys: [keyAt(1, 'RW ACCESS UPDATE')],
    syntax: 'key increment!double member',
    reply: 'double',
  },
  (ctx, argv) => runZadd(ctx, argv, INCR),
);

/**
 * Implements ZADD and ZINCRBY, like zaddGenericCommand in Redis. ZINCRBY is ZADD with INCR, and parses the same
 * options.
 */
function runZadd(ctx: Context, argv: Argv<-4>, given: number): Reply {
  let first = 2;
  let options = given;
  for (; first < argv.length; first++) {
    const option = optionBitAt(argv, first);
    if (option === 0) break;
    options |= option;
  }
  const argCount = argv.length - first;
  if (argCount === 0 || argCount % 2 !== 0) throw SYNTAX_ERROR;
  if (options !== 0) checkOptions(options, argCount);
  return argCount === 2 ? addOne(ctx, argv, first, options) : addSeveral(ctx, argv, first, options);
}

function optionBitAt(argv: Argv, position: number): number {
  const argument = arg(argv, position);
  if (argument.length > MAX_OPTION_LENGTH || argument.charCodeAt(0) < 65) return 0;
  for (const [name, bit] of OPTION_BITS) if (isKeyword(argument, name)) return bit;
  return 0;
}

function checkOptions(options: number, argCount: number): void {
  if ((options & NX) !== 0 && (options & XX) !== 0) throw XX_AND_NX;
  const exclusive = options & (GT | LT | NX);
  if ((exclusive & (exclusive - 1)) !== 0) throw GT_LT_NX;
  if ((options & INCR) !== 0 && argCount > 2) throw INCR_NEEDS_ONE_PAIR;
}

/** Fast path for a single score-member pair, which needs no array of scores. */
function addOne(ctx: Context, argv: Argv<-4>, first: number, options: number): Reply {
  const key = argv[1];
  const score = floatArg(arg(argv, first));
  const zset = getOrCreateZSet(ctx, argv, options);
  if (zset === undefined) return zaddReply(options, 0, 0, undefined);
  const member = arg(argv, first + 1);
  const settled =
    (options & SCORE_DEPENDENT_OPTIONS) === 0
      ? score
      : resolveScore(zset.entries.scoreOf(member), score, options);
  const did = settled === undefined ? MEMBER_UNCHANGED : zset.add(settled, member, ctx.config);
  if (did !== MEMBER_UNCHANGED) ctx.recordWrite('z', (options & INCR) === 0 ? 'zadd' : 'zincr', key);
  return zaddReply(options, did === MEMBER_ADDED ? 1 : 0, did === SCORE_UPDATED ? 1 : 0, settled);
}

function addSeveral(ctx: Context, argv: Argv<-4>, first: number, options: number): Reply {
  const scores: number[] = [];
  for (let i = first; i < argv.length; i += 2) scores.push(floatArg(arg(argv, i)));
  const zset = getOrCreateZSet(ctx, argv, options);
  if (zset === undefined) return zaddReply(options, 0, 0, undefined);
  let added = 0;
  let updated = 0;
  for (let i = 0; i < scores.length; i++) {
    const member = arg(argv, first + 2 * i + 1);
    let score: number | undefined = scores[i]!;
    if ((options & SCORE_DEPENDENT_OPTIONS) !== 0)
      score = resolveScore(zset.entries.scoreOf(member), score, options);
    if (score === undefined) continue;
    const did = zset.add(score, member, ctx.config);
    if (did === MEMBER_ADDED) added++;
    else if (did === SCORE_UPDATED) updated++;
  }
  if (added + updated > 0) ctx.recordWrite('z', 'zadd', argv[1], added + updated);
  return zaddReply(options, added, updated, undefined);
}

/**
 * Returns the sorted set to add to, creating it if necessary. Returns undefined if the key is missing and XX was given.
 */
function getOrCreateZSet(ctx: Context, argv: Argv<-4>, options: number): ZSetValue | undefined {
  const key = argv[1];
  let zset = lookUpZSetForWrite(ctx, key);
  if (zset === undefined && (options & XX) === 0) ctx.db.put(key, (zset = new ZSetValue()));
  return zset;
}

/** Returns a member's new score, or undefined if the options forbid the change. */
function resolveScore(current: number | undefined, given: number, options: number): number | undefined {
  if (current === undefined) return (options & XX) === 0 ? given : undefined;
  if ((options & NX) !== 0) return undefined;
  const score = (options & INCR) === 0 ? given : current + given;
  if (Number.isNaN(score)) throw RESULT_NAN;
  if ((options & LT) !== 0 && score >= current) return undefined;
  if ((options & GT) !== 0 && score <= current) return undefined;
  return score;
}

function zaddReply(options: number, added: number, updated: number, score: number | undefined): Reply {
  if ((options & INCR) !== 0) return score === undefined ? null : new Double(score);
  return (options & CH) === 0 ? added : added + updated;
}
