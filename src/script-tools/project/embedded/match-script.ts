/**
 * Matches a script that the server received against a script embedded in a source file. Whitespace is ignored, because
 * applications trim and reindent scripts. A value that is interpolated at run time acts as a wildcard.
 */
import { type ConstantFragment, type Fragment, indexToFileOffset } from './text.ts';

/** Maps each 1-based line of a received script to its file and line. */
export type OriginsByLine = ReadonlyMap<number, { readonly file: string; readonly line: number }>;

/** A text with its whitespace removed, and the original position of each character. */
export interface CompactText {
  readonly text: string;
  /** For each character, its index in the original text. */
  readonly originalIndexes: readonly number[];
}

/**
 * A pattern with wildcards needs at least this many constant characters. Otherwise it could match almost any script.
 */
const MIN_CONSTANT_LENGTH = 20;

export function toCompactText(text: string): CompactText {
  const originalIndexes: number[] = [];
  const characters: string[] = [];
  // Skip a `#!lua` line, because the server strips it before it runs the script.
  const start = /^\s*#!.*/.exec(text)?.[0].length ?? 0;
  for (let i = start; i < text.length; i++) {
    const code = text.charCodeAt(i);
    if (code <= 32 || code === 0xfeff) continue;
    originalIndexes.push(i);
    characters.push(text[i]!);
  }
  return { text: characters.join(''), originalIndexes };
}

/** The piece that a character comes from, and its index in that piece. */
export type CharacterOrigin = readonly [ConstantFragment, number];

/** A run of constant characters. */
interface ConstantSegment {
  readonly text: string;
  readonly characterOrigins: readonly CharacterOrigin[];
}

export interface ScriptPattern {
  /** The stretches of constant text that a matching script must contain, in order. Any text may appear between them. */
  readonly constantSegments: readonly ConstantSegment[];
  readonly startsWithWildcard: boolean;
  readonly endsWithWildcard: boolean;
}

export function buildScriptPattern(pieces: readonly Fragment[]): ScriptPattern {
  const constantSegments: ConstantSegment[] = [];
  let isOpen = true;
  const isUnsure = (piece: Fragment | undefined): boolean =>
    piece !== undefined && (piece.kind === 'unknown' || piece.isGuess === true);
  for (const [i, piece] of pieces.entries()) {
    if (piece.kind === 'unknown' || piece.isGuess === true) {
      isOpen = true;
      continue;
    }
    const { text, originalIndexes } = i === 0 ? toCompactText(piece.value) : compactFragment(piece.value);
    const places = originalIndexes.map((index) => [piece, index] as const);
    const last = isOpen ? undefined : constantSegments.pop();
    constantSegments.push({
      text: `${last?.text ?? ''}${text}`,
      characterOrigins: [...(last?.characterOrigins ?? []), ...places],
    });
    isOpen = false;
  }
  return {
    constantSegments,
    startsWithWildcard: isUnsure(pieces[0]),
    endsWithWildcard: isUnsure(pieces.at(-1)),
  };
}

/**
 * Like `toCompactText`, but doesn't skip a line that starts with `#!`. Use it for every fragment of a script except the
 * first, because only the first can start with a shebang line.
 */
function compactFragment(text: string): CompactText {
  const { text: rest, originalIndexes } = toCompactText(`x${text}`);
  return { text: rest.slice(1), originalIndexes: originalIndexes.slice(1).map((index) => index - 1) };
}

/**
 * Maps the lines of a received script to the user's files. Returns undefined if the script doesn't match the pattern.
 */
export function matchReceivedScript(
  pattern: ScriptPattern,
  sent: string,
  compact: CompactText,
): OriginsByLine | undefined {
  const found = matchCharacters(pattern, compact.text);
  return found && toOriginsByLine(found, sent, compact);
}

/** Gives each line of a script the origin of its first character that has one. */
export function toOriginsByLine(
  found: readonly (CharacterOrigin | undefined)[],
  sent: string,
  { text, originalIndexes }: CompactText,
): OriginsByLine {
  const lines = new Map<number, { file: string; line: number }>();
  let [line, next] = [1, 0];
  for (let i = 0; i < text.length; i++) {
    for (; next < originalIndexes[i]!; next++) if (sent[next] === '\n') line++;
    const place = found[i];
    if (place === undefined || lines.has(line)) continue;
    const [piece, index] = place;
    const { file, line: own } = piece.file.positionOf(indexToFileOffset(piece, index));
    lines.set(line, { file, line: own });
  }
  return lines;
}

/** Returns the origin of each character of a compacted text, or undefined if the text doesn't match the pattern. */
export function matchCharacters(
  { constantSegments, startsWithWildcard, endsWithWildcard }: ScriptPattern,
  text: string,
): readonly (CharacterOrigin | undefined)[] | undefined {
  const isWhole = constantSegments.length === 1 && !startsWithWildcard && !endsWithWildcard;
  const [first] = constantSegments;
  if (first === undefined) return undefined;
  if (isWhole) return first.text === text ? first.characterOrigins : undefined;
  if (constantSegments.reduce((sum, run) => sum + run.text.length, 0) < MIN_CONSTANT_LENGTH) return undefined;
  const places: (CharacterOrigin | undefined)[] = new Array(text.length);
  let from = 0;
  for (const [i, run] of constantSegments.entries()) {
    const isLast = i === constantSegments.length - 1 && !endsWithWildcard;
    const at = isLast ? text.length - run.text.length : text.indexOf(run.text, from);
    if (at < from || (i === 0 && !startsWithWildcard && at !== 0) || !text.startsWith(run.text, at))
      return undefined;
    run.characterOrigins.forEach((place, j) => {
      places[at + j] = place;
    });
    from = at + run.text.length;
  }
  return places;
}
