/**
 * Matches a script that the server received against a script embedded in a source file. Whitespace is ignored, because
 * applications trim and reindent scripts. A value that is interpolated at run time acts as a wildcard.
 */
import { type ConstantFragment, type Fragment, indexToFileOffset } from './source/fragment.ts';

/** Maps each 1-based line of a received script to its file and line. */
export type OriginsByLine = ReadonlyMap<number, { readonly file: string; readonly line: number }>;

/**
 * A pattern with wildcards needs at least this many constant characters. Otherwise it could match almost any script.
 */
const MIN_CONSTANT_LENGTH = 20;

/** Matches whitespace, control characters and byte order marks. */
const IGNORED_PATTERN = /[\0- \ufeff]+/g;

const isIgnored = (code: number): boolean => code <= 32 || code === 0xfeff;

/** Blanks a `#!lua` line, because the server strips it before it runs the script. */
export function blankShebang(text: string): string {
  return text.replace(/^\s*#!.*/, (line) => line.replace(/./g, ' '));
}

/** Removes a script's shebang and whitespace. */
export function compactScript(text: string): string {
  return blankShebang(text).replace(IGNORED_PATTERN, '');
}

/** A run of constant characters. */
export interface ConstantSegment {
  /** The text of the fragments, without whitespace. */
  readonly text: string;
  readonly fragments: readonly ConstantFragment[];
}

export interface ScriptPattern {
  /** The stretches of constant text that a matching script must contain, in order. Any text may appear between them. */
  readonly constantSegments: readonly ConstantSegment[];
  readonly constantLength: number;
  readonly startsWithWildcard: boolean;
  readonly endsWithWildcard: boolean;
}

/** A segment, and the index in the compact text at which it was found. */
export interface SegmentMatch {
  readonly segment: ConstantSegment;
  readonly start: number;
}

/** Drops the fragments of a `#!lua` line, which may interpolate the library's name, and blanks the rest of that line. */
function withoutShebang(fragments: readonly Fragment[]): readonly Fragment[] {
  const [first, ...others] = fragments;
  if (first?.kind !== 'known') return fragments;
  const end = others.findIndex((each) => each.kind === 'known' && each.value.includes('\n'));
  const last = others[end];
  if (last?.kind !== 'known' || !/^\s*#!(?=.*\bname=).*$/.test(first.value))
    return [{ ...first, value: blankShebang(first.value) }, ...others];
  return [
    { ...last, value: last.value.replace(/.*/, (rest) => ' '.repeat(rest.length)) },
    ...others.slice(end + 1),
  ];
}

export function buildScriptPattern(all: readonly Fragment[]): ScriptPattern {
  const fragments = withoutShebang(all);
  const constantSegments: { text: string; readonly fragments: ConstantFragment[] }[] = [];
  const isUnsure = (fragment: Fragment | undefined): boolean =>
    fragment !== undefined && (fragment.kind === 'unknown' || fragment.isGuess === true);
  for (const [i, fragment] of fragments.entries()) {
    if (fragment.kind === 'unknown' || isUnsure(fragment)) continue;
    if (i === 0 || isUnsure(fragments[i - 1])) constantSegments.push({ text: '', fragments: [] });
    const segment = constantSegments[constantSegments.length - 1]!;
    segment.text += fragment.value.replace(IGNORED_PATTERN, '');
    segment.fragments.push(fragment);
  }
  return {
    constantSegments,
    constantLength: constantSegments.reduce((sum, { text }) => sum + text.length, 0),
    startsWithWildcard: isUnsure(fragments[0]),
    endsWithWildcard: isUnsure(fragments.at(-1)),
  };
}

/** Finds a pattern's segments in a compact text. Returns undefined if the text doesn't match. */
export function matchSegments(
  { constantSegments, constantLength, startsWithWildcard, endsWithWildcard }: ScriptPattern,
  text: string,
): readonly SegmentMatch[] | undefined {
  const [first] = constantSegments;
  if (first === undefined || constantLength > text.length) return undefined;
  const isWhole = constantSegments.length === 1 && !startsWithWildcard && !endsWithWildcard;
  if (isWhole) return first.text === text ? [{ segment: first, start: 0 }] : undefined;
  if (constantLength < MIN_CONSTANT_LENGTH) return undefined;
  const matches: SegmentMatch[] = [];
  let from = 0;
  for (const [i, segment] of constantSegments.entries()) {
    const isLast = i === constantSegments.length - 1 && !endsWithWildcard;
    const start = isLast ? text.length - segment.text.length : text.indexOf(segment.text, from);
    if (
      start < from ||
      (i === 0 && !startsWithWildcard && start !== 0) ||
      !text.startsWith(segment.text, start)
    )
      return undefined;
    matches.push({ segment, start });
    from = start + segment.text.length;
  }
  return matches;
}

/** Gives each line of a script the origin of its first character that a match covers. */
export function toOriginsByLine(matches: readonly SegmentMatch[], script: string): OriginsByLine {
  // The index in the compact text at which each line ends.
  let length = 0;
  const lineEnds = blankShebang(script)
    .split('\n')
    .map((code) => (length += code.replace(IGNORED_PATTERN, '').length));
  const origins = new Map<number, { file: string; line: number }>();
  let lineIndex = 0;
  for (const { segment, start } of matches.toSorted((a, b) => a.start - b.start)) {
    let at = start;
    for (const fragment of segment.fragments)
      for (let i = 0; i < fragment.value.length; i++) {
        if (isIgnored(fragment.value.charCodeAt(i))) continue;
        while (lineEnds[lineIndex]! <= at) lineIndex++;
        at++;
        if (origins.has(lineIndex + 1)) continue;
        const { file, line } = fragment.file.positionOf(indexToFileOffset(fragment, i));
        origins.set(lineIndex + 1, { file, line });
      }
  }
  return origins;
}
