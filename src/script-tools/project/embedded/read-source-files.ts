/** Reads the scripts that are embedded in the strings of source files. */
import { basename, dirname, resolve } from 'node:path';
import { checkSize } from '../../../base/file/read-limited.ts';
import { explainFailure } from '../file/read-text.ts';
import { collectEmbeddedScripts, type EmbeddedScript } from './embedded-script.ts';
import { createScriptFinder } from './script-candidate.ts';
import { SourceFile } from './source/file-position.ts';
import { isSourceFile } from './source/script-selector.ts';
import { SourceModule, type SourceModules } from './source/source-file.ts';

/** The limit for a source file that contains Lua. Its tokens take about 70 times its size in memory. */
const MAX_SOURCE_MB = 5;

/** Returns the source. @throws Error if it may contain scripts, but is too large to search for them */
export function checkSourceSize(path: string, source: string): string {
  if (mayContainScript(source))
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
  const imports = buildImportPattern([...scriptPaths, ...withScripts.map(({ file }) => file.path)]);
  // Many files share a name such as types.ts, so resolve each candidate import to see which file it really is.
  const isUser = ({ file }: SourceModule): boolean =>
    [...file.source.matchAll(imports)].some(({ 1: path }) => {
      const imported = sourceModules.resolveImport(file, path as string);
      return imported instanceof SourceModule && imported.mayHaveScript;
    }) || mayReadLuaFile(file.source);
  const users = read.filter((sourceModule) => !sourceModule.mayHaveScript && isUser(sourceModule));
  return collectEmbeddedScripts(
    [...withScripts, ...users].flatMap(createScriptFinder(sourceModules)),
    sourceModules,
  );
}

/** Builds a pattern that matches import specifiers whose last segment is the name of one of these files. */
function buildImportPattern(paths: readonly string[]): RegExp {
  const names = new Set(paths.map((path) => toImportName(path).replace(/[^\w-]/g, '.')));
  // The pattern finds a specifier's closing quote first, and then checks the file names with a lookbehind. Otherwise
  // the regex engine would try every name at every character of every path.
  return new RegExp(
    `['"]([.@~#][^'"\\n]{0,500}(?=['"])(?<=/(?:${[...names].join('|')})(?:/index)?(?:\\.\\w+)?))['"]`,
    'g',
  );
}

function toImportName(path: string): string {
  const name = basename(path).replace(/\.\w+$/, '');
  return name === 'index' ? basename(dirname(resolve(path))) : name;
}

/** Returns the word that `listQuotedPaths` gives every specifier in which `buildImportPattern` finds this file's name. */
export function toPathWord(path: string): string {
  return firstWordOf(toImportName(path));
}

/** Returns each quoted path with the first word of the name at its end: `user` for `'../user.service/index.js'`. */
export function listQuotedPaths(source: string): readonly { readonly path: string; readonly word: string }[] {
  return (source.match(/(?<=['"])[.@~#][^'"\n]{0,500}(?=['"])/g) ?? [])
    .filter((path) => path.includes('/'))
    .map((path) => ({ path, word: firstWordOf(basename(path.replace(/\/index(?:\.\w+)?$/, ''))) }));
}

const firstWordOf = (name: string): string => /^[\w-]*/.exec(name)?.[0] ?? '';
