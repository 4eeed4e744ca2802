/** The race explorer and the background cleanup of unused `runOnce` jobs. */
import type { Redis } from 'ioredis';
import { expect, it } from 'vitest';
import { explore } from '../../../../src/race.ts';
import { Redlock } from '../../../../src/redlock.ts';

const increment = (name: string) => (redis: Redis) =>
  new Redlock([redis]).runOnce(name, { periodMs: 60_000 }, async () => {
    await redis.set('n', Number(await redis.get('n')) + 1);
  });

it.each([0, 40])('a race keeps its replay code while %i unused jobs are deleted', async (count) => {
  const search = explore({
    setup: async (redis: Redis) => {
      for (let n = 0; n < count; n++) await redis.zadd('lock:run:index', 1, `"old ${n}"`);
    },
    clients: [increment('a'), increment('b')],
  });
  await expect(search).rejects.toThrow('TIDELOCK_ORDER=aaaaaabbbbbbbbbaaa ');
});
