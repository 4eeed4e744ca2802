/** Lost and refused subscriptions, and clients that are closed early, on redis-server. */
import { EventEmitter, once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Redis } from 'ioredis';
import { createClient, createSentinel } from 'redis';
import { createClient as createClient4 } from 'redis-4.7';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type LockClient, toInstance } from '../../src/client/lock/to-instance.ts';
import { Redlock } from '../../src/redlock.ts';
import { lockContract } from '../locks/contract/locks.ts';
import { freePort, startGuarded } from '../support/redis/guarded-server.ts';
import { type Oracle, oracleAvailable, RawConnection, requireOracle } from '../support/redis/oracle.ts';

type Open = (port: number, options?: object) => Promise<{ client: LockClient; end(): unknown }>;

const ioredis: Open = async (port, options) => {
  const client = new Redis({ port, ...options });
  await client.ping();
  return { client, end: () => client.disconnect() };
};
const nodeRedis: Open = async (port, options) => {
  const client = createClient({ url: `redis://127.0.0.1:${port}`, ...options });
  await client.on('error', () => {}).connect();
  return { client, end: () => client.destroy() };
};

describe.skipIf(!oracleAvailable)('over redis-server (needs redis-server)', () => {
  let oracle: Oracle;
  let admin: RawConnection;
  beforeAll(async () => {
    oracle = await requireOracle();
    admin = await RawConnection.connect(oracle.port);
  });
  afterAll(async () => {
    admin.close();
    await oracle.stop();
  });

  describe.each([
    ['ioredis', ioredis],
    ['node-redis', nodeRedis],
  ])('%s', (_, open) => {
    it('reports a subscription whose connection is lost, and can subscribe again', async () => {
      const { client, end } = await open(oracle.port);
      const instance = toInstance(client, 'one');
      const lost = new EventEmitter();
      const isLost = once(lost, 'lost');
      await instance.subscribe?.(
        'a',
        () => {},
        () => lost.emit('lost'),
      );
      await admin.call('CLIENT', 'KILL', 'TYPE', 'pubsub');
      await isLost;
      const heard = once(lost, 'message');
      await instance.subscribe?.('a', (message) => lost.emit('message', message));
      while ((await admin.call('PUBLISH', 'a', 'hello')) === ':0\r\n');
      expect(await heard).toEqual(['hello']);
      await instance.close?.();
      await end();
    });

    it('rejects a subscription with NOPERM until the user is granted the channel', async () => {
      await admin.call('ACL', 'SETUSER', 'quiet', 'on', '>secret', '~*', '+@all', 'resetchannels');
      const { client, end } = await open(oracle.port, { username: 'quiet', password: 'secret' });
      const instance = toInstance(client, 'one');
      await expect(instance.subscribe?.('a', () => {})).rejects.toThrow('NOPERM');
      await admin.call('ACL', 'SETUSER', 'quiet', 'allchannels');
      expect(await instance.subscribe?.('a', () => {})).toBeTypeOf('function');
      await instance.close?.();
      await end();
    });

    it('lets Redlock.close succeed after the client has been closed', async () => {
      await admin.call('FLUSHALL');
      const { client, end } = await open(oracle.port);
      const locks = new Redlock([client], { waitMs: 50 });
      const others = new Redlock([client], { waitMs: 50 });
      await locks.acquire('closed');
      await expect(others.acquire('closed')).rejects.toThrow('held');
      await end();
      await Promise.all([locks.close(), others.close()]);
    });
  });

  it('subscribes with a client whose offline queue is disabled', async () => {
    const client = new Redis({ port: oracle.port, enableOfflineQueue: false });
    await once(client, 'ready');
    const instance = toInstance(client, 'one');
    expect(await instance.subscribe?.('a', () => {})).toBeTypeOf('function');
    await instance.close?.();
    client.disconnect();
  });

  const fixture = (open: () => Promise<{ client: LockClient; end(): unknown }>) => async () => {
    await admin.call('FLUSHALL');
    const ends: (() => unknown)[] = [];
    return {
      open: async () => {
        const { client, end } = await open();
        ends.push(end);
        return client;
      },
      listenersOf: async (channel: string) =>
        (await admin.call('PUBSUB', 'NUMSUB', channel)).endsWith(':0\r\n') ? 0 : 1,
      close: async () => void (await Promise.all(ends.map((end) => end()))),
    };
  };

  lockContract(
    'node-redis 4 in legacy mode',
    fixture(async () => {
      const client = createClient4({ url: `redis://127.0.0.1:${oracle.port}`, legacyMode: true });
      await client.connect();
      return { client: client as unknown as LockClient, end: () => client.disconnect() };
    }),
  );

  describe('locks through a client that finds its master with Sentinel', () => {
    let port: number;
    let stop: () => Promise<void>;
    beforeAll(async () => {
      port = await freePort();
      const { dir } = oracle;
      const file = join(dir, 'sentinel.conf');
      const lines = [`port ${port}`, 'bind 127.0.0.1', `dir ${dir}`];
      writeFileSync(file, [...lines, `sentinel monitor mymaster 127.0.0.1 ${oracle.port} 1\n`].join('\n'));
      const argv = ['redis-server', file, '--sentinel'];
      const sentinel = await startGuarded({ title: 'a sentinel', argv, dir, ready: '+monitor master' });
      stop = () => sentinel.stop({ keepsDir: true });
    });
    afterAll(() => stop());

    lockContract(
      'a node-redis Sentinel client',
      fixture(async () => {
        const rootNode = { host: '127.0.0.1', port };
        const client = createSentinel({ name: 'mymaster', sentinelRootNodes: [rootNode] });
        await client.on('error', () => {}).connect();
        return { client: client as unknown as LockClient, end: () => client.destroy() };
      }),
    );

    lockContract(
      'ioredis',
      fixture(async () => {
        const client = new Redis({ name: 'mymaster', sentinels: [{ host: '127.0.0.1', port }] });
        return { client, end: () => client.disconnect() };
      }),
    );
  });
});
