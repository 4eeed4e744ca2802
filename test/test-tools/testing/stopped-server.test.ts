/** Tests what clients see when a test stops the server at an address and restarts it. */
import { once } from 'node:events';
import { Redis as RealRedis } from 'ioredis';
import { afterEach, expect, it } from 'vitest';
import { Cluster, Redis, servers } from '../../../src/ioredis.ts';
import { createClient } from '../../../src/redis.ts';
import { setUpTestServer } from '../../../src/test-tools/testing/setup.ts';
import { restoreFetchAfterFile } from '../../support/restore-fetch.ts';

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
