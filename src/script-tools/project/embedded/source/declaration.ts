/** Finds the declarations, imports and exports of a source file, and the token where each declared value starts. */
import { findLastAtOrBefore } from './file-position.ts';
import { decodeEscapes } from './string-literal.ts';
import type { Token } from './token.ts';

/** A position in a list of tokens. */
export interface TokenPosition {
  readonly tokens: readonly Token[];
  readonly index: number;
}

/** The source range of a pair of brackets. */
interface BracketRange {
  readonly openingBracket: string;
  readonly start: number;
  end: number;
  readonly outer?: BracketRange | undefined;
}

interface AppendedValue {
  readonly value: TokenPosition;
  readonly block: BracketRange;
  /** A line break is appended after the value, as with `AppendLine`. */
  readonly addsLineBreak?: boolean;
}

export interface Declaration {
  readonly offset: number;
  readonly value: TokenPosition;
  /** The property that a destructuring declaration reads: `a` in `const { a: name } = value`. */
  readonly member?: string;
  readonly block: BracketRange;
  /** The values appended with `+=` or `append`, each with its enclosing block. */
  readonly appendedValues: AppendedValue[];
}

/** A name that is imported from another file. */
export interface ImportedName {
  readonly from: string;
  /** The exported name, or `*` for the whole module. */
  readonly name: string;
}

export interface Declarations {
  readonly byName: ReadonlyMap<string, readonly Declaration[]>;
  /** Resolves a name at an offset to the last preceding declaration in the innermost block that declares it. */
  resolve(name: string, offset: number): Declaration | undefined;
  readonly imports: ReadonlyMap<string, ImportedName>;
  /** Maps each exported name to a local name, or to the import that it re-exports. */
  readonly exports: ReadonlyMap<string, string | ImportedName>;
  /** The files that are re-exported with `export * from`. */
  readonly starExports: readonly string[];
}

const DECLARATION_KEYWORDS =
  /^(?:const|let|var|readonly|static|private|protected|public|declare|override|final|accessor)$/;
/** The methods that append to a string builder in Java and C#. */
const APPEND_METHODS = /^append(?:Line)?$/i;
/** The maximum length of a type annotation, in tokens. A declaration with a longer one is ignored. */
const MAX_TYPE_TOKENS = 200;
const CLOSING_BRACKETS: Readonly<Record<string, string>> = { '{': '}', '(': ')', '[': ']' };

export const textOf = (token: Token | undefined): string | undefined =>
  token === undefined || token.kind === 'string' ? undefined : token.text;

function appendToMapEntry<Key, Value>(lists: Map<Key, Value[]>, key: Key, value: Value): void {
  const known = lists.get(key);
  if (known === undefined) lists.set(key, [value]);
  else known.push(value);
}

/**
 * Returns the index of the name that the `=` or `:` at index `operatorIndex` assigns to. In `name: string =`, that is the name
 * and not the type.
 */
export function findAssignedNameIndex(tokens: readonly Token[], operatorIndex: number): number {
  if (textOf(tokens[operatorIndex]) !== '=' || textOf(tokens[operatorIndex - 2]) !== ':')
    return operatorIndex - 1;
  // In Python, the colon may instead end the previous line, as in `if x:`.
  const isType =
    /^(?:string|str)$/.test(textOf(tokens[operatorIndex - 1]) ?? '') ||
    DECLARATION_KEYWORDS.test(textOf(tokens[operatorIndex - 4]) ?? '');
  return isType ? operatorIndex - 3 : operatorIndex - 1;
}

export function findDeclarations(tokens: readonly Token[], source: string): Declarations {
  const reader = new DeclarationReader(tokens, source);
  reader.read();
  return reader;
}

class DeclarationReader implements Declarations {
  readonly byName = new Map<string, Declaration[]>();
  readonly imports = new Map<string, ImportedName>();
  readonly exports = new Map<string, string | ImportedName>();
  readonly starExports: string[] = [];
  readonly #tokens: readonly Token[];
  readonly #source: string;
  /** The innermost open block. */
  #currentBlock: BracketRange = { openingBracket: '{', start: 0, end: Number.POSITIVE_INFINITY };
  /** All blocks, sorted by start offset. */
  readonly #blocks = [this.#currentBlock];
  /**
   * The declarations by name and block. This keeps lookups fast in files such as bundles, which declare the same name
   * thousands of times.
   */
  readonly #byNameAndBlock = new Map<string, Map<BracketRange, Declaration[]>>();

  constructor(tokens: readonly Token[], source: string) {
    this.#tokens = tokens;
    this.#source = source;
  }

  resolve(name: string, offset: number): Declaration | undefined {
    const byBlock = this.#byNameAndBlock.get(name);
    if (byBlock === undefined) return undefined;
    let block = this.#blocks[findLastAtOrBefore(this.#blocks, offset, ({ start }) => start)];
    for (; block !== undefined; block = block.outer) {
      const found = offset > block.end ? undefined : byBlock.get(block);
      if (found !== undefined)
        return found[findLastAtOrBefore(found, offset - 1, ({ offset }) => offset)] ?? found[0];
    }
    return undefined;
  }

  read(): void {
    for (let i = 0; i < this.#tokens.length; i++) {
      const token = this.#tokens[i]!;
      if (token.kind === 'mark') this.#trackBracket(token.text, token.start);
      if (token.kind !== 'word') continue;
      if (token.text === 'import') this.#readImport(i);
      else if (token.text === 'export') this.#readExport(i);
      else if (token.text === 'function') this.#readFunction(i);
      else this.#readAssignment(i, token.text);
    }
  }

  #tokenText(index: number): string | undefined {
    return textOf(this.#tokens[index]);
  }

  #trackBracket(text: string, at: number): void {
    if (text in CLOSING_BRACKETS) {
      this.#currentBlock = {
        openingBracket: text,
        start: at,
        end: Number.POSITIVE_INFINITY,
        outer: this.#currentBlock,
      };
      this.#blocks.push(this.#currentBlock);
    } else if ((text === '}' || text === ')' || text === ']') && this.#currentBlock.outer !== undefined) {
      this.#currentBlock.end = at;
      this.#currentBlock = this.#currentBlock.outer;
    }
  }

  #declare(name: string, index: number, more: { readonly member?: string; readonly offset: number }): void {
    const declaration: Declaration = {
      ...more,
      value: { tokens: this.#tokens, index },
      block: this.#currentBlock,
      appendedValues: [],
    };
    appendToMapEntry(this.byName, name, declaration);
    let byBlock = this.#byNameAndBlock.get(name);
    if (byBlock === undefined) this.#byNameAndBlock.set(name, (byBlock = new Map()));
    appendToMapEntry(byBlock, this.#currentBlock, declaration);
  }

  /** Handles `name = value`, `name: type = value`, `this.name = value` and `name += value`. */
  #readAssignment(i: number, name: string): void {
    const offset = this.#tokens[i]?.start as number;
    // Inside parentheses or square brackets, `name =` is a parameter's default value or a named argument.
    if (this.#currentBlock.openingBracket !== '{') return;
    const next = this.#tokenText(i + 1);
    const before = this.#tokenText(i - 1);
    if (next === '=' && findAssignedNameIndex(this.#tokens, i + 1) === i)
      this.#declare(name, i + 2, { offset });
    else if (next === '+=') this.#recordAppend(name, i + 2);
    else if (next === '.') this.#readAppendChain(name, i + 1);
    else if (
      next === ':' &&
      (DECLARATION_KEYWORDS.test(before ?? '') || findAssignedNameIndex(this.#tokens, i + 3) === i)
    ) {
      const value = this.#skipTypeAnnotation(i + 2);
      if (value !== undefined) this.#declare(name, value, { offset });
    } else if (DECLARATION_KEYWORDS.test(name) && next === '{') this.#readDestructuring(i + 1);
  }

  #recordAppend(name: string, index: number, addsLineBreak = false): void {
    const value = { tokens: this.#tokens, index };
    this.byName.get(name)?.at(-1)?.appendedValues.push({ value, block: this.#currentBlock, addsLineBreak });
  }

  /** Handles a chain such as `.append(value).append(value)`. */
  #readAppendChain(name: string, dot: number): void {
    for (let at = dot; this.#tokenText(at) === '.';) {
      const method = this.#tokenText(at + 1) ?? '';
      const open = this.#tokens[at + 2];
      if (!APPEND_METHODS.test(method) || open?.kind !== 'mark' || open.indexAfterClose === undefined) return;
      this.#recordAppend(name, at + 3, /line$/i.test(method));
      at = open.indexAfterClose;
    }
  }

  /** Skips a type annotation, and returns the index after the `=` that follows it. */
  #skipTypeAnnotation(start: number): number | undefined {
    let depth = 0;
    for (let i = start; i < Math.min(start + MAX_TYPE_TOKENS, this.#tokens.length); i++) {
      const text = this.#tokenText(i) ?? '';
      if (text === '=' && depth === 0) return i + 1;
      if (/^[({[<]$/.test(text)) depth++;
      else if (/^[)}\]>]$/.test(text) && --depth < 0) return undefined;
      else if (text === ';' && depth === 0) return undefined;
    }
    return undefined;
  }

  /** Handles `const { a, b: c } = value`. */
  #readDestructuring(open: number): void {
    const names = this.#readNameList(open, ':');
    if (names === undefined || this.#tokenText(names.end + 1) !== '=') return;
    const offset = this.#tokens[open]?.start as number;
    for (const [member, name] of names.pairs) this.#declare(name, names.end + 2, { offset, member });
  }

  /**
   * Parses a list such as `{ a, b as c }`. Returns the pairs of original and new names, and the index of the closing
   * brace.
   */
  #readNameList(
    open: number,
    as: string,
  ): { readonly pairs: readonly (readonly [string, string])[]; readonly end: number } | undefined {
    const pairs: [string, string][] = [];
    for (let i = open + 1; i < this.#tokens.length; i++) {
      const name = this.#tokenText(i);
      if (name === '}') return { pairs, end: i };
      if (name === ',' || name === 'type') continue;
      if (name === undefined || this.#tokens[i]?.kind !== 'word') return undefined;
      if (this.#tokenText(i + 1) === as) {
        pairs.push([name, this.#tokenText(i + 2) ?? name]);
        i += 2;
      } else pairs.push([name, name]);
    }
    return undefined;
  }

  /** Returns the module specifier after `from`, at the end of an import or export. */
  #readModuleSpecifier(index: number): string | undefined {
    return this.#tokenText(index) === 'from' ? this.#stringContents(index + 1) : undefined;
  }

  /** Returns the contents of a string token. */
  #stringContents(index: number): string | undefined {
    const token = this.#tokens[index];
    return token?.kind === 'string'
      ? decodeEscapes(this.#source.slice(token.start + 1, token.end - 1))
      : undefined;
  }

  #readImport(i: number): void {
    let at = i + 1;
    const found: [local: string, name: string][] = [];
    if (this.#tokens[at]?.kind === 'word') found.push([this.#tokenText(at++) as string, 'default']);
    if (this.#tokenText(at) === ',') at++;
    if (this.#tokenText(at) === '*') {
      found.push([this.#tokenText(at + 2) ?? '', '*']);
      at += 3;
    } else if (this.#tokenText(at) === '{') {
      const names = this.#readNameList(at, 'as');
      if (names === undefined) return;
      for (const [name, local] of names.pairs) found.push([local, name]);
      at = names.end + 1;
    }
    const from = this.#readModuleSpecifier(at);
    if (from !== undefined) for (const [local, name] of found) this.imports.set(local, { from, name });
  }

  #readExport(i: number): void {
    const next = this.#tokenText(i + 1);
    if (next === 'default') {
      this.#declare('default', i + 2, { offset: this.#tokens[i]?.start as number });
      this.exports.set('default', 'default');
    } else if (next === '*') {
      const isNamed = this.#tokenText(i + 2) === 'as';
      const from = this.#readModuleSpecifier(i + (isNamed ? 4 : 2));
      if (from === undefined) return;
      if (isNamed) this.exports.set(this.#tokenText(i + 3) ?? '', { from, name: '*' });
      else this.starExports.push(from);
    } else if (next === '{') {
      const names = this.#readNameList(i + 1, 'as');
      if (names === undefined) return;
      const from = this.#readModuleSpecifier(names.end + 1);
      for (const [name, shown] of names.pairs)
        this.exports.set(shown, from === undefined ? name : { from, name });
    }
  }

  /** Handles `function name(…) { … }`. */
  #readFunction(i: number): void {
    const name = this.#tokenText(i + 1);
    if (name !== undefined && name !== '(' && name !== '*')
      this.#declare(name, i, { offset: this.#tokens[i]?.start as number });
  }
}
