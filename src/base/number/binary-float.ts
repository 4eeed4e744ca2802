/**
 * Parses decimal and hexadecimal strings into binary floating point numbers, like strtod and strtold. The value is
 * computed exactly with BigInt, then rounded to nearest, ties to even. Used for hexadecimal doubles (number.ts) and for
 * the x87 long double (long-double.ts).
 */

/** A binary floating point format: value = mantissa × 2^exponent, exponent within bounds. */
export interface FloatFormat {
  /** Number of bits in the mantissa. */
  readonly mantissaBits: number;
  /** Minimum exponent of the mantissa's last bit, reached by the smallest denormal. */
  readonly minExponent: number;
  /** Maximum exponent of the last bit of a full-width mantissa. */
  readonly maxExponent: number;
}

/** A finite value of a format: (-1)^negative × mantissa × 2^exponent. */
export interface BinaryFloat {
  readonly negative: boolean;
  readonly mantissa: bigint;
  readonly exponent: number;
}

export const DOUBLE_FORMAT: FloatFormat = { mantissaBits: 53, minExponent: -1074, maxExponent: 971 };
export const LONG_DOUBLE_FORMAT: FloatFormat = { mantissaBits: 64, minExponent: -16445, maxExponent: 16320 };

/**
 * Every format overflows or underflows beyond this exponent (decimal or binary). Stopping here keeps the BigInts small.
 */
const MAX_EXPONENT = 40_000;

const DECIMAL_PATTERN = /^([+-]?)(\d*)(?:\.(\d*))?(?:e([+-]?\d+))?$/i;
const HEX_PATTERN = /^([+-]?)0x([0-9a-f]*)(?:\.([0-9a-f]*))?(?:p([+-]?\d+))?$/i;

/**
 * Parses a decimal or hexadecimal float. Returns undefined for invalid syntax, overflow, or a nonzero value that
 * underflows to zero (strtod sets ERANGE for these, and redis-server rejects them).
 */
export function parseBinaryFloat(text: string, format: FloatFormat): BinaryFloat | undefined {
  const isHex = /^[+-]?0x/i.test(text);
  const parts = (isHex ? HEX_PATTERN : DECIMAL_PATTERN).exec(text);
  if (parts === null) return undefined;
  const fraction = parts[3] ?? '';
  const digits = `${parts[2]}${fraction}`;
  if (digits === '') return undefined;
  const whole = BigInt(isHex ? `0x${digits}` : digits);
  const negative = parts[1] === '-';
  if (whole === 0n) return { negative, mantissa: 0n, exponent: 0 };
  const power = Number(parts[4] ?? 0) - fraction.length * (isHex ? 4 : 1);
  if (power > MAX_EXPONENT || power < -MAX_EXPONENT) return undefined;
  const rounded = isHex ? roundBinary(whole, power, false, format) : roundDecimal(whole, power, format);
  return rounded && rounded.mantissa !== 0n ? { negative, ...rounded } : undefined;
}

type Magnitude = Omit<BinaryFloat, 'negative'>;

/** Returns whole × 10^power, rounded to the format. */
function roundDecimal(whole: bigint, power: number, format: FloatFormat): Magnitude | undefined {
  if (power >= 0) return roundBinary(whole * powerOfTen(power), 0, false, format);
  const divisor = powerOfTen(-power);
  // Shift so that the quotient has two more bits than the mantissa. For the remainder, only zero or nonzero matters.
  const size = Number.isFinite(Number(whole)) ? Math.log2(Number(whole)) : bitLength(whole) - 1;
  const shift = Math.max(0, Math.ceil(format.mantissaBits + 3 - size - power * Math.log2(10)));
  const scaled = whole << BigInt(shift);
  const quotient = scaled / divisor;
  return roundBinary(quotient, -shift, quotient * divisor !== scaled, format);
}

/**
 * Rounds whole × 2^exponent to a format, or returns undefined on overflow. `sticky` means that the exact value is
 * slightly larger, by less than the last bit of `whole`; `whole` must then have at least two more bits than the
 * mantissa.
 */
export function roundBinary(
  whole: bigint,
  exponent: number,
  sticky: boolean,
  format: FloatFormat,
): Magnitude | undefined {
  const cut = Math.max(bitLength(whole) - format.mantissaBits, format.minExponent - exponent);
  if (cut <= 0)
    return exponent > format.maxExponent
      ? toMagnitudeIfInRange(whole, exponent, format)
      : { mantissa: whole, exponent };
  const shift = BigInt(cut);
  let mantissa = whole >> shift;
  const rest = whole - (mantissa << shift);
  const half = 1n << (shift - 1n);
  if (rest > half || (rest === half && (sticky || (mantissa & 1n) === 1n))) mantissa += 1n;
  const rounded = exponent + cut;
  return rounded < format.maxExponent
    ? { mantissa, exponent: rounded }
    : toMagnitudeIfInRange(mantissa, rounded, format);
}

/**
 * Returns the given mantissa and exponent, or undefined if their value overflows the format. A value with a short
 * mantissa may still fit, even if its exponent exceeds the format's maximum.
 */
function toMagnitudeIfInRange(
  mantissa: bigint,
  exponent: number,
  format: FloatFormat,
): Magnitude | undefined {
  return bitLength(mantissa) + exponent > format.mantissaBits + format.maxExponent
    ? undefined
    : { mantissa, exponent };
}

/** Returns the number of bits in a non-negative integer (0 for 0). */
function bitLength(value: bigint): number {
  const logarithm = Math.log2(Number(value));
  if (!Number.isFinite(logarithm)) return value === 0n ? 0 : value.toString(2).length;
  // The conversion to Number may have rounded the value up to the next power of two.
  const bits = Math.floor(logarithm) + 1;
  return value >> BigInt(bits - 1) === 0n ? bits - 1 : bits;
}

function powerOfTen(power: number): bigint {
  return SMALL_POWERS_OF_TEN[power] ?? 10n ** BigInt(power);
}

const SMALL_POWERS_OF_TEN: readonly bigint[] = Array.from({ length: 20 }, (_, power) => 10n ** BigInt(power));
