/**
 * The tokenizer for filter expressions. As in Redis 8, it takes the longest operator that matches, even without a space
 * after it, so `1 or not.x` has four tokens.
 */
import { type ByteString, bytes } from '../../../base/bytes.ts';
import { ErrorReply } from '../../../base/reply.ts';
import { type Constant, findClosingQuote } from './value.ts';

export type Token =
  | { readonly kind: 'value'; readonly value: Constant }
  | { readonly kind: 'selector'; readonly field: string }
  | { readonly kind: 'operator'; readonly name: Operator }
  | { readonly kind: 'open' }
  | { readonly kind: 'close' };

/** Operators by precedence, lowest first. `**` is right-associative, and all others are left-associative. */
const PRECEDENCE_LEVELS = [
  ['or', '||'],
  ['and', '&&'],
  ['==', '!=', '<', '<=', '>', '>=', 'in'],
  ['+', '-'],
  ['*', '/', '%'],
  ['**'],
  ['not', '!'],
] as const;

export type Operator = (typeof PRECEDENCE_LEVELS)[number][number];

export const PRECEDENCE: ReadonlyMap<Operator, number> = new Map(
  PRECEDENCE_LEVELS.flatMap((names, level) => names.map((name) => [name, level])),
);

/** Operators and parentheses, the longest first. */
const SYMBOLS_LONGEST_FIRST: readonly (Operator | '(' | ')')[] = [
  ...PRECEDENCE.keys(),
  '(' as const,
  ')' as const,
].sort((a, b) => b.length - a.length);

const SPACE_PATTERN = /[ \t-\r]*/y;
const OPERATOR_CHARACTERS_PATTERN = /[A-Za-z+\-*%/!()<>=|&]+/y;
const SELECTOR_PATTERN = /\.([\w-]+|$)/y;
const NUMBER_PATTERN = /-?[\d.eE]*/y;

export class FilterTokenizer {
  readonly #source: ByteString;
  /** The expression up to its first NUL byte, where Redis's C code stops reading. */
  readonly #sourceBeforeNul: string;
  #offset = 0;
  /**
   * Whether the previous token was a value. If so, a minus sign means subtraction; otherwise it starts a negative
   * number.
   */
  #isAfterValue = false;

  constructor(expression: ByteString) {
    this.#source = expression;
    this.#sourceBeforeNul = expression.split('\0', 1)[0]!;
  }

  /** Returns the next token, or undefined at the end. @throws ErrorReply on a syntax error */
  next(): Token | undefined {
    this.#consume(SPACE_PATTERN);
    if (this.#offset === this.#sourceBeforeNul.length) return undefined;
    const token = this.#readValue() ?? this.#readSymbol();
    this.#isAfterValue = token.kind !== 'operator' && token.kind !== 'open';
    return token;
  }

  /**
   * Builds a syntax error that quotes the expression from offset `at`. For an error at the end, it quotes the whole
   * expression.
   */
  syntaxError(at = this.#source.length): ErrorReply {
    const shown = at === this.#source.length ? this.#source : this.#sourceBeforeNul.slice(at);
    return new ErrorReply(`ERR syntax error in FILTER expression near: ${shown}`);
  }

  #readValue(): Token | undefined {
    const character = this.#sourceBeforeNul[this.#offset]!;
    if (character === '.') {
      const selector = this.#match(SELECTOR_PATTERN);
      if (selector === undefined) throw this.syntaxError(this.#offset);
      return { kind: 'selector', field: selector[1]! };
    }
    if (character === '[') return { kind: 'value', value: this.#readTuple() };
    if (
      character === '-' &&
      (this.#isAfterValue || !/\d/.test(this.#sourceBeforeNul[this.#offset + 1] ?? ''))
    )
      return undefined;
    const value = this.#readScalar();
    return value === undefined ? undefined : { kind: 'value', value };
  }

  /** Reads a number or a string literal. */
  #readScalar(): ByteString | number | undefined {
    const character = this.#sourceBeforeNul[this.#offset] ?? '';
    if (/[\d-]/.test(character)) {
      const value = Number(this.#consume(NUMBER_PATTERN) || Number.NaN);
      if (Number.isNaN(value)) throw this.syntaxError(this.#offset);
      return value;
    }
    if (character !== '"' && character !== "'") return undefined;
    const end = findClosingQuote(this.#sourceBeforeNul, this.#offset);
    if (end < 0) throw this.syntaxError(this.#sourceBeforeNul.length);
    const text = this.#sourceBeforeNul.slice(this.#offset + 1, end);
    this.#offset = end + 1;
    return bytes(text);
  }

  /** Reads a tuple such as `[1, "a"]`. A trailing comma is allowed. */
  #readTuple(): Constant {
    const elements: (ByteString | number)[] = [];
    this.#offset++;
    for (;;) {
      this.#consume(SPACE_PATTERN);
      if (this.#sourceBeforeNul[this.#offset] === ']') break;
      const element = this.#readScalar();
      if (element === undefined) throw this.syntaxError(this.#offset);
      elements.push(element);
      this.#consume(SPACE_PATTERN);
      if (this.#sourceBeforeNul[this.#offset] === ']') break;
      if (this.#sourceBeforeNul[this.#offset] !== ',') throw this.syntaxError(this.#offset);
      this.#offset++;
    }
    this.#offset++;
    return elements;
  }

  #readSymbol(): Token {
    const sign = SYMBOLS_LONGEST_FIRST.find((each) => this.#sourceBeforeNul.startsWith(each, this.#offset));
    if (sign === undefined) {
      this.#consume(OPERATOR_CHARACTERS_PATTERN);
      throw this.syntaxError(this.#offset);
    }
    this.#offset += sign.length;
    if (sign === '(') return { kind: 'open' };
    return sign === ')' ? { kind: 'close' } : { kind: 'operator', name: sign };
  }

  #consume(pattern: RegExp): string {
    return this.#match(pattern)?.[0] ?? '';
  }

  #match(pattern: RegExp): RegExpExecArray | undefined {
    pattern.lastIndex = this.#offset;
    const match = pattern.exec(this.#sourceBeforeNul);
    if (match === null) return undefined;
    this.#offset += match[0].length;
    return match;
  }
}
