/**
 * ByteString: binary data stored in a JS string, one character per byte (latin1).
 * Strings already provide equality, ordering and use as Map keys, and V8 stores such a string in one byte per
 * character. `fromText` and `toText` convert to and from ordinary text (UTF-8).
 */

declare const brand: unique symbol;

declare global {
  /** Buffer methods that Node has had since v0.x and uses in its own streams, but that @types/node omits. */
  interface Buffer {
    latin1Slice(start?: number, end?: number): string;
    utf8Slice(start?: number, end?: number): string;
    latin1Write(text: string, offset?: number, length?: number): number;
  }
}

/**
 * Binary data stored in a string, one character (code 0 to 255) per byte. Use `Buffer.from(value, 'latin1')` to get the
 * bytes, and call `toString()` on the result to decode them as UTF-8.
 */
export type ByteString = string & { readonly [brand]: 'bytes' };

/** The character sequences that Lua counts as one line break. */
export const LINE_BREAK = /\r\n|\n\r|[\r\n]/g;

/** Casts a string to a ByteString. Every character must already be a byte, as in an ASCII literal. */
export function bytes(latin1: string): ByteString {
  return latin1 as ByteString;
}

export const EMPTY: ByteString = bytes('');

/** Above this length, the native search is faster than a loop (measured: equal at 12–16 characters). */
const MAX_ASCII_LOOP_LENGTH = 16;

/** Whether every character is ASCII, in which case the string is its own UTF-8 encoding. */
export function isAscii(value: string): boolean {
  if (value.length > MAX_ASCII_LOOP_LENGTH) return Buffer.byteLength(value) === value.length;
  let bits = 0;
  for (let i = value.length - 1; i >= 0; i--) bits |= value.charCodeAt(i);
  return bits <= 0x7f;
}

/** Encodes text as UTF-8. */
export function fromText(text: string): ByteString {
  return isAscii(text) ? bytes(text) : bytes(Buffer.from(text, 'utf8').latin1Slice());
}

/** Decodes UTF-8; malformed sequences become U+FFFD. */
export function toText(value: ByteString): string {
  return isAscii(value) ? value : Buffer.from(value, 'latin1').utf8Slice();
}

/** Copies a Buffer or typed array into a ByteString. */
export function fromBuffer(buffer: Uint8Array): ByteString {
  const view = Buffer.isBuffer(buffer)
    ? buffer
    : Buffer.from(buffer.buffer, buffer.byteOffset, buffer.byteLength);
  return bytes(view.latin1Slice());
}

/** Copies a ByteString into a new Buffer. */
export function toBuffer(value: ByteString): Buffer {
  return Buffer.from(value, 'latin1');
}

/** Lowercases ASCII letters and leaves other bytes unchanged. */
export function toLower(value: ByteString): ByteString {
  return bytes(isAscii(value) ? value.toLowerCase() : value.replace(/[A-Z]+/g, (run) => run.toLowerCase()));
}

/** Uppercases ASCII letters and leaves other bytes unchanged. */
export function toUpper(value: ByteString): ByteString {
  return bytes(isAscii(value) ? value.toUpperCase() : value.replace(/[a-z]+/g, (run) => run.toUpperCase()));
}

/** Compares byte by byte, then by length, like Redis's sdscmp. Returns a negative number, zero or a positive number. */
export function compareBytes(a: string, b: string): number {
  if (a === b) return 0;
  return a < b ? -1 : 1;
}

/** The longest ByteString, and therefore the longest value: V8's limit for strings, 24 bytes less than 512 MiB. */
export const MAX_STRING_BYTES = 2 ** 29 - 24;
