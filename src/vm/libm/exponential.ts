/**
 * Computes e^x with nine extra bits of precision, and rounds the result once. The nearest power of 2^(1/128) comes from
 * a table, and a short Taylor series covers the remainder. The result matches glibc's for all but about one argument in
 * a thousand; glibc's own error is up to 0.51 ulp.
 */
import { productError } from './double-double.ts';
import {
  EXP2_TABLE_BITS,
  EXP2_TABLE_SIZE,
  getExp2Table,
  LN2_STEP_HIGH,
  LN2_STEP_LOW,
  MIN_NORMAL,
  STEPS_PER_UNIT,
  scaleByPowerOfTwo,
} from './exp2-table.ts';

/** Outside these limits, the result underflows to 0 or overflows to infinity. */
const EXP_UNDERFLOW_LIMIT = -746;
const EXP_OVERFLOW_LIMIT = 710;

/** C's exp. */
export function exp(x: number): number {
  return expOfDoubleDouble(x, 0);
}

/** e^(x + rest), where `rest` holds the low-order bits that don't fit in `x`. */
export function expOfDoubleDouble(x: number, rest: number): number {
  if (!(x > EXP_UNDERFLOW_LIMIT && x < EXP_OVERFLOW_LIMIT)) return Math.exp(x);
  const { powers, relativeErrors } = getExp2Table();
  const steps = Math.round(x * STEPS_PER_UNIT);
  const index = steps & (EXP2_TABLE_SIZE - 1);
  const power = powers[index]!;
  const r = x - steps * LN2_STEP_HIGH - steps * LN2_STEP_LOW + rest;
  const series = r * r * (1 / 2 + r * (1 / 6 + r * (1 / 24 + r * (1 / 120 + r / 720))));
  const more = r + (relativeErrors[index]! + series);
  const product = power * more;
  const sum = power + product;
  const sumRest = power - sum + product + productError(power, more, product);
  const exponent = steps >> EXP2_TABLE_BITS;
  const result = scaleByPowerOfTwo(sum + sumRest, exponent);
  return result < MIN_NORMAL ? scaleToDenormal(sum, sumRest, exponent) : result;
}

/** (x + rest) × 2^exponent as a denormal double, rounded once. */
function scaleToDenormal(x: number, rest: number, exponent: number): number {
  const unit = 2 ** (exponent + 1074);
  const wholes = 2 ** 52;
  const sum = x * unit + wholes;
  return (sum + (wholes - sum + x * unit + rest * unit) - wholes) * Number.MIN_VALUE;
}
