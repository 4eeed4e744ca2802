/**
 * How much the expensive tests do. By default they run short searches and a seeded sample of their cases, which keeps CI
 * quick. `npm run soak -- tests`, or `SOAK=1` before any test command, runs them in full.
 */
import { createHash } from 'node:crypto';
import { SEED } from './seed.ts';

export const IS_SOAK = process.env.SOAK === '1';

/** Returns `full` in a soak run, and `quick` otherwise. */
export function quickOrFull<T>(quick: T, full: T): T {
  return IS_SOAK ? full : quick;
}

/**
 * Returns all cases in a soak run. Otherwise it returns `count` of them, chosen by the seed, in their original order.
 * @param row gives each row of a table its own sample
 */
export function sampleCases<T>(cases: readonly T[], count: number, row = ''): readonly T[] {
  if (IS_SOAK) return cases;
  const ranks = cases.map((_, index) => createHash('sha1').update(`${SEED} ${index}${row}`).digest('hex'));
  const chosen = new Set(ranks.toSorted().slice(0, count));
  return cases.filter((_, index) => chosen.has(ranks[index]!));
}
