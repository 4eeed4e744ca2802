/**
 * A string value is stored as a ByteString, as a safe integer after commands such as INCR, or as a StringBuffer after
 * it was modified in place.
 */
import { type ByteString, bytes, EMPTY, toBuffer } from '../../../base/bytes.ts';
import { WRONG_TYPE } from '../../../base/error-reply.ts';
import { parseInt64 } from '../../../base/number/number.ts';
import { StringBuffer } from './string-buffer.ts';
import type { DatabaseContext, Value } from './value.ts';

export type StringValue = ByteString | number | StringBuffer;

/** Longest string that OBJECT ENCODING calls `embstr`. */
const MAX_EMBSTR_LENGTH = 44;
/** Maximum length of a 64-bit integer in decimal. */
const MAX_INT64_DIGITS = 20;

/** Looks up a string for reading. @throws ErrorReply WRONGTYPE if the key holds another type */
export function lookUpStringForRead(keys: DatabaseContext, key: ByteString): StringValue | undefined {
  return expectString(keys.db.lookUpForRead(key));
}

/** Looks up a string for writing. @throws ErrorReply WRONGTYPE if the key holds another type */
export function lookUpStringForWrite(keys: DatabaseContext, key: ByteString): StringValue | undefined {
  return expectString(keys.db.lookUpForWrite(key));
}

/** Asserts that a value is a string or missing. @throws ErrorReply WRONGTYPE if it has another type */
export function expectString(value: Value | undefined): StringValue | undefined {
  if (value === undefined || isString(value)) return value;
  throw WRONG_TYPE;
}

export function isString(value: Value): value is StringValue {
  return typeof value !== 'object' || value.type === 'string';
}

/** Returns the value as a ByteString. */
export function textOf(value: StringValue): ByteString {
  if (typeof value === 'string') return value;
  return typeof value === 'number' ? bytes(String(value)) : value.text();
}

export function stringLength(value: StringValue): number {
  return typeof value === 'number' ? String(value).length : value.length;
}

/** Returns the bytes from `start` up to, but not including, `end`. */
export function sliceOf(value: StringValue, start: number, end: number): ByteString {
  if (typeof value === 'object') return value.slice(start, end);
  return bytes(textOf(value).slice(start, end));
}

/** Returns the value as a Buffer. Read it immediately, because the next write may change it. */
export function viewOf(value: StringValue): Buffer {
  return typeof value === 'object' ? value.view() : toBuffer(textOf(value));
}

/** Returns the byte at `position`, or 0 if that is past the end. */
export function byteAt(value: StringValue, position: number): number {
  if (typeof value === 'object') return value.byteAt(position);
  const text = textOf(value);
  return position < text.length ? text.charCodeAt(position) : 0;
}

/** Parses the value as a 64-bit integer. Returns undefined if it isn't one. */
export function integerOf(value: StringValue): number | bigint | undefined {
  return typeof value === 'number' ? value : parseInt64(textOf(value));
}

/**
 * Converts a value to a StringBuffer so that it can be modified in place; a missing value becomes an empty one. If this
 * returns a new object, the caller must store it at the key after modifying it.
 */
export function toStringBuffer(value: StringValue | undefined): StringBuffer {
  return typeof value === 'object' ? value : new StringBuffer(value === undefined ? EMPTY : textOf(value));
}

/** Returns the encoding name for OBJECT ENCODING. */
export function stringEncoding(value: StringValue): string {
  if (typeof value === 'number') return 'int';
  if (typeof value !== 'string') return value.encoding();
  if (value.length <= MAX_INT64_DIGITS && parseInt64(value) !== undefined) return 'int';
  return value.length <= MAX_EMBSTR_LENGTH ? 'embstr' : 'raw';
}
