/** Matches the scripts that ran to a project's files, and adds the scripts that never ran with no hits. */

import { tryOrUndefined } from '../../base/error.ts';
import type { ScriptCoverage } from '../../embedded/scripting/coverage/script-coverage.ts';
import type { LineMap } from '../../embedded/scripting/include/locate-source.ts';
import { blankCommentsAndStrings } from '../lint/syntax/code-only.ts';
import { placeholderCode } from '../lint/syntax/placeholder.ts';
import { assembleScript } from '../project/embedded/assembled-script.ts';
import type { EmbeddedScript } from '../project/embedded/embedded-script.ts';
import type { Fragment } from '../project/embedded/source/fragment.ts';
import type { LuaFile, Project } from '../project/project.ts';
import { createEmptyCoverage } from './empty-coverage.ts';
import { FileCoverage } from './file-coverage.ts';

/** Computes each file's coverage, and collects the scripts that match no file. */
export function coverageOfFiles(
  scripts: readonly ScriptCoverage[],
  project: Pick<Project, 'findSourceFiles' | 'scripts' | 'luaFiles'>,
): { readonly files: readonly FileCoverage[]; readonly unmatchedScripts: readonly string[] } {
  const files = new Map<string, FileCoverage>();
  const fileAt = (path: string): FileCoverage =>
    files.getOrInsertComputed(path, () => new FileCoverage(path));
  const runs = Map.groupBy(scripts, ({ source }) => source);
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
  const uncompiled: UnexecutedScript[] = [];
  for (const script of unrun) {
    const coverage = tryOrUndefined(() => createEmptyCoverage(script.source));
    if (coverage === undefined) uncompiled.push(script);
    else for (const [path, map] of script.lineMapsByFile) fileAt(path).addUnexecuted(coverage, map);
  }
  // Without its compiled code, every known line of a script counts as missed. Otherwise 100% would be reached without it.
  for (const { source, lineMapsByFile } of selectUnreported(uncompiled, unrun, files)) {
    const lines = listCodeLines(source).map((line) => ({ line, hits: 0 }));
    for (const [path, map] of lineMapsByFile)
      fileAt(path).addUnexecuted({ lines, functions: [], branches: [] }, map);
  }
  return {
    files: [...files.values()].sort((a, b) => (a.path < b.path ? -1 : 1)),
    unmatchedScripts: [...unmatchedScripts],
  };
}

/** Selects the scripts that have no line in the report yet, apart from lines that they share with other scripts. */
function selectUnreported(
  scripts: readonly UnexecutedScript[],
  all: readonly UnexecutedScript[],
  files: ReadonlyMap<string, FileCoverage>,
): readonly UnexecutedScript[] {
  const reported = new Set(
    [...files].flatMap(([path, { lines }]) => lines.map(([line]) => `${path}:${line}`)),
  );
  const scriptCounts = new Map<string, number>();
  for (const place of all.flatMap(listPlaces)) scriptCounts.set(place, (scriptCounts.get(place) ?? 0) + 1);
  return scripts.filter((script) => {
    const places = listPlaces(script);
    const own = places.filter((place) => scriptCounts.get(place) === 1);
    return script.isCertain && !(own.length > 0 ? own : places).some((place) => reported.has(place));
  });
}

/** Lists a script's lines as `path:line`. Those of a Lua file are left out, because it is only listed if it never ran. */
function listPlaces({ lineMapsByFile }: UnexecutedScript): readonly string[] {
  return [...lineMapsByFile].flatMap(([path, map]) =>
    [...new Set(map?.values())].map((line) => `${path}:${line}`),
  );
}

function listCodeLines(source: string): readonly number[] {
  return blankCommentsAndStrings(source)
    .split('\n')
    .flatMap((code, index) => (code.trim() === '' ? [] : index + 1));
}

/** A script that may never have run, with a map from its lines to the lines of each source file. */
interface UnexecutedScript {
  /** False if the string may not be a script at all. */
  readonly isCertain: boolean;
  readonly source: string;
  readonly lineMapsByFile: ReadonlyMap<string, LineMap | undefined>;
}

function fromLuaFile({ path, source }: LuaFile): UnexecutedScript {
  return {
    isCertain: true,
    source: source.replace(/^#!.*/, ''),
    lineMapsByFile: new Map([[path, undefined]]),
  };
}

export function fromEmbeddedScript({
  isSentToRedis,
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
  const isCertain = dynamicFragments.length === 0 ? isCertainlyLua : isSentToRedis;
  return { isCertain, source: text.replace(/^\s*#!.*/, ''), lineMapsByFile };
}
