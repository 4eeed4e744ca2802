/** Loads the user's source files and the files that they import, each once. */
import { existsSync, readFileSync } from 'node:fs';
import { dirname, isAbsolute, join, resolve } from 'node:path';
import { decodeSource } from '../../../../base/file/decode.ts';
import type { EditorTextLookup } from '../../file/read-text.ts';
import { type Declarations, findDeclarations, type TokenPosition } from './declaration.ts';
import { languageOf, readHostLanguageTokens } from './host-language.ts';
import { ImportAliases } from './import-alias.ts';
import { isJavaScriptFile } from './script-selector.ts';
import { SourceFile } from './text.ts';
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

export class SourceModules {
  readonly #root: string;
  readonly #readEditorText: EditorTextLookup;
  readonly #aliases: ImportAliases;
  readonly #filesByPath = new Map<string, SourceModule | SourceFile | undefined>();
  readonly #resolvedImports = new Map<string, SourceModule | SourceFile | undefined>();

  /** Paths are relative to `root`. `readEditorText` supplies the contents of files that are open in an editor. */
  constructor(root: string, readEditorText: EditorTextLookup = () => undefined) {
    this.#root = root;
    this.#readEditorText = readEditorText;
    this.#aliases = new ImportAliases(root);
  }

  /** Registers a source file whose text is already known. */
  add(path: string, source: string, language?: string): SourceModule {
    const sourceModule = new SourceModule(new SourceFile(path, source), language);
    this.#filesByPath.set(path, sourceModule);
    return sourceModule;
  }

  /** Returns a source file that has already been loaded. */
  get(path: string): SourceModule | undefined {
    const known = this.#filesByPath.get(path);
    return known instanceof SourceModule ? known : undefined;
  }

  /** Resolves an import to a source file, or to a Lua file as plain text. Installed packages are not searched. */
  resolveImport(from: SourceFile, name: string): SourceModule | SourceFile | undefined {
    const path = name.replace(/\?.*/s, '');
    const directory = dirname(from.path);
    if (path.startsWith('.')) return this.#resolvePathCached(join(directory, path));
    const key = `${directory}\0${path}`;
    if (!this.#resolvedImports.has(key)) {
      // Make the path absolute only if the importing file's path is. Otherwise a file could be loaded under two paths,
      // and its scripts would be counted twice.
      const paths = this.#aliases
        .candidatePaths(path, directory)
        .map((each) => (isAbsolute(directory) ? resolve(this.#root, each) : each));
      this.#resolvedImports.set(key, paths.map((each) => this.#resolvePathCached(each)).find(Boolean));
    }
    return this.#resolvedImports.get(key);
  }

  #resolvePathCached(path: string): SourceModule | SourceFile | undefined {
    const wanted = path.replaceAll('\\', '/');
    if (!this.#resolvedImports.has(wanted)) this.#resolvedImports.set(wanted, this.#resolvePath(wanted));
    return this.#resolvedImports.get(wanted);
  }

  #resolvePath(wanted: string): SourceModule | SourceFile | undefined {
    // TypeScript files are imported with a .js extension.
    const stem = wanted.replace(/\.([cm]?)js$/, '.$1ts');
    for (const each of [...new Set([stem, wanted])]) {
      const found = IMPORT_SUFFIXES.map((extension) => `${each}${extension}`).find((file) =>
        this.#exists(file),
      );
      if (found !== undefined) return this.#loadFile(found);
    }
    return undefined;
  }

  #exists(path: string): boolean {
    if (this.#filesByPath.has(path) || this.#readEditorText(path) !== undefined) return true;
    return /\.\w+$/.test(path) && existsSync(resolve(this.#root, path));
  }

  #loadFile(path: string): SourceModule | SourceFile | undefined {
    if (this.#filesByPath.has(path)) return this.#filesByPath.get(path);
    let read: SourceModule | SourceFile | undefined;
    try {
      const source = this.#readEditorText(path) ?? decodeSource(readFileSync(resolve(this.#root, path)));
      read = isJavaScriptFile(path)
        ? new SourceModule(new SourceFile(path, source))
        : new SourceFile(path, source);
    } catch {
      // The path is a directory or can't be read, so its contents stay unknown.
    }
    this.#filesByPath.set(path, read);
    return read;
  }
}
