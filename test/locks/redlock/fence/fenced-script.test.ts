/** A script behind a fence behaves as it does without one. The oracle is the same call without the fence. */
import { runInNewContext } from 'node:vm';
import { Cluster, Redis } from 'ioredis';
import { pack } from 'msgpackr';
import { createClient, createCluster } from 'redis';
import { afterAll, beforeAll, describe, expect, expectTypeOf, it, onTestFinished, vi } from 'vitest';
import guard from '../../../../lua/fence/guard.lua';
import type { EvalClient } from '../../../../src/client/ioredis/adapter.ts';
import { Engine } from '../../../../src/embedded/engine/engine.ts';
import { RedisFence } from '../../../../src/locks/redlock/fence/redis-fence.ts';
import type { LockClient } from '../../../../src/redlock.ts';
import { defineLibrary, defineScript } from '../../../../src/scripts.ts';
import { sampleCases } from '../../../support/effort.ts';
import { type Oracle, oracleAvailable, requireOracle } from '../../../support/redis/oracle.ts';
import { readThirdPartyPackages } from '../../../support/script/third-party/package-scripts.ts';

const LOCK = { resources: ['a', 'b'], token: 7 };
const BINARY = Buffer.from([0xff, 0, 0xc3, 0x28, 13, 10]);

async function enter(client: LockClient): Promise<RedisFence> {
  const fence = new RedisFence(client);
  await fence.enter(LOCK);
  return fence;
}

function openEngine(): Engine {
  const engine = new Engine({ clock: 'manual', seed: 1 });
  onTestFinished(() => engine.close());
  return engine;
}

/** Resolves to the reply, or to the error without the script's SHA1, which the fence changes. */
async function outcomeOf(call: () => unknown): Promise<unknown> {
  try {
    return { reply: await call() };
  } catch (error) {
    return { error: (error as Error).message.replace(/[\da-f]{40}/g, 'SHA1') };
  }
}

const SOURCES = [
  '',
  '-- only a comment',
  'return {KEYS, ARGV, #KEYS, #ARGV}',
  'return 2^60',
  "local key = KEYS[1]\nreturn redis.call('GET', key) + 1",
  '\n\nerror("third line")',
  'local a = 1\r\n\r\nreturn a.b',
  '--[[ a long\ncomment ]] return marks',
  'return token',
  'return reply',
  'return arg',
  "return select('#', ...)",
  'return false',
  'return {}',
  'return 1, 2',
  'return {1, nil, 2}',
  'return {map = {a = 1}}',
  'return {double = 1.5}',
  "return {verbatim_string = {format = 'txt', string = 'a'}}",
  'redis.setresp(3) return false',
  "return redis.call('PING')",
  "return redis.pcall('INCRBY', KEYS[1], 'x')",
  'return 1 end',
  'return 1 --[[ unfinished',
  '(function() error("x") end)()',
  'if true then\nreturn 1',
  '\uFEFFreturn 1',
  "return redis.error_reply('MINE no')",
  '#!lua\nreturn ARGV[1]',
  '#!lua\r\nreturn nil + 1',
  "#!lua flags=no-writes\nreturn redis.call('GET', KEYS[1])",
  "#!lua flags=no-writes\n\nreturn redis.call('SET', KEYS[1], 1)",
  '#!lua flags=unknown\nreturn 1',
  '#!lua name=library\nreturn 1',
  '#!lua',
  '#!lua\rreturn 1',
  '--!df flags=allow-undeclared-keys\nreturn nil + 1',
  "--!df flags=allow-undeclared-keys\rreturn redis.call('SET', KEYS[1], 1)",
  `local ${Array.from({ length: 200 }, (_, i) => `v${i}`)} return 1`,
];

describe('on an engine', () => {
  it.each(SOURCES)('the script %j gives the same reply or error', async (source) => {
    const [plain, fence] = [openEngine(), await enter(openEngine())];
    expect(await outcomeOf(() => fence.eval(LOCK, source, ['k'], ['x', 2]))).toEqual(
      await outcomeOf(() => plain.eval(source, ['k'], ['x', 2])),
    );
    const typed = defineScript({ name: 'a.lua', source, keys: 1 });
    expect(await outcomeOf(() => fence.eval(LOCK, typed, 'k', 'x'))).toEqual(
      await outcomeOf(() => typed(plain, 'k', 'x')),
    );
  });

  it.each(SOURCES)('the script %j does not run for a stale holder', async (source) => {
    const engine = openEngine();
    const fence = await enter(engine);
    const compiled = await outcomeOf(() => engine.call('SCRIPT', 'LOAD', source) && undefined);
    const stale = {
      error:
        'the fencing token 6 is stale for a: a later holder has entered with 7. This call wrote nothing, but earlier writes are not undone',
    };
    expect(await outcomeOf(() => fence.eval({ ...LOCK, token: 6 }, source, ['k']))).toEqual(
      'error' in Object(compiled) ? compiled : stale,
    );
    expect(engine.call('EXISTS', 'k')).toBe(0);
  });

  it('throws StaleToken if the script checks a second token with guard.lua', async () => {
    const fence = await enter(openEngine());
    const run = (token: number) => fence.eval(LOCK, `${guard} return 'ran'`, ['fence:{b}'], [1, token]);
    expect(await run(7)).toBe('ran');
    await expect(run(6)).rejects.toMatchObject({ name: 'StaleToken', highest: 7 });
  });

  const corpus = readThirdPartyPackages().flatMap(({ scripts }) => scripts);
  it.each(sampleCases(corpus, 25))(
    'the public script $name gives the same replies and data',
    async ({ source }) => {
      const [plain, guarded] = [openEngine(), openEngine()];
      const fence = await enter(guarded);
      const keys = Array.from({ length: 14 }, (_, i) => `k${i}`);
      for (const args of [
        [],
        Array.from({ length: 16 }, (_, i) => 100_000 + i),
        Array.from({ length: 16 }, () => pack([1, 'two', { three: 3 }])),
        [
          pack(['p:', 'id', 'name', 1, null, null, null, null, null]),
          '{"n":1}',
          pack({ attempts: 2, delay: 5 }),
        ],
      ])
        expect(await outcomeOf(() => fence.eval(LOCK, source, keys, args))).toEqual(
          await outcomeOf(() => plain.eval(source, keys, args)),
        );
      guarded.call('DEL', 'fence:{a}', 'fence:{b}');
      const dump = (engine: Engine) =>
        (engine.call('KEYS', '*') as string[])
          .sort()
          .map((key) => [key, engine.call('DUMP', key), engine.call('PTTL', key)]);
      expect(dump(guarded)).toEqual(dump(plain));
    },
  );

  it.each([[undefined], [null], [{ id: 1 }], [[1, 2]], [() => 1]])(
    'the argument %o is rejected',
    async (value) => {
      const engine = openEngine();
      const fence = await enter(engine);
      await expect(
        fence.eval(LOCK, "redis.call('SET', KEYS[1], ARGV[1])", ['k'], [value as never]),
      ).rejects.toThrow('fence.eval: argument 1 must be a string, a number or a Buffer');
      expect(engine.call('EXISTS', 'k')).toBe(0);
    },
  );

  it('values that have a text form are sent as that text, as in earlier releases', async () => {
    const fence = await enter(openEngine());
    const args = [true, 2n ** 64n, new URL('redis://cache')] as never[];
    expect(await fence.eval(LOCK, 'return ARGV', [], args)).toEqual([
      'true',
      '18446744073709551616',
      'redis://cache',
    ]);
  });

  it.each([
    ['a Buffer, as readFileSync returns it', Buffer.from("return 'é'")],
    ['a script that starts with a semicolon', "; return 'é'"],
  ])('the source may be %s, as in earlier releases', async (_, source) => {
    const fence = await enter(openEngine());
    expect(await fence.eval(LOCK, source as string, [])).toBe('é');
    await expect(fence.eval({ ...LOCK, token: 6 }, source as string, [])).rejects.toThrow('is stale');
  });

  const take = defineScript<[stock: string, count: number], string>({
    name: 'take.lua',
    source: "local stock = redis.call('GET', KEYS[1])\nreturn tostring(stock - ARGV[1])",
    keys: 1,
    requiredArgs: 1,
    argNames: ['count'],
  });

  it('a typed script keeps its types, its checks and its file name', async () => {
    const engine = openEngine();
    const fence = await enter(engine);
    await expect(fence.eval(LOCK, take, 'k', 1)).rejects.toThrow('take.lua:2: attempt to perform arithmetic');
    // @ts-expect-error: the count is missing
    await expect(fence.eval(LOCK, take, 'k')).rejects.toThrow('take.lua: argument 1 (count) is missing');
    engine.call('SET', 'k', 5);
    // @ts-expect-error: there is no third parameter
    await fence.eval(LOCK, take, 'k', 1, 2);
    // @ts-expect-error: the count must be a number
    await fence.eval(LOCK, take, 'k', '1');
    const [text, buffer] = [await fence.eval(LOCK, take, 'k', 1), await fence.evalBuffer(LOCK, take, 'k', 1)];
    expectTypeOf(text).toEqualTypeOf<string>();
    expectTypeOf(buffer).toEqualTypeOf<Buffer>();
    expect([text, buffer]).toEqual(['4', Buffer.from('4')]);
  });

  it('the generated type of optional arguments allows no gap, with or without the fence', async () => {
    type Args = [a?: number, b?: undefined] | [a: number, b?: number];
    const count = defineScript<Args, number>({
      name: 'a.lua',
      source: 'return #ARGV',
      keys: 0,
      requiredArgs: 0,
    });
    const engine = openEngine();
    const fence = await enter(engine);
    const calls = [
      fence.eval(LOCK, count),
      fence.eval(LOCK, count, 1, undefined),
      fence.eval(LOCK, count, 1, 2),
    ];
    expect(await Promise.all(calls)).toEqual([0, 1, 2]);
    // @ts-expect-error: ARGV can't have a gap
    await expect(count(engine, undefined, 2)).rejects.toThrow('is undefined');
    // @ts-expect-error: ARGV can't have a gap
    await expect(fence.eval(LOCK, count, undefined, 2)).rejects.toThrow('is undefined');
  });

  it('a typed script takes as many arguments as without the fence', async () => {
    const engine = openEngine();
    const fence = await enter(engine);
    const count = defineScript({ name: 'count.lua', source: 'return #ARGV', keys: 0 });
    const args = new Array<string>(70_000).fill('x');
    expect(await fence.eval(LOCK, count, ...args)).toBe(await count(engine, ...args));
  });

  it('a typed script from an earlier release works too', async () => {
    const call = (client: EvalClient, key: string) => client.evalsha('', 1, key, 'x');
    const fence = await enter(openEngine());
    expect(await fence.eval(LOCK, Object.assign(call, { source: 'return KEYS[1] .. ARGV[1]' }), 'k')).toBe(
      'kx',
    );
  });

  it('nothing is sent if the signal has already aborted', async () => {
    const engine = openEngine();
    const [fence, signal] = [await enter(engine), AbortSignal.abort()];
    await expect(fence.eval(LOCK, "redis.call('SET', KEYS[1], 1)", ['k'], [], signal)).rejects.toBe(
      signal.reason,
    );
    await expect(fence.enter({ ...LOCK, token: 8 }, signal)).rejects.toBe(signal.reason);
    expect(engine.call('MGET', 'k', 'fence:{a}')).toEqual([null, '7']);
  });

  it.each(['return 1', '#!lua flags=no-writes\nreturn 1', 'error("failed")'])(
    "idleMs counts from the holder's last call of %j",
    async (source) => {
      const engine = openEngine();
      const fence = new RedisFence(engine, { idleMs: 1_000 });
      await fence.enter(LOCK);
      engine.clock.advance(600);
      await outcomeOf(() => fence.eval(LOCK, source, []));
      engine.clock.advance(600);
      await expect(fence.eval({ ...LOCK, token: 6 }, source, [])).rejects.toThrow('is stale');
      expect(['fence:{a}', 'fence:{b}'].map((key) => engine.call('PTTL', key))).toEqual([400, 400]);
    },
  );

  it('anything but a script is rejected with advice', async () => {
    const fence = await enter(openEngine());
    const library = defineLibrary({ name: 'shop.lua', source: '#!lua name=shop\n' });
    await expect(
      fence.eval(LOCK, library.defineFunction({ name: 'f', keys: 0 }) as never, []),
    ).rejects.toThrow("can't guard a function of a library");
    for (const script of [take.buffer, undefined])
      await expect(fence.eval(LOCK, script as never, [])).rejects.toThrow(
        'needs Lua source or a typed script',
      );
  });

  it("a user's own adapter receives Buffers and the signal", async () => {
    const engine = openEngine();
    const signals: AbortSignal[] = [];
    const fence = await enter(({ source }, keys, args, signal) => {
      signals.push(signal);
      return engine.eval(source, keys, args);
    });
    const { signal } = new AbortController();
    expect(await fence.eval(LOCK, 'return #ARGV[1]', [], [BINARY], signal)).toBe(BINARY.length);
    expect(signals.at(-1)).toBe(signal);
    await expect(fence.evalBuffer(LOCK, 'return 1', [])).rejects.toThrow('buffer() requires');
  });

  it('an adapter that only handles strings still works with Buffers that contain text', async () => {
    const engine = openEngine();
    const fence = await enter(({ source }, keys, args) =>
      engine.eval(source, ...(JSON.parse(JSON.stringify([keys, args])) as [string[], string[]])),
    );
    const text = Buffer.from('\uFEFFé');
    expect(await fence.eval(LOCK, 'return {#KEYS[1], #ARGV[1]}', [text], [text])).toEqual([5, 5]);
  });
});

describe.each([
  [
    'ioredis',
    (keyPrefix: string) => {
      const client = new Cluster([], { keyPrefix, lazyConnect: true });
      vi.spyOn(client, 'sendCommand').mockRejectedValue(new Error('sent'));
      return client;
    },
  ],
  [
    'node-redis',
    (keyPrefix: string) => {
      const client = createCluster({ rootNodes: [], keyPrefix });
      vi.spyOn(client, 'eval').mockRejectedValue(new Error('sent'));
      return client;
    },
  ],
])('on a cluster client of %s', (_, open) => {
  const run = (keyPrefix: string) => new RedisFence(open(keyPrefix)).eval(LOCK, 'return 1', ['k', BINARY]);

  it('a hash tag in the keyPrefix puts all keys into one hash slot', async () => {
    await expect(run('{app}:')).rejects.toThrow('sent');
  });

  it("a keyPrefix without a hash tag doesn't", async () => {
    await expect(run('app:')).rejects.toThrow('fence:{b} and fence:{a} are in different hash slots');
  });
});

describe.runIf(oracleAvailable)('on redis-server', () => {
  let oracle: Oracle;
  let redis: Redis;

  beforeAll(async () => {
    oracle = await requireOracle();
    redis = new Redis(oracle.port);
  });
  afterAll(async () => {
    redis.disconnect();
    await oracle.stop();
  });

  it.each(SOURCES)('the script %j gives the same reply or error', async (source) => {
    const fence = await enter(redis);
    expect(await outcomeOf(() => fence.eval(LOCK, source, ['k'], ['x', 2]))).toEqual(
      await outcomeOf(() => redis.eval(source, 1, 'k', 'x', 2)),
    );
  });

  // Otherwise the holder could enter on the new master, read old data from the replica, and later write on that basis.
  it("a holder can't enter while its client is connected to a demoted master", async () => {
    const demoted = await requireOracle();
    const client = new Redis(demoted.port);
    onTestFinished(async () => {
      client.disconnect();
      await demoted.stop();
    });
    await client.replicaof('127.0.0.1', oracle.port);
    const lock = { resources: ['failover'], token: 1 };
    await expect(new RedisFence(client).enter(lock)).rejects.toThrow('READONLY');
  });

  it('binary keys, arguments and replies are unchanged with every kind of client', async () => {
    const nodeRedis = await createClient({ socket: { port: oracle.port } }).connect();
    onTestFinished(() => nodeRedis.destroy());
    const source = 'return {KEYS[1], ARGV[1]}';
    const echo = defineScript({ name: 'echo.lua', source, keys: 1 });
    for (const client of [redis, nodeRedis, openEngine()]) {
      const fence = await enter(client);
      // Later rounds find the script in the server's cache.
      for (const value of [BINARY, new Uint8Array(BINARY), runInNewContext('Uint8Array').from(BINARY)]) {
        expect(await fence.evalBuffer(LOCK, source, [value], [value])).toEqual([BINARY, BINARY]);
        expect(await fence.evalBuffer(LOCK, echo, value, value)).toEqual([BINARY, BINARY]);
        expect(await fence.eval(LOCK, 'return {ARGV[1]:byte(1, -1)}', [], [value])).toEqual([...BINARY]);
      }
    }
  });
});
