/** Checks a RankedTree's invariants: counts, bounds, heights and links. */
import type { ByteString } from '../../../../src/base/bytes.ts';
import {
  countEntries,
  MAX_NODE_SIZE,
  type RankedNode,
} from '../../../../src/base/structs/ranked-tree/node.ts';

/** @throws Error if an invariant is violated */
export function verifyTree(root: RankedNode, height: number, size: number): void {
  const leaves: RankedNode[] = [];
  const walk = (node: RankedNode, level: number, from: Entry | undefined, to: Entry | undefined): void => {
    const entries = node.members.map((member, at): Entry => [node.scores[at]!, member]);
    const isBounded = level === 0 || node.children.length === node.childEntryCounts.length;
    if (!isBounded || node.members.length > MAX_NODE_SIZE || (level > 0 && entries.length === 0))
      throw new Error('a node has too many or too few entries');
    if (level === 0) {
      leaves.push(node);
      if (entries.some((entry) => isBefore(entry, from) || (to !== undefined && !isBefore(entry, to)))) {
        throw new Error('an entry is outside its bounds');
      }
      if (entries.some((entry, at) => at > 0 && !isBefore(entries[at - 1]!, entry)))
        throw new Error('entries are not in order');
      return;
    }
    for (const [at, child] of node.children.entries()) {
      if (countEntries(child, level - 1) !== node.childEntryCounts[at]) throw new Error('a count is wrong');
      walk(child, level - 1, at === 0 ? from : entries[at], entries[at + 1] ?? to);
    }
  };
  walk(root, height, undefined, undefined);
  if (countEntries(root, height) !== size) throw new Error('the size is wrong');
  for (const [at, leaf] of leaves.entries()) {
    if (leaf.previous !== leaves[at - 1] || leaf.next !== leaves[at + 1]) throw new Error('a link is wrong');
    if (leaf.members.length === 0 && leaves.length > 1) throw new Error('there is an empty leaf');
  }
}

type Entry = readonly [score: number, member: ByteString];

function isBefore(a: Entry, b: Entry | undefined): boolean {
  return b !== undefined && (a[0] < b[0] || (a[0] === b[0] && a[1] < b[1]));
}
