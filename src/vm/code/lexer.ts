/**
 * The Lua 5.1 lexer (llex.c), operating on byte strings. As in redis-server, LUA_COMPAT_LSTR is off, so `[[` inside a
 * long string isn't special. `goto`, `//`, `::` and Lua 5.3's bitwise operators aren't recognised.
 */
import { untilNul } from '../../base/error-reply.ts';
import { stringToNumber } from '../value/number.ts';
import { ESCAPED_CHAR_BY_CODE, LUA_53_TOKEN_OFFSET, TOKEN, TOKEN_BY_KEYWORD, tokenText } from './token.ts';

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
  tokenStart = 0;
  readonly #source: string;
  readonly #chargeFuel: ChargeFuel;
  #offset = 0;
  /** The offset up to which fuel has already been charged. */
  #fuelChargedOffset = 0;
  #currentChar: number;
  /** Mirrors the C lexer's token buffer, which some error messages quote. */
  #tokenBuffer = '';

  constructor(source: string, chargeFuel: ChargeFuel) {
    this.#source = source;
    this.#chargeFuel = chargeFuel;
    this.#currentChar = source.length === 0 ? EOZ : source.charCodeAt(0);
  }

  /** Offset where the last token ends. */
  get tokenEndOffset(): number {
    return this.#offset;
  }

  /** Reads the next token and returns its type (see token.ts). */
  read(): number {
    if (this.#offset >= this.#fuelChargedOffset) this.#chargeFuelForScannedBlocks();
    this.#tokenBuffer = '';
    for (;;) {
      const c = this.#currentChar;
      this.tokenStart = this.#offset;
      if (c === LF || c === CR) this.#newLine();
      else if (c === SPACE || (c >= TAB && c < CR)) this.#skipMatching(WHITESPACE_RUN);
      else if (c === MINUS) {
        this.#next();
        if (this.#currentChar !== MINUS) return MINUS;
        this.#skipComment();
      } else if (isIdentifierCharacter(c))
        return isDigit(c) ? this.#readNumeral(this.#offset) : this.#readNameOrKeyword();
      else return this.#readSymbol(c);
    }
  }

  /** Charges fuel for all blocks up to the current position. A long token may span several. */
  #chargeFuelForScannedBlocks(): void {
    const { length } = this.#source;
    while (this.#fuelChargedOffset <= this.#offset && this.#fuelChargedOffset < length) {
      const bytes = Math.min(CHARGE_BLOCK_BYTES, length - this.#fuelChargedOffset);
      this.#chargeFuel(bytes);
      this.#fuelChargedOffset += bytes;
    }
  }

  /** The token's text for the "near" part of an error message. */
  nearText(token: number): string {
    const isQuoted = token === TOKEN.NAME || token === TOKEN.STRING || token === TOKEN.NUMBER;
    return isQuoted ? this.#tokenBuffer : tokenText(token);
  }

  #throwSyntaxError(message: string, token: number): never {
    throw new LuaSyntaxError(message, this.line, this.nearText(token));
  }

  #next(): void {
    this.#offset++;
    this.#currentChar = this.#offset < this.#source.length ? this.#source.charCodeAt(this.#offset) : EOZ;
  }

  #skipMatching(run: RegExp): void {
    const source = this.#source;
    run.lastIndex = this.#offset;
    run.test(source);
    const at = run.lastIndex;
    this.#offset = at;
    this.#currentChar = at < source.length ? source.charCodeAt(at) : EOZ;
  }

  #saveMatching(run: RegExp): void {
    const start = this.#offset;
    this.#skipMatching(run);
    this.#tokenBuffer += this.#source.slice(start, this.#offset);
  }

  #saveNext(): void {
    this.#tokenBuffer += String.fromCharCode(this.#currentChar);
    this.#next();
  }

  /** Consumes the current character if it is one of `characters`. */
  #consumeIf(characters: string): boolean {
    if (this.#currentChar === EOZ || !characters.includes(String.fromCharCode(this.#currentChar)))
      return false;
    this.#next();
    return true;
  }

  #newLine(): void {
    const old = this.#currentChar;
    this.#next();
    if ((this.#currentChar === LF || this.#currentChar === CR) && this.#currentChar !== old) this.#next();
    this.line++;
  }

  #skipComment(): void {
    this.#next();
    if (this.#currentChar === OPEN) {
      const level = this.#skipSeparator();
      this.#tokenBuffer = '';
      if (level >= 0) {
        this.#readLongString(level, true);
        this.#tokenBuffer = '';
        return;
      }
    }
    this.#skipMatching(REST_OF_LINE);
  }

  #readSymbol(c: number): number {
    switch (c) {
      case EOZ:
        this.#chargeFuelForScannedBlocks();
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
    if (this.#currentChar !== EQUALS) return single;
    this.#next();
    return double;
  }

  #readDots(): number {
    const start = this.#offset;
    this.#saveNext();
    if (this.#currentChar === DOT || this.#currentChar === 0) {
      this.#saveNext();
      if (this.#currentChar !== DOT && this.#currentChar !== 0) return TOKEN.CONCAT;
      this.#saveNext();
      return TOKEN.DOTS;
    }
    return isDigit(this.#currentChar) ? this.#readNumeral(start) : DOT;
  }

  #readNameOrKeyword(): number {
    const start = this.#offset;
    this.#skipMatching(IDENTIFIER_RUN);
    const word = this.#source.slice(start, this.#offset);
    this.#tokenBuffer = word;
    this.text = word;
    return TOKEN_BY_KEYWORD.get(word) ?? TOKEN.NAME;
  }

  /** Reads the rest of a number that starts at offset `start`. */
  #readNumeral(start: number): number {
    while (isDigit(this.#currentChar) || this.#currentChar === DOT) this.#next();
    // llex.c uses strchr, which also matches the terminating NUL. So a NUL byte is accepted as an exponent marker and
    // as a sign.
    if (this.#consumeIf('eE\0')) this.#consumeIf('+-\0');
    this.#skipMatching(IDENTIFIER_RUN);
    this.#tokenBuffer = this.#source.slice(start, this.#offset);
    const number = stringToNumber(untilNul(this.#tokenBuffer));
    if (number === undefined) return this.#throwSyntaxError('malformed number', TOKEN.NUMBER);
    this.number = number;
    return TOKEN.NUMBER;
  }

  #readOpenBracket(): number {
    const level = this.#skipSeparator();
    if (level >= 0) {
      this.#readLongString(level, false);
      this.text = this.#tokenBuffer.slice(2 + level, this.#tokenBuffer.length - 2 - level);
      return TOKEN.STRING;
    }
    return level === -1 ? OPEN : this.#throwSyntaxError('invalid long string delimiter', TOKEN.STRING);
  }

  /**
   * Reads `[==[` or `]==]` up to the second bracket (skip_sep in llex.c). Returns the number of `=`, or a negative
   * number if the second bracket is missing.
   */
  #skipSeparator(): number {
    const bracket = this.#currentChar;
    let count = 0;
    this.#saveNext();
    while (this.#currentChar === EQUALS) {
      this.#saveNext();
      count++;
    }
    return this.#currentChar === bracket ? count : -count - 1;
  }

  #readLongString(level: number, isComment: boolean): void {
    this.#saveNext();
    if (this.#currentChar === LF || this.#currentChar === CR) this.#newLine();
    for (;;) {
      switch (this.#currentChar) {
        case EOZ:
          this.#throwSyntaxError(isComment ? 'unfinished long comment' : 'unfinished long string', TOKEN.EOS);
          break;
        case CLOSE:
          if (this.#skipSeparator() !== level) break;
          this.#saveNext();
          return;
        case LF:
        case CR:
          this.#tokenBuffer = isComment ? '' : `${this.#tokenBuffer}\n`;
          this.#newLine();
          break;
        default:
          if (isComment) this.#skipMatching(LONG_STRING_RUN);
          else this.#saveMatching(LONG_STRING_RUN);
      }
    }
  }

  #readString(delimiter: number): number {
    this.#saveNext();
    while (this.#currentChar !== delimiter) {
      switch (this.#currentChar) {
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
          this.#saveMatching(delimiter === QUOTE ? DOUBLE_QUOTED_RUN : SINGLE_QUOTED_RUN);
      }
    }
    this.#saveNext();
    this.text = this.#tokenBuffer.slice(1, -1);
    return TOKEN.STRING;
  }

  #readEscape(): void {
    const c = this.#currentChar;
    const simple = ESCAPED_CHAR_BY_CODE.get(c);
    if (simple !== undefined) {
      this.#tokenBuffer += simple;
      this.#next();
    } else if (c === LF || c === CR) {
      this.#tokenBuffer += '\n';
      this.#newLine();
    } else if (isDigit(c)) this.#readDecimalEscape();
    else if (c !== EOZ) this.#saveNext();
  }

  #readDecimalEscape(): void {
    let code = 0;
    for (let i = 0; i < 3 && isDigit(this.#currentChar); i++) {
      code = 10 * code + this.#currentChar - 48;
      this.#next();
    }
    if (code > 255) this.#throwSyntaxError('escape sequence too large', TOKEN.STRING);
    this.#tokenBuffer += String.fromCharCode(code);
  }
}
