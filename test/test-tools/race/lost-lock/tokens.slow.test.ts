/** A stored fencing token is data like any other, unless it is the mark of a fence. */
import type { Redis } from 'ioredis';
import { expect, it } from 'vitest';
import { explore } from '../../../../src/race.ts';
import { Redlock, redisFence } from '../../../../src/redlock.ts';
import { connect } from './clients.ts';

const USERS = ['ann', 'bob'];
const LOST_LOCK = { faults: ['lost lock'], sharesMemory: false } as const;

it('finds a second claim whose key contains only a token, without any fault', async () => {
  const clients = USERS.map((user) => async (redis: Redis) => {
    if (await redis.exists(USERS)) return;
    await new Redlock([redis]).using('prize', ({ token }) => redis.set(user, token));
  });
  await expect(explore({ clients })).rejects.toThrow(/^Race condition: (ann|bob) is <token>/);
});

it('finds a second claim whose hash field contains only a token', async () => {
  const clients = USERS.map(
    (user) => (redis: Redis) =>
      new Redlock([redis]).using('prize', async ({ token }) => {
        if ((await redis.hlen('winners')) === 0) await redis.hset('winners', user, token);
      }),
  );
  await expect(explore({ clients, ...LOST_LOCK })).rejects.toThrow(/^Race condition: .*winners is <token>/);
});

it("lets a failed call leave the mark of the application's own fence", async () => {
  const redis = connect();
  const locks = new Redlock([redis]);
  const clients = USERS.map(
    (user) => () =>
      locks.using('accounts', async (lock) => {
        await redis.hset(user, 'fence', lock.token);
        lock.ensureValid();
        await redis.hset(user, 'status', 'paid');
      }),
  );
  expect((await explore({ clients, ...LOST_LOCK })).summary).toBe('all orders');
});

it('ignores a redisFence that a successful call only enters in some schedules', async () => {
  const redis = connect();
  const locks = new Redlock([redis]);
  const fence = redisFence(redis, { prefix: 'marks:' });
  const clients = USERS.map((user) => async () => {
    if (await redis.exists('ready')) return;
    await locks.using(user, (lock) => fence.enter(lock));
    await redis.set('ready', 1);
  });
  expect((await explore({ clients, sharesMemory: false })).summary).toBe('all orders');
});
