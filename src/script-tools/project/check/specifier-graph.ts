/**
 * Rules out source files without evaluating them. The evaluator only leaves a file through one of its specifiers, or through
 * a call such as `require(name)` or `readFileSync(path)`, which could load any file.
 */
import { dirname } from 'node:path';
import { isJavaScriptFile, isSourceFile } from '../embedded/source/script-selector.ts';
import { readSourceOrEmpty } from '../file/read-text.ts';
import { type SourceIndex, type Summary, summarize } from './source-index.ts';

/** Returns those of the files whose evaluation may read a target. */
export function selectReachingFiles(
  names: readonly string[],
  targets: ReadonlySet<string>,
  index: SourceIndex,
): readonly string[] {
  const loadingTraits: Summary['traits'] = targets.values().every(isSourceFile)
    ? ['computedSpecifier']
    : ['computedSpecifier', 'fileRead'];
  const reaching = new Set(targets);
  const importersByName = new Map(names.map((name) => [name, [] as string[]]));
  // Iterating a Map or a Set also visits the entries that are added during the loop.
  for (const name of importersByName.keys()) {
    const { traits, specifiers } = index.cache.getSummary(name) ?? summarizeUnlisted(name, index);
    if (loadingTraits.some((trait) => traits.includes(trait))) reaching.add(name);
    if (reaching.has(name)) continue;
    const directory = dirname(name);
    for (const specifier of specifiers) {
      const imported = index.resolveImport(directory, specifier);
      if (imported !== undefined) importersByName.getOrInsert(imported, []).push(name);
    }
  }
  for (const name of reaching) for (const importer of importersByName.get(name) ?? []) reaching.add(importer);
  return names.filter((name) => reaching.has(name));
}

/** The evaluator also follows imports into files that the linter doesn't list, such as build output. */
function summarizeUnlisted(name: string, index: SourceIndex): Summary {
  if (!isJavaScriptFile(name)) return summarize('');
  return summarize(index.readEditorText(name) ?? readSourceOrEmpty(index.toPath(name)));
}
