/** Finds the source files that may use the files being linted, so that the others needn't be parsed. */
import { basename, dirname, resolve } from 'node:path';
import { SourceModules } from '../embedded/source/source-file.ts';
import type { EditorTextLookup } from '../file/read-text.ts';
import { fileNameToPattern } from './enclosing-project.ts';
import { listImports, type SourceSummary } from './source-summary.ts';

export interface ProjectSources {
  readonly paths: readonly string[];
  /** Returns undefined for a file that can't be read. */
  read(path: string): string | undefined;
  /** A file with a summary is only read if it may be related. */
  readonly summaries?: ReadonlyMap<string, SourceSummary>;
}

/**
 * Returns the sources that are among `paths` or name a Lua file among them, those that import such a source, directly or
 * indirectly, and the direct imports of them all.
 */
export function findRelatedSources(
  paths: readonly string[],
  sources: ProjectSources,
  readEditorText: EditorTextLookup | undefined,
): readonly string[] {
  const known = new Set(sources.paths);
  const graph = new ImportGraph(sources, readEditorText);
  const related = new Set(paths.flatMap((path) => (known.has(path) ? path : (graph.findSource(path) ?? []))));
  if (related.size === known.size) return sources.paths;
  const naming = findSourcesNaming(
    paths.filter((path) => !known.has(path)).map((path) => basename(path, '.lua')),
    sources,
  );
  for (const path of naming) if (sources.read(path)?.includes('.lua')) related.add(path);
  // Iterating a Set also visits the entries that are added during the loop.
  for (const path of related) for (const importer of graph.findImporters(path)) related.add(importer);
  const needed = new Set([
    ...naming,
    ...related,
    ...[...related].flatMap((path) => graph.findImported(path)),
  ]);
  return sources.paths.filter((path) => needed.has(path));
}

function findSourcesNaming(names: readonly string[], { paths, read, summaries }: ProjectSources): string[] {
  if (names.length === 0) return [];
  const pattern = new RegExp(`['"\`/](?:${names.map(fileNameToPattern).join('|')})(?:\\.lua\\b|['"\`])`);
  const endings = names.map((name) => name.split(/[^\w-]/).at(-1));
  const mayName = new RegExp(endings.map((ending) => (ending ? `${ending} ` : '')).join('|'));
  return paths.filter((path) => {
    const summary = summaries?.get(path);
    return (summary === undefined || mayName.test(summary.nameEndings)) && pattern.test(read(path) ?? '');
  });
}

/** Resolving every import is slow, so only those are resolved whose last segment fits the file in question. */
class ImportGraph {
  readonly #sources: ProjectSources;
  readonly #modules: SourceModules;
  #pathsByStem: Map<string, string[]> | undefined;
  #importsByStem: Map<string, (readonly [importer: string, specifier: string])[]> | undefined;

  constructor(sources: ProjectSources, readEditorText: EditorTextLookup | undefined) {
    this.#sources = sources;
    this.#modules = new SourceModules('.', readEditorText);
  }

  /** Returns the path by which the project knows a source file. */
  findSource(path: string): string | undefined {
    if (this.#pathsByStem === undefined) {
      this.#pathsByStem = new Map();
      for (const each of this.#sources.paths) addTo(this.#pathsByStem, stemOf(each), each);
    }
    const absolute = resolve(path);
    return this.#pathsByStem.get(stemOf(path))?.find((each) => resolve(each) === absolute);
  }

  findImported(path: string): string[] {
    return this.#importsOf(path).flatMap((specifier) => this.#resolve(path, specifier) ?? []);
  }

  findImporters(path: string): string[] {
    const imports = (this.#importsByStem ??= this.#indexImports());
    // An index file is also imported by its directory's name, and as `.` or `..`.
    const stems = stemOf(path) === 'index' ? ['index', stemOf(dirname(resolve(path))), ''] : [stemOf(path)];
    return stems
      .flatMap((stem) => imports.get(stem) ?? [])
      .filter(([importer, specifier]) => this.#resolve(importer, specifier) === path)
      .map(([importer]) => importer);
  }

  #indexImports(): Map<string, (readonly [string, string])[]> {
    const imports = new Map<string, (readonly [string, string])[]>();
    for (const path of this.#sources.paths) {
      const directory = dirname(path);
      for (const specifier of this.#importsOf(path)) {
        const targets = specifier.startsWith('.')
          ? [specifier]
          : this.#modules.expandAlias(directory, specifier);
        for (const target of targets) addTo(imports, stemOf(target), [path, specifier]);
      }
    }
    return imports;
  }

  #importsOf(path: string): readonly string[] {
    return this.#sources.summaries?.get(path)?.imports ?? listImports(this.#sources.read(path) ?? '');
  }

  #resolve(importer: string, specifier: string): string | undefined {
    const imported = this.#modules.resolveImportPath(dirname(importer), specifier);
    return imported === undefined ? undefined : this.findSource(imported);
  }
}

/** Returns the last segment of a path or specifier, up to its first dot. */
function stemOf(path: string): string {
  const end = path.includes('?') ? path.indexOf('?') : path.length;
  const start = Math.max(path.lastIndexOf('/', end), path.lastIndexOf('\\', end)) + 1;
  const dot = path.indexOf('.', start);
  return path.slice(start, dot === -1 ? end : Math.min(dot, end));
}

function addTo<Value>(map: Map<string, Value[]>, key: string, value: Value): void {
  const values = map.get(key);
  if (values === undefined) map.set(key, [value]);
  else values.push(value);
}
