/**
 * Memoises the positions where each pattern item has failed during a long search. Unless the pattern has back
 * references, whether the rest of it matches at a position doesn't depend on what matched before. Skipping known
 * failures makes a search O(pattern length × subject length) instead of exponential.
 */

/** The maximum size of a memo, in bytes. If a search would need a larger memo, it runs without memoisation. */
const MAX_MEMO_BYTES = 1 << 26;

export class FailureMemo {
  readonly #failuresByItem: (Uint8Array | undefined)[];
  readonly #positionCount: number;

  constructor(items: number, subject: string) {
    this.#failuresByItem = new Array<undefined>(items).fill(undefined);
    this.#positionCount = subject.length + 1;
  }

  static fitsMemoryLimit(items: number, subject: string): boolean {
    return items * (subject.length + 1) <= MAX_MEMO_BYTES;
  }

  /** The item's failure marks: 1 at each position where it has failed. */
  failuresOf(item: number): Uint8Array {
    return (this.#failuresByItem[item] ??= new Uint8Array(this.#positionCount));
  }
}
