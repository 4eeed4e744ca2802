/** A number that differs only because a caller waited is no race, and no other number is mistaken for one. */
import type { Redis } from 'ioredis';
import { expect, it } from 'vitest';
import { explore } from '../../../../src/race.ts';
import { messageOf } from '../../../support/race/reserve.ts';
import { sleep, withLock } from '../applications/application.ts';

const add = async (redis: Redis) => {
  const total = Number(await redis.get('total')) + 100;
  await sleep(100);
  await redis.set('total', total);
  return total;
};

it.each<readonly [string, (redis: Redis, work: () => Promise<number>) => Promise<unknown>]>([
  [
    'a duration in a result',
    async (_, work) => {
      const start = Date.now();
      return { total: await work(), took: `${Date.now() - start} ms` };
    },
  ],
  [
    'a stored duration',
    async (redis, work) => {
      const start = performance.now();
      await redis.hset(`call:${await work()}`, 'seconds', (performance.now() - start) / 1000);
    },
  ],
  ['a remaining TTL', async (redis, work) => ({ total: await work(), leftMs: await redis.pttl('session') })],
])('%s is no race, and hides none', async (_, measure) => {
  const options = { setup: (redis: Redis) => redis.set('session', 1, 'EX', 60), sharesMemory: false };
  const locked = (redis: Redis) => measure(redis, () => withLock(redis, 'total', () => add(redis)));
  expect(await explore({ ...options, clients: [locked, locked] })).toMatchObject({ isComplete: true });
  const racy = (redis: Redis) => measure(redis, () => add(redis));
  expect(await messageOf(explore({ ...options, clients: [racy, racy] }))).toMatch(
    /^Race condition: .*total.*100/,
  );
});

it('finds time that is billed twice, although nothing is billed while the clock stands still', async () => {
  const bill = async (redis: Redis) => {
    await sleep(1_000);
    const [now, last] = [Date.now(), Number(await redis.get('until'))];
    await redis.set('until', now);
    await redis.incrby('billed', now - last);
  };
  const setup = (redis: Redis) => redis.set('until', Date.now());
  expect(await messageOf(explore({ setup, clients: [bill, bill] }))).toMatch(
    /^Race condition: billed is 2000,/,
  );
  const atomic = async (redis: Redis) => {
    await sleep(1_000);
    const now = Date.now();
    await redis.incrby('billed', now - Number(await redis.getset('until', now)));
  };
  expect(await explore({ setup, clients: [atomic, atomic], sharesMemory: false })).toMatchObject({
    isComplete: true,
  });
});
