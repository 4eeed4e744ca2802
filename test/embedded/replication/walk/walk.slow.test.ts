/** A short random walk in this process. `npm run soak -- replication` walks for longer. */

import { expect, it } from 'vitest';
import { quickOrFull } from '../../../support/effort.ts';
import { SEED } from '../../../support/seed.ts';
import { IN_PROCESS_SETUPS, runWalk } from './setups.ts';

it.each(Object.entries(IN_PROCESS_SETUPS))(
  `every replica ends with its master's data: %s (seed ${SEED})`,
  async (_name, setup) => {
    const { comparisons } = await runWalk(setup, {
      seed: Number(SEED),
      steps: quickOrFull(60, 200),
    });
    expect(comparisons).toBeGreaterThan(0);
  },
);
