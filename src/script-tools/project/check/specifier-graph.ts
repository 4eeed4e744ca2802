/**
 * Rules out source files without evaluating them. The evaluator only leaves a file through one of its specifiers, or through
 * a call such as `require(name)` or `readFileSync(path)`, which could load any file.
 */
import { dirname } from 'node:path';
import { mayExportCall } from '../embedded/evaluator/exported-call.ts';
import { FILE_READ_FUNCTIONS, IMPORT_FUNCTIONS } from '../embedded/evaluator/function-call.ts';
import { SourceFile } from '../embedded/source/file-position.ts';
import { isJavaScriptFile, isSourceFile } from '../embedded/source/script-selector.ts';
import { SourceModule } from '../embedded/source/source-file.ts';
import { readSourceOrEmpty } from '../file/read-text.ts';
import { type SourceIndex, type Summary, summarize } from './source-index.ts';

/** The functions through which a file with one of these traits may load a file that it doesn't name. */
const LOADING_FUNCTIONS = { computedSpecifier: IMPORT_FUNCTIONS, fileRead: FILE_READ_FUNCTIONS };
type LoadingTrait = keyof typeof LOADING_FUNCTIONS;

/** A longer file, such as a bundle, isn't tokenised just to see what it exports. */
const MAX_TOKENIZED_LENGTH = 100_000;

/** Returns those of the files whose evaluation may read a target. */
export function selectReachingFiles(
  names: readonly string[],
  targets: ReadonlySet<string>,
  index: SourceIndex,
): readonly string[] {
  const loadingTraits: readonly LoadingTrait[] = targets.values().every(isSourceFile)
    ? ['computedSpecifier']
    : ['computedSpecifier', 'fileRead'];
  /** The files whose importers may reach a target through them. */
  const reaching = new Set([...targets, ...loadingTraits.flatMap((trait) => findExporters(trait, index))]);
  const loaders = new Set<string>();
  const importersByName = new Map(names.map((name) => [name, [] as string[]]));
  // Iterating a Map or a Set also visits the entries that are added during the loop.
  for (const name of importersByName.keys()) {
    const listed = index.cache.getSummary(name);
    const { traits, specifiers } = listed ?? summarizeUnlisted(name, index);
    if (loadingTraits.some((trait) => traits.includes(trait))) (listed ? loaders : reaching).add(name);
    if (reaching.has(name)) continue;
    const directory = dirname(name);
    for (const specifier of specifiers) {
      const imported = index.resolveImport(directory, specifier);
      if (imported !== undefined) importersByName.getOrInsert(imported, []).push(name);
    }
  }
  for (const name of reaching) for (const importer of importersByName.get(name) ?? []) reaching.add(importer);
  return names.filter((name) => reaching.has(name) || loaders.has(name));
}

/** Returns the listed files whose exports may lead to a loading call. */
function findExporters(trait: LoadingTrait, index: SourceIndex): readonly string[] {
  const mayExport = (name: string): boolean => {
    const text = index.read(name);
    if (text === undefined || text.length > MAX_TOKENIZED_LENGTH) return true;
    return mayExportCall(new SourceModule(new SourceFile(name, text)), LOADING_FUNCTIONS[trait]);
  };
  const pick = ({ traits }: Summary, name: string) =>
    (traits.includes(trait) && mayExport(name)) || undefined;
  return [...index.cache.select(`exporters of ${trait}`, pick).keys()];
}

/** The evaluator also follows imports into files that the linter doesn't list, such as build output. */
function summarizeUnlisted(name: string, index: SourceIndex): Summary {
  if (!isJavaScriptFile(name)) return summarize('');
  return summarize(index.readEditorText(name) ?? readSourceOrEmpty(index.toPath(name)));
}
