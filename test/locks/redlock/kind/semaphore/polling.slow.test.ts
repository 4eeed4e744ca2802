/** A client without pub/sub can't join the queue, so it depends on permits that are free for a moment. */
import { expect, it } from 'vitest';
import { Redlock } from '../../../../../src/redlock.ts';
import { NetworkLink } from '../../../../support/redlock/network.ts';
import { DriftingWorld, serviceFixture } from '../../../../support/redlock/quorum.ts';

async function countGrants(headStartMs: number): Promise<{ polled: number; subscribed: number }> {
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
  await trueClock.advanceAsync(headStartMs);
  const poller = startWorkers(false);
  await trueClock.advanceAsync(4_000);
  return { polled: poller.counters.grants, subscribed: subscriber.counters.grants };
}

it('serves a client without pub/sub while another process saturates the semaphore', async () => {
  const total = { polled: 0, subscribed: 0 };
  // The share of a single run varies widely with the moment at which the poller starts.
  for (const headStartMs of [400, 500, 600]) {
    const { polled, subscribed } = await countGrants(headStartMs);
    expect(polled).toBeGreaterThan(0);
    total.polled += polled;
    total.subscribed += subscribed;
  }
  expect(total.polled).toBeGreaterThan(total.subscribed / 20);
});
