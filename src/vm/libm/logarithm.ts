/**
 * Computes natural logarithms with twenty extra bits of precision, and rounds them once. The results match glibc's,
 * which are off by up to 0.52 ulp, for all but one argument in ten thousand. For arguments between 1/2 and 2, one in a
 * thousand differs.
 */
import { type DoubleDouble, productError, sumAsDoubleDouble } from './double-double.ts';
import {
  EXP2_TABLE_BITS,
  EXP2_TABLE_SIZE,
  getExp2Table,
  LN2_STEP_HIGH,
  LN2_STEP_LOW,
  STEPS_PER_UNIT,
  scaleByPowerOfTwo,
} from './exp2-table.ts';

/** Returns the natural logarithm, like C's `log`. */
export function log(x: number): number {
  return x > 0 && x < Infinity ? logAsDoubleDouble(x).high : Math.log(x);
}

/**
 * Returns ln x for a positive, finite x. It writes x as p × (1 + r), where p is the nearest power of 2^(1/128), and
 * adds ln p to the Taylor series of ln(1 + r).
 */
export function logAsDoubleDouble(x: number): DoubleDouble {
  const { powers, relativeErrors } = getExp2Table();
  const steps = Math.round(Math.log(x) * STEPS_PER_UNIT);
  const index = -steps & (EXP2_TABLE_SIZE - 1);
  const power = powers[index]!;
  const scaled = scaleByPowerOfTwo(x, -steps >> EXP2_TABLE_BITS);
  const ratio = scaled * power;
  const r = ratio - 1;
  const rRest = productError(scaled, power, ratio) + ratio * relativeErrors[index]!;
  const square = r * r;
  const cubes = square * r * (1 / 3 - r * (1 / 4 - r * (1 / 5 - r * (1 / 6 - r * (1 / 7 - r / 8)))));
  const small = steps * LN2_STEP_LOW + rRest - r * rRest - productError(r, r, square) / 2 + cubes;
  const sum = steps * LN2_STEP_HIGH + r;
  return sumAsDoubleDouble(sum, -square / 2, steps * LN2_STEP_HIGH - sum + r + small);
}
