/** Code that waits for something that never happens is reported after a few seconds. */
import type { Redis } from 'ioredis';
import { expect, it } from 'vitest';
import { explore } from '../../../../src/race.ts';

it('explore() throws if a caller waits 5 seconds for something other than Redis, a timer or a `steps` method', async () => {
  const forget = async (redis: Redis) => {
    await redis.get('key');
    await new Promise(() => {});
  };
  await expect(explore({ clients: [forget] })).rejects.toThrow(
    /^Caller a has waited 5 s for something other than Redis, a timer or a method in `steps`/,
  );
});
