/**
 * sinh and cosh, computed from exp as glibc does. For small arguments, and for tanh, JS and glibc both use expm1, so
 * JS's own functions are used.
 */
import { exp } from './exponential.ts';

/** From this value up, e^-x is too small to affect e^x. */
const EXP_DOMINANCE_THRESHOLD = 22;

/** C's sinh. */
export function sinh(x: number): number {
  if (!(Math.abs(x) >= EXP_DOMINANCE_THRESHOLD)) return Math.sinh(x);
  return x < 0 ? -halfExp(-x) : halfExp(x);
}

/** C's cosh. */
export function cosh(x: number): number {
  const size = Math.abs(x);
  if (size >= EXP_DOMINANCE_THRESHOLD) return halfExp(size);
  if (!(size >= Math.LN2 / 2)) return Math.cosh(x);
  const growth = exp(size);
  return 0.5 * growth + 0.5 / growth;
}

/** e^x / 2, which can be finite when e^x is infinite. */
function halfExp(x: number): number {
  if (x < 709.78) return 0.5 * exp(x);
  const root = exp(0.5 * x);
  return 0.5 * root * root;
}
