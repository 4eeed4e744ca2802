/** One correct program under a lock, on each kind of client that `explore` supports. Each is connected beforehand and shared. */
import { createRequire } from 'node:module';
import { Redis as Upstash } from '@upstash/redis';
import { afterAll, describe, expect, it, onTestFinished } from 'vitest';
import { Cluster, Engine, ReplicaSet } from '../../../../src/index.ts';
import { explore } from '../../../../src/race.ts';
import { Redlock } from '../../../../src/redlock.ts';
import { sampleCases } from '../../../support/effort.ts';

// biome-ignore lint/suspicious/noExplicitAny: the table spans the incompatible types of many versions.
type Untyped = any;
type Kinds = Readonly<Record<string, (library: Untyped) => Untyped>>;

const require = createRequire(import.meta.url);
const engine = new Engine();
const url = `redis://127.0.0.1:${(await engine.listen()).port}`;
const cluster = await Cluster.start({ masters: 3 });
const seed = { host: '127.0.0.1', port: cluster.masterOf(0).port };
const group = await ReplicaSet.start({ replicas: 1 });
afterAll(() => Promise.all([engine.close(), cluster.close(), group.close()]));

const IOREDIS: Kinds = {
  single: (Redis) => new Redis(url, { lazyConnect: true }),
  cluster: (Redis) => new Redis.Cluster([seed], { lazyConnect: true }),
  Sentinel: (Redis) => new Redis({ ...group.ioredis(), lazyConnect: true }),
};
const NODE_REDIS_4: Kinds = {
  single: ({ createClient }) => createClient({ url }),
  cluster: ({ createCluster }) => createCluster({ rootNodes: [{ socket: seed }] }),
};
const NODE_REDIS: Kinds = {
  ...NODE_REDIS_4,
  pool: ({ createClientPool }) => createClientPool({ url }, { minimum: 2 }),
  Sentinel: ({ createSentinel }) => createSentinel(group.nodeRedis()),
  'Sentinel with a reserved client': ({ createSentinel }) =>
    createSentinel({ ...group.nodeRedis(), reserveClient: true }),
};
const OLDER = {
  ioredis4: IOREDIS,
  ioredis5: IOREDIS,
  iovalkey: IOREDIS,
  'redis-4.7': NODE_REDIS_4,
  redis5: NODE_REDIS,
};

async function expectPass(redis: Untyped): Promise<void> {
  const locks = new Redlock([redis]);
  const add = () =>
    locks.using('n', async () => void (await redis.set('n', `${Number(await redis.get('n')) + 1}`)));
  const { summary } = await explore({
    clients: [add, add],
    sharesMemory: false,
    finally: async (own) => (await own.get('n')) === '2',
  });
  expect(summary).toBe('all orders');
}

describe.each([
  ['ioredis', IOREDIS] as const,
  ['redis', NODE_REDIS] as const,
  ...sampleCases(Object.entries(OLDER), 1),
])('%s', (name, kinds) => {
  it.each(Object.entries(kinds))('%s: passes an update under a lock', async (_, create) => {
    const redis = create(require(name));
    redis.on('error', () => {});
    onTestFinished(() => void (redis.destroy ?? redis.disconnect).call(redis));
    await redis.connect();
    await expectPass(redis);
  });
});

it('@upstash/redis passes an update under a lock', async () => {
  await expectPass(new Upstash({ url: 'http://127.0.0.1:1', token: 'token' }));
});

it.each(['setup', 'a caller'])("node-redis's Sentinel client can connect in %s", async (place) => {
  const connect = () => require('redis').createSentinel(group.nodeRedis()).connect();
  let shared: Untyped;
  onTestFinished(() => shared?.destroy());
  const add = async () => {
    const redis = shared ?? (await connect());
    await redis.set('n', `${Number(await redis.get('n')) + 1}`);
    if (redis !== shared) await redis.close();
  };
  const setup = async () => {
    await shared?.destroy();
    if (place === 'setup') shared = await connect();
  };
  await expect(explore({ setup, clients: [add, add] })).rejects.toThrow('Race condition: n is 1');
});
