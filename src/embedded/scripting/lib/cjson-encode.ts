/**
 * Encodes JSON as lua-cjson does: `/` is escaped, numbers have 14 significant digits, and sparse arrays are rejected.
 */
import { formatG } from '../../../base/number/number.ts';
import { FAST_WRITE_VALUE_LIMIT, writeGFast, writeSmallInteger } from '../../../base/number/write-number.ts';
import {
  type LuaHost,
  LuaTable,
  type LuaValue,
  mapBytes,
  raise,
  typeName,
  Userdata,
} from '../../../vm/index.ts';
import { ARRAY_MARKER_FIELD, type CjsonOptions } from './cjson-option.ts';

/**
 * The cost of encoding a table and each item in it, in fuel (the VM's unit of work). Items are charged in batches of
 * `ITEMS_PER_FUEL_CHARGE`.
 */
const TABLE_FUEL = 2;
const ITEM_FUEL = 1;
const ITEMS_PER_FUEL_CHARGE = 64;

const QUOTE = 34;
const COMMA = 44;
const COLON = 58;
const ARRAY_BRACKETS = { begin: 91, end: 93 };
const BACKSLASH = 92;
const OBJECT_BRACES = { begin: 123, end: 125 };

/** Size of the output buffer, which is flushed to a string when it is full. */
const BUFFER_BYTES = 4_096;
/**
 * A string longer than this is first searched for characters to escape, and is appended in one go if there are none.
 */
const ESCAPE_PRESCAN_THRESHOLD = 100;
/** A string longer than this might not fit in the output buffer once it is escaped. */
const MAX_BUFFERED_STRING_LENGTH = 600;
const MAX_SHORT_OUTPUT_BYTES = 24;
const MAX_SMALL_INTEGER_DIGITS = 9;
/** Enough bytes for any number, such as `-0.00012345678901234`. */
const MAX_NUMBER_BYTES = 32;
/** Length of an escape such as `\u001f`. */
const MAX_ESCAPE_BYTES = 6;

/**
 * For each byte that needs escaping, the letter after the backslash (`u` for most control characters and DEL).
 * Otherwise 0.
 */
const ESCAPE_LETTER_BY_BYTE = new Uint8Array(256).fill(0x75, 0, 32);
for (const [char, letter] of ['""', '\\\\', '//', '\x7fu', '\nn', '\rr', '\tt', '\bb', '\ff'])
  ESCAPE_LETTER_BY_BYTE[(char as string).charCodeAt(0)] = (letter as string).charCodeAt(0);
const NEEDS_ESCAPE_PATTERN = /["\\/\x00-\x1f\x7f]/;

/**
 * Writes JSON into a byte buffer. Concatenating small strings would be slower, because V8 builds a rope and has to
 * flatten it later.
 */
export class JsonEncoder {
  readonly #host: LuaHost;
  readonly #options: CjsonOptions;
  readonly #buffer = Buffer.allocUnsafeSlow(BUFFER_BYTES);
  #bufferLength = 0;
  /** The output that has already been flushed from the buffer. */
  #flushedText = '';

  constructor(host: LuaHost, options: CjsonOptions) {
    this.#host = host;
    this.#options = options;
  }

  /** @throws LuaError if the value can't be represented in JSON */
  encode(value: LuaValue): string {
    this.#flushedText = '';
    this.#bufferLength = 0;
    this.#writeValue(value, 0);
    if (this.#bufferLength <= MAX_SHORT_OUTPUT_BYTES && this.#flushedText === '')
      return shortOutputToString(this.#buffer).slice(0, this.#bufferLength);
    const text = this.#flushedText + this.#buffer.latin1Slice(0, this.#bufferLength);
    this.#flushedText = '';
    return this.#host.trackConcatResult(text);
  }

  #flush(): void {
    this.#flushedText += this.#buffer.latin1Slice(0, this.#bufferLength);
    this.#bufferLength = 0;
  }

  /** Returns the buffer, after flushing it if fewer than `size` bytes are free. */
  #reserve(size: number): Buffer {
    if (this.#bufferLength + size > BUFFER_BYTES) this.#flush();
    return this.#buffer;
  }

  #writeByte(code: number): void {
    if (this.#bufferLength === BUFFER_BYTES) this.#flush();
    this.#buffer[this.#bufferLength++] = code;
  }

  /** Writes a short string that needs no escaping. */
  #writeUnescaped(text: string): void {
    const buffer = this.#reserve(text.length);
    let end = this.#bufferLength;
    for (let i = 0; i < text.length; i++) buffer[end++] = text.charCodeAt(i);
    this.#bufferLength = end;
  }

  #writeValue(value: LuaValue, depth: number): void {
    if (typeof value === 'string') this.#writeString(value);
    else if (typeof value === 'number') this.#writeNumber(value);
    else if (typeof value === 'boolean') this.#writeUnescaped(value ? 'true' : 'false');
    else if (value === undefined || value instanceof Userdata) this.#writeUnescaped('null');
    else if (value instanceof LuaTable) this.#writeTable(value, depth + 1);
    else throwUnserialisable(value, 'type not supported');
  }

  #writeTable(table: LuaTable, depth: number): void {
    if (depth > this.#options.encodeMaxDepth) raise(`Cannot serialise, excessive nesting (${depth})`);
    this.#host.chargeFuel(TABLE_FUEL);
    const isMarked = table.metatable !== undefined && isMarkedArray(table.metatable, this.#options);
    const length = isMarked ? table.length() : arrayLength(table, this.#options);
    if (isMarked && length === 0) this.#writeUnescaped('[]');
    else if (length <= 0) this.#writeFields(table, depth);
    // This loop is inline because every extra JS frame per level reduces how deeply arrays can be nested.
    for (let i = 1; i <= length; i++) {
      this.#writeByte(i === 1 ? ARRAY_BRACKETS.begin : COMMA);
      this.#writeValue(table.getNumber(i), depth);
      if (i % ITEMS_PER_FUEL_CHARGE === 0) this.#host.chargeFuel(ITEMS_PER_FUEL_CHARGE * ITEM_FUEL);
    }
    if (length > 0) this.#writeByte(ARRAY_BRACKETS.end);
  }

  #writeFields(table: LuaTable, depth: number): void {
    let turns = 0;
    this.#writeByte(OBJECT_BRACES.begin);
    for (let at = table.advanceCursor(0); at >= 0; at = table.advanceCursor(at)) {
      const key = table.keyAt(at) as LuaValue;
      if (turns > 0) this.#writeByte(COMMA);
      if (typeof key === 'string') this.#writeString(key);
      else if (typeof key === 'number') {
        this.#writeByte(QUOTE);
        this.#writeNumber(key);
        this.#writeByte(QUOTE);
      } else throwUnserialisable(key, 'table key must be a number or string');
      this.#writeByte(COLON);
      this.#writeValue(table.valueAt(at), depth);
      if (++turns % ITEMS_PER_FUEL_CHARGE === 0) this.#host.chargeFuel(ITEMS_PER_FUEL_CHARGE * ITEM_FUEL);
    }
    this.#writeByte(OBJECT_BRACES.end);
  }

  #writeNumber(value: number): void {
    // Zero is excluded because it may be -0.
    const isCount = value > 0 && value < FAST_WRITE_VALUE_LIMIT && value === Math.floor(value);
    const { precision } = this.#options;
    const buffer = this.#reserve(MAX_NUMBER_BYTES);
    const end =
      isCount && precision >= MAX_SMALL_INTEGER_DIGITS
        ? writeSmallInteger(buffer, this.#bufferLength, value)
        : writeGFast(buffer, this.#bufferLength, value, precision);
    if (end !== undefined) this.#bufferLength = end;
    else
      this.#writeUnescaped(Number.isFinite(value) ? formatG(value, precision) : this.#formatNonFinite(value));
  }

  #formatNonFinite(value: number): string {
    if (this.#options.encodeInvalid === 'off') throwUnserialisable(value, 'must not be NaN or Inf');
    if (this.#options.encodeInvalid === 'null') return 'null';
    return Number.isNaN(value) ? 'nan' : value > 0 ? 'inf' : '-inf';
  }

  #writeString(text: string): void {
    if (text.length > ESCAPE_PRESCAN_THRESHOLD && this.#tryAppendUnescaped(text)) return;
    const buffer = this.#reserve(text.length * MAX_ESCAPE_BYTES + 2);
    buffer[this.#bufferLength] = QUOTE;
    const end = writeEscaped(buffer, this.#bufferLength + 1, text);
    buffer[end] = QUOTE;
    this.#bufferLength = end + 1;
  }

  /**
   * Appends a long string directly to the output, bypassing the buffer. Does nothing and returns false if the string
   * needs escaping and is short enough to be escaped in the buffer.
   */
  #tryAppendUnescaped(text: string): boolean {
    const isPlain = text.search(NEEDS_ESCAPE_PATTERN) < 0;
    if (!isPlain && text.length <= MAX_BUFFERED_STRING_LENGTH) return false;
    this.#writeByte(QUOTE);
    this.#flush();
    this.#flushedText += isPlain ? text : mapBytes(this.#host, text, escapeText);
    this.#writeByte(QUOTE);
    return true;
  }
}

/**
 * Converts the first `MAX_SHORT_OUTPUT_BYTES` bytes to a string. This is twice as fast as `latin1Slice`, which calls into Node's C++
 * code.
 */
function shortOutputToString(buffer: Buffer): string {
  const at = (index: number): number => buffer[index]!;
  // biome-ignore format: one argument per line would fill a page
  return String.fromCharCode(
    at(0), at(1), at(2), at(3), at(4), at(5), at(6), at(7), at(8), at(9), at(10), at(11),
    at(12), at(13), at(14), at(15), at(16), at(17), at(18), at(19), at(20), at(21), at(22), at(23),
  );
}

function throwUnserialisable(value: LuaValue, reason: string): never {
  return raise(`Cannot serialise ${typeName(value)}: ${reason}`);
}

/** Returns the largest index if all keys are positive integers, 0 for an empty table, and -1 for an object. */
function arrayLength(table: LuaTable, options: CjsonOptions): number {
  let max = 0;
  let items = 0;
  for (let at = table.advanceCursor(0); at >= 0; at = table.advanceCursor(at)) {
    const key = table.keyAt(at);
    if (typeof key !== 'number' || key < 1 || Math.floor(key) !== key) return -1;
    if (key > max) max = toCInt(key);
    items++;
  }
  const isSparse = options.sparseRatio > 0 && max > items * options.sparseRatio && max > options.sparseSafe;
  if (!isSparse) return max;
  return options.sparseConvert ? -1 : throwUnserialisable(table, 'excessively sparse array');
}

const INT_MAX = 0x7fffffff;

/** lua-cjson keeps the largest index in a C int, so an index that is too large becomes INT_MIN. */
function toCInt(key: number): number {
  return key <= INT_MAX ? key : -INT_MAX - 1;
}

/** `JSON.stringify` escapes the same way as lua-cjson, except for the slash and DEL. */
function escapeText(text: string): string {
  if (!text.includes('/') && !text.includes('\x7f')) return JSON.stringify(text).slice(1, -1);
  const out = Buffer.allocUnsafe(text.length * MAX_ESCAPE_BYTES);
  return out.latin1Slice(0, writeEscaped(out, 0, text));
}

/**
 * Writes a string to `out` with JSON escapes, and returns the offset after it. `out` must have enough space even if
 * every byte is escaped. A longer string is first copied to the end of that space and read from there, because V8 reads
 * a buffer faster than a string.
 */
function writeEscaped(out: Buffer, start: number, text: string): number {
  const { length } = text;
  let end = start;
  if (length <= MAX_SHORT_OUTPUT_BYTES)
    for (let i = 0; i < length; i++) end = writeByte(out, end, text.charCodeAt(i));
  else {
    const copy = start + length * (MAX_ESCAPE_BYTES - 1);
    out.latin1Write(text, copy, length);
    // A local is faster to read in this loop than the module's variable.
    const escapes = ESCAPE_LETTER_BY_BYTE;
    for (let i = copy; i < copy + length; i++) {
      const code = out[i]!;
      if (escapes[code] === 0) out[end++] = code;
      else end = writeByte(out, end, code);
    }
  }
  return end;
}

function writeByte(out: Buffer, at: number, code: number): number {
  const letter = ESCAPE_LETTER_BY_BYTE[code]!;
  if (letter === 0) {
    out[at] = code;
    return at + 1;
  }
  out[at] = BACKSLASH;
  out[at + 1] = letter;
  return letter === 0x75 ? at + 2 + out.latin1Write(code.toString(16).padStart(4, '0'), at + 2) : at + 2;
}

function isMarkedArray(metatable: LuaTable, { marksArrays }: CjsonOptions): boolean {
  const mark = marksArrays === undefined ? undefined : metatable.get(ARRAY_MARKER_FIELD);
  return mark !== undefined && mark !== false;
}
