import { expect, it } from 'vitest';
import { type Lock, LockLost, type LockOptions } from '../../../../src/redlock.ts';
import { advanceTime, advanceUntilSettled, serviceFixture } from '../../../support/redlock/quorum.ts';
import { allowWarning } from '../../../support/warnings.ts';

function setUp() {
  const fixture = serviceFixture();
  const locks = fixture.pod();
  const runBlock = async (options: LockOptions, work: (lock: Lock) => unknown) => {
    const block = async () => {
      await using lock = await locks.acquire('job', { ttlMs: 1_000, ...options });
      await work(lock);
      return 'done';
    };
    return (await advanceUntilSettled(fixture.trueClock, block(), 100)).value;
  };
  return { ...fixture, locks, runBlock };
}

it('a block that outlasts its lock rejects with LockLost', async () => {
  const { runBlock, pause } = setUp();
  const error = await runBlock({}, () => pause(1_500));
  expect(error).toBeInstanceOf(LockLost);
  expect(error).toMatchObject({ reason: 'expired', message: expect.stringContaining('its TTL was 1000 ms') });
});

it('with renew, a long block keeps its lock and then releases it', async () => {
  const { runBlock, pause, node } = setUp();
  expect([await runBlock({ renew: true }, () => pause(3_000)), node.holder('job')]).toEqual(['done', null]);
});

it.each(['release', 'transfer'] as const)(
  'a block that has called %s() may go on for any time',
  async (method) => {
    const { runBlock, pause } = setUp();
    expect(await runBlock({}, (lock) => lock[method]().then(() => pause(1_500)))).toBe('done');
  },
);

it('a block that releases its expired lock has been told by wasHeld, and does not reject', async () => {
  const { runBlock, pause } = setUp();
  expect(await runBlock({}, (lock) => pause(1_500).then(() => lock.release()))).toBe('done');
});

it("a block's own error is kept, with or without a loss", async () => {
  const { runBlock, pause } = setUp();
  const own = new Error('out of stock');
  expect(await runBlock({}, () => Promise.reject(own))).toBe(own);
  expect(await runBlock({}, () => pause(1_500).then(() => Promise.reject(own)))).toMatchObject({
    name: 'SuppressedError',
    error: expect.any(LockLost),
    suppressed: own,
  });
});

it.each([
  [0, 'done'],
  [1_500, expect.any(LockLost)],
])(
  'if a block goes on for %i ms after close(), Redis decides whether it was in time',
  async (ms, outcome) => {
    allowWarning('TIDELOCK_SHUTDOWN');
    const { runBlock, pause, locks } = setUp();
    expect(await runBlock({}, () => locks.close().then(() => pause(ms)))).toEqual(outcome);
  },
);

it('a reentrant block leaves the outer lock held, and rejects if that has been lost', async () => {
  const { locks, trueClock } = setUp();
  const nested = async (work: () => unknown) => {
    await using _ = await locks.acquire('job', { reentrant: true });
    await work();
  };
  const seen: unknown[] = [];
  const outer = locks.using('job', { reentrant: true, maxHoldMs: 1_000 }, async (lock) => {
    await nested(() => {});
    seen.push(lock.isHeld);
    seen.push(await nested(() => advanceTime(trueClock, 1_200, 100)).catch((error: unknown) => error));
  });
  await expect(outer).rejects.toThrow(LockLost);
  expect(seen).toEqual([true, expect.any(LockLost)]);
});
