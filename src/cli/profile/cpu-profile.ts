/** Writes estimates in V8's .cpuprofile format, which VS Code and Chrome DevTools open. */
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { LocatedCost } from './report.ts';

interface CpuProfileNode {
  readonly id: number;
  readonly callFrame: object;
  hitCount: number;
  readonly children: number[];
  readonly positionTicks: { readonly line: number; readonly ticks: number }[];
}

/** The format only knows samples, so the estimated time is divided into this many. */
const SAMPLE_COUNT = 10_000;
const SHORT_PROFILE_REPETITIONS = 1000;

/** Nests the Redis commands under the Lua functions that call them. The order of the samples is arbitrary. */
export function buildCpuProfile(costs: readonly LocatedCost[], root: string): string {
  const nodes = new Map<string, CpuProfileNode>();
  const nodeOf = (
    key: string,
    parent: CpuProfileNode | undefined,
    frame: { name: string; url: string; line: number },
  ): CpuProfileNode => {
    const existing = nodes.get(key);
    if (existing !== undefined) return existing;
    const { name: functionName, url, line } = frame;
    const callFrame = { functionName, scriptId: '0', url, lineNumber: line - 1, columnNumber: 0 };
    const node: CpuProfileNode = {
      id: nodes.size + 1,
      callFrame,
      hitCount: 0,
      children: [],
      positionTicks: [],
    };
    nodes.set(key, node);
    parent?.children.push(node.id);
    return node;
  };
  const top = nodeOf('', undefined, { name: '(root)', url: '', line: 0 });
  const totalMs = costs.flatMap(({ lines }) => lines).reduce((sum, { ms }) => sum + ms, 0);
  // The format counts time in whole microseconds, which would round the lines of a short call to zero.
  const microsPerMs = 1000 * (totalMs < 1 ? SHORT_PROFILE_REPETITIONS : 1);
  const sampleMicros = Math.max(1, Math.round((microsPerMs * totalMs) / SAMPLE_COUNT));
  for (const { lines, originOf } of costs)
    for (const { line: scriptLine, functionLine, command, ms } of lines) {
      const { file, line } = originOf(scriptLine);
      const url = file.startsWith('(') ? file : pathToFileURL(resolve(root, file)).href;
      const startLine = functionLine === 0 ? 1 : originOf(functionLine).line;
      const name = functionLine === 0 ? file : `${file}:${startLine}`;
      const own = nodeOf(name, top, { name, url, line: startLine });
      const node = command === '' ? own : nodeOf(`${name} ${command}`, own, { name: command, url, line });
      const ticks = Math.round((microsPerMs * ms) / sampleMicros);
      node.hitCount += ticks;
      if (ticks > 0) node.positionTicks.push({ line, ticks });
    }
  const samples = [...nodes.values()].flatMap(({ id, hitCount }) => new Array<number>(hitCount).fill(id));
  return JSON.stringify({
    nodes: [...nodes.values()],
    startTime: 0,
    endTime: samples.length * sampleMicros,
    samples,
    timeDeltas: samples.map(() => sampleMicros),
  });
}
