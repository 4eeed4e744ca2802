/** Adds Lua coverage to a report in Istanbul's format, which Jest, Vitest, c8 and nyc all use. */
import { resolve } from 'node:path';
import type { EmbeddedScript } from '../project/embedded/embedded-script.ts';
import { indexToFileOffset } from '../project/embedded/source/fragment.ts';
import type { FileCoverage } from './file-coverage.ts';

interface Range {
  readonly start: { readonly line: number; readonly column: number };
  readonly end: { readonly line: number; readonly column: number };
}

type ById<Item> = Readonly<Record<string, Item>>;

/** The coverage of one file. Each map of locations has a map of hit counts with the same keys. */
export interface IstanbulFile {
  readonly path: string;
  readonly statementMap: ById<Range>;
  readonly s: ById<number>;
  readonly fnMap: ById<object>;
  readonly f: ById<number>;
  readonly branchMap: ById<object>;
  readonly b: ById<readonly number[]>;
}

/** Files by their absolute path. */
export type IstanbulReport = Readonly<Record<string, IstanbulFile>>;

interface MergeContext {
  /** The absolute directory that the paths of the Lua coverage are relative to. */
  readonly root: string;
  /** The scripts in the strings of source files. */
  readonly scripts: readonly EmbeddedScript[];
}

/** Returns a report that covers both languages. */
export function mergeLuaCoverage(
  report: IstanbulReport,
  files: readonly FileCoverage[],
  { root, scripts }: MergeContext,
): IstanbulReport {
  const keys = new Map(Object.keys(report).map((key) => [resolve(key), key]));
  const merged = files.map((file) => {
    const path = keys.get(resolve(root, file.path)) ?? resolve(root, file.path);
    // The entry of an imported Lua file describes the generated JavaScript, so it is replaced.
    const own = path.endsWith('.lua') ? undefined : report[path];
    return [
      path,
      mergeFile({ ...EMPTY_FILE_COVERAGE, ...own, path }, file, linesInStrings(file.path, scripts)),
    ] as const;
  });
  return { ...report, ...Object.fromEntries(merged) };
}

const EMPTY_FILE_COVERAGE = { statementMap: {}, s: {}, fnMap: {}, f: {}, branchMap: {}, b: {} };

/** Returns the lines of a source file that lie completely inside a script's string literals. */
function linesInStrings(path: string, scripts: readonly EmbeddedScript[]): ReadonlySet<number> {
  const lines = new Set<number>();
  for (const fragment of scripts.flatMap(({ fragments }) => fragments)) {
    if (fragment.kind !== 'known' || fragment.file.path !== path) continue;
    const last = fragment.file.positionOf(indexToFileOffset(fragment, fragment.value.length)).line;
    for (let line = fragment.file.positionOf(fragment.start).line + 1; line < last; line++) lines.add(line);
  }
  return lines;
}

/** Istanbul merges entries by location, so each item on a line needs a different column. */
const rangeAt = (line: number, column = 0): Range => ({
  start: { line, column },
  end: { line, column: Number.MAX_SAFE_INTEGER },
});

function mergeFile(own: IstanbulFile, lua: FileCoverage, inStrings: ReadonlySet<number>): IstanbulFile {
  const luaHits = new Map(lua.lines);
  // Evaluating a string doesn't run the script in it. But c8 counts the string's lines as covered, and Istanbul calls a
  // line covered if any statement on it ran. So the Lua decides for every line that contains Lua.
  const kept = zip(own.statementMap, own.s)
    .filter(([{ start }]) => !inStrings.has(start.line))
    .map(([range, hits]) => [range, luaHits.get(range.start.line) === 0 ? 0 : hits] as const);
  const taken = new Set(kept.map(([{ start }]) => start.line));
  const added = lua.lines
    .filter(([line]) => !taken.has(line))
    .map(([line, hits]) => [rangeAt(line), hits] as const);
  const [statementMap, s] = unzip([...kept, ...added]);
  const [fnMap, f] = unzip([
    ...zip(own.fnMap, own.f),
    ...withRanges(lua.functions).map(
      ([{ name, line, hits }, loc]) => [{ name, line, decl: loc, loc }, hits] as const,
    ),
  ]);
  const [branchMap, b] = unzip([
    ...zip(own.branchMap, own.b),
    ...withRanges(lua.branches).map(
      ([{ line, hits }, loc]) => [{ type: 'if', line, loc, locations: [loc, loc] }, hits] as const,
    ),
  ]);
  return { ...own, statementMap, s, fnMap, f, branchMap, b };
}

/** Gives each item a range whose column is its index among the items on the same line. */
function withRanges<Item extends { readonly line: number }>(
  items: readonly Item[],
): readonly (readonly [Item, Range])[] {
  const counts = new Map<number, number>();
  return items.map((item) => {
    const index = counts.get(item.line) ?? 0;
    counts.set(item.line, index + 1);
    return [item, rangeAt(item.line, index)];
  });
}

function zip<Location, Hits>(
  places: ById<Location>,
  hits: ById<Hits>,
): readonly (readonly [Location, Hits])[] {
  return Object.entries(places).map(([key, place]) => [place, hits[key] as Hits]);
}

function unzip<Location, Hits>(
  pairs: readonly (readonly [Location, Hits])[],
): readonly [ById<Location>, ById<Hits>] {
  return [
    Object.fromEntries(pairs.map(([place], i) => [i, place])),
    Object.fromEntries(pairs.map(([, hits], i) => [i, hits])),
  ];
}
