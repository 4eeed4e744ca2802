/** A call on a busy semaphore starts from what the previous call has found, instead of guessing a permit. */
import { describe, expect, it } from 'vitest';
import { advanceTime, advanceUntilSettled, serviceFixture } from '../../../../support/redlock/quorum.ts';

const PERMITS = { permits: 40 };

/** Leaves `freeCount` permits free, the highest ones. The last call of `locks` has scanned for its permit, and released it. */
async function busySemaphore(servers: number, freeCount: number) {
  const fixture = serviceFixture(servers);
  const { nodes, pod } = fixture;
  const [holders, locks] = [pod(), pod()];
  const take = () => holders.acquire('api', PERMITS);
  for (const lock of await Promise.all(Array.from({ length: PERMITS.permits }, take)))
    if (Number(lock.slot) >= PERMITS.permits - freeCount) await lock.release();
  /** Resolves to the call's permit, and to how often it has scanned and asked. */
  const call = async (options = PERMITS) => {
    const countScans = () => nodes[0]!.receivedScriptNames.filter((name) => name === 'scan').length;
    const [scans, { rounds }] = [countScans(), locks.counters];
    const lock = await locks.tryAcquire('api', options);
    await lock?.release();
    return { slot: lock?.slot, scans: countScans() - scans, rounds: locks.counters.rounds - rounds };
  };
  let first = await call();
  while (first.scans === 0) first = await call();
  return { ...fixture, locks, take, call, first };
}

describe.each([1, 3])('on %i servers', (servers) => {
  it('calls use each free permit that was found once, and then scan before they ask', async () => {
    const { call, first } = await busySemaphore(servers, 3);
    const calls = [await call(), await call(), await call()];
    expect(calls).toMatchObject([0, 0, 1].map((scans) => ({ scans, rounds: 1 })));
    expect([first, calls[0], calls[1]].map((each) => each?.slot).sort()).toEqual([37, 38, 39]);
  });

  it('a call with fewer permits never gets one that was found beyond its limit', async () => {
    const { call } = await busySemaphore(servers, 3);
    expect((await call({ permits: 37 })).slot).toBeUndefined();
  });

  it('a call finds another permit if the one that was free has been taken', async () => {
    const { take, call, first } = await busySemaphore(servers, 2);
    for (const lock of [await take(), await take()]) if (lock.slot === first.slot) await lock.release();
    expect(await call()).toEqual({ slot: first.slot, scans: 1, rounds: 2 });
  });

  it('only one call scans first if the semaphore has become full', async () => {
    const { take, call } = await busySemaphore(servers, 1);
    await take();
    expect([await call(), await call()]).toEqual(
      [2, 1].map((scans) => ({ slot: undefined, scans, rounds: 1 })),
    );
  });

  it('a later call asks without scanning first', async () => {
    const { trueClock, take, call } = await busySemaphore(servers, 1);
    await take();
    await advanceTime(trueClock, 200, 50);
    expect(await call()).toMatchObject({ scans: 1 });
  });

  it.each([
    [1_500, 1_500],
    [50, 1_000],
    [0, 10_000],
  ])(
    'with waitMs: %i, servers that freeze before the scan are reported after %i ms',
    async (waitMs, expectedMs) => {
      const { trueClock, nodes, locks } = await busySemaphore(servers, 1);
      for (const node of nodes) node.linkBehaviour = () => ({ fault: 'request-lost' });
      const call = locks.acquire('api', { ...PERMITS, waitMs });
      const { value, tookMs } = await advanceUntilSettled(trueClock, call, 50);
      expect(value).toMatchObject({
        isContention: false,
        message: expect.stringContaining('no answer within'),
      });
      expect(tookMs).toBeLessThanOrEqual(expectedMs + 100);
    },
  );
});
