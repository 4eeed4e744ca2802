/** The profiler's tables. */
import { LINE_BREAK, toText } from '../../base/bytes.ts';
import type { LineOrigin } from '../../embedded/scripting/include/expanded-script.ts';
import { type Growth, rankConcern } from '../../script-tools/fuzzer/growth.ts';
import {
  degreeOf,
  describeDegree,
  estimateLines,
  estimateMsAt,
  LARGEST_SIZE,
  REFERENCE_SIZE,
  REPORTED_SIZES,
} from '../../script-tools/fuzzer/growth-curve.ts';
import { describeGap, isSearchGap } from '../../script-tools/fuzzer/growth-gap.ts';
import { findUnreachedLoops } from '../../script-tools/fuzzer/loop/unreached-loop.ts';
import { describeInputs } from '../../script-tools/fuzzer/replay/growth-input.ts';
import { formatEstimate } from '../../script-tools/profiler/work.ts';
import { SAVED_SCRIPTS_DIRECTORY } from '../../script-tools/project/origin/saved-scripts.ts';
import { isSavedPath, shortenSavedPath } from '../../script-tools/project/origin/script-name.ts';
import { alignColumns } from '../terminal/table.ts';
import type { ScriptCost } from './script-cost.ts';

export interface LocatedCost extends ScriptCost {
  readonly name: string;
  readonly originOf: (line: number) => LineOrigin;
}

const MAX_SOURCE_LINE_LENGTH = 60;

type Column = readonly [title: string, align: 'left' | 'right'];

const formatCount = (count: number): string => count.toLocaleString('en');
const formatOrigin = ({ file, line }: LineOrigin): string => `${shortenSavedPath(file)}:${line}`;
const sumMs = (lines: readonly { readonly ms: number }[]): number =>
  lines.reduce((sum, { ms }) => sum + ms, 0);

function formatTable(columns: readonly Column[], body: readonly (readonly string[])[]): string {
  const rows = [columns.map(([title]) => title), ...body];
  return `${alignColumns(rows, (i) => columns[i]![1] === 'right')}\n`;
}

/** @param lineCount the number of lines and commands to list */
export function formatProfile(costs: readonly LocatedCost[], lineCount: number): string {
  const callCount = costs.reduce((sum, each) => sum + each.callCount, 0);
  const totalMs = sumMs(costs.flatMap(({ lines }) => lines));
  const head = `${formatCount(callCount)} ${callCount === 1 ? 'call' : 'calls'}, an estimated ${formatEstimate(totalMs)} on redis-server. All times are estimates from counted work.\n`;
  const isSaved = ({ lines, originOf }: LocatedCost): boolean =>
    lines.some(({ line }) => isSavedPath(originOf(line).file));
  const foot = costs.some(isSaved)
    ? `A name that starts with # is the SHA1 of a script that is in no file. Its text is in ${SAVED_SCRIPTS_DIRECTORY}.\n`
    : '';
  return [head, formatScripts(costs), formatLines(costs, lineCount), formatCommands(costs, lineCount), foot]
    .filter((part) => part !== '')
    .join('\n');
}

const grows = ({ curve }: Growth): boolean => degreeOf(curve) > 0;

/** Lists each script with every input on which its work grows. Scripts that grow come first, and then the unknown ones. */
function formatScripts(costs: readonly LocatedCost[]): string {
  const rankOf = ({ growths: [growth], gaps }: ScriptCost): number =>
    growth && grows(growth) ? 1 + rankConcern(growth) : Math.min(1, gaps.length);
  const msOf = ({ growths: [growth], maxMs }: ScriptCost): number =>
    growth ? estimateMsAt(growth.curve, LARGEST_SIZE) : maxMs;
  const sorted = costs.toSorted((a, b) => rankOf(b) - rankOf(a) || msOf(b) - msOf(a));
  const rows = sorted.flatMap((cost) => {
    const head = [cost.name, formatCount(cost.callCount), formatEstimate(cost.maxMs)];
    return describeVerdicts(cost).map((cells, i) => [...(i === 0 ? head : head.map(() => '')), ...cells]);
  });
  const columns: readonly Column[] = [
    ['script', 'left'],
    ['calls', 'right'],
    ['as tested', 'right'],
    ['growth', 'left'],
    ...REPORTED_SIZES.map((size) => [formatCount(size), 'right'] as const),
    ['heaviest line', 'left'],
  ];
  const notes = sorted.flatMap((cost) => listNotes(cost).map((note) => `${cost.name}: ${note}\n`));
  return formatTable(columns, rows) + (notes.length === 0 ? '' : `\n${notes.join('')}`);
}

/** Returns the cells from `growth` onwards, for each of a script's rows. */
function describeVerdicts(cost: LocatedCost): readonly (readonly string[])[] {
  const { growths, gaps } = cost;
  const withoutEstimates = (verdict: string): readonly string[] => [
    verdict,
    ...REPORTED_SIZES.map(() => '-'),
    sumByOrigin([cost])[0]?.location ?? '',
  ];
  const growing = growths.filter(grows).map((growth) => describeGrowth(growth, cost));
  if (growing.length > 0) return growing;
  if (gaps.length > 0) return [withoutEstimates('unknown')];
  return [growths[0] === undefined ? withoutEstimates('no collection') : describeGrowth(growths[0], cost)];
}

function listNotes(cost: LocatedCost): readonly string[] {
  const { growths, gaps, originOf } = cost;
  const verdict = growths.some(grows) ? 'may grow in other ways too.' : 'growth unknown.';
  return [
    ...gaps
      .filter((gap, i) => i === 0 || gap === gaps.find(isSearchGap))
      .map((gap) => `${verdict} ${describeGap(gap, (line) => formatOrigin(originOf(line)))}`),
    ...(growths.some(grows) || gaps.length > 0 ? [] : describeUnreachedLoops(cost)),
    ...growths.flatMap(({ failure, causes }) =>
      failure === undefined
        ? []
        : `fails with ${describeInputs(causes)} at ${formatCount(failure.size)}, and maybe earlier. ${formatOrigin(originOf(failure.line))}: ${failure.message}`,
    ),
  ];
}

function describeUnreachedLoops({ source, lines, originOf }: LocatedCost): readonly string[] {
  const places = findUnreachedLoops(
    source,
    lines.map(({ line }) => line),
  ).map((line) => formatOrigin(originOf(line)));
  if (places.length === 0) return [];
  const loops = `${places.length === 1 ? 'loop' : 'loops'} at ${places.join(', ')}`;
  return [`no call reached the ${loops}, so the script may still grow. Add a test that does.`];
}

function describeGrowth(growth: Growth, { originOf, gaps }: LocatedCost): readonly string[] {
  const { curve, causes, isSelfLimiting, failure } = growth;
  const degree = degreeOf(curve);
  const prefix = degree === 1 && gaps.some(isSearchGap) ? 'at least ' : '';
  const suffix = isSelfLimiting ? ' (kept small)' : '';
  return [
    degree === 0 ? 'flat' : `${prefix}${describeDegree(degree)} in ${describeInputs(causes)}${suffix}`,
    ...REPORTED_SIZES.map((size) =>
      size >= (failure?.size ?? Infinity) ? 'fails' : formatEstimate(estimateMsAt(curve, size)),
    ),
    formatOrigin(originOf(estimateLines(curve, REFERENCE_SIZE)[0]?.line ?? 1)),
  ];
}

interface LineRow {
  readonly location: string;
  readonly code: string;
  ms: number;
  commandMs: number;
  /** The estimate at `REFERENCE_SIZE` for the script's most expensive growth. */
  largeMs: number;
}

/** Returns a row for each source line, which several scripts or functions may share. The most expensive comes first. */
function sumByOrigin(costs: readonly LocatedCost[], growth?: Growth): readonly LineRow[] {
  const rows = new Map<string, LineRow>();
  for (const { source, lines, originOf } of costs) {
    const texts = toText(source).split(LINE_BREAK);
    const rowOf = (line: number): LineRow => {
      const location = formatOrigin(originOf(line));
      return rows.getOrInsertComputed(location, () => ({
        location,
        code: texts[line - 1]?.trim() ?? '',
        ms: 0,
        commandMs: 0,
        largeMs: 0,
      }));
    };
    for (const { line, command, ms } of lines) {
      rowOf(line).ms += ms;
      if (command !== '') rowOf(line).commandMs += ms;
    }
    for (const { line, ms } of growth ? estimateLines(growth.curve, REFERENCE_SIZE) : [])
      rowOf(line).largeMs += ms;
  }
  return [...rows.values()].sort((a, b) => b.largeMs - a.largeMs || b.ms - a.ms);
}

function formatLines(costs: readonly LocatedCost[], max: number): string {
  const growth = costs.length === 1 ? costs[0]?.growths.find(grows) : undefined;
  const format = (ms: number): string => (ms === 0 ? '-' : formatEstimate(ms));
  const rows = sumByOrigin(costs, growth)
    .slice(0, max)
    .map(({ location, code, ms, commandMs, largeMs }) => [
      format(ms),
      format(commandMs),
      ...(growth ? [format(largeMs)] : []),
      location,
      code.length > MAX_SOURCE_LINE_LENGTH ? `${code.slice(0, MAX_SOURCE_LINE_LENGTH)}…` : code,
    ]);
  const titles = ['total', 'in commands', ...(growth ? [`at ${formatCount(REFERENCE_SIZE)}`] : [])];
  return formatTable(
    [...titles.map((title) => [title, 'right'] as const), ['line', 'left'], ['', 'left']],
    rows,
  );
}

function formatCommands(costs: readonly LocatedCost[], max: number): string {
  const msByName = new Map<string, number>();
  for (const { command, ms } of costs.flatMap(({ lines }) => lines))
    if (command !== '') msByName.set(command, ms + (msByName.get(command) ?? 0));
  const rows = [...msByName]
    .sort(([, a], [, b]) => b - a)
    .slice(0, max)
    .map(([name, ms]) => [formatEstimate(ms), name]);
  return rows.length === 0
    ? ''
    : formatTable(
        [
          ['total', 'right'],
          ['command', 'left'],
        ],
        rows,
      );
}
