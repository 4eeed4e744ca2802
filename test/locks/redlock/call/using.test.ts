/** `using`: a callback under a lock that is extended for as long as the callback takes. */
import { describe, expect, it } from 'vitest';
import type { Lock } from '../../../../src/locks/redlock/api/lock.ts';
import { LockLost } from '../../../../src/locks/redlock/error.ts';
import {
  advanceTime,
  advanceUntilSettled,
  flushPending,
  quorumFixture,
  serviceFixture,
} from '../../../support/redlock/quorum.ts';

const TTL = { ttlMs: 1_000 } as const;

function pause(world: { setTimer(callback: () => void, ms: number): unknown }, ms: number): Promise<void> {
  return new Promise((resolve) => world.setTimer(resolve, ms));
}

describe('using', () => {
  it("keeps the lock for many TTLs, resolves to the callback's result, and releases the lock", async () => {
    const { nodes, trueClock, client } = quorumFixture(5);
    const work = client().using('a', TTL, async (lock) => {
      await pause(trueClock, 7_300);
      lock.ensureValid();
      return 'done';
    });
    expect(await advanceUntilSettled(trueClock, work, 10)).toEqual({ value: 'done', tookMs: 7_300 });
    await flushPending();
    expect(nodes.map((node) => node.holder('a'))).toEqual(Array(5).fill(null));
  });

  it('extends the lock only two or three times per TTL', async () => {
    const { nodes, trueClock, client } = quorumFixture(3);
    await advanceUntilSettled(
      trueClock,
      client().using('a', TTL, () => pause(trueClock, 10_000)),
      10,
    );
    const extensions = nodes[0]?.receivedScriptNames.filter((name) => name === 'extend').length ?? 0;
    expect(extensions).toBeGreaterThanOrEqual(18);
    expect(extensions).toBeLessThanOrEqual(24);
  });

  it('keeps a lock with the default TTL through an outage of 6.2 s, whenever that begins', async () => {
    for (let beginsAtMs = 0; beginsAtMs < 5_000; beginsAtMs += 830) {
      const { client, nodes, trueClock } = quorumFixture(1);
      const lock = await client().acquire('job', { renew: true });
      await advanceTime(trueClock, beginsAtMs, 50);
      nodes[0]!.linkBehaviour = () => ({ fault: 'refused' });
      await advanceTime(trueClock, 6_200, 50);
      nodes[0]!.linkBehaviour = () => ({});
      await advanceTime(trueClock, 4_000, 50);
      expect([beginsAtMs, lock.isHeld]).toEqual([beginsAtMs, true]);
    }
  });

  it('keeps the lock while a minority of servers hangs', async () => {
    const { nodes, trueClock, client } = quorumFixture(3);
    const work = client().using('a', TTL, async (lock) => {
      nodes.slice(0, 1).forEach((node) => {
        node.linkBehaviour = () => ({ fault: 'request-lost' });
      });
      await pause(trueClock, 5_000);
      return lock.isHeld;
    });
    expect((await advanceUntilSettled(trueClock, work, 10)).value).toBe(true);
  });

  it("rethrows the callback's error", async () => {
    const { trueClock, client } = quorumFixture(3);
    const work = client().using('a', TTL, async () => {
      await pause(trueClock, 100);
      throw new Error('its own');
    });
    expect((await advanceUntilSettled(trueClock, work, 10)).value).toEqual(new Error('its own'));
    const thrown = client().using('a', TTL, () => {
      throw new Error('at once');
    });
    expect((await advanceUntilSettled(trueClock, thrown)).value).toEqual(new Error('at once'));
  });

  it("aborts the signal when the lock is lost, and rethrows the callback's error with LockLost as its cause", async () => {
    const { nodes, trueClock, client } = quorumFixture(3);
    const work = client().using('a', TTL, async ({ signal }) => {
      for (const node of nodes) node.linkBehaviour = () => ({ fault: 'request-lost' });
      await new Promise((_, reject) => signal.addEventListener('abort', () => reject(new Error('mine'))));
    });
    const { value, tookMs } = await advanceUntilSettled(trueClock, work, 4);
    expect(value).toMatchObject({ message: 'mine', cause: { name: 'LockLost', reason: 'expired' } });
    expect(tookMs).toBeLessThanOrEqual(988 + 100 + 4);
  });

  it('rejects with LockLost without waiting for a callback that hangs after the lock is lost', async () => {
    const { nodes, trueClock, client } = quorumFixture(3);
    let held: Lock | undefined;
    const work = client().using('a', TTL, (lock) => {
      held = lock;
      for (const node of nodes) node.linkBehaviour = () => ({ fault: 'request-lost' });
      return new Promise<never>(() => {});
    });
    await advanceTime(trueClock, 988, 4);
    expect(held?.signal.aborted).toBe(true);
    const { value, tookMs } = await advanceUntilSettled(trueClock, work, 4);
    expect(value).toBeInstanceOf(LockLost);
    expect(tookMs).toBeLessThanOrEqual(1_000 + 100 + 4);
  });

  it('rejects with LockLost if the callback returns after the lock was lost', async () => {
    const { nodes, trueClock, client } = quorumFixture(3);
    const work = client().using('a', TTL, async ({ signal }) => {
      for (const node of nodes) node.linkBehaviour = () => ({ fault: 'request-lost' });
      await new Promise((resolve) => signal.addEventListener('abort', resolve));
      return 'too late';
    });
    expect((await advanceUntilSettled(trueClock, work, 4)).value).toBeInstanceOf(LockLost);
  });

  it('aborts the signal at the next extension if a quorum no longer has the lock', async () => {
    const { nodes, trueClock, client } = quorumFixture(3);
    const work = client().using('a', TTL, async ({ signal }) => {
      for (const { engine } of nodes) engine.call('DEL', 'lock:{a}');
      await new Promise((_, reject) => signal.addEventListener('abort', () => reject(signal.reason)));
    });
    const { value, tookMs } = await advanceUntilSettled(trueClock, work, 4);
    expect(value).toMatchObject({ reason: 'lost' });
    expect(tookMs).toBeLessThanOrEqual(500);
  });
});

describe('a lock that is acquired with renew: true', () => {
  it('is renewed until it is released', async () => {
    const { trueClock, node, pod } = serviceFixture();
    const lock = await pod().acquire('job', { ttlMs: 1_000, renew: true });
    await advanceTime(trueClock, 5_000, 50);
    expect([lock.isHeld, node.holder('job')]).toEqual([true, `${lock.value}|${lock.token}`]);
    await lock.release();
    node.receivedScriptNames.length = 0;
    await advanceTime(trueClock, 5_000, 50);
    expect([node.holder('job'), node.receivedScriptNames]).toEqual([null, []]);
  });

  it('is the default if you pass it to new Redlock, and a call can turn it off', async () => {
    const { trueClock, pod } = serviceFixture();
    const locks = pod({ ttlMs: 1_000, renew: true });
    const held = [await locks.acquire('a'), await locks.acquire('b', { renew: false })];
    const ticket = await (await locks.acquire('c')).transfer();
    await locks.adopt(ticket, async (adopted) => {
      await advanceTime(trueClock, 3_000, 50);
      expect([...held, adopted].map(({ isHeld }) => isHeld)).toEqual([true, false, true]);
    });
  });

  it('expires at its maxHoldMs', async () => {
    const { trueClock, pod } = serviceFixture();
    const lock = await pod().tryAcquire('job', { ttlMs: 1_000, maxHoldMs: 3_000, renew: true });
    await advanceTime(trueClock, 2_900, 50);
    expect(lock?.isHeld).toBe(true);
    await advanceTime(trueClock, 100, 50);
    expect(lock?.signal.reason).toMatchObject({ reason: 'expired' });
  });

  it('is renewed no more often in using than without the option', async () => {
    const countExtensions = async (options: { renew?: true }) => {
      const { trueClock, pod } = serviceFixture();
      const locks = pod();
      void locks.using('job', { ttlMs: 1_000, ...options }, () => new Promise(() => {}));
      await advanceTime(trueClock, 3_000, 50);
      return locks.counters.extensions;
    };
    expect([await countExtensions({ renew: true }), await countExtensions({})]).toEqual([6, 6]);
  });
});
