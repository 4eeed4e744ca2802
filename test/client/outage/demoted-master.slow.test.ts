/** After a planned failover, the application's ioredis client is still connected to the old master. */
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { Redis } from 'ioredis';
import ioredis50 from 'ioredis-5.0';
import { Redis as Redis5 } from 'ioredis5';
import { Redis as Valkey } from 'iovalkey';
import { createClient, createClientPool } from 'redis';
import { describe, expect, it, onTestFinished } from 'vitest';
import { toInstances } from '../../../src/client/lock/to-instance.ts';
import { loadScripts } from '../../../src/locks/redlock/script/scripts.ts';
import { Redlock } from '../../../src/redlock.ts';
import { freePort } from '../../support/redis/guarded-server.ts';
import { oracleAvailable } from '../../support/redis/oracle.ts';
import { type RedisProcess, startServers } from '../../support/redis/redis-process.ts';
import { TcpProxy } from '../../support/redis/tcp-proxy.ts';
import { until } from '../../support/until.ts';

/** The tests are about connections, so they don't wait for a grace period. */
const OPTIONS = { restart: 'nothing', waitMs: 20_000, ttlMs: 60_000 } as const;

async function failOver(Client: unknown, options: object = {}) {
  const [old, next] = (await startServers(2, ['--repl-diskless-sync-delay', '0'])) as [
    RedisProcess,
    RedisProcess,
  ];
  const endpoint = await TcpProxy.startForPort(old.port);
  const client = new (Client as typeof Redis)({ port: endpoint.port, ...options }).on('error', () => {});
  const admin = new Redis(next.port).on('error', () => {});
  onTestFinished(async () => {
    for (const each of [client, admin]) each.disconnect();
    await Promise.all([endpoint.close(), old.stop(), next.stop()]);
  });
  const locks = new Redlock([client], OPTIONS);
  await locks.using('warm', () => {});
  await old.call('REPLICAOF', '127.0.0.1', String(next.port));
  endpoint.target = next.port;
  await until('the old master to follow', async () =>
    (await old.call('INFO')).includes('master_link_status:up'),
  );
  const countConnections = async () =>
    String(await admin.client('LIST', 'TYPE', 'NORMAL'))
      .trim()
      .split('\n').length - 1;
  return { client, locks, admin, next, endpoint, countConnections };
}

describe.skipIf(!oracleAvailable).each([
  ['ioredis 6', Redis],
  ['ioredis 5', Redis5],
  ['ioredis 5.0', ioredis50],
  ['iovalkey', Valkey],
])('with %s (needs redis-server)', (_, Client) => {
  it("locks move to the new master, and a transaction whose WATCH is out of date doesn't commit", async () => {
    const { client, locks, admin } = await failOver(Client);
    const id = await client.client('ID');
    await client.watch('balance');
    await locks.using('unrelated', () => {});
    await admin.set('balance', 150);
    await client
      .multi()
      .set('balance', 90)
      .exec()
      .catch(() => {});
    expect([await admin.get('balance'), await client.client('ID')]).toEqual(['150', id]);
  });

  it("they follow the client's database and key prefix, and close their connection with the locks", async () => {
    const { client, locks, admin, countConnections } = await failOver(Client, { keyPrefix: 'app:' });
    for (const db of [2, 3]) {
      await Promise.all([client.select(db), admin.select(db)]);
      expect(await locks.using('job', () => admin.exists('app:lock:{job}'))).toBe(1);
    }
    await locks.close();
    await expect.poll(countConnections).toBe(0);
  });

  it('they survive a restart of the new master, and close their connection with the client', async () => {
    const { client, locks, next, countConnections } = await failOver(Client, { enableOfflineQueue: false });
    await locks.using('job', () => {});
    await next.restart();
    await locks.using('job', () => {});
    client.disconnect();
    await expect.poll(countConnections, { timeout: 10_000 }).toBe(0);
  });

  it("they return to the client's connection when it reconnects", async () => {
    const { client, locks, countConnections } = await failOver(Client);
    const lock = await locks.acquire('job');
    client.disconnect(true);
    await new Promise((resolve) => client.once('ready', resolve));
    await lock.extend();
    await expect.poll(countConnections).toBe(1);
  });

  it('a release that is waiting for their own connection is sent again when the client reconnects', async () => {
    const { client, locks, admin, next, endpoint } = await failOver(Client, { maxRetriesPerRequest: null });
    const lock = await locks.acquire('job');
    endpoint.target = await freePort();
    await admin.client('KILL', 'TYPE', 'NORMAL');
    await expect(locks.tryAcquire('other')).rejects.toThrow();
    await lock.release().catch(() => {});
    client.disconnect(true);
    await new Promise((resolve) => client.once('close', resolve));
    endpoint.target = next.port;
    await expect.poll(() => admin.exists('lock:{job}'), { timeout: 10_000 }).toBe(0);
  });
});

describe.skipIf(!oracleAvailable).each([{}, { permits: 1 }])(
  'a caller that waits with %o (needs redis-server)',
  (kind) => {
    const connectIoredis = (Client: unknown) => (port: number) => {
      const client = new (Client as typeof Redis)(port).on('error', () => {});
      onTestFinished(() => client.disconnect());
      return client;
    };
    const connectNodeRedis = (create: unknown) => async (port: number) => {
      const client = (create as typeof createClient)({ socket: { port } }).on('error', () => {});
      await client.connect();
      onTestFinished(() => client.destroy());
      return client;
    };

    it.each([
      ['ioredis', connectIoredis(Redis)],
      ['iovalkey', connectIoredis(Valkey)],
      ['node-redis', connectNodeRedis(createClient)],
      ['a node-redis pool', connectNodeRedis(createClientPool)],
    ])('subscribes on the new master, with %s', async (_, connect) => {
      const [old, next] = (await startServers(2)) as [RedisProcess, RedisProcess];
      const endpoint = await TcpProxy.startForPort(old.port);
      onTestFinished(async () => void (await Promise.all([endpoint.close(), old.stop(), next.stop()])));
      const [oldAdmin, nextAdmin] = [connectIoredis(Redis)(old.port), connectIoredis(Redis)(next.port)];
      await new Redlock([oldAdmin], OPTIONS).acquire('job', kind);
      const held = await new Redlock([nextAdmin], OPTIONS).acquire('job', kind);
      const locks = new Redlock([await connect(endpoint.port)], OPTIONS);
      const waiting = locks.using('job', kind, () => 'served');
      await expect.poll(() => oldAdmin.pubsub('CHANNELS')).toHaveLength(1);
      endpoint.target = next.port;
      await oldAdmin.replicaof('127.0.0.1', next.port);
      await expect.poll(() => nextAdmin.pubsub('CHANNELS'), { timeout: 15_000 }).toHaveLength(1);
      await held.release();
      expect(await waiting).toBe('served');
      await locks.close();
    });
  },
);

it("the connection doesn't retain locks that were never closed, such as one Redlock for each request", async () => {
  const client = new Redis({ lazyConnect: true });
  client.sendCommand = async () => 'OK';
  const use = async () => {
    const view = new Proxy(client, {});
    await toInstances([view])[0]?.evaluate(loadScripts().unlock, ['key'], [], new AbortController().signal);
    return new WeakRef(view);
  };
  const users = await Promise.all(Array.from({ length: 100 }, use));
  await new Promise(setImmediate);
  setFlagsFromString('--expose-gc');
  runInNewContext('gc')();
  expect(users.filter((user) => user.deref() !== undefined).length).toBeLessThan(10);
  expect(client.status).toBe('wait');
});
