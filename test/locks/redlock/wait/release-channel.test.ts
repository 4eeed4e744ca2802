/** The subscriptions of waiting callers. */
import { expect, it } from 'vitest';
import { Redlock } from '../../../../src/redlock.ts';
import { Network } from '../../../support/redlock/virtual-network.ts';

it('opens no subscriber connection while its client is closed, because that would keep the process alive', async () => {
  const network = new Network(1, [1, 1], 1);
  const [holder, waiter] = [network.connect(), network.connect()];
  const client = { isClosed: false, subscribeCount: 0 };
  const subscribe = async () => {
    client.subscribeCount++;
    throw new Error('the connection was lost');
  };
  const instance = { ...waiter[0]!, subscribe, isClosed: () => client.isClosed };
  await network.run(new Redlock(holder, { world: network.world }).acquire('job', 60_000));
  void new Redlock([instance], { world: network.world }).acquire('job', { waitMs: 50_000 }).catch(() => {});
  const countAttempts = async (isClosed: boolean) => {
    Object.assign(client, { isClosed, subscribeCount: 0 });
    await network.run(network.sleep(10_000));
    return client.subscribeCount;
  };
  expect(await countAttempts(false)).toBeGreaterThan(1);
  expect(await countAttempts(true)).toBe(0);
});
