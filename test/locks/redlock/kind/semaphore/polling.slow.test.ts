/** A client without pub/sub can't join the queue, so it depends on permits that are free for a moment. */
import { expect, it } from 'vitest';
import { Redlock } from '../../../../../src/redlock.ts';
import { NetworkLink } from '../../../../support/redlock/network.ts';
import { DriftingWorld, serviceFixture } from '../../../../support/redlock/quorum.ts';

it('serves a client without pub/sub while another process saturates the semaphore', async () => {
  const { trueClock, node, pause } = serviceFixture();
  const world = new DriftingWorld(trueClock);
  const startWorkers = (hasPubSub: boolean) => {
    const { instance } = new NetworkLink(trueClock, node, 2);
    const { subscribe: _, ...polling } = instance;
    const locks = new Redlock([hasPubSub ? instance : polling], { world });
    const work = async () => {
      for (;;) {
        const lock = await locks.acquire('api', { permits: 10 });
        await pause(25 + 50 * world.random());
        await lock.release();
      }
    };
    for (let count = 0; count < 30; count++) void work();
    return locks;
  };
  const subscriber = startWorkers(true);
  await trueClock.advanceAsync(500);
  const poller = startWorkers(false);
  await trueClock.advanceAsync(4_000);
  expect(poller.counters.grants).toBeGreaterThan(subscriber.counters.grants / 20);
});
