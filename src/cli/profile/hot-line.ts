/** Sums the profiler's samples by source line, over all scripts and processes. */
import type { SampledPosition, ScriptProfile } from '../../embedded/scripting/profile/script-profiler.ts';

/** The location of a script line in one of the user's files. */
export interface FileLine {
  readonly path: string;
  readonly line: number;
}

export interface HotLine extends FileLine {
  readonly source: string;
  /** The line on which the enclosing function starts, or 0 for top-level code. */
  readonly functionStartLine: number;
  /** Sample counts by Redis command. The key '' counts time spent in Lua itself. */
  readonly samples: Map<string, number>;
}

export type LineLocator = (text: string, line: number) => FileLine | undefined;

/** Returns the lines of all scripts, sorted by sample count in descending order. */
export function collectHotLines(profiles: readonly ScriptProfile[], find: LineLocator): readonly HotLine[] {
  const lines = new Map<string, HotLine>();
  for (const { source, places } of profiles.flatMap(({ scripts }) => scripts)) {
    const texts = source.split('\n');
    for (const place of places) {
      const at = find(source, place.line) ?? { path: previewScript(texts), line: place.line };
      addSamples(
        lines,
        { ...at, source: texts[place.line - 1]?.trim() ?? '' },
        { place, find: (line) => find(source, line)?.line ?? line },
      );
    }
  }
  return [...lines.values()].sort((a, b) => totalSamplesOf(b) - totalSamplesOf(a));
}

function addSamples(
  lines: Map<string, HotLine>,
  at: FileLine & { readonly source: string },
  { place, find }: { readonly place: SampledPosition; readonly find: (line: number) => number },
): void {
  const { functionLine, command = '', samples } = place;
  const key = `${at.path}:${at.line}:${functionLine}`;
  let line = lines.get(key);
  if (line === undefined) {
    line = { ...at, functionStartLine: functionLine === 0 ? 0 : find(functionLine), samples: new Map() };
    lines.set(key, line);
  }
  line.samples.set(command, samples + (line.samples.get(command) ?? 0));
}

/** Builds a title from a script's first line of code. It is used for scripts that weren't found in any file. */
function previewScript(texts: readonly string[]): string {
  const code = texts.find((line) => /^\s*[a-z_]/i.test(line))?.trim() ?? '';
  return `(${code.slice(0, 30)}…)`;
}

export function totalSamplesOf({ samples }: HotLine): number {
  let total = 0;
  for (const each of samples.values()) total += each;
  return total;
}
