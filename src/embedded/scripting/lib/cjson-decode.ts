/** Decodes JSON as lua-cjson does, with its error messages. It also accepts some text that is not valid JSON. */
import { bytes } from '../../../base/bytes.ts';
import { type LuaHost, LuaTable, type LuaValue, raise } from '../../../vm/index.ts';
import {
  type FastJsonDecoder,
  NEEDS_FALLBACK,
  SIMPLE_ESCAPES,
  VALUE_FUEL,
  VALUES_PER_FUEL_CHARGE,
} from './cjson-fast.ts';
import { ARRAY_MARKER_FIELD, type CjsonOptions, JSON_NULL } from './cjson-option.ts';

type TokenType =
  | 'T_OBJ_BEGIN'
  | 'T_OBJ_END'
  | 'T_ARR_BEGIN'
  | 'T_ARR_END'
  | 'T_STRING'
  | 'T_NUMBER'
  | 'T_BOOLEAN'
  | 'T_NULL'
  | 'T_COLON'
  | 'T_COMMA'
  | 'T_END'
  | 'T_ERROR';

const SINGLE_CHARACTER_TOKENS: Readonly<Record<string, TokenType>> = {
  '{': 'T_OBJ_BEGIN',
  '}': 'T_OBJ_END',
  '[': 'T_ARR_BEGIN',
  ']': 'T_ARR_END',
  ',': 'T_COMMA',
  ':': 'T_COLON',
  '\0': 'T_END',
};

/** Matches the numbers that C's `strtod` accepts: decimal, hexadecimal, infinity and NaN. */
const NUMBER_PATTERN =
  /[+-]?(?:0x(?:[0-9a-f]+\.?[0-9a-f]*|\.[0-9a-f]+)(?:p[+-]?\d+)?|(?:\d+\.?\d*|\.\d+)(?:e[+-]?\d+)?|inf(?:inity)?|nan(?:\([0-9a-z_]*\))?)/iy;
/**
 * Matches numbers that `strtod` accepts but JSON forbids: a plus sign, a leading zero, hexadecimal, infinity and NaN.
 */
const INVALID_NUMBER_PATTERN = /\+|-?(?:0[x0-9]|inf|nan)/iy;
/**
 * Charge the VM's fuel budget once per this many escape sequences. Each escape costs memory, because it adds a node to
 * V8's rope representation of the string.
 */
const ESCAPES_PER_FUEL_CHARGE = 64;
const UNESCAPED_TEXT_PATTERN = /[^"\\\0]*/y;

/**
 * Decodes JSON, trying the fast decoder first.
 * @throws LuaError "Expected … but found … at character n"
 */
export function decodeJson(
  host: LuaHost,
  text: string,
  options: CjsonOptions,
  fast: FastJsonDecoder,
): LuaValue {
  if (text.length >= 2 && (text[0] === '\0' || text[1] === '\0'))
    raise('JSON parser does not support UTF-16 or UTF-32');
  const plain = options.marksArrays ? NEEDS_FALLBACK : fast.decode(text, options.decodeMaxDepth);
  if (plain !== NEEDS_FALLBACK) return plain;
  return new Decoder(host, text, options).parseDocument();
}

function createArrayMetatable(): LuaTable {
  const metatable = new LuaTable();
  metatable.set(ARRAY_MARKER_FIELD, true);
  metatable.readonly = true;
  return metatable;
}

class Decoder {
  readonly #host: LuaHost;
  readonly #text: string;
  readonly #options: CjsonOptions;
  #offset = 0;
  #depth = 0;
  #valueCount = 0;
  #tokenType: TokenType = 'T_END';
  /** Offset of the current token, or of the error. */
  #tokenOffset = 0;
  #tokenValue: LuaValue = undefined;
  /** The message for a token of type T_ERROR. */
  #tokenError = '';

  constructor(host: LuaHost, text: string, options: CjsonOptions) {
    this.#host = host;
    this.#text = text;
    this.#options = options;
  }

  parseDocument(): LuaValue {
    this.#nextToken();
    const value = this.#parseValue();
    this.#nextToken();
    if (this.#tokenType !== 'T_END') this.#throwExpected('the end');
    return value;
  }

  /** Raises an error unless the current token has this type. */
  #expect(type: TokenType, what: string): void {
    if (this.#tokenType !== type) this.#throwExpected(what);
  }

  /** Returns true at the closing token of an array or object. Otherwise it expects a comma, and skips it. */
  #consumeCommaOrClose(end: TokenType, what: string): boolean {
    this.#nextToken();
    if (this.#isToken(end)) return true;
    this.#expect('T_COMMA', what);
    this.#nextToken();
    return false;
  }

  #isToken(type: TokenType): boolean {
    return this.#tokenType === type;
  }

  #throwExpected(what: string): never {
    const found = this.#tokenType === 'T_ERROR' ? this.#tokenError : this.#tokenType;
    return raise(`Expected ${what} but found ${found} at character ${this.#tokenOffset + 1}`);
  }

  #parseValue(): LuaValue {
    if (++this.#valueCount % VALUES_PER_FUEL_CHARGE === 0)
      this.#host.chargeFuel(VALUES_PER_FUEL_CHARGE * VALUE_FUEL);
    switch (this.#tokenType) {
      case 'T_STRING':
      case 'T_NUMBER':
      case 'T_BOOLEAN':
        return this.#tokenValue;
      case 'T_NULL':
        return JSON_NULL;
      case 'T_OBJ_BEGIN':
        return this.#parseObject();
      case 'T_ARR_BEGIN':
        return this.#parseArray();
      default:
        return this.#throwExpected('value');
    }
  }

  #descend(): void {
    this.#depth++;
    if (this.#depth > this.#options.decodeMaxDepth)
      raise(`Found too many nested data structures (${this.#depth}) at character ${this.#offset}`);
  }

  #parseObject(): LuaTable {
    this.#descend();
    const table = new LuaTable();
    this.#nextToken();
    let done = this.#isToken('T_OBJ_END');
    while (!done) {
      this.#expect('T_STRING', 'object key string');
      const key = this.#tokenValue;
      this.#nextToken();
      this.#expect('T_COLON', 'colon');
      this.#nextToken();
      table.set(key, this.#parseValue());
      done = this.#consumeCommaOrClose('T_OBJ_END', 'comma or object end');
    }
    this.#depth--;
    return table;
  }

  #parseArray(): LuaTable {
    this.#descend();
    const table = new LuaTable();
    if (this.#options.marksArrays) table.metatable = createArrayMetatable();
    this.#nextToken();
    let done = this.#isToken('T_ARR_END');
    for (let i = 1; !done; i++) {
      table.set(i, this.#parseValue());
      done = this.#consumeCommaOrClose('T_ARR_END', 'comma or array end');
    }
    this.#depth--;
    return table;
  }

  /** Reads the next token into #type, #value and #index. */
  #nextToken(): void {
    const text = this.#text;
    let char = text.charCodeAt(this.#offset);
    while (char === 32 || char === 9 || char === 10 || char === 13) char = text.charCodeAt(++this.#offset);
    this.#tokenOffset = this.#offset;
    if (this.#offset >= text.length) {
      this.#tokenType = 'T_END';
      return;
    }
    const single = SINGLE_CHARACTER_TOKENS[text[this.#offset]!];
    if (single !== undefined) {
      this.#tokenType = single;
      if (single !== 'T_END') this.#offset++;
    } else if (char === 34) this.#scanString();
    else if (char === 45 || (char >= 48 && char <= 57)) {
      if (!this.#options.decodeInvalid && this.#isInvalidNumber()) this.#setErrorToken('invalid number');
      else this.#scanNumber();
    } else this.#scanKeyword();
  }

  #scanKeyword(): void {
    const text = this.#text;
    if (text.startsWith('true', this.#offset)) this.#setToken('T_BOOLEAN', true, 4);
    else if (text.startsWith('false', this.#offset)) this.#setToken('T_BOOLEAN', false, 5);
    else if (text.startsWith('null', this.#offset)) this.#setToken('T_NULL', undefined, 4);
    else if (this.#options.decodeInvalid && this.#isInvalidNumber()) this.#scanNumber();
    else this.#setErrorToken('invalid token');
  }

  #setToken(type: TokenType, value: LuaValue, length: number): void {
    this.#tokenType = type;
    this.#tokenValue = value;
    this.#offset += length;
  }

  #setErrorToken(problem: string): void {
    this.#tokenType = 'T_ERROR';
    this.#tokenError = problem;
    this.#tokenOffset = this.#offset;
  }

  #isInvalidNumber(): boolean {
    INVALID_NUMBER_PATTERN.lastIndex = this.#offset;
    return INVALID_NUMBER_PATTERN.test(this.#text);
  }

  #scanNumber(): void {
    NUMBER_PATTERN.lastIndex = this.#offset;
    const match = NUMBER_PATTERN.exec(this.#text);
    if (match === null) this.#setErrorToken('invalid number');
    else this.#setToken('T_NUMBER', toNumber(match[0]), match[0].length);
  }

  #scanString(): void {
    const text = this.#text;
    let value = '';
    let escapes = 0;
    this.#offset++;
    for (;;) {
      UNESCAPED_TEXT_PATTERN.lastIndex = this.#offset;
      const plain = UNESCAPED_TEXT_PATTERN.exec(text)?.[0] ?? '';
      value += plain;
      this.#offset += plain.length;
      const char = text[this.#offset];
      if (char === '"') break;
      if (char === undefined || char === '\0') {
        this.#setErrorToken('unexpected end of string');
        return;
      }
      const escaped = this.#scanEscape();
      if (escaped === undefined) return;
      value += escaped;
      if (++escapes % ESCAPES_PER_FUEL_CHARGE === 0) {
        this.#host.chargeFuel(ESCAPES_PER_FUEL_CHARGE);
      }
    }
    this.#setToken('T_STRING', bytes(value), 1);
  }

  /** Reads an escape sequence and returns its character as UTF-8, or undefined if it is invalid. */
  #scanEscape(): string | undefined {
    const char = this.#text[this.#offset + 1] ?? '';
    if (char === 'u') return this.#scanUnicodeEscape();
    const meant = SIMPLE_ESCAPES[char.charCodeAt(0)];
    if (!meant) {
      this.#setErrorToken('invalid escape code');
      return undefined;
    }
    this.#offset += 2;
    return String.fromCharCode(meant);
  }

  #scanUnicodeEscape(): string | undefined {
    const match = /^\\u([0-9a-f]{4})(?:\\u([0-9a-f]{4}))?/i.exec(
      this.#text.slice(this.#offset, this.#offset + 12),
    );
    const high = Number.parseInt(match?.[1] ?? '', 16);
    const low = Number.parseInt(match?.[2] ?? '', 16);
    const isHalf = (high & 0xf800) === 0xd800;
    const isPair = isHalf && (high & 0x400) === 0 && (low & 0xfc00) === 0xdc00;
    if (match === null || (isHalf && !isPair)) {
      this.#setErrorToken('invalid unicode escape code');
      return undefined;
    }
    this.#offset += isPair ? 12 : 6;
    const codePoint = isPair ? 0x10000 + ((high & 0x3ff) << 10) + (low & 0x3ff) : high;
    return Buffer.from(String.fromCodePoint(codePoint), 'utf8').latin1Slice();
  }
}

function toNumber(text: string): number {
  const plain = text.replace(/^[+-]/, '').toLowerCase();
  const sign = text.startsWith('-') ? -1 : 1;
  if (plain.startsWith('inf')) return sign * Number.POSITIVE_INFINITY;
  if (plain.startsWith('nan')) return Number.NaN;
  return sign * (plain.startsWith('0x') ? parseHexNumber(plain.slice(2)) : Number(plain));
}

function parseHexNumber(text: string): number {
  const [mantissa = '', exponent = '0'] = text.split('p');
  const [whole = '', fraction = ''] = mantissa.split('.');
  return Number.parseInt(whole + fraction, 16) * 2 ** (Number(exponent) - 4 * fraction.length);
}
