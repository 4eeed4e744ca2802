/**
 * Evaluates the constant string expressions in a source file: literals, template literals, `+`, `join`, and functions
 * that return a template. Anything that depends on other values is unknown. The linter and the debugger also accept
 * likely values, such as the first branch of a ternary; the `exact` mode does not.
 */

import { type Declaration, type TokenPosition, textOf } from './declaration.ts';
import { endsExpression, isImportShadowed, isUnmodifiedField, isUnmodifiedVariable } from './exactness.ts';
import { languageOf } from './host-language.ts';
import { SourceModule, type SourceModules } from './source-file.ts';
import { type ConstantFragment, decodeStringLiteral, type Fragment, type SourceFile } from './text.ts';
import type { StringToken, Token } from './token.ts';
import { findItemEnd, findTernary, indexAfterClosingBracket, parametersIn, skipType } from './token-range.ts';
import {
  applyTrim,
  concatenate,
  fileContentsAsValue,
  markIfTrimmed,
  pickAlternative,
  replacePlaceholder,
  type Scope,
  toConstantString,
  UNKNOWN,
  type Value,
  withLineBreak,
  withSuffix,
} from './value.ts';

/**
 * Controls which imports the evaluator follows to resolve a name. With `scripts`, it only opens the few imported files
 * that may contain a script. With `all`, it follows every import. `exact` is like `all`, but never guesses a value.
 */
export type ImportMode = 'scripts' | 'all' | 'exact';

/** A value, and the index of the token after it. */
export interface EvaluationResult {
  readonly value: Value;
  readonly nextIndex: number;
}

const NO_VALUES: ReadonlyMap<string, Value> = new Map();
/** The maximum depth of names that refer to other names. Anything deeper is unknown, as is a circular definition. */
const MAX_REFERENCE_DEPTH = 30;
/** Limits on an expression's nesting depth and total number of terms. An expression that exceeds either is unknown. */
const [MAX_NESTING, MAX_TERMS] = [200, 20_000];
/**
 * The longest array that is spread into another. Without a limit, arrays that each spread the previous one twice would
 * grow exponentially.
 */
const MAX_SPREAD_LENGTH = 1000;

/** String methods that are assumed not to change the meaning of a script. */
const IGNORED_STRING_METHODS =
  /^(?:trim(?:Start|End|Left|Right|Indent)?|toString|valueOf|normalize|dedent|lstrip|strip(?:Indent|_heredoc)?|freeze|squish|chomp|replace(?:All)?)$/;
/** Recognises regular expression literals that are equivalent to a fixed string, such as `/name/g`. */
const FIXED_STRING_REGEX_PATTERN = /^\s*\/((?:[\w%@<>{}:#-]|\\\W)+)\/(g?)\s*$/;
/** Java and C# string builders. The constructor's argument may be a capacity instead of a string. */
const STRING_BUILDER_CLASS_PATTERN = /^String(?:Builder|Buffer)$/;
/** Functions that only reindent or tag their string argument. */
const PASS_THROUGH_FUNCTIONS = /(?:dedent|indent|trim|lua|^String|^freeze$|minif)/i;
/** Functions that build a file path from a directory and names. */
const PATH_FUNCTIONS = /^(?:join|resolve|URL|fileURLToPath)$/;
const FILE_READ_FUNCTIONS = /^(?:readFileSync|readFile|readLua\w*|loadLua\w*)$/;
const EVALUATED_FUNCTIONS = [
  /^(?:require|import)$/,
  STRING_BUILDER_CLASS_PATTERN,
  PASS_THROUGH_FUNCTIONS,
  PATH_FUNCTIONS,
  FILE_READ_FUNCTIONS,
];

export class ConstantEvaluator {
  readonly #sourceModules: SourceModules;
  readonly #importMode: ImportMode;
  readonly #isExact: boolean;
  readonly #valueByDeclaration = new Map<Declaration, Value>();
  /** The current nesting depth of terms, and the total number evaluated for this expression. */
  #nestingDepth = 0;
  #evaluatedTermCount = 0;

  constructor(sourceModules: SourceModules, importMode: ImportMode) {
    this.#sourceModules = sourceModules;
    this.#importMode = importMode;
    this.#isExact = importMode === 'exact';
  }

  /** Evaluates the expression that starts at a token. Except in `exact` mode, it stops before a `?` or a comparison. */
  evaluateAt(sourceModule: SourceModule, position: TokenPosition): EvaluationResult {
    this.#evaluatedTermCount = 0;
    const scope = { sourceModule, argumentsByName: NO_VALUES, referenceDepth: 0 };
    return this.#isExact
      ? this.#evaluateConditional(position.tokens, position.index, scope)
      : this.#evaluateConcatenation(position.tokens, position.index, scope);
  }

  /**
   * Returns a value that is only a guess. The `exact` mode doesn't accept guesses, so in that mode the result is
   * UNKNOWN.
   */
  #acceptGuessUnlessExact(value: Value): Value {
    return this.#isExact ? UNKNOWN : value;
  }

  /**
   * Returns a variable's value including everything appended with `+=` or `append`. Returns undefined if nothing is
   * appended.
   */
  evaluateWithAppends(sourceModule: SourceModule, name: string, offset: number): Value | undefined {
    const declaration = sourceModule.declarations.resolve(name, offset);
    const isAdded = declaration !== undefined && declaration.appendedValues.length > 0;
    if (!isAdded) return undefined;
    const isCertain =
      !this.#isExact || isUnmodifiedVariable(sourceModule, name, declaration, declaration.block.end);
    return isCertain
      ? this.#evaluateDeclaration(declaration, {
          sourceModule,
          argumentsByName: NO_VALUES,
          referenceDepth: 0,
        })
      : UNKNOWN;
  }

  /** Evaluates terms joined by `+`. */
  #evaluateConcatenation(tokens: readonly Token[], start: number, scope: Scope): EvaluationResult {
    let { value, nextIndex } = this.#evaluateTerm(tokens, start, scope);
    while (textOf(tokens[nextIndex]) === '+' && nextIndex > start) {
      const right = this.#evaluateTerm(tokens, nextIndex + 1, scope);
      if (right.nextIndex === nextIndex + 1) break;
      const span = [tokens[nextIndex + 1], tokens[right.nextIndex - 1]] as const;
      const before = [tokens[start], tokens[nextIndex - 1]] as const;
      const isArithmetic = [value, right.value].every((each) => each.kind === 'text' && each.isNumber);
      value = concatenate([
        this.#toFragments(value, before, scope),
        this.#toFragments(right.value, span, scope),
      ]);
      if (isArithmetic) value = this.#acceptGuessUnlessExact(value);
      nextIndex = right.nextIndex;
    }
    return { value, nextIndex };
  }

  /** Converts a value to string pieces. An unknown value becomes one piece that holds its source expression. */
  #toFragments(
    value: Value,
    [first, last]: readonly [Token | undefined, Token | undefined],
    scope: Scope,
  ): readonly Fragment[] {
    if (value.kind === 'text') return value.fragments;
    const { sourceModule } = scope;
    const offset = first?.start ?? 0;
    return [
      {
        kind: 'unknown',
        expression: sourceModule.file.source.slice(offset, last?.end ?? offset),
        file: sourceModule.file,
        offset,
      },
    ];
  }

  #evaluateTerm(tokens: readonly Token[], start: number, scope: Scope): EvaluationResult {
    const isTooDeep = scope.referenceDepth > MAX_REFERENCE_DEPTH || this.#nestingDepth >= MAX_NESTING;
    if (isTooDeep || this.#evaluatedTermCount >= MAX_TERMS) return { value: UNKNOWN, nextIndex: start };
    this.#evaluatedTermCount++;
    this.#nestingDepth++;
    const found = this.#evaluateWithSuffixes(tokens, start, scope);
    this.#nestingDepth--;
    return found;
  }

  #evaluateWithSuffixes(tokens: readonly Token[], start: number, scope: Scope): EvaluationResult {
    const arrow = this.#evaluateArrowFunction(tokens, start, scope);
    if (arrow !== undefined) return arrow;
    let { value, nextIndex } = this.#evaluatePrimary(tokens, start, scope);
    for (;;) {
      const after = this.#evaluateSuffix(
        tokens,
        nextIndex,
        { value, name: textOf(tokens[nextIndex - 1]) ?? '' },
        scope,
      );
      if (after === undefined) return { value, nextIndex };
      ({ value, nextIndex } = after);
    }
  }

  #evaluatePrimary(tokens: readonly Token[], start: number, scope: Scope): EvaluationResult {
    const token = tokens[start];
    const nextIndex = start + 1;
    if (token === undefined) return { value: UNKNOWN, nextIndex: start };
    if (token.kind === 'string') return { value: this.#evaluateString(token, scope), nextIndex };
    if (token.kind === 'number')
      return { value: this.#evaluateNumber([tokenAsFragment(token, scope)]), nextIndex };
    const number = token.text === '-' ? tokens[nextIndex] : undefined;
    if (number?.kind === 'number')
      return {
        value: this.#evaluateNumber([tokenAsFragment(token, scope), tokenAsFragment(number, scope)]),
        nextIndex: nextIndex + 1,
      };
    if (token.text === '(') {
      const inner = this.#evaluateConditional(tokens, nextIndex, scope);
      return textOf(tokens[inner.nextIndex]) === ')'
        ? { value: inner.value, nextIndex: inner.nextIndex + 1 }
        : { value: UNKNOWN, nextIndex: indexAfterClosingBracket(tokens, start) };
    }
    if (token.text === '[') return this.#evaluateArray(tokens, start, scope);
    if (token.text === '{')
      return {
        value: this.#evaluateObject({ tokens, index: start }, scope),
        nextIndex: indexAfterClosingBracket(tokens, start),
      };
    if (token.text === 'function') return this.#evaluateFunction(tokens, start, scope);
    if (/^(?:await|async|new)$/.test(token.text)) return this.#evaluateTerm(tokens, nextIndex, scope);
    if (token.kind === 'word') return { value: this.#resolveName(token.text, token.start, scope), nextIndex };
    return { value: UNKNOWN, nextIndex: start };
  }

  /**
   * Converts a number literal to a string. The result is only a guess if JavaScript would print it differently, as it
   * does `1e3` and `0x10`.
   */
  #evaluateNumber(fragments: readonly ConstantFragment[]): Value {
    const value: Value = { kind: 'text', fragments, isNumber: true };
    const text = toConstantString(value);
    return String(Number(text)) === text ? value : this.#acceptGuessUnlessExact(value);
  }

  /** Evaluates `a ? b : c`, `&&`, `||` and `??`, by taking the first alternative that is a non-blank string. */
  #evaluateConditional(tokens: readonly Token[], start: number, scope: Scope): EvaluationResult {
    const first = this.#evaluateConcatenation(tokens, start, scope);
    if (this.#isExact)
      return first.value.kind === 'function' ||
        endsExpression(tokens, first.nextIndex, scope.sourceModule.file.source)
        ? first
        : { ...first, value: UNKNOWN };
    if (/^(?:&&|\|\||\?\?)$/.test(textOf(tokens[first.nextIndex]) ?? '')) {
      const second = this.#evaluateConditional(tokens, first.nextIndex + 1, scope);
      return { value: pickAlternative(first.value, second.value), nextIndex: second.nextIndex };
    }
    const question = findTernary(tokens, first.nextIndex);
    if (question === undefined) return first;
    const yes = this.#evaluateConditional(tokens, question + 1, scope);
    if (textOf(tokens[yes.nextIndex]) !== ':') return { value: UNKNOWN, nextIndex: yes.nextIndex };
    const no = this.#evaluateConditional(tokens, yes.nextIndex + 1, scope);
    return { value: pickAlternative(yes.value, no.value), nextIndex: no.nextIndex };
  }

  #evaluateString({ parts, isRaw }: StringToken, scope: Scope): Value {
    const { sourceModule } = scope;
    const pieces = parts.map((part): readonly Fragment[] => {
      if (!isTokens(part)) return [decodeStringLiteral(sourceModule.file, part, isRaw)];
      const { value, nextIndex } = this.#evaluateConditional(part, 0, scope);
      const isWhole = nextIndex === part.length;
      return this.#toFragments(isWhole ? value : UNKNOWN, [part[0], part.at(-1)], scope);
    });
    return concatenate(pieces);
  }

  #evaluateArray(tokens: readonly Token[], start: number, scope: Scope): EvaluationResult {
    const end = indexAfterClosingBracket(tokens, start);
    const items: Value[] = [];
    for (let i = start + 1; i < end - 1; ) {
      const isSpread = textOf(tokens[i]) === '...';
      const { value, nextIndex } = this.#evaluateConditional(tokens, isSpread ? i + 1 : i, scope);
      const after = findItemEnd(tokens, i, end - 1);
      // After a spread of unknown length, the indexes of the remaining items are unknown.
      if (this.#isExact && isSpread && value.kind !== 'list') return { value: UNKNOWN, nextIndex: end };
      if (nextIndex !== after) items.push(UNKNOWN);
      else if (!isSpread) items.push(value);
      else
        items.push(
          ...(value.kind === 'list' && value.items.length <= MAX_SPREAD_LENGTH ? value.items : [UNKNOWN]),
        );
      i = after + 1;
    }
    return { value: { kind: 'list', items }, nextIndex: end };
  }

  /** Evaluates what follows a value: a member access, an index, a call, a tagged template or a type assertion. */
  #evaluateSuffix(
    tokens: readonly Token[],
    at: number,
    { value, name }: { readonly value: Value; readonly name: string },
    scope: Scope,
  ): EvaluationResult | undefined {
    const token = tokens[at];
    if (token === undefined) return undefined;
    if (token.kind === 'string')
      return scope.sourceModule.file.source[token.start] === '`' && tokens[at - 1]?.kind === 'word'
        ? {
            value: token.isRaw
              ? this.#evaluateString(token, scope)
              : this.#acceptGuessUnlessExact(markIfTrimmed(this.#evaluateString(token, scope), name)),
            nextIndex: at + 1,
          }
        : undefined;
    switch (token.text) {
      case '!':
        return { value, nextIndex: at + 1 };
      case 'as':
      case 'satisfies':
        return {
          value,
          nextIndex:
            /^(?:const|string)$/.test(textOf(tokens[at + 1]) ?? '') && textOf(tokens[at + 2]) !== '['
              ? at + 2
              : skipType(tokens, at + 1),
        };
      case '.':
      case '?.':
        return this.#evaluateMember(tokens, at + 1, value, scope);
      case '[': {
        const key =
          value.kind === 'members'
            ? toConstantString(this.#evaluateConditional(tokens, at + 1, scope).value)
            : undefined;
        const isKnown = value.kind === 'members' && key !== undefined;
        return {
          value: isKnown ? value.getMember(key) : UNKNOWN,
          nextIndex: indexAfterClosingBracket(tokens, at),
        };
      }
      case '(':
        return {
          value: this.#evaluateCall(tokens, at, { value, name }, scope),
          nextIndex: indexAfterClosingBracket(tokens, at),
        };
      default:
        return undefined;
    }
  }

  #evaluateMember(
    tokens: readonly Token[],
    at: number,
    value: Value,
    scope: Scope,
  ): EvaluationResult | undefined {
    const name = textOf(tokens[at]);
    if (name === undefined) return undefined;
    if (textOf(tokens[at + 1]) === '(') {
      const nextIndex = indexAfterClosingBracket(tokens, at + 1);
      if (value.kind === 'text' && /^replace(?:All)?$/.test(name))
        return { value: this.#evaluateReplace(value.fragments, { tokens, index: at }, scope), nextIndex };
      if (value.kind === 'text' && IGNORED_STRING_METHODS.test(name))
        return {
          value: this.#isExact ? applyStringMethod(value, name) : markIfTrimmed(value, name),
          nextIndex,
        };
      if (value.kind === 'list' && name === 'filter' && textOf(tokens[at + 2]) === 'Boolean')
        return { value: { kind: 'list', items: value.items.filter((item) => !isFalsy(item)) }, nextIndex };
      if (value.kind === 'list' && name === 'join')
        return { value: this.#evaluateJoin(value.items, tokens, at + 1, scope), nextIndex };
      if (value.kind === 'text' && name === 'concat') {
        const others = this.#evaluateArray(tokens, at + 1, scope).value;
        if (others.kind !== 'list') return { value: UNKNOWN, nextIndex };
        return {
          value: this.#evaluateJoin([value, ...others.items], tokens, undefined, scope),
          nextIndex,
        };
      }
      if (value.kind !== 'members') return { value: UNKNOWN, nextIndex: at + 1 };
    }
    if (value.kind === 'text' && IGNORED_STRING_METHODS.test(name))
      return { value: this.#acceptGuessUnlessExact(markIfTrimmed(value, name)), nextIndex: at + 1 };
    if (value.kind === 'members') return { value: value.getMember(name), nextIndex: at + 1 };
    // Resolve a class field, as in `this.name` or `Limiter.name`.
    const { sourceModule } = scope;
    const found = sourceModule.declarations.byName.get(name) ?? [];
    const [only, another] = found;
    const isOwn = value.kind === 'unknown' && only !== undefined && another === undefined;
    const isCertain =
      isOwn &&
      (!this.#isExact ||
        isUnmodifiedField(sourceModule, textOf(tokens[at - 2]) ?? '', only, tokens[at]?.start ?? 0));
    return {
      value: isCertain ? this.#evaluateDeclaration(only, { ...scope, argumentsByName: NO_VALUES }) : UNKNOWN,
      nextIndex: at + 1,
    };
  }

  /**
   * Evaluates a call such as `replace('__TTL__', ttl)`, which fills in a placeholder. A `replace` with any other kind
   * of pattern is assumed to strip only whitespace or comments.
   */
  #evaluateReplace(fragments: readonly Fragment[], { tokens, index }: TokenPosition, scope: Scope): Value {
    const { path, source } = scope.sourceModule.file;
    const end = indexAfterClosingBracket(tokens, index + 1) - 1;
    const comma = findItemEnd(tokens, index + 2, end);
    // Regular expression literals aren't tokens, so read the pattern from the source.
    const [, word, flags] =
      FIXED_STRING_REGEX_PATTERN.exec(source.slice(tokens[index + 1]?.end, tokens[comma]?.start)) ?? [];
    const search =
      word?.replaceAll('\\', '') ??
      toConstantString(this.#evaluateConditional(tokens, index + 2, scope).value) ??
      '';
    const before: Value = { kind: 'text', fragments };
    if (!/\w/.test(search)) return this.#acceptGuessUnlessExact(before);
    const last = findItemEnd(tokens, comma + 1, end);
    const { value, nextIndex } = this.#evaluateConditional(tokens, comma + 1, scope);
    const by = this.#toFragments(
      nextIndex === last ? value : UNKNOWN,
      [tokens[comma + 1], tokens[last - 1]],
      scope,
    );
    const replacesAll =
      flags === 'g' || textOf(tokens[index]) === 'replaceAll' || languageOf(path) !== undefined;
    const result = replacePlaceholder(fragments, { search, replacement: by, replacesAll });
    const [text, replacement] = [toConstantString(before), toConstantString(value)];
    if (!this.#isExact || toConstantString(result) === undefined) return result;
    // Compare our result with JavaScript's own `replace`. They differ if the replacement contains `$&`, or if the
    // placeholder spans two concatenated strings.
    const real =
      replacement === undefined ? text : text?.[replacesAll ? 'replaceAll' : 'replace'](search, replacement);
    return real === toConstantString(result) && !/\\\w/.test(word ?? '') ? result : UNKNOWN;
  }

  #evaluateJoin(
    items: readonly Value[],
    tokens: readonly Token[],
    open: number | undefined,
    scope: Scope,
  ): Value {
    const separator =
      open === undefined ? undefined : this.#evaluateConditional(tokens, open + 1, scope).value;
    if (this.#isExact && separator !== undefined && separator.kind !== 'text') return UNKNOWN;
    const between = separator?.kind === 'text' ? separator.fragments : [];
    const range = [tokens[open ?? 0], tokens[open ?? 0]] as const;
    return concatenate(
      items.flatMap((item, i) => [i === 0 ? [] : between, this.#toFragments(item, range, scope)]),
    );
  }

  #evaluateCall(
    tokens: readonly Token[],
    open: number,
    { value, name }: { readonly value: Value; readonly name: string },
    scope: Scope,
  ): Value {
    // Skip unrelated calls early. Most calls in a file have nothing to do with scripts, and evaluating their arguments
    // would take most of the time.
    if (value.kind !== 'function' && !EVALUATED_FUNCTIONS.some((pattern) => pattern.test(name)))
      return UNKNOWN;
    const args = this.#evaluateArray(tokens, open, scope).value;
    const items = args.kind === 'list' ? args.items : [];
    const [first = UNKNOWN] = items;
    if (value.kind === 'function') {
      const argumentsByName = new Map(
        value.parameters.map((parameter, i) => [parameter, items[i] ?? UNKNOWN] as const),
      );
      const { closureScope, body } = value;
      const { tokens: inner, index } = body;
      return this.#evaluateConditional(inner, index, {
        ...closureScope,
        argumentsByName,
        referenceDepth: scope.referenceDepth + 1,
      }).value;
    }
    if (STRING_BUILDER_CLASS_PATTERN.test(name))
      return this.#acceptGuessUnlessExact(/\D/.test(toConstantString(first) ?? '') ? first : concatenate([]));
    if (name === 'require' || name === 'import')
      return this.#importFile(toConstantString(first), scope.sourceModule);
    // Whether the path starts from `__dirname` or `import.meta`. Other paths are relative to a directory that is only
    // known at run time.
    const isBesideFile = (): boolean =>
      tokens
        .slice(open, indexAfterClosingBracket(tokens, open))
        .some((token) => /^(?:__dirname|meta)$/.test(textOf(token) ?? ''));
    if (FILE_READ_FUNCTIONS.test(name)) {
      const text = this.#readFile(items, scope.sourceModule);
      return name.startsWith('readFile') && isBesideFile() ? text : this.#acceptGuessUnlessExact(text);
    }
    if (PATH_FUNCTIONS.test(name))
      return items.filter(({ kind }) => kind !== 'text').length <= 1 && isBesideFile()
        ? joinConstantPath(items)
        : this.#acceptGuessUnlessExact(joinConstantPath(items));
    if (items.length !== 1 || !PASS_THROUGH_FUNCTIONS.test(name)) return UNKNOWN;
    return name === 'freeze' || name === 'String'
      ? first
      : this.#acceptGuessUnlessExact(markIfTrimmed(first, name));
  }

  /**
   * Returns the contents of the Lua file that a call reads. The file name is the first string argument that ends in
   * `.lua`.
   */
  #readFile(args: readonly Value[], sourceModule: SourceModule): Value {
    const name = args.map(toConstantString).find((text) => text?.endsWith('.lua'));
    return name === undefined
      ? UNKNOWN
      : this.#importFile(name.startsWith('.') ? name : `./${name}`, sourceModule);
  }

  /** Returns the result of importing a file: a module's exports, or the text of a Lua file. */
  #importFile(name: string | undefined, from: SourceModule): Value {
    const file = name === undefined ? undefined : this.#openImport(from, name);
    if (file === undefined) return UNKNOWN;
    if (file instanceof SourceModule)
      return { kind: 'members', getMember: (each) => this.#resolveExport(file, each, 0) };
    return fileContentsAsValue(file);
  }

  #openImport(from: SourceModule, name: string): SourceModule | SourceFile | undefined {
    const file = this.#sourceModules.resolveImport(from.file, name);
    return this.#importMode === 'scripts' && file instanceof SourceModule && !file.mayHaveScript
      ? undefined
      : file;
  }

  #resolveExport(sourceModule: SourceModule, name: string, referenceDepth: number): Value {
    const { exports, starExports } = sourceModule.declarations;
    const scope: Scope = { sourceModule, argumentsByName: NO_VALUES, referenceDepth };
    if (referenceDepth > MAX_REFERENCE_DEPTH) return UNKNOWN;
    const shown = exports.get(name) ?? name;
    if (typeof shown !== 'string') return this.#resolveImport(shown, sourceModule, referenceDepth + 1);
    const own = sourceModule.declarations.resolve(shown, Number.POSITIVE_INFINITY);
    if (own !== undefined)
      return this.#resolveVariable(shown, { declaration: own, at: own.block.end }, scope);
    if (sourceModule.declarations.imports.has(shown)) return this.#resolveName(shown, 0, scope);
    const common = sourceModule.declarations.resolve('exports', Number.POSITIVE_INFINITY);
    const all =
      common === undefined
        ? UNKNOWN
        : this.#resolveVariable('exports', { declaration: common, at: common.block.end }, scope);
    if (all.kind === 'members') return all.getMember(name);
    for (const from of starExports) {
      const value = this.#resolveImport({ from, name }, sourceModule, referenceDepth + 1);
      if (value.kind !== 'unknown') return value;
    }
    return UNKNOWN;
  }

  #resolveImport(
    { from, name }: { readonly from: string; readonly name: string },
    sourceModule: SourceModule,
    depth: number,
  ): Value {
    const file = this.#openImport(sourceModule, from);
    if (file === undefined) return UNKNOWN;
    if (!(file instanceof SourceModule)) return fileContentsAsValue(file);
    if (name === '*') return { kind: 'members', getMember: (each) => this.#resolveExport(file, each, depth) };
    return this.#resolveExport(file, name, depth);
  }

  #resolveName(name: string, at: number, scope: Scope): Value {
    const given = scope.argumentsByName.get(name);
    if (given !== undefined) return given;
    const { sourceModule, referenceDepth } = scope;
    const declaration = sourceModule.declarations.resolve(name, at);
    if (declaration !== undefined) return this.#resolveVariable(name, { declaration, at }, scope);
    const imported = sourceModule.declarations.imports.get(name);
    if (imported === undefined || (this.#isExact && isImportShadowed(sourceModule, name, at))) return UNKNOWN;
    return this.#resolveImport(imported, sourceModule, referenceDepth + 1);
  }

  #resolveVariable(
    name: string,
    { declaration, at }: { readonly declaration: Declaration; readonly at: number },
    scope: Scope,
  ): Value {
    const isCertain = !this.#isExact || isUnmodifiedVariable(scope.sourceModule, name, declaration, at);
    return isCertain ? this.#evaluateDeclaration(declaration, scope) : UNKNOWN;
  }

  /** Evaluates a declared variable, including everything that is appended to it. */
  #evaluateDeclaration(declaration: Declaration, { sourceModule, referenceDepth }: Scope): Value {
    const known = this.#valueByDeclaration.get(declaration);
    if (known !== undefined) return known;
    this.#valueByDeclaration.set(declaration, UNKNOWN); // Guards against a circular definition.
    const scope: Scope = { sourceModule, argumentsByName: NO_VALUES, referenceDepth: referenceDepth + 1 };
    const { tokens, index } = declaration.value;
    const first = this.#evaluateConditional(tokens, index, scope).value;
    const own =
      declaration.member === undefined
        ? first
        : first.kind === 'members'
          ? first.getMember(declaration.member)
          : UNKNOWN;
    const all = declaration.appendedValues.map(({ value, block, addsLineBreak }): readonly Fragment[] => {
      const added = this.#evaluateConditional(value.tokens, value.index, scope);
      const isSure = block === declaration.block;
      const range = [value.tokens[value.index], value.tokens[added.nextIndex - 1]] as const;
      const fragments = this.#toFragments(isSure ? added.value : UNKNOWN, range, scope);
      return addsLineBreak ? withLineBreak(fragments) : fragments;
    });
    const sum = all.length === 0 || own.kind !== 'text' ? own : concatenate([own.fragments, ...all]);
    const value =
      all.length > 0 && own.kind === 'text' && own.isNumber ? this.#acceptGuessUnlessExact(sum) : sum;
    this.#valueByDeclaration.set(declaration, value);
    return value;
  }

  /** Evaluates an object literal. Its properties are evaluated on demand. */
  #evaluateObject({ tokens, index }: TokenPosition, scope: Scope): Value {
    const end = indexAfterClosingBracket(tokens, index);
    const getMember = (name: string): Value => {
      for (let i = index + 1; i < end - 1; i = findItemEnd(tokens, i, end - 1) + 1) {
        const token = tokens[i];
        const key =
          token?.kind === 'string'
            ? scope.sourceModule.file.source.slice(token.start + 1, token.end - 1)
            : token?.text;
        if (key !== name || scope.referenceDepth > MAX_REFERENCE_DEPTH) continue;
        const inner = { ...scope, referenceDepth: scope.referenceDepth + 1 };
        const isShort = textOf(tokens[i + 1]) !== ':';
        if (this.#isExact && (mayBeOverridden(tokens, i, end - 1) || textOf(tokens[i + 1]) === '('))
          return UNKNOWN;
        return isShort && token !== undefined
          ? this.#resolveName(name, token.start, inner)
          : this.#evaluateConditional(tokens, i + 2, inner).value;
      }
      return UNKNOWN;
    };
    return { kind: 'members', getMember };
  }

  /** Evaluates an arrow function: `(a, b) => text`, `a => text` or `a => { return text }`. */
  #evaluateArrowFunction(
    tokens: readonly Token[],
    start: number,
    scope: Scope,
  ): EvaluationResult | undefined {
    const isList = textOf(tokens[start]) === '(';
    if (!isList && textOf(tokens[start + 1]) !== '=>') return undefined;
    const end = isList ? indexAfterClosingBracket(tokens, start) : start + 1;
    const arrow = textOf(tokens[end]) === ':' ? skipType(tokens, end + 1) : end;
    if (textOf(tokens[arrow]) !== '=>') return undefined;
    const parameters = isList ? parametersIn(tokens, start, end) : [textOf(tokens[start]) ?? ''];
    return this.#evaluateFunctionBody(tokens, arrow + 1, parameters, scope);
  }

  #evaluateFunction(tokens: readonly Token[], start: number, scope: Scope): EvaluationResult {
    let open = start + 1;
    while (open < tokens.length && textOf(tokens[open]) !== '(') open++;
    const end = indexAfterClosingBracket(tokens, open);
    const body = textOf(tokens[end]) === ':' ? skipType(tokens, end + 1) : end;
    return this.#evaluateFunctionBody(tokens, body, parametersIn(tokens, open, end), scope);
  }

  /** Evaluates a function body. It is only understood if it is a single expression or starts with `return`. */
  #evaluateFunctionBody(
    tokens: readonly Token[],
    start: number,
    parameters: readonly string[],
    closureScope: Scope,
  ): EvaluationResult {
    if (textOf(tokens[start]) !== '{') {
      const body = { tokens, index: start };
      return { value: { kind: 'function', parameters, body, closureScope }, nextIndex: start };
    }
    const nextIndex = indexAfterClosingBracket(tokens, start);
    const returns = textOf(tokens[start + 1]) === 'return';
    const body = { tokens, index: start + 2 };
    return { value: returns ? { kind: 'function', parameters, body, closureScope } : UNKNOWN, nextIndex };
  }
}

/** Joins the constant segments at the end of a path, such as `lua/take.lua` in `join(__dirname, 'lua', 'take.lua')`. */
function joinConstantPath(parts: readonly Value[]): Value {
  const texts = parts.map((part) => (part.kind === 'text' ? part.fragments : undefined));
  const known = texts.slice(0, texts.findLastIndex(Boolean) + 1);
  const names = known
    .slice(known.lastIndexOf(undefined) + 1)
    .flatMap((fragments) => (fragments ? [fragments] : []));
  return names.length === 0
    ? UNKNOWN
    : concatenate(names.map((name, i) => (i < names.length - 1 ? withSuffix(name, '/') : name)));
}

/**
 * Computes the exact result of calling one of the string methods listed in HARMLESS. Returns UNKNOWN for a method that
 * isn't implemented here.
 */
function applyStringMethod(text: Value, method: string): Value {
  if (/^trim(?:Start|End|Left|Right)?$/.test(method)) return applyTrim(text, method);
  return method === 'toString' || method === 'valueOf' ? text : UNKNOWN;
}

function isFalsy(value: Value): boolean {
  return toConstantString(value) === (value.kind === 'text' && value.isNumber ? '0' : '');
}

/** Whether a spread or a computed key follows the property at this index, and so may override it. */
function mayBeOverridden(tokens: readonly Token[], property: number, end: number): boolean {
  for (let i = property; i < end; i = findItemEnd(tokens, i, end) + 1)
    if (/^(?:\.\.\.|\[)$/.test(textOf(tokens[i]) ?? '')) return true;
  return false;
}

function isTokens(part: unknown): part is readonly Token[] {
  return Array.isArray(part);
}

/** Converts a number token, or the minus sign before a number, to a string fragment whose value is known. */
function tokenAsFragment(
  { text, start }: Exclude<Token, StringToken>,
  { sourceModule }: Scope,
): ConstantFragment {
  return { kind: 'known', value: text.replaceAll('_', ''), file: sourceModule.file, start };
}
