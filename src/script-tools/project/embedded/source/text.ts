/**
 * Represents a string that an application assembles as a list of "pieces", each either constant (known) or only known
 * at run time (unknown). It also tracks the file position of each character.
 */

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

export interface ConstantFragment {
  readonly kind: 'known';
  readonly value: string;
  readonly file: SourceFile;
  /** The file offset of the first character. */
  readonly start: number;
  /**
   * The file offset of every character, followed by the offset at which the piece ends. This array is only set if
   * escapes or CRLF make the offsets non-contiguous.
   */
  readonly characterOffsets?: readonly number[];
  /** Set if this piece is one of several alternatives, as in `${isFast ? 'a' : 'b'}`, so the actual text may differ. */
  readonly isGuess?: boolean;
  /** Set if the application removes the whitespace at the start of this piece. */
  readonly isTrimmed?: boolean;
}

/** A piece whose value is only known at run time. */
export interface DynamicFragment {
  readonly kind: 'unknown';
  /** The source code of the expression. */
  readonly expression: string;
  readonly file: SourceFile;
  readonly offset: number;
}

export type Fragment = ConstantFragment | DynamicFragment;

const ESCAPE_PATTERN =
  /\\(?:x([\da-fA-F]{2})|u([\da-fA-F]{4})|u\{([\da-fA-F]+)\}|(\r?\n)|([0-7]{1,3})|([\s\S]))/y;
const SIMPLE_ESCAPES: Readonly<Record<string, string>> = {
  n: '\n',
  t: '\t',
  r: '\r',
  b: '\b',
  f: '\f',
  v: '\v',
};

/**
 * Decodes the contents of a string literal, and converts CRLF to LF. JavaScript does that even in a raw string, and so
 * do most other languages. To Lua, the two line endings are the same.
 */
export function decodeStringLiteral(
  file: SourceFile,
  { start, end }: { readonly start: number; readonly end: number },
  isRaw: boolean,
): ConstantFragment {
  const raw = file.source.slice(start, end);
  if (!raw.includes('\r\n') && (isRaw || !raw.includes('\\')))
    return { kind: 'known', value: raw, file, start };
  const value: string[] = [];
  const offsets: number[] = [];
  for (let at = start; at < end; ) {
    const text = decodeCharacterAt(file.source, at, isRaw);
    for (let i = 0; i < text.value.length; i++) {
      value.push(text.value[i]!);
      offsets.push(at);
    }
    at += text.length;
  }
  return {
    kind: 'known',
    value: value.join(''),
    file,
    start: offsets[0] ?? end,
    characterOffsets: [...offsets, end],
  };
}

/**
 * Converts an index in a piece's value to a file offset. An index past the last character gives the offset at which the
 * piece ends.
 */
export function indexToFileOffset(
  { start, characterOffsets, value }: ConstantFragment,
  index: number,
): number {
  const at = Math.min(index, value.length);
  return characterOffsets?.[at] ?? start + at;
}

/**
 * Converts a file position to an index in a piece's value, or returns undefined if the position is outside the piece.
 * The position at which the piece ends gives the value's length.
 */
export function filePositionToIndex(
  { file, start, characterOffsets, value }: ConstantFragment,
  place: FilePlace,
): number | undefined {
  const offset = file.path === place.file ? file.offsetOf(place) : -1;
  const end = characterOffsets?.at(-1) ?? start + value.length;
  if (offset < start || offset > end) return undefined;
  return characterOffsets === undefined
    ? offset - start
    : characterOffsets.findIndex((each) => each >= offset);
}

/** Decodes one character or escape sequence, and returns its value and its length in the source. */
function decodeCharacterAt(
  source: string,
  at: number,
  isRaw: boolean,
): { readonly value: string; readonly length: number } {
  if (source.startsWith('\r\n', at)) return { value: '\n', length: 2 };
  ESCAPE_PATTERN.lastIndex = at;
  const found = !isRaw && source[at] === '\\' ? ESCAPE_PATTERN.exec(source) : null;
  if (found === null) return { value: source[at]!, length: 1 };
  const [{ length }, byte, unit, point, lineEnd, octal, letter = ''] = found;
  if (lineEnd !== undefined) return { value: '', length };
  const code = byte ?? unit ?? point;
  if (octal !== undefined) return { value: String.fromCharCode(Number.parseInt(octal, 8)), length };
  return {
    value:
      code === undefined ? (SIMPLE_ESCAPES[letter] ?? letter) : codePointToString(Number.parseInt(code, 16)),
    length,
  };
}

function codePointToString(code: number): string {
  return code <= 0x10ffff ? String.fromCodePoint(code) : '';
}
