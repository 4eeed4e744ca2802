/** Writes numbers into a buffer digit by digit, which is faster than building a string and copying it. */
import {
  DIGIT_GROUP_DIVISOR,
  DIGITS_PER_GROUP,
  fitsFastPath,
  POWERS_OF_TEN,
  roundedDigits,
} from './g-format.ts';

/** Exclusive upper limit for the numbers that this file can write. */
export const FAST_WRITE_VALUE_LIMIT = 1e9;
/** Below this value, C's `%g` uses exponential notation. */
const MIN_FIXED_NOTATION_VALUE = 1e-4;

const MINUS_CHAR_CODE = 45;
const POINT_CHAR_CODE = 46;
const ZERO_CHAR_CODE = 48;

/**
 * Writes a number like C's `%g`.
 * @returns the offset after the last byte written, or undefined if the caller must fall back to `formatG`
 */
export function writeGFast(
  out: Uint8Array,
  start: number,
  value: number,
  precision: number,
): number | undefined {
  const size = Math.abs(value);
  if (!(size >= MIN_FIXED_NOTATION_VALUE && size < FAST_WRITE_VALUE_LIMIT && fitsFastPath(size, precision)))
    return undefined;
  const places = precision - 1 - Math.floor(Math.log10(size));
  const digits = places < 0 ? undefined : roundedDigits(size, places, precision);
  if (digits === undefined) return undefined;
  let end = start;
  if (value < 0) out[end++] = MINUS_CHAR_CODE;
  const unit = POWERS_OF_TEN[places]!;
  const whole = Math.floor(digits / unit);
  end = writeSmallInteger(out, end, whole);
  const rest = digits - whole * unit;
  if (rest === 0) return end;
  out[end++] = POINT_CHAR_CODE;
  const high = Math.floor(rest / DIGIT_GROUP_DIVISOR);
  const highPlaces = Math.max(0, places - DIGITS_PER_GROUP);
  writePadded(out, end, high, highPlaces);
  writePadded(out, end + highPlaces, rest - high * DIGIT_GROUP_DIVISOR, places - highPlaces);
  end += places;
  while (out[end - 1] === ZERO_CHAR_CODE) end--;
  return end;
}

/** Writes a small non-negative integer, and returns the offset after it. */
export function writeSmallInteger(out: Uint8Array, start: number, count: number): number {
  let length = 1;
  for (let unit = 10; unit <= count; unit *= 10) length++;
  writePadded(out, start, count, length);
  return start + length;
}

/** Like `writeSmallInteger`, for any safe integer that isn't negative. */
export function writeSafeInteger(out: Uint8Array, start: number, value: number): number {
  if (value < DIGIT_GROUP_DIVISOR) return writeSmallInteger(out, start, value | 0);
  const high = Math.floor(value / DIGIT_GROUP_DIVISOR);
  const end = writeSafeInteger(out, start, high);
  writePadded(out, end, (value - high * DIGIT_GROUP_DIVISOR) | 0, DIGITS_PER_GROUP);
  return end + DIGITS_PER_GROUP;
}

function writePadded(out: Uint8Array, start: number, count: number, length: number): void {
  let rest = count;
  for (let at = start + length - 1; at >= start; at--) {
    const tens = (rest / 10) | 0;
    out[at] = ZERO_CHAR_CODE + rest - 10 * tens;
    rest = tens;
  }
}
