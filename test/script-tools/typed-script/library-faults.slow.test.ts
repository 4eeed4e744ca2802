/** Runs one table of faults on redis-server against a typed function, with a typed script as its control. */
import { Cluster, Redis } from 'ioredis';
import Redis50 from 'ioredis-5.0';
import { Redis as Valkey } from 'iovalkey';
import { createClient, createCluster } from 'redis';
import { createClient as createClient40 } from 'redis-4.0';
import { createClient as createClient4 } from 'redis-4.7';
import { createClient as createClient50 } from 'redis-5.0';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { defineLibrary, defineScript, type ScriptClient, type ScriptPipeline } from '../../../src/scripts.ts';
import { freePort } from '../../support/redis/guarded-server.ts';
import { oracleAvailable } from '../../support/redis/oracle.ts';
import { RedisProcess } from '../../support/redis/redis-process.ts';
import { until } from '../../support/until.ts';

type Client = ScriptClient & {
  get(key: string): Promise<unknown>;
  multi(): ScriptPipeline & { exec(): Promise<unknown> };
  once(event: string, listener: () => void): unknown;
};

const host = '127.0.0.1';
const ignore = () => {};
let versionCount = 0;

/** Returns the same code as a script and as a function, in a version that no server has seen. */
function defineVersion(command: 'INCR' | 'EXISTS') {
  const name = `version${++versionCount}`;
  const body = `return redis.call('${command}', KEYS[1])`;
  const flags = command === 'EXISTS' ? "'no-writes'" : '';
  const library = defineLibrary({
    name,
    source: `#!lua name=${name}\nredis.register_function{ function_name='${name}', flags={${flags}}, callback=function(KEYS) ${body} end }`,
  });
  const callers = [
    defineScript({ name, keys: 1, source: `${body} -- ${name}` }),
    library.defineFunction({ name, keys: 1 }),
  ];
  // The tag is in the first half of the slots.
  const keyOf = (index: number) => `{b}${name}:${index}`;
  return {
    library,
    queueFunction: (batch: ScriptPipeline) => callers[1]!.addTo(batch, keyOf(1)),
    /** Resolves to the script's and the function's reply or error code. */
    call: (client: Client) =>
      Promise.all(
        callers.map((run, i) => run(client, keyOf(i)).catch((error: Error) => error.message.split(' ')[0])),
      ),
    /** Resolves to the counters after one transaction with both. */
    async transact(client: Client) {
      const batch = client.multi();
      for (const [i, caller] of callers.entries()) caller.addTo(batch, keyOf(i));
      await batch.exec().catch(ignore);
      return Promise.all(callers.map(async (_, i) => Number(await client.get(keyOf(i)))));
    },
  };
}

async function open(client: {
  on(event: 'error', listener: () => void): unknown;
  connect(): Promise<unknown>;
  disconnect(): unknown;
}): Promise<Client> {
  client.on('error', ignore);
  await client.connect();
  onTestFinished(async () => void (await client.disconnect()));
  return client as unknown as Client;
}

const IOREDIS = { lazyConnect: true, maxRetriesPerRequest: null, retryStrategy: () => 20 };
const socketOf = (port: number) => ({ socket: { host, port, reconnectStrategy: () => 20 } });

describe.skipIf(!oracleAvailable).each<[string, (port: number) => Promise<Client>]>([
  ['ioredis', (port) => open(new Redis(port, host, IOREDIS))],
  [
    'ioredis with auto-pipelining',
    (port) => open(new Redis(port, host, { ...IOREDIS, enableAutoPipelining: true })),
  ],
  ['node-redis', (port) => open(createClient(socketOf(port)))],
  ['node-redis 4', (port) => open(createClient4(socketOf(port)))],
])('with %s', (_, connect) => {
  async function start() {
    const server = await RedisProcess.start();
    onTestFinished(() => server.stop());
    return { server, client: await connect(server.port) };
  }

  it.each(['call', 'transact'] as const)('both %s during and after an empty restart', async (use) => {
    const [{ server, client }, version] = [await start(), defineVersion('INCR')];
    await version.library.load(client);
    const kill = () =>
      Promise.all([new Promise<void>((resolve) => client.once('reconnecting', resolve)), server.kill()]);
    await kill();
    const [during] = await Promise.all([version[use](client), server.restartEmpty()]);
    await kill();
    await server.restartEmpty();
    await client.get('b');
    expect({ during, after: await version[use](client) }).toEqual({ during: [1, 1], after: [1, 1] });
  });

  it('after a flush, a transaction misses only the function, until a call has loaded it', async () => {
    const [{ server, client }, version] = [await start(), defineVersion('INCR')];
    await version.call(client);
    for (const kind of ['SCRIPT', 'FUNCTION']) await server.call(kind, 'FLUSH');
    expect(await version.transact(client)).toEqual([2, 1]);
    expect(await version.call(client)).toEqual([3, 2]);
    expect(await version.transact(client)).toEqual([4, 3]);
  });

  it.each([
    ['READONLY', 'REPLICAOF 127.0.0.1 PORT', 'REPLICAOF NO ONE'],
    ['OOM', 'CONFIG SET maxmemory 1', 'CONFIG SET maxmemory 0'],
    ['NOREPLICAS', 'CONFIG SET min-replicas-to-write 1', 'CONFIG SET min-replicas-to-write 0'],
    ['NOPERM', 'ACL SETUSER default -function|load', 'ACL SETUSER default +@all'],
  ])('while loading fails with %s, only a new version of the function fails', async (code, fault, repair) => {
    const [{ server, client }, deployed, next] = [
      await start(),
      defineVersion('EXISTS'),
      defineVersion('EXISTS'),
    ];
    await server.call('FUNCTION', 'LOAD', deployed.library.source);
    await server.call(...fault.replace('PORT', String(await freePort())).split(' '));
    expect(await deployed.call(client)).toEqual([0, 0]);
    await deployed.library.load(client);
    expect(await next.call(client)).toEqual([0, code]);
    await expect(next.library.load(client)).rejects.toThrow(code);
    await server.call(...repair.split(' '));
    expect(await next.call(client)).toEqual([0, 0]);
  });
});

describe.skipIf(!oracleAvailable).each([
  ['node-redis', createClient],
  ['node-redis 5.0', createClient50 as unknown as typeof createClient],
  ['node-redis 4.7', createClient4 as unknown as typeof createClient],
  ['node-redis 4.0', createClient40 as unknown as typeof createClient],
])('after a client of %s has loaded large libraries', (_, create) => {
  async function start(libraryCount: number, bytes: number) {
    const server = await RedisProcess.start();
    onTestFinished(() => server.stop());
    const client = create(socketOf(server.port));
    await open(client);
    for (let i = 0; i < libraryCount; i++) {
      const source = `#!lua name=l${i}\n--${'é'.repeat(bytes / 2)}\nredis.register_function('f${i}', function() return 1 end)`;
      await defineLibrary({ name: `l${i}`, source }).load(client);
    }
    return { server, client };
  }

  it.each([
    ['subscribe', 1, 70_000],
    ['pSubscribe', 20, 4000],
  ] as const)('%s receives messages after a reconnect (%i of %i bytes)', async (subscribe, count, bytes) => {
    const { server, client } = await start(count, bytes);
    let hasHeard = false;
    await client[subscribe]('news', () => (hasHeard = true));
    await server.call('CLIENT', 'KILL', 'TYPE', 'pubsub');
    await expect
      .poll(() => server.call('PUBLISH', 'news', 'hello').then(() => hasHeard), { timeout: 15_000 })
      .toBe(true);
  });

  it("one that isn't subscribed sends them ahead of its offline queue", async () => {
    const { server, client } = await start(1, 70_000);
    await Promise.all([new Promise((resolve) => client.once('reconnecting', resolve)), server.kill()]);
    const [reply] = await Promise.all([client.sendCommand(['FCALL', 'f0', '0']), server.restartEmpty()]);
    expect(reply).toBe(1);
  });
});

describe.skipIf(!oracleAvailable).each([
  ['ioredis', Redis],
  ['ioredis 5.0', Redis50 as unknown as typeof Redis],
  ['iovalkey', Valkey as unknown as typeof Redis],
])('if %s sends MULTI by hand while it reconnects', (_, Client) => {
  async function startReconnecting() {
    const [server, version] = [await RedisProcess.start(), defineVersion('INCR')];
    onTestFinished(() => server.stop());
    const client = new Client(server.port, host, IOREDIS);
    await version.library.load(await open(client));
    await new Promise((resolve) => client.once('reconnecting', resolve).disconnect(true));
    return { client, version };
  }

  it('the reconnect adds no reply to EXEC', async () => {
    const { client } = await startReconnecting();
    await client.multi({ pipeline: false });
    await client.incr('a');
    expect(await client.exec()).toEqual([[null, 1]]);
  });

  it('addTo adds only the reply of its function', async () => {
    const { client, version } = await startReconnecting();
    const [opened, batch] = [client.call('MULTI'), client.pipeline()];
    version.queueFunction(batch);
    await Promise.all([opened, batch.exec()]);
    expect(await client.exec()).toEqual([[null, 1]]);
  });

  it.each(['EXEC', 'DISCARD'])('the library is sent again if %s is queued too', async (end) => {
    const { client, version } = await startReconnecting();
    await Promise.all([client.call('FUNCTION', 'FLUSH'), client.call('MULTI'), client.call(end)]);
    const batch = client.pipeline();
    version.queueFunction(batch);
    expect(await batch.exec()).toEqual([[null, 1]]);
  });

  it('the next multi() gets the library that the reconnect has skipped', async () => {
    const { client, version } = await startReconnecting();
    await Promise.all([client.call('FUNCTION', 'FLUSH'), client.call('MULTI')]);
    await client.exec();
    expect(await version.transact(client)).toEqual([1, 1]);
  });
});

describe.skipIf(!oracleAvailable)('on a cluster', () => {
  let own: RedisProcess;
  let other: RedisProcess;
  const untilUp = (server: RedisProcess) =>
    until('the cluster to be up', async () => (await server.call('CLUSTER', 'INFO')).includes('state:ok'));

  beforeAll(async () => {
    const startNode = (bus: number) =>
      RedisProcess.start([
        '--cluster-enabled',
        'yes',
        '--cluster-port',
        String(bus),
        '--cluster-announce-ip',
        host,
      ]);
    own = await startNode(await freePort());
    const bus = await freePort();
    other = await startNode(bus);
    await own.call('CLUSTER', 'ADDSLOTSRANGE', '0', '8191');
    await other.call('CLUSTER', 'ADDSLOTSRANGE', '8192', '16383');
    await own.call('CLUSTER', 'MEET', host, String(other.port), String(bus));
    await Promise.all([own, other].map(untilUp));
  });
  afterAll(() => Promise.all([own.stop(), other.stop()]));

  const connectBoth = () =>
    Promise.all([
      open(new Cluster([{ host, port: own.port }], { lazyConnect: true })),
      open(createCluster({ rootNodes: [socketOf(own.port)] })),
    ]);

  it('both answer while another master is frozen, also after a flush', async () => {
    const clients = await connectBoth();
    other.stall();
    onTestFinished(() => other.resume());
    for (const client of clients) {
      const version = defineVersion('INCR');
      expect(await version.call(client)).toEqual([1, 1]);
      for (const kind of ['SCRIPT', 'FUNCTION']) await own.call(kind, 'FLUSH');
      expect(await version.call(client)).toEqual([2, 2]);
    }
  });

  it("both run in a transaction after their master's empty restart", async () => {
    const pairs = (await connectBoth()).map((client) => ({ client, version: defineVersion('INCR') }));
    for (const { client, version } of pairs) await version.library.load(client);
    await own.restartEmpty();
    await untilUp(own);
    for (const { client, version } of pairs) expect(await version.transact(client)).toEqual([1, 1]);
  });
});
