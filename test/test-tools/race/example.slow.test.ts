/** The Redis logic of each file in examples/ is correct in every interleaving when several processes run it at once. */
import { readdirSync } from 'node:fs';
import { createRequire } from 'node:module';
import KeyvRedis, { Keyv } from '@keyv/redis';
import { createAdapter } from '@socket.io/redis-adapter';
import Bull from 'bull';
import { Queue, Worker } from 'bullmq';
import { RedisStore as Sessions } from 'connect-redis';
import { Redis } from 'ioredis';
import { RedisStore } from 'rate-limit-redis';
import { RateLimiterRedis } from 'rate-limiter-flexible';
import { createClient } from 'redis';
import { Server } from 'socket.io';
import { expect, it } from 'vitest';
import reserveStock from '../../../lua/reserve-stock.lua';
import tokenBucket from '../../../lua/token-bucket.lua';
import { type ExploreOptions, explore } from '../../../src/race.ts';
import { type Lock, type LockOptions, LockUnavailable, Redlock, redisFence } from '../../../src/redlock.ts';
import { defineScript } from '../../../src/scripts.ts';

type Caller = (redis: Redis) => Promise<unknown>;

const twice = (caller: Caller): ExploreOptions => ({ clients: [caller, caller] });

/** BullMQ workers require a client that retries forever. */
const RETRY_FOREVER = { maxRetriesPerRequest: null };

/** A job is processed once, whichever worker requests it first. */
const passesJob = (prefix: string): Pick<ExploreOptions, 'setup' | 'clients'> => ({
  setup: (connection: Redis) => new Queue('mail', { connection, prefix }).add('send', {}, { jobId: 'only' }),
  ...twice(async (connection) => {
    const worker = new Worker('mail', undefined, { connection, prefix, autorun: false });
    const job = await worker.getNextJob('token', { block: false });
    await job?.moveToCompleted('sent', 'token', false);
    return job?.id ?? null;
  }),
});

/** Warms up the server, because the first lock on a new server takes more steps than later ones. */
const warmUpLocks = (redis: Redis) => new Redlock([redis]).using('begin', () => {});

/** Does the work under a lock. A caller that finds the lock taken is refused. */
const locked =
  (
    options: LockOptions,
    work: (redis: Redis, lock: Lock) => Promise<unknown>,
    resources = ['total'],
  ): Caller =>
  (redis) =>
    new Redlock([redis])
      .using(resources, { waitMs: 0, ...options }, (lock) => work(redis, lock))
      .catch((error: unknown) => {
        if (error instanceof LockUnavailable) return false;
        throw error;
      });

const add = (key: string, amount: number) => async (redis: Redis) => {
  const total = Number(await redis.get(key)) + amount;
  await redis.set(key, total);
  return total;
};

const connected = async () => {
  const client = createClient();
  await client.connect();
  return client;
};

/** This part of the package has no type declarations. */
const FastifyStore = createRequire(import.meta.url)('@fastify/rate-limit/store/RedisStore.js') as new (
  ...options: readonly unknown[]
) => {
  incr(key: string, done: (error: unknown, found?: { current: number }) => void, ...limits: number[]): void;
};

const takeToken = defineScript<[bucket: string, ...limits: number[]], readonly number[]>({
  name: 'token-bucket.lua',
  keys: 1,
  source: tokenBucket,
});

const COUPON = `
local left = redis.call('GET', KEYS[1])
if not left then return 'closed' end
if tonumber(left) > 0 and redis.call('SETNX', KEYS[2], 1) == 1 then
  redis.call('DECR', KEYS[1])
  return 'coupon'
end
return 'none'`;

const BUY = `
if tonumber(redis.call('GET', KEYS[1])) == 0 then return 0 end
return redis.call('DECR', KEYS[1]) + 1`;

const nodeOfSocketIo = (redis: Redis) => new Server({ adapter: createAdapter(redis, redis.duplicate()) });

const refused = (result: unknown) => result === false;

const EXAMPLES: Readonly<Record<string, ExploreOptions>> = {
  '01-tour.ts': {
    setup: (redis: Redis) => redis.mset({ 'stock:cup': 2, 'stock:pot': 1 }),
    clients: ['ada', 'bob'].map((name) => async (redis: Redis) => {
      const [passed] = (await redis.eval(tokenBucket, 1, 'api', 2, 10, 1_000, 1)) as readonly number[];
      return passed === 1 && redis.eval(reserveStock, 3, 'stock:cup', 'stock:pot', `order:${name}`, 2, 1);
    }),
  },
  '02-bullmq.ts': { client: () => new Redis(RETRY_FOREVER), ...passesJob('bull') },
  '03-rate-limiter.ts': {
    clients: Array(3).fill((storeClient: Redis) =>
      new RateLimiterRedis({ storeClient, points: 2, duration: 60 }).consume('alice').then(
        () => true,
        () => false,
      ),
    ),
  },
  '04-sessions.ts': {
    client: connected,
    clients: ['ada', 'bob'].map((name) => async (client: object) => {
      const store = new Sessions({ client });
      await store.set('session', { cookie: {}, name } as never);
      return (await store.get('session')) !== null;
    }),
  },
  '05-clients.ts': {
    clients: [
      (redis: Redis) => redis.blpop('launches', 0),
      async (redis: Redis) => {
        await redis.rpush('launches', 'apollo');
      },
    ],
  },
  '06-embedded-quorum.ts': {
    setup: async (redis: Redis) => {
      await warmUpLocks(redis);
      await redis.mset({ alice: 100, bob: 100 });
    },
    clients: [
      ['alice', 'bob'],
      ['bob', 'alice'],
    ].map(([from = '', to = '']) =>
      locked(
        {},
        async (redis) => {
          await add(from, -1)(redis);
          await add(to, 1)(redis);
          return true;
        },
        [from, to],
      ),
    ),
    finally: async (redis: Redis) =>
      Number(await redis.get('alice')) + Number(await redis.get('bob')) === 200,
  },
  '07-five-servers.ts': { setup: warmUpLocks, refused, ...twice(locked({}, add('total', 1))) },
  '08-cron-leader.ts': {
    refused,
    setup: warmUpLocks,
    clients: ['a', 'b'].map((name) => locked({}, async (redis) => (await redis.rpush('sent', name)) > 0)),
  },
  '09-guarded-row.ts': {
    refused,
    setup: warmUpLocks,
    ...twice(
      locked({}, async (redis, lock) => {
        const fence = redisFence(redis);
        await fence.enter(lock);
        const total = Number(await redis.get('total'));
        await fence.eval(lock, "return redis.call('SET', KEYS[1], ARGV[1])", ['total'], [total + 1]);
        return true;
      }),
    ),
  },
  '10-api-permits.ts': {
    setup: warmUpLocks,
    ...twice(
      locked({ permits: 1 }, async (redis) => {
        await redis.incr('running');
        await redis.decr('running');
      }),
    ),
    always: (view) => Number(view.call('GET', 'running')) <= 1,
  },
  '11-bull.ts': twice(
    async (redis) => (await new Bull('mail', { createClient: () => redis as never }).add({})).id,
  ),
  '12-express-rate-limit.ts': twice(async (redis) => {
    const store = new RedisStore({
      sendCommand: (name: string, ...args: string[]) => redis.call(name, ...args) as Promise<never>,
    });
    store.init({ windowMs: 60_000 } as never);
    return (await store.increment('203.0.113.9')).totalHits;
  }),
  '13-fastify-rate-limit.ts': twice(
    (redis) =>
      new Promise((resolve, reject) => {
        new FastifyStore(false, false, redis, 'limit:').incr(
          '203.0.113.9',
          (error, found) => (error ? reject(error) : resolve(found?.current)),
          60_000,
          2,
        );
      }),
  ),
  '14-keyv.ts': {
    clients: ['ada', 'bob'].map((name) => async () => {
      const cache = new Keyv(new KeyvRedis('redis://127.0.0.1:7000'));
      await cache.set('visitor', name, 1_000);
      return cache.has('visitor');
    }),
  },
  '15-socket-io.ts': {
    clients: [
      async (redis: Redis) => {
        const east = nodeOfSocketIo(redis);
        while ((await east.of('/').adapter.serverCount()) < 2)
          await new Promise((resolve) => setTimeout(resolve, 10));
        east.serverSideEmit('headline', 'the tide is in');
      },
      (redis: Redis) => new Promise((resolve) => nodeOfSocketIo(redis).on('headline', resolve)),
    ],
    finally: (_redis: Redis, [, heard]) => heard === 'the tide is in',
  },
  '16-bullmq-cluster.ts': {
    client: () => new Redis.Cluster([{ port: 7000 }], { redisOptions: RETRY_FOREVER }),
    ...passesJob('{mail}'),
  },
  '17-check-a-script.ts': {
    setup: (redis: Redis) => redis.set('coupons', 1),
    clients: ['ann', 'ben', 'ann'].map((visitor) => async (redis: Redis) => {
      return (await redis.eval(COUPON, 2, 'coupons', `had:${visitor}`)) === 'coupon';
    }),
  },
  '18-typed-scripts.ts': {
    client: connected,
    clients: Array(3).fill(
      async (client: Redis) => (await takeToken(client, 'api:42', 2, 1, 1_000, 1))[0] === 1,
    ),
  },
  '19-races.ts': {
    setup: (redis: Redis) => redis.set('tickets', 1),
    ...twice(async (redis) => (await redis.eval(BUY, 1, 'tickets')) !== 0),
  },
  '21-lock-recipes.ts': {
    setup: warmUpLocks,
    ...twice((redis) =>
      new Redlock([redis]).runOnce('report', { periodMs: 60_000 }, () => redis.incr('reports')),
    ),
    finally: async (redis: Redis) => (await redis.get('reports')) === '1',
  },
  '22-bullmq-hand-over.ts': {
    setup: async (redis: Redis) =>
      redis.set('ticket', await (await new Redlock([redis]).acquire('export')).transfer()),
    ...twice(async (redis) =>
      new Redlock([redis])
        .adopt(String(await redis.get('ticket')), () => redis.incr('exports'))
        .catch(() => false),
    ),
    finally: async (redis: Redis) => (await redis.get('exports')) === '1',
  },
  '25-mixed-quorum.ts': {
    setup: warmUpLocks,
    ...twice((redis) => new Redlock([redis]).tryUsing('report', () => redis.incr('reports'))),
  },
};

it('has a race test for every file in examples/', () => {
  const files = readdirSync(new URL('../../../examples', import.meta.url)).filter((name) =>
    name.endsWith('.ts'),
  );
  // These examples search by themselves: one with `explore` and a database, the other with fast-check.
  // test/docs/recipes/checkout.slow.test.ts explores the service.
  expect(
    [...Object.keys(EXAMPLES), '20-stale-cache.ts', '23-fault-property.ts', '24-service.ts'].sort(),
  ).toEqual(files.sort());
});

it.each(Object.entries(EXAMPLES))('the example %s has no race in any interleaving', async (_, options) => {
  expect(await explore({ ...options, sharesMemory: false })).toMatchObject({ isComplete: true });
});
