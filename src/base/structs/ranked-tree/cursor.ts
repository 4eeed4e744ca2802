/** RankedCursor: a position in a RankedTree. */
import type { ByteString } from '../../bytes.ts';
import type { RankedNode } from './node.ts';

/** A position in the tree, which can move to the neighbouring entries. Valid until the tree is changed. */
export class RankedCursor {
  #leaf: RankedNode;
  #indexInLeaf: number;

  constructor(leaf: RankedNode, indexInLeaf: number) {
    this.#leaf = leaf;
    this.#indexInLeaf = indexInLeaf;
  }

  get score(): number {
    return this.#leaf.scores[this.#indexInLeaf]!;
  }

  get member(): ByteString {
    return this.#leaf.members[this.#indexInLeaf]!;
  }

  /** Moves to the next entry; returns false at the last one. */
  next(): boolean {
    if (this.#indexInLeaf + 1 < this.#leaf.members.length) this.#indexInLeaf++;
    else {
      if (this.#leaf.next === undefined) return false;
      this.#leaf = this.#leaf.next;
      this.#indexInLeaf = 0;
    }
    return true;
  }

  /** Moves to the previous entry; returns false at the first one. */
  previous(): boolean {
    if (this.#indexInLeaf > 0) this.#indexInLeaf--;
    else {
      if (this.#leaf.previous === undefined) return false;
      this.#leaf = this.#leaf.previous;
      this.#indexInLeaf = this.#leaf.members.length - 1;
    }
    return true;
  }
}
