/**
 * Scenarios for the bugs that other lock libraries have while a lock is held: holders that never learn of its loss,
 * extensions that flood the server or stop, masked errors, and unhandled rejections. The IDs are explained in
 * acquiring.test.ts.
 */
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { Lock } from '../../../../src/locks/redlock/api/lock.ts';
import { LockLost } from '../../../../src/locks/redlock/error.ts';
import {
  advanceTime,
  advanceUntilSettled,
  DriftingWorld,
  flushPending,
  type LinkBehaviour,
  type QuorumFixture,
  quorumFixture,
  type TrueClock,
} from '../../../support/redlock/quorum.ts';

const TTL = { ttlMs: 1_000 } as const;
/** The TTL minus the drift allowance: 1000 - 2 · 0.005 · 1000 - 2. */
const VALIDITY_MS = 988;
const SILENT: LinkBehaviour = { fault: 'request-lost' };

async function initialisedQuorum(instances: number): Promise<QuorumFixture> {
  const quorum = quorumFixture(instances);
  await (await quorum.client().acquire('begin')).release();
  await flushPending();
  return quorum;
}

function pause(world: TrueClock, ms: number): Promise<void> {
  return new Promise((resolve) => world.setTimer(resolve, ms));
}

/** Applies this delay or fault to every extension from now on. */
function disruptExtensions({ nodes }: QuorumFixture, passage: LinkBehaviour): void {
  for (const node of nodes) node.linkBehaviour = (script) => (script === 'extend' ? passage : {});
}

const rejections: unknown[] = [];
const onRejection = (reason: unknown) => void rejections.push(reason);
beforeEach(() => {
  rejections.length = 0;
  process.on('unhandledRejection', onRejection);
});
afterEach(() => {
  process.off('unhandledRejection', onRejection);
  expect(rejections).toEqual([]);
});

describe("the holder's signal aborts", () => {
  it('S4: at the deadline when its extensions are lost, before another client gets the lock', async () => {
    const quorum = await initialisedQuorum(3);
    const { trueClock } = quorum;
    let abortedAtMs = Number.POSITIVE_INFINITY;
    const startMs = trueClock.monotonicMs();
    const work = quorum.client().using('a', TTL, async (lock) => {
      lock.signal.addEventListener('abort', () => {
        abortedAtMs = trueClock.monotonicMs();
      });
      disruptExtensions(quorum, SILENT);
      await pause(trueClock, 10_000);
    });
    work.catch(() => {});
    await flushPending();
    const second = await advanceUntilSettled(trueClock, quorum.client().acquire('a', TTL));
    expect(second.value).toBeInstanceOf(Lock);
    expect(abortedAtMs).toBe(startMs + VALIDITY_MS);
    expect(startMs + second.tookMs).toBeGreaterThan(abortedAtMs);
    expect((await advanceUntilSettled(trueClock, work)).value).toBeInstanceOf(LockLost);
  });

  it('S10: when its extensions fail with connection errors, without an unhandled rejection', async () => {
    const quorum = await initialisedQuorum(3);
    let seen: AbortSignal | undefined;
    const work = quorum.client().using('a', TTL, async ({ signal }) => {
      seen = signal;
      disruptExtensions(quorum, { fault: 'refused' });
      await pause(quorum.trueClock, 5_000);
    });
    expect((await advanceUntilSettled(quorum.trueClock, work, 4)).value).toBeInstanceOf(LockLost);
    expect(seen?.reason).toMatchObject({ reason: 'expired' });
    await advanceTime(quorum.trueClock, 5_000, 100);
  });

  it('S9: by the monotonic clock, when the wall clock is set back a minute', async () => {
    const quorum = await initialisedQuorum(3);
    const world = new DriftingWorld(quorum.trueClock);
    const lock = await quorum.client({ world }).acquire('a', TTL);
    const { signal } = lock;
    world.step(-60_000);
    await advanceTime(quorum.trueClock, VALIDITY_MS, 1_000);
    expect([lock.isHeld, lock.remainingMs, signal.aborted]).toEqual([false, 0, true]);
  });
});

describe('using keeps its lock', () => {
  it('S5: for a minute while one of three instances hangs, and no other client acquires it', async () => {
    const quorum = await initialisedQuorum(3);
    const { trueClock } = quorum;
    let isOver = false;
    const work = quorum.client().using('a', { ttlMs: 10_000 }, async (lock) => {
      for (const node of quorum.nodes.slice(2)) node.linkBehaviour = () => SILENT;
      await pause(trueClock, 60_000);
      isOver = true;
      return lock.isHeld;
    });
    await flushPending();
    const second = quorum
      .client()
      .acquire('a', { ttlMs: 10_000, waitMs: 90_000 })
      .then(() => isOver);
    const { value } = await advanceUntilSettled(trueClock, Promise.all([work, second]), 20).catch(() => ({
      value: 'stuck',
    }));
    expect(value).toEqual([true, true]);
  });

  it.each([20, 100, 1_000])('S5b: with only two or three extensions per TTL of %i ms', async (ttlMs) => {
    const quorum = await initialisedQuorum(3);
    await advanceUntilSettled(
      quorum.trueClock,
      quorum.client().using('a', { ttlMs }, () => pause(quorum.trueClock, 10 * ttlMs)),
    );
    const sent = quorum.nodes[0]?.receivedScriptNames.filter((name) => name === 'extend').length ?? 0;
    expect(sent).toBeGreaterThanOrEqual(10);
    expect(sent).toBeLessThanOrEqual(30);
  });
});

describe('the error of a using callback', () => {
  it('S11: reaches the caller when it is thrown just after the lock was lost', async () => {
    const quorum = await initialisedQuorum(3);
    const work = quorum.client().using('a', TTL, async ({ signal }) => {
      disruptExtensions(quorum, SILENT);
      await new Promise((resolve) => signal.addEventListener('abort', resolve));
      await pause(quorum.trueClock, 20);
      throw new Error('its own');
    });
    expect((await advanceUntilSettled(quorum.trueClock, work, 4)).value).toMatchObject({
      message: 'its own',
    });
  });

  it('is replaced by LockLost when it is thrown long after the loss, without an unhandled rejection', async () => {
    const quorum = await initialisedQuorum(3);
    const work = quorum.client().using('a', TTL, async () => {
      disruptExtensions(quorum, SILENT);
      await pause(quorum.trueClock, 5_000);
      throw new Error('nobody waits any more');
    });
    expect((await advanceUntilSettled(quorum.trueClock, work, 4)).value).toBeInstanceOf(LockLost);
    await advanceTime(quorum.trueClock, 5_000, 100);
  });
});

describe('release', () => {
  it('resolves with wasHeld: false for an expired lock', async () => {
    const quorum = await initialisedQuorum(3);
    const lock = await quorum.client().acquire('a', TTL);
    await advanceTime(quorum.trueClock, 2_000, 100);
    expect(await lock.release()).toMatchObject({ wasHeld: false });
  });

  it('also reaches the instances whose grants were never received', async () => {
    const quorum = await initialisedQuorum(3);
    const [first] = quorum.nodes;
    if (first !== undefined)
      first.linkBehaviour = (script) => (script === 'acquire' ? { fault: 'answer-lost' } : {});
    const lock = await quorum.client().acquire('a', { ttlMs: 60_000 });
    await advanceTime(quorum.trueClock, 1);
    expect(first?.holder('a')).not.toBeNull();
    await lock.release();
    await flushPending();
    expect(quorum.nodes.map((node) => node.holder('a'))).toEqual([null, null, null]);
  });
});
