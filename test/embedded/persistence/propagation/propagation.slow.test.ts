/**
 * Tests that the server can load what it wrote, whatever the commands. `npm run fuzz -- propagation` searches for
 * longer.
 */
import { expect, it } from 'vitest';
import { COMPAT_SERVERS } from '../../../../src/embedded/compat/compat.ts';
import { Engine } from '../../../../src/embedded/engine/engine.ts';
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

it("a replica gets XCLAIM's LASTID even if the only entry is released and deleted", async () => {
  await using master = new Engine();
  await using replica = new Engine();
  master.on('effect', (group) => {
    for (const { argv } of group) replica.call(argv[0]!, ...argv.slice(1));
  });
  const requests =
    'XADD s 1-1 f v; XGROUP CREATE s g 0; XREADGROUP GROUP g c STREAMS s >; XNACK s g FATAL IDS 1 1-1; XDEL s 1-1; XCLAIM s g c 0 1-1 LASTID 3-1';
  for (const request of requests.split('; ')) master.call(...(request.split(' ') as [string]));
  expect(replica.call('XINFO', 'GROUPS', 's')).toMatchObject([{ 'last-delivered-id': '3-1' }]);
});

it('the fuzzer generates a request that changes data for every write command', () => {
  expect(ineffectiveCommands()).toEqual([]);
});
