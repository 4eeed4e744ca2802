/**
 * The Lua 5.1 lexer (llex.c), operating on byte strings. As in redis-server, LUA_COMPAT_LSTR is off, so `[[` inside a
 * long string isn't special. `goto`, `//`, `::` and Lua 5.3's bitwise operators aren't recognised.
 */
import { untilNul } from '../../base/error-reply.ts';
import { stringToNumber } from '../value/number.ts';
import { ESCAPES, LUA_53_TOKEN_OFFSET, TOKEN, TOKEN_BY_KEYWORD, tokenText } from './token.ts';

/** Thrown for a syntax error. `nearText` is the token to quote in the message. */
export class LuaSyntaxError {
  readonly message: string;
  readonly line: number;
  constructor(message: string, line: number, near?: string) {
    this.message = near === undefined ? message : `${message} near '${untilNul(near)}'`;
    this.line = line;
  }
}

/**
 * A callback that charges the VM's fuel budget for each block of source before the lexer scans it. It may throw to
 * abort compilation.
 */
export type ChargeFuel = (bytes: number) => void;

/**
 * The number of source bytes to charge fuel for at a time. A long source isn't charged up front, because a syntax error
 * may end compilation early.
 */
const CHARGE_BLOCK_BYTES = 2 ** 16;

const EOZ = -1;
const TAB = 9;
const SPACE = 32;
const AMPERSAND = 38;
const PIPE = 124;
const [LF, CR, QUOTE, APOSTROPHE, MINUS, DOT, OPEN, CLOSE, EQUALS, BACKSLASH] = [
  10, 13, 34, 39, 45, 46, 91, 93, 61, 92,
] as const;

const isDigit = (c: number): boolean => c >= 48 && c <= 57;
const isIdentifierCharacter = (c: number): boolean =>
  (c >= 97 && c <= 122) || (c >= 65 && c <= 90) || (c >= 48 && c <= 57) || c === 95;

/**
 * Patterns for runs of characters. A regular expression skips a run much faster than a loop that V8 hasn't optimised
 * yet.
 */
const WHITESPACE_RUN = /[ \t\v\f]*/y;
const IDENTIFIER_RUN = /\w*/y;
const REST_OF_LINE = /[^\r\n]*/y;
const LONG_STRING_RUN = /[^\]\r\n]*/y;
const DOUBLE_QUOTED_RUN = /[^"\\\r\n]*/y;
const SINGLE_QUOTED_RUN = /[^'\\\r\n]*/y;

export class Lexer {
  line = 1;
  /** The value of the last token: `number` for a number, and `text` for a name or string. */
  number = 0;
  text = '';
  /** Offset where the last token starts. */
  start = 0;
  readonly #source: string;
  readonly #chargeFuel: ChargeFuel;
  #offset = 0;
  /** The offset up to which fuel has already been charged. */
  #chargedUpTo = 0;
  #current: number;
  /** Mirrors the C lexer's token buffer, which some error messages quote. */
  #buffer = '';

  constructor(source: string, pay: ChargeFuel) {
    this.#source = source;
    this.#chargeFuel = pay;
    this.#current = source.length === 0 ? EOZ : source.charCodeAt(0);
  }

  /** Offset where the last token ends. */
  get end(): number {
    return this.#offset;
  }

  /** Reads the next token and returns its type (see token.ts). */
  read(): number {
    if (this.#offset >= this.#chargedUpTo) this.#chargeBlocks();
    this.#buffer = '';
    for (;;) {
      const c = this.#current;
      this.start = this.#offset;
      if (c === LF || c === CR) this.#newLine();
      else if (c === SPACE || (c >= TAB && c < CR)) this.#skip(WHITESPACE_RUN);
      else if (c === MINUS) {
        this.#next();
        if (this.#current !== MINUS) return MINUS;
        this.#skipComment();
      } else if (isIdentifierCharacter(c))
        return isDigit(c) ? this.#readNumeral(this.#offset) : this.#readNameOrKeyword();
      else return this.#readSymbol(c);
    }
  }

  /** Charges fuel for all blocks up to the current position. A long token may span several. */
  #chargeBlocks(): void {
    const { length } = this.#source;
    while (this.#chargedUpTo <= this.#offset && this.#chargedUpTo < length) {
      const bytes = Math.min(CHARGE_BLOCK_BYTES, length - this.#chargedUpTo);
      this.#chargeFuel(bytes);
      this.#chargedUpTo += bytes;
    }
  }

  /** The token's text for the "near" part of an error message. */
  nearText(token: number): string {
    const isQuoted = token === TOKEN.NAME || token === TOKEN.STRING || token === TOKEN.NUMBER;
    return isQuoted ? this.#buffer : tokenText(token);
  }

  #throwSyntaxError(message: string, token: number): never {
    throw new LuaSyntaxError(message, this.line, this.nearText(token));
  }

  #next(): void {
    this.#offset++;
    this.#current = this.#offset < this.#source.length ? this.#source.charCodeAt(this.#offset) : EOZ;
  }

  #skip(run: RegExp): void {
    const source = this.#source;
    run.lastIndex = this.#offset;
    run.test(source);
    const at = run.lastIndex;
    this.#offset = at;
    this.#current = at < source.length ? source.charCodeAt(at) : EOZ;
  }

  #saveRun(run: RegExp): void {
    const start = this.#offset;
    this.#skip(run);
    this.#buffer += this.#source.slice(start, this.#offset);
  }

  #saveNext(): void {
    this.#buffer += String.fromCharCode(this.#current);
    this.#next();
  }

  /** Consumes the current character if it is one of `characters`. */
  #consumeIf(characters: string): boolean {
    if (this.#current === EOZ || !characters.includes(String.fromCharCode(this.#current))) return false;
    this.#next();
    return true;
  }

  #newLine(): void {
    const old = this.#current;
    this.#next();
    if ((this.#current === LF || this.#current === CR) && this.#current !== old) this.#next();
    this.line++;
  }

  #skipComment(): void {
    this.#next();
    if (this.#current === OPEN) {
      const level = this.#skipSeparator();
      this.#buffer = '';
      if (level >= 0) {
        this.#readLongString(level, true);
        this.#buffer = '';
        return;
      }
    }
    this.#skip(REST_OF_LINE);
  }

  #readSymbol(c: number): number {
    switch (c) {
      case EOZ:
        this.#chargeBlocks();
        return TOKEN.EOS;
      case OPEN:
        return this.#readOpenBracket();
      case EQUALS:
        return this.#readOptionalEquals(EQUALS, TOKEN.EQ);
      case 60:
        return this.#readOptionalEquals(60, TOKEN.LE);
      case 62:
        return this.#readOptionalEquals(62, TOKEN.GE);
      case 126:
        return this.#readOptionalEquals(LUA_53_TOKEN_OFFSET + 126, TOKEN.NE);
      case QUOTE:
      case APOSTROPHE:
        return this.#readString(c);
      case DOT:
        return this.#readDots();
      case AMPERSAND:
      case PIPE:
        this.#next();
        return LUA_53_TOKEN_OFFSET + c;
      default:
        this.#next();
        return c;
    }
  }

  /** Returns the token `double` if a `=` follows, otherwise `single`. */
  #readOptionalEquals(single: number, double: number): number {
    this.#next();
    if (this.#current !== EQUALS) return single;
    this.#next();
    return double;
  }

  #readDots(): number {
    const start = this.#offset;
    this.#saveNext();
    if (this.#current === DOT || this.#current === 0) {
      this.#saveNext();
      if (this.#current !== DOT && this.#current !== 0) return TOKEN.CONCAT;
      this.#saveNext();
      return TOKEN.DOTS;
    }
    return isDigit(this.#current) ? this.#readNumeral(start) : DOT;
  }

  #readNameOrKeyword(): number {
    const start = this.#offset;
    this.#skip(IDENTIFIER_RUN);
    const word = this.#source.slice(start, this.#offset);
    this.#buffer = word;
    this.text = word;
    return TOKEN_BY_KEYWORD.get(word) ?? TOKEN.NAME;
  }

  /** Reads the rest of a number that starts at offset `start`. */
  #readNumeral(start: number): number {
    while (isDigit(this.#current) || this.#current === DOT) this.#next();
    // llex.c uses strchr, which also matches the terminating NUL. So a NUL byte is accepted as an exponent marker and
    // as a sign.
    if (this.#consumeIf('eE\0')) this.#consumeIf('+-\0');
    this.#skip(IDENTIFIER_RUN);
    this.#buffer = this.#source.slice(start, this.#offset);
    const number = stringToNumber(untilNul(this.#buffer));
    if (number === undefined) return this.#throwSyntaxError('malformed number', TOKEN.NUMBER);
    this.number = number;
    return TOKEN.NUMBER;
  }

  #readOpenBracket(): number {
    const level = this.#skipSeparator();
    if (level >= 0) {
      this.#readLongString(level, false);
      this.text = this.#buffer.slice(2 + level, this.#buffer.length - 2 - level);
      return TOKEN.STRING;
    }
    return level === -1 ? OPEN : this.#throwSyntaxError('invalid long string delimiter', TOKEN.STRING);
  }

  /**
   * Reads `[==[` or `]==]` up to the second bracket (skip_sep in llex.c). Returns the number of `=`, or a negative
   * number if the second bracket is missing.
   */
  #skipSeparator(): number {
    const bracket = this.#current;
    let count = 0;
    this.#saveNext();
    while (this.#current === EQUALS) {
      this.#saveNext();
      count++;
    }
    return this.#current === bracket ? count : -count - 1;
  }

  #readLongString(level: number, isComment: boolean): void {
    this.#saveNext();
    if (this.#current === LF || this.#current === CR) this.#newLine();
    for (;;) {
      switch (this.#current) {
        case EOZ:
          this.#throwSyntaxError(isComment ? 'unfinished long comment' : 'unfinished long string', TOKEN.EOS);
          break;
        case CLOSE:
          if (this.#skipSeparator() !== level) break;
          this.#saveNext();
          return;
        case LF:
        case CR:
          this.#buffer = isComment ? '' : `${this.#buffer}\n`;
          this.#newLine();
          break;
        default:
          if (isComment) this.#skip(LONG_STRING_RUN);
          else this.#saveRun(LONG_STRING_RUN);
      }
    }
  }

  #readString(delimiter: number): number {
    this.#saveNext();
    while (this.#current !== delimiter) {
      switch (this.#current) {
        case EOZ:
          return this.#throwSyntaxError('unfinished string', TOKEN.EOS);
        case LF:
        case CR:
          return this.#throwSyntaxError('unfinished string', TOKEN.STRING);
        case BACKSLASH:
          this.#next();
          this.#readEscape();
          break;
        default:
          this.#saveRun(delimiter === QUOTE ? DOUBLE_QUOTED_RUN : SINGLE_QUOTED_RUN);
      }
    }
    this.#saveNext();
    this.text = this.#buffer.slice(1, -1);
    return TOKEN.STRING;
  }

  #readEscape(): void {
    const c = this.#current;
    const simple = ESCAPES.get(c);
    if (simple !== undefined) {
      this.#buffer += simple;
      this.#next();
    } else if (c === LF || c === CR) {
      this.#buffer += '\n';
      this.#newLine();
    } else if (isDigit(c)) this.#readDecimalEscape();
    else if (c !== EOZ) this.#saveNext();
  }

  #readDecimalEscape(): void {
    let code = 0;
    for (let i = 0; i < 3 && isDigit(this.#current); i++) {
      code = 10 * code + this.#current - 48;
      this.#next();
    }
    if (code > 255) this.#throwSyntaxError('escape sequence too large', TOKEN.STRING);
    this.#buffer += String.fromCharCode(code);
  }
}
