/** Constant folding: the arithmetic that the compiler performs when both operands are numeric literals. */
import { power } from '../libm/power.ts';

export type Fold = (a: number, b: number) => number;

export const FOLD = {
  add: (a, b) => a + b,
  subtract: (a, b) => a - b,
  multiply: (a, b) => a * b,
  divide: (a, b) => a / b,
  modulo: (a, b) => a - Math.floor(a / b) * b,
  power,
  negate: (a) => -a,
} satisfies Record<string, Fold>;
