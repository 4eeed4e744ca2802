/** Runs random walks in a test. */
import { expect } from 'vitest';
import { IS_SOAK } from '../../../support/effort.ts';
import { SEED } from '../../../support/seed.ts';
import { explain } from '../report.ts';
import { swarm } from './walk.ts';

/**
 * Only the soak takes new walks. A few in a thousand of those fail because the model lacks an assumption, and that must
 * not fail an unrelated change.
 */
export const FIRST_SEED = IS_SOAK ? Number(SEED) : 20_261_229;

export async function expectWalksToPass(firstSeed: number, count: number): Promise<void> {
  const { walks, moves, failure } = await swarm(
    Array.from({ length: count }, (_, index) => firstSeed + index),
  );
  if (failure !== undefined) {
    const { text } = await explain(failure.scenario, failure.counterexample);
    expect.fail(
      `${text}\nTo reproduce: npm run lab -- swarm --seed ${firstSeed + walks - 1} --walks 1 --messages`,
    );
  }
  expect(moves / walks).toBeGreaterThan(20);
}
