/** Lines and columns of offsets in a source. */
import { type ByteString, bytes, LINE_BREAK, toText } from '../../base/bytes.ts';

export interface Place {
  /** From 1. */
  readonly line: number;
  /** From 1, in characters as editors count them. */
  readonly column: number;
}

export class Places {
  readonly #source: ByteString;
  #starts: readonly number[] | undefined;

  constructor(source: ByteString) {
    this.#source = source;
  }

  /** The offset of each line's beginning. Of a script without findings, nobody asks. */
  get #lines(): readonly number[] {
    if (this.#starts !== undefined) return this.#starts;
    const [starts, breaks] = [[0], new RegExp(LINE_BREAK)];
    while (breaks.test(this.#source)) starts.push(breaks.lastIndex);
    return (this.#starts = starts);
  }

  of(offset: number): Place {
    const line = this.#lineAt(offset);
    const start = this.#lines[line] as number;
    return { line: line + 1, column: toText(bytes(this.#source.slice(start, offset))).length + 1 };
  }

  /** The offset of the first word of a line. */
  startOf(line: number): number {
    const start = this.#lines[line - 1] ?? this.#source.length;
    return start + (/^[ \t]*/.exec(this.#source.slice(start))?.[0].length ?? 0);
  }

  /** Whether only blanks stand before an offset in its line. */
  isFirst(offset: number): boolean {
    return this.#source.slice(this.#lines[this.#lineAt(offset)], offset).trim() === '';
  }

  /** The index of the line with this offset, found by halving. */
  #lineAt(offset: number): number {
    let low = 0;
    let high = this.#lines.length;
    while (high - low > 1) {
      const middle = (low + high) >> 1;
      if ((this.#lines[middle] as number) <= offset) low = middle;
      else high = middle;
    }
    return low;
  }
}
