/** Locks on the node-redis clients that manage several connections, or change their credentials. */
import { Redis } from 'ioredis';
import { createClient, createMultiDbClient } from 'redis';
import { createClient as createClient5 } from 'redis5';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { type LockClient, Redlock } from '../../../src/redlock.ts';
import { oracleAvailable } from '../../support/redis/oracle.ts';
import { RedisProcess } from '../../support/redis/redis-process.ts';
import { startSentinel } from '../../support/redis/redis-sentinel.ts';
import { SENTINEL_ROWS } from '../client-version.ts';

const HOST = '127.0.0.1';

async function startServer(...args: string[]) {
  const server = await RedisProcess.start(args);
  const admin = new Redis(server.port);
  onTestFinished(async () => {
    admin.disconnect();
    await server.stop();
  });
  return { server, admin };
}

function createLocks(client: LockClient): Redlock {
  const locks = new Redlock([client], { instanceTimeoutMs: 20_000, waitMs: 60_000 });
  onTestFinished(() => locks.close());
  return locks;
}

describe.skipIf(!oracleAvailable)('node-redis (needs redis-server)', () => {
  describe.each(SENTINEL_ROWS.filter(({ title }) => title.includes('newest node-redis')))(
    '$title',
    ({ open }) => {
      it('locks with reserveClient on a server with an AOF, and leaves no subscriber behind', async () => {
        const { server, admin } = await startServer('--appendonly', 'yes', '--appendfsync', 'always');
        const sentinel = await startSentinel(server.port);
        onTestFinished(() => sentinel.server.stop());
        const { client, end } = await open(sentinel.port, {
          keyPrefix: undefined,
          reserveClient: true,
          nodeClientOptions: { name: 'application' },
        });
        expect(await createLocks(client).using('report', () => 'ran')).toBe('ran');
        await createLocks(admin).acquire('job', { ttlMs: 300_000 });
        // Closing after each number of round trips catches the subscriber at each step of connecting.
        for (let trips = 0; trips < 12; trips++) {
          const locks = createLocks(client);
          const waiting = locks.acquire('job').catch(({ message }) => message);
          for (let i = 0; i < trips; i++) await (client as Redis).get('k');
          await locks.close();
          expect(await waiting).toBe('the locks are closed');
        }
        await end();
        await expect.poll(() => admin.client('LIST')).not.toContain('name=application');
      });
    },
  );

  it.each([
    ['5', createClient5 as unknown as typeof createClient],
    ['6', createClient],
  ])('version %s rotates its credentials without an error while a lock waits', async (_, create) => {
    const { server, admin } = await startServer();
    await admin.acl('SETUSER', 'app', 'on', '>old', '>new', '~*', '&*', '+@all');
    const listeners = new Set<{ onNext(credentials: object): void }>();
    const onReAuthenticationError = vi.fn();
    const client = create({
      socket: { host: HOST, port: server.port },
      credentialsProvider: {
        type: 'streaming-credentials-provider',
        subscribe: async (listener) => {
          listeners.add(listener);
          return [{ username: 'app', password: 'old' }, { dispose: () => listeners.delete(listener) }];
        },
        onReAuthenticationError,
      },
    });
    await client.connect();
    onTestFinished(() => client.destroy());
    const held = await createLocks(admin).acquire('job');
    const waiting = createLocks(client).using('job', () => 'served');
    await expect.poll(() => admin.pubsub('CHANNELS')).toHaveLength(1);
    for (const listener of listeners) listener.onNext({ username: 'app', password: 'new' });
    await client.ping();
    await held.release();
    expect(await waiting).toBe('served');
    expect(onReAuthenticationError).not.toHaveBeenCalled();
  });

  it('an unknown version of the multi-database client gets one warning, and no lock that is held on the database that it has left', async () => {
    const [first, second] = await Promise.all([startServer(), startServer()]);
    const warn = vi.spyOn(process, 'emitWarning').mockImplementation(() => {});
    onTestFinished(() => warn.mockRestore());
    const { client, controller } = createMultiDbClient({
      databases: [first, second].map(({ server: { port } }, index) => ({
        id: `db${index}`,
        weight: 1 - index / 2,
        options: { socket: { host: HOST, port } },
      })),
      healthCheck: { numProbes: 1 },
    });
    await client.connect();
    onTestFinished(() => client.destroy());
    await createLocks(second.admin).using('earlier', () => {});
    const databases = vi.spyOn(Reflect.get(client, '_mgr'), 'databases', 'get').mockReturnValue(undefined);
    const locks = createLocks(client);
    databases.mockRestore();
    await locks.using('warm', () => {});
    await createLocks(first.admin).acquire('job');
    await controller.setActiveDatabase('db1');
    await expect(locks.tryAcquire('job')).rejects.toThrow(/grace period|quarantine/);
    expect(warn.mock.calls).toEqual([
      [expect.stringContaining('multi-database'), expect.objectContaining({ code: 'TIDELOCK_CLIENT' })],
      [expect.stringContaining('grace period'), expect.objectContaining({ code: 'TIDELOCK_PAUSE' })],
    ]);
  });
});
