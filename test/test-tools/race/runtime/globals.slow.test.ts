/** Tests which code can be explored: any kind of waiting, and any supported client. */
import { readFile } from 'node:fs/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import { Redis as IORedis, type Redis } from 'ioredis';
import { Redis as Redis5 } from 'ioredis5';
import { Redis as Valkey } from 'iovalkey';
import { createClient, createCluster } from 'redis';
import { createClient as createClient4 } from 'redis-4.7';
import { createClient as createClient5 } from 'redis5';
import { expect, it, vi } from 'vitest';
import { explore } from '../../../../src/race.ts';
import { messageOf, reserve, oneSeat as setup } from '../../../support/race/reserve.ts';

async function connected<Client extends { connect(): Promise<unknown> }>(client: Client): Promise<Client> {
  await client.connect();
  return client;
}

it.each<readonly [string, () => unknown]>([
  ['microtasks', () => Promise.resolve()],
  ['turns of the event loop', () => new Promise((resolve) => setImmediate(resolve))],
  ['timers', () => new Promise((resolve) => setTimeout(resolve, 40_000))],
  ['timers/promises', () => sleep(40_000)],
  ['files', () => readFile(import.meta.filename)],
  ['cryptography', () => crypto.subtle.digest('SHA-256', new Uint8Array(9))],
])('finds a race in callers that await %s between their Redis commands', async (_, pause) => {
  const clients = [reserve('alice', pause), reserve('bob', pause)];
  expect(await messageOf(explore({ setup, clients }))).toMatch(
    /^Race condition: the calls returned \[true, true\]/,
  );
});

it('gives callers virtual time and random numbers that repeat in every schedule', async () => {
  const times = new Set<string>();
  const names = new Set<string>();
  const look = async (redis: Redis) => {
    await redis.incr('looks');
    const start = Date.now();
    await sleep(60_000);
    times.add(`${Date.now() - start}`);
    names.add(`${crypto.randomUUID()} ${Math.random()}`);
  };
  await explore({ clients: [look, look], finally: () => {} });
  expect([...times]).toEqual(['60000']);
  expect(names.size).toBe(2);
});

it.skipIf(typeof Temporal === 'undefined')(
  'gives Temporal.Now the virtual time, and restores it',
  async () => {
    const { instant } = Temporal.Now;
    const seen = new Set<string>();
    const look = async (redis: Redis) => {
      await redis.incr('looks');
      const start = Temporal.Now.instant();
      await sleep(60_000);
      const { epochMilliseconds } = Temporal.Now.zonedDateTimeISO();
      seen.add(`${start.until(Temporal.Now.instant()).total('seconds')} ${epochMilliseconds === Date.now()}`);
    };
    await explore({ clients: [look, look], finally: () => {} });
    expect([...seen]).toEqual(['60 true']);
    expect(Temporal.Now.instant).toBe(instant);
  },
);

it('supports callers that send transactions, pipelines and Lua scripts', async () => {
  const count = async (redis: Redis) => {
    await redis.pipeline().incr('a').incr('b').exec();
    await redis.multi().incr('c').incr('d').exec();
    await redis.eval("return redis.call('INCR', KEYS[1])", 1, 'e');
  };
  expect(await explore({ clients: [count, count], sharesMemory: false })).toMatchObject({ isComplete: true });
});

it.each<readonly [string, () => unknown]>([
  ['ioredis 5', () => new Redis5()],
  ['iovalkey', () => new Valkey()],
  ['redis 4', () => connected(createClient4())],
  ['redis 5', () => connected(createClient5())],
  ['ioredis on a cluster', () => new IORedis.Cluster([{ port: 7000 }])],
  ['redis on a cluster', () => connected(createCluster({ rootNodes: [{ url: 'redis://127.0.0.1:7000' }] }))],
])('finds a lost update in callers whose Redis client is %s', async (_, client) => {
  const add = async (redis: Redis) => {
    await redis.set('total', String(Number(await redis.get('total')) + 1));
  };
  expect(await messageOf(explore({ client, clients: [add, add] }))).toMatch(
    /^Race condition: total is 1, but/,
  );
});

it('finds a race with a node-redis client created by the `client` option', async () => {
  const client = async () => {
    const own = createClient({ url: 'redis://127.0.0.1:7000' });
    await own.connect();
    return own;
  };
  type Client = Awaited<ReturnType<typeof client>>;
  const add = async (redis: Client) => {
    await redis.set('total', String(Number(await redis.get('total')) + 1));
  };
  expect(await messageOf(explore({ client, clients: [add, add] }))).toMatch(
    /^Race condition: total is 1, but/,
  );
});

it('runs concurrent explore() calls one after another, then restores the globals', async () => {
  const before = [setTimeout, Date, Math.random, performance.now, process.hrtime];
  const clients = [reserve('alice')];
  await Promise.all([explore({ setup, clients }), explore({ setup, clients })]);
  expect([setTimeout, Date, Math.random, performance.now, process.hrtime]).toEqual(before);
});

it.each(['ioredis', 'redis'] as const)(
  'explore() finds a race while the test uses fake timers, with the client %s',
  async (client) => {
    vi.useFakeTimers({
      toFake: ['setTimeout', 'setImmediate', 'queueMicrotask', 'Date', 'performance', 'hrtime'],
    });
    try {
      const add = async (redis: Redis) => {
        await new Promise((resolve) => setImmediate(resolve));
        await redis.set('total', String(Number(await redis.get('total')) + 1));
      };
      expect(await messageOf(explore({ client, clients: [add, add] }))).toMatch(
        /^Race condition: total is 1, but/,
      );
      expect(vi.isFakeTimers()).toBe(true);
    } finally {
      vi.useRealTimers();
    }
  },
);

it('delivers replies in request order, including replies to connection commands such as PING', async () => {
  const ask = async (redis: Redis) => {
    const replies = await Promise.all([
      redis.incr('total'),
      redis.ping(),
      redis.select(1),
      redis.incr('total'),
    ]);
    return [...replies, await redis.get('total')].join(' ');
  };
  const { summary } = await explore({
    clients: [ask, ask],
    finally: (_, results) => results.every((text) => /^[12] PONG OK [12] [12]$/.test(text)),
    sharesMemory: false,
  });
  expect(summary).toBe('all orders');
});

it('gives a database driver timers that it can still clear after explore() returns', async () => {
  const timers: NodeJS.Timeout[] = [];
  const pool = {
    query: async () =>
      void timers.push(
        setTimeout(() => {}, 60_000),
        setInterval(() => {}, 60_000),
      ),
  };
  await explore({ steps: { pool }, clients: [() => pool.query(), () => pool.query()] });
  const countTimers = () => process.getActiveResourcesInfo().filter((name) => name === 'Timeout').length;
  const before = countTimers();
  for (const timer of timers) clearTimeout(timer);
  expect(before - countTimers()).toBeGreaterThan(4);
});

it('works without a global `crypto`, as in Jest 27', async () => {
  vi.stubGlobal('crypto', undefined);
  const clients = [reserve('alice'), reserve('bob')];
  const message = await messageOf(explore({ setup, clients })).finally(() => vi.unstubAllGlobals());
  expect(message).toMatch(/^Race condition/);
});
