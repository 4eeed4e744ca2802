/**
 * Finds the source files that may use a file's variables, so that the others needn't be parsed. Unlike the linter, a rename
 * also has to see the importers in which the evaluator finds no script.
 */
import { basename, dirname, resolve } from 'node:path';
import { fileNameToPattern } from '../../../project/check/enclosing-project.ts';
import { SourceModules } from '../../../project/embedded/source/source-file.ts';
import { listSpecifiers } from '../../../project/embedded/source/specifier.ts';
import type { EditorTextLookup } from '../../../project/file/read-text.ts';

/**
 * Returns the source at `path`, or the sources that name the Lua file there, those that import such a source, directly or
 * indirectly, and the direct imports of them all.
 * @param sources the text of each source file, by path
 */
export function findConnectedSources(
  path: string,
  sources: ReadonlyMap<string, string>,
  readEditorText: EditorTextLookup,
): ReadonlyMap<string, string> {
  const graph = new ImportGraph(sources, readEditorText);
  const pattern = new RegExp(`['"\`/]${fileNameToPattern(basename(path, '.lua'))}(?:\\.lua\\b|['"\`])`);
  const naming = [...sources].flatMap(([file, text]) =>
    !sources.has(path) && pattern.test(text) ? file : [],
  );
  const users = new Set(
    sources.has(path) ? [path] : naming.filter((file) => sources.get(file)?.includes('.lua')),
  );
  // Iterating a Set also visits the entries that are added during the loop.
  for (const file of users) for (const importer of graph.findImporters(file)) users.add(importer);
  const needed = new Set([...naming, ...users, ...[...users].flatMap((file) => graph.findImported(file))]);
  return new Map([...sources].filter(([file]) => needed.has(file)));
}

/** Resolving every import is slow, so only those are resolved whose last segment fits the file in question. */
class ImportGraph {
  readonly #sources: ReadonlyMap<string, string>;
  readonly #modules: SourceModules;
  #pathsByStem: Map<string, string[]> | undefined;
  #importsByStem: Map<string, (readonly [importer: string, specifier: string])[]> | undefined;

  constructor(sources: ReadonlyMap<string, string>, readEditorText: EditorTextLookup) {
    this.#sources = sources;
    this.#modules = new SourceModules('.', readEditorText);
  }

  /** Returns the path by which the project knows a source file. */
  #findSource(path: string): string | undefined {
    if (this.#pathsByStem === undefined) {
      this.#pathsByStem = new Map();
      for (const each of this.#sources.keys()) addTo(this.#pathsByStem, stemOf(each), each);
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
    for (const path of this.#sources.keys()) {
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
    return listSpecifiers(this.#sources.get(path) ?? '');
  }

  #resolve(importer: string, specifier: string): string | undefined {
    const imported = this.#modules.resolveImportPath(dirname(importer), specifier);
    return imported === undefined ? undefined : this.#findSource(imported);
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
