/**
 * Parses JSON text (RFC 8259) by recursive descent. The error messages are those of serde_json, the parser that Redis
 * uses, and like Redis's they have no error code.
 */

import { type ByteString, bytes, fromText, isAscii, toBuffer, toText } from '../../../base/bytes.ts';
import { ErrorReply } from '../../../base/reply.ts';
import {
  deepHeapBytes,
  type Json,
  type JsonObject,
  makeFloat,
  makeInteger,
  memberBytes,
  shallowHeapBytes,
} from './json.ts';
import { JsonSizeMeter, MAX_ARGUMENT_DEPTH } from './limit.ts';
import { JsonMembers } from './members.ts';

/** A value, with its estimated heap size and the number of nested arrays and objects. */
export interface ParsedJson {
  readonly value: Json;
  readonly bytes: number;
  readonly depth: number;
}

const NOT_UTF8 = new ErrorReply("Couldn't parse as UTF-8 string");

/** @throws ErrorReply if the text isn't valid UTF-8 */
export function checkUtf8(text: ByteString): void {
  if (!isAscii(text) && fromText(toText(text)) !== text) throw NOT_UTF8;
}

/** @throws ErrorReply if the text is invalid, too deep or too large */
export function parseJson(text: ByteString, maxDepth = MAX_ARGUMENT_DEPTH): ParsedJson {
  checkUtf8(text);
  return new JsonParser(text, maxDepth).parseDocument();
}

const [QUOTE, COMMA, COLON, BACKSLASH] = [0x22, 0x2c, 0x3a, 0x5c];
const [OPEN_ARRAY, CLOSE_ARRAY, OPEN_OBJECT, CLOSE_OBJECT] = [0x5b, 0x5d, 0x7b, 0x7d];
const LITERALS_BY_FIRST_LETTER = new Map<string | undefined, Json>([
  ['t', true],
  ['f', false],
  ['n', null],
]);
const CHARACTERS_BY_ESCAPE_LETTER = new Map(
  [...'"\\/bfnrt'].map((letter, i) => [letter, '"\\/\b\f\n\r\t'[i]]),
);

/** An integer with up to this many characters is always safe. */
const MAX_SAFE_DIGITS = 15;
/** No 64-bit integer has more characters than this. */
const MAX_INTEGER_DIGITS = 20;
/** V8 copies a shorter substring. A longer one would keep the whole text in memory, so we copy it ourselves. */
const MIN_SLICED_STRING_LENGTH = 13;

class JsonParser {
  readonly #text: ByteString;
  readonly #maxDepth: number;
  readonly #meter = new JsonSizeMeter();
  #buffer: Buffer | undefined;
  #offset = 0;
  #deepestNesting = 0;

  constructor(text: ByteString, maxDepth: number) {
    this.#text = text;
    this.#maxDepth = maxDepth;
  }

  parseDocument(): ParsedJson {
    const value = this.#parseValue(0);
    if (!Number.isNaN(this.#peek())) this.#fail('trailing characters');
    return { value, bytes: this.#meter.bytes, depth: this.#deepestNesting };
  }

  /** Skips whitespace, and returns the code of the next character, or NaN at the end. */
  #peek(): number {
    let code = this.#text.charCodeAt(this.#offset);
    while (code === 0x20 || code === 0x0a || code === 0x0d || code === 0x09)
      code = this.#text.charCodeAt(++this.#offset);
    return code;
  }

  #parseValue(depth: number): Json {
    const code = this.#peek();
    let value: Json;
    if (code === QUOTE) value = this.#parseString();
    else if (code === OPEN_OBJECT) value = this.#parseObject(this.#enterContainer(depth));
    else if (code === OPEN_ARRAY) value = this.#parseArray(this.#enterContainer(depth));
    else value = code === 0x2d || isDigit(code) ? this.#parseNumber() : this.#parseLiteral();
    this.#meter.add(shallowHeapBytes(value));
    return value;
  }

  #enterContainer(depth: number): number {
    if (depth >= this.#maxDepth) this.#fail('recursion limit exceeded');
    this.#offset++;
    this.#deepestNesting = Math.max(this.#deepestNesting, depth + 1);
    return depth + 1;
  }

  #parseArray(depth: number): Json[] {
    const array: Json[] = [];
    while (this.#advanceToNextItem(CLOSE_ARRAY, array.length === 0)) array.push(this.#parseValue(depth));
    // `push` leaves spare capacity, which the copy drops.
    return array.slice();
  }

  #parseObject(depth: number): JsonObject {
    const object: JsonObject = new JsonMembers();
    while (this.#advanceToNextItem(CLOSE_OBJECT, object.size === 0)) {
      if (this.#peek() !== QUOTE) this.#fail('key must be a string');
      const name = this.#parseString();
      if (this.#peek() !== COLON) this.#fail('expected `:`', 'an object');
      this.#offset++;
      const replaced = object.get(name);
      this.#meter.add(replaced === undefined ? memberBytes(name) : -deepHeapBytes(replaced));
      object.set(name, this.#parseValue(depth));
    }
    return object.compact();
  }

  /** Consumes the comma before the next item, or the closing bracket. Returns whether an item follows. */
  #advanceToNextItem(close: number, isFirst: boolean): boolean {
    const code = this.#peek();
    if (code === close) {
      this.#offset++;
      return false;
    }
    if (isFirst ? Number.isNaN(code) : code !== COMMA)
      this.#fail(
        `expected \`,\` or \`${String.fromCharCode(close)}\``,
        close === CLOSE_ARRAY ? 'a list' : 'an object',
      );
    if (isFirst) return true;
    this.#offset++;
    if (this.#peek() === close) this.#fail('trailing comma');
    return true;
  }

  #parseLiteral(): Json {
    const value = LITERALS_BY_FIRST_LETTER.get(this.#text[this.#offset]);
    if (value === undefined) return this.#fail('expected value');
    for (const letter of String(value)) {
      if (this.#text[this.#offset] !== letter) this.#fail('expected ident');
      this.#offset++;
    }
    return value;
  }

  #parseNumber(): Json {
    const text = this.#text;
    const start = this.#offset;
    if (text[this.#offset] === '-') this.#offset++;
    if (text[this.#offset] !== '0') this.#skipDigits();
    else if (isDigit(text.charCodeAt(++this.#offset))) this.#fail('invalid number');
    const integerEnd = this.#offset;
    if (text[this.#offset] === '.') {
      this.#offset++;
      this.#skipDigits();
    }
    if (text[this.#offset] === 'e' || text[this.#offset] === 'E') {
      this.#offset += text[this.#offset + 1] === '+' || text[this.#offset + 1] === '-' ? 2 : 1;
      this.#skipDigits();
    }
    const written = text.slice(start, this.#offset);
    if (this.#offset === integerEnd && written !== '-0' && written.length <= MAX_INTEGER_DIGITS) {
      if (written.length <= MAX_SAFE_DIGITS) return Number(written);
      const exact = BigInt(written);
      if (exact >= -(2n ** 63n) && exact < 2n ** 64n) return makeInteger(exact);
    }
    const value = Number(written);
    if (Number.isFinite(value)) return makeFloat(value);
    this.#offset--;
    return this.#fail('number out of range');
  }

  #skipDigits(): void {
    if (!isDigit(this.#text.charCodeAt(this.#offset))) this.#fail('invalid number');
    while (isDigit(this.#text.charCodeAt(this.#offset))) this.#offset++;
  }

  #parseString(): ByteString {
    const text = this.#text;
    const start = this.#offset + 1;
    let at = start;
    let code = text.charCodeAt(at);
    while (code !== QUOTE && code !== BACKSLASH && code >= 0x20) code = text.charCodeAt(++at);
    this.#offset = at;
    if (code !== QUOTE) return this.#parseEscapedString(start);
    this.#offset++;
    return bytes(
      at - start < MIN_SLICED_STRING_LENGTH
        ? text.slice(start, at)
        : this.#textAsBuffer().latin1Slice(start, at),
    );
  }

  /** Reads the rest of a string, unescaping it in place. An escape is always longer than what it stands for. */
  #parseEscapedString(start: number): ByteString {
    const buffer = this.#textAsBuffer();
    let end = this.#offset;
    for (let code = buffer[this.#offset]; code !== QUOTE; code = buffer[this.#offset]) {
      if (code === undefined || code < 0x20)
        this.#fail('control character (\\u0000-\\u001F) found while parsing a string', 'a string');
      this.#offset++;
      if (code === BACKSLASH) end += buffer.latin1Write(this.#parseEscape(), end);
      else buffer[end++] = code;
    }
    this.#offset++;
    return bytes(buffer.latin1Slice(start, end));
  }

  #textAsBuffer(): Buffer {
    return (this.#buffer ??= toBuffer(this.#text));
  }

  /** Reads what follows a backslash, and returns it as UTF-8. */
  #parseEscape(): string {
    const letter = this.#text[this.#offset] ?? '';
    if (letter !== 'u' && !CHARACTERS_BY_ESCAPE_LETTER.has(letter)) this.#fail('invalid escape', 'a string');
    this.#offset++;
    if (letter !== 'u') return CHARACTERS_BY_ESCAPE_LETTER.get(letter) as string;
    const unit = this.#parseHexDigits();
    if (unit < 0xd800 || unit > 0xdfff) return fromText(String.fromCharCode(unit));
    if (unit < 0xdc00) {
      if (!this.#text.startsWith('\\u', this.#offset)) this.#fail('unexpected end of hex escape', 'a string');
      this.#offset += 2;
      const low = this.#parseHexDigits();
      if (low >= 0xdc00 && low <= 0xdfff) return fromText(String.fromCharCode(unit, low));
    }
    this.#offset--;
    return this.#fail('lone leading surrogate in hex escape');
  }

  #parseHexDigits(): number {
    const digits = this.#text.slice(this.#offset, this.#offset + 4);
    this.#offset += 3;
    if (!/^[\da-f]{4}$/i.test(digits)) this.#fail('invalid escape', 'a string');
    this.#offset++;
    return Number.parseInt(digits, 16);
  }

  /** Reports a problem at the current character. At the end of the text, it reports what is `unfinished` instead. */
  #fail(problem: string, unfinished = 'a value'): never {
    const text = this.#text;
    const end = Math.min(this.#offset + 1, text.length);
    let line = 1;
    let lineStart = 0;
    for (let at = text.indexOf('\n'); at >= 0 && at < end; at = text.indexOf('\n', at + 1)) {
      line++;
      lineStart = at + 1;
    }
    const message = this.#offset >= text.length ? `EOF while parsing ${unfinished}` : problem;
    throw new ErrorReply(`${message} at line ${line} column ${end - lineStart}`);
  }
}

function isDigit(code: number): boolean {
  return code >= 0x30 && code <= 0x39;
}
