/**
 * ZSetList: a small sorted set, stored as parallel sorted arrays of scores and members. It corresponds to Redis's
 * listpack encoding. Members are found by linear search. A score of -0 becomes 0, as in a listpack.
 */
import type { ByteString } from '../../../base/bytes.ts';
import {
  EMPTY_RANK_RANGE,
  type EntryVisitor,
  type LexRange,
  MEMBER_ADDED,
  MEMBER_UNCHANGED,
  type RangeTraversal,
  type RankRange,
  SCORE_UPDATED,
  satisfiesMax,
  satisfiesMin,
  type UpsertResult,
  type ZSetEntries,
} from './zset-entry.ts';

export class ZSetList implements ZSetEntries {
  #scores: number[] = [];
  #members: ByteString[] = [];

  /** Creates a list from sorted, unique entries. Don't use the arrays afterwards. */
  static fromSorted(scores: readonly number[], members: readonly ByteString[]): ZSetList {
    return ZSetList.fromListpack(
      scores.map((score) => score + 0),
      members,
    );
  }

  /**
   * Like `fromSorted`, for entries that come from a listpack. A score of -0, which old RDB files can contain, is
   * preserved.
   */
  static fromListpack(scores: readonly number[], members: readonly ByteString[]): ZSetList {
    const list = new ZSetList();
    list.#scores = scores.slice();
    list.#members = members.slice();
    return list;
  }

  get size(): number {
    return this.#members.length;
  }

  /** All scores in order. This is the internal array, so don't keep or modify it. */
  get scores(): readonly number[] {
    return this.#scores;
  }

  /** All members in order. This is the internal array, so don't keep or modify it. */
  get members(): readonly ByteString[] {
    return this.#members;
  }

  scoreOf(member: ByteString): number | undefined {
    const at = this.#members.indexOf(member);
    return at < 0 ? undefined : this.#scores[at];
  }

  upsert(score: number, member: ByteString): UpsertResult {
    const at = this.#members.indexOf(member);
    if (at < 0) {
      this.insert(score, member);
      return MEMBER_ADDED;
    }
    if (this.#scores[at] === score) return MEMBER_UNCHANGED;
    const kept = this.#members[at]!;
    this.#removeAt(at);
    this.insert(score, kept);
    return SCORE_UPDATED;
  }

  /** Adds a member that is known to be absent. */
  insert(score: number, member: ByteString): void {
    const scores = this.#scores;
    const members = this.#members;
    let at = members.length;
    scores.push(score + 0);
    members.push(member);
    for (; at > 0; at--) {
      const before = scores[at - 1]!;
      if (before < score || (before === score && members[at - 1]! < member)) break;
      scores[at] = before;
      members[at] = members[at - 1]!;
    }
    scores[at] = score + 0;
    members[at] = member;
  }

  delete(member: ByteString): boolean {
    const at = this.#members.indexOf(member);
    if (at < 0) return false;
    this.#removeAt(at);
    return true;
  }

  rankOf(member: ByteString): number {
    return this.#members.indexOf(member);
  }

  countBelowScore(score: number, inclusive: boolean): number {
    const scores = this.#scores;
    let low = 0;
    let high = scores.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      const there = scores[middle]!;
      if (there < score || (inclusive && there === score)) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  /**
   * Returns the ranks of a lexicographical range. It scans linearly like Redis, so that the result is the same even if
   * the scores aren't all equal. The range is empty unless the first member that satisfies the starting bound also
   * satisfies the other bound. Members skipped by `offset` aren't checked.
   */
  ranksInLexRange({ min, max }: LexRange, { reverse, skipCount }: RangeTraversal): RankRange {
    const members = this.#members;
    const { length } = members;
    if (reverse) {
      let stop = length;
      while (stop > 0 && !satisfiesMax(members[stop - 1]!, max)) stop--;
      if (stop === 0 || !satisfiesMin(members[stop - 1]!, min)) return EMPTY_RANK_RANGE;
      stop -= skipCount;
      let start = stop;
      while (start > 0 && satisfiesMin(members[start - 1]!, min)) start--;
      return { start, stop };
    }
    let start = 0;
    while (start < length && !satisfiesMin(members[start]!, min)) start++;
    if (start === length || !satisfiesMax(members[start]!, max)) return EMPTY_RANK_RANGE;
    start += skipCount;
    let stop = start;
    while (stop < length && satisfiesMax(members[stop]!, max)) stop++;
    return { start, stop };
  }

  range(start: number, stop: number, visit: EntryVisitor): void {
    for (let at = start; at < stop; at++) visit(this.#scores[at]!, this.#members[at]!);
  }

  rangeReverse(start: number, stop: number, visit: EntryVisitor): void {
    for (let at = stop - 1; at >= start; at--) visit(this.#scores[at]!, this.#members[at]!);
  }

  deleteRange(start: number, stop: number, visit?: EntryVisitor): number {
    if (visit !== undefined) this.range(start, stop, visit);
    this.#scores.splice(start, stop - start);
    return this.#members.splice(start, stop - start).length;
  }

  memberAt(index: number): ByteString {
    return this.#members[index]!;
  }

  scoreAt(index: number): number {
    return this.#scores[index]!;
  }

  clone(): ZSetList {
    return ZSetList.fromListpack(this.#scores, this.#members);
  }

  #removeAt(at: number): void {
    const scores = this.#scores;
    const members = this.#members;
    const last = members.length - 1;
    for (let i = at; i < last; i++) {
      scores[i] = scores[i + 1]!;
      members[i] = members[i + 1]!;
    }
    scores.pop();
    members.pop();
  }
}
