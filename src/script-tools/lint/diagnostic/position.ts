/** Converts offsets in a script to lines and columns. */
import { type ByteString, bytes, LINE_BREAK, toText } from '../../../base/bytes.ts';

export interface LineAndColumn {
  /** The line number, starting at 1. */
  readonly line: number;
  /** The column, starting at 1. As in editors, it counts characters rather than bytes. */
  readonly column: number;
}

export class LineIndex {
  readonly #source: ByteString;
  #cachedLineStarts: readonly number[] | undefined;

  constructor(source: ByteString) {
    this.#source = source;
  }

  /** The start offset of each line. It is computed lazily, because a script without diagnostics never needs it. */
  get #lineStarts(): readonly number[] {
    if (this.#cachedLineStarts !== undefined) return this.#cachedLineStarts;
    const [starts, breaks] = [[0], new RegExp(LINE_BREAK)];
    while (breaks.test(this.#source)) starts.push(breaks.lastIndex);
    return (this.#cachedLineStarts = starts);
  }

  positionOf(offset: number): LineAndColumn {
    const line = this.#lineAt(offset);
    const start = this.#lineStarts[line]!;
    return { line: line + 1, column: toText(bytes(this.#source.slice(start, offset))).length + 1 };
  }

  /** Returns the offset of the first non-blank character of a line. */
  firstNonBlankOffset(line: number): number {
    const start = this.#lineStarts[line - 1] ?? this.#source.length;
    return start + (/^[ \t]*/.exec(this.#source.slice(start))?.[0].length ?? 0);
  }

  /** Whether only whitespace precedes an offset on its line. */
  isFirstOnLine(offset: number): boolean {
    return this.#source.slice(this.#lineStarts[this.#lineAt(offset)], offset).trim() === '';
  }

  /** Finds the 0-based line that contains an offset, by binary search. */
  #lineAt(offset: number): number {
    let low = 0;
    let high = this.#lineStarts.length;
    while (high - low > 1) {
      const middle = (low + high) >> 1;
      if (this.#lineStarts[middle]! <= offset) low = middle;
      else high = middle;
    }
    return low;
  }
}
