/** Longer swarm testing of the locks, and the shrinking of a walk that fails. */
import { expect, it } from 'vitest';
import { quickOrFull } from '../../../support/effort.ts';
import { editScripts } from '../../../support/lab/edited-script.ts';
import { SEED } from '../../../support/seed.ts';
import { expectWalksToPass } from './check.ts';
import { swarm } from './walk.ts';

it(
  `random walks through the model break no invariant and no guarantee (seed ${SEED})`,
  { timeout: 900_000 },
  () => expectWalksToPass(Number(SEED) + 1_000, quickOrFull(20, 2_000)),
);

it('a walk that fails is shrunk to a few moves', async () => {
  const scripts = editScripts(['since_ms + record.grace_ms', 'since_ms + record.grace_ms / 4']);
  // The first seed whose walk finds this mistake and shrinks that far. A change to the moves or their draw needs another.
  const { failure } = await swarm([16], { scripts });
  expect(failure?.counterexample.property).toBe('a server protects the locks that it has lost');
  expect(failure?.counterexample.choices.length).toBeLessThanOrEqual(5);
});
