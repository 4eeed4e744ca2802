/** Scripts and locks on wrapped clients, through restarts, failovers and swaps, against redis-server. */
import { Redis } from 'ioredis';
import { describe, expect, it, onTestFinished } from 'vitest';
import { ManualWorld } from '../../src/base/world.ts';
import { type LockClient, Redlock, type RedlockOptions } from '../../src/redlock.ts';
import { defineScript } from '../../src/scripts.ts';
import { sampleCases } from '../support/effort.ts';
import { oracleAvailable } from '../support/redis/oracle.ts';
import { RedisProcess } from '../support/redis/redis-process.ts';
import { askSentinel, MASTER_NAME, startSentinel } from '../support/redis/redis-sentinel.ts';
import { TcpProxy } from '../support/redis/tcp-proxy.ts';
import { AUTO_PIPELINING_ROWS, CLIENT_ROWS, type ClientRow, SENTINEL_ROWS } from './client-version.ts';
import { FORWARDING_WRAPPERS, lazily, rewriteKeys, type Wrap } from './wrapper.ts';

const ROWS = [...CLIENT_ROWS, ...AUTO_PIPELINING_ROWS, ...SENTINEL_ROWS].filter(
  ({ isCluster }) => !isCluster,
);
const TENANT = 'tenant:';
const REWRITING = 'a key-rewriting proxy';
const WRAPPERS: Record<string, Wrap> = {
  ...FORWARDING_WRAPPERS,
  [REWRITING]: (client) => rewriteKeys(client, TENANT),
};
const GRACE_PERIOD = /grace period|quarantine/;
const echoKey = defineScript({ name: 'echo-key.lua', source: 'return KEYS[1]', keys: 1 });

/** Pairs each wrapper with a sample of the rows, and with the rows that `always` names. */
function casesOf(rows: readonly ClientRow[], always: readonly string[] = []) {
  const chosen = new Set([...rows.filter(({ title }) => always.includes(title)), ...sampleCases(rows, 1)]);
  return [...chosen].flatMap((row) =>
    Object.entries(WRAPPERS).map(
      ([name, wrap]) => [name, row.title, { row, wrap, prefix: name === REWRITING ? TENANT : '' }] as const,
    ),
  );
}

async function startServer(...args: string[]): Promise<RedisProcess> {
  const server = await RedisProcess.start(['--repl-diskless-sync-delay', '0', ...args]);
  onTestFinished(() => server.stop());
  return server;
}

async function open(row: ClientRow, port: number, options?: object) {
  const sentinel = row.isSentinel ? await startSentinel(port) : undefined;
  onTestFinished(() => sentinel?.server.stop());
  const { client, end } = await row.open(sentinel?.port ?? port, { keyPrefix: undefined, ...options });
  (client as Redis).on('error', () => {});
  // Some clients throw if the test has already closed them.
  onTestFinished(async () => void (await Promise.allSettled([Promise.resolve().then(end)])));
  return { client: client as Redis, end, sentinelPort: sentinel?.port ?? 0 };
}

function createLocks(client: LockClient, options?: RedlockOptions): Redlock {
  const locks = new Redlock([client], { instanceTimeoutMs: 20_000, quarantineNewServers: false, ...options });
  onTestFinished(() => locks.close());
  return locks;
}

/** Returns the locks of another process, which has a plain client. */
function createRival({ port }: { readonly port: number }, keyPrefix = '', options?: RedlockOptions): Redlock {
  const client = new Redis(port, { keyPrefix, lazyConnect: true }).on('error', () => {});
  onTestFinished(() => client.disconnect());
  return createLocks(client, options);
}

const hasSubscriber = async (server: RedisProcess) =>
  (await server.call('PUBSUB', 'CHANNELS')).includes('lock:');

describe.skipIf(!oracleAvailable)('wrapped clients (needs redis-server)', () => {
  describe.each(
    casesOf(ROWS, [
      'the newest ioredis 6',
      'a pool of the newest node-redis 6',
      'a Sentinel client of the newest node-redis 6',
    ]),
  )('%s of %s', (_, title, { row, wrap, prefix }) => {
    it('runs scripts, wakes a waiter, and starts the grace period after a restart without data', async () => {
      const server = await startServer();
      const client = wrap((await open(row, server.port)).client);
      expect(await echoKey(client, 'k')).toBe(`${prefix}k`);
      // These clients have no working view for a wrapper to wrap, as the manual says.
      const isBypassed = row.isSentinel && title.includes('node-redis 5');
      expect(await echoKey.buffer(client, 'k')).toEqual(Buffer.from(isBypassed ? 'k' : `${prefix}k`));

      // No timer fires, so only a message can wake the waiter, and only the reconnect can start the grace period.
      const locks = createLocks(client, { world: new ManualWorld(), ttlMs: 60_000, waitMs: 60_000 });
      const held = await createRival(server, prefix).acquire('job');
      const waiting = locks.using('job', () => 'served');
      await expect.poll(() => hasSubscriber(server)).toBe(true);
      await held.release();
      expect(await waiting).toBe('served');

      await server.restartEmpty();
      await expect.poll(() => server.keys('*')).toContain(`${prefix}lock:record`);
      await expect(createRival(server, prefix).acquire('job', { waitMs: 0 })).rejects.toThrow(GRACE_PERIOD);
    });
  });

  it.each(casesOf(ROWS.filter(({ library, isSentinel }) => library === 'ioredis' && !isSentinel)))(
    'after a planned failover, %s of %s locks the same key on the new master through failoverClient',
    async (_, __, { row, wrap, prefix }) => {
      const [old, next] = await Promise.all([startServer(), startServer()]);
      const endpoint = await TcpProxy.startForPort(old.port);
      onTestFinished(() => endpoint.close());
      const { client } = await open(row, endpoint.port);
      const failoverClient = async () => wrap((await open(row, endpoint.port)).client);
      const locks = createLocks(wrap(client), { restart: 'nothing', waitMs: 20_000, failoverClient });
      await locks.using('warm', () => {});
      await old.call('REPLICAOF', '127.0.0.1', String(next.port));
      endpoint.target = next.port;
      expect(await locks.using('job', () => next.keys('*lock:{job}'))).toEqual([`${prefix}lock:{job}`]);
    },
  );

  it.each(sampleCases(casesOf(SENTINEL_ROWS), 1))(
    'after a failover by Sentinel, a waiter on %s of %s is served by the new master',
    async (_, __, { row, wrap, prefix }) => {
      const old = await startServer();
      const next = await startServer('--replicaof', '127.0.0.1', String(old.port));
      await expect.poll(() => old.call('INFO', 'replication')).toContain('state=online');
      const { client, sentinelPort } = await open(row, old.port);
      const options = { restart: 'nothing', ttlMs: 60_000, waitMs: 60_000 } as const;
      const endpoint = await TcpProxy.startForPort(old.port);
      onTestFinished(() => endpoint.close());
      const held = await createRival(endpoint, prefix, options).acquire('job');
      const waiting = createLocks(wrap(client), options).using('job', () => next.keys('*lock:{job}'));
      await expect.poll(() => hasSubscriber(old)).toBe(true);
      // If the replica were promoted without the lock, the waiter would get it before the release.
      await expect.poll(() => next.keys('*lock:{job}')).toHaveLength(1);
      await expect
        .poll(() => askSentinel(sentinelPort, 'SENTINEL', 'FAILOVER', MASTER_NAME))
        .toContain('+OK');
      await expect
        .poll(() => askSentinel(sentinelPort, 'SENTINEL', 'GET-MASTER-ADDR-BY-NAME', MASTER_NAME))
        .toContain(String(next.port));
      endpoint.target = next.port;
      await old.kill();
      await expect.poll(() => hasSubscriber(next)).toBe(true);
      await held.release();
      expect(await waiting).toEqual([`${prefix}lock:{job}`]);
    },
  );

  describe.each(
    [
      ...new Set([
        ...ROWS.filter(({ title }) => /^the newest (ioredis|node-redis) 6$/.test(title)),
        ...sampleCases(ROWS, 1),
      ]),
    ].map((row) => [row.title, row] as const),
  )('a proxy that swaps its client, with %s', (_, row) => {
    it('keeps its lock, and watches the new client', async () => {
      const server = await startServer();
      const [first, second] = [await open(row, server.port), await open(row, server.port)];
      let current = first.client;
      const proxy = lazily(() => current);
      const locks = createLocks(proxy, { world: new ManualWorld() });
      const lock = await locks.acquire('job');
      await echoKey(proxy, 'k');
      current = second.client;
      await first.end();
      await lock.extend();
      expect([(await lock.release()).wasHeld, await echoKey(proxy, 'k')]).toEqual([true, 'k']);
      await server.restartEmpty();
      await expect.poll(() => server.keys('*')).toContain('lock:record');
    });

    it("doesn't get a lock that is still held on the previous client's server", async () => {
      const [one, other] = await Promise.all([startServer(), startServer()]);
      await createRival(other).using('earlier', () => {});
      let current = (await open(row, one.port)).client;
      const locks = createLocks(lazily(() => current));
      await locks.using('warm', () => {});
      await createRival(one).acquire('job');
      current = (await open(row, other.port)).client;
      await expect(locks.acquire('job', { waitMs: 0 })).rejects.toThrow(GRACE_PERIOD);
    });
  });

  it('tenants whose wrappers share an ioredis client have their own locks', async () => {
    const { client } = await open(CLIENT_ROWS[0]!, (await startServer()).port);
    for (const tenant of ['a:', 'b:'])
      expect(await createLocks(rewriteKeys(client, tenant)).tryAcquire('job')).toBeDefined();
  });
});
