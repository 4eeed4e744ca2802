/** Reads the scripts that are embedded in the strings of source files. */
import { checkSize } from '../../../base/file/read-limited.ts';
import { explainFailure } from '../file/read-text.ts';
import { collectEmbeddedScripts, type EmbeddedScript } from './embedded-script.ts';
import { createScriptFinder } from './script-candidate.ts';
import { SourceFile } from './source/file-position.ts';
import { isSourceFile } from './source/script-selector.ts';
import { SourceModule, type SourceModules } from './source/source-file.ts';
import { collectImportNames, listSpecifiers, toImportName } from './source/specifier.ts';

/** The limit for a source file that contains Lua. Its tokens take about 70 times its size in memory. */
const MAX_SOURCE_MB = 5;

/** Returns the source. @throws Error if it may contain scripts, but is too large to search for them */
export function checkSourceSize(path: string, source: string): string {
  if (source.length > MAX_SOURCE_MB * 1e6 && mayContainScript(source))
    explainFailure(`the source file ${path}`, () => checkSize(source.length, MAX_SOURCE_MB));
  return source;
}

export function mayContainScript(source: string): boolean {
  return !isGenerated(source) && new SourceModule(new SourceFile('', source)).mayHaveScript;
}

export function mayReadLuaFile(source: string): boolean {
  return /\.lua['"`?]/.test(source);
}

/** Whether `tidelock bundle` generated a file. Such files are skipped, because their scripts come from other files. */
export function isGenerated(source: string): boolean {
  return /^\s*\/\/ Written by tidelock bundle /.test(source);
}

/**
 * Finds the scripts in these source files, which are keyed by path. A file with no Lua of its own may still assemble a
 * script from its imports. Scripts that consist only of an imported Lua file are left out.
 */
export function readEmbeddedScripts(
  files: ReadonlyMap<string, string>,
  sourceModules: SourceModules,
  language?: string,
): readonly EmbeddedScript[] {
  const scripts = readEmbeddedAndImportedScripts(files, sourceModules, { language });
  return scripts.filter(({ fragments }) => fragments.some(({ file }) => files.has(file.path)));
}

interface SearchOptions {
  readonly language?: string | undefined;
  /** The project's files with scripts, if `files` is only part of it. A file that imports one of them is searched too. */
  readonly scriptPaths?: readonly string[] | undefined;
}

/** Like `readEmbeddedScripts`, but includes the scripts that consist only of imported files. */
export function readEmbeddedAndImportedScripts(
  files: ReadonlyMap<string, string>,
  sourceModules: SourceModules,
  { language, scriptPaths = [] }: SearchOptions = {},
): readonly EmbeddedScript[] {
  const own = [...files].filter(([, source]) => !isGenerated(source));
  const read = own.map(([path, source]) =>
    sourceModules.add(path, source, isSourceFile(path) ? undefined : language),
  );
  const withScripts = read.filter((sourceModule) => sourceModule.mayHaveScript);
  const importNames = collectImportNames([...scriptPaths, ...withScripts.map(({ file }) => file.path)]);
  const isUser = ({ file }: SourceModule): boolean =>
    mayReadLuaFile(file.source) ||
    importsScript(file, selectScriptSpecifiers(listSpecifiers(file.source), importNames), sourceModules);
  const users = read.filter((sourceModule) => !sourceModule.mayHaveScript && isUser(sourceModule));
  return collectEmbeddedScripts(
    [...withScripts, ...users].flatMap(createScriptFinder(sourceModules)),
    sourceModules,
  );
}

/** Returns the specifiers that may lead to a script, because they end in the name of a file that contains one. */
export function selectScriptSpecifiers(
  specifiers: readonly string[],
  importNames: ReadonlySet<string>,
): readonly string[] {
  return specifiers.filter((specifier) => importNames.has(toImportName(specifier)));
}

/** Many files share a name such as types.ts, so only resolving a specifier shows which file it means. */
export function importsScript(
  file: Pick<SourceFile, 'path'>,
  specifiers: readonly string[],
  sourceModules: SourceModules,
): boolean {
  return specifiers.some((specifier) => {
    const imported = sourceModules.resolveImport(file, specifier);
    return imported instanceof SourceModule && imported.mayHaveScript;
  });
}
