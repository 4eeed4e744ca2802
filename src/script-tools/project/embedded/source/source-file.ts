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

/**
 * A file with a script contains at least one of these words. We search for them before running the regular expression
 * below, because a plain search is ten times as fast.
 */
const SCRIPT_KEYWORDS = ['redis', 'server', '#!lua', 'KEYS', 'ARGV'];
const SCRIPT_HINT_PATTERN = /\b(?:redis|server)\s*\.\s*p?call\b|#!lua\b|\bKEYS\s*\[|\bARGV\b/;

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
      SCRIPT_KEYWORDS.some((word) => source.includes(word)) && SCRIPT_HINT_PATTERN.test(source);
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

/** Called for each import that is followed, before its file is read. `path` is undefined if there is no such file. */
type ImportListener = (directory: string, specifier: string, path: string | undefined) => void;

export class SourceModules {
  readonly #root: string;
  readonly #readEditorText: EditorTextLookup;
  readonly #onImport: ImportListener | undefined;
  readonly #aliases: ImportAliases;
  /** Keyed by absolute path. If a file were loaded under two spellings, its strings would count as different fragments. */
  readonly #filesByPath = new Map<string, SourceModule | SourceFile | undefined>();
  readonly #resolvedPaths = new Map<string, string | undefined>();

  /** Paths are relative to `root`. `readEditorText` supplies the contents of files that are open in an editor. */
  constructor(root: string, readEditorText: EditorTextLookup = () => undefined, onImport?: ImportListener) {
    this.#root = root;
    this.#onImport = onImport;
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
    const path = this.resolveImportPath(dirname(from.path), name);
    this.#onImport?.(dirname(from.path), name, path);
    return path === undefined ? undefined : this.#loadFile(path);
  }

  /** Like `resolveImport`, but doesn't read the file. */
  resolveImportPath(directory: string, name: string): string | undefined {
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
    // TypeScript files are imported with a .js extension.
    const stem = wanted.replace(/\.([cm]?)js$/, '.$1ts');
    for (const suffix of IMPORT_SUFFIXES)
      for (const each of stem === wanted ? [wanted] : [stem, wanted])
        if (this.#isFile(each + suffix)) return each + suffix;
    return undefined;
  }

  #isFile(path: string): boolean {
    const absolute = resolve(this.#root, path);
    if (this.#filesByPath.has(absolute) || this.#readEditorText(path) !== undefined) return true;
    const stat = () => statSync(absolute, { throwIfNoEntry: false });
    return /\.\w+$/.test(path) && tryOrUndefined(stat)?.isFile() === true;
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

function withoutQuery(specifier: string): string {
  return specifier.replace(/\?.*/s, '');
}
