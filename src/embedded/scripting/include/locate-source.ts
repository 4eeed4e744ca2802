/**
 * Locates a Lua source file within a script that was sent to the server. Applications may send a file unchanged,
 * trimmed, or with other files included, so the search compares trimmed lines.
 */
import { LINE_BREAK } from '../../../base/bytes.ts';
import { restoreOriginalFunctionNames } from '../../../base/library-version.ts';

/** Maps line numbers in the script to line numbers in the file. Both start at 1. */
export type LineMap = ReadonlyMap<number, number>;

/** The trimmed lines of a source, with an index for finding them. */
export interface IndexedLines {
  readonly lines: readonly string[];
  /** Maps each line's text to the indices where it occurs. */
  readonly indicesByText: ReadonlyMap<string, readonly number[]>;
}

export function indexLines(text: string): IndexedLines {
  const lines = restoreOriginalFunctionNames(text)
    .replace(/^#!.*/, '')
    .split(LINE_BREAK)
    .map((line) => line.trim());
  const indicesByText = new Map<string, number[]>();
  lines.forEach((line, i) => {
    const known = indicesByText.get(line);
    if (known === undefined) indicesByText.set(line, [i]);
    else known.push(i);
  });
  return { lines, indicesByText };
}

/** A run of consecutive lines in a file, without leading or trailing blank lines and comments. */
interface Fragment {
  readonly start: number;
  readonly lines: readonly string[];
}

/** Matches BullMQ's `--- @include "file"` and similar directives, which mark where another file is inserted. */
const INCLUDE_PATTERN = /^--+\s*@?(?:include|require|import)\b/i;
/** A file with fewer lines of code than this could match a script by coincidence, unless it defines a function. */
const MIN_MATCH_LINES = 3;

const isCode = (line: string): boolean => line !== '' && !line.startsWith('--');

function splitIntoFragments({ lines: all }: Pick<IndexedLines, 'lines'>): readonly Fragment[] {
  const parts: Fragment[] = [];
  for (let start = 0, end = 0; start <= all.length; start = end + 1) {
    for (end = start; end < all.length && !INCLUDE_PATTERN.test(all[end]!);) end++;
    const lines = all.slice(start, end);
    const first = lines.findIndex(isCode);
    if (first >= 0)
      parts.push({ start: start + first, lines: lines.slice(first, lines.findLastIndex(isCode) + 1) });
  }
  return parts;
}

/** Locates a file in a script, either in one piece or in several with included files between them. */
export function locateFile(file: IndexedLines, script: IndexedLines): LineMap | undefined {
  const map = matchFileLines(file, script);
  if (map === undefined) return undefined;
  const own = file.lines.filter(isCode);
  const isSure = own.length >= MIN_MATCH_LINES || own.some((line) => /\bfunction\b/.test(line));
  return isSure || coversAllCode([map], script) ? map : undefined;
}

/** Whether every line of code in the script is mapped to a file. */
export function coversAllCode(maps: readonly LineMap[], script: IndexedLines): boolean {
  return script.lines.every((line, i) => !isCode(line) || maps.some((map) => map.has(i + 1)));
}

/** Like `locateFile`, but also accepts a file so short that the match may be a coincidence. */
export function matchFileLines(file: IndexedLines, script: IndexedLines): LineMap | undefined {
  const exact = findFragments(file, script);
  if (exact !== undefined || script.lines.slice(1, -1).includes('')) return exact;
  // BullMQ's script loader removes blank lines.
  const numbers = file.lines.flatMap((line, i) => (line === '' ? [] : [i + 1]));
  const map = findFragments({ lines: file.lines.filter((line) => line !== '') }, script);
  return map && new Map([...map].map(([line, own]) => [line, numbers[own - 1]!]));
}

function findFragments(file: Pick<IndexedLines, 'lines'>, script: IndexedLines): LineMap | undefined {
  const parts = splitIntoFragments(file);
  if (parts.length === 0) return undefined;
  const map = new Map<number, number>();
  let from = 0;
  for (const { start, lines } of parts) {
    const at = indexOfLines(lines, script, from);
    if (at === undefined) return undefined;
    lines.forEach((_, i) => {
      map.set(at + i + 1, start + i + 1);
    });
    from = at + lines.length;
  }
  return map;
}

/** Returns the first index at or after `from` where these lines occur in sequence. */
function indexOfLines(
  lines: readonly string[],
  { lines: all, indicesByText }: IndexedLines,
  from: number,
): number | undefined {
  let [rarest, at]: [readonly number[] | undefined, number] = [undefined, 0];
  for (const [i, line] of lines.entries()) {
    const known = indicesByText.get(line);
    if (known === undefined) return undefined;
    if (rarest === undefined || known.length < rarest.length) [rarest, at] = [known, i];
  }
  return rarest
    ?.map((index) => index - at)
    .find((start) => start >= from && lines.every((line, i) => all[start + i] === line));
}
