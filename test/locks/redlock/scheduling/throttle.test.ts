/** Bursts of calls on a server that is healthy, but works through them one by one. Time is virtual. */
import { expect, it } from 'vitest';
import { DEFAULT_LIMITS } from '../../../../src/locks/redlock/instance/limit.ts';
import { QuorumLocks } from '../../../../src/locks/redlock/wiring/quorum-locks.ts';
import { Redlock } from '../../../../src/redlock.ts';
import { startBusyServer } from '../../../support/redlock/virtual-network.ts';

const times = <T>(length: number, create: (index: number) => T) =>
  Array.from({ length }, (_, index) => create(index));

async function startThrottled() {
  const { network, instance } = startBusyServer(5);
  const locks = new QuorumLocks(
    [instance],
    { world: network.world },
    { limits: { ...DEFAULT_LIMITS, rounds: 8 } },
  );
  await network.run(locks.using('warm', {}, () => {}));
  return { network, locks };
}

it('grants a burst of locks in order, although it takes longer than their TTL and the default waitMs', async () => {
  const { network, locks } = await startThrottled();
  const order: number[] = [];
  await network.run(
    Promise.all(times(600, (index) => locks.using(`row${index}`, { ttlMs: 2_000 }, () => order.push(index)))),
  );
  expect(network.nowMs).toBeGreaterThan(10_000);
  expect(order).toEqual(times(600, (index) => index));
});

it('rejects a call in a burst as soon as its signal aborts, or the locks are closed', async () => {
  const { network, locks } = await startThrottled();
  const caller = new AbortController();
  const calls = times(20, (index) =>
    locks.acquire(`row${index}`, index === 19 ? { signal: caller.signal } : {}),
  );
  caller.abort(new Error('aborted'));
  await expect(calls.pop()).rejects.toThrow('aborted');
  const closing = locks.close();
  await Promise.all(calls.map((call) => expect(call).rejects.toThrow('the locks are closed')));
  await network.run(closing);
});

it('keeps working after one signal has aborted a whole burst', async () => {
  const { network, locks } = await startThrottled();
  const caller = new AbortController();
  const aborted = Promise.allSettled(
    times(30, (index) => locks.acquire(`row${index}`, { signal: caller.signal })),
  );
  caller.abort();
  await network.run(aborted);
  expect(
    await network.run(Promise.all(times(30, (index) => locks.using(`row${index}`, {}, () => index)))),
  ).toHaveLength(30);
});

it('refuses each of a steady stream of calls for a full semaphore within a few round trips', async () => {
  const { network, instance } = startBusyServer(0);
  const locks = new Redlock([instance], { world: network.world });
  await network.run(Promise.all(times(3, () => locks.acquire('api', { permits: 3 }))));
  const tookMs = times(200, async (index) => {
    await network.sleep(index / 4);
    const startMs = network.nowMs;
    expect(await locks.tryAcquire('api', { permits: 3 })).toBeUndefined();
    return network.nowMs - startMs;
  });
  expect(Math.max(...(await network.run(Promise.all(tookMs))))).toBeLessThan(3);
});

it("doesn't make a burst wait out an outage one part after another", async () => {
  const { network, locks } = await startThrottled();
  network.links[0]![0]!.setState('silent');
  const startMs = network.nowMs;
  const results = await network.run(
    Promise.allSettled(times(80, (index) => locks.tryAcquire(`row${index}`))),
  );
  expect(results.filter(({ status }) => status === 'rejected')).toHaveLength(80);
  expect(network.nowMs - startMs).toBeLessThan(12_000);
});

it.each([
  [0, 200],
  [80, 120],
  [80, 200],
])(
  'gives all free permits to a burst of tryAcquire, with %i of 200 taken and %i calls',
  async (taken, count) => {
    const { network, instance, traffic } = startBusyServer(0);
    const [locks, other] = times(2, () => new Redlock([instance], { world: network.world })) as [
      Redlock,
      Redlock,
    ];
    await network.run(Promise.all(times(taken, () => other.acquire('api', { permits: 200 }))));
    traffic.keys = 0;
    const permits = await network.run(
      Promise.all(times(count, () => locks.tryAcquire('api', { permits: 200 }))),
    );
    expect(permits.filter(Boolean)).toHaveLength(200 - taken);
    expect(traffic.keys).toBeLessThan(10 * count);
  },
);

it('inspects a free lock with a few commands, and finds the last of a thousand permits', async () => {
  const { network, instance } = startBusyServer(0);
  const [locks, engine] = [new Redlock([instance], { world: network.world }), network.engines[0]!];
  await network.run(locks.using('warm', () => {}));
  engine.call('CONFIG', 'RESETSTAT');
  expect(await network.run(locks.inspect('api'))).toBeUndefined();
  expect(
    Number(/total_commands_processed:(\d+)/.exec(String(engine.call('INFO', 'stats')))?.[1]),
  ).toBeLessThan(20);
  engine.call('SET', 'lock:permit:999:{api}', 'value@host:1|7', 'PX', 1_000);
  expect(await network.run(locks.inspect('api'))).toMatchObject({ slot: 999, token: 7 });
});
