/** Turns the result of a sorted set command into a reply, or stores it at a key. */

import type { ByteString } from '../../../base/bytes.ts';
import { allocationMeter, ESTIMATED_BYTES } from '../../../base/memory/allocation-meter.ts';
import { Double, type Reply } from '../../../base/reply.ts';
import type { Config } from '../../core/parameter/config.ts';
import type { Context } from '../../core/run/context.ts';
import { ZSetValue } from '../../keyspace/value/zset.ts';
import type { EntryVisitor, RankRange } from '../../keyspace/value/zset-entry.ts';

/** The heap size of a member and its score in a reply. */
export function estimateScoredEntryBytes(inPairs: boolean): number {
  return ESTIMATED_BYTES.pushed + ESTIMATED_BYTES.object + (inPairs ? ESTIMATED_BYTES.object : 0);
}

/** The reply type of commands that return members, optionally with scores. */
export const WITH_SCORES_REPLY_TYPE = 'string[] | [string double][] with WITHSCORES';

/** Entries sorted by score, then by member. Members are unique. */
export interface SortedEntries {
  readonly scores: readonly number[];
  readonly members: readonly ByteString[];
}

/** Stores a result at a key, replacing any value; an empty result removes the key. Returns the size. */
export function storeResult(ctx: Context, key: ByteString, result: SortedEntries, event: string): Reply {
  const { scores, members } = result;
  if (members.length > 0) {
    allocationMeter.reserveOrThrow(members.length * ESTIMATED_BYTES.member);
    ctx.db.replace(key, ZSetValue.fromSorted(scores, members, ctx.config));
    ctx.recordWrite('z', event, key);
  } else if (ctx.db.delete(key)) ctx.recordWrite('g', 'del', key);
  return members.length;
}

/** How ZRANGESTORE selected its entries. */
export interface RangeStoreOptions {
  readonly reverse: boolean;
  /** True for a range by rank, where Redis knows the number of entries before it stores them. */
  readonly isSizeKnown: boolean;
}

/**
 * Returns the scores as Redis's ZRANGESTORE would store them, which only matters for -0. Redis first adds entries to a
 * listpack, which turns -0 into 0, and switches to a skiplist, which keeps -0, once an entry does not fit. It uses a
 * skiplist from the start if it knows in advance that there are too many entries.
 */
export function scoresAsStored(
  { scores, members }: SortedEntries,
  { reverse, isSizeKnown }: RangeStoreOptions,
  config: Config,
): readonly number[] {
  const maxEntries = config['zset-max-listpack-entries'];
  if (!scores.some((score) => Object.is(score, -0)) || (isSizeKnown && members.length > maxEntries))
    return scores;
  const isTooLong = (member: ByteString): boolean => member.length > config['zset-max-listpack-value'];
  const order = reverse ? [...members].reverse() : members;
  const firstTooLong = order.findIndex(isTooLong);
  const listed = Math.min(maxEntries, firstTooLong === -1 ? members.length : firstTooLong);
  const isListed = (i: number): boolean => (reverse ? members.length - 1 - i : i) < listed;
  return scores.map((score, i) => (isListed(i) ? score + 0 : score));
}

/** How to format the reply. */
export interface ReplyFormat {
  readonly reverse: boolean;
  readonly withScores: boolean;
  readonly resp: 2 | 3;
}

/** Builds the reply for a range of entries. */
export function entriesReply(zset: ZSetValue, { start, stop }: RankRange, format: ReplyFormat): Reply {
  const reply: Reply[] = [];
  if (start >= stop) return reply;
  allocationMeter.reserveOrThrow(
    (stop - start) *
      (format.withScores ? estimateScoredEntryBytes(format.resp === 3) : ESTIMATED_BYTES.pushed),
  );
  const visit = createReplyCollector(reply, format.withScores, format.resp);
  if (format.reverse) zset.entries.rangeReverse(start, stop, visit);
  else zset.entries.range(start, stop, visit);
  return reply;
}

/** Builds the reply for a result, lowest score first. */
export function resultReply({ scores, members }: SortedEntries, withScores: boolean, resp: 2 | 3): Reply {
  if (!withScores) return members;
  allocationMeter.reserveOrThrow(members.length * estimateScoredEntryBytes(resp === 3));
  const reply: Reply[] = [];
  const visit = createReplyCollector(reply, withScores, resp);
  for (let at = 0; at < members.length; at++) visit(scores[at]!, members[at]!);
  return reply;
}

/**
 * Returns a visitor that appends entries to `reply`. Members with scores are a flat array in RESP2, and pairs in RESP3.
 */
function createReplyCollector(reply: Reply[], withScores: boolean, resp: 2 | 3): EntryVisitor {
  if (!withScores) return (_, member) => void reply.push(member);
  if (resp === 2) return (score, member) => void reply.push(member, new Double(score));
  return (score, member) => void reply.push([member, new Double(score)]);
}
