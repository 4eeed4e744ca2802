/**
 * The guarantees of a script call, for every caller on every client configuration, against redis-server. The control is
 * ioredis's `defineCommand`, which runs the same tests.
 */
import type { Redis } from 'ioredis';
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { toInstance } from '../../../src/client/lock/to-instance.ts';
import { promiseApiOf } from '../../../src/client/node-redis/kind.ts';
import { createScript } from '../../../src/client/transport/script.ts';
import DropIn from '../../../src/node-redlock.ts';
import { Redlock, redisFence } from '../../../src/redlock.ts';
import { defineLibrary, defineScript } from '../../../src/scripts.ts';
import { quickOrFull, sampleCases } from '../../support/effort.ts';
import { clusterAvailable, type RedisCluster, startCluster } from '../../support/redis/redis-cluster.ts';
import { RedisProcess } from '../../support/redis/redis-process.ts';
import { type Sentinel, startSentinel } from '../../support/redis/redis-sentinel.ts';
import {
  AUTO_PIPELINING_ROWS,
  CLIENT_ROWS,
  type ClientRow,
  LEGACY_ROW,
  SENTINEL_ROWS,
} from '../client-version.ts';
import { bindMethods, lazily, wrapRows } from '../wrapper.ts';

/** Apart from these methods of node-redis, the tests use commands that look the same in both libraries. */
type Client = Redis & { close?(): Promise<unknown>; setRange?: Redis['setrange'] };
type Append = (key: string, wantsBuffers?: boolean) => Promise<unknown>;

const SOURCE = "return {redis.call('APPEND', KEYS[1], 'x'), 'text'}";
/** Each of the three masters owns one of these. */
const KEYS = ['{a}', '{b}', '{c}'];
const BURST_SIZE = quickOrFull(100, 1_000);

const script = defineScript({ name: 'append.lua', source: SOURCE, keys: 1 });
const libraryFunction = defineLibrary({
  name: 'log.lua',
  source: `#!lua name=log\nredis.register_function('append', function(KEYS) ${SOURCE} end)`,
}).defineFunction({ name: 'append', keys: 1 });

const TYPED_CALLERS: Record<string, (client: Client) => Append | Promise<Append>> = {
  'a typed script': (client) => (key, wantsBuffers) => (wantsBuffers ? script.buffer : script)(client, key),
  'a library function': (client) => (key, wantsBuffers) =>
    (wantsBuffers ? libraryFunction.buffer : libraryFunction)(client, key),
  'a fenced script': async (client) => {
    const fence = redisFence(client);
    const lockOn = (key: string) => ({ resources: [key], token: 1 });
    for (const key of KEYS) await fence.enter(lockOn(key));
    return (key, wantsBuffers) =>
      wantsBuffers ? fence.evalBuffer(lockOn(key), script, key) : fence.eval(lockOn(key), script, key);
  },
};
const CALLERS: typeof TYPED_CALLERS = {
  ...TYPED_CALLERS,
  "a lock's script": (client) => {
    const [instance, lockScript] = [toInstance(client, 'one'), createScript('inspect', SOURCE)];
    return async (key) => instance.evaluate(lockScript, [key], [], new AbortController().signal);
  },
};
const CONTROL: typeof CALLERS = {
  defineCommand: (client) => {
    client.defineCommand('appendX', { lua: SOURCE, numberOfKeys: 1 });
    return (key) => (client as Client & { appendX: Append }).appendX(key);
  },
};

/** These configurations have had bugs of their own, so they are never left out. */
const REGRESSION_TITLES = [
  'ioredis 5.0.0 with auto-pipelining',
  'a Cluster of the newest iovalkey 0.4 with auto-pipelining',
  'a Sentinel client of the newest node-redis 5',
];
const ALL_ROWS = [...CLIENT_ROWS, ...AUTO_PIPELINING_ROWS, ...SENTINEL_ROWS, LEGACY_ROW];
/** On a single ioredis server, a script also keeps its place behind a wrapper that only forwards. */
const WRAPPED_ROWS = wrapRows(
  ALL_ROWS.filter(({ library, isCluster }) => library === 'ioredis' && !isCluster),
  { 'a binding proxy': bindMethods, 'a lazy proxy': (client) => lazily(() => client) },
);
const ROWS = [
  ...new Set([
    ...ALL_ROWS.filter(({ title }) => REGRESSION_TITLES.includes(title)),
    ...sampleCases(ALL_ROWS, 6),
    ...sampleCases(WRAPPED_ROWS, 2),
  ]),
];

let single: RedisProcess;
let cluster: RedisCluster;
let masters: readonly RedisProcess[];
let sentinel: Sentinel;

function callServers({ isCluster }: ClientRow, ...command: [string, ...string[]]): Promise<string[]> {
  return Promise.all((isCluster ? masters : [single]).map((server) => server.call(...command)));
}

async function forgetCode(row: ClientRow): Promise<void> {
  for (const command of ['SCRIPT', 'FUNCTION']) await callServers(row, command, 'FLUSH');
}

async function open(row: ClientRow, options?: object): Promise<Client> {
  await callServers(row, 'FLUSHALL');
  await forgetCode(row);
  const { port } = row.isCluster ? masters[0]! : row.isSentinel ? sentinel : single;
  const { client, end } = await row.open(port, options);
  (client as Client).on('error', () => {});
  // Some clients throw if the test has already closed them.
  onTestFinished(async () => void (await Promise.allSettled([Promise.resolve().then(end)])));
  return client as Client;
}

const readAll = (client: Client) => Promise.all(KEYS.map((key) => promiseApiOf(client).get(key)));

/**
 * Sends SET, the call and SETRANGE without waiting in between. APPEND won't do: the clusters of node-redis 5.0 to 6.0 send it
 * to any node, and sometimes run out of redirections.
 */
async function expectOrder(client: Client, append: Append): Promise<void> {
  const commands = promiseApiOf(client);
  const finish = (key: string) => commands.setRange?.(key, 2, '>') ?? commands.setrange(key, 2, '>');
  await Promise.all(KEYS.flatMap((key) => [commands.set(key, '<'), append(key), finish(key)]));
  expect(await readAll(client)).toEqual(['<x>', '<x>', '<x>']);
}

function testOrder(row: ClientRow, prepare: (typeof CALLERS)[string]): void {
  it('keeps its place on a new connection, and after a reconnect', async () => {
    const client = await open(row);
    const append = await prepare(client);
    await expectOrder(client, append);
    await forgetCode(row);
    // One at a time, because iovalkey 0.2 throws an uncaught error if it auto-pipelines a command while it has no nodes.
    for (const server of row.isCluster ? masters : [single]) {
      await server.call('CLIENT', 'KILL', 'TYPE', 'normal');
      // While some clients reconnect, they reorder ordinary commands too.
      await vi.waitFor(() => expectOrder(client, (key) => promiseApiOf(client).set(key, '<x')), {
        timeout: 20_000,
        interval: 10,
      });
    }
    await expectOrder(client, append);
  });

  it('sends its source once to each master, however many calls start together', async () => {
    const client = await open(row);
    const append = await prepare(client);
    await callServers(row, 'CONFIG', 'RESETSTAT');
    await Promise.all(Array.from({ length: BURST_SIZE }, (_, i) => append(KEYS[i % KEYS.length]!)));
    for (const stats of await callServers(row, 'INFO', 'commandstats', 'errorstats')) {
      expect(stats).toMatch(/cmdstat_(eval|function\|load):calls=1,/);
      expect(stats).not.toMatch(/NOSCRIPT|MOVED/);
    }
  });

  // With auto-pipelining, and on node-redis's clusters and Sentinel clients, closing overtakes ordinary commands too.
  if (CLIENT_ROWS.includes(row) && (row.library === 'ioredis' || !row.isCluster))
    it('runs if the client quits straight after it', async () => {
      const client = await open(row);
      const append = await prepare(client);
      await readAll(client);
      const [reply] = await Promise.all([append('{a}'), client.close?.() ?? client.quit()]);
      expect(reply).toEqual([1, 'text']);
    });
}

function testReplies(row: ClientRow, prepare: (typeof CALLERS)[string]): void {
  it('returns Buffers on request, and leaves the client as it was', async () => {
    const client = await open(row);
    const append = await prepare(client);
    expect(await append('{a}', true)).toEqual([1, Buffer.from('text')]);
    expect(await append('{a}')).toEqual([2, 'text']);
    expect(await readAll(client)).toEqual(['xx', null, null]);
  });

  // `stringNumbers` corrupts a Cluster's map of slots, and auto-pipelining then fails for every command.
  if (row.isCluster && AUTO_PIPELINING_ROWS.includes(row)) return;

  it("returns the declared types, also if the client's options decode replies differently", async () => {
    const commandOptions = { typeMapping: { [':'.charCodeAt(0)]: String, ['$'.charCodeAt(0)]: Buffer } };
    const options =
      row.library === 'ioredis'
        ? { stringNumbers: true, ...(row.isCluster && { redisOptions: { stringNumbers: true } }) }
        : { commandOptions };
    const append = await prepare(await open(row, options));
    for (const key of KEYS) expect(await append(key)).toEqual([1, 'text']);
    expect(await append('{a}', true)).toEqual([2, Buffer.from('text')]);
  });
}

describe.skipIf(!clusterAvailable)('script calls (needs redis-server and redis-cli)', () => {
  beforeAll(async () => {
    [single, cluster] = await Promise.all([RedisProcess.start([]), startCluster()]);
    masters = await Promise.all([0, 8_000, 16_000].map(cluster.masterOf));
    sentinel = await startSentinel(single.port);
  });
  afterAll(() => Promise.all([sentinel.server.stop(), single.stop(), cluster.stop()]));

  describe.each(ROWS.map((row) => [row.title, row] as const))('on %s', (_, row) => {
    describe.each(Object.entries({ ...CALLERS, ...(row.library === 'ioredis' && CONTROL) }))(
      '%s',
      (name, prepare) => {
        if (!row.isPool) testOrder(row, prepare);
        if (name in TYPED_CALLERS) testReplies(row, prepare);

        it("runs exactly once beside the application's commands, also after its code is flushed", async () => {
          const client = await open(row);
          const append = await prepare(client);
          await Promise.all([...KEYS.map((key) => append(key)), readAll(client)]);
          await forgetCode(row);
          await Promise.all([...KEYS.map((key) => append(key)), readAll(client)]);
          expect(await readAll(client)).toEqual(['xx', 'xx', 'xx']);
        });
      },
    );

    it("locks and the drop-in work beside the application's commands", async () => {
      const client = await open(row);
      const locks = new Redlock([client], { restart: 'nothing', instanceTimeoutMs: 20_000 });
      const dropIn = new DropIn([client], { restart: 'nothing' });
      const calls = KEYS.flatMap((key) => [
        locks.using(key, () => readAll(client)),
        dropIn.using([`drop-in:${key}`], 60_000, () => readAll(client)),
        readAll(client),
      ]);
      expect(await Promise.all(calls)).toEqual(calls.map(() => [null, null, null]));
      await locks.close();
    });

    if (row.isCluster)
      it('a binary key is routed by its bytes', async () => {
        const client = await open(row);
        const keys = Array.from({ length: 12 }, (_, i) => Buffer.from([0xff, i]));
        expect(await Promise.all(keys.map((key) => script(client, key)))).toEqual(
          keys.map(() => [1, 'text']),
        );
      });
  });
});
