/** Draining with `close({ drainMs })`. */

import { describe, expect, it } from 'vitest';
import type { CloseOptions, Lock, LockOptions, Redlock } from '../../../../src/redlock.ts';
import { splitCases } from '../../../support/quick-sample.ts';
import { advanceTime, advanceUntilSettled, serviceFixture } from '../../../support/redlock/quorum.ts';
import { captureWarnings } from '../../../support/warnings.ts';

const DRAIN = { drainMs: 20_000, timeoutMs: 5_000 };
const REFUSAL = { name: 'LockUnavailable', isContention: false, isClosing: true, resources: ['job'] };
const errorOf = (call: Promise<unknown>) => call.catch((error: unknown) => error);

describe.each(splitCases([1], [3]))('a drain on %i servers', (count) => {
  describe.each<LockOptions>([{}, { fair: true }, { shared: true }, { permits: 1 }, { reentrant: true }])(
    'with %o',
    (options) => {
      const rivalOptions = { ...options, shared: false, waitMs: 60_000 };

      it('lets work finish, with its renewals and inner locks, and then hands the lock on', async () => {
        const warnings = captureWarnings('TIDELOCK_SHUTDOWN');
        const { trueClock, pod, pause } = serviceFixture(count);
        const locks = pod();
        const work = locks.using('job', options, async (lock) => {
          await pause(15_000);
          return locks.using('inner', options, (inner) => [lock.aborted, inner.aborted]);
        });
        const closed = locks.close(DRAIN);
        await advanceTime(trueClock, 0);
        const { tookMs } = await advanceUntilSettled(
          trueClock,
          Promise.all([closed, pod().acquire('job', rivalOptions)]),
          250,
        );
        expect([await work, warnings, locks.counters.losses]).toEqual([[false, false], [], 0]);
        expect(Math.floor(tookMs / 1_000)).toBe(15);
      });

      it.each(['using', 'acquire'])(
        "leaves a lock from %s to expire if its work doesn't stop",
        async (call) => {
          const warnings = captureWarnings('TIDELOCK_SHUTDOWN');
          const { trueClock, pod, pause } = serviceFixture(count);
          const locks = pod();
          const work = errorOf(
            call === 'using'
              ? locks.using('job', options, () => pause(90_000))
              : locks
                  .acquire('job', { ...options, reentrant: false, renew: true })
                  .then((lock) => pause(26_000).then(() => lock.ensureValid())),
          );
          await advanceTime(trueClock, 0);
          const rival = pod().acquire('job', rivalOptions);
          expect((await advanceUntilSettled(trueClock, locks.close(DRAIN), 250)).tookMs).toBe(25_000);
          expect(locks.counters).toMatchObject({ losses: 1, releases: 0, held: 0 });
          const { value, tookMs } = await advanceUntilSettled(trueClock, rival, 250);
          expect([value, await work]).toMatchObject([
            { isHeld: true },
            { name: 'LockLost', reason: 'expired' },
          ]);
          expect(tookMs).toBeGreaterThan(6_000);
          expect(warnings).toEqual([expect.stringContaining('has left the lock on job to expire')]);
        },
      );

      it.each([
        [5_000, { isServed: true }],
        [30_000, REFUSAL],
      ])(
        'keeps a waiting call until drainMs has passed, if the lock is free after %i ms',
        async (holdMs, expected) => {
          const { trueClock, pod, pause } = serviceFixture(count);
          const locks = pod();
          void pod().using('job', rivalOptions, () => pause(holdMs));
          await advanceTime(trueClock, 0);
          const calls = [1, 2].map(() =>
            errorOf(locks.using('job', { ...options, waitMs: 60_000 }, () => ({ isServed: true }))),
          );
          const { tookMs } = await advanceUntilSettled(trueClock, locks.close(DRAIN), 250);
          expect(await Promise.all(calls)).toMatchObject([expected, expected]);
          expect(Math.floor(tookMs / 1_000) * 1_000).toBe(Math.min(holdMs, DRAIN.drainMs));
        },
      );
    },
  );
});

it('refuses every new call from outside, during a drain and after it', async () => {
  const { pod } = serviceFixture();
  const locks = pod();
  const ticket = await (await pod().acquire('job')).transfer();
  const calls = [
    () => locks.acquire('job'),
    () => locks.tryAcquire('job'),
    () => locks.using('job', () => {}),
    () => locks.tryUsing('job', () => {}),
    () => locks.adopt(ticket),
    () => locks.runOnce('job', { periodMs: 1_000, waitMs: 60_000 }, () => {}),
    async () => locks.elect('job', () => {}),
  ];
  const lock = await locks.acquire('other');
  const closed = locks.close(DRAIN);
  for (const call of calls) await expect(call()).rejects.toMatchObject(REFUSAL);
  await Promise.all([lock.release(), closed]);
  for (const call of calls) await expect(call()).rejects.toMatchObject(REFUSAL);
});

it('aborts the signals after drainMs, and releases the lock when its work has stopped', async () => {
  const { trueClock, node, pod, pause } = serviceFixture();
  const locks = pod();
  const work = locks.using('job', async ({ signal }) => {
    await new Promise((resolve) => signal.addEventListener('abort', resolve));
    await pause(2_000);
  });
  const { tookMs } = await advanceUntilSettled(trueClock, locks.close(DRAIN), 250);
  await work;
  expect([tookMs, node.holder('job'), locks.counters.losses]).toEqual([22_000, null, 0]);
});

it('finishes a whole burst of calls that were made before the drain', async () => {
  const { trueClock, pod } = serviceFixture();
  const locks = pod();
  const calls = Promise.all(
    Array.from({ length: 3_000 }, (_, i) => locks.using(`job:${i}`, (lock) => lock.aborted)),
  );
  await advanceUntilSettled(trueClock, locks.close(DRAIN), 250);
  expect(new Set(await calls)).toEqual(new Set([false]));
});

it.each([0, 15_000])(
  'resigns at once, and keeps the lock for the %i ms that the leader needs to stop',
  async (stopMs) => {
    const { trueClock, pod, pause } = serviceFixture();
    const locks = pod();
    const election = locks.elect('job', async ({ signal }) => {
      await new Promise((resolve) => signal.addEventListener('abort', resolve));
      if (stopMs > 0) await pause(stopMs);
    });
    await advanceTime(trueClock, 0);
    const closed = locks.close(DRAIN);
    expect(election.isLeader).toBe(false);
    void election.resign();
    const { tookMs } = await advanceUntilSettled(trueClock, pod().acquire('job', { waitMs: 60_000 }), 250);
    await closed;
    expect(tookMs).toBe(stopMs);
  },
);

it('waits for the other callbacks if a callback starts the drain', async () => {
  const { trueClock, pod, pause } = serviceFixture();
  const locks = pod();
  void locks.using('other', () => pause(3_000));
  await advanceTime(trueClock, 0);
  expect(
    await advanceUntilSettled(
      trueClock,
      locks.using('job', () => locks.close(DRAIN)),
      250,
    ),
  ).toEqual({ value: undefined, tookMs: 3_000 });
});

it.each([
  [2_000, 'cooldown', null],
  [15_000, 'cooldown, job', expect.any(String)],
])(
  'without drainMs, leaves the locks that are still in use to expire: work of %i ms',
  async (workMs, names, holder) => {
    const warnings = captureWarnings('TIDELOCK_SHUTDOWN');
    const { trueClock, node, pod, pause } = serviceFixture();
    const locks = pod();
    await locks.acquire('cooldown', { renew: true });
    void errorOf(locks.using('job', () => pause(workMs)));
    await advanceTime(trueClock, 0);
    await advanceUntilSettled(trueClock, locks.close(), 250);
    expect(warnings).toEqual([expect.stringContaining(`has left the lock on ${names} to expire`)]);
    expect([node.holder('job'), node.holder('cooldown')]).toEqual([holder, expect.any(String)]);
  },
);

it.each<[CloseOptions, number, CloseOptions, number]>([
  [DRAIN, 1_000, { drainMs: 0, timeoutMs: 0 }, 1_000],
  [DRAIN, 1_000, { drainMs: 2_000 }, 8_000],
  [DRAIN, 1_000, { timeoutMs: 1_000 }, 21_000],
  [DRAIN, 21_000, { drainMs: 0, timeoutMs: 1_000 }, 22_000],
  [DRAIN, 1_000, DRAIN, 25_000],
  [DRAIN, 1_000, { drainMs: 60_000, timeoutMs: 60_000 }, 25_000],
  [DRAIN, 1_000, {}, 25_000],
  [{}, 1_000, { timeoutMs: 0 }, 1_000],
  [{}, 1_000, DRAIN, 10_000],
])(
  'close(%o), and after %i ms close(%o), give up after %i ms',
  async (first, delayMs, second, expectedMs) => {
    const warnings = captureWarnings('TIDELOCK_SHUTDOWN');
    const { trueClock, node, pod, pause } = serviceFixture();
    const locks = pod();
    void errorOf(locks.using('job', () => pause(90_000)));
    await advanceTime(trueClock, 0);
    const closed = Promise.all([locks.close(first), pause(delayMs).then(() => locks.close(second))]);
    expect((await advanceUntilSettled(trueClock, closed, 250)).tookMs).toBe(expectedMs);
    expect([warnings.length, node.holder('job') !== null]).toEqual([1, true]);
  },
);

it('a drain that hurries a plain close() leaves a lock that is in use to expire', async () => {
  const warnings = captureWarnings('TIDELOCK_SHUTDOWN');
  const { trueClock, pod, pause } = serviceFixture();
  const locks = pod();
  void errorOf(locks.using('job', () => pause(5_000)));
  await advanceTime(trueClock, 0);
  await Promise.all([locks.close(), locks.close({ drainMs: 0, timeoutMs: 0 })]);
  await expect(pod().acquire('job', { waitMs: 0 })).rejects.toMatchObject({ isContention: true });
  expect(warnings).toEqual([expect.stringContaining('to expire')]);
});

describe.each(splitCases([1], [3]))('after a drain on %i servers has timed out', (count) => {
  const options = { ttlMs: 3_600_000, reentrant: true };
  type Work = () => Promise<unknown>;
  type Job = (locks: Redlock, work: Work, otherLocks: Redlock) => Promise<unknown>;

  /** Returns what another process gets if it waits for the lock for a minute. */
  async function waitAsRival(job: Job, workMs: number) {
    captureWarnings('TIDELOCK_SHUTDOWN');
    const { trueClock, pod, pause } = serviceFixture(count);
    const [locks, otherLocks] = [pod(), pod({ prefix: 'other:' })];
    void errorOf(job(locks, () => pause(workMs), otherLocks));
    await advanceTime(trueClock, 0);
    for (const each of [locks, otherLocks]) void each.close(DRAIN);
    return advanceUntilSettled(trueClock, pod().acquire('job', { waitMs: 60_000 }), 250);
  }

  it.each<[string, Job]>([
    [
      'acquire',
      (locks, work) => locks.acquire('job', options.ttlMs).then((lock) => work().then(() => lock.release())),
    ],
    ['using', (locks, work) => locks.using('job', options, (lock) => work().then(() => lock.release()))],
  ])('release() frees a lock from %s, which stays until then', async (_method, job) => {
    expect(await waitAsRival(job, 40_000)).toMatchObject({ value: { isHeld: true }, tookMs: 40_000 });
  });

  const { ttlMs } = options;
  const releaseAfter = (work: Work) => (lock: Lock) => work().finally(() => lock.release());
  const CALLS = {
    acquire: (locks, name, work) => locks.acquire(name, ttlMs).then(releaseAfter(work)),
    using: (locks, name, work) => locks.using(name, options, work),
    'using with release()': (locks, name, work) => locks.using(name, options, releaseAfter(work)),
    runOnce: (locks, name, work) => locks.runOnce(name, { ttlMs, periodMs: ttlMs }, work),
  } satisfies Record<string, (locks: Redlock, name: string, work: Work) => Promise<unknown>>;
  const FREED_AFTER_WORK = { value: { isHeld: true }, tookMs: 40_000 };
  const hang = () => new Promise(() => {});

  describe.each(Object.entries(CALLS))('a lock from %s', (name, outer) => {
    const expected =
      name === 'using' || name === 'runOnce' ? { value: { isContention: true } } : FREED_AFTER_WORK;

    it.each(Object.entries(CALLS))('outlasts the work in a nested %s', async (_, inner) => {
      const job: Job = (locks, work) => outer(locks, 'job', () => inner(locks, 'inner', work));
      expect(await waitAsRival(job, 40_000)).toMatchObject(expected);
    });

    it('outlasts nested work under another Redlock, even if that fails', async () => {
      const job: Job = (locks, work, otherLocks) =>
        outer(locks, 'job', () =>
          otherLocks.using('job', () => work().then(() => Promise.reject(new Error('late')))),
        );
      expect(await waitAsRival(job, 40_000)).toMatchObject(expected);
    });
  });

  it('release() waits for a callback that has re-entered the lock', async () => {
    const job: Job = (locks, work) =>
      CALLS['using with release()'](locks, 'job', () => CALLS.using(locks, 'job', work));
    expect(await waitAsRival(job, 40_000)).toMatchObject(FREED_AFTER_WORK);
  });

  it.each<[string, Job]>([
    [
      'around the lock',
      (locks, work) => locks.using('older', () => CALLS.acquire(locks, 'job', work).then(hang)),
    ],
    [
      'that calls it',
      (locks, work) => locks.using('job', options, (lock) => releaseAfter(work)(lock).then(hang)),
    ],
    [
      'of an earlier call',
      async (locks, work) => {
        await new Promise<void>((started) =>
          errorOf(locks.using('other', () => Promise.all([started(), hang()]))),
        );
        await CALLS.acquire(locks, 'job', work);
      },
    ],
  ])("release() doesn't wait for a callback %s", async (_, job) => {
    expect(await waitAsRival(job, 40_000)).toMatchObject(FREED_AFTER_WORK);
  });

  it('a postponed release() resolves, so that the error reaches the caller', async () => {
    let error: unknown;
    const job: Job = async (locks) => {
      error = await errorOf(CALLS.acquire(locks, 'job', () => locks.using('inner', hang)));
    };
    const { value } = await waitAsRival(job, 0);
    expect([value, error]).toMatchObject([{ isContention: true }, { name: 'LockLost' }]);
  });

  it.each(['job', 'other'])('a lock stays while a nested callback for %s is still running', async (name) => {
    const job: Job = (locks, work) => locks.using('job', options, () => locks.using(name, options, work));
    expect((await waitAsRival(job, 90_000)).value).toMatchObject({ isContention: true });
  });
});
