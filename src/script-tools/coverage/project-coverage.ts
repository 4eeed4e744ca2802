/** Matches the scripts that ran to a project's files, and adds the scripts that never ran with no hits. */

import { createEmptyCoverage } from '../../embedded/scripting/coverage/empty-coverage.ts';
import type { ScriptCoverage } from '../../embedded/scripting/coverage/script-coverage.ts';
import type { LineMap } from '../../embedded/scripting/include/locate-source.ts';
import { placeholderCode } from '../lint/syntax/placeholder.ts';
import { assembleScript } from '../project/embedded/assembled-script.ts';
import type { EmbeddedScript } from '../project/embedded/embedded-script.ts';
import type { Fragment } from '../project/embedded/source/fragment.ts';
import type { LuaFile, Project } from '../project/project.ts';
import { FileCoverage } from './file-coverage.ts';

export type Warn = (message: string) => void;

/** Computes each file's coverage, and collects the scripts that match no file. */
export function coverageOfFiles(
  scripts: readonly ScriptCoverage[],
  project: Pick<Project, 'findSourceFiles' | 'scripts' | 'luaFiles'>,
  warn: Warn,
): { readonly files: readonly FileCoverage[]; readonly unmatchedScripts: readonly string[] } {
  const files = new Map<string, FileCoverage>();
  const fileAt = (path: string): FileCoverage => {
    const file = files.get(path) ?? new FileCoverage(path);
    files.set(path, file);
    return file;
  };
  const runs = new Map<string, ScriptCoverage[]>();
  for (const script of scripts) runs.set(script.source, [...(runs.get(script.source) ?? []), script]);
  const unmatchedScripts = new Set<string>();
  for (const [text, all] of runs) {
    const sent = project.findSourceFiles(text);
    if (sent.length === 0) unmatchedScripts.add(text);
    for (const { path, lineMap } of sent) for (const run of all) fileAt(path).add(run, lineMap);
  }
  const unrun = [
    ...project.luaFiles.filter(({ path }) => !files.has(path)).map(fromLuaFile),
    ...project.scripts.map(fromEmbeddedScript),
  ];
  for (const { location, source, lineMapsByFile } of unrun) {
    const coverage = unexecutedCoverageOf(source, location, warn);
    if (coverage === undefined) continue;
    for (const [path, map] of lineMapsByFile) fileAt(path).addUnexecuted(coverage, map);
  }
  for (const script of project.scripts) warnAboutDynamicScript(script, files, warn);
  return {
    files: [...files.values()].sort((a, b) => (a.path < b.path ? -1 : 1)),
    unmatchedScripts: [...unmatchedScripts],
  };
}

/**
 * Warns about a script that never ran and whose text is only known at run time. It has no lines in the report, so 100%
 * would be misleading.
 */
function warnAboutDynamicScript(
  { isSentToRedis, dynamicFragments: [unknown], origins }: EmbeddedScript,
  files: ReadonlyMap<string, FileCoverage>,
  warn: Warn,
): void {
  if (!isSentToRedis || unknown === undefined) return;
  const own = origins.filter(({ file }) => file === unknown.file.path);
  const counted = new Set(files.get(unknown.file.path)?.lines.map(([line]) => line));
  if (own.some(({ line }) => counted.has(line))) return;
  const { file, line } = unknown.file.positionOf(unknown.offset);
  warn(`${file}:${line} is not in the report: it never ran, and part of its text is only known at run time`);
}

/** A script that may never have run, with a map from its lines to the lines of each source file. */
interface UnexecutedScript {
  /** The script's location for messages. Undefined if the string may not be a script at all. */
  readonly location: string | undefined;
  readonly source: string;
  readonly lineMapsByFile: ReadonlyMap<string, LineMap | undefined>;
}

function fromLuaFile({ path, source }: LuaFile): UnexecutedScript {
  return {
    location: path,
    source: source.replace(/^#!.*/, ''),
    lineMapsByFile: new Map([[path, undefined]]),
  };
}

export function fromEmbeddedScript({
  file,
  origins,
  isCertainlyLua,
  dynamicFragments,
  fragments,
}: EmbeddedScript): UnexecutedScript {
  const lineMapsByFile = new Map<string, Map<number, number>>();
  const { text, fragmentAt, positionOf } = assembleScript(fragments, placeholderCode);
  const isSure = (fragment: Fragment): boolean => fragment.kind === 'known' && fragment.isGuess !== true;
  let start = 0;
  text.split('\n').forEach((code, i) => {
    const [first, last] = [start + Math.max(0, code.search(/\S/)), start + code.trimEnd().length - 1];
    start += code.length + 1;
    // Skip lines whose text the application interpolates at run time. They are never counted as executed, so including
    // them would make 100% coverage unreachable.
    if (![first, last].map(fragmentAt).some(isSure)) return;
    const origin = positionOf(first);
    const own = lineMapsByFile.get(origin.file) ?? new Map<number, number>();
    lineMapsByFile.set(origin.file, own.set(i + 1, origin.line));
  });
  const location =
    isCertainlyLua && dynamicFragments.length === 0 ? `${file}:${origins[0]?.line}` : undefined;
  return { location, source: text.replace(/^\s*#!.*/, ''), lineMapsByFile };
}

/**
 * Returns the coverage of a script that never ran: all its lines, functions and branches, each with zero hits. Returns
 * undefined if the script doesn't compile.
 */
function unexecutedCoverageOf(
  source: string,
  place: string | undefined,
  warn: Warn,
): ScriptCoverage | undefined {
  try {
    return createEmptyCoverage(source);
  } catch (error) {
    if (place !== undefined)
      warn(`${place} is not in the report: it never ran, and does not compile (${(error as Error).message})`);
    return undefined;
  }
}
