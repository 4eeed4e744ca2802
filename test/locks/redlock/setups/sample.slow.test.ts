/** A seeded sample of the lock setups on real servers. `npm run soak -- lock-setups` runs all pairs. */
import { describe, it } from 'vitest';
import { ManualWorld } from '../../../../src/base/world.ts';
import { SEED } from '../../../support/seed.ts';
import { missingPrograms, runSetup } from './run.ts';
import { DEPLOYMENTS, pairwiseSetups, refusalOf, titleOf } from './table.ts';

const world = new ManualWorld({ seed: Number(SEED) });
const all = pairwiseSetups(() => world.random());
/** One of each deployment. They run side by side, because they spend most of their time in grace periods. */
const sample = Object.keys(DEPLOYMENTS).flatMap((name) => {
  const working = all.filter((setup) => setup.deployment === name && refusalOf(setup) === undefined);
  return working[Math.floor(world.random() * working.length)] ?? [];
});

describe(`the locks keep their guarantees in a sample of option and server combinations (seed ${SEED})`, {
  concurrent: true,
  timeout: 180_000,
}, () => {
  for (const setup of [...sample, ...all.filter(refusalOf)]) {
    const missing = missingPrograms(setup);
    it.skipIf(missing.length > 0)(
      titleOf(setup) + missing.map((name) => ` (needs ${name})`).join(''),
      async () => {
        await runSetup(setup);
      },
    );
  }
});
