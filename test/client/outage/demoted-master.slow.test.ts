/** After a planned failover, the application's ioredis client is still connected to the old master. */
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { Redis } from 'ioredis';
import { Redis as Valkey } from 'iovalkey';
import { createClient, createClientPool } from 'redis';
import { describe, expect, it, onTestFinished } from 'vitest';
import { toInstances } from '../../../src/client/lock/to-instance.ts';
import { loadScripts } from '../../../src/locks/redlock/script/scripts.ts';
import { Redlock } from '../../../src/redlock.ts';
import { oracleAvailable } from '../../support/redis/oracle.ts';
import { type RedisProcess, startServers } from '../../support/redis/redis-process.ts';
import { TcpProxy } from '../../support/redis/tcp-proxy.ts';

/** The tests are about connections, so they don't wait for a grace period. */
const OPTIONS = { restart: 'nothing', waitMs: 20_000, ttlMs: 60_000 } as const;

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
      onTestFinished(() => void (client.isOpen && client.destroy()));
      return client;
    };

    it.each([
      ['ioredis', connectIoredis(Redis)],
      ['iovalkey', connectIoredis(Valkey)],
      ['node-redis', connectNodeRedis(createClient)],
      ['a node-redis pool', connectNodeRedis(createClientPool)],
    ])('subscribes on the new master through failoverClient, with %s', async (_, connect) => {
      const [old, next] = (await startServers(2)) as [RedisProcess, RedisProcess];
      const endpoint = await TcpProxy.startForPort(old.port);
      onTestFinished(async () => void (await Promise.all([endpoint.close(), old.stop(), next.stop()])));
      const [oldAdmin, nextAdmin] = [connectIoredis(Redis)(old.port), connectIoredis(Redis)(next.port)];
      await new Redlock([oldAdmin], OPTIONS).acquire('job', kind);
      const held = await new Redlock([nextAdmin], OPTIONS).acquire('job', kind);
      const failoverClient = () => connect(endpoint.port);
      const locks = new Redlock([await failoverClient()], { ...OPTIONS, failoverClient });
      const waiting = locks.using('job', kind, () => 'served');
      await expect.poll(() => oldAdmin.pubsub('CHANNELS')).toHaveLength(1);
      endpoint.target = next.port;
      await nextAdmin.set('lock:origin', String(await oldAdmin.get('lock:origin')));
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
