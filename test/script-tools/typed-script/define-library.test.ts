/** Typed functions of a library, on every kind of client, with two versions side by side. */
import { Cluster as IoCluster, Redis } from 'ioredis';
import { createClient, createCluster } from 'redis';
import * as redis40 from 'redis-4.0';
import * as redis47 from 'redis-4.7';
import { afterAll, beforeEach, expect, it, onTestFinished } from 'vitest';
import { fromText, toText } from '../../../src/base/bytes.ts';
import { Cluster, Engine } from '../../../src/index.ts';
import { makeSandboxes } from '../../../src/script-tools/lint/sandbox/globals.ts';
import { readLibrary } from '../../../src/script-tools/typed-script/signature/library.ts';
import { defineLibrary, type ScriptClient } from '../../../src/scripts.ts';

const sandboxes = makeSandboxes();

/** Returns the function `add` as generated code defines it. Each `step` is another version of the library. */
function addBy(step: number) {
  const source = `#!lua name=shop\nredis.register_function('add', function(keys)\n  return { redis.call('INCRBY', keys[1], ${step}), 'ok' }\nend)`;
  const library = readLibrary(fromText(source), sandboxes);
  return defineLibrary({
    name: 'lua/shop.lua',
    source: toText(library?.source ?? fromText('')),
  }).defineFunction<[key: string], [number, string]>({
    name: library?.functions[0]?.versionedName ?? '',
    keys: 1,
  });
}

const engine = new Engine();
const { port = 0 } = await engine.listen({ port: 0 });
const cluster = await Cluster.start({ masters: 3 });
const rootNodes = [...cluster.nodeRedis().rootNodes];
const ioredis = new Redis(port);
const prefixed = new Redis(port, { keyPrefix: 'app:' });
const ioCluster = new IoCluster(cluster.addresses);
const nodeRedis = await createClient({ socket: { port } }).connect();
const resp3 = await createClient({ socket: { port }, RESP: 3 }).connect();
const nodeCluster = await createCluster({ rootNodes }).connect();
const older = [
  redis47.createClient({ socket: { port } }),
  redis47.createCluster({ rootNodes }),
  redis40.createCluster({ rootNodes }),
] as const;
await Promise.all([...older.map((client) => client.connect()), ioCluster.ping()]);

afterAll(async () => {
  for (const client of [ioredis, prefixed, ioCluster]) client.disconnect();
  for (const client of [nodeRedis, resp3, nodeCluster]) client.destroy();
  await Promise.all(older.map((client) => client.disconnect()));
  await Promise.all([engine.close(), cluster.close()]);
});

const masters = cluster.nodes.map((node) => node.engine);
const countLibraries = (server: Engine): number => (server.call('FUNCTION', 'LIST') as unknown[]).length;

beforeEach(() => {
  for (const server of [engine, ...masters]) {
    server.call('FLUSHALL');
    server.call('FUNCTION', 'FLUSH');
    server.call('CONFIG', 'RESETSTAT');
  }
});

it.each<[string, ScriptClient, readonly Engine[]]>([
  ['an engine', engine, [engine]],
  ['ioredis', ioredis, [engine]],
  ['node-redis', nodeRedis, [engine]],
  ['node-redis with RESP3', resp3, [engine]],
  ['node-redis 4.7', older[0], [engine]],
  ['an ioredis cluster', ioCluster, masters],
  ['a node-redis cluster', nodeCluster, masters],
  ['a node-redis 4.7 cluster', older[1], masters],
  ['a node-redis 4.0 cluster', older[2], masters],
])(
  'with %s, two versions of a function library load on every master and run, and the old one can be deleted',
  async (_name, client, servers) => {
    const [old, current] = [addBy(1), addBy(100)];
    expect(await old(client, 'a')).toEqual([1, 'ok']);
    await expect.poll(() => servers.map(countLibraries), { timeout: 10_000 }).toEqual(servers.map(() => 1));
    expect(await current(client, 'a')).toEqual([101, 'ok']);
    expect(await old.buffer(client, 'a')).toEqual([102, Buffer.from('ok')]);
    expect(await current.library.deleteOtherVersions(client)).toEqual([old.library.name]);
    expect(servers.map(countLibraries)).toEqual(servers.map(() => 1));
    expect(await old(client, 'b')).toEqual([1, 'ok']);
  },
);

/** Holds a connection's replies back until one ends with `last`, so that the client reads them as one chunk. */
function coalesceReplies({ stream }: Redis, last: string): void {
  const emit = stream.emit.bind(stream);
  let replies = '';
  stream.emit = (event: string, ...args: unknown[]) => {
    if (event !== 'data') return emit(event, ...args);
    replies += String(args[0]);
    if (!replies.endsWith(last)) return true;
    stream.emit = emit;
    return emit('data', Buffer.from(replies));
  };
}

it.each([
  ["doesn't wait for the other masters if it installs the library", false],
  ["doesn't wait for the other masters if its own has the library", true],
])('a call whose reply arrives together with that of the load %s', async (_title, isInstalled) => {
  const [add, own, client] = [addBy(1), cluster.masterOf('a'), new IoCluster(cluster.addresses)];
  const others = masters.filter((each) => each !== own.engine);
  onTestFinished(() => client.disconnect());
  if (isInstalled) own.engine.call('FUNCTION', 'LOAD', add.library.source);
  await client.get('a');
  coalesceReplies(client.nodes('master').find(({ options }) => options.port === own.port)!, 'ok\r\n');
  for (const other of others) other.stall();

  const call = add(client, 'a');
  await expect.poll(() => own.engine.call('GET', 'a'), { timeout: 10_000 }).toBe('1');
  await client.get('a');
  const early = await Promise.race([call, client.get('a').then(() => 'pending')]);
  for (const other of others) other.resume();
  await expect.poll(() => masters.map(countLibraries), { timeout: 10_000 }).toEqual([1, 1, 1]);
  expect([early, await call]).toEqual([
    [1, 'ok'],
    [1, 'ok'],
  ]);
});

it('loads each version once, however the calls of two versions alternate or overlap', async () => {
  const versions = [addBy(1), addBy(100)];
  for (let round = 0; round < 3; round++)
    await Promise.all([...versions, ...versions].map((add) => add(ioredis, 'a')));
  expect(engine.call('GET', 'a')).toBe('606');
  expect(engine.call('INFO', 'commandstats')).toContain('cmdstat_function|load:calls=2,');
});

it('neither replaces nor deletes a library of the same name that was loaded without a version suffix', async () => {
  engine.call(
    'FUNCTION',
    'LOAD',
    "#!lua name=shop\nredis.register_function('add', function() return 'deployed' end)",
  );
  const add = addBy(1);
  expect(await add(ioredis, 'a')).toEqual([1, 'ok']);
  expect(await add.library.deleteOtherVersions(ioredis)).toEqual([]);
  expect(engine.call('FCALL', 'add', 0)).toBe('deployed');
});

it("a library function's call applies ioredis's keyPrefix to its keys", async () => {
  await addBy(1)(prefixed, 'a');
  expect(engine.call('KEYS', '*')).toEqual(['app:a']);
});

it('includes the Lua file and line in an error message', async () => {
  engine.call('SET', 'a', 'text');
  await expect(addBy(1)(ioredis, 'a')).rejects.toThrow(/not an integer.* on @lua\/shop\.lua:3/);
});

it("fails only the calls to a master that refuses to load the library, with the server's error", async () => {
  const refusing = cluster.masterOf('a');
  const elsewhere = ['b', 'c', 'd'].find((key) => cluster.masterOf(key) !== refusing) as string;
  refusing.engine.call('ACL', 'SETUSER', 'default', '-function');
  try {
    expect(await addBy(1)(ioCluster, elsewhere)).toEqual([1, 'ok']);
    await expect(addBy(1)(ioCluster, 'a')).rejects.toThrow(/^NOPERM/);
  } finally {
    refusing.engine.call('ACL', 'SETUSER', 'default', '+function');
  }
});

it('queues calls in transactions once the library is loaded', async () => {
  const add = addBy(1);
  await add.library.load(ioredis);
  const [first, second] = [ioredis.multi(), nodeRedis.multi()];
  add.addTo(first, 'a');
  add.addTo(second, 'a');
  expect(await first.exec()).toEqual([[null, [1, 'ok']]]);
  expect(await second.exec()).toEqual([[2, 'ok']]);
});

it("adds no reply to ioredis's inline transaction if another client has loaded the library", async () => {
  const add = addBy(1);
  await add.library.load(nodeRedis);
  await ioredis.multi({ pipeline: false });
  const pipeline = ioredis.pipeline();
  add.addTo(pipeline, 'a');
  await pipeline.exec();
  expect(await ioredis.exec()).toEqual([[null, [1, 'ok']]]);
});

async function startOneShard() {
  const single = await Cluster.start({ masters: 1 });
  onTestFinished(() => single.close());
  const client = new IoCluster(single.addresses, { clusterRetryStrategy: () => 1 });
  onTestFinished(() => client.disconnect());
  return { client, master: single.masterOf('a').engine, add: addBy(1) };
}

it.each(['multi', 'pipeline'] as const)(
  '%s() has its library after a whole cluster has reconnected',
  async (kind) => {
    const { client, master, add } = await startOneShard();
    await client.ping();
    await add.library.load(client);
    master.call('FUNCTION', 'FLUSH');
    await new Promise((resolve) => client.once('ready', resolve).disconnect(true));
    const batch = client[kind]();
    add.addTo(batch, 'a');
    expect(await batch.exec()).toEqual([[null, [1, 'ok']]]);
  },
);

it('adds no reply to an inline transaction on a cluster with one shard', async () => {
  const { client, master, add } = await startOneShard();
  await add.library.load(master);
  await client.multi({ pipeline: false });
  const pipeline = client.pipeline();
  add.addTo(pipeline, 'a');
  await pipeline.exec();
  expect(await client.exec()).toEqual([[null, [1, 'ok']]]);
});

it('load() waits for every master', async () => {
  const stalled = masters.find((each) => each !== cluster.masterOf('a').engine)!;
  stalled.stall();
  const load = addBy(1).library.load(ioCluster);
  await ioCluster.get('a');
  const early = await Promise.race([load, ioCluster.get('a').then(() => 'pending')]);
  stalled.resume();
  await load;
  expect([early, masters.map(countLibraries)]).toEqual(['pending', [1, 1, 1]]);
});

it("doesn't load a version again after the same client has deleted it", async () => {
  const [old, current] = [addBy(1), addBy(100)];
  const client = new Redis(port, { retryStrategy: () => 1 });
  onTestFinished(() => client.disconnect());
  for (const { library } of [old, current]) await library.load(client);
  await current.library.deleteOtherVersions(client);
  engine.call('FUNCTION', 'FLUSH');
  await new Promise((resolve) => client.once('ready', resolve).disconnect(true));
  expect(await client.function('LIST')).toEqual([expect.arrayContaining([current.library.name])]);
});

it('rejects a source that is not a library, and a first argument that is not a client', async () => {
  expect(() => defineLibrary({ name: 'a.lua', source: 'return 1' })).toThrow(
    'a.lua: a library must start with #!lua name=',
  );
  await expect(addBy(1)('key' as never, 'a')).rejects.toThrow('the first argument must be a client');
});
