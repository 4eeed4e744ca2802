import { Redlock as Sesamecare } from '@sesamecare-oss/redlock';
import BeeQueue from 'bee-queue';
import { Queue } from 'bullmq';
import { RedisStore as Sessions } from 'connect-redis';
import { Redis } from 'ioredis';
import {
  BurstyRateLimiter,
  RateLimiterQueue,
  RateLimiterRedis,
  RateLimiterUnion,
} from 'rate-limiter-flexible';
import { createClient } from 'redis';
import { MultiSemaphore, Mutex, RedlockMutex, Semaphore } from 'redis-semaphore';
import Redlock5 from 'redlock';
import Redlock4 from 'redlock4';
import { expect, it } from 'vitest';
import { type ExploreOptions, explore } from '../../../src/race.ts';

type Caller = (redis: Redis) => Promise<unknown>;

/** Increments non-atomically, so without a lock one of two concurrent updates may be lost. */
async function count(redis: Redis): Promise<number> {
  const total = Number(await redis.get('total')) + 1;
  await redis.set('total', total);
  return total;
}

/** Resolves to whether the rate limiter allows the request. */
const isAllowed = (limiter: { consume(name: string): Promise<unknown> }): Promise<boolean> =>
  limiter.consume('ada').then(
    () => true,
    () => false,
  );

const limit = (storeClient: Redis, points: number, others: object = {}): RateLimiterRedis =>
  new RateLimiterRedis({ storeClient, points, duration: 60, ...others });

const MANY_RETRIES = { retryCount: 50 };

const LOCKS: Readonly<Record<string, Caller>> = {
  'redlock 5': async (redis) => {
    const lock = await new Redlock5([redis], MANY_RETRIES).acquire(['lock'], 9_000);
    const total = await count(redis);
    await lock.release();
    return total;
  },
  'redlock 4': async (redis) => {
    const lock = await new Redlock4([redis], MANY_RETRIES).lock('lock', 9_000);
    const total = await count(redis);
    await lock.unlock();
    return total;
  },
  '@sesamecare-oss/redlock': async (redis) => {
    const lock = await new Sesamecare([redis], MANY_RETRIES).acquire(['lock'], 9_000);
    const total = await count(redis);
    await lock.release();
    return total;
  },
  'a mutex of redis-semaphore': async (redis) => {
    const mutex = new Mutex(redis, 'total');
    await mutex.acquire();
    const total = await count(redis);
    await mutex.release();
    return total;
  },
  'a redis-semaphore Mutex with tryAcquire': async (redis) => {
    const mutex = new Mutex(redis, 'total');
    if (!(await mutex.tryAcquire())) return false;
    const total = await count(redis);
    await mutex.release();
    return total;
  },
  'a redis-semaphore RedlockMutex': async (redis) => {
    const mutex = new RedlockMutex([redis], 'total');
    await mutex.acquire();
    const total = await count(redis);
    await mutex.release();
    return total;
  },
  'a redis-semaphore MultiSemaphore': async (redis) => {
    const semaphore = new MultiSemaphore(redis, 'total', 2, 2);
    await semaphore.acquire();
    const total = await count(redis);
    await semaphore.release();
    return total;
  },
  'a redis-semaphore Semaphore': async (redis) => {
    const semaphore = new Semaphore(redis, 'total', 1);
    await semaphore.acquire();
    const total = await count(redis);
    await semaphore.release();
    return total;
  },
};

const twice = (caller: Caller): ExploreOptions => ({ clients: [caller, caller] });

/** BullMQ workers require a client that retries forever. */
const retryForever = { client: () => new Redis({ maxRetriesPerRequest: null }) };
const mail = (connection: Redis) => new Queue('mail', { connection });

const sessions = {
  client: async () => {
    const client = createClient();
    await client.connect();
    return client;
  },
};

const OTHERS: Readonly<Record<string, ExploreOptions>> = {
  'a blocking rate-limiter-flexible limiter': {
    clients: Array(3).fill((redis: Redis) => isAllowed(limit(redis, 1, { blockDuration: 90 }))),
    refused: (hasPassed) => !hasPassed,
  },
  'a rate-limiter-flexible union of limiters': twice((redis) =>
    isAllowed(
      new RateLimiterUnion(limit(redis, 1, { keyPrefix: 'a' }), limit(redis, 5, { keyPrefix: 'b' })) as never,
    ),
  ),
  'a rate-limiter-flexible burst limiter': twice((redis) =>
    isAllowed(new BurstyRateLimiter(limit(redis, 1), limit(redis, 1, { keyPrefix: 'burst' }))),
  ),
  'a rate-limiter-flexible queue': twice((redis) => new RateLimiterQueue(limit(redis, 1)).removeTokens(1)),
  'a rate-limiter-flexible penalty': twice(
    async (redis) => (await limit(redis, 3).penalty('ada')).consumedPoints,
  ),
  'adding a BullMQ job': {
    ...retryForever,
    ...twice(async (redis) => (await mail(redis).add('send', {})).id),
  },
  'adding a BullMQ job with a duplicate id': {
    ...retryForever,
    ...twice(async (redis) => (await mail(redis).add('send', {}, { jobId: 'same' })).id),
  },
  'adding a bee-queue job': twice(async (redis) => {
    const queue = new BeeQueue('mail', { redis, isWorker: false, getEvents: false } as never);
    return (await queue.createJob({}).save()).id;
  }),
  'destroying a connect-redis session': {
    ...sessions,
    clients: [
      (client: object) => new Sessions({ client }).set('ada', { cookie: {} } as never),
      (client: object) => new Sessions({ client }).destroy('ada'),
    ],
  },
};

it.each(Object.entries(OTHERS))('explore reports no false positive for %s', async (_, options) => {
  expect(await explore({ ...options, sharesMemory: false })).toMatchObject({ isComplete: true });
});

it.each(Object.entries(LOCKS))(
  'explore reports no false positive for a counter locked with %s',
  async (name, caller) => {
    // The search for races on shared variables is much larger, so it only runs for one library.
    const options = name === 'redlock 5' ? {} : { sharesMemory: false };
    expect(await explore({ ...twice(caller), ...options })).toMatchObject({ isComplete: true });
  },
);
