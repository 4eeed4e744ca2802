/** What a service shows while a grace period or an outage holds up its lock calls. */
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { describe, expect, it, onTestFinished } from 'vitest';
import { type GrantEvent, LOCK_CHANNELS, type LockUnavailable, Redlock } from '../../../../src/redlock.ts';
import { createCachingEngine } from '../../../support/compile-cache.ts';
import { createTrueClock } from '../../../support/redlock/quorum.ts';
import { SEED } from '../../../support/seed.ts';
import { captureWarnings, expectWarning } from '../../../support/warnings.ts';

async function createService(serverCount = 1) {
  const clock = createTrueClock(Number(SEED));
  const engines = Array.from({ length: serverCount }, () => createCachingEngine({ clock, replica: true }));
  const createLocks = () => new Redlock(engines, { clock });
  const locks = createLocks();
  const use = (name: string, own = locks) => own.using(name, () => {});
  const [lines, events] = [captureWarnings('TIDELOCK_PAUSE'), [] as unknown[]];
  const record = (event: unknown) => events.push(event);
  for (const channel of [LOCK_CHANNELS.pause, LOCK_CHANNELS.resume]) {
    subscribe(channel, record);
    onTestFinished(() => void unsubscribe(channel, record));
  }
  await clock.advanceUntil(use('first'));
  return { clock, engines, engine: engines[0]!, locks, createLocks, use, lines, events };
}

const about = (ms: number) => expect.closeTo(ms, -3.4);

it('a failover gives two lines, two events and its counters, however many calls and names it holds up', async () => {
  const { clock, engine, locks, use, lines, events } = await createService();
  await engine.failover();
  const calls = Array.from({ length: 30 }, (_, index) => use(`name ${index % 10}`));
  await clock.advanceAsync(5_000);
  expect(locks.counters).toMatchObject({ waiting: 30, pausedMs: 5_000 });
  expect(lines).toEqual([
    expect.stringMatching(
      /^Lock calls are paused until about \S+Z: Redis at \S+ has been promoted from a replica/,
    ),
  ]);

  await clock.advanceUntil(Promise.all(calls));
  await clock.advanceAsync(60_000);
  expect(locks.counters).toMatchObject({ waiting: 0, pausedMs: about(25_000) });
  expect(lines.slice(1)).toEqual([expect.stringMatching(/^Lock calls have resumed at \S+Z on /)]);
  const [expectedEndMs, endMs] = lines.map((line) => Date.parse(/\S+Z/.exec(line)![0]));
  expect(endMs).toEqual(about(expectedEndMs!));
  expect(events).toMatchObject([
    { kind: 'pause', remainingMs: about(25_000), verdicts: [{ why: 'promoted' }] },
    { kind: 'resume', pausedMs: about(25_000) },
  ]);
});

it('an outage and the grace period after it are one pause, whose end is announced once it is known', async () => {
  const { clock, engine, locks, use, lines, events } = await createService();
  await engine.kill();
  const call = use('a');
  await clock.advanceAsync(5_000);
  await engine.restart();
  await clock.advanceUntil(call);
  expect(lines.map((line) => /until Redis is back|until about|resumed/.exec(line)?.[0])).toEqual([
    'until Redis is back',
    'until about',
    'resumed',
  ]);
  expect(events).toMatchObject([{ kind: 'pause', remainingMs: undefined }, { kind: 'resume' }]);
  expect(locks.counters.pausedMs).toEqual(about(15_000));
});

it('a client that holds requests back without an error is logged long before any call times out', async () => {
  const { clock, lines } = await createService();
  const locks = new Redlock([{ name: 'cache', evaluate: () => new Promise(() => {}) }], { clock });
  const call = locks.acquire('a').catch(() => {});
  await clock.advanceAsync(3_000);
  expect(lines).toEqual([expect.stringContaining("until Redis is back: Redis at cache doesn't answer.")]);
  expect(locks.counters.pausedMs).toEqual(about(3_000));
  await clock.advanceUntil(call);
});

it('a Redlock for each request shares its lines with the others', async () => {
  const { clock, engine, createLocks, use, lines } = await createService();
  await engine.failover();
  const calls: Promise<void>[] = [];
  for (let index = 0; index < 20; index++) {
    calls.push(use(`name ${index}`, createLocks()));
    await clock.advanceAsync(1_000);
  }
  await clock.advanceUntil(Promise.all(calls));
  expect(lines.length).toBeGreaterThanOrEqual(2);
  expect(lines.length).toBeLessThanOrEqual(4);
});

it("a process that is idle after a pause doesn't count that time", async () => {
  const { clock, engine, locks, use } = await createService();
  await engine.failover();
  await expect(clock.advanceUntil(locks.tryAcquire('a'))).rejects.toThrow('grace period');
  await clock.advanceAsync(600_000);
  expect(locks.counters.pausedMs).toEqual(about(25_000));
  await clock.advanceUntil(use('a'));
  expect(locks.counters.pausedMs).toBeLessThan(28_000);
});

it('a key of the wrong type is no pause', async () => {
  const { clock, engine, use, lines } = await createService();
  engine.call('LPUSH', 'lock:{broken}', 'x');
  await expect(clock.advanceUntil(use('broken'))).rejects.toThrow('WRONGTYPE');
  expect(lines).toEqual([]);
});

it('a call that keeps waiting for a key of the wrong type says so once', async () => {
  const { clock, engine, locks, lines } = await createService();
  engine.call('LPUSH', 'lock:{broken}', 'x');
  await expect(clock.advanceUntil(locks.acquire('broken', { waitMs: 20_000 }))).rejects.toThrow();
  expect(lines).toEqual([expect.stringMatching(/still waiting.*WRONGTYPE/)]);
});

it('an error gives one figure, the time that is left when it is thrown', async () => {
  const { clock, engine, locks } = await createService();
  await engine.failover();
  const calls = Array.from({ length: 50 }, (_, index) =>
    locks
      .acquire(`name ${index}`, { waitMs: 20_000 })
      .catch(({ message }: Error) => message.match(/\d+ m?s\b/g)),
  );
  expect(await clock.advanceUntil(Promise.all(calls))).toEqual(Array(50).fill(['6 s']));
});

it.each([
  [10_000, 0],
  [80_000, 1],
])(
  'with a maxTtlMs of %i, an election reports %i errors in the first 15 s of a failover',
  async (maxTtlMs, count) => {
    const { clock, engine } = await createService();
    const [locks, errors] = [new Redlock([engine], { clock, maxTtlMs, prefix: 'own:' }), [] as string[]];
    await clock.advanceUntil(locks.using('first', () => {}));
    await engine.failover();
    const election = locks.elect('a', () => {}, {
      onError: (error) => errors.push((error as LockUnavailable).message),
    });
    await clock.advanceAsync(15_000);
    expect(errors).toEqual(Array(count).fill(expect.stringMatching(/three independent servers$/)));
    await clock.advanceAsync(maxTtlMs + 2_000);
    expect(election.isLeader).toBe(true);
    await clock.advanceUntil(locks.close());
  },
);

it('a job waits for all of its waitMs in a longer grace period, and counts one refusal', async () => {
  const { clock, engine, locks } = await createService();
  await engine.failover();
  const startMs = clock.nowMs();
  const run = locks.runOnce('job', { periodMs: 1_000, waitMs: 5_000 }, () => {});
  await expect(clock.advanceUntil(run)).rejects.toThrow('grace period');
  expect([clock.nowMs() - startMs, locks.counters.refusals]).toEqual([5_000, 1]);
});

it('rare calls that fail in one outage report it once', async () => {
  const { clock, engine, locks, lines } = await createService();
  await engine.kill();
  for (let count = 0; count < 5; count++) {
    await expect(clock.advanceUntil(locks.tryAcquire('a'))).rejects.toThrow();
    await clock.advanceAsync(5_000);
  }
  expect(lines).toEqual([expect.stringContaining('until Redis is back')]);
});

it("a call that skips the grace period doesn't end the pause of the others", async () => {
  const { clock, engine, locks, use, lines } = await createService();
  await engine.failover();
  const call = use('a');
  await clock.advanceAsync(1_000);
  await clock.advanceUntil(locks.using('b', { skipGracePeriod: true }, () => {}));
  expect(lines).toHaveLength(1);
  await clock.advanceUntil(call);
  expect(lines).toHaveLength(2);
});

it('contention, and a failover of one server in three, are no pause', async () => {
  const { clock, engine, locks, lines, events } = await createService(3);
  await engine.failover();
  await clock.advanceUntil(Promise.all([1, 2, 3].map(() => locks.using('a', () => clock.sleep(2_000)))));
  expect([lines, events, locks.counters.pausedMs]).toEqual([[], [], 0]);
});

describe('checkHealth', () => {
  it('follows an outage and a grace period without any lock call', async () => {
    expectWarning('TIDELOCK_NEW_SERVER');
    const { clock, engine, locks } = await createService();
    const check = () => clock.advanceUntil(locks.checkHealth());
    expect(await check()).toEqual({ isReady: true, cause: undefined, remainingMs: undefined });
    await engine.kill();
    expect(await check()).toMatchObject({ isReady: false, remainingMs: undefined });
    await engine.restart({ memory: 'lost' });
    await clock.advanceAsync(1_000);
    expect(await check()).toEqual({
      isReady: false,
      cause: expect.stringContaining('is in its grace period'),
      remainingMs: about(9_500),
    });
    await clock.advanceAsync(11_000);
    expect(await check()).toMatchObject({ isReady: true });
  });

  it('answers within a second if Redis is frozen, and once the locks are closed', async () => {
    const { clock, engine, locks } = await createService();
    engine.stall();
    const startMs = clock.nowMs();
    expect(await clock.advanceUntil(locks.checkHealth())).toMatchObject({ isReady: false });
    expect(clock.nowMs() - startMs).toBeLessThan(1_000);
    await clock.advanceUntil(locks.close());
    expect(await locks.checkHealth()).toMatchObject({
      isReady: false,
      cause: expect.stringContaining('closed'),
    });
  });

  it.each([
    ['is full', ['maxmemory', '1'], 'OOM'],
    ['lacks replicas', ['min-replicas-to-write', '3'], 'NOREPLICAS'],
  ])("isn't ready if Redis answers reads, but %s", async (_, setting, cause) => {
    const { clock, engine, locks } = await createService();
    engine.call('CONFIG', 'SET', ...setting);
    expect(await clock.advanceUntil(locks.checkHealth())).toMatchObject({
      isReady: false,
      cause: expect.stringContaining(cause),
    });
  });

  it('is ready for probes that overlap, but not during a drain', async () => {
    const { clock, locks, createLocks } = await createService();
    const probes = [locks, locks, createLocks()].map((each) => each.checkHealth());
    expect(await clock.advanceUntil(Promise.all(probes))).toMatchObject(Array(3).fill({ isReady: true }));
    await locks.acquire('a');
    const closed = locks.close({ drainMs: 60_000 });
    expect(await locks.checkHealth()).toMatchObject({ isReady: false });
    await clock.advanceUntil(closed);
  });

  it("isn't misled by the lock of a probe that has died, or by the options of the locks", async () => {
    const { clock, engine } = await createService();
    const open = () => new Redlock([engine], { clock, ttlMs: 600_000, minValidityMs: 9_000 });
    const names: string[] = [];
    const record = (event: unknown) => names.push(...(event as GrantEvent).resources);
    subscribe(LOCK_CHANNELS.grant, record);
    onTestFinished(() => void unsubscribe(LOCK_CHANNELS.grant, record));
    expect(await clock.advanceUntil(open().checkHealth())).toMatchObject({ isReady: true });
    await clock.advanceUntil(open().acquire(names[0]!));
    engine.call('CONFIG', 'SET', 'maxmemory', '1');
    const locks = open();
    expect(await clock.advanceUntil(locks.checkHealth())).toMatchObject({ isReady: false });
    expect(locks.counters.refusals).toBe(0);
  });

  it('is ready while a majority is', async () => {
    const { clock, engine, locks } = await createService(3);
    await engine.kill();
    expect(await clock.advanceUntil(locks.checkHealth())).toMatchObject({ isReady: true });
  });
});
