/** Callers that don't conflict don't wait for each other. Time is virtual, so a duration is a count of round trips. */
import { describe, expect, it } from 'vitest';
import type { LockOptions, Redlock } from '../../../../src/redlock.ts';
import { splitCases } from '../../../support/quick-sample.ts';
import { dropInFixture } from '../../../support/redlock/drop-in.ts';
import { advanceTime, advanceUntilSettled, serviceFixture } from '../../../support/redlock/quorum.ts';

const ROUND_TRIP_MS = 10;
const CALLERS = 40;

async function distantService(servers: number) {
  const fixture = serviceFixture(servers);
  const { trueClock, nodes, pod } = fixture;
  const locks = pod();
  await locks.using('warm', () => {});
  await advanceTime(trueClock, 20, 10);
  for (const node of nodes) node.linkBehaviour = () => ({ replyDelayMs: ROUND_TRIP_MS });
  const countRoundTrips = async (calls: readonly Promise<unknown>[]) => {
    const { value, tookMs } = await advanceUntilSettled(trueClock, Promise.all(calls), ROUND_TRIP_MS);
    if (value instanceof Error) throw value;
    return tookMs / ROUND_TRIP_MS;
  };
  return { ...fixture, locks, countRoundTrips };
}

const times = <T>(count: number, make: (index: number) => T) =>
  Array.from({ length: count }, (_, i) => make(i));

/** The bound includes one round trip in which the servers of a quorum agree on fencing tokens. */
const KINDS: readonly (readonly [string, number, (locks: Redlock, index: number) => Promise<unknown>])[] = [
  ['a mutex each', 2, (locks, i) => locks.acquire(`name:${i}`)],
  ['a reentrant lock each', 2, (locks, i) => locks.acquire(`name:${i}`, { reentrant: true })],
  ['a fair lock each', 3, (locks, i) => locks.acquire(`name:${i}`, { fair: true })],
  ['two names each', 2, (locks, i) => locks.acquire([`a:${i}`, `b:${i}`])],
  ['one read lock', 2, (locks) => locks.acquire('book', { shared: true })],
  ['one read lock on two names', 2, (locks) => locks.acquire(['a', 'b'], { shared: true })],
  ['one of 128 permits', 2, (locks) => locks.acquire('api', { permits: 128 })],
  ['one of 40 permits', 2, (locks) => locks.acquire('api', { permits: CALLERS })],
  [
    'a job each, from start to end,',
    6,
    (locks, i) => locks.runOnce(`job:${i}`, { periodMs: 60_000 }, () => {}),
  ],
  [
    'an election each',
    2,
    (locks, i) => new Promise((won) => locks.elect(`role:${i}`, () => new Promise(won))),
  ],
];

describe.each(splitCases([1], [3]))('on %i servers', (servers) => {
  it.each(KINDS)('40 callers get %s within %i round trips', async (_, maxRoundTrips, call) => {
    const { locks, countRoundTrips } = await distantService(servers);
    expect(await countRoundTrips(times(CALLERS, (i) => call(locks, i)))).toBeLessThanOrEqual(maxRoundTrips);
  });

  it('40 callers of the drop-in get a lock each within 2 round trips', async () => {
    const { trueClock, nodes, pod } = dropInFixture(servers);
    const redlock = pod();
    await redlock.acquire(['warm'], 10_000);
    await advanceTime(trueClock, 20, 10);
    for (const node of nodes) node.linkBehaviour = () => ({ replyDelayMs: ROUND_TRIP_MS });
    const calls = Promise.all(times(CALLERS, (i) => redlock.acquire([`name:${i}`], 10_000)));
    const { value, tookMs } = await advanceUntilSettled(trueClock, calls, ROUND_TRIP_MS);
    expect(value).toHaveLength(CALLERS);
    expect(tookMs).toBeLessThanOrEqual(2 * ROUND_TRIP_MS);
  });

  it('40 callers find the last 40 of 128 permits within 6 round trips', async () => {
    const { locks, pod, countRoundTrips } = await distantService(servers);
    const take = (owner: Redlock, count: number) =>
      times(count, () => owner.acquire('api', { permits: 128 }));
    await countRoundTrips(take(pod(), 128 - CALLERS));
    expect(await countRoundTrips(take(locks, CALLERS))).toBeLessThanOrEqual(6);
  });

  it.each<[string, LockOptions, number, LockOptions]>([
    ['permits', { permits: CALLERS }, CALLERS, { permits: CALLERS }],
    ['a read lock', {}, 1, { shared: true }],
  ])(
    '40 callers that have had to wait for %s catch up within 8 round trips',
    async (_, held, count, wanted) => {
      const { trueClock, locks, pod, countRoundTrips } = await distantService(servers);
      const rival = pod();
      const taking = times(count, () => rival.acquire('name', held));
      await countRoundTrips(taking);
      const waiting = times(CALLERS, () => locks.acquire('name', wanted));
      await advanceTime(trueClock, 200, ROUND_TRIP_MS);
      for (const lock of await Promise.all(taking)) void lock.release();
      expect(await countRoundTrips(waiting)).toBeLessThanOrEqual(8);
    },
  );

  it('callers that arrive together for too few permits are served in order, with few requests', async () => {
    const { trueClock, locks, pause, countRoundTrips } = await distantService(servers);
    const order: number[] = [];
    const work = (i: number) => () => {
      order.push(i);
      return pause(300 + 50 * i);
    };
    const calls = times(12, (i) => locks.using('api', { permits: 3, waitMs: 60_000 }, work(i)));
    await advanceTime(trueClock, 250, ROUND_TRIP_MS);
    expect(locks.counters.rounds).toBeLessThanOrEqual(8);
    await countRoundTrips(calls);
    expect(order).toEqual(times(12, (i) => i));
  });
});

it('with 100 permits and 200 calls a second, the median wait is at most two round trips, and none is long', async () => {
  const { trueClock, locks, pause } = await distantService(1);
  const waitsMs: number[] = [];
  const calls = times(300, async (i) => {
    await pause(5 * i);
    const startMs = trueClock.monotonicMs();
    await locks.using('api', { permits: 100, waitMs: 2_000 }, () => {
      waitsMs.push(trueClock.monotonicMs() - startMs);
      return pause(50);
    });
  });
  expect((await advanceUntilSettled(trueClock, Promise.all(calls), 5)).value).toHaveLength(300);
  waitsMs.sort((a, b) => a - b);
  expect(waitsMs[150]).toBeLessThanOrEqual(2 * ROUND_TRIP_MS);
  expect(waitsMs.at(-1)).toBeLessThanOrEqual(8 * ROUND_TRIP_MS);
});

it("a reader doesn't overtake a writer that is waiting in its process", async () => {
  const { locks, countRoundTrips } = await distantService(1);
  const order: number[] = [];
  const calls = [true, true, false, true].map((shared, i) =>
    locks.using('book', { shared }, () => order.push(i)),
  );
  await countRoundTrips(calls);
  expect(order.slice(2)).toEqual([2, 3]);
});

it('a caller that gives up, whether first or not, blocks nobody', async () => {
  const { trueClock, locks, pod, countRoundTrips } = await distantService(1);
  const taking = pod().acquire('api', { permits: 1, label: 'rival' });
  await countRoundTrips([taking]);
  const [first, second, third] = [200, 100, 5_000].map((waitMs) =>
    locks.acquire('api', { permits: 1, waitMs }).catch((error: unknown) => error),
  );
  await advanceTime(trueClock, 300, ROUND_TRIP_MS);
  const refusal = { isContention: true, holder: { label: 'rival' } };
  expect([await first, await second]).toMatchObject([refusal, { ...refusal, reason: 'queued' }]);
  void (await taking).release();
  expect(await countRoundTrips([third!])).toBeLessThanOrEqual(2);
  expect(await third).toMatchObject({ isHeld: true });
});

it('a grace period costs a waiter no more requests if there are more permits', async () => {
  const { trueClock, node, pod } = serviceFixture();
  const locks = pod();
  await locks.using('warm', () => {});
  node.restartWith('kept');
  await expect(locks.tryAcquire('api', { permits: 128 })).rejects.toMatchObject({ attempts: 1 });
  const calls = Promise.all(times(CALLERS, () => locks.acquire('api', { permits: 128 })));
  expect((await advanceUntilSettled(trueClock, calls, 250)).value).toHaveLength(CALLERS);
  expect(locks.counters.rounds).toBeLessThan(3 * CALLERS);
});
