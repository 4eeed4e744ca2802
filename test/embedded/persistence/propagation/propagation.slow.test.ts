/**
 * Tests that the server can load what it wrote, whatever the commands. `npm run fuzz -- propagation` searches for
 * longer.
 */
import { expect, it } from 'vitest';
import { COMPAT_SERVERS } from '../../../../src/embedded/compat/compat.ts';
import { SEED } from '../../../support/seed.ts';
import { ineffectiveCommands, search } from './round.ts';

const MODES = [undefined, ...COMPAT_SERVERS];

it.each(MODES)(
  `a replica, a snapshot and the AOF hold the master's data with compat %s (seed ${SEED})`,
  async (compat) => {
    const seed = Number(SEED) + 1000 * MODES.indexOf(compat);
    await expect(search({ compat, seed, samples: 2 })).resolves.toBeUndefined();
  },
);

it('the fuzzer generates a request that changes data for every write command', () => {
  expect(ineffectiveCommands()).toEqual([]);
});
