/**
 * ZSetTree: a large sorted set, stored as a ranked tree for ordering plus a hash table from member to score. (Redis
 * uses a skiplist and a hash table.) Both structures always contain the same entries.
 */
import { type ByteString, EMPTY } from '../../../base/bytes.ts';
import { Dict } from '../../../base/structs/dict.ts';
import type { PrefetchedSlots } from '../../../base/structs/hash-table/prefetch.ts';
import { RankedTree } from '../../../base/structs/ranked-tree.ts';
import {
  type EntryVisitor,
  type LexRange,
  MEMBER_ADDED,
  MEMBER_UNCHANGED,
  type RangeTraversal,
  type RankRange,
  SCORE_UPDATED,
  type UpsertResult,
  type ZSetEntries,
} from './zset-entry.ts';
import { ZSetWalk } from './zset-walk.ts';

export class ZSetTree implements ZSetEntries {
  #tree = new RankedTree();
  #scores = new Dict<number>();
  /** The snapshot walk in progress, if any. It must be notified before an entry is removed. */
  #snapshotWalk: ZSetWalk | undefined;

  /** Creates a tree from sorted, unique entries, taking ownership of the arrays. */
  static fromSorted(scores: readonly number[], members: readonly ByteString[]): ZSetTree {
    const created = new ZSetTree();
    created.#tree = RankedTree.fromSorted(scores, members);
    for (let at = 0; at < members.length; at++) created.#scores.set(members[at]!, scores[at]!);
    return created;
  }

  get size(): number {
    return this.#tree.size;
  }

  /** The number of distinct members, which is less than `size` if `fromSorted` was given duplicates. */
  get distinctCount(): number {
    return this.#scores.size;
  }

  /**
   * Prefetches the members that upcoming requests will use. Most commands have the member as their last argument.
   * Commands with only a key (ZPOPMIN, ZPOPMAX) use the first or last members.
   */
  prefetch(requests: readonly (readonly ByteString[])[]): PrefetchedSlots {
    const [[name, , ...args] = []] = requests;
    if (args.length > 0) return this.#scores.prefetch(requests.map((argv) => argv.at(-1) ?? EMPTY));
    const members: ByteString[] = [];
    const visit: EntryVisitor = (_score, member) => void members.push(member);
    if (name?.toUpperCase() === 'ZPOPMAX')
      this.#tree.rangeReverse(this.size - requests.length, this.size, visit);
    else this.#tree.range(0, requests.length, visit);
    return this.#scores.prefetchForRemoval(members);
  }

  scoreOf(member: ByteString): number | undefined {
    return this.#scores.get(member);
  }

  upsert(score: number, member: ByteString): UpsertResult {
    const slot = this.#scores.findOrInsert(member, score);
    if (slot < 0) {
      this.#tree.insert(score, member);
      if (this.#snapshotWalk !== undefined) this.#snapshotWalk.afterAdd(score, member);
      return MEMBER_ADDED;
    }
    const before = this.#scores.valueAt(slot);
    if (before === score) return MEMBER_UNCHANGED;
    const kept = this.#scores.keyAt(slot);
    if (this.#snapshotWalk !== undefined) this.#snapshotWalk.beforeRemoval(before, kept);
    this.#scores.setAt(slot, score);
    this.#tree.delete(before, kept);
    this.#tree.insert(score, kept);
    if (this.#snapshotWalk !== undefined) this.#snapshotWalk.afterAdd(score, kept);
    return SCORE_UPDATED;
  }

  delete(member: ByteString): boolean {
    const slot = this.#scores.slotOf(member);
    if (slot < 0) return false;
    if (this.#snapshotWalk !== undefined)
      this.#snapshotWalk.beforeRemoval(this.#scores.valueAt(slot), member);
    this.#tree.delete(this.#scores.valueAt(slot), member);
    this.#scores.removeAt(slot);
    return true;
  }

  rankOf(member: ByteString): number {
    const score = this.#scores.get(member);
    return score === undefined ? -1 : this.#tree.rankOf(score, member);
  }

  countBelowScore(score: number, inclusive: boolean): number {
    return this.#tree.countLess(score, inclusive);
  }

  ranksInLexRange({ min, max }: LexRange, { reverse, skipCount }: RangeTraversal): RankRange {
    const { size } = this;
    const start =
      min.kind === 'member'
        ? this.#tree.countMembersLess(min.member, !min.inclusive)
        : min.kind === '-'
          ? 0
          : size;
    const stop =
      max.kind === 'member'
        ? this.#tree.countMembersLess(max.member, max.inclusive)
        : max.kind === '+'
          ? size
          : 0;
    return reverse ? { start, stop: stop - skipCount } : { start: start + skipCount, stop };
  }

  range(start: number, stop: number, visit: EntryVisitor): void {
    this.#tree.range(start, stop, visit);
  }

  rangeReverse(start: number, stop: number, visit: EntryVisitor): void {
    this.#tree.rangeReverse(start, stop, visit);
  }

  deleteRange(start: number, stop: number, visit?: EntryVisitor): number {
    if (this.#snapshotWalk !== undefined)
      this.#tree.range(start, stop, (...entry) => this.#snapshotWalk?.beforeRemoval(...entry));
    return this.#tree.deleteRange(start, stop, (score, member) => {
      this.#scores.delete(member);
      if (visit !== undefined) visit(score, member);
    });
  }

  memberAt(index: number): ByteString {
    return this.#scores.keyAt(index);
  }

  scoreAt(index: number): number {
    return this.#scores.valueAt(index);
  }

  /** Visits about `count` entries and returns the next cursor, which is 0 when the scan is complete. */
  scan(cursor: number, count: number, visit: EntryVisitor): number {
    return this.#scores.scan(cursor, count, (member, score) => visit(score, member));
  }

  /**
   * Starts an incremental walk over the entries as they are now, from highest to lowest. Only one walk can be active at
   * a time, so end it when you are done.
   */
  startWalk(visit: EntryVisitor): ZSetWalk {
    return (this.#snapshotWalk = new ZSetWalk(this.#tree, visit));
  }

  endWalk(): void {
    this.#snapshotWalk = undefined;
  }

  clone(): ZSetTree {
    const copy = new ZSetTree();
    copy.#tree = this.#tree.clone();
    copy.#scores = this.#scores.clone();
    return copy;
  }
}
