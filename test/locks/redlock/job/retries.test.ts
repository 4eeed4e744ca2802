/** `runOnce` with `retries` and `when`, and `lastRun`, on engines with a manual clock. */
import { describe, expect, it, vi } from 'vitest';
import type { Instance } from '../../../../src/client/instance.ts';
import type { Lock, Redlock, RedlockOptions, RunOnceOptions } from '../../../../src/redlock.ts';
import { splitCases } from '../../../support/quick-sample.ts';
import {
  advanceTime,
  advanceUntilSettled,
  flushPending,
  serviceFixture,
} from '../../../support/redlock/quorum.ts';
import { captureWarnings, expectWarning } from '../../../support/warnings.ts';

const HOUR = { periodMs: 3_600_000 };
const RETRIED = { ...HOUR, retries: 2 };
const SKIPPED = { ran: false };
const BUSY = new Error('the database is busy');

const fail = () => Promise.reject(BUSY);
const hang = () => new Promise<never>(() => {});
const whenAborted = ({ signal }: Lock) =>
  new Promise<void>((resolve) => signal.addEventListener('abort', () => resolve()));

function jobFixture(count: number) {
  const fixture = serviceFixture(count);
  const { trueClock, nodes, pod } = fixture;
  const warnings = captureWarnings('TIDELOCK_JOB');
  const startsMs: number[] = [];
  /** Each attempt, in whichever process, takes the next step. Later ones succeed. */
  const plan =
    (...steps: ((lock: Lock) => unknown)[]) =>
    (lock: Lock) =>
      (steps[startsMs.push(trueClock.monotonicMs()) - 1] ?? (() => 'done'))(lock);
  const call = (locks: Redlock, options: RunOnceOptions, job: (lock: Lock) => unknown) =>
    locks.runOnce('bill', options, job).catch((error: Error) => error);
  const settle = async <T>(promise: Promise<T>) => (await advanceUntilSettled(trueClock, promise, 250)).value;
  /** A process whose requests go unanswered if `isCut` says so. */
  const cutPod = (isCut: (args: readonly string[], instance: Instance) => boolean, label = 'cut') =>
    pod({ label }, (instance) => ({
      ...instance,
      evaluate: (script, keys, args, ...rest) =>
        isCut(args, instance)
          ? Promise.reject(new Error('down'))
          : instance.evaluate(script, keys, args, ...rest),
    }));
  /** Starts an attempt in a process that dies during it. */
  const die = async (options: RunOnceOptions) => {
    let isDead = false;
    void call(
      cutPod(() => isDead),
      options,
      () => {
        startsMs.push(trueClock.monotonicMs());
        isDead = true;
        return hang();
      },
    );
    await advanceTime(trueClock, 100, 50);
  };
  /** Advances the schedule as a run of 0.16 does: with a TTL, and without recording an attempt. */
  const runUnrecorded = (periodMs: number) => {
    for (const { engine } of nodes) {
      const dueMs = engine.call('INCRBY', 'lock:due:{bill}', periodMs);
      engine.call('PEXPIREAT', 'lock:due:{bill}', Number(dueMs) + periodMs);
    }
  };
  const readDueTimes = () => nodes.map(({ engine }) => engine.call('GET', 'lock:due:{bill}'));
  return { ...fixture, warnings, startsMs, plan, call, settle, cutPod, die, runUnrecorded, readDueTimes };
}

describe.each(splitCases([1], [3]))('on %i servers', (count) => {
  it('a run that throws is repeated after 10 s and then 20 s, and no call rejects once it has succeeded', async () => {
    const { pod, plan, call, settle, startsMs, warnings } = jobFixture(count);
    const job = plan(fail, fail);
    const results = await settle(
      Promise.all([pod(), pod(), pod()].map((locks) => call(locks, RETRIED, job))),
    );
    expect(results).toEqual(expect.arrayContaining([{ ran: true, value: 'done' }]));
    expect((results as object[]).filter((each) => 'ran' in each && !each.ran)).toHaveLength(2);
    expect(startsMs.map((ms) => Math.floor(ms / 5_000) * 5)).toEqual([0, 10, 30]);
    expect(warnings).toEqual(
      [1, 2].map((n) => expect.stringMatching(`^Attempt ${n} of the job bill.*busy$`)),
    );
  });

  it('the pause is at most a tenth of the period, and no retry starts later than a period after the run', async () => {
    const { pod, call, settle, pause, trueClock } = jobFixture(count);
    const startsMs: number[] = [];
    const job = () => pause(startsMs.push(trueClock.monotonicMs()) && 3_000).then(fail);
    expect(await settle(call(pod(), { periodMs: 10_000, retries: 100 }, job))).toBe(BUSY);
    expect(startsMs).toEqual([0, 4_000, 8_000]);
  });

  it.each([
    [2, 2, 3],
    [1, 5, 2],
    [0, 5, 1],
  ])('a run with %i retries, whose waiters allow %i, makes %i attempts', async (first, later, attempts) => {
    const { pod, call, settle } = jobFixture(count);
    const job = vi.fn(fail);
    const leaving = new AbortController();
    const own = call(pod(), { ...HOUR, retries: first, signal: leaving.signal }, job);
    await flushPending();
    leaving.abort();
    await settle(Promise.all([pod(), pod()].map((locks) => call(locks, { ...HOUR, retries: later }, job))));
    expect([await own, job.mock.calls.length]).toEqual([BUSY, attempts]);
  });

  it('a call without retries neither waits for a run nor repeats it', async () => {
    const { pod, call, die, trueClock } = jobFixture(count);
    await die(RETRIED);
    expect(await call(pod(), HOUR, fail)).toEqual(SKIPPED);
    await advanceTime(trueClock, 30_000, 5_000);
    expect(await call(pod(), HOUR, fail)).toEqual(SKIPPED);
  });

  it('one waiter takes over from a dead process as soon as its lock has expired', async () => {
    const { pod, plan, call, settle, die, startsMs } = jobFixture(count);
    await die({ ...RETRIED, ttlMs: 2_000 });
    await settle(Promise.all([pod(), pod()].map((locks) => call(locks, RETRIED, plan()))));
    expect(startsMs.map((ms) => Math.floor(ms / 1_000))).toEqual([0, 2]);
  });

  it('a job that kills its process kills no more than retries + 1 of them', async () => {
    const { die, startsMs, trueClock } = jobFixture(count);
    for (let pods = 0; pods < 5; pods++) {
      await die({ ...RETRIED, ttlMs: 1_000 });
      await advanceTime(trueClock, 2_000, 500);
    }
    expect(startsMs).toHaveLength(3);
  });

  it("the waiters of a run that takes most of its period don't start the next one", async () => {
    const { pod, plan, call, settle, pause, startsMs } = jobFixture(count);
    const job = plan(() => pause(16_000));
    await settle(
      Promise.all([pod(), pod()].map((locks) => call(locks, { periodMs: 20_000, retries: 1 }, job))),
    );
    expect(startsMs).toEqual([0]);
  });

  it("waitMs limits the wait for another's run, but not the pauses between a call's own attempts", async () => {
    const { pod, plan, call, settle, pause, trueClock } = jobFixture(count);
    const [options, job] = [{ ...RETRIED, waitMs: 500 }, plan(() => pause(2_000).then(fail))];
    const own = call(pod(), options, job);
    await flushPending();
    expect(await advanceUntilSettled(trueClock, call(pod(), options, job), 100)).toEqual({
      value: SKIPPED,
      tookMs: 500,
    });
    expect(await settle(own)).toEqual({ ran: true, value: 'done' });
  });

  it.each([
    [{ waitMs: 2_000, ttlMs: 1_000 }, 2_000],
    [{ waitMs: 3_000 }, 3_000],
    [{ waitMs: 25_000 }, 25_000],
    [{ periodMs: 15_000 }, 15_000],
  ])('with %j, a call stops waiting for a run that hangs after %i ms', async (terms, tookMs) => {
    const { pod, call, trueClock } = jobFixture(count);
    const options = { ...RETRIED, ...terms };
    void call(pod(), { ...options, ...HOUR }, hang);
    await flushPending();
    const onResult = vi.fn();
    void call(pod(), options, fail).then(onResult);
    await advanceTime(trueClock, tookMs - 250, 250);
    expect(onResult).not.toHaveBeenCalled();
    await advanceTime(trueClock, 500, 250);
    expect(onResult).toHaveBeenCalledWith(SKIPPED);
  });

  it('a job that returns at its signal has failed, and a later process finishes it', async () => {
    const { pod, plan, call, settle } = jobFixture(count);
    const [closing, next, job] = [pod(), pod(), plan(whenAborted)];
    const unfinished = { ...RETRIED, when: 'unfinished' } as const;
    expect(await call(next, unfinished, job)).toEqual(SKIPPED);
    const own = call(closing, RETRIED, job);
    await flushPending();
    await settle(closing.close({ drainMs: 1_000 }));
    expect([await own, await next.lastRun('bill')]).toMatchObject([
      { name: 'LockLost' },
      { outcome: 'failed' },
    ]);
    expect(await settle(call(next, unfinished, job))).toEqual({ ran: true, value: 'done' });
    expect(await call(next, unfinished, job)).toEqual(SKIPPED);
  });

  it('a job that never reads its signal has also failed if it was asked to stop', async () => {
    const { pod, call, settle, pause } = jobFixture(count);
    const closing = pod();
    const own = call(closing, RETRIED, () => pause(1_500));
    await flushPending();
    await settle(closing.close({ drainMs: 1_000 }));
    expect([await settle(own), await pod().lastRun('bill')]).toMatchObject([
      { name: 'LockLost' },
      { outcome: 'failed' },
    ]);
  });

  it('a job that never reads its signal has failed if its long lock went unconfirmed meanwhile', async () => {
    const { cutPod, call, settle, pause, trueClock } = jobFixture(count);
    let isCut = false;
    const own = call(
      cutPod(() => isCut),
      { ...HOUR, ttlMs: 60_000 },
      () => pause(20_000),
    );
    await advanceTime(trueClock, 100, 50);
    isCut = true;
    await advanceTime(trueClock, 14_000, 500);
    isCut = false;
    expect(await settle(own)).toMatchObject({
      name: 'LockLost',
      message: expect.stringContaining('may be lost'),
    });
  });

  it.each([
    ['in the queue', hang],
    ['in a pause', fail],
  ])("a call that waits %s doesn't delay a drain", async (_, step) => {
    const { pod, plan, call, trueClock } = jobFixture(count);
    const [waiter, job] = [pod(), plan(step)];
    void call(pod(), RETRIED, job);
    await flushPending();
    const waiting = call(waiter, RETRIED, job);
    await advanceTime(trueClock, 500, 100);
    const { tookMs } = await advanceUntilSettled(trueClock, waiter.close({ drainMs: 20_000 }), 10);
    expect([await waiting, tookMs < 100]).toMatchObject([{ isClosing: true }, true]);
  });

  describe.each([{}, { timeoutMs: 100 }, { drainMs: 100 }])('at close(%j)', (options) => {
    it.each([
      ['in the queue', hang],
      ['in a pause', fail],
    ])('a call that waits %s rejects with isClosing', async (_, step) => {
      const { pod, plan, call, settle, trueClock } = jobFixture(count);
      const [waiter, job] = [pod(), plan(step)];
      void call(pod(), RETRIED, job);
      await flushPending();
      const waiting = call(waiter, RETRIED, job);
      await advanceTime(trueClock, 500, 100);
      await settle(waiter.close(options));
      expect(await waiting).toMatchObject({ name: 'LockUnavailable', isClosing: true });
    });

    it('a call that pauses after its own failure rejects with that error', async () => {
      const { pod, call, settle, trueClock } = jobFixture(count);
      const locks = pod();
      const pausing = call(locks, RETRIED, fail);
      await advanceTime(trueClock, 500, 100);
      await settle(locks.close(options));
      expect(await pausing).toBe(BUSY);
    });
  });

  it('a process only retries once its callback, which has ignored the loss of its lock, has stopped', async () => {
    const { pod, plan, call, settle, pause, startsMs } = jobFixture(count);
    const [locks, job] = [pod(), plan(() => pause(25_000))];
    const options = { ...RETRIED, maxHoldMs: 1_000 };
    const results = await settle(Promise.all([call(locks, options, job), call(locks, options, job)]));
    expect(results).toContainEqual({ ran: true, value: 'done' });
    expect(startsMs.map((ms) => ms >= 25_000)).toEqual([false, true]);
  });

  it("when: 'now' leaves the schedule alone, and never overlaps a run", async () => {
    const { pod, plan, call, settle, pause, startsMs, readDueTimes } = jobFixture(count);
    const job = plan(
      () => {},
      () => pause(3_000),
    );
    await call(pod(), { ...HOUR, when: 'now' }, job);
    expect(readDueTimes()).toEqual(Array(count).fill(null));
    void call(pod(), HOUR, job);
    await flushPending();
    const dueTimes = readDueTimes();
    expect(await call(pod(), { ...HOUR, when: 'now' }, job)).toEqual(SKIPPED);
    await settle(call(pod(), { periodMs: 1_000, retries: 1, waitMs: 5_000, when: 'now' }, job));
    expect([startsMs, readDueTimes()]).toEqual([[0, 0, 3_000], dueTimes]);
  });

  it.each([
    ['fails leaves a failed run its retry', fail, BUSY, { ran: true, value: 'done' }, 3],
    ['succeeds finishes a failed run', () => 1, { ran: true, value: 1 }, SKIPPED, 2],
  ])('a manual run that %s', async (_, step, manualResult, scheduledResult, starts) => {
    const { pod, plan, call, settle, trueClock, startsMs, readDueTimes } = jobFixture(count);
    const job = plan(fail, step);
    const scheduled = call(pod(), { ...HOUR, retries: 1 }, job);
    await advanceTime(trueClock, 500, 100);
    const dueTimes = readDueTimes();
    expect(await call(pod(), { ...HOUR, when: 'now' }, job)).toEqual(manualResult);
    expect(await settle(scheduled)).toEqual(scheduledResult);
    expect([startsMs.length, readDueTimes()]).toEqual([starts, dueTimes]);
    expect(await pod().lastRun('bill')).toMatchObject({ outcome: 'succeeded' });
  });

  it("a manual run that fails isn't retried if the scheduled run has succeeded", async () => {
    const { pod, call, settle } = jobFixture(count);
    await call(pod(), RETRIED, () => {});
    expect(await call(pod(), { ...HOUR, when: 'now' }, fail)).toBe(BUSY);
    expect(await settle(call(pod(), { ...RETRIED, when: 'unfinished' }, () => {}))).toEqual(SKIPPED);
  });

  it('lastRun reports each outcome', async () => {
    const { pod, call, settle, die, pause, trueClock } = jobFixture(count);
    const [observer, startedAtMs] = [pod(), trueClock.nowMs()];
    expect(await observer.lastRun('bill')).toBeUndefined();
    await die({ ...RETRIED, ttlMs: 1_000 });
    const first = { attempt: 1, label: 'cut', startedAtMs, endedAtMs: undefined };
    expect(await observer.lastRun('bill')).toEqual({ ...first, outcome: 'running' });
    await advanceTime(trueClock, 1_900, 100);
    expect(await observer.lastRun('bill')).toEqual({ ...first, outcome: 'abandoned' });
    await settle(call(pod({ label: 'web 2' }), { ...HOUR, retries: 1 }, () => pause(500).then(fail)));
    expect(await observer.lastRun('bill')).toEqual({
      ...{ outcome: 'failed', attempt: 2, label: 'web 2' },
      ...{ startedAtMs: startedAtMs + 2_000, endedAtMs: startedAtMs + 2_500 },
    });
    await settle(call(pod(), RETRIED, () => {}));
    expect(await observer.lastRun('bill')).toMatchObject({ outcome: 'succeeded', attempt: 3 });
  });

  it("a success is recorded through a short outage, so that it isn't repeated", async () => {
    const { pod, plan, call, settle, cutPod, trueClock, startsMs } = jobFixture(count);
    const flaky = cutPod((args) => args.includes('end') && trueClock.monotonicMs() < 2_500);
    const own = call(flaky, RETRIED, plan());
    await flushPending();
    expect(await settle(call(pod(), RETRIED, plan()))).toEqual(SKIPPED);
    expect([await own, startsMs]).toEqual([{ ran: true, value: 'done' }, [0]]);
  });

  it("a call whose success can't be recorded resolves, and warns", async () => {
    const { plan, call, settle, cutPod, warnings } = jobFixture(count);
    const locks = cutPod((args) => args.includes('end'));
    expect(await settle(call(locks, RETRIED, plan()))).toEqual({ ran: true, value: 'done' });
    expect(warnings).toEqual([expect.stringContaining("didn't record")]);
  });

  it("a failed run isn't retried after a client of 0.16 has run the job", async () => {
    const { pod, call, die, runUnrecorded, trueClock } = jobFixture(count);
    const options = { periodMs: 60_000, retries: 2, ttlMs: 1_000 };
    await die(options);
    await advanceTime(trueClock, 40_000, 1_000);
    runUnrecorded(60_000);
    expect(await call(pod(), { ...options, when: 'unfinished' }, fail)).toEqual(SKIPPED);
    expect(await call(pod(), options, fail)).toEqual(SKIPPED);
  });

  it.each(['read', 'claim'])(
    'a job without retries starts once if its lock is taken away just before the request `%s`',
    async (action) => {
      const { pod, plan, call, settle, startsMs } = jobFixture(count);
      const rival = pod();
      let takeover: Promise<unknown> | undefined;
      const takeOver = async () => {
        await rival.forceRelease('bill', { token: (await rival.inspect('bill'))!.token });
        return call(rival, HOUR, plan());
      };
      const victim = pod({}, (instance) => ({
        ...instance,
        evaluate: async (script, keys, args, ...rest) => {
          if (args.includes(action)) await (takeover ??= takeOver());
          return instance.evaluate(script, keys, args, ...rest);
        },
      }));
      await settle(call(victim, HOUR, plan()));
      expect([await takeover, startsMs.length]).toEqual([{ ran: true, value: 'done' }, 1]);
    },
  );

  it('names that are out of use are deleted, and a name that is in use is kept', async () => {
    const { pod, node, trueClock, call } = jobFixture(count);
    const locks = pod();
    await call(locks, HOUR, () => {});
    for (let n = 0; n < 30; n++, trueClock.advance(100))
      await locks.runOnce(`"reminder" {${n}} \u{1f600}\n`, { periodMs: 100 }, () => {});
    expect(node.engine.call('KEYS', 'lock:[dr][u]*reminder*')).toHaveLength(6);
    expect(node.engine.call('ZCARD', 'lock:run:index')).toBe(4);
    expect(await call(locks, HOUR, fail)).toEqual(SKIPPED);
  });
});

it.each(['retry', 'retryCount'])('runOnce suggests retries for the option %s', async (name) => {
  const { pod, call } = jobFixture(1);
  expect(await call(pod(), { ...HOUR, [name]: 3 }, fail)).toMatchObject({
    message: expect.stringContaining("did you mean 'retries'?"),
  });
});

it('a retry copies a claim that has reached only a minority, by the clock of each server', async () => {
  const { pod, plan, call, settle, cutPod, nodes, readDueTimes, startsMs } = jobFixture(3);
  nodes[1]!.world.step(-600_000);
  const locks = cutPod((args, { name }) => args.includes('claim') && name !== 'node-1');
  expect(await settle(call(locks, { ...RETRIED, waitMs: 0 }, plan()))).toMatchObject({
    name: 'LockUnavailable',
  });
  expect(await settle(call(pod(), RETRIED, plan()))).toEqual({ ran: true, value: 'done' });
  const [first, ...others] = readDueTimes().map(Number);
  expect(others.map((ms) => ms - first!)).toEqual([-600_000, 0]);
  nodes[0]!.linkBehaviour = () => ({ fault: 'refused' });
  expect([await settle(call(pod(), RETRIED, plan())), startsMs.length]).toEqual([SKIPPED, 1]);
});

describe("during a restart's grace period", () => {
  async function callAfterRestart(options: RunOnceOptions, settings: RedlockOptions = {}) {
    expectWarning('TIDELOCK_NEW_SERVER');
    const { pod, plan, call, node, trueClock, startsMs } = jobFixture(1);
    const pods = [pod(settings), pod(settings)];
    for (const locks of pods) await locks.using('warm-up', () => {});
    node.restartEmpty();
    node.reconnect();
    const calls = Promise.all(pods.map((locks) => call(locks, options, plan(fail))));
    return { ...(await advanceUntilSettled(trueClock, calls, 100)), startsMs };
  }

  it.each([{}, { maxTtlMs: 70_000 }])(
    'a job with a short period waits, and is still retried, with %j',
    async (settings) => {
      const { value, startsMs } = await callAfterRestart({ periodMs: 5_000, retries: 1 }, settings);
      expect([value, startsMs.length]).toEqual([
        expect.arrayContaining([{ ran: true, value: 'done' }, SKIPPED]),
        2,
      ]);
    },
  );

  it.each([0, 1])('a job with %i retries keeps its waitMs', async (retries) => {
    expect(await callAfterRestart({ ...HOUR, retries, waitMs: 500 })).toMatchObject({
      value: [{ name: 'LockUnavailable' }, { name: 'LockUnavailable' }],
      tookMs: 500,
    });
  });
});

it.each([
  [{ retries: -1 }, 'retries must be a whole number from 0 to 100'],
  [{ retries: 101 }, 'retries must be a whole number from 0 to 100'],
  [{ when: 'later' }, 'when must be one of due, now, unfinished'],
  [{ when: 'unfinished' }, 'set retries too'],
  [{ waitMs: -1 }, 'waitMs must be'],
])('runOnce rejects the options %j', async (options, message) => {
  const { pod } = serviceFixture();
  await expect(pod().runOnce('bill', { ...HOUR, ...options } as never, fail)).rejects.toThrow(message);
});
