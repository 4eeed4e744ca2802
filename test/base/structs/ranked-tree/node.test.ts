import { describe, expect, it } from 'vitest';
import { bytes } from '../../../../src/base/bytes.ts';
import {
  childIndexFor,
  emptyDoubleArray,
  insertInto,
  lowerBound,
  RankedNode,
  rebalance,
  removeFrom,
  split,
} from '../../../../src/base/structs/ranked-tree/node.ts';
import { verifyTree } from './verify.ts';

function leafOf(from: number, to: number): RankedNode {
  const leaf = new RankedNode();
  for (let i = from; i < to; i++) {
    leaf.scores.push(i);
    leaf.members.push(bytes('m'));
  }
  return leaf;
}

function parentOf(leaves: readonly RankedNode[]): RankedNode {
  const parent = new RankedNode();
  for (const [at, leaf] of leaves.entries()) {
    parent.scores.push(leaf.scores[0]!);
    parent.members.push(bytes('m'));
    parent.childEntryCounts.push(leaf.members.length);
    parent.children.push(leaf);
    leaf.previous = leaves[at - 1];
    leaf.next = leaves[at + 1];
  }
  return parent;
}

describe('RankedNode', () => {
  it("finds an entry's position in a leaf, and the child that should contain it", () => {
    const node = leafOf(0, 10);
    expect(lowerBound(node, 5, bytes('a'))).toBe(5);
    expect(lowerBound(node, 5, bytes('z'))).toBe(6);
    const parent = parentOf([leafOf(0, 10), leafOf(10, 20), leafOf(20, 30)]);
    expect([-1, 0, 9, 10, 25].map((score) => childIndexFor(parent, score, bytes('m')))).toEqual([
      0, 0, 0, 1, 2,
    ]);
    expect(childIndexFor(parent, 10, bytes('a'))).toBe(0);
  });

  it('inserts and removes array elements like splice', () => {
    for (let at = 0; at <= 5; at++) {
      const array = [1, 2, 3, 4, 5];
      insertInto(array, at, 9);
      expect(array).toEqual([1, 2, 3, 4, 5].toSpliced(at, 0, 9));
      removeFrom(array, at);
      expect(array).toEqual([1, 2, 3, 4, 5]);
    }
    expect(emptyDoubleArray()).toEqual([]);
  });

  it('splits a leaf in two and updates the sibling links', () => {
    const [left, right] = [leafOf(0, 10), leafOf(10, 12)];
    left.next = right;
    right.previous = left;
    const middle = split(left, 0, 4);
    expect([left.scores.length, middle.scores]).toEqual([4, [4, 5, 6, 7, 8, 9]]);
    expect([left.next, middle.previous, middle.next, right.previous]).toEqual([middle, left, right, middle]);
  });

  it('merges a sparse child into a sibling that has room, and drops an empty one', () => {
    const leaves = [leafOf(0, 40), leafOf(40, 45), leafOf(50, 114)];
    const parent = parentOf(leaves);
    rebalance(parent, 1, 1);
    expect(parent.childEntryCounts).toEqual([45, 64]);
    verifyTree(parent, 1, 109);
    const [first] = leaves as [RankedNode];
    first.scores = emptyDoubleArray();
    first.members = [];
    parent.childEntryCounts[0] = 0;
    rebalance(parent, 0, 1);
    expect(parent.childEntryCounts).toEqual([64]);
    verifyTree(parent, 1, 64);
  });

  it('verifyTree throws if a count, a bound or a link is corrupt', () => {
    const whole = (): RankedNode => parentOf([leafOf(0, 20), leafOf(20, 40)]);
    expect(() => verifyTree(whole(), 1, 40)).not.toThrow();
    const breakages: ((node: RankedNode) => void)[] = [
      (node) => void (node.childEntryCounts[1] = 21),
      (node) => void (node.scores[1] = 21),
      (node) => void (node.children[0]!.next = undefined),
      (node) => void (node.children[0]!.scores[3] = 2),
    ];
    for (const damage of breakages) {
      const node = whole();
      damage(node);
      expect(() => verifyTree(node, 1, 40)).toThrow();
    }
  });
});
