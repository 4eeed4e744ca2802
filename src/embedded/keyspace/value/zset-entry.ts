/**
 * Types shared by the two encodings of a sorted set. Entries are ordered by score, then bytewise by member. Ranks start
 * at 0, and rank ranges exclude their end.
 */
import type { ByteString } from '../../../base/bytes.ts';

/** The possible results of `upsert`. */
export const MEMBER_UNCHANGED = 0;
export const MEMBER_ADDED = 1;
export const SCORE_UPDATED = 2;
export type UpsertResult = typeof MEMBER_UNCHANGED | typeof MEMBER_ADDED | typeof SCORE_UPDATED;

/** A callback that receives each entry in turn. */
export type EntryVisitor = (score: number, member: ByteString) => void;

/** One end of a lexicographical range: a member, `-` (before all members) or `+` (after all members). */
export interface LexBound {
  readonly kind: 'member' | '-' | '+';
  /** The member at this bound. Empty if `kind` is `-` or `+`. */
  readonly member: ByteString;
  /** Whether the member itself is in the range. */
  readonly inclusive: boolean;
}

export interface LexRange {
  readonly min: LexBound;
  readonly max: LexBound;
}

/**
 * The direction in which a lexicographical range is read, and the number of entries to skip. As in Redis, skipped
 * entries aren't checked against the range, which only matters if the scores aren't all equal.
 */
export interface RangeTraversal {
  readonly reverse: boolean;
  readonly skipCount: number;
}

/** The ranks from `start` up to, but not including, `stop`. Empty if `start >= stop`. */
export interface RankRange {
  readonly start: number;
  readonly stop: number;
}

export const EMPTY_RANK_RANGE: RankRange = { start: 0, stop: 0 };

/** The interface shared by both sorted set encodings. Don't modify the set while visiting its entries. */
export interface ZSetEntries {
  readonly size: number;
  scoreOf(member: ByteString): number | undefined;
  /** Adds a member, or updates its score. */
  upsert(score: number, member: ByteString): UpsertResult;
  delete(member: ByteString): boolean;
  /** Returns a member's rank, or -1 if it doesn't exist. */
  rankOf(member: ByteString): number;
  /** Counts the entries whose score is less than `score`, or also equal to it if `inclusive` is set. */
  countBelowScore(score: number, inclusive: boolean): number;
  /** Returns the ranks of a lexicographical range, assuming that all scores are equal. Empty if `start >= stop`. */
  ranksInLexRange(range: LexRange, walk: RangeTraversal): RankRange;
  range(start: number, stop: number, visit: EntryVisitor): void;
  rangeReverse(start: number, stop: number, visit: EntryVisitor): void;
  /** Deletes a range of ranks, calling `visit` for each entry first. Returns the number deleted. */
  deleteRange(start: number, stop: number, visit?: EntryVisitor): number;
  /**
   * Returns the member at an index from 0 to size - 1, in O(1). Indexes are unrelated to ranks; this is for random
   * picks.
   */
  memberAt(index: number): ByteString;
  /** Returns the score of the member at an index (see `memberAt`). */
  scoreAt(index: number): number;
}

/** Whether a member satisfies the lower bound of a range. */
export function satisfiesMin(member: ByteString, min: LexBound): boolean {
  if (min.kind !== 'member') return min.kind === '-';
  return member > min.member || (min.inclusive && member === min.member);
}

/** Whether a member satisfies the upper bound of a range. */
export function satisfiesMax(member: ByteString, max: LexBound): boolean {
  if (max.kind !== 'member') return max.kind === '+';
  return member < max.member || (max.inclusive && member === max.member);
}
