/**
 * Shortens a test file in `npm test`. The slow suite also runs every test file that imports this module, with the other cases
 * and the longer searches. Its tests that aren't sampled run in both suites.
 */
import { IS_SOAK, sampleCases } from './effort.ts';

/** Set by vitest.config.ts. */
export const IS_SAMPLED = process.env.TEST_SUITE === 'quick' && !IS_SOAK;
const IS_REMAINDER = process.env.TEST_SUITE === 'slow' && !IS_SOAK;

/** Returns `quick` in `npm test`, and `slow` otherwise. */
export function quickOrSlow<T>(quick: T, slow: T): T {
  return IS_SAMPLED ? quick : slow;
}

/** Returns the `quick` cases in `npm test`, the `slow` ones in the slow suite, and both otherwise. */
export function splitCases<const T>(quick: readonly T[], slow: readonly T[]): readonly T[] {
  return IS_REMAINDER ? slow : quickOrSlow(quick, [...quick, ...slow]);
}

/** Splits the cases so that `npm test` runs `count` of them, chosen by the seed. */
export function quickSample<const T>(cases: readonly T[], count: number): readonly T[] {
  const sample = new Set(sampleCases([...cases.keys()], count));
  return cases.filter((_, index) => (IS_REMAINDER ? !sample.has(index) : !IS_SAMPLED || sample.has(index)));
}

/** Returns a fifth of a search's runs in `npm test`, and all of them otherwise. */
export function quickRuns(runs: number): number {
  return quickOrSlow(Math.ceil(runs / 5), runs);
}
