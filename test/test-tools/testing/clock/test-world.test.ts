/** The test servers follow a test's clock, and none of its other mocks. test/package covers Jest and node:test. */
import crypto from 'node:crypto';
import { Redis } from 'ioredis';
import { afterEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { Cluster, manualClock, ReplicaSet } from '../../../../src/index.ts';
import { Redlock } from '../../../../src/redlock.ts';
import { Servers } from '../../../../src/test-tools/testing/servers.ts';
import type { ServersOptions } from '../../../../src/test-tools/testing/servers-config.ts';
import { unseedDefaultWorlds } from '../../../support/seeded-random.ts';

const HOUR_MS = 3_600_000;

afterEach(() => {
  vi.restoreAllMocks();
  vi.unstubAllGlobals();
  vi.unstubAllEnvs();
  vi.useRealTimers();
});

async function start(options: ServersOptions = {}) {
  const servers = new Servers();
  servers.configure({ config: { 'notify-keyspace-events': 'Ex' }, ...options });
  const connect = () => new Redis({ ...servers.connect(6379), password: options.password });
  const [redis, subscriber] = [connect(), connect()];
  onTestFinished(() => {
    for (const client of [redis, subscriber]) client.disconnect();
    return servers.release();
  });
  await Promise.all([redis.ping(), subscriber.subscribe('__keyevent@0__:expired')]);
  const expired = new Promise((resolve) => subscriber.once('message', (_, key) => resolve(key)));
  return { engine: servers.at(), redis, subscriber, expired };
}

describe('fake timers', () => {
  it.each([
    'runAllTimers',
    'runAllTimersAsync',
    'runOnlyPendingTimers',
    'runOnlyPendingTimersAsync',
    'advanceTimersToNextTimer',
  ] as const)("%s stops at the test's own timer", async (flush) => {
    vi.useFakeTimers({ now: HOUR_MS });
    const { redis } = await start({ replica: true });
    await redis.set('session', 'alice', 'PX', HOUR_MS);
    await redis.set('brief', 1, 'PX', 200);
    expect(vi.getTimerCount()).toBe(0);
    setTimeout(() => {}, 500);
    await vi[flush]();
    expect([Date.now(), await redis.dbsize(), vi.getTimerCount()]).toEqual([HOUR_MS + 500, 1, 0]);
  });

  it.each([
    'runAllTimers',
    'runAllTimersAsync',
    'runOnlyPendingTimers',
    'runOnlyPendingTimersAsync',
  ] as const)('%s deletes the keys that setSystemTime has expired', async (flush) => {
    vi.useFakeTimers({ now: HOUR_MS });
    const { engine, redis } = await start();
    await redis.set('session', 'alice', 'PX', HOUR_MS);
    vi.setSystemTime(3 * HOUR_MS);
    await vi[flush]();
    expect(engine.call('DBSIZE')).toBe(0);
  });

  it("a blocked command sets its timeout on Jasmine's clock", async () => {
    const { redis, subscriber } = await start();
    const scheduled = new Promise<() => void>((resolve) => vi.stubGlobal('setTimeout', resolve));
    vi.stubGlobal('jasmine', { isSpy: () => false, clock: () => ({}) });
    const popped = redis.blpop('jobs', 600);
    await subscriber.ping();
    vi.spyOn(Date, 'now').mockReturnValue(Date.now() + HOUR_MS);
    (await scheduled)();
    expect(await popped).toBeNull();
  });

  it.each([Cluster, ReplicaSet])('a $name sets no fake timers', async (Group) => {
    vi.useFakeTimers();
    const group = await Group.start();
    onTestFinished(() => group.close());
    for (const { engine } of group.nodes) engine.call('PING');
    expect(vi.getTimerCount()).toBe(0);
  });

  it.each<[string, () => unknown]>([
    ['advanceTimersByTime', () => vi.advanceTimersByTime(2 * HOUR_MS)],
    ['advanceTimersByTimeAsync', () => vi.advanceTimersByTimeAsync(2 * HOUR_MS)],
    ['a manual clock', () => manualClock({ fakeTimers: true }).advanceAsync(2 * HOUR_MS)],
  ])('%s expires keys on time and times out blocked commands, also behind a spy', async (_, advance) => {
    const { engine, redis, subscriber, expired } = await start();
    vi.useFakeTimers({ now: HOUR_MS });
    const spy = vi.spyOn(globalThis, 'setTimeout');
    await redis.set('session', 'alice', 'PX', HOUR_MS);
    const popped = redis.blpop('jobs', 600);
    await subscriber.ping();
    const deletedAtMs: number[] = [];
    engine.on('effect', () => deletedAtMs.push(Date.now()));
    await advance();
    expect(deletedAtMs).toEqual([2 * HOUR_MS + 1]);
    expect([await expired, await popped, spy.mock.calls]).toEqual(['session', null, []]);
  });

  it('runAllTimers times out a blocked command', async () => {
    const { redis, subscriber } = await start();
    vi.useFakeTimers();
    const popped = redis.blpop('jobs', 600);
    await subscriber.ping();
    vi.runAllTimers();
    expect(await popped).toBeNull();
  });

  it('keys expire and blocked commands time out after useRealTimers', async () => {
    vi.useFakeTimers();
    const { redis, subscriber, expired } = await start();
    await redis.set('session', 'alice', 'PX', 10);
    const popped = redis.blpop('jobs', 0.01);
    await subscriber.ping();
    vi.useRealTimers();
    expect([await expired, await popped]).toEqual(['session', null]);
  });

  it("the servers' monotonic clock doesn't go back when they are installed or removed", async () => {
    const { world } = (await start()).engine.core;
    const steps = [
      vi.useRealTimers,
      vi.useFakeTimers,
      () => vi.advanceTimersByTime(HOUR_MS),
      vi.useRealTimers,
    ];
    const readings = steps.map((step) => step() && world.monotonicMs());
    expect(readings).toEqual(readings.toSorted((a, b) => a - b));
    expect(readings[2]! - readings[1]!).toBe(HOUR_MS);
  });
});

describe.each<[string, (atMs: number) => unknown]>([
  ['setSystemTime', (atMs) => vi.setSystemTime(atMs)],
  ['fake timers', (now) => vi.useFakeTimers({ now })],
  ['a stub of Date.now', (atMs) => vi.spyOn(Date, 'now').mockReturnValue(atMs)],
  [
    'a stub of Date.now that returns a Date',
    (atMs) => vi.spyOn(Date, 'now').mockReturnValue(new Date(atMs) as never),
  ],
])('a later date from %s', (_, setDate) => {
  it('has deleted the expired keys when the first command arrives after a wait', async () => {
    const { engine } = await start({ config: {} });
    engine.call('SET', 'session', 'alice', 'PX', HOUR_MS);
    // Timers of equal length fire in order, so the server's own timer comes first.
    const polled = new Promise((resolve) => setTimeout(resolve, 100));
    setDate(Date.now() + 2 * HOUR_MS);
    await polled;
    expect(engine.call('DBSIZE')).toBe(0);
  });

  it('expires keys', async () => {
    const { redis, expired } = await start();
    await redis.set('session', 'alice', 'PX', HOUR_MS);
    setDate(Date.now() + 2 * HOUR_MS);
    expect(await expired).toBe('session');
  });

  it.each(['the option', 'TIDELOCK_SERVER_CLOCK'])(
    'has no effect if %s selects the real clock',
    async (way) => {
      if (way === 'TIDELOCK_SERVER_CLOCK') vi.stubEnv(way, 'real');
      const { redis } = await start(way === 'the option' ? { clock: 'real' } : {});
      await redis.set('session', 'alice', 'PX', HOUR_MS);
      setDate(Date.now() + 2 * HOUR_MS);
      expect([await redis.blpop('jobs', 0.001), await redis.get('session')]).toEqual([null, 'alice']);
    },
  );
});

it('keeps a variable that the test removes before the first connection', () => {
  vi.stubEnv('TIDELOCK_DATABASES', '32');
  const servers = new Servers();
  onTestFinished(() => servers.release());
  vi.stubEnv('TIDELOCK_DATABASES', undefined);
  expect(servers.at().core.config.databases).toBe(32);
});

it('rejects an unknown clock', () => {
  expect(() => new Servers().configure({ clock: 'manual' as never })).toThrow(/clock .*test, real/);
  vi.stubEnv('TIDELOCK_SERVER_CLOCK', 'yes');
  expect(() => new Servers()).toThrow(/TIDELOCK_SERVER_CLOCK .*test, real/);
});

it.each<[string, object, string, unknown]>([
  ['performance.now', performance, 'now', 5],
  ['Date.now', Date, 'now', undefined],
  ['Date', globalThis, 'Date', {}],
  ['setTimeout', globalThis, 'setTimeout', 0],
  ['Math.random', Math, 'random', 0.5],
  ['crypto.randomBytes', crypto, 'randomBytes', 'fixed'],
])("the servers and locks don't call a stub of %s", async (_, target, name, value) => {
  unseedDefaultWorlds();
  const { engine, redis } = await start();
  const locks = new Redlock([engine]);
  onTestFinished(() => locks.close());
  const stub = vi.spyOn(target as Record<string, () => unknown>, name).mockReturnValue(value);
  const replies = [
    await redis.set('session', 'alice', 'PX', HOUR_MS),
    await redis.sadd('ids', ...Array.from({ length: 600 }, (_, id) => `id${id}`)),
    (await redis.spop('ids', 5)).length,
    (await redis.srandmember('ids', 5)).length,
    await redis.blpop('jobs', 0.001),
    await locks.using('job', () => redis.get('session')),
  ];
  const callCount = stub.mock.calls.length;
  stub.mockRestore();
  expect([replies, callCount]).toEqual([['OK', 600, 5, 5, null, 'alice'], 0]);
});
