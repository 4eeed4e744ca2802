/**
 * RankedTree: (score, member) entries ordered by score and then bytewise by member, with access by rank. It is an
 * order-statistic B+tree: inner nodes store each child's entry count, so a lookup by rank is as fast as one by score.
 * Scores are never NaN, and -0 equals 0. Rank ranges exclude their end.
 */
import type { ByteString } from '../bytes.ts';
import {
  childIndexFor,
  countEntries,
  dropChildren,
  emptyDoubleArray,
  insertInto,
  insertScore,
  lowerBound,
  MAX_NODE_SIZE,
  RankedNode,
  rebalance,
  removeFrom,
  removeScore,
  split,
  unlink,
} from './ranked-tree/node.ts';

/** A callback that receives each entry in turn. Return false to stop. */
export type RankedVisitor = (score: number, member: ByteString) => unknown;

/** Entries per leaf when bulk loading sorted entries. This leaves space for later insertions. */
const BULK_LOAD_LEAF_SIZE = 48;

/**
 * An ordered collection of (score, member) entries, with O(log n) lookup by rank, score or member.
 * @example
 * tree.insert(1.5, bytes('a'));
 * tree.rankOf(1.5, bytes('a')); // 0
 * tree.range(tree.countLess(1), tree.countLess(2, true), (score, member) => { … });
 */
export class RankedTree {
  #root = new RankedNode();
  /** How many levels of inner nodes there are above the leaves. */
  #height = 0;
  #size = 0;
  /** The leaf that `#seek` found last, and the position in it. */
  #foundLeaf: RankedNode = this.#root;
  #foundIndex = 0;

  /** Builds a tree from sorted, unique entries. */
  static fromSorted(scores: readonly number[], members: readonly ByteString[]): RankedTree {
    const tree = new RankedTree();
    tree.#build(scores, members);
    return tree;
  }

  get size(): number {
    return this.#size;
  }

  /** Inserts an entry that is known to be absent. */
  insert(score: number, member: ByteString): void {
    const upper = this.#insert(this.#root, this.#height, score, member);
    this.#size++;
    if (upper === undefined) return;
    const root = new RankedNode();
    for (const child of [this.#root, upper])
      this.#insertChild(root, root.children.length, child, this.#height);
    this.#root = root;
    this.#height++;
  }

  /** Removes an entry. Returns false if it didn't exist. */
  delete(score: number, member: ByteString): boolean {
    if (!this.#delete(this.#root, this.#height, score, member)) return false;
    this.#size--;
    this.#collapseRoot();
    return true;
  }

  /** Returns an entry's rank, or -1 if it doesn't exist. */
  rankOf(score: number, member: ByteString): number {
    const rank = this.countBefore(score, member);
    const { members, scores } = this.#foundLeaf;
    return members[this.#foundIndex] === member && scores[this.#foundIndex] === score ? rank : -1;
  }

  /** Counts the entries that sort before (score, member), which doesn't have to exist. */
  countBefore(score: number, member: ByteString): number {
    let node = this.#root;
    let rank = 0;
    for (let height = this.#height; height > 0; height--) {
      const at = childIndexFor(node, score, member);
      rank += prefixSum(node.childEntryCounts, at);
      node = node.children[at]!;
    }
    this.#foundLeaf = node;
    this.#foundIndex = lowerBound(node, score, member);
    return rank + this.#foundIndex;
  }

  /** Counts the entries whose score is less than `score`, or also equal to it if `inclusive` is set. */
  countLess(score: number, inclusive = false): number {
    return this.#countWhile((node, at) => {
      const there = node.scores[at]!;
      return there < score || (inclusive && there === score);
    });
  }

  /** Counts the members less than `member`, or also equal to it if `inclusive` is set. All scores must be equal. */
  countMembersLess(member: ByteString, inclusive = false): number {
    return this.#countWhile((node, at) => {
      const there = node.members[at]!;
      return there < member || (inclusive && there === member);
    });
  }

  /** Returns the member at a rank, or undefined if the rank is out of range. */
  memberAt(rank: number): ByteString | undefined {
    return this.#seek(rank) ? this.#foundLeaf.members[this.#foundIndex] : undefined;
  }

  /** Returns the score at a rank, or undefined if the rank is out of range. */
  scoreAt(rank: number): number | undefined {
    return this.#seek(rank) ? this.#foundLeaf.scores[this.#foundIndex] : undefined;
  }

  /** Visits the entries with ranks in [start, stop). Don't modify the tree during the visit. */
  range(start: number, stop: number, visit: RankedVisitor): void {
    const from = Math.max(0, start);
    let left = Math.min(stop, this.#size) - from;
    if (left <= 0 || !this.#seek(from)) return;
    let at = this.#foundIndex;
    for (let leaf: RankedNode | undefined = this.#foundLeaf; leaf !== undefined; leaf = leaf.next) {
      const { scores, members } = leaf;
      for (; at < members.length; at++) {
        if (left-- === 0) return;
        if (visit(scores[at]!, members[at]!) === false) return;
      }
      at = 0;
    }
  }

  /** Like `range`, in reverse order. */
  rangeReverse(start: number, stop: number, visit: RankedVisitor): void {
    const to = Math.min(stop, this.#size);
    let left = to - Math.max(0, start);
    if (left <= 0 || !this.#seek(to - 1)) return;
    let at = this.#foundIndex;
    let leaf: RankedNode | undefined = this.#foundLeaf;
    while (leaf !== undefined) {
      const { scores, members } = leaf;
      for (; at >= 0; at--) {
        if (left-- === 0) return;
        if (visit(scores[at]!, members[at]!) === false) return;
      }
      leaf = leaf.previous;
      at = leaf === undefined ? 0 : leaf.members.length - 1;
    }
  }

  /**
   * Removes the entries with ranks in [start, stop), calling `visit` for each one first. Returns the number removed.
   */
  deleteRange(start: number, stop: number, visit?: RankedVisitor): number {
    const from = Math.max(0, start);
    const to = Math.min(stop, this.#size);
    if (from >= to) return 0;
    if (to - from === 1) {
      this.#deleteAt(this.#root, this.#height, from, visit);
      this.#size--;
      this.#collapseRoot();
      return 1;
    }
    if (visit !== undefined)
      this.range(from, to, (score, member) => {
        visit(score, member);
      });
    this.#removeRankRange(this.#root, this.#height, from, to);
    this.#size -= to - from;
    this.#collapseRoot();
    return to - from;
  }

  /** A copy that shares nothing but the strings. */
  clone(): RankedTree {
    const copy = new RankedTree();
    let previous: RankedNode | undefined;
    const cloneNode = (node: RankedNode, height: number): RankedNode => {
      const twin = new RankedNode();
      twin.scores = node.scores.slice();
      twin.members = node.members.slice();
      if (height > 0) {
        twin.childEntryCounts = node.childEntryCounts.slice();
        twin.children = node.children.map((child) => cloneNode(child, height - 1));
        return twin;
      }
      twin.previous = previous;
      if (previous !== undefined) previous.next = twin;
      previous = twin;
      return twin;
    };
    copy.#reset(cloneNode(this.#root, this.#height), this.#height, this.#size);
    return copy;
  }

  /** The root and the height, from which tests check the tree's invariants. */
  get structure(): { readonly root: RankedNode; readonly height: number } {
    return { root: this.#root, height: this.#height };
  }

  #reset(root: RankedNode, height: number, size: number): void {
    this.#root = root;
    this.#height = height;
    this.#size = size;
    this.#foundLeaf = root;
    this.#foundIndex = 0;
  }

  /**
   * Finds the entry at a rank, and stores its position in `#foundLeaf` and `#foundIndex`. Returns false if the rank is out
   * of range.
   */
  #seek(rank: number): boolean {
    if (!(rank >= 0 && rank < this.#size)) return false;
    let node = this.#root;
    let left = rank;
    for (let height = this.#height; height > 0; height--) {
      const { childEntryCounts } = node;
      let at = 0;
      for (let count = childEntryCounts[0]!; left >= count; count = childEntryCounts[at]!) {
        left -= count;
        at++;
      }
      node = node.children[at]!;
    }
    this.#foundLeaf = node;
    this.#foundIndex = left;
    return true;
  }

  /**
   * Counts the leading entries that satisfy a condition. The condition must be false for all entries after the first
   * that fails it.
   */
  #countWhile(isBefore: (node: RankedNode, at: number) => boolean): number {
    let node = this.#root;
    let rank = 0;
    for (let height = this.#height; height > 0; height--) {
      const at = partitionPoint(node, 1, isBefore) - 1;
      rank += prefixSum(node.childEntryCounts, at);
      node = node.children[at]!;
    }
    return rank + partitionPoint(node, 0, isBefore);
  }

  /** Inserts an entry into the subtree at `node`. If the node had to be split, returns its new right sibling. */
  #insert(node: RankedNode, height: number, score: number, member: ByteString): RankedNode | undefined {
    if (height === 0) {
      const at = lowerBound(node, score, member);
      insertScore(node.scores, at, score);
      insertInto(node.members, at, member);
      if (node.members.length <= MAX_NODE_SIZE) return undefined;
      return split(node, 0, splitIndexFor(node, at));
    }
    const at = childIndexFor(node, score, member);
    const child = node.children[at]!;
    const upper = this.#insert(child, height - 1, score, member);
    node.childEntryCounts[at] = node.childEntryCounts[at]! + 1;
    if (upper === undefined) return undefined;
    node.childEntryCounts[at] = countEntries(child, height - 1);
    this.#insertChild(node, at + 1, upper, height - 1);
    return node.members.length <= MAX_NODE_SIZE
      ? undefined
      : split(node, height, splitIndexFor(node, at + 1));
  }

  /** Inserts `child`, whose height is `height`, into `parent` at index `at`. */
  #insertChild(parent: RankedNode, at: number, child: RankedNode, height: number): void {
    insertScore(parent.scores, at, child.scores[0]!);
    insertInto(parent.members, at, child.members[0]!);
    insertInto(parent.childEntryCounts, at, countEntries(child, height));
    insertInto(parent.children, at, child);
  }

  #delete(node: RankedNode, height: number, score: number, member: ByteString): boolean {
    if (height === 0) {
      const at = lowerBound(node, score, member);
      if (node.members[at] !== member || node.scores[at] !== score) return false;
      removeScore(node.scores, at);
      removeFrom(node.members, at);
      return true;
    }
    const at = childIndexFor(node, score, member);
    if (!this.#delete(node.children[at]!, height - 1, score, member)) return false;
    node.childEntryCounts[at] = node.childEntryCounts[at]! - 1;
    rebalance(node, at, height);
    return true;
  }

  /**
   * Removes the entry with the given rank from the subtree at `node`, calling `visit` on it first. Needs only one
   * descent.
   */
  #deleteAt(node: RankedNode, height: number, rank: number, visit: RankedVisitor | undefined): void {
    if (height === 0) {
      if (visit !== undefined) visit(node.scores[rank]!, node.members[rank]!);
      removeScore(node.scores, rank);
      removeFrom(node.members, rank);
      return;
    }
    const { childEntryCounts } = node;
    let at = 0;
    let below = rank;
    for (let count = childEntryCounts[0]!; below >= count; count = childEntryCounts[at]!) {
      below -= count;
      at++;
    }
    this.#deleteAt(node.children[at]!, height - 1, below, visit);
    childEntryCounts[at] = childEntryCounts[at]! - 1;
    rebalance(node, at, height);
  }

  /**
   * Removes the ranks [from, to) from a subtree. Fully covered children are dropped, and the first and last are cut
   * recursively.
   */
  #removeRankRange(node: RankedNode, height: number, from: number, to: number): void {
    if (height === 0) {
      node.scores.splice(from, to - from);
      node.members.splice(from, to - from);
      return;
    }
    let passed = 0;
    let firstWhole = -1;
    let wholes = 0;
    let firstTouched = -1;
    for (let at = 0; at < node.children.length && passed < to; at++) {
      const count = node.childEntryCounts[at]!;
      const start = Math.max(from - passed, 0);
      const stop = Math.min(to - passed, count);
      passed += count;
      if (start >= stop) continue;
      if (firstTouched < 0) firstTouched = at;
      const child = node.children[at]!;
      if (stop - start === count) {
        unlinkAll(child, height - 1);
        if (wholes++ === 0) firstWhole = at;
        continue;
      }
      this.#removeRankRange(child, height - 1, start, stop);
      node.childEntryCounts[at] = count - (stop - start);
    }
    if (wholes > 0) dropChildren(node, firstWhole, firstWhole + wholes);
    rebalance(node, firstTouched + 1, height);
    rebalance(node, firstTouched, height);
  }

  /** Reduces the tree's height by removing the root for as long as it has at most one child. */
  #collapseRoot(): void {
    while (this.#height > 0 && this.#root.children.length <= 1) {
      const only = this.#root.children[0];
      this.#root = only ?? new RankedNode();
      this.#height = only === undefined ? 0 : this.#height - 1;
    }
    this.#foundLeaf = this.#root;
    this.#foundIndex = 0;
  }

  #build(scores: readonly number[], members: readonly ByteString[]): void {
    let level: RankedNode[] = [];
    let previous: RankedNode | undefined;
    for (let from = 0; from < members.length; from += BULK_LOAD_LEAF_SIZE) {
      const leaf = new RankedNode();
      leaf.scores = emptyDoubleArray().concat(scores.slice(from, from + BULK_LOAD_LEAF_SIZE));
      leaf.members = members.slice(from, from + BULK_LOAD_LEAF_SIZE);
      leaf.previous = previous;
      if (previous !== undefined) previous.next = leaf;
      previous = leaf;
      level.push(leaf);
    }
    let height = 0;
    for (; level.length > 1; height++) {
      const above: RankedNode[] = [];
      for (let from = 0; from < level.length; from += BULK_LOAD_LEAF_SIZE) {
        const parent = new RankedNode();
        for (const child of level.slice(from, from + BULK_LOAD_LEAF_SIZE)) {
          this.#insertChild(parent, parent.children.length, child, height);
        }
        above.push(parent);
      }
      level = above;
    }
    this.#reset(level[0] ?? new RankedNode(), height, members.length);
  }
}

/** Where to split a full node: in the middle, or at the end when the new entry was added at the end. */
function splitIndexFor(node: RankedNode, grewAt: number): number {
  return grewAt === node.members.length - 1 ? MAX_NODE_SIZE : MAX_NODE_SIZE >>> 1;
}

function prefixSum(counts: readonly number[], end: number): number {
  let sum = 0;
  for (let at = 0; at < end; at++) sum += counts[at]!;
  return sum;
}

/** Binary search: returns the first index at or after `from` for which `isBefore` is false. */
function partitionPoint(
  node: RankedNode,
  from: number,
  isBefore: (node: RankedNode, at: number) => boolean,
): number {
  let low = from;
  let high = node.members.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (isBefore(node, middle)) low = middle + 1;
    else high = middle;
  }
  return low;
}

function unlinkAll(node: RankedNode, height: number): void {
  if (height === 0) unlink(node);
  else for (const child of node.children) unlinkAll(child, height - 1);
}
