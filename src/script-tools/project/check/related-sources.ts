/**
 * Selects the source files that can change the diagnostics of the named files, so that the others needn't be read.
 *
 * Scripts only start in the few files that `readEmbeddedAndImportedScripts` searches, which a summary of each file reveals. For
 * each of those, we record the imports that the evaluator really follows, as a build system records a compiler's reads (a
 * "verifying trace" in Build Systems à la Carte). So no way of writing an import can hide a file.
 */
import { existsSync } from 'node:fs';
import { dirname, join, relative, resolve } from 'node:path';
import {
  listQuotedPaths,
  mayContainScript,
  mayReadLuaFile,
  toPathWord,
} from '../embedded/read-source-files.ts';
import { createScriptFinder } from '../embedded/script-candidate.ts';
import { SourceModule, SourceModules } from '../embedded/source/source-file.ts';
import { findTypedLuaImports } from '../file/lua-imports.ts';
import type { EditorTextLookup } from '../file/read-text.ts';
import { type FollowedImport, SourceCache } from './source-cache.ts';

export interface ProjectSources {
  /** The project's directory, relative to the working directory. */
  readonly root: string;
  readonly paths: readonly string[];
  /** Returns undefined for a file that can't be read. */
  readonly read: (path: string) => string | undefined;
  readonly readEditorText: EditorTextLookup;
}

export interface RelatedSources {
  readonly paths: readonly string[];
  /** All of the project's files that may contain a script. */
  readonly scriptPaths: readonly string[];
}

/** Reading fewer files costs no more than the cache. */
const MIN_CACHED_FILES = 100;
/** A summary is one of these characters, followed by the words of the file's quoted paths, each between spaces. */
const [HAS_SCRIPT, READS_LUA, PLAIN] = ['s', 'l', '-'];

/** Returns undefined if every source has to be read, because the project is small or has no node_modules for the cache. */
export function findRelatedSources(
  targets: readonly string[],
  project: ProjectSources,
): RelatedSources | undefined {
  const { root, paths, read, readEditorText } = project;
  if (paths.length < MIN_CACHED_FILES || !existsSync(join(root, 'node_modules'))) return undefined;
  const cache = new SourceCache(root, readEditorText);
  const summarizeFile = (path: string) => summarize(read(path));
  const summaries = paths.map((path) => cache.getSummary(path, summarizeFile) ?? PLAIN);
  const scriptPaths = paths.filter((_, i) => summaries[i]!.startsWith(HAS_SCRIPT));
  // A named file may have scripts without being listed, as a test isn't.
  const words = new Set(
    [...scriptPaths, ...targets.filter((path) => !path.endsWith('.lua'))].map(toPathWord),
  );
  const searchedPattern = new RegExp(`^[^${PLAIN}]| (?:${[...words].join('|')})(?= )`, 'g');
  const tracer = new ImportTracer(project, cache, new Set(targets.map((path) => resolve(path))));
  const related = paths.filter((path, i) => {
    const reasons = summaries[i]!.match(searchedPattern);
    return reasons !== null && tracer.reachesTarget(path, reasons);
  });
  cache.save();
  return { paths: related, scriptPaths };
}

function summarize(text: string | undefined): string | undefined {
  if (text === undefined) return undefined;
  if (mayContainScript(text)) return HAS_SCRIPT;
  if (mayReadLuaFile(text)) return READS_LUA;
  return `${PLAIN} ${[...new Set(listQuotedPaths(text).map(({ word }) => word))].join(' ')} `;
}

class ImportTracer {
  readonly #project: ProjectSources;
  readonly #cache: SourceCache;
  readonly #targets: ReadonlySet<string>;
  readonly #modules: SourceModules;
  /** The version that each imported file had before it was read. */
  readonly #versions = new Map<string, FollowedImport[3]>();
  readonly #followed = new Map<string, FollowedImport>();

  constructor(project: ProjectSources, cache: SourceCache, targets: ReadonlySet<string>) {
    this.#project = project;
    this.#cache = cache;
    this.#targets = targets;
    this.#modules = new SourceModules('.', project.readEditorText, (...each) => this.#record(...each));
  }

  /**
   * Whether the file is a target, or evaluating its strings reads one.
   * @param reasons the parts of its summary that make it worth searching
   */
  reachesTarget(path: string, reasons: readonly string[]): boolean {
    if (this.#targets.has(resolve(path))) return true;
    const [stored, reason] = [this.#cache.getTrace(path), reasons.join('')];
    if (stored?.imports.some((each) => this.#isTarget(each))) return true;
    if (stored?.reason === reason && stored.imports.every((each) => this.#isCurrent(each))) return false;
    const imports = this.#trace(resolve(path), reasons);
    if (imports === undefined) return true;
    if (imports.every(([, , file, version]) => file === undefined || version !== undefined))
      this.#cache.setTrace(path, { reason, imports });
    return imports.some((each) => this.#isTarget(each));
  }

  #isTarget([, , path = '']: FollowedImport): boolean {
    return this.#targets.has(path);
  }

  /** Resolves the import again, because a new file, alias or link can redirect it. */
  #isCurrent([directory, specifier, path, version = []]: FollowedImport): boolean {
    const found = this.#modules.resolveImportPath(directory, specifier);
    if (found === undefined || path === undefined) return found === path;
    return (found === path || resolve(found) === path) && this.#cache.isUnchanged(path, version);
  }

  #trace(path: string, reasons: readonly string[]): readonly FollowedImport[] | undefined {
    this.#keepVersion(path);
    const text = this.#project.read(path);
    if (text === undefined) return undefined;
    this.#followed.clear();
    // Many files share a name such as types.ts, so a word in the summary doesn't prove that a script is imported.
    const importsScript = ({ path: specifier, word }: { path: string; word: string }): boolean => {
      const file = reasons.includes(` ${word}`) && this.#modules.resolveImport({ path }, specifier);
      return file instanceof SourceModule && file.mayHaveScript;
    };
    // A shared finder would remember values, and so not follow their imports again.
    if (!reasons[0]!.startsWith(' ') || listQuotedPaths(text).some(importsScript))
      createScriptFinder(this.#modules)(this.#modules.add(path, text));
    for (const file of findTypedLuaImports(path, text))
      this.#modules.resolveImport({ path }, `./${relative(dirname(path), file)}`);
    return [...this.#followed.values()];
  }

  #record(directory: string, specifier: string, found: string | undefined): void {
    const path = found && resolve(found);
    this.#followed.set(
      `${directory}\0${specifier}`,
      path === undefined ? [directory, specifier] : [directory, specifier, path, this.#keepVersion(path)],
    );
  }

  #keepVersion(path: string): FollowedImport[3] {
    if (!this.#versions.has(path)) this.#versions.set(path, this.#cache.getSettledVersion(path));
    return this.#versions.get(path);
  }
}
