/** The profiler's tables. */
import { LINE_BREAK, toText } from '../../base/bytes.ts';
import { formatEstimate } from '../../embedded/scripting/cost/work.ts';
import type { LineOrigin } from '../../embedded/scripting/include/expanded-script.ts';
import type { Growth } from '../../script-tools/fuzzer/growth.ts';
import {
  degreeOf,
  describeDegree,
  estimateLines,
  estimateMsAt,
  LARGEST_SIZE,
  REFERENCE_SIZE,
  REPORTED_SIZES,
} from '../../script-tools/fuzzer/growth-curve.ts';
import { describeGrowingData } from '../../script-tools/fuzzer/slow-at-scale.ts';
import type { ScriptCost } from './script-cost.ts';

export interface LocatedCost extends ScriptCost {
  readonly name: string;
  readonly originOf: (line: number) => LineOrigin;
}

const MAX_SOURCE_LINE_LENGTH = 60;

const NOTE_BY_GAP = {
  'no-data': 'used no collection with members, so there was nothing to enlarge',
  'no-time': 'not measured completely in time: raise --seconds',
  'no-replay': "failed or didn't end when a collection was enlarged, so that growth is unknown",
} as const;

type Column = readonly [title: string, align: 'left' | 'right'];

const formatCount = (count: number): string => count.toLocaleString('en');
const formatOrigin = ({ file, line }: LineOrigin): string => `${file}:${line}`;
const sumMs = (lines: readonly { readonly ms: number }[]): number =>
  lines.reduce((sum, { ms }) => sum + ms, 0);

function formatTable(columns: readonly Column[], body: readonly (readonly string[])[]): string {
  const rows = [columns.map(([title]) => title), ...body];
  const widths = columns.map((_, i) => rows.reduce((max, row) => Math.max(max, row[i]?.length ?? 0), 0));
  const pad = (cell: string, i: number) =>
    columns[i]![1] === 'left' ? cell.padEnd(widths[i]!) : cell.padStart(widths[i]!);
  return rows.map((row) => `${row.map(pad).join('  ').trimEnd()}\n`).join('');
}

/** @param lineCount the number of lines and commands to list */
export function formatProfile(costs: readonly LocatedCost[], lineCount: number): string {
  const callCount = costs.reduce((sum, each) => sum + each.callCount, 0);
  const totalMs = sumMs(costs.flatMap(({ lines }) => lines));
  const head = `${formatCount(callCount)} ${callCount === 1 ? 'call' : 'calls'}, an estimated ${formatEstimate(totalMs)} on redis-server. All times are estimates from counted work.\n`;
  return [head, formatScripts(costs), formatLines(costs, lineCount), formatCommands(costs, lineCount)]
    .filter((part) => part !== '')
    .join('\n');
}

/** Lists each script with its most expensive growth. A single script is listed with all of them. */
function formatScripts(costs: readonly LocatedCost[]): string {
  const msOf = ({ growths: [growth], maxMs }: ScriptCost): number =>
    growth ? estimateMsAt(growth.curve, LARGEST_SIZE) : maxMs;
  const sorted = costs.toSorted((a, b) => msOf(b) - msOf(a));
  const rows = sorted.flatMap((cost) => {
    const growing = cost.growths.filter(
      ({ curve }, i) => i === 0 || (costs.length === 1 && degreeOf(curve) > 0),
    );
    const head = [cost.name, formatCount(cost.callCount), formatEstimate(cost.maxMs)];
    if (growing.length > 0) return growing.map((growth) => [...head, ...describeGrowth(growth, cost)]);
    const growth = cost.gap === 'no-data' ? 'no collection' : 'unknown';
    return [[...head, growth, ...REPORTED_SIZES.map(() => '-'), sumByOrigin([cost])[0]?.location ?? '']];
  });
  const columns: readonly Column[] = [
    ['script', 'left'],
    ['calls', 'right'],
    ['as tested', 'right'],
    ['growth', 'left'],
    ...REPORTED_SIZES.map((size) => [formatCount(size), 'right'] as const),
    ['heaviest line', 'left'],
  ];
  const notes = sorted.flatMap(({ name, gap, growths }) => {
    const failing = growths.find(({ failsAtSize }) => failsAtSize !== undefined);
    return [
      ...(gap === undefined || (gap === 'no-data' && costs.length > 1)
        ? []
        : [`${name}: ${NOTE_BY_GAP[gap]}.\n`]),
      ...(failing?.failsAtSize === undefined
        ? []
        : [
            `${name}: fails with ${describeGrowingData(failing)} at ${formatCount(failing.failsAtSize)}, and maybe earlier. tidelock fuzz shows why.\n`,
          ]),
    ];
  });
  return formatTable(columns, rows) + (notes.length === 0 ? '' : `\n${notes.join('')}`);
}

function describeGrowth(growth: Growth, { originOf }: LocatedCost): readonly string[] {
  const { curve, failsAtSize = Infinity } = growth;
  const degree = degreeOf(curve);
  return [
    degree === 0 ? 'flat' : `${describeDegree(degree)} in ${describeGrowingData(growth)}`,
    ...REPORTED_SIZES.map((size) =>
      size >= failsAtSize ? 'fails' : formatEstimate(estimateMsAt(curve, size)),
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
      const row = rows.get(location) ?? {
        location,
        code: texts[line - 1]?.trim() ?? '',
        ms: 0,
        commandMs: 0,
        largeMs: 0,
      };
      rows.set(location, row);
      return row;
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
  const growth = costs.length === 1 ? costs[0]?.growths.find(({ curve }) => degreeOf(curve) > 0) : undefined;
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
