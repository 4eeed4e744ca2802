/**
 * Evaluates the constant expressions in a source file: literals, templates, arithmetic, `join`, and functions that return
 * a template. A value is exact, unknown, or passes through `doubt`.
 */

import { type TokenPosition, textOf } from '../source/declaration.ts';
import type { FilePlace } from '../source/file-position.ts';
import type { Fragment } from '../source/fragment.ts';
import type { SourceModule, SourceModules } from '../source/source-file.ts';
import { decodeStringLiteral } from '../source/string-literal.ts';
import type { StringToken, Token } from '../source/token.ts';
import {
  endsExpression,
  findItemEnd,
  findTernary,
  indexAfterClosingBracket,
  skipType,
} from '../source/token-range.ts';
import { applyOperator, evaluateNumber, isString, mayBeNumber, OPERATORS } from './arithmetic.ts';
import { evaluateCall } from './function-call.ts';
import { evaluateArrowFunction, evaluateFunction } from './function-literal.ts';
import { evaluateMethodCall, IGNORED_STRING_METHODS } from './method-call.ts';
import { NameResolver } from './name-resolver.ts';
import { evaluateObject } from './object-literal.ts';
import {
  concatenate,
  type EvaluationResult,
  type Evaluator,
  type ImportMode,
  MAX_REFERENCE_DEPTH,
  markAsGuess,
  markIfTrimmed,
  pickAlternative,
  type Scope,
  toConstantString,
  toFragments,
  UNKNOWN,
  type Value,
} from './value.ts';

/** Tells Lua code from a value, such as a key prefix or a number, that is inserted into it. */
const CODE_PATTERN = /[(\n]|\breturn\b/;
/** Limits on an expression's nesting depth and total number of terms. An expression that exceeds either is unknown. */
const MAX_NESTING = 200;
const MAX_TERMS = 20_000;
/**
 * The longest array that is spread into another. Without a limit, arrays that each spread the previous one twice would
 * grow exponentially.
 */
const MAX_SPREAD_LENGTH = 1000;

export class ConstantEvaluator implements Evaluator {
  readonly isExact: boolean;
  readonly names: NameResolver;
  /** In `exact` mode, the places where other code receives an object whose declared value was used. */
  readonly escapePlaces: FilePlace[] = [];
  /** The current nesting depth of terms, and the total number evaluated for this expression. */
  #nestingDepth = 0;
  #evaluatedTermCount = 0;

  constructor(sourceModules: SourceModules, importMode: ImportMode) {
    this.names = new NameResolver(this, sourceModules, importMode);
    this.isExact = importMode === 'exact';
  }

  /** Evaluates the expression that starts at a token. Except in `exact` mode, it stops before a `?` or a comparison. */
  evaluateAt(sourceModule: SourceModule, position: TokenPosition): EvaluationResult {
    this.#evaluatedTermCount = 0;
    const scope = this.names.createScope(sourceModule);
    return this.isExact
      ? this.evaluateExpression(position.tokens, position.index, scope)
      : this.#evaluateOperators(position.tokens, position.index, scope);
  }

  /**
   * Takes every value that may differ at run time. In `exact` mode it becomes unknown, so its script isn't shipped.
   * Otherwise the linter still reads it, and matching treats it as a wildcard.
   * @param escapePlace given if no write was seen, and other code merely receives the value there. Such code rarely
   * changes it, so tools that accept a guess use the declared value.
   */
  doubt(value: Value, escapePlace?: FilePlace): Value {
    if (this.isExact && escapePlace !== undefined) {
      this.escapePlaces.push(escapePlace);
      return value;
    }
    if (this.isExact) return UNKNOWN;
    if (value.kind === 'members') return { ...value, getMember: (name) => this.doubt(value.getMember(name)) };
    if (value.kind === 'unknown') return value;
    if (value.kind !== 'text' || value.fragments.length === 0) return { ...value, isDoubtful: true };
    // Code stays as it is, because a script that is all wildcard would match nothing.
    if (value.fragments.some((each) => each.kind === 'known' && CODE_PATTERN.test(each.value))) return value;
    return { ...value, fragments: value.fragments.map(markAsGuess) };
  }

  /**
   * Returns a variable's value including everything appended with `+=` or `append`. Returns undefined if nothing is
   * appended.
   */
  evaluateWithAppends(sourceModule: SourceModule, name: string, offset: number): Value | undefined {
    const declaration = sourceModule.declarations.resolve(name, offset);
    if (declaration === undefined || declaration.appendedValues.length === 0) return undefined;
    return this.names.resolveVariable(
      name,
      { declaration, at: declaration.block.end },
      this.names.createScope(sourceModule),
    );
  }

  /** Evaluates concatenation and arithmetic, by precedence climbing. */
  #evaluateOperators(
    tokens: readonly Token[],
    start: number,
    scope: Scope,
    minPrecedence = 0,
  ): EvaluationResult {
    let { value, nextIndex } = this.#evaluateTerm(tokens, start, scope);
    while (nextIndex > start && value.kind !== 'function') {
      const symbol = textOf(tokens[nextIndex]);
      const operator = OPERATORS.get(symbol);
      // In Python and Ruby, `%` formats a string, which is still worth checking.
      if (
        operator === undefined ||
        operator.precedence < minPrecedence ||
        (symbol !== '+' && isString(value))
      )
        break;
      this.#nestingDepth++;
      const right = this.#evaluateOperators(
        tokens,
        nextIndex + 1,
        scope,
        operator.precedence + (operator.isRightAssociative ? 0 : 1),
      );
      this.#nestingDepth--;
      if (right.nextIndex === nextIndex + 1) break;
      const operands = [value, right.value] as const;
      if (symbol === '+' && operands.some(isString)) {
        const joined = concatenate([
          toFragments(value, [tokens[start], tokens[nextIndex - 1]], scope),
          toFragments(right.value, [tokens[nextIndex + 1], tokens[right.nextIndex - 1]], scope),
        ]);
        value = operands.every(mayBeNumber) ? this.doubt(joined) : joined;
      } else value = applyOperator(operator, operands, tokens[start]!.start, scope);
      nextIndex = right.nextIndex;
    }
    return { value, nextIndex };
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
    const arrow = evaluateArrowFunction(tokens, start, scope);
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
      value = 'isDoubtful' in value ? this.doubt(after.value) : after.value;
      nextIndex = after.nextIndex;
    }
  }

  #evaluatePrimary(tokens: readonly Token[], start: number, scope: Scope): EvaluationResult {
    const token = tokens[start];
    const nextIndex = start + 1;
    if (token === undefined) return { value: UNKNOWN, nextIndex: start };
    if (token.kind === 'string') return { value: this.#evaluateString(token, scope), nextIndex };
    if (token.kind === 'number') return { value: evaluateNumber(token.text, token.start, scope), nextIndex };
    const number = token.text === '-' ? tokens[nextIndex] : undefined;
    if (number?.kind === 'number')
      return {
        value: evaluateNumber(`-${number.text}`, token.start, scope),
        nextIndex: nextIndex + 1,
      };
    if (token.text === '(') {
      const inner = this.evaluateExpression(tokens, nextIndex, scope);
      return textOf(tokens[inner.nextIndex]) === ')'
        ? { value: inner.value, nextIndex: inner.nextIndex + 1 }
        : { value: UNKNOWN, nextIndex: indexAfterClosingBracket(tokens, start) };
    }
    if (token.text === '[') return this.evaluateArray(tokens, start, scope);
    if (token.text === '{')
      return {
        value: evaluateObject({ tokens, index: start }, scope),
        nextIndex: indexAfterClosingBracket(tokens, start),
      };
    if (token.text === 'function') return evaluateFunction(tokens, start, scope);
    if (/^(?:await|async|new)$/.test(token.text)) return this.#evaluateTerm(tokens, nextIndex, scope);
    if (token.kind === 'word')
      return { value: this.names.resolveName(token.text, token.start, scope), nextIndex };
    return { value: UNKNOWN, nextIndex: start };
  }

  /** Evaluates `a ? b : c`, `&&`, `||` and `??`, by taking the first alternative that is a non-blank string. */
  evaluateExpression(tokens: readonly Token[], start: number, scope: Scope): EvaluationResult {
    const first = this.#evaluateOperators(tokens, start, scope);
    if (
      first.value.kind === 'function' ||
      endsExpression(tokens, first.nextIndex, scope.sourceModule.file.source)
    )
      return first;
    if (/^(?:&&|\|\||\?\?)$/.test(textOf(tokens[first.nextIndex]) ?? '')) {
      const second = this.evaluateExpression(tokens, first.nextIndex + 1, scope);
      return { value: this.doubt(pickAlternative(first.value, second.value)), nextIndex: second.nextIndex };
    }
    const question = findTernary(tokens, first.nextIndex);
    // The expression goes on with an operator that isn't understood, or is one branch of a ternary.
    if (question === undefined) return { ...first, value: this.doubt(first.value) };
    const yes = this.evaluateExpression(tokens, question + 1, scope);
    if (textOf(tokens[yes.nextIndex]) !== ':') return { value: UNKNOWN, nextIndex: yes.nextIndex };
    const no = this.evaluateExpression(tokens, yes.nextIndex + 1, scope);
    return { value: this.doubt(pickAlternative(yes.value, no.value)), nextIndex: no.nextIndex };
  }

  #evaluateString({ parts, isRaw }: StringToken, scope: Scope): Value {
    const { sourceModule } = scope;
    const pieces = parts.map((part): readonly Fragment[] => {
      if (!isTokens(part)) return [decodeStringLiteral(sourceModule.file, part, isRaw)];
      const { value, nextIndex } = this.evaluateExpression(part, 0, scope);
      const isWhole = nextIndex === part.length;
      return toFragments(isWhole ? value : UNKNOWN, [part[0], part.at(-1)], scope);
    });
    return concatenate(pieces);
  }

  evaluateArray(tokens: readonly Token[], start: number, scope: Scope): EvaluationResult {
    const end = indexAfterClosingBracket(tokens, start);
    const items: Value[] = [];
    let isCertain = true;
    for (let i = start + 1; i < end - 1;) {
      const isSpread = textOf(tokens[i]) === '...';
      const { value, nextIndex } = this.evaluateExpression(tokens, isSpread ? i + 1 : i, scope);
      const after = findItemEnd(tokens, i, end - 1);
      // After a spread of unknown length, the indexes of the remaining items are unknown.
      if (isSpread && (value.kind !== 'list' || value.isDoubtful)) isCertain = false;
      if (nextIndex !== after) items.push(UNKNOWN);
      else if (!isSpread) items.push(value);
      else
        items.push(
          ...(value.kind === 'list' && value.items.length <= MAX_SPREAD_LENGTH ? value.items : [UNKNOWN]),
        );
      i = after + 1;
    }
    const list: Value = { kind: 'list', items };
    return { value: isCertain ? list : this.doubt(list), nextIndex: end };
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
              : this.doubt(markIfTrimmed(this.#evaluateString(token, scope), name)),
            nextIndex: at + 1,
          }
        : undefined;
    switch (token.text) {
      case '!':
        return { value, nextIndex: at + 1 };
      case 'as':
      case 'satisfies':
        return {
          value:
            textOf(tokens[at + 1]) === 'const' && (value.kind === 'members' || value.kind === 'list')
              ? { ...value, immutability: 'deep' }
              : value,
          nextIndex:
            /^(?:const|string)$/.test(textOf(tokens[at + 1]) ?? '') && textOf(tokens[at + 2]) !== '['
              ? at + 2
              : skipType(tokens, at + 1),
        };
      case '.':
      case '?.':
        return this.#evaluateMember(tokens, at + 1, value, scope);
      case '[':
        return {
          value: this.#evaluateIndex(value, { tokens, index: at + 1 }, scope),
          nextIndex: indexAfterClosingBracket(tokens, at),
        };
      case '(':
        return {
          value: evaluateCall(tokens, at, { value, name }, scope),
          nextIndex: indexAfterClosingBracket(tokens, at),
        };
      default:
        return undefined;
    }
  }

  #evaluateIndex(object: Value, { tokens, index }: TokenPosition, scope: Scope): Value {
    if (object.kind !== 'members') return UNKNOWN;
    const key = this.evaluateExpression(tokens, index, scope).value;
    const name = toConstantString(key);
    if (name === undefined || key.kind !== 'text') return UNKNOWN;
    const member = object.getMember(name);
    return key.fragments.some((each) => each.kind === 'known' && each.isGuess) ? this.doubt(member) : member;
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
      if (value.kind !== 'members')
        return (
          evaluateMethodCall(value, { tokens, index: at }, scope) ?? { value: UNKNOWN, nextIndex: at + 1 }
        );
    }
    if (value.kind === 'text' && IGNORED_STRING_METHODS.test(name))
      return { value: this.doubt(markIfTrimmed(value, name)), nextIndex: at + 1 };
    if (value.kind === 'members') return { value: value.getMember(name), nextIndex: at + 1 };
    return {
      value: value.kind === 'unknown' ? this.names.resolveField({ tokens, index: at }, scope) : UNKNOWN,
      nextIndex: at + 1,
    };
  }
}

function isTokens(part: unknown): part is readonly Token[] {
  return Array.isArray(part);
}
