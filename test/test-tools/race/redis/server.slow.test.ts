/** Commands that use all keys conflict with every other command. */
import type { Redis } from 'ioredis';
import { expect, it } from 'vitest';
import { explore } from '../../../../src/race.ts';

const setup = (redis: Redis) => redis.mset({ 'page:1': 'old', 'page:2': 'old' });

it.each<[string, (redis: Redis) => Promise<unknown>]>([
  ['SCAN', async (redis) => (await redis.scan(0))[1].length],
  ['KEYS', async (redis) => redis.del(...(await redis.keys('page:*')), 'page:3')],
  ['DBSIZE', (redis) => redis.dbsize()],
  ['FLUSHALL', (redis) => redis.flushall()],
  ['SWAPDB', (redis) => redis.swapdb(0, 1)],
])(
  'explore() completes without reporting a race when a caller uses %s, which touches all keys',
  async (_, clear) => {
    expect(await explore({ setup, clients: [clear, (redis: Redis) => redis.get('page:1')] })).toMatchObject({
      isComplete: true,
    });
  },
);

it('finds a race between KEYS and a caller that adds keys', async () => {
  const clear = async (redis: Redis) => redis.del(...(await redis.keys('page:*')));
  const add = async (redis: Redis) => {
    await redis.set('page:3', 'new');
    await redis.set('page:4', 'new');
  };
  await expect(explore({ setup, clients: [clear, add] })).rejects.toThrow(/^Race condition: /);
});
