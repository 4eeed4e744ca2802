/** Whether a call that has waited reports contention or an outage, and the warnings about long waits. */

import { describe, expect, it } from 'vitest';
import type { Instance } from '../../../../src/client/instance.ts';
import type { LockOptions, LockUnavailable, Redlock } from '../../../../src/redlock.ts';
import { quickSample } from '../../../support/quick-sample.ts';
import {
  advanceTime,
  advanceUntilSettled,
  type Node,
  serviceFixture,
} from '../../../support/redlock/quorum.ts';
import { captureWarnings } from '../../../support/warnings.ts';

const KINDS: readonly [string, readonly string[], LockOptions][] = [
  ['a mutex', ['{job}'], {}],
  ['a fair lock', ['{job}'], { fair: true }],
  ['a read lock', ['{job}'], { shared: true }],
  ['a semaphore', ['{job}'], { permits: 1 }],
  ['several resources', ['{job}', '{job}2'], {}],
];
const FAULTS = {
  dead: (node: Node) => void (node.linkBehaviour = () => ({ fault: 'refused' })),
  frozen: (node: Node) => void (node.linkBehaviour = () => ({ fault: 'request-lost' })),
  full: (node: Node) => void node.engine.call('CONFIG', 'SET', 'maxmemory', 1),
  restarted: (node: Node) => node.restartWith('kept'),
  distant: (node: Node) => void (node.linkBehaviour = () => ({ replyDelayMs: 300 })),
};
const ignore = () => {};

describe.each(quickSample(KINDS, 1))('%s', (_kind, names, options) => {
  /** Returns the values of `isContention` in a burst of calls, followed by a stream. */
  async function contend({ trueClock, pause }: ReturnType<typeof serviceFixture>, locks: Redlock) {
    const calls = [0, 0, 0, 100, 200, 300, 700].map((delayMs) =>
      pause(delayMs)
        .then(() => locks.acquire(names, { ...options, waitMs: 2_000 }))
        .catch((error: LockUnavailable) => error.isContention),
    );
    await advanceUntilSettled(trueClock, Promise.all(calls), 50);
    return [...new Set(await Promise.all(calls))];
  }

  // The servers, how many are faulty, the fault, who holds the lock, and whether that is contention.
  it.each<[number, number, keyof typeof FAULTS, string, boolean]>([
    [1, 1, 'dead', 'nobody', false],
    [1, 1, 'dead', 'this process', false],
    [1, 1, 'frozen', 'nobody', false],
    [1, 1, 'frozen', 'this process', false],
    [1, 1, 'frozen', 'another process', false],
    [1, 1, 'full', 'nobody', false],
    [1, 1, 'restarted', 'nobody', false],
    [1, 1, 'distant', 'this process', true],
    [1, 1, 'distant', 'another process', true],
    [3, 2, 'dead', 'another process', false],
    [3, 2, 'frozen', 'this process', false],
    [3, 2, 'frozen', 'nobody', false],
    [3, 1, 'dead', 'this process', true],
    [3, 1, 'frozen', 'another process', true],
  ])(
    'on %i servers, %i of them %s, and held by %s, has isContention %s',
    async (count, faulty, fault, holder, expected) => {
      const fixture = serviceFixture(count);
      const locks = fixture.pod();
      await locks.using('warm-up', ignore);
      if (holder !== 'nobody')
        await (holder === 'this process' ? locks : fixture.pod()).acquire(names, {
          ...options,
          shared: false,
        });
      await advanceTime(fixture.trueClock, 100, 50);
      fixture.nodes.slice(0, faulty).forEach(FAULTS[fault]);
      expect(await contend(fixture, locks)).toEqual([expected]);
    },
  );

  it('reports contention again after an outage has ended', async () => {
    const fixture = serviceFixture();
    const locks = fixture.pod();
    await locks.acquire(names, { ...options, shared: false });
    FAULTS.dead(fixture.node);
    await expect(locks.tryAcquire('other')).rejects.toThrow('ECONNREFUSED');
    fixture.node.linkBehaviour = () => ({});
    expect(await contend(fixture, locks)).toEqual([true]);
  });

  it.each(['this process', 'another process'])(
    "reports contention with %s while another lock's key keeps causing errors",
    async (holder) => {
      const fixture = serviceFixture();
      const locks = fixture.pod();
      await (holder === 'this process' ? locks : fixture.pod()).acquire(names, { ...options, shared: false });
      fixture.node.engine.call('HSET', 'lock:{other}', 'field', 1);
      for (let ms = 50; ms < 3_000; ms += 100)
        void fixture.pause(ms).then(() => locks.tryAcquire('other').catch(ignore));
      expect(await contend(fixture, locks)).toEqual([true]);
    },
  );

  it.each([
    ['{job}', false],
    ['{other}', true],
  ])('in a busy cluster whose slot for %s is down, has isContention %s', async (tag, expected) => {
    const fixture = serviceFixture();
    let isDown = false;
    const locks = fixture.pod(
      {},
      (instance): Instance => ({
        ...instance,
        isCluster: true,
        evaluate: (script, keys, ...rest) =>
          isDown && keys.some((key) => key.includes(tag))
            ? Promise.reject(new Error('CLUSTERDOWN'))
            : instance.evaluate(script, keys, ...rest),
      }),
    );
    await locks.acquire(names, { ...options, shared: false });
    isDown = true;
    for (let ms = 0; ms < 3_000; ms += 50)
      void fixture
        .pause(ms)
        .then(() => locks.tryUsing('other', ignore))
        .catch(ignore);
    expect(await contend(fixture, locks)).toEqual([expected]);
  });

  // Who holds the lock, the round trips to its node and to another node, and whether that is contention.
  it.each([
    ['this process', 300, 1, true],
    ['another process', 300, 1, true],
    ['this process', 60_000, 1, false],
    ['this process', 60_000, 300, false],
    ['another process', 60_000, 300, false],
    ['nobody', 60_000, 300, false],
  ])(
    'held by %s on a cluster node that takes %i ms, beside one that takes %i ms, has isContention %s',
    async (holder, ownMs, otherMs, expected) => {
      const { trueClock, pod, pause } = serviceFixture();
      let isSlow = false;
      const asCluster = (instance: Instance): Instance => ({
        ...instance,
        isCluster: true,
        evaluate: async (script, keys, ...rest) => {
          if (isSlow) await pause(keys.some((key) => key.includes('{job}')) ? ownMs : otherMs);
          return instance.evaluate(script, keys, ...rest);
        },
      });
      const locks = pod({}, asCluster);
      await locks.using(names, ignore);
      if (holder !== 'nobody')
        await (holder === 'this process' ? locks : pod({}, asCluster)).acquire(names, {
          ...options,
          shared: false,
        });
      isSlow = true;
      for (let ms = 0; ms < 4_000; ms += 100) void pause(ms).then(() => locks.inspect('other').catch(ignore));
      const calls = [0, 1_500, 1_750, 2_000, 2_250, 2_500].map((delayMs) =>
        pause(delayMs)
          .then(() => locks.acquire(names, { ...options, waitMs: 500 }))
          .catch((error: LockUnavailable) => error.isContention),
      );
      await advanceUntilSettled(trueClock, Promise.all(calls), 50);
      // The first call can't tell yet whether the node is slow or frozen.
      expect(new Set(await Promise.all(calls.slice(1)))).toEqual(new Set([expected]));
    },
  );

  describe.each(['this process', 'another process'])('on a cluster, held by %s', (holder) => {
    /** Starts a call, and lets the fault begin while it waits. */
    async function giveUp(fault: keyof typeof FAULTS, waitMs: number, abortAfterMs = 60_000) {
      const { trueClock, node, pod, pause } = serviceFixture();
      const connect = () => pod({}, (instance) => ({ ...instance, isCluster: true }));
      const locks = connect();
      await (holder === 'this process' ? locks : connect()).acquire(names, { ...options, shared: false });
      const controller = new AbortController();
      void pause(abortAfterMs).then(() => controller.abort());
      void pause(10).then(() => FAULTS[fault](node));
      const call = locks.acquire(names, { ...options, waitMs, signal: controller.signal });
      return advanceUntilSettled(trueClock, call, 10);
    }

    it('rejects within one instance timeout after waitMs, with contention while a stall is new', async () => {
      const { value, tookMs } = await giveUp('frozen', 100);
      expect(value).toMatchObject({ isContention: true });
      expect(tookMs).toBeLessThanOrEqual(300);
    });

    it('reports a stall that has lasted', async () => {
      const { value } = await giveUp('frozen', 2_500);
      expect(value).toMatchObject({ isContention: false, message: expect.stringContaining('no answer') });
    });

    it.each([
      [100, 150],
      [5_000, 1_200],
    ])(
      'with waitMs %i, rejects at once if its signal aborts after %i ms of a stall',
      async (waitMs, tookMs) => {
        expect(await giveUp('frozen', waitMs, tookMs)).toMatchObject({
          value: { name: 'AbortError' },
          tookMs,
        });
      },
    );

    it('reports contention if only its last query is slow', async () => {
      expect((await giveUp('distant', 30)).value).toMatchObject({ isContention: true });
    });

    it('reports contention if every reply takes longer than the instance timeout', async () => {
      expect((await giveUp('distant', 2_000)).value).toMatchObject({ isContention: true });
    });
  });

  it.each<[keyof typeof FAULTS, string[]]>([
    ['dead', ['ECONNREFUSED']],
    ['frozen', ["doesn't answer"]],
    ['full', ['OOM']],
    ['restarted', ['grace period', 'resumed']],
  ])('logs the pause once while calls wait for a server that is %s', async (fault, causes) => {
    const warnings = captureWarnings('TIDELOCK_PAUSE');
    const { trueClock, node, pod } = serviceFixture();
    const locks = pod();
    await locks.using('warm-up', ignore);
    FAULTS[fault](node);
    for (const each of [names, names, ['other']])
      locks.using(each, { ...options, waitMs: Number.POSITIVE_INFINITY }, ignore).catch(ignore);
    await advanceTime(trueClock, 60_000, 500);
    expect(warnings).toEqual(causes.map((cause) => expect.stringContaining(cause)));
  });
});

// A burst of readers or of a semaphore's callers asks together. After that, only the oldest caller sees Redis work again.
it.each<[keyof typeof FAULTS, LockOptions]>([
  ['restarted', { permits: 8 }],
  ['restarted', { shared: true }],
  ['dead', { permits: 8 }],
  ['dead', { shared: true }],
])(
  'after Redis was %s, a whole burst with %j reports the contention or the backlog that followed',
  async (fault, options) => {
    const { trueClock, node, pod, pause } = serviceFixture();
    const [locks, rival] = [pod(), pod()];
    await locks.using('warm-up', ignore);
    for (let i = 0; i < (options.permits ?? 1); i++)
      await rival.acquire('job', { ...options, shared: false, ttlMs: 60_000 });
    FAULTS[fault](node);
    void pause(500).then(() => (node.linkBehaviour = () => ({})));
    const calls = Array.from({ length: 8 }, () =>
      locks
        .acquire('job', { ...options, waitMs: 15_000 })
        .catch(({ isContention, message }: LockUnavailable) => [
          isContention,
          /paused the locks for/.test(message),
        ]),
    );
    await advanceUntilSettled(trueClock, Promise.all(calls), 100);
    // The grace period has taken most of the wait.
    const isPause = fault === 'restarted';
    expect(await Promise.all(calls)).toEqual(Array(8).fill([!isPause, isPause]));
  },
);

it.each<[string, (locks: Redlock) => Promise<unknown>]>([
  ['acquire', (locks) => locks.acquire('job', { waitMs: 30_000 })],
  ['runOnce', (locks) => locks.runOnce('job', { periodMs: 1_000, waitMs: 30_000 }, ignore)],
])('%s logs an outage in which it waits, and counts one refusal', async (_, call) => {
  const warnings = captureWarnings('TIDELOCK_PAUSE');
  const { trueClock, node, pod } = serviceFixture();
  const locks = pod();
  await locks.using('warm-up', ignore);
  FAULTS.dead(node);
  const { tookMs } = await advanceUntilSettled(trueClock, call(locks), 500);
  expect([tookMs, locks.counters.refusals]).toEqual([30_000, 1]);
  expect(warnings).toEqual([expect.stringContaining('ECONNREFUSED')]);
});

it.each([
  [1_900, 0],
  [25_000, 1],
])('a runOnce job with a period of a second that takes %i ms gives %i warnings', async (workMs, count) => {
  const warnings = captureWarnings('TIDELOCK_SLOW_JOB');
  const { trueClock, pod, pause } = serviceFixture();
  const run = pod().runOnce('report', { periodMs: 1_000 }, () => pause(workMs));
  await advanceTime(trueClock, 1_000, 100);
  expect(await pod().runOnce('report', { periodMs: 1_000 }, ignore)).toEqual({ ran: false });
  await advanceTime(trueClock, 30_000, 100);
  expect([await run, warnings.length]).toEqual([{ ran: true, value: undefined }, count]);
});
