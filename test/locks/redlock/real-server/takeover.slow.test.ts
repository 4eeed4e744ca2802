/** What a short callback's release tells its holder on redis-server, with each client. */
import { Redis } from 'ioredis';
import { Redis as Valkey } from 'iovalkey';
import { createClient, createClientPool } from 'redis';
import { createClient as createClient4 } from 'redis-4.7';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { type Lock, type LockClient, Redlock, type RedlockOptions } from '../../../../src/redlock.ts';
import { oracleAvailable } from '../../../support/redis/oracle.ts';
import { RedisProcess } from '../../../support/redis/redis-process.ts';
import { TcpProxy } from '../../../support/redis/tcp-proxy.ts';
import { until } from '../../../support/until.ts';
import { captureWarnings } from '../../../support/warnings.ts';

type Open = (port: number) => Promise<readonly [client: LockClient, close: () => unknown]>;

const UNPROTECTED = { restart: 'nothing' } as const;
const ignore = () => {};
const socketOf = (port: number) => ({ socket: { host: '127.0.0.1', port, reconnectStrategy: () => 10 } });
const CLIENTS: Readonly<Record<string, Open>> = {
  ioredis: async (port) => {
    const client = new Redis({ port, retryStrategy: () => 10 }).on('error', ignore);
    return [client, () => client.disconnect()];
  },
  'a subclass of ioredis': async (port) => {
    const client = new (class extends Redis {})({ port, retryStrategy: () => 10 }).on('error', ignore);
    return [client, () => client.disconnect()];
  },
  iovalkey: async (port) => {
    const client = new Valkey({ port, retryStrategy: () => 10 }).on('error', ignore);
    return [client, () => client.disconnect()];
  },
  'node-redis': async (port) => {
    const client = await createClient(socketOf(port)).on('error', ignore).connect();
    return [client, () => client.destroy()];
  },
  'node-redis 4': async (port) => {
    const client = await createClient4(socketOf(port)).on('error', ignore).connect();
    return [client, () => client.disconnect()];
  },
  'a pool of node-redis': async (port) => {
    const pool = createClientPool(socketOf(port)).on('error', ignore);
    await pool.connect();
    return [pool, () => pool.destroy()];
  },
};

describe.skipIf(!oracleAvailable).each(Object.entries(CLIENTS))('with %s (needs redis-server)', (_, open) => {
  let server: RedisProcess;
  beforeAll(async () => {
    server = await RedisProcess.start();
  });
  afterAll(() => server.stop());

  async function openLocks(port = server.port, options: RedlockOptions = {}): Promise<Redlock> {
    const [client, close] = await open(port);
    const locks = new Redlock([client], { quarantineNewServers: false, ...options });
    onTestFinished(() => locks.close().then(close).then(ignore));
    return locks;
  }

  const evict =
    (policy: string, name = 'a') =>
    async () => {
      await server.call('CONFIG', 'SET', 'maxmemory-policy', policy, 'maxmemory', '1');
      await until('the eviction', async () => (await server.keys(`lock:{${name}}`)).length === 0);
      await server.call('CONFIG', 'SET', 'maxmemory-policy', 'noeviction', 'maxmemory', '0');
    };

  it.each<[string, (rival: Redlock, lock: Lock) => Promise<unknown>]>([
    ['DEL', () => server.call('DEL', 'lock:{a}')],
    ['allkeys-lru', evict('allkeys-lru')],
    ['FLUSHALL', () => server.call('FLUSHALL')],
    ['forceRelease', (rival, { token }) => rival.forceRelease('a', { token })],
  ])('using rejects if a rival gets the lock after %s', async (_, cause) => {
    captureWarnings('TIDELOCK_EVICTION');
    // Without a grace period, the holder doesn't confirm its lock, so only the release can tell it.
    const [locks, rival] = [
      await openLocks(server.port, UNPROTECTED),
      await openLocks(server.port, UNPROTECTED),
    ];
    const call = locks.using('a', async (lock) => {
      await cause(rival, lock);
      const taken = await rival.acquire('a');
      onTestFinished(() => taken.release().then(ignore));
    });
    await expect(call).rejects.toThrow('another client acquired it before it was released');
    expect(locks.counters.losses).toBe(1);
  });

  it('using keeps its lock while volatile-lru is turned on and off', async () => {
    const [locks, rival] = [await openLocks(), await openLocks()];
    await locks.using('d', async () => {
      await evict('volatile-lru', 'd')();
      expect(await rival.tryAcquire('d')).toBeUndefined();
    });
    expect(locks.counters.losses).toBe(0);
  });

  it("using resolves if the release's reply is lost after a hand-over", async () => {
    const proxy = await TcpProxy.startForPort(server.port);
    onTestFinished(() => proxy.close());
    const [locks, rival] = [await openLocks(proxy.port), await openLocks()];
    let waiting: Promise<Lock> | undefined;
    const untilQueued = () => until('a waiter', async () => (await server.keys('lock:wait:{b}')).length > 0);
    // Only a lock that had to wait is released by the script that hands it over with a fencing token.
    const first = await rival.acquire('b');
    const call = locks.using('b', async () => {
      waiting = rival.acquire('b');
      await untilQueued();
      proxy.dropReplyContaining('released 1');
    });
    await untilQueued();
    await first.release();
    await call;
    const handed = await waiting;
    onTestFinished(() => handed?.release().then(ignore));
    await until('the second release', async () => (await server.keys('lock:gone:{b}*')).length > 0);
    await locks.using('c', ignore);
    expect(locks.counters.losses).toBe(0);
  });
});
