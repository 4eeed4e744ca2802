/**
 * Selects the source files that can change the diagnostics of the named files, so that the others needn't be parsed.
 *
 * Scripts only start in the files that `readEmbeddedAndImportedScripts` searches, which a summary of each file reveals. Such a
 * candidate is related if evaluating it reads a named file. Its trace (import-tracer.ts) tells that exactly and is quick to
 * check, but recording it means evaluating the file. So if there is no cache, or very many candidates lack a trace,
 * specifier-graph.ts rules out most of them first. That resolves most of the project's imports, in every such run.
 */
import { mayContainScript, selectScriptSpecifiers } from '../embedded/read-source-files.ts';
import { collectImportNames } from '../embedded/source/specifier.ts';
import { ImportTracer } from './import-tracer.ts';
import type { Trace } from './source-cache.ts';
import { type ProjectSources, SourceIndex } from './source-index.ts';
import { selectReachingFiles } from './specifier-graph.ts';

export interface RelatedSources {
  readonly paths: readonly string[];
  /** All of the project's files that may contain a script. */
  readonly scriptPaths: readonly string[];
}

/** Reading fewer files costs no more than selecting some. */
const MIN_FILES = 100;
/** Tracing this many files takes about half a second. */
const MAX_UNFILTERED_TRACES = 300;

/** Returns undefined if every source has to be read, because the project is small. */
export function findRelatedSources(
  targetPaths: readonly string[],
  project: ProjectSources,
): RelatedSources | undefined {
  if (project.paths.length < MIN_FILES) return undefined;
  const index = new SourceIndex(project);
  const { cache } = index;
  const toPath = (name: string): string => index.toPath(name);
  const targets = new Set(targetPaths.map((path) => index.toName(path)));
  const scripts = [...cache.select('scripts', ({ traits }) => traits.includes('script') || undefined).keys()];
  // A named file may have scripts without being listed, as a test isn't.
  const unlisted = [...targets].filter(
    (name) => !name.endsWith('.lua') && !cache.has(name) && mayContainScript(index.read(name) ?? ''),
  );
  const related = selectRelated(selectCandidates([...scripts, ...unlisted], index), targets, index);
  cache.save();
  return { paths: related.map(toPath), scriptPaths: scripts.map(toPath) };
}

/** Returns the files that may be searched, each with its `Trace.scriptSpecifiers`. */
function selectCandidates(
  scripts: readonly string[],
  index: SourceIndex,
): ReadonlyMap<string, readonly string[]> {
  const importNames = collectImportNames(scripts.map((name) => index.toPath(name)));
  return index.cache.select(`importers of ${[...importNames].sort().join('/')}`, ({ traits, specifiers }) => {
    if (traits.includes('script') || traits.includes('luaPath')) return [];
    const found = selectScriptSpecifiers(specifiers, importNames);
    return found.length > 0 ? found : undefined;
  });
}

function selectRelated(
  candidates: ReadonlyMap<string, readonly string[]>,
  targets: ReadonlySet<string>,
  index: SourceIndex,
): readonly string[] {
  const tracer = new ImportTracer(index);
  const readsTarget = ({ versions }: Trace): boolean => !targets.isDisjointFrom(versions);
  const [related, untraced]: [string[], string[]] = [[], []];
  for (const [name, scriptSpecifiers] of candidates) {
    const trace = index.cache.getTrace(name);
    // Selecting too much is harmless, so a trace that reads a target needn't be valid.
    if (targets.has(name) || (trace !== undefined && readsTarget(trace))) related.push(name);
    else if (trace === undefined || !tracer.isValid(trace, scriptSpecifiers)) untraced.push(name);
  }
  if (untraced.length === 0) return related;
  if (!index.cache.isWritable) return related.concat(selectReachingFiles(untraced, targets, index));
  const rest =
    untraced.length > MAX_UNFILTERED_TRACES ? selectReachingFiles(untraced, targets, index) : untraced;
  return related.concat(rest.filter((name) => readsTarget(tracer.trace(name, candidates.get(name)!))));
}
