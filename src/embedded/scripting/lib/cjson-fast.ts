/**
 * Fast path for `cjson.decode` that handles only ordinary, valid JSON. On anything else it gives up, and the exact
 * decoder in cjson-decode.ts starts over.
 *
 * Scripts often decode the same kind of document on every call, so this decoder remembers the field names of recent
 * objects. It scans a copy of the input in a buffer, because V8 reads bytes faster from a buffer than from a string.
 */
import { bytes } from '../../../base/bytes.ts';
import { readLatin1, writeLatin1 } from '../../../base/memory/latin1.ts';
import {
  createArrayTable,
  detachSubstring,
  type LuaHost,
  LuaTable,
  type LuaValue,
  sizeAfterAppends,
} from '../../../vm/index.ts';

import { JSON_NULL } from './cjson-option.ts';
import { MAX_RECORD_FIELDS, RecordShapes } from './record-shape.ts';

/** Returned for input that this decoder doesn't handle. */
export const NEEDS_FALLBACK: unique symbol = Symbol('not plain');

/** Input that is nested more deeply than this is left to the decoder in cjson-decode.ts. */
const MAX_DEPTH = 500;
/** A double represents every integer with this many digits exactly. */
const SAFE_DIGITS = 15;
/** Powers of ten that are exact as doubles. Dividing by one rounds only once, so the result equals that of `strtod`. */
const POWERS_OF_TEN = Array.from({ length: SAFE_DIGITS + 1 }, (_, i) => 10 ** i);
/**
 * Arrays up to this length are collected first and then made into a table of the right size, which avoids growing it.
 */
const MAX_PRESIZED_ARRAY_LENGTH = 64;
const NUMBER_PATTERN = /-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][+-]?\d+)?/y;

const QUOTE = 34;
const COMMA = 44;
const MINUS = 45;
const DECIMAL_POINT = 46;
const DIGIT_ZERO = 48;
const COLON = 58;
const ARRAY_END = 93;
const OBJECT_END = 125;
const BACKSLASH = 92;
const LETTER_U = 117;
const NUL = 0;
/** Maps the character after a backslash to the byte that the escape stands for, or to 0 if it isn't a simple escape. */
export const SIMPLE_ESCAPES = Uint8Array.from({ length: 256 }, (_, code) => {
  const at = '"\\/bfnrt'.indexOf(String.fromCharCode(code));
  return at < 0 ? NUL : '"\\/\b\f\n\r\t'.charCodeAt(at);
});
/** Maps each hexadecimal digit to its value, and other bytes to -1. */
const HEX_VALUE_BY_BYTE = Int8Array.from({ length: 256 }, (_, code) =>
  '0123456789abcdef'.indexOf(String.fromCharCode(code).toLowerCase()),
);
/** Size of the reusable input buffer. Longer input gets its own buffer. */
const REUSED_BUFFER_BYTES = 16_384;

/** The cost of decoding a value, in fuel (the VM's unit of work). Values are charged in batches of `VALUES_PER_FUEL_CHARGE`. */
export const VALUE_FUEL = 2;
export const VALUES_PER_FUEL_CHARGE = 64;

export class FastJsonDecoder {
  readonly #host: LuaHost;
  readonly #shapes = new RecordShapes();
  #text = '';
  readonly #reusedBytes = Buffer.allocUnsafeSlow(REUSED_BUFFER_BYTES);
  /** The input, followed by a NUL sentinel that ends every scanning loop. */
  #bytes = this.#reusedBytes;
  #maxDepth = 0;
  #offset = 0;
  #valueCount = 0;

  constructor(host: LuaHost) {
    this.#host = host;
  }

  /** Decodes JSON nested no deeper than `maxDepth`, or returns NEEDS_FALLBACK. */
  decode(text: string, maxDepth: number): LuaValue | typeof NEEDS_FALLBACK {
    this.#text = text;
    this.#bytes = text.length < REUSED_BUFFER_BYTES ? this.#reusedBytes : Buffer.allocUnsafe(text.length + 1);
    writeLatin1(this.#bytes, bytes(text), 0);
    this.#bytes[text.length] = NUL;
    this.#maxDepth = Math.min(maxDepth, MAX_DEPTH);
    this.#offset = 0;
    const value = this.#parseValue(0);
    this.#skipSpace();
    const isWhole = this.#offset === text.length;
    this.#text = '';
    this.#bytes = this.#reusedBytes;
    return isWhole ? value : NEEDS_FALLBACK;
  }

  #parseValue(depth: number): LuaValue | typeof NEEDS_FALLBACK {
    if (++this.#valueCount % VALUES_PER_FUEL_CHARGE === 0)
      this.#host.chargeFuel(VALUES_PER_FUEL_CHARGE * VALUE_FUEL);
    const code = this.#skipSpace();
    if (code === QUOTE) return this.#parseString();
    if (code === 0x7b) return depth < this.#maxDepth ? this.#parseObject(depth + 1) : NEEDS_FALLBACK;
    if (code === 0x5b) return depth < this.#maxDepth ? this.#parseArray(depth + 1) : NEEDS_FALLBACK;
    if (code === 0x74) return this.#parseLiteral('true', true);
    if (code === 0x66) return this.#parseLiteral('false', false);
    return code === 0x6e ? this.#parseLiteral('null', JSON_NULL) : this.#parseNumber(code);
  }

  /** Skips whitespace and returns the next byte, or NUL at the end. */
  #skipSpace(): number {
    for (;;) {
      const code = this.#bytes[this.#offset]!;
      if (code !== 32 && code !== 10 && code !== 13 && code !== 9) return code;
      this.#offset++;
    }
  }

  #parseString(): string | typeof NEEDS_FALLBACK {
    const input = this.#bytes;
    const start = this.#offset + 1;
    for (let at = start; ; at++) {
      const code = input[at];
      if (code === QUOTE) {
        this.#offset = at + 1;
        return detachSubstring(this.#text.slice(start, at), this.#text.length);
      }
      if (code === BACKSLASH) return this.#unescape(start, at);
      if (code === NUL) return NEEDS_FALLBACK;
    }
  }

  /** Decodes the rest of a string in place, which works because an escape is longer than the bytes it stands for. */
  #unescape(start: number, firstEscape: number): string | typeof NEEDS_FALLBACK {
    const input = this.#bytes;
    let end = firstEscape;
    for (let at = firstEscape; ; at++) {
      let code = input[at]!;
      if (code === QUOTE) {
        this.#offset = at + 1;
        return readLatin1(input, start, end - start);
      }
      if (code === BACKSLASH) {
        const letter = input[++at]!;
        if (letter === LETTER_U) {
          const point = codePointAt(input, at + 1);
          if (point < 0) return NEEDS_FALLBACK;
          end = putUtf8(input, end, point);
          at += point > 0xffff ? 10 : 4;
          continue;
        }
        code = SIMPLE_ESCAPES[letter]!;
      }
      if (code === NUL) return NEEDS_FALLBACK;
      input[end++] = code;
    }
  }

  #parseObject(depth: number): LuaTable | typeof NEEDS_FALLBACK {
    this.#offset++;
    if (this.#skipSpace() === OBJECT_END) {
      this.#offset++;
      return new LuaTable();
    }
    const keys: string[] = [];
    const values: LuaValue[] = [];
    let large: LuaTable | undefined;
    for (;;) {
      const key = large ? this.#parseKey() : (this.#tryPredictedKey(depth, keys.length) ?? this.#parseKey());
      if (key === NEEDS_FALLBACK) return NEEDS_FALLBACK;
      const value = this.#parseValue(depth);
      if (value === NEEDS_FALLBACK) return NEEDS_FALLBACK;
      if (large) large.set(key, value);
      else if (keys.push(key) + values.push(value) > 2 * MAX_RECORD_FIELDS)
        large = this.#shapes.buildTable(depth, keys, values);
      const after = this.#skipSpace();
      this.#offset++;
      if (after === OBJECT_END) return large ?? this.#shapes.buildTable(depth, keys, values);
      if (after !== COMMA) return NEEDS_FALLBACK;
    }
  }

  /**
   * Predicts the next field name from earlier objects at this depth. If the prediction is right, consumes the name and
   * colon.
   */
  #tryPredictedKey(depth: number, index: number): string | undefined {
    const name = this.#shapes.predictName(depth, index);
    if (name !== undefined && this.#trySkipName(name)) return name;
    const earlier = this.#shapes.predictNameFromPreviousShape(depth, index);
    return earlier !== undefined && this.#trySkipName(earlier) ? earlier : undefined;
  }

  /** Reads a field name and the colon after it. */
  #parseKey(): string | typeof NEEDS_FALLBACK {
    if (this.#skipSpace() !== QUOTE) return NEEDS_FALLBACK;
    const key = this.#parseString();
    if (key === NEEDS_FALLBACK || this.#skipSpace() !== COLON) return NEEDS_FALLBACK;
    this.#offset++;
    return key;
  }

  /** If the next field is `name`, consumes the name and colon and returns true. */
  #trySkipName(name: string): boolean {
    if (this.#skipSpace() !== QUOTE) return false;
    const start = this.#offset;
    const end = start + 1 + name.length;
    if (!this.#matchesAt(name, start + 1) || this.#bytes[end] !== QUOTE) return false;
    this.#offset = end + 1;
    if (this.#skipSpace() === COLON) {
      this.#offset++;
      return true;
    }
    this.#offset = start;
    return false;
  }

  #matchesAt(word: string, start: number): boolean {
    const input = this.#bytes;
    if (start + word.length > this.#text.length) return false;
    for (let i = 0; i < word.length; i++) if (input[start + i] !== word.charCodeAt(i)) return false;
    return true;
  }

  #parseArray(depth: number): LuaTable | typeof NEEDS_FALLBACK {
    this.#offset++;
    if (this.#skipSpace() === ARRAY_END) {
      this.#offset++;
      return new LuaTable();
    }
    const values: LuaValue[] = [];
    let large: LuaTable | undefined;
    for (let i = 1; ; i++) {
      const value = this.#parseValue(depth);
      if (value === NEEDS_FALLBACK) return NEEDS_FALLBACK;
      if (large) large.setNumber(i, value);
      else if (values.push(value) === MAX_PRESIZED_ARRAY_LENGTH) large = buildArrayTable(values);
      const after = this.#skipSpace();
      this.#offset++;
      if (after === ARRAY_END) return large ?? buildArrayTable(values);
      if (after !== COMMA) return NEEDS_FALLBACK;
    }
  }

  #parseLiteral(word: string, value: LuaValue): LuaValue | typeof NEEDS_FALLBACK {
    if (!this.#matchesAt(word, this.#offset)) return NEEDS_FALLBACK;
    this.#offset += word.length;
    return value;
  }

  /**
   * Parses a number: short ones digit by digit, others with `Number`. Returns NEEDS_FALLBACK for forms that only `strtod`
   * accepts.
   */
  #parseNumber(first: number): number | typeof NEEDS_FALLBACK {
    const input = this.#bytes;
    let at = this.#offset;
    let code = first === MINUS ? input[++at]! : first;
    const start = at;
    let digits = 0;
    for (; code >= DIGIT_ZERO && code <= 57; code = input[++at]!) digits = digits * 10 + code - DIGIT_ZERO;
    const whole = at - start;
    let decimals = 0;
    if (code === DECIMAL_POINT) {
      for (code = input[++at]!; code >= DIGIT_ZERO && code <= 57; code = input[++at]!) {
        digits = digits * 10 + code - DIGIT_ZERO;
        decimals++;
      }
      if (decimals === 0) return NEEDS_FALLBACK;
    }
    const isCanonical = whole === 1 || (whole > 0 && input[start] !== DIGIT_ZERO);
    if (isCanonical && whole + decimals <= SAFE_DIGITS && isDelimiter(code)) {
      this.#offset = at;
      const size = decimals === 0 ? digits : digits / POWERS_OF_TEN[decimals]!;
      return first === MINUS ? -size : size;
    }
    NUMBER_PATTERN.lastIndex = this.#offset;
    const match = NUMBER_PATTERN.exec(this.#text);
    if (match === null || !isDelimiter(input[NUMBER_PATTERN.lastIndex]!)) return NEEDS_FALLBACK;
    this.#offset = NUMBER_PATTERN.lastIndex;
    return Number(match[0]);
  }
}

/** Builds a table with the same layout as if these values had been appended one at a time. */
function buildArrayTable(values: readonly LuaValue[]): LuaTable {
  return createArrayTable(values, 0, values.length, sizeAfterAppends(values.length));
}

/** Parses four hexadecimal digits. Returns -1 if they are invalid. */
function codeUnitAt(input: Uint8Array, at: number): number {
  let unit = 0;
  for (let i = at; i < at + 4; i++) {
    const digit = HEX_VALUE_BY_BYTE[input[i]!]!;
    if (digit < 0) return -1;
    unit = (unit << 4) | digit;
  }
  return unit;
}

/** Parses the digits of a `\u` escape, and the second escape of a surrogate pair. Returns -1 if they are invalid. */
function codePointAt(input: Uint8Array, at: number): number {
  const high = codeUnitAt(input, at);
  if (high < 0xd800 || high > 0xdfff) return high;
  if (high > 0xdbff || input[at + 4] !== BACKSLASH || input[at + 5] !== LETTER_U) return -1;
  const low = codeUnitAt(input, at + 6);
  return low < 0xdc00 || low > 0xdfff ? -1 : 0x10000 + ((high - 0xd800) << 10) + (low - 0xdc00);
}

/** Writes a code point in UTF-8, and returns the position after it. */
function putUtf8(out: Uint8Array, at: number, point: number): number {
  const following = point < 0x80 ? 0 : point < 0x800 ? 1 : point < 0x10000 ? 2 : 3;
  out[at] = following === 0 ? point : (0xff80 >> following) | (point >> (6 * following));
  for (let i = 1; i <= following; i++) out[at + i] = 0x80 | ((point >> (6 * (following - i))) & 0x3f);
  return at + following + 1;
}

function isDelimiter(code: number): boolean {
  return (
    code === COMMA ||
    code === ARRAY_END ||
    code === OBJECT_END ||
    code === 32 ||
    code === 10 ||
    code === 13 ||
    code === 9 ||
    code === NUL
  );
}
