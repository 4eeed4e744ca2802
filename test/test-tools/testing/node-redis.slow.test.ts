/** Tests the replacement for node-redis: real clients that connect to in-process servers. */
import { once } from 'node:events';
import { connect } from 'node:net';
import * as redis6 from 'redis';
import * as redis5 from 'redis5';
import { afterAll, afterEach, describe, expect, it } from 'vitest';
import { Cluster } from '../../../src/embedded/topology/cluster.ts';
import * as replacement from '../../../src/redis.ts';
import { createRoutedNodeRedis } from '../../../src/test-tools/intercept/redis/node-redis.ts';
import { hookSockets } from '../../../src/test-tools/intercept/socket-hook.ts';
import { Servers } from '../../../src/test-tools/testing/servers.ts';

hookSockets();

const MAJORS = [
  ['node-redis 6', redis6],
  ['node-redis 5', redis5 as unknown as typeof redis6],
] as const;

interface Client {
  connect(): Promise<unknown>;
  destroy(): void;
}

describe.each(MAJORS)('%s connected to an embedded server', (_name, real) => {
  const servers = new Servers();
  const { createClient, createClientPool, createCluster } = createRoutedNodeRedis(real, servers.router);
  const clients: Client[] = [];
  const open = async <C extends Client>(client: C): Promise<C> => {
    clients.push(client);
    await client.connect();
    return client;
  };
  afterEach(() => {
    for (const client of clients.splice(0)) client.destroy();
    servers.reset();
  });

  it.each([
    ['no options', () => createClient()],
    ['a URL with credentials', () => createClient({ url: 'redis://user:secret@127.0.0.1:6379' })],
    ['a URL over TLS', () => createClient({ url: 'rediss://localhost:6379' })],
    ['a socket', () => createClient({ socket: { host: 'localhost', port: 6379 }, password: 'secret' })],
    ['RESP2', () => createClient({ RESP: 2 }) as unknown as ReturnType<typeof createClient>],
  ])('connects to the shared default server when created with %s', async (_form, create) => {
    servers.at().call('SET', 'greeting', 'hello');
    expect(await (await open(create())).get('greeting')).toBe('hello');
  });

  it('keeps the URL, host and port in its options', () => {
    const socket = { host: 'cache', port: 6380 };
    expect(createClient({ socket }).options).toMatchObject({ socket });
    expect(createClient({ url: 'redis://cache:6380' }).options).toMatchObject({ url: 'redis://cache:6380' });
  });

  it('keeps separate data for each port and database', async () => {
    await (await open(createClient())).set('key', 'here');
    expect(await (await open(createClient({ url: 'redis://localhost:6380' }))).get('key')).toBeNull();
    expect(await (await open(createClient({ url: 'redis://localhost/1' }))).get('key')).toBeNull();
  });

  it('supports duplicate(), including with a different address', async () => {
    const client = await open(createClient());
    await client.set('key', 'here');
    const twin = await open(client.duplicate());
    expect(await twin.get('key')).toBe('here');
    servers.at('elsewhere').call('SET', 'key', 'elsewhere');
    const other = await open(twin.duplicate({ url: 'redis://elsewhere' }));
    expect(await other.get('key')).toBe('elsewhere');
    expect(await (await open(other.duplicate({ database: 0 }))).get('key')).toBe('elsewhere');
  });

  it('connects many clients without a turn of the event loop for each', async () => {
    const first = await open(createClient());
    let turns = 0;
    let counter = setImmediate(function count() {
      turns++;
      counter = setImmediate(count);
    });
    await Promise.all(Array.from({ length: 60 }, () => open(first.duplicate())));
    clearImmediate(counter);
    expect(turns).toBeLessThan(30);
  });

  it('applies socketTimeout', async () => {
    const client = await createClient({ socket: { socketTimeout: 1_000 } })
      .on('error', () => {})
      .connect();
    await expect(client.blPop('empty', 0)).rejects.toThrow('Socket timeout');
  });

  it('supports createClientPool', async () => {
    const pool = await open(createClientPool({}, { minimum: 2, maximum: 4 }));
    await Promise.all(Array.from({ length: 20 }, () => pool.incr('n')));
    expect(servers.at().call('GET', 'n')).toBe('20');
  });

  it('connects createCluster to a single-node cluster that rejects cross-slot commands', async () => {
    const cluster = await open(
      createCluster({ rootNodes: [{ url: 'redis://one:7001' }, { url: 'redis://two:7002' }] }),
    );
    await cluster.set('key', 'value');
    expect(cluster.masters).toHaveLength(1);
    expect(servers.at('two:7002').call('GET', 'key')).toBe('value');
    await expect(cluster.sUnion(['a', 'b'])).rejects.toThrow('CROSSSLOT');
  });

  it('returns a stable, distinct socket path for standalone, cluster and Sentinel clients of one address', () => {
    const address = { host: 'one', port: 7001 };
    const paths = () => [
      servers.pathTo(address),
      servers.pathToCluster([address]),
      servers.pathToSentinel('one'),
    ];
    expect(paths()).toEqual(paths());
    expect(new Set(paths()).size).toBe(3);
  });

  it('connects to a cluster that the test has started', async () => {
    const started = await Cluster.start({ password: 'other' });
    servers.cluster = started;
    const options = { rootNodes: [{ url: 'redis://one:7001' }], defaults: { password: 'secret' } };
    const cluster = await open(createCluster(options));
    await Promise.all(['a', 'b', 'c'].map((key) => cluster.set(key, key)));
    expect(cluster.masters).toHaveLength(3);
    expect(started.masterOf('b').engine.call('GET', 'b')).toBe('b');
    servers.cluster = undefined;
    await started.close();
  });
});

describe('tidelock/redis', () => {
  afterAll(() => replacement.servers.reset());

  it('accepts more simultaneous connections than the default backlog holds', async () => {
    const sockets = Array.from({ length: 600 }, () => connect(replacement.servers.pathTo('crowded')));
    const outcomes = await Promise.allSettled(sockets.map((socket) => once(socket, 'connect')));
    for (const socket of sockets) socket.destroy();
    expect(outcomes.filter(({ status }) => status === 'rejected')).toEqual([]);
  });

  it.each(MAJORS)('exports every name that %s exports', (_name, real) => {
    // Excludes the names that Node adds when it imports CommonJS.
    const names = Object.keys(real).filter(
      (name) => !['default', '__esModule', 'module.exports'].includes(name),
    );
    expect(names.filter((name) => !(name in replacement))).toEqual([]);
  });
});
