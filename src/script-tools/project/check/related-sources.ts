/** Finds the source files that may use the files being linted, so that the others needn't be parsed. */
import { basename, resolve } from 'node:path';
import { SourceModule, SourceModules } from '../embedded/source/source-file.ts';
import type { EditorTextLookup } from '../file/read-text.ts';
import { fileNameToPattern } from './enclosing-project.ts';

const IMPORT_PATTERN = /\b(?:from|import|require)\s*(?:\(\s*)?['"`]([^'"`\n]+)['"`]/g;

/**
 * Returns the sources that are among `paths` or name a Lua file among them, those that import such a source, directly or
 * indirectly, and the direct imports of them all.
 */
export function findRelatedSources(
  paths: readonly string[],
  sources: ReadonlyMap<string, string>,
  readEditorText: EditorTextLookup | undefined,
): ReadonlyMap<string, string> {
  const wanted = new Set(paths.map((path) => resolve(path)));
  if ([...sources.keys()].every((path) => wanted.has(resolve(path)))) return sources;
  const names = paths
    .filter((path) => !sources.has(path))
    .map((path) => fileNameToPattern(basename(path, '.lua')));
  const pattern = new RegExp(`['"\`/](?:${names.join('|')})(?:\\.lua\\b|['"\`])`);
  const naming = new Set(
    [...sources].flatMap(([path, text]) => (names.length > 0 && pattern.test(text) ? path : [])),
  );
  const related = new Set(
    [...sources]
      .filter(([path, text]) => wanted.has(resolve(path)) || (naming.has(path) && text.includes('.lua')))
      .map(([path]) => resolve(path)),
  );
  const importers =
    related.size === 0 ? new Map<string, Set<string>>() : findImporters(sources, readEditorText);
  // Iterating a Set also visits the entries that are added during the loop.
  for (const path of related) for (const importer of importers.get(path) ?? []) related.add(importer);
  const isNeeded = (path: string): boolean =>
    [path, ...(importers.get(path) ?? [])].some((each) => related.has(each));
  return new Map([...sources].filter(([path]) => naming.has(path) || isNeeded(resolve(path))));
}

/** Maps the absolute path of each source file to those of the files that import it. */
function findImporters(
  sources: ReadonlyMap<string, string>,
  readEditorText: EditorTextLookup | undefined,
): ReadonlyMap<string, ReadonlySet<string>> {
  const sourceModules = new SourceModules('.', readEditorText);
  const importers = new Map<string, Set<string>>();
  for (const { file } of [...sources].map(([path, text]) => sourceModules.add(path, text)))
    for (const { 1: specifier = '' } of file.source.matchAll(IMPORT_PATTERN)) {
      const imported = sourceModules.resolveImport(file, specifier);
      if (!(imported instanceof SourceModule)) continue;
      const path = resolve(imported.file.path);
      importers.set(path, (importers.get(path) ?? new Set()).add(resolve(file.path)));
    }
  return importers;
}
