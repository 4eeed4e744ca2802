/**
 * ZSetWalk: visits the entries of a large sorted set from highest to lowest, as they were when the walk began, even if
 * the set changes meanwhile. An entry that is about to change before its turn is visited immediately, out of order.
 */
import type { ByteString } from '../../../base/bytes.ts';
import type { IncrementalWalk } from '../../../base/structs/hash-table/walk.ts';
import type { RankedTree } from '../../../base/structs/ranked-tree.ts';
import type { EntryVisitor } from './zset-entry.ts';

/** The number of entries visited between calls to `isFull`. */
const ENTRIES_PER_STEP = 64;

export class ZSetWalk implements IncrementalWalk {
  readonly #tree: RankedTree;
  readonly #visit: EntryVisitor;
  /**
   * The walk goes from the highest entry to the lowest. These are the score and member of the last entry that it
   * reached, so all lower entries are still to be visited.
   */
  #cursorScore = Number.POSITIVE_INFINITY;
  #cursorMember: ByteString | undefined;
  /** Pending members to skip, because they were added after the walk began or were already visited out of order. */
  readonly #membersToSkip = new Set<ByteString>();
  #isFinished = false;

  constructor(tree: RankedTree, visit: EntryVisitor) {
    this.#tree = tree;
    this.#visit = visit;
  }

  /** Visits entries until `isFull` returns true. Returns false once the walk has finished. */
  step(isFull: () => boolean): boolean {
    while (!this.#isFinished && !isFull()) {
      const stop =
        this.#cursorMember === undefined
          ? this.#tree.size
          : this.#tree.countBefore(this.#cursorScore, this.#cursorMember);
      const start = Math.max(0, stop - ENTRIES_PER_STEP);
      this.#tree.rangeReverse(start, stop, (score, member) => {
        this.#cursorScore = score;
        this.#cursorMember = member;
        if (this.#membersToSkip.size === 0 || !this.#membersToSkip.delete(member)) this.#visit(score, member);
      });
      this.#isFinished = start === 0;
    }
    return !this.#isFinished;
  }

  /** Call this before removing an entry. */
  beforeRemoval(score: number, member: ByteString): void {
    if (this.#isUnvisited(score, member) && !this.#membersToSkip.delete(member)) this.#visit(score, member);
  }

  /** Call this after adding an entry. */
  afterAdd(score: number, member: ByteString): void {
    if (this.#isUnvisited(score, member)) this.#membersToSkip.add(member);
  }

  #isUnvisited(score: number, member: ByteString): boolean {
    if (this.#isFinished) return false;
    if (this.#cursorMember === undefined || score < this.#cursorScore) return true;
    return score === this.#cursorScore && member < this.#cursorMember;
  }
}
