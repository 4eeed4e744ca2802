/** A short random walk over server processes. `npm run soak -- replication --sockets` walks for longer, and adds the controls. */
import { describe, it } from 'vitest';
import { isInstalled } from '../../../support/redis/oracle.ts';
import { SEED } from '../../../support/seed.ts';
import { runWalk, SOCKET_SETUPS } from './setups.ts';

describe.concurrent(`every replica ends with its master's data (seed ${SEED})`, () => {
  for (const [at, [name, setup]] of Object.entries(SOCKET_SETUPS)
    .filter(([each]) => !each.endsWith('-alone'))
    .entries()) {
    const { server } = setup;
    const title = server === undefined ? name : `tidelock mixed with ${name} (needs ${server})`;
    it.skipIf(server !== undefined && !isInstalled(server))(title, async ({ expect }) => {
      const { comparisons } = await runWalk(setup, { seed: Number(SEED) + at, steps: 15 });
      expect(comparisons).toBeGreaterThan(0);
    });
  }
});
