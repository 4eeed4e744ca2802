/** Locks, fences and typed scripts on Valkey GLIDE, with real servers. test/locks/redlock/setups adds failovers. */
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { toInstance } from '../../src/client/lock/to-instance.ts';
import { createScript } from '../../src/client/transport/script.ts';
import { Redlock, redisFence, StaleToken } from '../../src/redlock.ts';
import { defineLibrary, defineScript } from '../../src/scripts.ts';
import { instanceContract } from '../locks/contract/instance.ts';
import { oracleAvailable } from '../support/redis/oracle.ts';
import { startCluster } from '../support/redis/redis-cluster.ts';
import { RedisProcess } from '../support/redis/redis-process.ts';
import { type Glide, isInstalled, loadGlide } from '../support/runtimes.ts';

const { signal } = new AbortController();
const isMissing = !oracleAvailable || !isInstalled('glide');

function connect(
  port: number,
  config: object = {},
  kind: 'GlideClient' | 'GlideClusterClient' = 'GlideClient',
): Promise<Glide> {
  return loadGlide()[kind].createClient({
    addresses: [{ host: '127.0.0.1', port }],
    requestTimeout: 60_000,
    advancedConfiguration: { connectionTimeout: 60_000 },
    ...config,
  });
}

function defineEcho(version: string) {
  const name = `echo__${version.repeat(12)}`;
  const source = `#!lua name=${name}\nredis.register_function('${name}', function(keys) return keys[1] end)`;
  return defineLibrary({ name, source }).defineFunction<[string], string>({ name, keys: 1 });
}

async function demoteAndPromote(server: RedisProcess): Promise<void> {
  await server.call('REPLICAOF', '127.0.0.1', String(server.port));
  await server.call('REPLICAOF', 'NO', 'ONE');
}

describe.skipIf(isMissing).each(['GlideClient', 'GlideClusterClient'] as const)('%s', (kind) => {
  let servers: readonly RedisProcess[];
  let client: Glide;

  beforeAll(async () => {
    servers = kind === 'GlideClient' ? [await RedisProcess.start()] : (await startCluster()).servers;
    // A default decoder for Buffers must not change what tidelock receives.
    client = await connect(servers[0]?.port ?? 0, { defaultDecoder: 0 }, kind);
  });
  afterAll(async () => {
    client.close();
    await Promise.all(servers.map((server) => server.stop()));
  });

  const callAll = (...command: string[]) => Promise.all(servers.map((server) => server.call(...command)));
  instanceContract(
    'as an instance',
    async () => ({
      instance: toInstance(client, 'one'),
      forgetScripts: () => callAll('SCRIPT', 'FLUSH'),
      close: async () => void (await callAll('FLUSHALL')),
    }),
    { subscribes: false },
  );

  it('a fence only throws StaleToken if it knows that the script has not run', async () => {
    const [fence, lock] = [redisFence(client), { resources: ['raced'], token: 1 }];
    await fence.enter(lock);
    const send = client.customCommand.bind(client);
    // A later holder enters just before the script is sent, which looks the same as a resend.
    const spy = vi.spyOn(client, 'customCommand').mockImplementation(async (...call) => {
      if (call[0].includes('write')) await send(['SET', 'fence:{raced}', '2']);
      return send(...call);
    });
    onTestFinished(() => spy.mockRestore());
    const write = () => fence.eval(lock, 'return 1', [], ['write']).catch((error: Error) => error.name);
    expect(await write()).toBe(kind === 'GlideClient' ? 'StaleToken' : 'OutcomeUnknown');
    expect(await write()).toBe('StaleToken');
  });

  it('runs a typed script with binary arguments and replies', async () => {
    const echo = defineScript({
      name: 'echo',
      source: "return {KEYS[1], #ARGV[1], false, redis.call('PING')}",
      keys: 1,
    });
    const bytes = Buffer.from([255, 0]);
    expect(await echo(client, 'é', bytes)).toEqual(['é', 2, null, 'PONG']);
    expect(await echo.buffer(client, bytes, bytes)).toEqual([bytes, 2, null, Buffer.from('PONG')]);
  });

  it("reports a script's error with the server's code and the script's own position", async () => {
    const fail = defineScript({ name: 'fail.lua', source: "\nerror('no')", keys: 0 });
    await expect(fail(client)).rejects.toThrow(/^ERR fail\.lua:2: no/);
  });

  it('loads a library on first use, and deletes its other versions', async () => {
    const [older, newer] = [defineEcho('a'), defineEcho('b')];
    for (const key of ['a', 'b', 'c'])
      expect([await older(client, key), await newer(client, key)]).toEqual([key, key]);
    await newer.library.load(client);
    expect(await newer.buffer(client, 'a')).toEqual(Buffer.from('a'));
    expect(await newer.library.deleteOtherVersions(client)).toEqual([older.library.name]);
  });

  it('rejects the writes of an earlier holder', async () => {
    const [locks, fence] = [new Redlock([client]), redisFence(client)];
    onTestFinished(() => locks.close());
    const earlier = await locks.using('{stock}', (lock) => lock);
    await locks.using('{stock}', async (lock) => {
      await fence.enter(lock);
      expect(await fence.eval(lock, "return redis.call('INCR', KEYS[1])", ['{stock}'])).toBe(1);
      await expect(fence.eval(earlier, 'return 1', [])).rejects.toThrow(StaleToken);
    });
  });
});

describe.skipIf(isMissing)('a standalone GLIDE client', () => {
  async function start(config: object = {}, ...deniedCommands: string[]) {
    const user = ['--user', 'app', 'on', '>secret', '~*', '&*', '+@all'];
    const server = await RedisProcess.start(user);
    const client = await connect(server.port, {
      credentials: { username: 'app', password: 'secret' },
      ...config,
    });
    onTestFinished(async () => {
      client.close();
      await server.stop();
    });
    // GLIDE itself needs INFO to connect.
    await server.call('ACL', 'SETUSER', 'app', ...deniedCommands);
    const instance = toInstance(client, 'one');
    const events: unknown[] = [];
    const onReconnect = () => events.push('reconnect');
    instance.onReconnect?.(onReconnect);
    const call = async () =>
      events.push(await instance.evaluate(createScript('inspect', 'return 1'), [], [], signal));
    // The test must keep the listener, which the instance holds weakly.
    onTestFinished(() => void onReconnect);
    return { server, client, instance, events, call };
  }

  it.each([
    ['a restart', [], (server: RedisProcess) => server.kill().then(() => server.restart())],
    ['a promotion', [], demoteAndPromote],
    [
      'a new connection if scripts may not call INFO',
      ['-info'],
      (server: RedisProcess) => server.call('CLIENT', 'KILL', 'USER', 'app'),
    ],
  ])('reports %s before the next reply', async (_, denied, disturb) => {
    const { server, events, call } = await start({}, ...denied);
    await call();
    await call();
    await disturb(server);
    await expect.poll(() => call().catch(() => 0)).toBeGreaterThan(0);
    await call();
    expect(events).toEqual([1, 1, 'reconnect', 1, 1]);
  });

  it('fails if it can identify neither the server nor its connection', async () => {
    const { call } = await start({}, '-info', '-client');
    await expect(call()).rejects.toThrow(/locks need INFO or CLIENT INFO to detect restarts: NOPERM/);
  });

  it('the first call of a script or function keeps its place', async () => {
    const { client } = await start();
    const source = "return redis.call('APPEND', KEYS[1], 'x')";
    const library = defineLibrary({
      name: 'a',
      source: `#!lua name=a\nredis.register_function('a', function(KEYS) ${source} end)`,
    });
    for (const append of [
      defineScript({ name: 'a', source, keys: 1 }),
      library.defineFunction({ name: 'a', keys: 1 }),
    ])
      await Promise.all([append(client, 'log'), client.customCommand(['APPEND', 'log', '>'])]);
    expect(await client.get('log')).toBe('x>x>');
  });

  it('causes no NOSCRIPT error, which GLIDE would log', async () => {
    const { server, call } = await start();
    await call();
    await call();
    expect(await server.call('INFO', 'errorstats', 'commandstats')).toMatch(
      /^(?!.*NOSCRIPT).*cmdstat_evalsha:calls=1,/s,
    );
  });

  it.each([undefined, 700])('has a maxQueueMs of %s with that requestTimeout', async (requestTimeout) => {
    expect((await start({ requestTimeout })).instance.maxQueueMs?.()).toBe(requestTimeout);
  });

  it('queues scripts and functions in a batch', async () => {
    const { client } = await start();
    const [batch, echo] = [new (loadGlide().Batch)(true), defineEcho('a')];
    await echo.library.load(client);
    defineScript({ name: 'first', source: 'return ARGV[1]', keys: 0 }).addTo(batch, 'a');
    echo.addTo(batch, 'b');
    expect(await client.exec(batch, true)).toEqual(['a', 'b']);
  });
});
