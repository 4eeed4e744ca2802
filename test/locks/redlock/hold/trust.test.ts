/** Locks whose TTL exceeds the grace period, with default options. */

import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { Instance } from '../../../../src/client/instance.ts';
import { type Lock, LockLost } from '../../../../src/redlock.ts';
import { quickRuns } from '../../../support/quick-sample.ts';
import { dropInFixture } from '../../../support/redlock/drop-in.ts';
import { advanceTime, advanceUntilSettled, serviceFixture } from '../../../support/redlock/quorum.ts';

const MINUTE_MS = 60_000;
const HOUR_MS = 3_600_000;

/** A link that can go silent, as after the death of the server's machine. It reports no reconnects. */
function createLink() {
  const link = {
    isCut: false,
    wrap: ({ onReconnect: _, ...instance }: Instance): Instance => ({
      ...instance,
      evaluate: (...call) => (link.isCut ? new Promise(() => {}) : instance.evaluate(...call)),
    }),
  };
  return link;
}

describe.each([1, 3])('on %i servers', (count) => {
  it("a cut-off holder's signal aborts before a restarted server grants its lock again", async () => {
    const { trueClock, nodes, pod } = serviceFixture(count);
    const [link, rival] = [createLink(), pod()];
    await rival.using('warm-up', () => {});
    const snapshots = nodes.map(({ engine }) => engine.snapshot());
    const lock = await pod({}, link.wrap).acquire('job', MINUTE_MS);
    let reason: unknown;
    lock.signal.addEventListener('abort', () => (reason = lock.signal.reason));
    await advanceTime(trueClock, 15_000, 500);
    expect(lock.remainingMs).toBeGreaterThan(7_000);
    link.isCut = true;
    for (const [index, node] of nodes.entries()) node.restartWith(snapshots[index]!);
    const { value } = await advanceUntilSettled(
      trueClock,
      rival.using('job', () => reason),
      100,
    );
    expect(value).toMatchObject({ name: 'LockLost', message: expect.stringContaining('set maxTtlMs') });
  });

  it('an unconfirmed lock is still renewed until its callback ends', async () => {
    const { trueClock, nodes, pod, pause } = serviceFixture(count);
    const work = pod().using('job', 30_000, ({ signal }) => pause(90_000).then(() => signal.aborted));
    const outcome = work.catch((error: unknown) => error);
    await advanceTime(trueClock, 100, 50);
    for (const node of nodes) node.linkBehaviour = () => ({ fault: 'refused' });
    await advanceTime(trueClock, 14_000, 500);
    for (const node of nodes) node.linkBehaviour = () => ({});
    await advanceTime(trueClock, 70_000, 1_000);
    expect(await pod().tryAcquire('job')).toBeUndefined();
    expect((await advanceUntilSettled(trueClock, outcome, 1_000)).value).toBeInstanceOf(LockLost);
    expect((await pod().tryAcquire('job'))?.isHeld).toBe(true);
  });

  it('the polls of a few idle locks keep hundreds trusted', async () => {
    const { trueClock, node, pod } = serviceFixture(count);
    let requestedKeys = 0;
    const locks = pod({}, (instance) => ({
      ...instance,
      evaluate: (script, keys, ...rest) => {
        if (instance === node.instance)
          requestedKeys += keys.filter((key) => key.startsWith('lock:{')).length;
        return instance.evaluate(script, keys, ...rest);
      },
    }));
    const held = await Promise.all(
      Array.from({ length: 200 }, (_, index) => locks.acquire(`job${index}`, HOUR_MS)),
    );
    await advanceTime(trueClock, 100, 50);
    requestedKeys = 0;
    await advanceTime(trueClock, 30_000, 1_000);
    expect(requestedKeys).toBeLessThanOrEqual(16 * 15);
    expect(held.filter((lock) => lock.remainingMs < 5_000)).toEqual([]);
  });
});

it('a resting lock is never trusted once a rival has it, whatever the outages and restarts', async () => {
  const step = fc.record({
    ms: fc.integer({ min: 1, max: 24 }).map((half) => half * 500),
    isCut: fc.boolean(),
    restarts: fc.boolean(),
  });
  await fc.assert(
    fc.property(fc.array(step, { minLength: 2, maxLength: 5 }), async (steps) => {
      const { trueClock, node, pod } = serviceFixture();
      const [link, rival] = [createLink(), pod()];
      const holder = pod({}, link.wrap);
      // Only the sixteen polling locks survive a restart, so they would vouch for one that is gone.
      await Promise.all(Array.from({ length: 16 }, (_, index) => holder.acquire(`poller${index}`, HOUR_MS)));
      const snapshot = node.engine.snapshot();
      const resting = await holder.acquire('job', HOUR_MS);
      await advanceTime(trueClock, 3_000, 500);
      let taken: Lock | undefined;
      for (const { ms, isCut, restarts } of steps) {
        link.isCut = isCut;
        if (restarts) node.restartWith(snapshot);
        for (let left = ms; left > 0; left -= 500) {
          taken ??= await rival.acquire('job', { ttlMs: HOUR_MS, waitMs: 0 }).catch(() => undefined);
          await advanceTime(trueClock, 500, 500);
          // Reading `isHeld` would give the lock up for good, and so hide a trust that comes back.
          const isTrusted = resting.held.checkHeld() && resting.held.trustedMs >= 1;
          expect(
            isTrusted && taken !== undefined && node.holder('job')?.startsWith(taken.value) === true,
          ).toBe(false);
        }
      }
    }),
    { numRuns: quickRuns(25) },
  );
});

it('remainingMs, extend and minValidityMs stay within the trusted time, unless maxTtlMs raises it', async () => {
  const { pod } = serviceFixture();
  const lock = await pod().acquire('a', MINUTE_MS);
  expect([lock.remainingMs, await lock.extend()]).toEqual([9_898, 9_898]);
  await expect(pod().acquire('b', { ttlMs: MINUTE_MS, minValidityMs: 20_000 })).rejects.toThrow(
    'unless you set maxTtlMs',
  );
  const other = serviceFixture().pod({ maxTtlMs: MINUTE_MS });
  expect((await other.acquire('b', { ttlMs: MINUTE_MS, minValidityMs: 20_000 })).remainingMs).toBe(59_398);
});

it('work that blocks the event loop within its TTL succeeds, unless it asks whether the lock is held', async () => {
  const { trueClock, pod } = serviceFixture();
  expect(await pod().using('a', MINUTE_MS, () => void trueClock.advance(12_000))).toBeUndefined();
  const asking = pod().using('a', MINUTE_MS, (lock) => {
    trueClock.advance(12_000);
    lock.ensureValid();
  });
  await expect(asking).rejects.toThrow('set maxTtlMs');
});

it("the drop-in's signal names maxTtlMs, and its lock is extended until the callback ends", async () => {
  const { trueClock, node, pod, sleep } = dropInFixture();
  const work = pod().using(['a'], 30_000, (signal) => sleep(70_000).then(() => signal.error?.message));
  await advanceTime(trueClock, 100, 50);
  node.linkBehaviour = () => ({ fault: 'refused' });
  await advanceTime(trueClock, 14_000, 500);
  node.linkBehaviour = () => ({});
  await advanceTime(trueClock, 50_000, 100);
  expect(node.engine.call('EXISTS', 'a')).toBe(1);
  expect((await advanceUntilSettled(trueClock, work, 1_000)).value).toContain('set maxTtlMs');
});

it('idle locks poll for themselves while a server of their quorum is down', async () => {
  const { trueClock, nodes, pod } = serviceFixture(3);
  const locks = pod();
  const held = await Promise.all(
    Array.from({ length: 20 }, (_, index) => locks.acquire(`job${index}`, HOUR_MS)),
  );
  await advanceTime(trueClock, 5_000, 500);
  nodes[0]!.linkBehaviour = () => ({ fault: 'refused' });
  await advanceTime(trueClock, 6_000, 500);
  for (let step = 0; step < 20; step++) {
    await advanceTime(trueClock, 500, 500);
    expect(Math.min(...held.map(({ remainingMs }) => remainingMs))).toBeGreaterThan(7_000);
  }
});
