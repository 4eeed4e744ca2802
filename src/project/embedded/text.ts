/** Texts that a program puts together: what is known of them, and where in the user's files each character stands. */

/** A position in one of your files. */
export interface FilePlace {
  /** The file's path as you passed it, with forward slashes. */
  readonly file: string;
  /** The line number, starting at 1. */
  readonly line: number;
  /** The column in characters, starting at 1. */
  readonly column: number;
}

/** A file of the user. */
export class SourceFile {
  readonly path: string;
  readonly source: string;
  /** The offset of each line's beginning, once somebody asks. */
  #lines: readonly number[] | undefined;

  constructor(path: string, source: string) {
    this.path = path;
    this.source = source;
  }

  placeOf(offset: number): FilePlace {
    const lines = this.#lineStarts();
    const index = Math.max(
      0,
      lastUpTo(lines, offset, (start) => start),
    );
    return { file: this.path, line: index + 1, column: offset - (lines[index] as number) + 1 };
  }

  offsetOf({ line, column }: Pick<FilePlace, 'line' | 'column'>): number {
    return (this.#lineStarts()[line - 1] ?? this.source.length) + column - 1;
  }

  #lineStarts(): readonly number[] {
    return (this.#lines ??= [0, ...[...this.source.matchAll(/\n/g)].map(({ index }) => index + 1)]);
  }
}

/** The index of the last of some in ascending order that is not behind an offset; -1 if there is none. */
export function lastUpTo<Part>(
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

export interface Known {
  readonly kind: 'known';
  readonly value: string;
  readonly file: SourceFile;
  /** The offset in the file of its first character. */
  readonly start: number;
  /** The offsets of all characters and of the end, where escapes or CRLF keep them from following each other. */
  readonly offsets?: readonly number[];
  /** Another text may stand here, as in `${isFast ? 'a' : 'b'}`. */
  readonly mayDiffer?: boolean;
}

/** What only the program knows when it runs. */
export interface Unknown {
  readonly kind: 'unknown';
  /** As it is written in the program. */
  readonly expression: string;
  readonly file: SourceFile;
  readonly offset: number;
}

export type Piece = Known | Unknown;

const ESCAPE = /\\(?:x([\da-fA-F]{2})|u([\da-fA-F]{4})|u\{([\da-fA-F]+)\}|(\r?\n)|([0-7]{1,3})|([\s\S]))/y;
const LETTERS: Readonly<Record<string, string>> = { n: '\n', t: '\t', r: '\r', b: '\b', f: '\f', v: '\v' };

/**
 * The text of a part of a file that stands between quotes. JavaScript makes LF of a CRLF in it, also in a raw string. So do most
 * other languages, and to Lua both are the same.
 */
export function readSpan(
  file: SourceFile,
  { start, end }: { readonly start: number; readonly end: number },
  isRaw: boolean,
): Known {
  const raw = file.source.slice(start, end);
  if (!raw.includes('\r\n') && (isRaw || !raw.includes('\\')))
    return { kind: 'known', value: raw, file, start };
  const value: string[] = [];
  const offsets: number[] = [];
  for (let at = start; at < end; ) {
    const text = characterAt(file.source, at, isRaw);
    for (let i = 0; i < text.value.length; i++) {
      value.push(text.value[i] as string);
      offsets.push(at);
    }
    at += text.length;
  }
  return { kind: 'known', value: value.join(''), file, start: offsets[0] ?? end, offsets: [...offsets, end] };
}

/** The offset in its file of a character of a text, or of its end. */
export function offsetIn({ start, offsets, value }: Known, index: number): number {
  const at = Math.min(index, value.length);
  return offsets?.[at] ?? start + at;
}

/** Which character of a text stands at a place in a file; its length for the end. Undefined if none does. */
export function indexIn({ file, start, offsets, value }: Known, place: FilePlace): number | undefined {
  const offset = file.path === place.file ? file.offsetOf(place) : -1;
  const end = offsets?.at(-1) ?? start + value.length;
  if (offset < start || offset > end) return undefined;
  return offsets === undefined ? offset - start : offsets.findIndex((each) => each >= offset);
}

/** A character of a string, which may be an escape, and how long that is. */
function characterAt(
  source: string,
  at: number,
  isRaw: boolean,
): { readonly value: string; readonly length: number } {
  if (source.startsWith('\r\n', at)) return { value: '\n', length: 2 };
  ESCAPE.lastIndex = at;
  const found = !isRaw && source[at] === '\\' ? ESCAPE.exec(source) : null;
  if (found === null) return { value: source[at] as string, length: 1 };
  const [{ length }, byte, unit, point, lineEnd, octal, letter = ''] = found;
  if (lineEnd !== undefined) return { value: '', length };
  const code = byte ?? unit ?? point;
  if (octal !== undefined) return { value: String.fromCharCode(Number.parseInt(octal, 8)), length };
  return {
    value: code === undefined ? (LETTERS[letter] ?? letter) : characterOf(Number.parseInt(code, 16)),
    length,
  };
}

function characterOf(code: number): string {
  return code <= 0x10ffff ? String.fromCodePoint(code) : '';
}
