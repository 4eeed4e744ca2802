/** The option `failoverClient`, and the refusal of replicas, on real servers. The cases mostly wait, so they run side by side. */
import { setTimeout as sleep } from 'node:timers/promises';
import { Redis } from 'ioredis';
import { Redis as Valkey } from 'iovalkey';
import { createClient, createClientPool } from 'redis';
import { createClient as createClient4 } from 'redis-4.7';
import { createClient as createClient5 } from 'redis-5.0';
import { describe, it, type TestContext } from 'vitest';
import { type LockClient, Redlock } from '../../../src/redlock.ts';
import { oracleAvailable } from '../../support/redis/oracle.ts';
import type { RedisProcess } from '../../support/redis/redis-process.ts';
import { isInstalled, loadGlide } from '../../support/runtimes.ts';
import { until } from '../../support/until.ts';
import { captureWarnings } from '../../support/warnings.ts';
import { HOST, startPair, untilReplicated } from './pair.ts';

/** The tests are about connections, so they don't wait for a grace period. */
const OPTIONS = { restart: 'nothing', waitMs: 60_000, ttlMs: 60_000 } as const;

type Client = LockClient & Partial<Record<'connect' | 'destroy' | 'disconnect' | 'close', () => unknown>>;

const nodeRedis =
  (create: unknown, options = {}) =>
  (port: number) =>
    (create as typeof createClient)({ url: `redis://${HOST}:${port}/1`, ...options });

/** Each returns a client of database 1, as a user's function would: without an error listener, and unconnected if it can be. */
const CLIENTS: Record<string, (port: number) => Client | Promise<Client>> = {
  ioredis: (port) => new Redis(port, HOST, { db: 1, keyPrefix: 'app:' }),
  'iovalkey without an offline queue': (port) =>
    new Valkey(port, HOST, { db: 1, enableOfflineQueue: false, lazyConnect: true }),
  'node-redis 6': nodeRedis(createClient, { keyPrefix: 'app:' }),
  'a node-redis pool': nodeRedis(createClientPool),
  'node-redis 5.0': nodeRedis(createClient5),
  'node-redis 4.7': nodeRedis(createClient4),
  GLIDE: (port) =>
    loadGlide().GlideClient.createClient({
      ...{ addresses: [{ host: HOST, port }], databaseId: 1, requestTimeout: 30_000 },
      advancedConfiguration: { connectionTimeout: 30_000 },
    }),
};

async function start({ onTestFinished }: TestContext, args?: readonly string[]) {
  const pair = await startPair(args);
  onTestFinished(pair.stop);
  const connect = (port: number, options = {}) => {
    const client = new Redis(port, HOST, options).on('error', () => {});
    onTestFinished(() => client.disconnect());
    return client;
  };
  return { ...pair, connect };
}

async function listLocks({ port }: RedisProcess): Promise<string[]> {
  const admin = new Redis(port, HOST, { db: 1 });
  return admin.keys('*lock:{job}').finally(() => admin.disconnect());
}

const countClients = async (server: RedisProcess) =>
  (await server.call('CLIENT', 'LIST', 'TYPE', 'NORMAL')).match(/ db=[1-9]/g)?.length ?? 0;

for (const [name, open] of Object.entries(CLIENTS))
  describe
    .skipIf(!oracleAvailable || (name === 'GLIDE' && !isInstalled('glide')))
    .concurrent(`failoverClient with ${name} (needs redis-server)`, () => {
      it.for(['READONLY', 'silence'] as const)(
        "after %s, locks use the same keys on the new master, and close their client with the application's",
        async (fault, context) => {
          const { old, next, endpoint, failOver } = await start(context);
          const client = await open(endpoint.port);
          if ('on' in client) (client as Redis).on('error', () => {});
          if (name !== 'ioredis') await client.connect?.();
          const locks = new Redlock([client], { ...OPTIONS, failoverClient: () => open(endpoint.port) });
          const keys = await locks.using('job', () => listLocks(old));
          await failOver(fault);
          context.expect([keys.length, await locks.using('job', () => listLocks(next))]).toEqual([1, keys]);
          await (client.destroy ?? client.disconnect ?? client.close)?.call(client);
          await until('the connections to close', async () => (await countClients(next)) === 0);
        },
      );
    });

describe.skipIf(!oracleAvailable)('failoverClient (needs redis-server)', () => {
  it.for<[string, string, (own: Redis) => Redis]>([
    ['another database', 'another database or key prefix', (own) => own.duplicate({ db: 2 })],
    ['another key prefix', 'another database or key prefix', (own) => own.duplicate({ keyPrefix: 'b:' })],
    ["the application's own client", 'a new client', (own) => new Proxy(own, {})],
  ])('refuses %s', async ([, reason, open], context) => {
    const warnings = captureWarnings('TIDELOCK_FORMER_MASTER');
    const { next, endpoint, failOver, connect } = await start(context);
    const client = connect(endpoint.port, { db: 1 });
    const locks = new Redlock([client], { ...OPTIONS, failoverClient: () => open(client) });
    await locks.using('job', () => {});
    await failOver('READONLY');
    await until('the warning', async () => {
      await context.expect(locks.tryAcquire('job')).rejects.toThrow('READONLY');
      return warnings.some((warning) => warning.includes(reason));
    });
    await until('the connection to close', async () => (await countClients(next)) === 0);
    context.expect(client.status).toBe('ready');
  });

  it('moves a process whose first lock finds a replica, and returns when its client reconnects', async (context) => {
    const { next, endpoint, failOver, connect } = await start(context);
    const client = connect(endpoint.port, { db: 1 });
    await client.ping();
    await failOver('READONLY');
    const lock = await new Redlock([client], {
      ...OPTIONS,
      failoverClient: () => client.duplicate(),
    }).acquire('job');
    client.disconnect(true);
    await new Promise((resolve) => client.once('ready', resolve));
    await lock.extend();
    await until('the opened client to close', async () => (await countClients(next)) === 1);
  });
});

describe.skipIf(!oracleAvailable).concurrent('a replica that accepts writes (needs redis-server)', () => {
  const WRITABLE = ['--replica-read-only', 'no'];

  it.for([{}, { restart: 'nothing' }] as const)('grants no lock with %o', async (options, context) => {
    const { old, next, connect } = await start(context, WRITABLE);
    await untilReplicated(old, next);
    const locks = new Redlock([connect(next.port)], options);
    await context.expect(locks.tryAcquire('job')).rejects.toThrow(/READONLY.*former master/s);
    context.expect(await locks.checkHealth()).toMatchObject({ isReady: false });
  });

  it('neither grants nor extends a lock once it has been demoted, although it keeps its data', async (context) => {
    const { old, next, connect } = await start(context, WRITABLE);
    const locks = new Redlock([connect(old.port)], OPTIONS);
    const lock = await locks.acquire('held');
    await next.kill();
    await old.call('REPLICAOF', HOST, String(next.port));
    await sleep(1_000);
    await context.expect(locks.tryAcquire('job')).rejects.toThrow('READONLY');
    await context.expect(lock.extend()).rejects.toThrow('READONLY');
    await old.call('REPLICAOF', 'NO', 'ONE');
    context.expect(await locks.tryAcquire('job')).toBeDefined();
  });
});
