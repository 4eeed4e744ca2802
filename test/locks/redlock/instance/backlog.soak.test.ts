import { expect, it } from 'vitest';
import { Redlock } from '../../../../src/redlock.ts';
import { startBusyServer } from '../../../support/redlock/virtual-network.ts';

it('extends and releases more locks at once than fit into the backlog, and sends no request twice', async () => {
  const { network, instance, traffic } = startBusyServer(0.25);
  const locks = new Redlock([instance], { world: network.world, ttlMs: 600_000, restart: 'nothing' });
  const count = 11_000;
  const held = await network.run(
    Promise.all(Array.from({ length: count }, (_, index) => locks.acquire(`row${index}`))),
  );
  traffic.keys = 0;
  await network.run(Promise.all(held.map((lock) => lock.extend())));
  const releases = await network.run(Promise.all(held.map((lock) => lock.release())));
  expect(releases.filter(({ wasHeld }) => wasHeld)).toHaveLength(count);
  expect(traffic.keys).toBeLessThan(8.1 * count);
});
