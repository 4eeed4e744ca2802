/** `servers.configure`: which addresses exist, and the settings of their servers. */
import { once } from 'node:events';
import { connect } from 'node:net';
import * as ioredis from 'ioredis';
import * as redis from 'redis';
import { afterEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { Cluster as StartedCluster } from '../../../src/embedded/topology/cluster.ts';
import { createRoutedIoredis } from '../../../src/test-tools/intercept/redis/ioredis.ts';
import { createRoutedNodeRedis } from '../../../src/test-tools/intercept/redis/node-redis.ts';
import { hookSockets } from '../../../src/test-tools/intercept/socket-hook.ts';
import { Servers } from '../../../src/test-tools/testing/servers.ts';
import type { ServersOptions } from '../../../src/test-tools/testing/servers-config.ts';
import { setUpTestServer } from '../../../src/test-tools/testing/setup.ts';
import { restoreFetchAfterFile } from '../../support/restore-fetch.ts';

restoreFetchAfterFile();

hookSockets();

afterEach(() => void vi.unstubAllEnvs());

function setUp(options?: ServersOptions) {
  const servers = new Servers();
  if (options !== undefined) servers.configure(options);
  const { Redis, Cluster } = createRoutedIoredis(ioredis, servers.router);
  const keep = <Client extends ioredis.Redis | ioredis.Cluster>(client: Client): Client => {
    onTestFinished(() => client.disconnect());
    client.on('error', () => {});
    return client;
  };
  return {
    servers,
    ...createRoutedNodeRedis(redis, servers.router),
    open: (given: ioredis.RedisOptions) => keep(new Redis({ retryStrategy: () => null, ...given })),
    openCluster: (port: number) =>
      keep(new Cluster([{ host: 'node', port }], { clusterRetryStrategy: () => null })),
  };
}

const NO_RETRY = { reconnectStrategy: false } as const;

describe('the `addresses` option', () => {
  it('refuses connections to unlisted addresses with the same error as the operating system', async () => {
    const { open, createClient } = setUp({ addresses: [6379] });
    expect(await open({ host: '127.0.0.1' }).ping()).toBe('PONG');
    const [real] = await once(connect(1, '127.0.0.1'), 'error');
    const expected = { ...real, message: real.message };
    expect((await once(open({ port: 1 }), 'error'))[0]).toMatchObject(expected);
    const client = createClient({ socket: { port: 1, ...NO_RETRY } });
    const refused = once(client, 'error');
    await expect(client.connect()).rejects.toThrow();
    expect((await refused)[0]).toMatchObject(expected);
  });

  it.each([false, true])('applies to clusters (with servers.cluster: %s)', async (isStarted) => {
    const { servers, openCluster, createCluster } = setUp({ addresses: ['node:7000'] });
    await using started = await StartedCluster.start();
    if (isStarted) servers.cluster = started;
    const connectTo = (port: number) =>
      createCluster({ rootNodes: [{ url: `redis://node:${port}` }], defaults: { socket: NO_RETRY } })
        .on('error', () => {})
        .connect();
    expect(await openCluster(7000).set('key', 'value')).toBe('OK');
    const listed = await connectTo(7000);
    expect(await listed.get('key')).toBe('value');
    listed.destroy();
    await expect(openCluster(7001).get('key')).rejects.toThrow('None of startup nodes is available');
    await expect(connectTo(7001)).rejects.toThrow();
    await servers.stop('node:7000');
    await expect(openCluster(7000).get('key')).rejects.toThrow('None of startup nodes is available');
  });

  it('applies to the addresses of sentinels', async () => {
    const { open } = setUp({ addresses: ['sentinel:26379'] });
    expect(await open({ name: 'main', sentinels: [{ host: 'sentinel' }] }).ping()).toBe('PONG');
    await expect(open({ name: 'main', sentinels: [{ host: 'other' }] }).ping()).rejects.toThrow();
  });

  it('never refuses the server at REDIS_URL, even if it is empty, and that URL includes the password', async () => {
    const { servers, createClient } = setUp({ addresses: [], password: 'p@ss' });
    const environment: Record<string, string> = {};
    await setUpTestServer(servers, { beforeEach: () => {}, afterEach: () => {} }, environment);
    const client = await createClient({ url: environment.REDIS_URL as string }).connect();
    expect(await client.ping()).toBe('PONG');
    client.destroy();
    await servers.stop(environment.REDIS_URL);
  });
});

describe('server settings', () => {
  it('apply to all servers or to one, and survive reset()', async () => {
    const { servers, open } = setUp({ databases: 32, addresses: [6379, { port: 6380, password: 'secret' }] });
    servers.at(6380).call('SET', 'key', 'value');
    servers.reset();
    expect(await open({ password: 'anything' }).select(31)).toBe('OK');
    expect(await open({ port: 6380, password: 'secret' }).select(31)).toBe('OK');
    await expect(open({ port: 6380, enableReadyCheck: false }).get('key')).rejects.toThrow('NOAUTH');
    expect((await once(open({ port: 6380, password: 'wrong' }), 'error'))[0].message).toContain('WRONGPASS');
  });

  it('also apply to servers that already exist, but changing `databases` on one throws', () => {
    const { servers } = setUp();
    const engine = servers.at();
    servers.configure({ config: { maxmemory: '1gb' } });
    servers.reset();
    expect(engine.call('CONFIG', 'GET', 'maxmemory')).toEqual({ maxmemory: String(2 ** 30) });
    expect(() => servers.configure({ databases: 2 })).toThrow('already exists with 16 databases');
  });

  it('come from the environment by default', async () => {
    vi.stubEnv('TIDELOCK_ADDRESSES', '6379, cache:6380');
    vi.stubEnv('TIDELOCK_DATABASES', '20');
    const { open } = setUp();
    expect(await open({ host: 'cache', port: 6380 }).select(19)).toBe('OK');
    await expect(open({ port: 6380 }).ping()).rejects.toThrow();
  });

  it.each([
    [{ adresses: [] }, 'addresses'],
    [{ addresses: '6379' }, 'must be an array'],
    [{ addresses: ['cache:port'] }, 'is not a server address'],
    [{ addresses: [{ port: 1, pasword: '' }] }, 'password'],
    [{ databases: 0 }, 'databases'],
  ])('are rejected if invalid: %j', (options, message) => {
    expect(() => new Servers().configure(options as ServersOptions)).toThrow(message);
  });
});
