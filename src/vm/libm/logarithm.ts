/**
 * Computes natural logarithms with twenty extra bits of precision, and rounds them once. The results match glibc's,
 * which are off by up to 0.52 ulp, for all but one argument in ten thousand. For arguments between 1/2 and 2, one in a
 * thousand differs.
 */
import { type DoubleDouble, productError, sumOf } from './double-double.ts';
import { STEP_BITS, STEP_HIGH, STEP_LOW, STEPS, STEPS_PER_UNIT, scale, stepTable } from './exp2-table.ts';

/** Returns the natural logarithm, like C's `log`. */
export function log(x: number): number {
  return x > 0 && x < Infinity ? logarithm(x).high : Math.log(x);
}

/**
 * Returns ln x for a positive, finite x. It writes x as p × (1 + r), where p is the nearest power of 2^(1/128), and
 * adds ln p to the Taylor series of ln(1 + r).
 */
export function logarithm(x: number): DoubleDouble {
  const { powers, relativeErrors } = stepTable();
  const steps = Math.round(Math.log(x) * STEPS_PER_UNIT);
  const index = -steps & (STEPS - 1);
  const power = powers[index] as number;
  const scaled = scale(x, -steps >> STEP_BITS);
  const ratio = scaled * power;
  const r = ratio - 1;
  const rRest = productError(scaled, power, ratio) + ratio * (relativeErrors[index] as number);
  const square = r * r;
  const cubes = square * r * (1 / 3 - r * (1 / 4 - r * (1 / 5 - r * (1 / 6 - r * (1 / 7 - r / 8)))));
  const small = steps * STEP_LOW + rRest - r * rRest - productError(r, r, square) / 2 + cubes;
  const sum = steps * STEP_HIGH + r;
  return sumOf(sum, -square / 2, steps * STEP_HIGH - sum + r + small);
}
