/** Calls that ask for a permit without waiting. */

import { expect, it } from 'vitest';
import { Redlock } from '../../../../../src/redlock.ts';
import { splitCases } from '../../../../support/quick-sample.ts';
import { Network } from '../../../../support/redlock/virtual-network.ts';

const CALLS_PER_WORKER = 40;

it.each(splitCases([3], [8, 20]))(
  'tryUsing always gets one of %i permits if there are no more callers than that',
  async (permits) => {
    const network = new Network(1, [3, 3], 1, 3);
    const locks = new Redlock(network.connect(), { world: network.world });
    let refusalCount = 0;
    const work = async () => {
      for (let count = 0; count < CALLS_PER_WORKER; count++) {
        const { ran } = await locks.tryUsing('api', { permits }, () => network.sleep(15 * network.random()));
        if (!ran) refusalCount++;
        await network.sleep(2 * network.random());
      }
    };
    await network.run(Promise.all(Array.from({ length: permits }, work)));
    expect(refusalCount).toBe(0);
  },
);
