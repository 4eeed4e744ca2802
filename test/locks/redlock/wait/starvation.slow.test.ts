/** No waiter starves, whatever the kind of lock, and however much closer to Redis its rivals are. */
import { describe, expect, it } from 'vitest';
import type { Instance } from '../../../../src/client/instance.ts';
import type { LockOptions } from '../../../../src/redlock.ts';
import { sampleCases } from '../../../support/effort.ts';
import {
  advanceTime,
  advanceUntilSettled,
  serviceFixture,
  type TrueClock,
} from '../../../support/redlock/quorum.ts';

interface Call extends LockOptions {
  readonly names?: readonly string[];
}

const PERMITS = { permits: 3 };
/** The busy processes have this many callers between them. */
const WORKERS = 8;
const HOLD_MS = 40;

/**
 * The calls of the busy processes and of the distant one, and how many grants may go first. That is one or two for each
 * worker, plus those during the caller's first requests.
 */
const KINDS: readonly (readonly [
  title: string,
  busy: readonly Call[],
  distant: Call,
  maxOvertakes: number,
])[] = [
  ['a mutex', [{}], {}, 22],
  ['a fair lock', [{ fair: true }], { fair: true }, 14],
  ['a permit', [PERMITS], PERMITS, 22],
  ['a permit with a long TTL', [{ ...PERMITS, ttlMs: 60_000 }], { ...PERMITS, ttlMs: 60_000 }, 22],
  ['a reader among writers', [{}], { shared: true }, 22],
  ['a reader among readers and writers', [{}, { shared: true }], { shared: true }, 22],
  ['a writer among readers', [{ shared: true }], {}, 30],
  ['a writer among readers and writers', [{}, { shared: true }], {}, 22],
  // It only starts to reserve its names after a second.
  ['a lock on two names', [{ names: ['a'] }, { names: ['b'] }], { names: ['a', 'b'] }, 100],
];

function atDistance(clock: TrueClock, delayMs: number) {
  const travel = () => new Promise<void>((resolve) => clock.setTimer(resolve, delayMs));
  return (instance: Instance): Instance => ({
    ...instance,
    evaluate: async (...call) => {
      await travel();
      const reply = await instance.evaluate(...call);
      return travel().then(() => reply);
    },
    subscribe: async (channel, onMessage) => {
      await travel();
      const stop = await instance.subscribe?.(channel, (text) => void travel().then(() => onMessage(text)));
      return travel().then(() => stop ?? (() => {}));
    },
  });
}

describe.each(KINDS)('%s', (_, busy, distant, maxOvertakes) => {
  const layouts = [1, 3, 5].flatMap((servers) => [6, 20].map((delayMs) => ({ servers, delayMs })));

  it.each(sampleCases(layouts, 2))(
    'is granted to a process that is $delayMs ms from its $servers servers',
    async ({ servers, delayMs }) => {
      const { trueClock, pod, pause } = serviceFixture(servers);
      const near = [0, 1, 2, 3].map(() => pod({}, atDistance(trueClock, 1)));
      const far = pod({}, atDistance(trueClock, delayMs));
      let [grants, isOver] = [0, false];
      let [lastGrantAtMs, longestPauseMs] = [Number.POSITIVE_INFINITY, 0];
      const work = async (index: number) => {
        const { names = ['a'], ...options } = busy[index % busy.length]!;
        while (!isOver)
          await near[index % near.length]!.using(names, { ...options, waitMs: Infinity }, () => {
            grants++;
            longestPauseMs = Math.max(longestPauseMs, trueClock.monotonicMs() - lastGrantAtMs);
            lastGrantAtMs = trueClock.monotonicMs();
            return pause(HOLD_MS * (0.5 + trueClock.random()));
          });
      };
      const countOvertakes = async () => {
        const { names = ['a'], ...options } = distant;
        await far.using('warm', () => {});
        const workers = Array.from({ length: WORKERS }, (_, index) => work(index));
        const counts = [];
        for (let call = 0; call < 3; call++) {
          await pause(100);
          const before = grants;
          counts.push(await far.using(names, { ...options, waitMs: 5_000 }, () => grants - before));
        }
        isOver = true;
        await Promise.all(workers);
        return Math.max(...counts);
      };
      const { value } = await advanceUntilSettled(trueClock, countOvertakes());
      if (value instanceof Error) throw value;
      expect(value).toBeLessThanOrEqual(maxOvertakes);
      // A waiter that had to rely on its poll would leave the lock idle for up to a second.
      expect(longestPauseMs).toBeLessThan(500);
    },
  );
});

it.each([1, 3])(
  'the last reader on %i servers passes the lock to the first writer, not the closest',
  async (servers) => {
    const { trueClock, pod } = serviceFixture(servers);
    const reader = await pod().acquire('a', { shared: true });
    const order: number[] = [];
    const writers = [];
    for (const delayMs of [20, 6, 1]) {
      writers.push(pod({}, atDistance(trueClock, delayMs)).using('a', () => order.push(delayMs)));
      await advanceTime(trueClock, 200);
    }
    await reader.release();
    await advanceUntilSettled(trueClock, Promise.all(writers));
    expect(order).toEqual([20, 6, 1]);
  },
);

it.each([
  ['one label', 1_800, () => 'job'],
  ['a label for each call', 1_500, (call: number) => `job-${call}`],
])(
  'busy processes with %s serve their callers in order, and leave few permits idle',
  async (_, minCalls, labelOf) => {
    const { trueClock, node, pod, pause } = serviceFixture();
    const processes = [0, 1, 2, 3].map(() => ({ locks: pod(), calls: 0, served: [] as number[] }));
    for (const { locks } of processes) await locks.using('warm', () => {});
    node.linkBehaviour = () => ({ requestDelayMs: 5, replyDelayMs: 5 });
    const work = async (process: (typeof processes)[number]) => {
      while (trueClock.monotonicMs() < 2_000) {
        const call = process.calls++;
        await process.locks.using('api', { permits: 64, label: labelOf(call) }, () => {
          process.served.push(call);
          return pause(HOLD_MS * (0.5 + trueClock.random()));
        });
      }
    };
    const workers = processes.flatMap((process) => Array.from({ length: 30 }, () => work(process)));
    const { value } = await advanceUntilSettled(trueClock, Promise.all(workers));
    if (value instanceof Error) throw value;
    for (const { calls, served } of processes) expect(served).toEqual([...Array(calls).keys()]);
    // Each call occupies its permit for 50 ms on average, including one round trip, so 2,560 would leave none idle.
    expect(processes.flatMap(({ served }) => served).length).toBeGreaterThan(minCalls);
  },
);
