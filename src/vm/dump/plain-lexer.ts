/**
 * PlainLexer: reads the same tokens as the lexer (code/lexer.ts) in a tenth of the time that a young process needs for
 * it, because one regular expression finds them all. Only what scripts usually have is read here; for anything else,
 * errors included, it throws NotPlain.
 */
import { ESCAPES, SYMBOL, TOKEN } from '../code/token.ts';
import { stringToNumber } from '../value/number.ts';

/** Thrown for a text that is not read here. */
export class NotPlain {}

/**
 * Line breaks are tokens, too, because they are counted. A string that is not closed goes to the end of the text, so
 * that it is not searched again and again.
 */
const TOKENS =
  /[A-Za-z_]\w*|"[^"\\\r\n]*(?:\\[^\r\n][^"\\\r\n]*)*"|'[^'\\\r\n]*(?:\\[^\r\n][^'\\\r\n]*)*'|["'].*|--\[\[.*?\]\]|--(?!\[=*\[)[^\r\n]*|\[\[.*?\]\]|\.\.\.?|\.?\d[\d.]*(?:[eE][+-]?)?\w*|[=~<>]=|[^ \t\r\v\f]/gs;

/** The kinds of tokens that always have the same text. */
const KINDS: ReadonlyMap<string, number> = new Map([
  ...Object.values(SYMBOL).map((code): [string, number] => [String.fromCharCode(code), code]),
  ...'and break do else elseif end false for function if in local nil not or repeat return then true until while'
    .split(' ')
    .map((word): [string, number] => [word, TOKEN[word.toUpperCase() as keyof typeof TOKEN]]),
  ['..', TOKEN.CONCAT],
  ['...', TOKEN.DOTS],
  ['==', TOKEN.EQ],
  ['>=', TOKEN.GE],
  ['<=', TOKEN.LE],
  ['~=', TOKEN.NE],
]);

const [QUOTE, APOSTROPHE, MINUS, DOT, BRACKET, UNDERSCORE] = [34, 39, 45, 46, 91, 95] as const;

/** Whether a text has a line break that is neither LF nor CRLF, or a long string or comment that is not closed. */
function isUnusual(source: string): boolean {
  const open = source.lastIndexOf('[[');
  return (open >= 0 && !source.includes(']]', open)) || (source.includes('\r') && /\r(?!\n)/.test(source));
}

const isLetter = (c: number): boolean => (c >= 97 && c <= 122) || (c >= 65 && c <= 90) || c === UNDERSCORE;
const isDigit = (c: number): boolean => c >= 48 && c <= 57;

export class PlainLexer {
  line = 1;
  /** The value of the last token, if it is a number, a name or a string. */
  number = 0;
  text = '';
  readonly #tokens: readonly string[];
  #next = 0;

  constructor(source: string) {
    if (isUnusual(source)) throw new NotPlain();
    this.#tokens = source.match(TOKENS) ?? [];
  }

  /** Reads the next token and returns its number. */
  read(): number {
    while (this.#next < this.#tokens.length) {
      const token = this.#tokens[this.#next++] as string;
      if (token === '\n') {
        this.line++;
        continue;
      }
      const kind = KINDS.get(token);
      if (kind !== undefined) return kind;
      const first = token.charCodeAt(0);
      if (first !== MINUS) return this.#value(token, first);
      this.#countLines(token);
    }
    return TOKEN.EOS;
  }

  #countLines(comment: string): void {
    for (let at = comment.indexOf('\n'); at >= 0; at = comment.indexOf('\n', at + 1)) this.line++;
  }

  #value(token: string, first: number): number {
    if (isLetter(first)) {
      this.text = token;
      return TOKEN.NAME;
    }
    if (first === QUOTE || first === APOSTROPHE || first === BRACKET) return this.#string(token, first);
    const number = first === DOT || isDigit(first) ? stringToNumber(token) : undefined;
    if (number === undefined) throw new NotPlain();
    this.number = number;
    return number === 0 ? TOKEN.ZERO : TOKEN.NUMBER;
  }

  #string(token: string, first: number): number {
    if (first === BRACKET) return this.#longString(token);
    if (token.includes('\n') || token.length < 2 || token.charCodeAt(token.length - 1) !== first)
      throw new NotPlain();
    const text = token.slice(1, -1);
    this.text = text.includes('\\') ? text.replace(ESCAPE, unescaped) : text;
    return TOKEN.STRING;
  }

  /** A line break at its beginning is left out. */
  #longString(token: string): number {
    this.#countLines(token);
    this.text = token.slice(2, -2).replaceAll('\r\n', '\n').replace(/^\n/, '');
    return TOKEN.STRING;
  }
}

/** A backslash at the end means that the quote after it did not close the string. */
const ESCAPE = /\\(?:(\d{1,3})|(.)|$)/gs;

/** The character that an escape stands for. */
function unescaped(_escape: string, decimal: string | undefined, letter: string | undefined): string {
  if (letter !== undefined) return ESCAPES.get(letter.charCodeAt(0)) ?? letter;
  const code = Number(decimal);
  if (!(code <= 255)) throw new NotPlain();
  return String.fromCharCode(code);
}
