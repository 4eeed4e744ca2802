/** Runs random walks in a test. */
import { expect } from 'vitest';
import { explain } from '../report.ts';
import { swarm } from './walk.ts';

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
