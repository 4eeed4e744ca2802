/**
 * RankedNode: a node of a RankedTree. A leaf stores entries in parallel arrays of scores and members, and links to its
 * neighbours. An inner node stores an entry count and a bound (separator key) for each child. The child's entries are
 * at or after the bound, and those of earlier children are before it. The first child's bound is never used. The `as`
 * casts on array reads are safe, because the index is always in bounds.
 */
import type { ByteString } from '../../bytes.ts';

/** The maximum number of entries in a leaf, and of children in an inner node. */
export const MAX_NODE_SIZE = 64;
/** A node with fewer entries than this is merged with a neighbour, if both fit in one node. */
export const MIN_NODE_SIZE = 16;

/** An empty array that V8 will store as raw doubles, even if all numbers in it are integers. */
export function emptyDoubleArray(): number[] {
  const scores = [0.5];
  scores.length = 0;
  return scores;
}

/** A leaf or an inner node. The node doesn't record which; the tree infers that from its height. */
export class RankedNode {
  /** In a leaf, the entries' scores. In an inner node, the score part of each child's separator key. */
  scores: number[] = emptyDoubleArray();
  /** In a leaf, the entries' members. In an inner node, the member part of each child's separator key. */
  members: ByteString[] = [];
  /** The number of entries under each child. */
  childEntryCounts: number[] = [];
  children: RankedNode[] = [];
  /** The leaf before this one. */
  previous: RankedNode | undefined = undefined;
  /** The leaf after this one. */
  next: RankedNode | undefined = undefined;
}

/** Counts the entries under a node. `height` is 0 for a leaf. */
export function countEntries(node: RankedNode, height: number): number {
  if (height === 0) return node.members.length;
  let sum = 0;
  for (const count of node.childEntryCounts) sum += count;
  return sum;
}

/** Returns the index of the first entry that is greater than or equal to (score, member). */
export function lowerBound(node: RankedNode, score: number, member: ByteString): number {
  const { scores, members } = node;
  let low = 0;
  let high = members.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    const there = scores[middle]!;
    if (there < score || (there === score && members[middle]! < member)) low = middle + 1;
    else high = middle;
  }
  return low;
}

/**
 * Returns the index of the child that (score, member) belongs in: the last child whose separator key is less than or
 * equal to it, or else the first child.
 */
export function childIndexFor(node: RankedNode, score: number, member: ByteString): number {
  const { scores, members } = node;
  let low = 1;
  let high = members.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    const there = scores[middle]!;
    if (there < score || (there === score && members[middle]! <= member)) low = middle + 1;
    else high = middle;
  }
  return low - 1;
}

/** Inserts into an array with a loop, which is faster than splice for short arrays. */
export function insertInto<T>(array: T[], at: number, value: T): void {
  const last = array.length - 1;
  if (at > last) {
    array.push(value);
    return;
  }
  array.push(array[last] as T);
  for (let i = last; i > at; i--) array[i] = array[i - 1] as T;
  array[at] = value;
}

/** Removes an array element with a loop. At index 0 it uses `shift` instead, which is twice as fast as the loop. */
export function removeFrom<T>(array: T[], at: number): void {
  if (at === 0) {
    array.shift();
    return;
  }
  const last = array.length - 1;
  for (let i = at; i < last; i++) array[i] = array[i + 1] as T;
  array.pop();
}

/**
 * A copy of `insertInto` for scores. If one function handled both arrays of doubles and arrays of objects, V8 would
 * allocate a heap number for each score.
 */
export function insertScore(scores: number[], at: number, score: number): void {
  const last = scores.length - 1;
  if (at > last) {
    scores.push(score);
    return;
  }
  scores.push(scores[last]!);
  for (let i = last; i > at; i--) scores[i] = scores[i - 1]!;
  scores[at] = score;
}

/** A copy of `removeFrom` for scores, for the same reason as `insertScore`. */
export function removeScore(scores: number[], at: number): void {
  if (at === 0) {
    scores.shift();
    return;
  }
  const last = scores.length - 1;
  for (let i = at; i < last; i++) scores[i] = scores[i + 1]!;
  scores.pop();
}

/** Moves the entries or children from index `at` onward to a new right sibling, and returns that sibling. */
export function split(node: RankedNode, height: number, at: number): RankedNode {
  const upper = new RankedNode();
  upper.scores = node.scores.splice(at);
  upper.members = node.members.splice(at);
  if (height > 0) {
    upper.childEntryCounts = node.childEntryCounts.splice(at);
    upper.children = node.children.splice(at);
    return upper;
  }
  upper.previous = node;
  upper.next = node.next;
  if (node.next !== undefined) node.next.previous = upper;
  node.next = upper;
  return upper;
}

/** Takes a leaf out of the chain of leaves. */
export function unlink(leaf: RankedNode): void {
  if (leaf.previous !== undefined) leaf.previous.next = leaf.next;
  if (leaf.next !== undefined) leaf.next.previous = leaf.previous;
}

/**
 * Removes children [from, to) of an inner node. The caller must already have unlinked their leaves from the leaf list.
 */
export function dropChildren(node: RankedNode, from: number, to: number): void {
  const count = to - from;
  if (count <= 0) return;
  node.scores.splice(from, count);
  node.members.splice(from, count);
  node.childEntryCounts.splice(from, count);
  node.children.splice(from, count);
}

/**
 * Rebalances after a removal under child `at`: drops the child if it is empty, or merges it with a neighbour if both
 * fit. The first child is left alone until it is empty. Otherwise, popping the lowest entries one by one would copy its
 * neighbour into it over and over.
 */
export function rebalance(node: RankedNode, at: number, height: number): void {
  const child = node.children[at];
  if (child === undefined) return;
  const size = child.members.length;
  if (size >= MIN_NODE_SIZE || (at === 0 && size > 0)) return;
  if (size === 0) {
    if (height === 1) unlink(child);
    dropChildren(node, at, at + 1);
  } else if (childSizeAt(node, at - 1) + size <= MAX_NODE_SIZE) mergeChildren(node, at - 1, height);
  else if (at + 1 < node.children.length && childSizeAt(node, at + 1) + size <= MAX_NODE_SIZE)
    mergeChildren(node, at, height);
}

function childSizeAt(node: RankedNode, at: number): number {
  return node.children[at]!.members.length;
}

/**
 * Merges child `at + 1` into child `at`. The first separator key of an inner node is normally unused and may be stale.
 * The right node's first key becomes significant after the merge, so it is first replaced with the parent's key for
 * that node.
 */
function mergeChildren(node: RankedNode, at: number, height: number): void {
  const left = node.children[at]!;
  const right = node.children[at + 1]!;
  if (height > 1) {
    right.scores[0] = node.scores[at + 1]!;
    right.members[0] = node.members[at + 1]!;
  }
  append(left.scores, right.scores);
  append(left.members, right.members);
  if (height === 1) unlink(right);
  else {
    append(left.childEntryCounts, right.childEntryCounts);
    append(left.children, right.children);
  }
  node.childEntryCounts[at] = node.childEntryCounts[at]! + node.childEntryCounts[at + 1]!;
  dropChildren(node, at + 1, at + 2);
}

function append<T>(to: T[], from: readonly T[]): void {
  for (const value of from) to.push(value);
}
