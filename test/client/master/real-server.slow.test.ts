/** Locks find the master on real servers, with each client's default options. The cases mostly wait, so they run side by side. */
import { setTimeout as sleep } from 'node:timers/promises';
import { Redis } from 'ioredis';
import { Redis as Redis6 } from 'ioredis-6.0';
import { Redis as Redis5 } from 'ioredis5';
import { Redis as Valkey } from 'iovalkey';
import { createClient, createClientPool } from 'redis';
import { createClient as createClient4 } from 'redis-4.7';
import { createClient as createClient5 } from 'redis-5.0';
import { describe, it, type TestContext } from 'vitest';
import { type LockClient, Redlock } from '../../../src/redlock.ts';
import { oracleAvailable } from '../../support/redis/oracle.ts';
import { type RedisProcess, startServers } from '../../support/redis/redis-process.ts';
import { askSentinel, MASTER_NAME, startSentinel } from '../../support/redis/redis-sentinel.ts';
import { TcpProxy } from '../../support/redis/tcp-proxy.ts';
import { isInstalled, loadGlide } from '../../support/runtimes.ts';
import { until } from '../../support/until.ts';

const HOST = '127.0.0.1';
/** The tests are about connections, so they don't wait for a grace period. */
const OPTIONS = { restart: 'nothing', waitMs: 60_000, ttlMs: 60_000 } as const;

interface Connected {
  readonly client: LockClient;
  select?(database: number): Promise<unknown>;
  close(): unknown;
}

const nodeRedis =
  (create: unknown, options = {}) =>
  async (port: number): Promise<Connected> => {
    const client = (create as typeof createClient)({ url: `redis://${HOST}:${port}/1`, ...options });
    await client.on('error', () => {}).connect();
    return {
      client,
      ...(create !== createClientPool && { select: (database) => client.select(database) }),
      close: () => (client.destroy ?? client.disconnect).call(client),
    };
  };

/** Each connects to database 1. */
const CLIENTS: Record<string, (port: number) => Promise<Connected>> = {
  ioredis: async (port) => {
    const client = new Redis(port, HOST, { db: 1, keyPrefix: 'app:' }).on('error', () => {});
    return { client, select: (database) => client.select(database), close: () => client.disconnect() };
  },
  'node-redis 6': nodeRedis(createClient, { keyPrefix: 'app:' }),
  'a node-redis pool': nodeRedis(createClientPool, { keyPrefix: 'app:' }),
  'node-redis 5.0': nodeRedis(createClient5),
  'node-redis 4.7': nodeRedis(createClient4),
  GLIDE: async (port) => {
    const client = await loadGlide().GlideClient.createClient({
      ...{ addresses: [{ host: HOST, port }], databaseId: 1, requestTimeout: 30_000 },
      advancedConfiguration: { connectionTimeout: 30_000 },
    });
    const select = (database: number) => client.customCommand(['SELECT', String(database)]);
    return { client, select, close: () => client.close() };
  },
};

async function startPair({ onTestFinished }: TestContext) {
  const [old, next] = (await startServers(2, ['--repl-diskless-sync-delay', '0'])) as [
    RedisProcess,
    RedisProcess,
  ];
  const endpoint = await TcpProxy.startForPort(old.port);
  onTestFinished(async () => void (await Promise.all([endpoint.close(), old.stop(), next.stop()])));
  await next.call('REPLICAOF', HOST, String(old.port));
  await until('the replica to follow', async () => (await old.call('INFO')).includes('state=online'));
  /** Waits for the replica to catch up, and then sends new connections to it. */
  const promote = async () => {
    await old.call('SET', 'last', 'write');
    await until('the replica to catch up', async () => (await next.keys('last')).length > 0);
    await next.call('REPLICAOF', 'NO', 'ONE');
    endpoint.target = next.port;
  };
  return { old, next, endpoint, promote };
}

async function listLocks({ port }: RedisProcess, db: number, name = 'job'): Promise<string[]> {
  const admin = new Redis(port, HOST, { db });
  return admin.keys(`*lock:{${name}}`).finally(() => admin.disconnect());
}

const countClients = async (server: RedisProcess) =>
  (await server.call('CLIENT', 'LIST', 'TYPE', 'NORMAL')).match(/ db=[1-9]/g)?.length ?? 0;

for (const [name, connect] of Object.entries(CLIENTS))
  describe
    .skipIf(!oracleAvailable || (name === 'GLIDE' && !isInstalled('glide')))
    .concurrent(`with ${name} (needs redis-server)`, () => {
      it.for(['READONLY', 'silence'])(
        'after %s, locks use the same keys on the new master, and close their connection with the client',
        async (fault, context) => {
          const { old, next, endpoint, promote } = await startPair(context);
          const { client, select, close } = await connect(endpoint.port);
          const db = select !== undefined && fault === 'READONLY' ? 2 : 1;
          if (db === 2) await select?.(db);
          const locks = new Redlock([client], OPTIONS);
          const keys = await locks.using('job', () => listLocks(old, db));
          await until('the release', async () => (await listLocks(old, db)).length === 0);
          await promote();
          if (fault === 'silence') old.stall();
          else await old.call('REPLICAOF', HOST, String(next.port));
          context
            .expect([keys.length, await locks.using('job', () => listLocks(next, db))])
            .toEqual([1, keys]);
          await close();
          await until('the connection to close', async () => (await countClients(next)) === 0);
        },
      );
    });

describe.skipIf(!oracleAvailable).concurrent('a silent connection (needs redis-server)', () => {
  it("isn't left while it waits in BLPOP, so a release doesn't overtake a write", async (context) => {
    const { old } = await startPair(context);
    const client = new Redis(old.port, HOST);
    context.onTestFinished(() => client.disconnect());
    const lock = await new Redlock([client], OPTIONS).acquire('job');
    const calls = [client.blpop('queue', 0), client.set('balance', 1), lock.release().catch(() => {})];
    await until('a duplicate to look', async () => (await old.call('INFO', 'all')).includes('client|list'));
    await sleep(500);
    context.expect(await old.keys('lock:{job}')).toHaveLength(1);
    await old.call('RPUSH', 'queue', 'job');
    await Promise.all(calls);
  });

  it("isn't left for a database that node-redis may have left with select()", async (context) => {
    const { old, next, endpoint, promote } = await startPair(context);
    const { client, select, close } = await nodeRedis(createClient)(endpoint.port);
    context.onTestFinished(() => void close());
    await new Redlock([client], OPTIONS).using('of another application', () => {});
    await select?.(2);
    const locks = new Redlock([client], OPTIONS);
    await locks.using('warm', () => {});
    await promote();
    old.stall();
    const waiting = locks.acquire('job').catch(() => {});
    await until('two attempts', async () => /cmdstat_eval:calls=[4-9]/.test(await next.call('INFO', 'all')));
    context.expect(await listLocks(next, 1)).toEqual([]);
    old.resume();
    await waiting;
  });
});

describe.skipIf(!oracleAvailable).concurrent('without failoverDetector (needs redis-server)', () => {
  it.for([
    ['ioredis', Redis],
    ['ioredis 6.0', Redis6],
    ['ioredis 5', Redis5],
    ['iovalkey', Valkey],
  ] as const)(
    'locks on %s follow an announcement, and quit() closes their connections',
    async ([, Client], context) => {
      const { old, next } = await startPair(context);
      const { port, server } = await startSentinel(old.port, 60_000, 1);
      context.onTestFinished(() => server.stop());
      // The sentinel can't disconnect the old master's clients, or demote it.
      await old.call('ACL', 'SETUSER', 'default', '-slaveof', '-replicaof', '-client|kill');
      const client = new (Client as typeof Redis)({
        name: MASTER_NAME,
        sentinels: [{ host: HOST, port }],
        db: 1,
      });
      context.onTestFinished(() => client.disconnect());
      const locks = new Redlock([client], OPTIONS);
      await locks.using('warm', () => {});
      const id = await client.client('ID');
      const isSubscribed = async () => (await askSentinel(port, 'CLIENT', 'LIST')).includes(' sub=1 ');
      await until('the subscription', isSubscribed);
      await until('the failover to start', async () =>
        (await askSentinel(port, 'SENTINEL', 'FAILOVER', MASTER_NAME)).includes('OK'),
      );
      let count = 0;
      await until('a lock on the new master', async () => {
        const name = `job-${++count}`;
        await locks.acquire(name);
        return (await listLocks(old, 1, name)).length === 0 || sleep(200, false);
      });
      context.expect(await client.client('ID')).toBe(id);
      await client.quit();
      await until(
        'the connections to close',
        async () => !(await isSubscribed()) && (await countClients(next)) === 0,
      );
    },
  );
});
