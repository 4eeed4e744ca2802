/**
 * Shortens a test file in `npm test`. The slow suite also runs every test file that imports this module, and runs it in
 * full, so CI still covers each case.
 */
import { IS_SOAK, sampleCases } from './effort.ts';

/** Set by vitest.config.ts. */
export const IS_SAMPLED = process.env.TEST_SUITE === 'quick' && !IS_SOAK;

/** Returns `quick` in `npm test`, and `slow` otherwise. */
export function quickOrSlow<T>(quick: T, slow: T): T {
  return IS_SAMPLED ? quick : slow;
}

/** Returns `count` of the cases in `npm test`, chosen by the seed, and all of them otherwise. */
export function quickSample<const T>(cases: readonly T[], count: number): readonly T[] {
  return quickOrSlow(sampleCases(cases, count), cases);
}

/** Returns a fifth of a search's runs in `npm test`, and all of them otherwise. */
export function quickRuns(runs: number): number {
  return quickOrSlow(Math.ceil(runs / 5), runs);
}
