/** A seeded sample of the lock setups on real servers. `npm run soak -- lock-setups` runs all pairs. */
import { describe, it } from 'vitest';
import { ManualWorld } from '../../../../src/base/world.ts';
import { SEED } from '../../../support/seed.ts';
import { runSetupInItsRuntime } from './other-runtime.ts';
import { missingPrograms } from './run.ts';
import { DEPLOYMENTS, pairwiseSetups, refusalOf, type Setup, titleOf } from './table.ts';

const world = new ManualWorld({ seed: Number(SEED) });
const all = pairwiseSetups(() => world.random());
/**
 * One of each deployment, each with a different API if possible. They run side by side, because they spend most of their
 * time in grace periods.
 */
const sample: Setup[] = [];
for (const name of Object.keys(DEPLOYMENTS)) {
  const working = all.filter((setup) => setup.deployment === name && refusalOf(setup) === undefined);
  const withNewApi = working.filter((setup) => sample.every(({ api }) => api !== setup.api));
  const choices = withNewApi.length > 0 ? withNewApi : working;
  sample.push(choices[Math.floor(world.random() * choices.length)]!);
}

describe(`the locks keep their guarantees in a sample of option and server combinations (seed ${SEED})`, {
  concurrent: true,
  timeout: 180_000,
}, () => {
  for (const setup of [...sample, ...all.filter(refusalOf)]) {
    const missing = missingPrograms(setup);
    it.skipIf(missing.length > 0)(
      titleOf(setup) + missing.map((name) => ` (needs ${name})`).join(''),
      async () => {
        await runSetupInItsRuntime(setup);
      },
    );
  }
});
