/**
 * ByteString: binary data as a JS string of one character a byte (latin1).
 * Equality, Map keys and byte order come from the string type itself; V8 keeps one byte a character.
 * `fromText` and `toText` convert between it and ordinary text (UTF-8).
 */

declare const brand: unique symbol;

declare global {
  /** Long-standing Node methods (since v0.x, used by its own streams) that @types/node leaves out. */
  interface Buffer {
    latin1Slice(start?: number, end?: number): string;
    utf8Slice(start?: number, end?: number): string;
    latin1Write(text: string, offset?: number, length?: number): number;
  }
}

/** Binary data, one character (0–255) a byte. */
export type ByteString = string & { readonly [brand]: 'bytes' };

/** What Lua takes for one line break. */
export const LINE_BREAK = /\r\n|\n\r|[\r\n]/g;

/** Marks a string as binary data. Each character must be a byte already, as in an ASCII literal. */
export function bytes(latin1: string): ByteString {
  return latin1 as ByteString;
}

export const EMPTY: ByteString = bytes('');

/** Above this length, the native search is faster than a loop (measured: equal at 12–16 characters). */
const LOOP_LIMIT = 16;

/** True when every character is ASCII, so that text and bytes are the same string. */
export function isAscii(value: string): boolean {
  if (value.length > LOOP_LIMIT) return Buffer.byteLength(value) === value.length;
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

/** ASCII lower case; other bytes stay as they are. */
export function toLower(value: ByteString): ByteString {
  return bytes(isAscii(value) ? value.toLowerCase() : value.replace(/[A-Z]+/g, (run) => run.toLowerCase()));
}

/** ASCII upper case; other bytes stay as they are. */
export function toUpper(value: ByteString): ByteString {
  return bytes(isAscii(value) ? value.toUpperCase() : value.replace(/[a-z]+/g, (run) => run.toUpperCase()));
}

/** Compares by bytes, then by length, as the server does. Negative, zero or positive. */
export function compareBytes(a: string, b: string): number {
  if (a === b) return 0;
  return a < b ? -1 : 1;
}

/** The longest ByteString, and therefore the longest value: V8's limit for strings, 24 bytes less than 512 MiB. */
export const MAX_STRING_BYTES = 2 ** 29 - 24;
