/** Every kind of tidelock lock is safe in every interleaving of its callers' commands. */

import { Redis } from 'ioredis';
import { expect, it } from 'vitest';
import { Engine } from '../../../src/index.ts';
import DropIn from '../../../src/node-redlock.ts';
import { type ExploreOptions, explore } from '../../../src/race.ts';
import { type LockOptions, Redlock } from '../../../src/redlock.ts';

const locked = (options: LockOptions, work: (redis: Redis) => Promise<unknown>) => (redis: Redis) =>
  new Redlock([redis]).using('total', { ttlMs: 9_000, waitMs: 60_000, ...options }, () => work(redis));

/** Increments non-atomically, so one of two concurrent updates would be lost. */
const count = async (redis: Redis): Promise<void> => {
  await redis.set('total', Number(await redis.get('total')) + 1);
};

/** Warms up the server, because the first lock on a new server takes more steps than later ones. */
const warmUpLocks = (redis: Redis) => new Redlock([redis]).using('begin', () => {});

const twice = (options: LockOptions): ExploreOptions => ({
  clients: [locked(options, count), locked(options, count)],
  finally: async (redis: Redis) => (await redis.get('total')) === '2',
});

it.each<readonly [string, ExploreOptions]>([
  ['a mutex on a new server', twice({})],
  ['a mutex', { setup: warmUpLocks, ...twice({}) }],
  ['a semaphore with one permit', { setup: warmUpLocks, ...twice({ permits: 1 }) }],
  ['a fair lock', { setup: warmUpLocks, ...twice({ fair: true }) }],
  ['a reentrant lock', { setup: warmUpLocks, ...twice({ reentrant: true }) }],
  [
    'a read-write lock',
    {
      setup: async (redis: Redis) => {
        await warmUpLocks(redis);
        await redis.mset({ from: 9, to: 0 });
      },
      clients: [
        locked({}, async (redis) => [await redis.decrby('from', 5), await redis.incrby('to', 5)]),
        locked(
          { shared: true },
          async (redis) => Number(await redis.get('from')) + Number(await redis.get('to')),
        ),
      ],
      finally: (_redis: Redis, [, sum]) => sum === 9,
    },
  ],
])('%s provides mutual exclusion in every interleaving', async (_, options) => {
  expect(await explore({ ...options, sharesMemory: false })).toMatchObject({
    isComplete: true,
  });
});

it.each([{ permits: 2 }, { permits: 4, count: 2 }])(
  'finds a lost update under a semaphore with %o',
  async (options) => {
    await expect(explore({ setup: warmUpLocks, ...twice(options) })).rejects.toThrow(
      /^The `finally` check returned false/,
    );
  },
);

it('two of three permits exclude each other, until one of them is lost', async () => {
  const options = { setup: warmUpLocks, ...twice({ permits: 3, count: 2 }), sharesMemory: false };
  await expect(explore({ ...options, schedules: 100 })).resolves.toMatchObject({ tried: expect.any(Number) });
  await expect(explore({ ...options, faults: ['lost lock'] })).rejects.toThrow(
    /^The `finally` check returned false/,
  );
});

it('a Redlock created before explore() uses virtual time', async () => {
  const redis = new Redis({ lazyConnect: true });
  const locks = new Redlock([redis]);
  const slowCount = () =>
    locks.using('total', { waitMs: 60_000 }, async () => {
      await new Promise((resolve) => setTimeout(resolve, 100));
      await count(redis);
    });
  expect(await explore({ clients: [slowCount, slowCount] })).toMatchObject({
    isComplete: true,
  });
});

it('completes the search for three callers of one Redlock, and labels their acquire and release steps', async () => {
  const redis = new Redis({ ...new Engine().ioredis(), lazyConnect: true });
  const locks = new Redlock([redis]);
  const clients = Array(3).fill(() => locks.using('orders:42', () => redis.incr('total')));
  expect(await explore({ clients })).toMatchObject({ isComplete: true });
  await expect(explore({ clients, finally: () => false })).rejects.toThrow(
    /acquire orders:42 →.*release orders:42 →/s,
  );
});

it('reports no race if `tryUsing` skips its callback because the other caller holds the lock', async () => {
  const job = (redis: Redis) => new Redlock([redis]).tryUsing('cleanup', () => redis.incr('runs'));
  expect(await explore({ setup: warmUpLocks, clients: [job, job], sharesMemory: false })).toMatchObject({
    isComplete: true,
  });
});

it("doesn't report the Pub/Sub messages of a Redlock with a custom prefix as a race", async () => {
  const count = (redis: Redis) => new Redlock([redis], { prefix: 'app:' }).using('n', () => redis.incr('n'));
  expect(await explore({ clients: [count, count], sharesMemory: false })).toMatchObject({ isComplete: true });
});

it("doesn't report the fencing counter of a contended lock of the drop-in as a race", async () => {
  const count = (redis: Redis) => new DropIn([redis]).using(['mutex'], 5_000, () => redis.incr('n'));
  expect(await explore({ clients: [count, count], sharesMemory: false })).toMatchObject({ isComplete: true });
});

it("the subscriptions of a Sentinel client's locks aren't steps of a caller", async ({ onTestFinished }) => {
  const redis = new Redis({ name: 'main', sentinels: [{ host: '127.0.0.1', port: 1 }], lazyConnect: true });
  onTestFinished(() => redis.disconnect());
  const locks = new Redlock([redis]);
  const call = () => locks.using('total', () => count(redis));
  expect(await explore({ clients: [call, call] })).toMatchObject({ isComplete: true });
});
