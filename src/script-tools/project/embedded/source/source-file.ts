/** Loads the user's source files and the files that they import, each once. */

import { readFileSync, statSync } from 'node:fs';
import { dirname, isAbsolute, join, resolve } from 'node:path';
import { tryOrUndefined } from '../../../../base/error.ts';
import { decodeSource } from '../../../../base/file/decode.ts';
import type { EditorTextLookup } from '../../file/read-text.ts';
import { type Declarations, findDeclarations, type TokenPosition } from './declaration.ts';
import { SourceFile } from './file-position.ts';
import { languageOf, readHostLanguageTokens } from './host-language.ts';
import { ImportAliases } from './import-alias.ts';
import { isJavaScriptFile } from './script-selector.ts';
import { readTokens, type Token } from './token.ts';

/** Matches `redis.call`. Starting from the rarer word is twice as fast, which counts because every source is searched. */
const REDIS_CALL_PATTERN = /call\b(?<=\b(?:redis|server)\s*\.\s*p?call)/;
/** We search for these words before running the regular expression below, because a plain search is ten times as fast. */
const SCRIPT_KEYWORDS = ['#!lua', 'KEYS', 'ARGV'];
const SCRIPT_HINT_PATTERN = /#!lua\b|\bKEYS\s*\[|\bARGV\b/;

export class SourceModule {
  readonly file: SourceFile;
  readonly #language: string | undefined;
  #tokens: readonly Token[] | undefined;
  #declarations: Declarations | undefined;
  #positionsByWord: Map<string, TokenPosition[]> | undefined;
  #mayHaveScript: boolean | undefined;

  /** @param language a key of LANGUAGES; by default it is derived from the file's extension */
  constructor(file: SourceFile, language = languageOf(file.path)) {
    this.file = file;
    this.#language = language;
  }

  get tokens(): readonly Token[] {
    const { source, path } = this.file;
    this.#tokens ??=
      this.#language === undefined
        ? readTokens(source, !/\.[cm]?ts$/.test(path))
        : readHostLanguageTokens(source, this.#language);
    return this.#tokens;
  }

  get declarations(): Declarations {
    return (this.#declarations ??= findDeclarations(this.tokens, this.file.source));
  }

  /** Returns every occurrence of a name or keyword, including those inside template literals. */
  findWord(word: string): readonly TokenPosition[] {
    this.#positionsByWord ??= indexWords(this.tokens);
    return this.#positionsByWord.get(word) ?? [];
  }

  get mayHaveScript(): boolean {
    const { source } = this.file;
    this.#mayHaveScript ??=
      REDIS_CALL_PATTERN.test(source) ||
      (SCRIPT_KEYWORDS.some((word) => source.includes(word)) && SCRIPT_HINT_PATTERN.test(source));
    return this.#mayHaveScript;
  }
}

function indexWords(outermost: readonly Token[]): Map<string, TokenPosition[]> {
  const positions = new Map<string, TokenPosition[]>();
  const lists = [outermost];
  for (const tokens of lists)
    for (const [index, token] of tokens.entries()) {
      if (token.kind === 'string') for (const part of token.parts) if (!('start' in part)) lists.push(part);
      if (token.kind !== 'word') continue;
      if (!positions.has(token.text)) positions.set(token.text, []);
      positions.get(token.text)?.push({ tokens, index });
    }
  return positions;
}

/** The suffixes to try when resolving an import. */
const IMPORT_SUFFIXES = ['', '.ts', '.tsx', '.js', '.mjs', '.cjs', '.mts', '.cts', '/index.ts', '/index.js'];

const EXTENSION_PATTERN = /\.\w+$/;

/** Called for each import that is followed, before its file is read. */
export type ImportListener = (directory: string, specifier: string) => void;

interface ImportHooks {
  /** Whether a file is known to exist, which saves asking the file system. */
  readonly isKnownFile?: (path: string) => boolean;
  readonly onImport?: ImportListener | undefined;
}

export class SourceModules {
  readonly #root: string;
  readonly #readEditorText: EditorTextLookup;
  readonly #hooks: ImportHooks;
  readonly #aliases: ImportAliases;
  /** Keyed by absolute path. If a file were loaded under two spellings, its strings would count as different fragments. */
  readonly #filesByPath = new Map<string, SourceModule | SourceFile | undefined>();
  readonly #importsByDirectory = new Map<string, Map<string, string | undefined>>();
  readonly #resolvedPaths = new Map<string, string | undefined>();

  /** Paths are relative to `root`. `readEditorText` supplies the contents of files that are open in an editor. */
  constructor(root: string, readEditorText: EditorTextLookup = () => undefined, hooks: ImportHooks = {}) {
    this.#root = root;
    this.#hooks = hooks;
    this.#readEditorText = readEditorText;
    this.#aliases = new ImportAliases(root);
  }

  /** Registers a source file whose text is already known. */
  add(path: string, source: string, language?: string): SourceModule {
    const sourceModule = new SourceModule(new SourceFile(path, source), language);
    this.#filesByPath.set(resolve(this.#root, path), sourceModule);
    return sourceModule;
  }

  /** Returns a source file that has already been loaded. */
  get(path: string): SourceModule | undefined {
    const known = this.#filesByPath.get(resolve(this.#root, path));
    return known instanceof SourceModule ? known : undefined;
  }

  /** Resolves an import to a source file, or to a Lua file as plain text. Installed packages are not searched. */
  resolveImport(from: Pick<SourceFile, 'path'>, name: string): SourceModule | SourceFile | undefined {
    const directory = dirname(from.path);
    this.#hooks.onImport?.(directory, name);
    const path = this.resolveImportPath(directory, name);
    return path === undefined ? undefined : this.#loadFile(path);
  }

  /** Like `resolveImport`, but doesn't read the file. */
  resolveImportPath(directory: string, name: string): string | undefined {
    let imports = this.#importsByDirectory.get(directory);
    if (imports === undefined) this.#importsByDirectory.set(directory, (imports = new Map()));
    if (!imports.has(name)) imports.set(name, this.#findImport(directory, name));
    return imports.get(name);
  }

  #findImport(directory: string, name: string): string | undefined {
    if (name.startsWith('.')) return this.#resolvePathCached(join(directory, withoutQuery(name)));
    // Make the path absolute only if the importing file's path is, because editors know their files by absolute paths.
    return this.expandAlias(directory, name)
      .map((each) => this.#resolvePathCached(isAbsolute(directory) ? resolve(this.#root, each) : each))
      .find(Boolean);
  }

  /** Returns the paths for which an import that isn't relative may stand. */
  expandAlias(directory: string, name: string): readonly string[] {
    return this.#aliases.candidatePaths(withoutQuery(name), directory);
  }

  #resolvePathCached(path: string): string | undefined {
    const wanted = path.replaceAll('\\', '/');
    if (!this.#resolvedPaths.has(wanted)) this.#resolvedPaths.set(wanted, this.#resolvePath(wanted));
    return this.#resolvedPaths.get(wanted);
  }

  #resolvePath(wanted: string): string | undefined {
    const stem = toTypeScriptPath(wanted);
    for (const suffix of IMPORT_SUFFIXES)
      for (const each of stem === wanted ? [wanted] : [stem, wanted])
        if (this.#isFile(each + suffix)) return each + suffix;
    return undefined;
  }

  #isFile(path: string): boolean {
    if (this.#hooks.isKnownFile?.(path) === true) return true;
    const absolute = resolve(this.#root, path);
    if (this.#filesByPath.has(absolute) || this.#readEditorText(path) !== undefined) return true;
    const stat = () => statSync(absolute, { throwIfNoEntry: false });
    return EXTENSION_PATTERN.test(path) && tryOrUndefined(stat)?.isFile() === true;
  }

  #loadFile(path: string): SourceModule | SourceFile | undefined {
    const absolute = resolve(this.#root, path);
    if (this.#filesByPath.has(absolute)) return this.#filesByPath.get(absolute);
    let read: SourceModule | SourceFile | undefined;
    try {
      const source = this.#readEditorText(path) ?? decodeSource(readFileSync(absolute));
      read = isJavaScriptFile(path)
        ? new SourceModule(new SourceFile(path, source))
        : new SourceFile(path, source);
    } catch {
      // The file can't be read, so its contents stay unknown.
    }
    this.#filesByPath.set(absolute, read);
    return read;
  }
}

/** Whether `path` is the first file that is tried for an import. Then nothing can redirect the import while that file exists. */
export function isFirstChoice(directory: string, name: string, path: string): boolean {
  if (!name.startsWith('.')) return false;
  const stem = toTypeScriptPath(join(directory, withoutQuery(name)).replaceAll('\\', '/'));
  return path === stem + IMPORT_SUFFIXES[EXTENSION_PATTERN.test(stem) ? 0 : 1];
}

/** TypeScript files are imported with a .js extension. */
function toTypeScriptPath(path: string): string {
  return path.replace(/\.([cm]?)js$/, '.$1ts');
}

function withoutQuery(specifier: string): string {
  return specifier.replace(/\?.*/s, '');
}
