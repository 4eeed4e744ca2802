/**
 * Fast path for C's `%g` with up to 14 digits, taking less than half the time of toPrecision. The number is scaled so
 * that the wanted digits form an integer. One multiplication by an exact power of ten has a rounding error below 0.01,
 * so the digits are correct unless the remainder is close to 0.5. In that case, and for very large or small numbers,
 * the caller uses the slow path.
 */

/** Powers of ten that are exact as doubles. */
export const POWERS_OF_TEN = Array.from({ length: 23 }, (_, i) => Number(`1e${i}`));
/**
 * The highest precision that the fast path supports. With more digits, the rounding error from scaling by a power of
 * ten would be too large.
 */
const MAX_FAST_PATH_PRECISION = 14;
const MIN_FAST_PATH_VALUE = 1e-8;
const MAX_FAST_PATH_VALUE = 1e21;
/** A fraction is split into two halves of this many digits, because V8 converts small integers to strings fastest. */
export const DIGITS_PER_GROUP = 7;
export const DIGIT_GROUP_DIVISOR = 1e7;

/**
 * Formats a number like C's `%g`, using the fast path.
 * @param precision the number of significant digits
 * @returns undefined if the caller must use the slow path
 */
export function formatGFast(value: number, precision: number): string | undefined {
  const size = Math.abs(value);
  if (!fitsFastPath(size, precision)) return undefined;
  const exponent = Math.floor(Math.log10(size));
  const places = precision - 1 - exponent;
  const digits = roundedDigits(size, places, precision);
  if (digits === undefined) return undefined;
  const sign = value < 0 ? '-' : '';
  if (exponent < -4 || exponent >= precision) {
    const unit = POWERS_OF_TEN[precision - 1]!;
    const first = Math.floor(digits / unit);
    return `${sign}${first}${formatFraction(digits - first * unit, precision - 1)}${formatExponent(exponent)}`;
  }
  if (exponent < 0) return `${sign}0${formatFraction(digits, places)}`;
  const unit = POWERS_OF_TEN[places]!;
  const whole = Math.floor(digits / unit);
  return `${sign}${whole}${formatFraction(digits - whole * unit, places)}`;
}

/** Whether the fast path supports this magnitude and precision. */
export function fitsFastPath(size: number, precision: number): boolean {
  return (
    precision >= 1 &&
    precision <= MAX_FAST_PATH_PRECISION &&
    size >= MIN_FAST_PATH_VALUE &&
    size < MAX_FAST_PATH_VALUE
  );
}

/** Returns the significant digits as an integer, or undefined if rounding errors could have changed them. */
export function roundedDigits(size: number, places: number, precision: number): number | undefined {
  const scaled = places >= 0 ? size * POWERS_OF_TEN[places]! : size / POWERS_OF_TEN[-places]!;
  const below = Math.floor(scaled);
  const rest = scaled - below;
  if (rest > 0.49 && rest < 0.51) return undefined;
  const digits = rest < 0.5 ? below : below + 1;
  // The logarithm is rounded too, so near a power of ten there may be one digit too many or too few.
  const isRight = digits >= POWERS_OF_TEN[precision - 1]! && digits < POWERS_OF_TEN[precision]!;
  return isRight ? digits : undefined;
}

/** Formats the decimal point and the digits after it, without trailing zeros. */
function formatFraction(digits: number, places: number): string {
  if (digits === 0) return '';
  let text: string;
  if (places > DIGITS_PER_GROUP) {
    const high = Math.floor(digits / DIGIT_GROUP_DIVISOR);
    const low = digits - high * DIGIT_GROUP_DIVISOR;
    text =
      low === 0
        ? padWithZeros(high, places - DIGITS_PER_GROUP)
        : padWithZeros(high, places - DIGITS_PER_GROUP) + padWithZeros(low, DIGITS_PER_GROUP);
  } else text = padWithZeros(digits, places);
  let end = text.length;
  while (text.charCodeAt(end - 1) === 48) end--;
  return `.${end === text.length ? text : text.slice(0, end)}`;
}

function padWithZeros(digits: number, length: number): string {
  const text = `${digits}`;
  return text.length < length ? text.padStart(length, '0') : text;
}

function formatExponent(exponent: number): string {
  const size = Math.abs(exponent);
  if (size < 10) return `${exponent < 0 ? 'e-0' : 'e+0'}${size}`;
  return `${exponent < 0 ? 'e-' : 'e+'}${size}`;
}
