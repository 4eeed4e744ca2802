/** The race explorer runs each schedule twice, and rejects a test whose runs differ. */
import type { Redis } from 'ioredis';
import { expect, it } from 'vitest';
import { explore } from '../../../../../src/race.ts';
import { Redlock } from '../../../../../src/redlock.ts';

const PERMITS = { permits: 12 };

it("a Redlock that is kept across schedules doesn't carry its free permits into the next one", async () => {
  let locks: Redlock | undefined;
  const setup = async (redis: Redis) => {
    locks ??= new Redlock([redis]);
    const holders = new Redlock([redis]);
    for (let i = 0; i < 9; i++) await holders.acquire('api', PERMITS);
  };
  const work = async (redis: Redis) => {
    for (let i = 0; i < 2; i++) await locks?.using('api', PERMITS, () => redis.incr('calls'));
  };
  const isCounted = async (redis: Redis) => (await redis.get('calls')) === '4';
  const { tried } = await explore({ setup, clients: [work, work], finally: isCounted, schedules: 20 });
  expect(tried).toBeGreaterThan(1);
});
