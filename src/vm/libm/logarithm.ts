/**
 * Natural logarithms, computed with twenty extra bits of precision and rounded once. glibc's results are off by up to
 * 0.52 ulp, and equal ours except for one argument in ten thousand (one in a thousand between 1/2 and 2).
 */
import { type Pair, productError, sumOf } from './pair.ts';
import { STEP, STEP_BITS, STEP_REST, STEPS, STEPS_PER_UNIT, scale, stepTable } from './step.ts';

/** C's log. */
export function log(x: number): number {
  return x > 0 && x < Infinity ? logarithm(x).high : Math.log(x);
}

/**
 * ln x for a positive, finite x: the logarithm of the nearest power of 2^(1/128), plus the series of ln(1 + r) for the
 * rest.
 */
export function logarithm(x: number): Pair {
  const { powers, rests } = stepTable();
  const steps = Math.round(Math.log(x) * STEPS_PER_UNIT);
  const index = -steps & (STEPS - 1);
  const power = powers[index] as number;
  const scaled = scale(x, -steps >> STEP_BITS);
  const ratio = scaled * power;
  const r = ratio - 1;
  const rRest = productError(scaled, power, ratio) + ratio * (rests[index] as number);
  const square = r * r;
  const cubes = square * r * (1 / 3 - r * (1 / 4 - r * (1 / 5 - r * (1 / 6 - r * (1 / 7 - r / 8)))));
  const small = steps * STEP_REST + rRest - r * rRest - productError(r, r, square) / 2 + cubes;
  const sum = steps * STEP + r;
  return sumOf(sum, -square / 2, steps * STEP - sum + r + small);
}
