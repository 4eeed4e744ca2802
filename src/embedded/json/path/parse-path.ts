/**
 * Parses paths, with the JSONPath grammar of Redis 8.0. A path that doesn't begin with `$`, `$.` or `$[` is a legacy
 * path such as `.a.b`. It is rewritten to JSONPath, and only the replies to it differ.
 */
import { type ByteString, bytes } from '../../../base/bytes.ts';
import { replaceLineBreaks } from '../../../base/error-reply.ts';
import { ErrorReply } from '../../../base/reply.ts';
import { type Json, makeFloat, makeInteger } from '../value/json.ts';
import { checkUtf8 } from '../value/parse.ts';

export type PathStep =
  | { readonly kind: 'names'; readonly names: readonly ByteString[] }
  | { readonly kind: 'indexes'; readonly indexes: readonly number[] }
  | { readonly kind: 'slice'; readonly start: number; readonly end: number; readonly step: number }
  | { readonly kind: 'filter'; readonly filter: Filter }
  | { readonly kind: 'all' }
  /** `..`, which selects a value and everything in it, for the step that follows. */
  | { readonly kind: 'descend'; readonly listsInnerMatchesFirst: boolean };

export type FilterOperand =
  | { readonly kind: 'constant'; readonly value: Json }
  | { readonly kind: 'current' | 'root'; readonly steps: readonly PathStep[] };

const OPERATORS = ['>=', '>', '<=', '<', '==', '!=', '=~'] as const;
export type Operator = (typeof OPERATORS)[number];

export type Filter =
  | { readonly kind: 'any' | 'every'; readonly filters: readonly Filter[] }
  | { readonly kind: 'exists'; readonly operand: FilterOperand }
  | {
      readonly kind: 'compare';
      readonly left: FilterOperand;
      readonly operator: Operator;
      readonly right: FilterOperand;
    };

class PathSyntaxError extends ErrorReply {}

/** A path argument. It is parsed on first use, because Redis only reports an invalid path if the key exists. */
export class Path {
  /** The path as the client wrote it. */
  readonly originalText: ByteString;
  /** The equivalent JSONPath. */
  readonly jsonPath: ByteString;
  readonly isLegacy: boolean;
  readonly #listsInnerMatchesFirst: boolean;
  #steps: readonly PathStep[] | undefined;

  /** @param listsInnerMatchesFirst whether `..` lists nested matches before outer ones, as Upstash does */
  constructor(given = bytes('.'), listsInnerMatchesFirst = false) {
    this.#listsInnerMatchesFirst = listsInnerMatchesFirst;
    this.originalText = given;
    this.isLegacy = !/^\$($|[.[])/.test(given);
    this.jsonPath = this.isLegacy
      ? bytes(given === '.' ? '$' : `$${given[0] === '.' ? '' : '.'}${given}`)
      : given;
  }

  get isRoot(): boolean {
    return this.jsonPath === '$';
  }

  /** Whether the path is free of syntax errors. @throws ErrorReply if it exceeds one of our own limits */
  get isValid(): boolean {
    try {
      return this.steps !== undefined;
    } catch (error) {
      if (error instanceof PathSyntaxError) return false;
      throw error;
    }
  }

  /** @throws ErrorReply if the path is invalid */
  get steps(): readonly PathStep[] {
    return (this.#steps ??= new PathParser(this.jsonPath, this.#listsInnerMatchesFirst).parsePath());
  }
}

const MAX_PATH_BYTES = 2 ** 20;
const PATH_TOO_LONG = new ErrorReply('ERR the JSON path is longer than 1 MB');
/** The most nested filters and parentheses. */
const MAX_FILTER_NESTING = 64;
const PATH_TOO_NESTED = new ErrorReply(
  `ERR the JSON path has more than ${MAX_FILTER_NESTING} nested filters or parentheses`,
);
/** An error quotes at most this many bytes on each side of the problem. */
const ERROR_CONTEXT_BYTES = 200;

const NAME_PATTERN = /[\w\-`~+#%$^/:]+/y;
const INTEGER_PATTERN = /-?(?:[1-9]\d*|0)/y;
const POSITIVE_INTEGER_PATTERN = /[1-9]\d*/y;
const DECIMAL_PATTERN = /-?(?:[1-9]\d*|0)(?:\.\d+)?/y;
const JSON_LITERALS_BY_TEXT = new Map<string, Json>([
  ['true', true],
  ['false', false],
  ['null', null],
]);
const EXPECTED_IN_BRACKETS =
  "'<string>[,<string>,...]', '<number>[,<number>,...]', ['start:end:steps'], '*', '[?(filter_expression)]'";

class PathParser {
  readonly #text: ByteString;
  readonly #listsInnerMatchesFirst: boolean;
  #offset = 1;
  #nesting = 0;

  constructor(text: ByteString, listsInnerMatchesFirst: boolean) {
    this.#listsInnerMatchesFirst = listsInnerMatchesFirst;
    this.#text = text;
  }

  parsePath(): readonly PathStep[] {
    if (this.#text.length > MAX_PATH_BYTES) throw PATH_TOO_LONG;
    checkUtf8(this.#text);
    const steps = this.#parseSteps();
    if (this.#peek() !== undefined) this.#fail("EOI, '..'");
    return steps;
  }

  /** Parses the steps after `$` or `@`. The first name needs no dot. */
  #parseSteps(): readonly PathStep[] {
    const first = this.#parseMember();
    const steps: PathStep[] = first === undefined ? [] : [first];
    for (let next = this.#peek(); next === '.' || next === '['; next = this.#peek()) {
      if (this.#accept('..'))
        steps.push({ kind: 'descend', listsInnerMatchesFirst: this.#listsInnerMatchesFirst });
      else this.#accept('.');
      steps.push(
        this.#accept('[') ? this.#parseBracket() : (this.#parseMember() ?? this.#fail("<string>, '*'")),
      );
    }
    return steps;
  }

  #parseMember(): PathStep | undefined {
    if (this.#accept('*')) return { kind: 'all' };
    const name = this.#match(NAME_PATTERN);
    return name === undefined ? undefined : { kind: 'names', names: [bytes(name)] };
  }

  #parseBracket(): PathStep {
    let step: PathStep;
    if (this.#accept('*')) step = { kind: 'all' };
    else if (this.#accept('?')) step = { kind: 'filter', filter: this.#parseFilter() };
    else if (this.#isAtQuote())
      step = { kind: 'names', names: this.#parseList(',', () => this.#parseString()) };
    else step = this.#parseIndexesOrSlice();
    return this.#accept(']') ? step : this.#fail("']'");
  }

  #parseIndexesOrSlice(): PathStep {
    const start = this.#match(INTEGER_PATTERN);
    if (this.#accept(':')) {
      const end = Number(this.#match(INTEGER_PATTERN) ?? Number.POSITIVE_INFINITY);
      const step = Number((this.#accept(':') ? this.#match(POSITIVE_INTEGER_PATTERN) : undefined) ?? 1);
      return { kind: 'slice', start: Number(start ?? 0), end, step };
    }
    const indexes = [Number(start ?? this.#fail(EXPECTED_IN_BRACKETS))];
    while (this.#accept(',')) indexes.push(Number(this.#match(INTEGER_PATTERN) ?? this.#fail("'<number>'")));
    return { kind: 'indexes', indexes };
  }

  /** `&&` binds more tightly than `||`. */
  #parseFilter(): Filter {
    if (++this.#nesting > MAX_FILTER_NESTING) throw PATH_TOO_NESTED;
    const filters = this.#parseList(
      '||',
      (): Filter => ({ kind: 'every', filters: this.#parseList('&&', () => this.#parseCondition()) }),
    );
    this.#nesting--;
    return { kind: 'any', filters };
  }

  #parseCondition(): Filter {
    if (this.#accept('(')) {
      const filter = this.#parseFilter();
      return this.#accept(')') ? filter : this.#fail("')', and, or");
    }
    const left = this.#parseOperand();
    const operator = OPERATORS.find((each) => this.#accept(each));
    return operator === undefined
      ? { kind: 'exists', operand: left }
      : { kind: 'compare', left, operator, right: this.#parseOperand() };
  }

  #parseOperand(): FilterOperand {
    if (this.#accept('@')) return { kind: 'current', steps: this.#parseSteps() };
    if (this.#accept('$')) return { kind: 'root', steps: this.#parseSteps() };
    if (this.#isAtQuote()) return { kind: 'constant', value: this.#parseString() };
    for (const [word, value] of JSON_LITERALS_BY_TEXT)
      if (this.#accept(word)) return { kind: 'constant', value };
    const digits =
      this.#match(DECIMAL_PATTERN) ?? this.#fail("'@', '$', '<number>', <string>, true, false, null");
    const isInteger = digits.length <= 20 && !digits.includes('.');
    return { kind: 'constant', value: isInteger ? makeInteger(BigInt(digits)) : makeFloat(Number(digits)) };
  }

  /** Parses a quoted string. A backslash can only escape the quote and itself. */
  #parseString(): ByteString {
    if (!this.#isAtQuote()) this.#fail('<string>');
    const text = this.#text;
    const quote = text[this.#offset++];
    let content = '';
    for (; text[this.#offset] !== quote; this.#offset++) {
      const isEscape = text[this.#offset] === '\\';
      if (isEscape) this.#offset++;
      const letter = text[this.#offset];
      if (letter === undefined || (isEscape && letter !== quote && letter !== '\\'))
        this.#fail(`${quote}, \\`);
      content += letter;
    }
    this.#offset++;
    return bytes(content);
  }

  #parseList<Item>(separator: string, parseItem: () => Item): readonly Item[] {
    const items = [parseItem()];
    while (this.#accept(separator)) items.push(parseItem());
    return items;
  }

  #isAtQuote(): boolean {
    const next = this.#peek();
    return next === '"' || next === "'";
  }

  /** Skips spaces, and returns the next character. */
  #peek(): string | undefined {
    while (this.#text[this.#offset] === ' ') this.#offset++;
    return this.#text[this.#offset];
  }

  #accept(token: string): boolean {
    const isNext = this.#peek() === token[0] && this.#text.startsWith(token, this.#offset);
    if (isNext) this.#offset += token.length;
    return isNext;
  }

  #match(pattern: RegExp): string | undefined {
    this.#peek();
    pattern.lastIndex = this.#offset;
    const found = pattern.exec(this.#text)?.[0];
    this.#offset += found?.length ?? 0;
    return found;
  }

  #fail(expected: string): never {
    const at = Math.min(this.#offset, this.#text.length);
    const before = this.#text.slice(Math.max(0, at - ERROR_CONTEXT_BYTES), at);
    const after = this.#text.slice(at, at + ERROR_CONTEXT_BYTES);
    const marked = after === '' ? `${before} <<<<----` : `${before} ---->>>> ${after}`;
    throw new PathSyntaxError(
      replaceLineBreaks(
        `Error occurred on position ${at}, "${marked}", expected one of the following: ${expected}.`,
      ),
    );
  }
}
