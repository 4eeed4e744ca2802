/** The callers in one process ask for permits together, but get them in the order of their calls. */

import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { Lock, LockOptions } from '../../../../../src/redlock.ts';
import { quickOrFull } from '../../../../support/effort.ts';
import { quickOrSlow, splitCases } from '../../../../support/quick-sample.ts';
import {
  advanceTime,
  advanceUntilSettled,
  DriftingWorld,
  type Node,
  serviceFixture,
} from '../../../../support/redlock/quorum.ts';
import { SEED } from '../../../../support/seed.ts';

const ROUND_TRIP_MS = 10;

const countStored = (nodes: readonly Node[]) =>
  Math.max(
    ...nodes.map(({ engine }) => (engine.call('KEYS', 'lock:permit:*[0-9]:{api}') as string[]).length),
  );

const workload = fc.record({
  servers: fc.constantFrom(1, 3),
  permits: fc.integer({ min: 2, max: 16 }),
  calls: fc.array(
    fc.record({
      process: fc.nat(2),
      startMs: fc.constantFrom(0, 0, 5, 20, 60),
      holdMs: fc.constantFrom(0, 15, 80),
      ttlMs: fc.constantFrom(5_000, 5_000, 5_000, 60_000),
    }),
    { minLength: 8, maxLength: 48, size: 'max' },
  ),
  delaysMs: fc.array(fc.constantFrom(0, 5, 10), { minLength: 1, maxLength: 7 }),
});

it('each process gets its permits in the order of its calls, whatever the rivals and delays', async () => {
  const property = fc.property(workload, async ({ servers, permits, calls, delaysMs }) => {
    const { trueClock, nodes, pod, pause } = serviceFixture(servers);
    const processes = [0, 1, 2].map(() => ({ locks: pod(), called: [] as number[], served: [] as number[] }));
    await processes[0]!.locks.using('warm', () => {});
    let [requests, holders, maxHolders] = [0, 0, 0];
    for (const node of nodes) {
      let lastReplyAtMs = 0;
      node.linkBehaviour = () => {
        // Replies arrive in the order of their requests, as on a connection.
        const nowMs = trueClock.monotonicMs();
        lastReplyAtMs = Math.max(lastReplyAtMs, nowMs + delaysMs[requests++ % delaysMs.length]!);
        return { requestDelayMs: 5, replyDelayMs: lastReplyAtMs - nowMs };
      };
    }
    const finished = calls.map(async ({ process, startMs, holdMs, ttlMs }, index) => {
      const { locks, called, served } = processes[process]!;
      await pause(startMs);
      called.push(index);
      await locks.using('api', { permits, ttlMs, waitMs: 60_000 }, async () => {
        served.push(index);
        maxHolders = Math.max(maxHolders, ++holders);
        await pause(holdMs);
        holders--;
      });
    });
    const { value } = await advanceUntilSettled(trueClock, Promise.all(finished), 5);
    if (value instanceof Error) throw value;
    for (const { called, served } of processes) expect(served).toEqual(called);
    expect(maxHolders).toBeLessThanOrEqual(permits);
    await advanceTime(trueClock, 100, 10);
    expect(countStored(nodes)).toBe(0);
  });
  await fc.assert(property, { seed: Number(SEED), numRuns: quickOrSlow(2, quickOrFull(10, 1_000)) });
});

describe.each(splitCases([1], [3]))('on %i servers', (servers) => {
  async function partlyTaken(permits: number, taken: number) {
    const { trueClock, nodes, pod } = serviceFixture(servers);
    const [rival, locks] = [pod(), pod()];
    await locks.using('warm', () => {});
    for (let count = 0; count < taken; count++) await rival.acquire('api', { permits });
    await advanceTime(trueClock, 20, 10);
    for (const node of nodes) node.linkBehaviour = () => ({ replyDelayMs: ROUND_TRIP_MS });
    return { trueClock, locks };
  }

  describe.each([
    ['one label', () => 'job'],
    ['different labels', (index: number) => `job-${index}`],
  ])('16 callers with %s', (_, labelOf) => {
    it.each([
      [6, 16],
      [16, 32],
      [12, 24],
    ])('get the last %i of %i permits in order, and soon', async (free, permits) => {
      const { trueClock, locks } = await partlyTaken(permits, permits - free);
      const served: [number, string][] = [];
      for (let index = 0; index < 16; index++)
        void locks
          .acquire('api', { permits, label: labelOf(index) })
          .then(({ value }) => served.push([index, value.replace(/.*@/, '')]));
      // The servers of a quorum may need another round trip to agree on a fencing token.
      await advanceTime(trueClock, (servers === 1 ? 3 : 5) * ROUND_TRIP_MS, ROUND_TRIP_MS);
      expect(served).toEqual(Array.from({ length: free }, (_, index) => [index, labelOf(index)]));
    });
  });

  it.each([3, 4, 5, 6])(
    "callers that have timed out don't take and discard the last caller's permit, with %i permits",
    async (permits) => {
      const { trueClock, locks } = await partlyTaken(permits, 1);
      const calls = Array.from({ length: permits }, (_, index) =>
        locks.acquire('api', { permits, waitMs: index === 0 || index === permits - 1 ? 100 : 5 }),
      );
      const served: Lock[] = [];
      for (const call of calls) call.then((lock) => served.push(lock)).catch(() => {});
      await advanceTime(trueClock, ROUND_TRIP_MS, ROUND_TRIP_MS);
      expect(served).toHaveLength(permits - 1);
    },
  );

  it("a caller whose every attempt is too late doesn't take the permits of younger callers", async () => {
    const { trueClock, nodes, pod } = serviceFixture(servers);
    const locks = pod();
    await locks.using('warm', () => {});
    for (const node of nodes) node.linkBehaviour = () => ({ replyDelayMs: 2 * ROUND_TRIP_MS });
    const hopeless = locks.acquire('api', { permits: 128, ttlMs: 1_000, minValidityMs: 980, waitMs: 500 });
    const calls = Promise.allSettled([hopeless, locks.acquire('api', { permits: 128, waitMs: 100 })]);
    const { value, tookMs } = await advanceUntilSettled(trueClock, calls, ROUND_TRIP_MS);
    expect(value).toMatchObject([{ reason: { reason: 'too-late' } }, { status: 'fulfilled' }]);
    expect(tookMs).toBeLessThan(800);
  });

  describe('a caller whose permit arrives before that of an older caller', () => {
    const SLOW_REPLY_MS = 150;

    async function overtake(options: LockOptions) {
      const { trueClock, nodes, pod } = serviceFixture(servers);
      const world = new DriftingWorld(trueClock);
      const locks = pod({ world });
      await locks.using('warm', () => {});
      await advanceTime(trueClock, 20, 10);
      const served: string[] = [];
      const call = async (name: string, replyDelayMs: number, own: LockOptions) => {
        for (const node of nodes) node.linkBehaviour = () => ({ replyDelayMs });
        const result = locks.acquire('api', { permits: 2, ...own }).then(
          (lock) => served.push(name) && lock,
          (error: unknown) => error,
        );
        await advanceTime(trueClock, 20, 10);
        return { result };
      };
      await call('older', SLOW_REPLY_MS, {});
      const { result } = await call('younger', 0, options);
      expect(served).toEqual([]);
      return { trueClock, world, nodes, locks, served, result };
    }

    it('waits for the older caller, and needs no second request', async () => {
      const { trueClock, served, result } = await overtake({});
      const { value } = await advanceUntilSettled(trueClock, result, 10);
      expect(served).toEqual(['older', 'younger']);
      expect((value as Lock).remainingMs).toBeLessThan(10_000 - SLOW_REPLY_MS);
    });

    it('takes the permit when its waitMs runs out', async () => {
      const { trueClock, served, result } = await overtake({ waitMs: 50 });
      await advanceUntilSettled(trueClock, result, 10);
      expect(served).toEqual(['younger']);
    });

    it('takes the permit before it has spent more than a quarter of its TTL waiting', async () => {
      const { trueClock, served, result } = await overtake({ ttlMs: 400 });
      const { value } = await advanceUntilSettled(trueClock, result, 10);
      expect(served).toEqual(['younger']);
      expect((value as Lock).remainingMs).toBeGreaterThan(280);
    });

    it('asks again if the permit has expired while the machine was suspended', async () => {
      const { trueClock, world, served, result } = await overtake({ ttlMs: 2_000, waitMs: 60_000 });
      world.step(2_000);
      const { value } = await advanceUntilSettled(trueClock, result, 10);
      expect(served).toEqual(['older', 'younger']);
      expect((value as Lock).remainingMs).toBeGreaterThan(1_900);
    });

    it('releases the permit if its signal aborts', async () => {
      const caller = new AbortController();
      const { trueClock, nodes, result } = await overtake({ signal: caller.signal });
      expect(countStored(nodes)).toBe(2);
      caller.abort('no longer needed');
      await advanceTime(trueClock, 0);
      expect([await result, countStored(nodes)]).toEqual(['no longer needed', 1]);
    });

    it('releases the permit before close resolves', async () => {
      const { trueClock, nodes, locks, served } = await overtake({});
      await advanceUntilSettled(trueClock, locks.close(), 10);
      expect([served, countStored(nodes)]).toEqual([[], 0]);
    });
  });
});
