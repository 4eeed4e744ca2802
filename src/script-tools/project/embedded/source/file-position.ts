/** Converts between offsets in the user's files and their lines and columns. */

/** A position in one of your files. */
export interface FilePlace {
  /** The file's path as you passed it, with forward slashes. */
  readonly file: string;
  /** The line number, starting at 1. */
  readonly line: number;
  /** The column in characters, starting at 1. */
  readonly column: number;
}

/** One of the user's files, with conversions between offsets and positions. */
export class SourceFile {
  readonly path: string;
  readonly source: string;
  /** The start offset of each line, computed on first use. */
  #cachedLineStarts: readonly number[] | undefined;

  constructor(path: string, source: string) {
    this.path = path;
    this.source = source;
  }

  positionOf(offset: number): FilePlace {
    const lines = this.#lineStarts();
    const index = Math.max(
      0,
      findLastAtOrBefore(lines, offset, (start) => start),
    );
    return { file: this.path, line: index + 1, column: offset - lines[index]! + 1 };
  }

  offsetOf({ line, column }: Pick<FilePlace, 'line' | 'column'>): number {
    return (this.#lineStarts()[line - 1] ?? this.source.length) + column - 1;
  }

  #lineStarts(): readonly number[] {
    return (this.#cachedLineStarts ??= [
      0,
      ...[...this.source.matchAll(/\n/g)].map(({ index }) => index + 1),
    ]);
  }
}

/**
 * Binary search: returns the index of the last item whose position is at or before `offset`, or -1. The items must be
 * sorted by position.
 */
export function findLastAtOrBefore<Part>(
  parts: readonly Part[],
  offset: number,
  placeOf: (part: Part) => number,
): number {
  let [low, high] = [0, parts.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    if (placeOf(parts[middle] as Part) <= offset) low = middle + 1;
    else high = middle;
  }
  return low - 1;
}
