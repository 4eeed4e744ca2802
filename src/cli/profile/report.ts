/** The profiler's output formats: a table, and V8's .cpuprofile. */
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { type HotLine, totalSamplesOf } from './hot-line.ts';

const MAX_SOURCE_LINE_LENGTH = 60;

function formatPercent(part: number, all: number): string {
  return `${((100 * part) / all).toFixed(1)} %`;
}

function formatTable(rows: readonly (readonly string[])[]): string {
  const widths = (rows[0] ?? []).map((_, i) => Math.max(...rows.map((row) => (row[i] ?? '').length)));
  const last = widths.length - 1;
  return rows
    .map((row) =>
      row
        .map((cell, i) => (i < 2 && i < last ? cell.padStart(widths[i]!) : cell.padEnd(widths[i]!)))
        .join('  ')
        .trimEnd(),
    )
    .join('\n');
}

/** Formats tables of the slowest lines and the slowest commands. */
export function formatProfileTables(lines: readonly HotLine[], max: number): string {
  const all = lines.reduce((sum, line) => sum + totalSamplesOf(line), 0);
  const rows = rowsOf(lines)
    .slice(0, max)
    .map(({ location, source, totalSamples, commandSamples }) => [
      formatPercent(totalSamples, all),
      formatPercent(commandSamples, all),
      location,
      source.length > MAX_SOURCE_LINE_LENGTH ? `${source.slice(0, MAX_SOURCE_LINE_LENGTH)}…` : source,
    ]);
  const commands = countSamplesByCommand(lines)
    .slice(0, max)
    .map(([name, count]) => [formatPercent(count, all), name]);
  const others = commands.length === 0 ? '' : `\n${formatTable([['time', 'command'], ...commands])}\n`;
  return `${formatTable([['time', 'in commands', 'line', ''], ...rows])}\n${others}`;
}

interface Row {
  readonly location: string;
  readonly source: string;
  totalSamples: number;
  commandSamples: number;
}

/** Returns one row per source line, merging the entries of a line that belongs to several functions. */
function rowsOf(lines: readonly HotLine[]): readonly Row[] {
  const rows = new Map<string, Row>();
  for (const line of lines) {
    const location = `${line.path}:${line.line}`;
    const row = rows.get(location) ?? { location, source: line.source, totalSamples: 0, commandSamples: 0 };
    rows.set(location, row);
    row.totalSamples += totalSamplesOf(line);
    row.commandSamples += totalSamplesOf(line) - (line.samples.get('') ?? 0);
  }
  return [...rows.values()].sort((a, b) => b.totalSamples - a.totalSamples);
}

function countSamplesByCommand(
  lines: readonly HotLine[],
): readonly (readonly [name: string, samples: number])[] {
  const commands = new Map<string, number>();
  for (const [name, count] of lines.flatMap(({ samples }) => [...samples]))
    if (name !== '') commands.set(name, count + (commands.get(name) ?? 0));
  return [...commands].sort(([, a], [, b]) => b - a);
}

interface CpuProfileNode {
  readonly id: number;
  readonly callFrame: object;
  hitCount: number;
  readonly children: number[];
  readonly positionTicks: { readonly line: number; readonly ticks: number }[];
}

/**
 * Builds a .cpuprofile with the Lua functions and the Redis commands that they call. The order of its samples is
 * arbitrary.
 */
export function buildCpuProfile(
  lines: readonly HotLine[],
  { root, ms }: { readonly root: string; readonly ms: number },
): string {
  const nodes: CpuProfileNode[] = [];
  const known = new Map<string, CpuProfileNode>();
  const nodeOf = (
    key: string,
    parent: CpuProfileNode | undefined,
    frame: { name: string; url: string; line: number },
  ): CpuProfileNode => {
    const existing = known.get(key);
    if (existing !== undefined) return existing;
    const { name: functionName, url, line } = frame;
    const callFrame = { functionName, scriptId: '0', url, lineNumber: line - 1, columnNumber: 0 };
    const node: CpuProfileNode = {
      id: nodes.length + 1,
      callFrame,
      hitCount: 0,
      children: [],
      positionTicks: [],
    };
    nodes.push(node);
    known.set(key, node);
    parent?.children.push(node.id);
    return node;
  };
  const top = nodeOf('', undefined, { name: '(root)', url: '', line: 0 });
  for (const { path, line, functionStartLine, samples } of lines) {
    const url = path.startsWith('(') ? path : pathToFileURL(resolve(root, path)).href;
    const name = functionStartLine === 0 ? path : `${path}:${functionStartLine}`;
    const own = nodeOf(name, top, { name, url, line: Math.max(1, functionStartLine) });
    for (const [command, ticks] of samples) {
      const node = command === '' ? own : nodeOf(`${name} ${command}`, own, { name: command, url, line });
      node.hitCount += ticks;
      node.positionTicks.push({ line, ticks });
    }
  }
  const samples = nodes.flatMap(({ id, hitCount }) => new Array<number>(hitCount).fill(id));
  const endTime = Math.round(1000 * ms);
  const each = Math.max(1, Math.round(endTime / Math.max(1, samples.length)));
  return JSON.stringify({ nodes, startTime: 0, endTime, samples, timeDeltas: samples.map(() => each) });
}
