/**
 * Finds the text of a Lua file in a script. Programs send a file as it is, without the blanks around it, or with others
 * included; so lines are compared, without the blanks around them.
 */
import { LINE_BREAK } from '../../base/bytes.ts';

/** For lines of a script, from 1: those of the file, from 1. */
export type LineMap = ReadonlyMap<number, number>;

/** A text as lines, and where each of them is. */
export interface Lines {
  readonly all: readonly string[];
  /** The indices of each line. */
  readonly places: ReadonlyMap<string, readonly number[]>;
}

export function linesOf(text: string): Lines {
  const all = text
    .replace(/^\uFEFF/, '')
    .replace(/^#!.*/, '')
    .split(LINE_BREAK)
    .map((line) => line.trim());
  const places = new Map<string, number[]>();
  all.forEach((line, i) => {
    const known = places.get(line);
    if (known === undefined) places.set(line, [i]);
    else known.push(i);
  });
  return { all, places };
}

/** Lines in a row of a file, without blank ones at its ends. */
interface Part {
  readonly start: number;
  readonly lines: readonly string[];
}

/** BullMQ's `--- @include "file"`, and its relatives: there another file stands in the script. */
const INCLUDE = /^--+\s*@?(?:include|require|import)\b/i;
/** A part of a script with less code may be anybody's, unless it has a function. */
const FEW_LINES = 3;

const isCode = (line: string): boolean => line !== '' && !line.startsWith('--');

function partsOf({ all }: Lines): readonly Part[] {
  const parts: Part[] = [];
  for (let start = 0, end = 0; start <= all.length; start = end + 1) {
    for (end = start; end < all.length && !INCLUDE.test(all[end] as string); ) end++;
    const lines = all.slice(start, end);
    const first = lines.findIndex(isCode);
    if (first >= 0)
      parts.push({ start: start + first, lines: lines.slice(first, lines.findLastIndex(isCode) + 1) });
  }
  return parts;
}

/** Where a file is in a script: as a whole, or in parts between which others are included. */
export function placeFile(file: Lines, script: Lines): LineMap | undefined {
  const map = findFile(file, script);
  if (map === undefined) return undefined;
  const own = file.all.filter(isCode);
  const isSure = own.length >= FEW_LINES || own.some((line) => /\bfunction\b/.test(line));
  return isSure || hasAllCode([map], script) ? map : undefined;
}

/** Where files are that make the whole script together. Then even the shortest is there by no chance. */
export function placeFiles(files: readonly Lines[], script: Lines): readonly LineMap[] | undefined {
  const maps = files.flatMap((file) => findFile(file, script) ?? []);
  return maps.length === files.length && hasAllCode(maps, script) ? maps : undefined;
}

/** Whether each line with code has a place. */
export function hasAllCode(maps: readonly LineMap[], script: Lines): boolean {
  return script.all.every((line, i) => !isCode(line) || maps.some((map) => map.has(i + 1)));
}

function findFile(file: Lines, script: Lines): LineMap | undefined {
  const parts = partsOf(file);
  if (parts.length === 0) return undefined;
  const map = new Map<number, number>();
  let from = 0;
  for (const { start, lines } of parts) {
    const at = find(lines, script, from);
    if (at === undefined) return undefined;
    lines.forEach((_, i) => {
      map.set(at + i + 1, start + i + 1);
    });
    from = at + lines.length;
  }
  return map;
}

/** The index from which on these lines are in a text. */
function find(lines: readonly string[], { all, places }: Lines, from: number): number | undefined {
  let [rarest, at]: [readonly number[] | undefined, number] = [undefined, 0];
  for (const [i, line] of lines.entries()) {
    const known = places.get(line);
    if (known === undefined) return undefined;
    if (rarest === undefined || known.length < rarest.length) [rarest, at] = [known, i];
  }
  return rarest
    ?.map((place) => place - at)
    .find((start) => start >= from && lines.every((line, i) => all[start + i] === line));
}
