/** Tests what clients see when a test stops or kills the server at an address, and brings it back. */
import { once } from 'node:events';
import { Redis as RealRedis } from 'ioredis';
import { afterEach, expect, it, onTestFinished, vi } from 'vitest';
import { Cluster, Redis, servers } from '../../../src/ioredis.ts';
import { createClient } from '../../../src/redis.ts';
import { Redlock } from '../../../src/redlock.ts';
import { Servers } from '../../../src/test-tools/testing/servers.ts';
import { setUpTestServer } from '../../../src/test-tools/testing/setup.ts';
import { restoreFetchAfterFile } from '../../support/restore-fetch.ts';
import { expectWarning } from '../../support/warnings.ts';

restoreFetchAfterFile();

const HOST = 'stopped-server';
const REFUSED = { code: 'ECONNREFUSED', message: `connect ECONNREFUSED ${HOST}:6379` };
const FAST_RETRY = { retryStrategy: () => 5, maxRetriesPerRequest: 1 };

const clients: { disconnect(): unknown }[] = [];
function disconnectAfterTest<Client extends Redis | Cluster>(client: Client): Client {
  clients.push(client);
  client.on('error', () => {});
  return client;
}
afterEach(() => {
  for (const client of clients.splice(0)) client.disconnect();
  servers.reset();
});

it('a stopped server refuses ioredis connections, and still has its data when restarted', async () => {
  const redis = disconnectAfterTest(new Redis({ host: HOST, ...FAST_RETRY }));
  await redis.set('key', 'value');
  const refused = once(redis, 'error');
  await servers.stop({ host: HOST });
  expect((await refused)[0]).toMatchObject(REFUSED);
  await expect(redis.get('key')).rejects.toThrow('max retries per request');
  const late = disconnectAfterTest(new Redis({ host: HOST, lazyConnect: true, retryStrategy: () => null }));
  await expect(late.connect()).rejects.toThrow();
  await servers.start({ host: HOST });
  expect(await redis.get('key')).toBe('value');
});

it('stopping a server fails pending commands and disconnects subscribers', async () => {
  const redis = disconnectAfterTest(new Redis({ host: HOST, ...FAST_RETRY, maxRetriesPerRequest: 0 }));
  const waiting = expect(redis.blpop('list', 0)).rejects.toThrow();
  const subscriber = disconnectAfterTest(new Redis({ host: HOST, ...FAST_RETRY }));
  await subscriber.subscribe('news');
  const closed = once(subscriber, 'close');
  await servers.stop(HOST);
  await Promise.all([waiting, closed]);
  const ready = once(subscriber, 'ready');
  await servers.start(HOST);
  await ready;
});

it('a stopped server refuses existing and new node-redis clients until it is restarted', async () => {
  const options = { url: `redis://${HOST}`, socket: { reconnectStrategy: () => 5 } };
  const client = createClient(options);
  const errors: unknown[] = [];
  client.on('error', (error) => errors.push(error));
  await client.connect();
  await client.set('key', 'value');
  await servers.stop(HOST);
  const late = createClient(options);
  late.on('error', () => {});
  const connected = late.connect();
  await expect
    .poll(() => errors.some((error) => (error as { code?: string }).code === 'ECONNREFUSED'))
    .toBe(true);
  await servers.start(HOST);
  await connected;
  expect(await client.get('key')).toBe('value');
  expect(await late.get('key')).toBe('value');
  client.destroy();
  late.destroy();
});

it('stopping a single-node cluster disconnects its clients until it is restarted', async () => {
  const cluster = disconnectAfterTest(
    new Cluster([{ host: HOST, port: 6379 }], { clusterRetryStrategy: () => 5 }),
  );
  await cluster.set('key', 'value');
  // `once` from node:events would reject, because an error is emitted first.
  const closed = new Promise((resolve) => cluster.once('close', resolve));
  await servers.stop(HOST);
  await closed;
  await servers.start(HOST);
  expect(await cluster.get('key')).toBe('value');
});

it('servers.reset() restarts a stopped server', async () => {
  // Without a client here, `reset` reports a missed fault if another test file has left a client elsewhere.
  await disconnectAfterTest(new Redis({ host: HOST, ...FAST_RETRY })).ping();
  await servers.stop(HOST);
  await servers.stop(HOST);
  servers.reset();
  expect(await disconnectAfterTest(new Redis({ host: HOST, ...FAST_RETRY })).ping()).toBe('PONG');
});

it('servers.stop() also works for the server behind REDIS_URL', async () => {
  const environment: Record<string, string> = {};
  await setUpTestServer(servers, { beforeEach: () => {}, afterEach: () => {} }, environment);
  const url = environment.REDIS_URL as string;
  const redis = disconnectAfterTest(new RealRedis(url, FAST_RETRY));
  await redis.set('key', 'value');
  await servers.stop(url);
  await expect(redis.get('key')).rejects.toThrow('max retries per request');
  await servers.start(url);
  expect(await redis.get('key')).toBe('value');
  await servers.stop(url);
});

it.each(['kill', 'stall'] as const)(
  'servers.reset() ends a %s, without a grace period for locks',
  async (fault) => {
    const redis = disconnectAfterTest(new Redis({ host: HOST, retryStrategy: () => 5 }));
    await using locks = new Redlock([redis]);
    await locks.using('order', () => {});
    await servers[fault](HOST);
    servers.reset();
    await redis.ping();
    await using lock = await locks.tryAcquire('order');
    expect(lock).toBeDefined();
  },
);

it('servers.reset() ends the grace period after a restart, and a restart keeps the configured password', async () => {
  expectWarning('TIDELOCK_NEW_SERVER');
  servers.at();
  servers.configure({ password: 'secret' });
  onTestFinished(() => servers.configure({}));
  const redis = disconnectAfterTest(new Redis({ password: 'secret', retryStrategy: () => 5 }));
  await using locks = new Redlock([redis]);
  await locks.using('order', () => {});
  await servers.restart({ memory: 'lost' });
  await redis.ping();
  await expect(locks.acquire('order', { waitMs: 0 })).rejects.toMatchObject({
    verdicts: [{ kind: 'quarantined' }],
  });
  expect(servers.at().call('CONFIG', 'GET', 'requirepass')).toEqual({ requirepass: 'secret' });
  servers.reset();
  await using lock = await locks.tryAcquire('order');
  expect(lock).toBeDefined();
});

it('the server behind REDIS_URL runs again after a test that has killed it, with its earlier data', async () => {
  const own = new Servers();
  const [environment, hooks]: [Record<string, string>, (() => unknown)[]] = [{}, []];
  const addHook = (hook: () => unknown) => void hooks.push(hook);
  await setUpTestServer(own, { beforeEach: addHook, afterEach: addHook }, environment);
  const url = environment.REDIS_URL as string;
  onTestFinished(() => own.at(url).close());
  own.at(url).call('SET', 'key', 'seeded');
  const [beforeTest, afterTest] = hooks;
  beforeTest?.();
  await own.kill(url);
  await afterTest?.();
  expect(await disconnectAfterTest(new RealRedis(url, FAST_RETRY)).get('key')).toBe('seeded');
});

it('a stop and a kill each last until they are undone', async () => {
  const client = createClient({ url: `redis://${HOST}`, socket: { reconnectStrategy: () => 5 } });
  await client.on('error', () => {}).connect();
  await servers.stop(HOST);
  await servers.kill(HOST);
  await servers.start(HOST);
  expect(servers.isReachable([HOST])).toBe(false);
  await servers.stop(HOST);
  await servers.restart(HOST);
  expect(servers.isReachable([HOST])).toBe(false);
  await servers.start(HOST);
  await expect.poll(() => client.ping()).toBe('PONG');
  client.destroy();
});

it.each(['restart', 'failover'] as const)(
  'servers.reset() ends a %s that the locks have yet to notice',
  async (fault) => {
    const redis = disconnectAfterTest(new Redis({ host: HOST, retryStrategy: () => 20 }));
    await using locks = new Redlock([redis]);
    await locks.using('order', () => {});
    await servers[fault](HOST);
    servers.reset();
    await redis.ping();
    await using lock = await locks.tryAcquire('order');
    expect(lock).toBeDefined();
  },
);

it.each(
  (['kill', 'restart', 'failover', 'stop'] as const).flatMap(
    (fault) =>
      [
        [fault, 'running'],
        [fault, 'stalled'],
      ] as const,
  ),
)('a client has set its timer to reconnect when %s() resolves on a %s server', async (fault, state) => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const redis = disconnectAfterTest(new Redis({ host: HOST }));
  await redis.ping();
  if (state === 'stalled') servers.stall(HOST);
  await servers[fault](HOST);
  expect(redis.status).toBe('reconnecting');
});
