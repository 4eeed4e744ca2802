/** Powers of two, with integer exponents and with exponents that are multiples of 1/128. Used by exp and log. */
import { productError } from './double-double.ts';

/** Number of table steps between one power of two and the next. */
export const EXP2_TABLE_SIZE = 128;
export const EXP2_TABLE_BITS = 7;
export const STEPS_PER_UNIT = EXP2_TABLE_SIZE / Math.LN2;

/**
 * The high part of ln 2 / 128 (`LN2_STEP_LOW` is the low part). It has few significant bits, so its multiples are exact.
 */
export const LN2_STEP_HIGH = Math.round((Math.LN2 / EXP2_TABLE_SIZE) * 2 ** 41) / 2 ** 41;
/** The rounding error of `Math.LN2`: ln 2 - Math.LN2. */
const LN2_LOW = 2.3190468138462996e-17;
export const LN2_STEP_LOW = Math.LN2 / EXP2_TABLE_SIZE - LN2_STEP_HIGH + LN2_LOW / EXP2_TABLE_SIZE;

/** A table of 2^(i/128) for i from 0 to 127, with the relative rounding error of each entry. */
export interface Exp2Table {
  readonly powers: Float64Array;
  readonly relativeErrors: Float64Array;
}

const exp2Table: Exp2Table = {
  powers: new Float64Array(EXP2_TABLE_SIZE),
  relativeErrors: new Float64Array(EXP2_TABLE_SIZE),
};

/** Returns the table, filling it on first use, which takes less than half a millisecond. */
export function getExp2Table(): Exp2Table {
  if (exp2Table.powers[0] === 0) fillTable();
  return exp2Table;
}

function fillTable(): void {
  const [step, stepRest] = computeFirstTableStep();
  let power = 1;
  let rest = 0;
  for (let i = 0; i < EXP2_TABLE_SIZE; i++) {
    exp2Table.powers[i] = power;
    exp2Table.relativeErrors[i] = rest / power;
    const product = power * step;
    const error = productError(power, step, product) + power * stepRest + rest * step;
    power = product + error;
    rest = product - power + error;
  }
}

/** 2^(1/128) and its rounding error, by taking the square root seven times. */
function computeFirstTableStep(): readonly [number, number] {
  let root = 2;
  let rest = 0;
  for (let i = 0; i < EXP2_TABLE_BITS; i++) {
    const next = Math.sqrt(root);
    const square = next * next;
    rest = (root - square - productError(next, next, square) + rest) / (2 * next);
    root = next;
  }
  return [root, rest];
}

/** The exponents of normal doubles are greater than -BIAS, and at most BIAS. */
const EXPONENT_BIAS = 1023;
/** The smallest normal double. Smaller values are denormal, and lose precision. */
export const MIN_NORMAL = 2 ** -1022;
/**
 * A cache of powers of two by exponent, because computing them with `**` would take longer than the rest of `exp` or
 * `log`.
 */
const powersOfTwo = new Float64Array(2 * EXPONENT_BIAS);

/** x × 2^exponent, rounded once (C's ldexp). The exponent must be within ±2000. */
export function scaleByPowerOfTwo(x: number, exponent: number): number {
  const known = powersOfTwo[exponent + EXPONENT_BIAS]!;
  if (known > 0) return x * known;
  if (exponent > -EXPONENT_BIAS && exponent < EXPONENT_BIAS)
    powersOfTwo[exponent + EXPONENT_BIAS] = 2 ** exponent;
  const half = exponent >> 1;
  return x * 2 ** half * 2 ** (exponent - half);
}

const scratchDouble = new Float64Array(1);
const scratchWords = new Int32Array(scratchDouble.buffer);
const HIGH_WORD_INDEX = new Int32Array(new Float64Array([1]).buffer)[1] === 0 ? 0 : 1;
/** How many bits of the mantissa are in the same 32-bit word as the exponent. */
const HIGH_MANTISSA_BITS = 20;

/** The integer part of log2 x, for a positive, finite x. */
export function exponentOf(x: number): number {
  if (x < MIN_NORMAL) return exponentOf(x * 2 ** 52) - 52;
  scratchDouble[0] = x;
  return (scratchWords[HIGH_WORD_INDEX]! >> HIGH_MANTISSA_BITS) - EXPONENT_BIAS;
}
