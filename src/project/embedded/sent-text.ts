/**
 * Compares a text that a server got with one that a program has in its strings. Blanks do not count, because programs trim and
 * indent scripts; where the program puts something into the text, anything may stand.
 */
import { type Known, offsetIn, type Piece } from './text.ts';

/** For lines of a text, from 1: the file and its line. */
export type SentLines = ReadonlyMap<number, { readonly file: string; readonly line: number }>;

/** A text without blanks, and where its characters are. */
export interface Compact {
  readonly text: string;
  /** For each of its characters, the index in the whole text. */
  readonly indices: readonly number[];
}

/** With fewer constant characters around unknown ones, a text could be any. */
const LEAST = 20;

export function compact(text: string): Compact {
  const indices: number[] = [];
  const characters: string[] = [];
  // The first line of a library is for the server, and scripts do not see it.
  const start = /^\s*#!.*/.exec(text)?.[0].length ?? 0;
  for (let i = start; i < text.length; i++) {
    const code = text.charCodeAt(i);
    if (code <= 32 || code === 0xfeff) continue;
    indices.push(i);
    characters.push(text[i] as string);
  }
  return { text: characters.join(''), indices };
}

/** Constant characters in a row. */
interface Run {
  readonly text: string;
  /** For each character, its piece and its index there. */
  readonly places: readonly (readonly [Known, number])[];
}

export interface Pattern {
  /** Between them, anything may stand. */
  readonly runs: readonly Run[];
  readonly isOpenAtStart: boolean;
  readonly isOpenAtEnd: boolean;
}

export function patternOf(pieces: readonly Piece[]): Pattern {
  const runs: Run[] = [];
  let isOpen = true;
  const isUnsure = (piece: Piece | undefined): boolean =>
    piece !== undefined && (piece.kind === 'unknown' || piece.mayDiffer === true);
  for (const [i, piece] of pieces.entries()) {
    if (piece.kind === 'unknown' || piece.mayDiffer === true) {
      isOpen = true;
      continue;
    }
    const { text, indices } = i === 0 ? compact(piece.value) : compactPart(piece.value);
    const places = indices.map((index) => [piece, index] as const);
    const last = isOpen ? undefined : runs.pop();
    runs.push({ text: `${last?.text ?? ''}${text}`, places: [...(last?.places ?? []), ...places] });
    isOpen = false;
  }
  return { runs, isOpenAtStart: isUnsure(pieces[0]), isOpenAtEnd: isUnsure(pieces.at(-1)) };
}

/** A part that is not at the beginning may begin with `#`. */
function compactPart(text: string): Compact {
  const { text: rest, indices } = compact(`x${text}`);
  return { text: rest.slice(1), indices: indices.slice(1).map((index) => index - 1) };
}

/** Where the lines of a sent text stand, if it has this pattern. */
export function matchSent(pattern: Pattern, sent: string, { text, indices }: Compact): SentLines | undefined {
  const found = placesOf(pattern, text);
  if (found === undefined) return undefined;
  const lines = new Map<number, { file: string; line: number }>();
  let [line, next] = [1, 0];
  for (let i = 0; i < text.length; i++) {
    for (; next < (indices[i] as number); next++) if (sent[next] === '\n') line++;
    const place = found[i];
    if (place === undefined || lines.has(line)) continue;
    const [piece, index] = place;
    const { file, line: own } = piece.file.placeOf(offsetIn(piece, index));
    lines.set(line, { file, line: own });
  }
  return lines;
}

/** For each character of a compact text, where it comes from. */
function placesOf(
  { runs, isOpenAtStart, isOpenAtEnd }: Pattern,
  text: string,
): readonly (readonly [Known, number] | undefined)[] | undefined {
  const isWhole = runs.length === 1 && !isOpenAtStart && !isOpenAtEnd;
  const [first] = runs;
  if (first === undefined) return undefined;
  if (isWhole) return first.text === text ? first.places : undefined;
  if (runs.reduce((sum, run) => sum + run.text.length, 0) < LEAST) return undefined;
  const places: (readonly [Known, number] | undefined)[] = new Array(text.length);
  let from = 0;
  for (const [i, run] of runs.entries()) {
    const isLast = i === runs.length - 1 && !isOpenAtEnd;
    const at = isLast ? text.length - run.text.length : text.indexOf(run.text, from);
    if (at < from || (i === 0 && !isOpenAtStart && at !== 0) || !text.startsWith(run.text, at))
      return undefined;
    run.places.forEach((place, j) => {
      places[at + j] = place;
    });
    from = at + run.text.length;
  }
  return places;
}
