/** Calls arrive at a steady rate in several processes, and Redis fails over once. */
import { expect, it, onTestFinished } from 'vitest';
import { type LockOptions, type LockUnavailable, Redlock } from '../../../../src/redlock.ts';
import { createCachingEngine } from '../../../support/compile-cache.ts';
import { createTrueClock } from '../../../support/redlock/quorum.ts';
import { SEED } from '../../../support/seed.ts';

const [WAIT_MS, PAUSE_MS] = [10_000, 25_000];
/** Noticing the end of a pause, and giving up, each take a poll. */
const SLACK_MS = 2_000;
const ARRIVAL_INTERVAL_MS = 500;

interface Ended {
  readonly tookMs: number;
  readonly error?: LockUnavailable;
}

function createService(processCount = 3) {
  const clock = createTrueClock(Number(SEED));
  const engine = createCachingEngine({ clock, replica: true });
  const processes = Array.from({ length: processCount }, () => new Redlock([engine], { clock }));
  onTestFinished(() => engine.close());
  let callCount = 0;
  const call = async (holdMs: number, options: LockOptions = {}): Promise<Ended> => {
    const calledAtMs = clock.nowMs();
    const locks = processes[callCount++ % processCount]!;
    let tookMs = 0;
    try {
      await locks.using('a', options, () => {
        tookMs = clock.nowMs() - calledAtMs;
        return clock.sleep(holdMs);
      });
      return { tookMs };
    } catch (error) {
      return { tookMs: clock.nowMs() - calledAtMs, error: error as LockUnavailable };
    }
  };
  /** Fails over after the first few calls. */
  const run = async (
    forMs: number,
    holdMs: number,
    optionsOf: (index: number) => LockOptions = () => ({}),
  ) => {
    const calls: Promise<Ended>[] = [];
    for (let index = 0; index < forMs / ARRIVAL_INTERVAL_MS; index++) {
      if (index === 6) await engine.failover();
      calls.push(call(holdMs, optionsOf(index)));
      await clock.advanceAsync(ARRIVAL_INTERVAL_MS);
    }
    return clock.advanceUntil(Promise.all(calls));
  };
  return { clock, engine, processes, call, run };
}

const listErrors = (calls: readonly Ended[]) => calls.flatMap(({ error }) => error ?? []);

const KINDS = [
  { kind: 'mutex', holdMs: 400, optionsOf: () => ({}) },
  { kind: 'fair lock', holdMs: 400, optionsOf: () => ({ fair: true }) },
  { kind: 'semaphore', holdMs: 1_200, optionsOf: () => ({ permits: 3 }) },
  { kind: 'read/write lock', holdMs: 400, optionsOf: (index: number) => ({ shared: index % 4 === 0 }) },
];

it.each(KINDS.flatMap((kind) => [1, 3, 11].map((processes) => ({ ...kind, processes }))))(
  'a $kind that is 80% busy loses no call of $processes processes',
  async ({ holdMs, optionsOf, processes }) => {
    const calls = await createService(processes).run(100_000, holdMs, optionsOf);
    expect(listErrors(calls)).toEqual([]);
    expect(Math.max(...calls.map(({ tookMs }) => tookMs))).toBeGreaterThan(PAUSE_MS - SLACK_MS);
  },
);

it('an overloaded lock fails its calls within the pause plus waitMs, and blames the pause', async () => {
  const calls = await createService().run(40_000, 1_500);
  expect(Math.max(...calls.map(({ tookMs }) => tookMs))).toBeLessThan(PAUSE_MS + WAIT_MS + SLACK_MS);
  expect(listErrors(calls).length).toBeGreaterThan(10);
  for (const error of listErrors(calls))
    expect(error).toMatchObject({
      isContention: false,
      message: expect.stringMatching(/paused the locks for 2[45]/),
    });
});

it('a semaphore that is 80% busy loses no call if the queue reaches it through other locks', async () => {
  const { clock, engine, processes } = createService();
  const calls: Promise<unknown>[] = [];
  for (let index = 0; index < 120; index++) {
    if (index === 6) await engine.failover();
    const locks = processes[index % processes.length]!;
    const pay = () => locks.using('provider', { permits: 2 }, () => clock.sleep(800));
    calls.push(locks.using(`seat:${index}`, pay).catch((error: unknown) => error));
    await clock.advanceAsync(ARRIVAL_INTERVAL_MS);
  }
  expect((await clock.advanceUntil(Promise.all(calls))).filter(Boolean)).toEqual([]);
});

it.each([
  [1_000, PAUSE_MS + WAIT_MS, false],
  [4 * PAUSE_MS - SLACK_MS, PAUSE_MS + WAIT_MS, false],
  [4 * PAUSE_MS + SLACK_MS, WAIT_MS, true],
])(
  '%i ms after a pause, a call behind a stuck holder fails after %i ms, as contention: %s',
  async (afterMs, tookMs, isContention) => {
    const { clock, engine, call } = createService(1);
    await clock.advanceUntil(call(1));
    await engine.failover();
    await clock.advanceUntil(call(1));
    await clock.advanceAsync(afterMs);
    const [, failed] = await clock.advanceUntil(Promise.all([call(40_000), call(1)]));
    expect(failed).toMatchObject({ tookMs: expect.closeTo(tookMs, -3.4), error: { isContention } });
  },
);

it("a process that was idle since a pause doesn't blame it for contention", async () => {
  const { clock, engine, call } = createService(2);
  await clock.advanceUntil(Promise.all([call(1), call(1)]));
  await engine.failover();
  await clock.advanceUntil(Promise.all([call(1, { waitMs: 500 }), call(1, { waitMs: 500 })]));
  await clock.advanceAsync(6 * PAUSE_MS);
  const calls = await clock.advanceUntil(Promise.all([call(2_000), call(2_000, { waitMs: 500 })]));
  expect(listErrors(calls)).toMatchObject([{ isContention: true }]);
});

it("an outage during a backlog doesn't cut short the calls that are waiting in it", async () => {
  const { clock, engine, call } = createService(1);
  await clock.advanceUntil(call(1));
  await engine.failover();
  await clock.advanceUntil(call(1));
  const calls = Promise.all(Array.from({ length: 20 }, () => call(1_000)));
  await clock.advanceAsync(WAIT_MS + SLACK_MS);
  engine.call('CONFIG', 'SET', 'maxmemory', '1');
  await clock.advanceAsync(3_000);
  engine.call('CONFIG', 'SET', 'maxmemory', '0');
  expect(listErrors(await clock.advanceUntil(calls))).toEqual([]);
});

it("a call that skips the grace period doesn't wait longer because others do", async () => {
  const { clock, engine, call } = createService(1);
  await clock.advanceUntil(call(1));
  await engine.failover();
  const paused = call(1);
  await clock.advanceAsync(500);
  const skip = () => call(WAIT_MS + SLACK_MS, { skipGracePeriod: true });
  const [, , failed] = await clock.advanceUntil(Promise.all([paused, skip(), skip()]));
  expect(failed).toMatchObject({ tookMs: WAIT_MS, error: { isContention: true } });
});

it('a call with its own waitMs keeps that limit, and blames a pause that has used up most of it', async () => {
  const { clock, engine, call } = createService(1);
  await clock.advanceUntil(call(1));
  await engine.failover();
  const ahead = Array.from({ length: 10 }, () => call(1_000));
  const [own] = await clock.advanceUntil(Promise.all([call(1, { waitMs: 30_000 }), ...ahead]));
  expect(own).toMatchObject({ tookMs: 30_000, error: { isContention: false } });
});
