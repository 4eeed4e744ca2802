/**
 * Emulates the 80-bit x86 long double, which Redis uses for INCRBYFLOAT and HINCRBYFLOAT. Parsing and formatting match
 * string2ld and ld2string (LD_STR_HUMAN) in Redis's util.c.
 */

import { type ByteString, bytes } from '../bytes.ts';
import { type BinaryFloat, LONG_DOUBLE_FORMAT, parseBinaryFloat, roundBinary } from './binary-float.ts';

/** A long double: a finite value, or an infinity. */
export type LongDouble = BinaryFloat | 'inf' | '-inf';

/** Length limit for a string that Redis parses as a long double (MAX_LONG_DOUBLE_CHARS). */
const MAX_LONG_DOUBLE_CHARS = 5 * 1024;
const PRINTED_DECIMAL_PLACES = 17;
const DECIMAL_SCALE_FACTOR = 10n ** BigInt(PRINTED_DECIMAL_PLACES);
const ZERO: BinaryFloat = { negative: false, mantissa: 0n, exponent: 0 };
const SMALL_INTEGER_PATTERN = /^-?\d{1,15}$/;

/**
 * Parses a long double like string2ld. Returns undefined for spaces, trailing text, NaN, overflow and underflow to 0.
 */
export function parseLongDouble(text: ByteString): LongDouble | undefined {
  if (text.length === 0 || text.length >= MAX_LONG_DOUBLE_CHARS) return undefined;
  const endsWithLetter = text.charCodeAt(text.length - 1) > 0x39;
  const infinity = endsWithLetter ? /^([+-]?)inf(inity)?$/i.exec(text) : null;
  if (infinity !== null) return infinity[1] === '-' ? '-inf' : 'inf';
  return parseBinaryFloat(text, LONG_DOUBLE_FORMAT);
}

/** Adds two values, rounding to a 64-bit mantissa. Returns undefined for NaN or infinity, which Redis rejects. */
export function addLongDouble(a: LongDouble, b: LongDouble): BinaryFloat | undefined {
  if (typeof a === 'string' || typeof b === 'string') return undefined;
  const exponent = Math.min(a.exponent, b.exponent);
  const sum = alignedSignedMantissa(a, exponent) + alignedSignedMantissa(b, exponent);
  if (sum === 0n) return ZERO;
  const negative = sum < 0n;
  const rounded = roundBinary(negative ? -sum : sum, exponent, false, LONG_DOUBLE_FORMAT);
  return rounded && { negative, ...rounded };
}

/** Returns a negative number, zero or a positive number if `a` is less than, equal to or greater than `b`. */
export function compareLongDoubles(a: LongDouble, b: LongDouble): number {
  if (typeof a === 'string' || typeof b === 'string')
    return a === b ? 0 : a === 'inf' || b === '-inf' ? 1 : -1;
  const exponent = Math.min(a.exponent, b.exponent);
  return Math.sign(Number(alignedSignedMantissa(a, exponent) - alignedSignedMantissa(b, exponent)));
}

function alignedSignedMantissa(value: BinaryFloat, exponent: number): bigint {
  const aligned = value.mantissa << BigInt(value.exponent - exponent);
  return value.negative ? -aligned : aligned;
}

/** Formats like `%.17Lf`, without trailing zeros. Negative zero becomes `0`. */
export function formatLongDouble(value: BinaryFloat): ByteString {
  const { mantissa, exponent } = value;
  if (exponent >= 0) return withSign(value.negative, (mantissa << BigInt(exponent)).toString());
  const shift = BigInt(-exponent);
  const scaled = mantissa * DECIMAL_SCALE_FACTOR;
  let quotient = scaled >> shift;
  const rest = scaled - (quotient << shift);
  const half = 1n << (shift - 1n);
  if (rest > half || (rest === half && (quotient & 1n) === 1n)) quotient += 1n;
  const digits = quotient.toString().padStart(PRINTED_DECIMAL_PLACES + 1, '0');
  const fraction = digits.slice(-PRINTED_DECIMAL_PLACES).replace(/(?<!0)0+$/, '');
  const whole = digits.slice(0, -PRINTED_DECIMAL_PLACES);
  return withSign(value.negative, fraction === '' ? whole : `${whole}.${fraction}`);
}

function withSign(negative: boolean, digits: string): ByteString {
  return bytes(negative && digits !== '0' ? `-${digits}` : digits);
}

/** The result of an addition, or why it failed: an operand isn't a number, or the sum isn't finite. */
export type FloatSum =
  | { readonly kind: 'sum'; readonly text: ByteString }
  | { readonly kind: 'bad-value' | 'bad-increment' | 'not-finite' };

/**
 * Adds two numbers given as text, with the precision of INCRBYFLOAT.
 * @example addFloatStrings(bytes('10.5'), bytes('0.1')) // { kind: 'sum', text: '10.6' }
 */
export function addFloatStrings(value: ByteString, increment: ByteString): FloatSum {
  if (SMALL_INTEGER_PATTERN.test(value) && SMALL_INTEGER_PATTERN.test(increment)) {
    return { kind: 'sum', text: bytes(String(Number(value) + Number(increment))) };
  }
  const a = parseLongDouble(value);
  if (a === undefined) return { kind: 'bad-value' };
  const b = parseLongDouble(increment);
  if (b === undefined) return { kind: 'bad-increment' };
  const sum = addLongDouble(a, b);
  return sum === undefined ? { kind: 'not-finite' } : { kind: 'sum', text: formatLongDouble(sum) };
}
