/** A release grants the lock to the first waiter. */
import { describe, expect, it } from 'vitest';
import type { Instance } from '../../../../src/client/instance.ts';
import type { Lock } from '../../../../src/redlock.ts';
import {
  advanceTime,
  advanceUntilSettled,
  flushPending,
  serviceFixture,
} from '../../../support/redlock/quorum.ts';

const LONG = { waitMs: 60_000 };

describe.each([1, 3, 5])('on %i servers', (count) => {
  async function held() {
    const fixture = serviceFixture(count);
    const lock = await fixture.pod().acquire('job', 60_000);
    await advanceTime(fixture.trueClock, 20, 10);
    /** Starts another process that waits for the lock. */
    const join = async (options = {}, wrap?: (instance: Instance) => Instance) => {
      const waiting = fixture.pod({}, wrap).acquire('job', { ...LONG, ...options });
      waiting.catch(() => {});
      await advanceTime(fixture.trueClock, 2);
      return { waiting };
    };
    return { ...fixture, lock, join };
  }

  it('a release hands the lock to the waiter without another request, and its TTL starts at the release', async () => {
    const { trueClock, nodes, lock, join } = await held();
    const { waiting } = await join();
    await advanceTime(trueClock, 800, 100);
    for (const node of nodes) node.receivedScriptNames.length = 0;
    await lock.release();
    const { value, tookMs } = await advanceUntilSettled(trueClock, waiting);
    const next = value as Lock;
    expect([tookMs, next.token]).toEqual([0, lock.token + 1]);
    expect(new Set(nodes.flatMap(({ receivedScriptNames }) => receivedScriptNames))).toEqual(
      new Set(['release']),
    );
    expect(next.remainingMs).toBeGreaterThan(9_880);
    expect(next.remainingMs).toBeLessThanOrEqual(9_898);
    expect((await next.release()).wasHeld).toBe(true);
    expect(nodes.map((node) => node.holder('job'))).toEqual(nodes.map(() => null));
  });

  it.each([10_000, 60_000])('waiters with a TTL of %i ms are served in order', async (ttlMs) => {
    const { trueClock, lock, join } = await held();
    const order: number[] = [];
    const all = [];
    for (const place of [0, 1, 2, 3]) {
      const { waiting } = await join({ ttlMs });
      all.push(waiting.then((mine) => [order.push(place), mine.release()]));
    }
    await advanceTime(trueClock, 2_500, 100);
    await lock.release();
    expect([(await advanceUntilSettled(trueClock, Promise.all(all))).tookMs, order]).toEqual([
      0,
      [0, 1, 2, 3],
    ]);
  });

  it('a waiter that has crashed or aborted is skipped', async () => {
    const { trueClock, lock, join } = await held();
    const stops: (() => void)[] = [];
    await join({}, (instance) => ({
      ...instance,
      subscribe: async (...listening) => {
        const stop = (await instance.subscribe?.(...listening)) ?? (() => {});
        stops.push(stop);
        return stop;
      },
    }));
    const controller = new AbortController();
    await join({ signal: controller.signal });
    const { waiting } = await join();
    for (const stop of stops) stop();
    // The release and the abort happen at the same time.
    void lock.release();
    controller.abort();
    const { value, tookMs } = await advanceUntilSettled(trueClock, waiting);
    expect([(value as Lock).isHeld, tookMs]).toEqual([true, 0]);
  });

  it('a waiter whose hand-over message is lost takes the lock at its next poll', async () => {
    const { trueClock, lock, join } = await held();
    const { waiting } = await join({}, (instance) => ({
      ...instance,
      subscribe: async (channel) => (await instance.subscribe?.(channel, () => {})) ?? (() => {}),
    }));
    await lock.release();
    const { value, tookMs } = await advanceUntilSettled(trueClock, waiting, 50);
    expect((value as Lock).token).toBeGreaterThan(lock.token);
    expect(tookMs).toBeLessThanOrEqual(1_050);
  });

  it("a caller that wants two resources isn't starved by callers that keep queueing for one of them", async () => {
    const { trueClock, pod } = serviceFixture(count);
    let isOver = false;
    const hold = () => new Promise((resolve) => trueClock.setTimer(() => resolve(0), 5));
    const loops = [pod(), pod(), pod()].map(async (locks) => {
      while (!isOver) await locks.using('job', LONG, hold);
    });
    await advanceTime(trueClock, 30);
    const { value } = await advanceUntilSettled(
      trueClock,
      pod().using(['job', 'other'], { waitMs: 1_000 }, () => 'ran'),
    );
    isOver = true;
    await advanceUntilSettled(trueClock, Promise.all(loops));
    expect(value).toBe('ran');
  });
});

it("a server that has reloaded its data doesn't pass a released lock directly to a waiting caller", async () => {
  const { trueClock, node, pod } = serviceFixture();
  const lock = await pod().acquire('job');
  let isGranted = false;
  void pod()
    .acquire('job', LONG)
    .then(() => (isGranted = true));
  await advanceTime(trueClock, 2);
  // The connections stay open, as behind a proxy.
  node.engine.call('DEBUG', 'RELOAD');
  await lock.release();
  await flushPending();
  // The token 0 is a reservation, which the waiter can't use without asking.
  expect([isGranted, node.holder('job')]).toEqual([false, expect.stringMatching(/\|0$/)]);
});
