import { Redis } from 'ioredis';
import { createClient } from 'redis';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { Engine } from '../../../src/index.ts';
import { defineScript, type ScriptClient } from '../../../src/scripts.ts';

const take = defineScript<[bucket: string, count: number], number>({
  name: 'take.lua',
  source: "return redis.call('DECRBY', KEYS[1], ARGV[1])",
  keys: 1,
});
const engine = new Engine();
const clients = new Map<string, ScriptClient>();
const cleanups: (() => unknown)[] = [];
const sent = () => {
  throw new Error('sent');
};

beforeAll(async () => {
  const server = await engine.listen({ port: 0 });
  const ioredis = new Redis(server.port as number);
  const nodeRedis = createClient({ socket: { port: server.port as number } });
  await nodeRedis.connect();
  clients.set('engine', engine).set('ioredis', ioredis).set('node-redis', nodeRedis);
  cleanups.push(
    () => ioredis.disconnect(),
    () => nodeRedis.destroy(),
    () => server.close(),
  );
});
afterAll(async () => {
  for (const end of cleanups) await end();
});

const clientOf = (name: string): ScriptClient => clients.get(name) as ScriptClient;

it.each(['engine', 'ioredis', 'node-redis'])(
  '%s runs a script, and reloads it after SCRIPT FLUSH',
  async (name) => {
    engine.call('FLUSHALL');
    engine.call('SCRIPT', 'FLUSH');
    expect(await take(clientOf(name), 'stock', 3)).toBe(-3);
    expect(engine.call('SCRIPT', 'EXISTS', take.sha1)).toEqual([1]);
    engine.call('SCRIPT', 'FLUSH');
    expect(await take(clientOf(name), 'stock', 4)).toBe(-7);
  },
);

it.each(['engine', 'ioredis', 'node-redis'])(
  '%s sends binary arguments and an array of keys',
  async (name) => {
    const join = defineScript<[keys: readonly string[], ...args: readonly (string | Uint8Array)[]], string>({
      name: 'join.lua',
      source: "return redis.sha1hex(table.concat(KEYS, ',') .. #KEYS .. ARGV[1])",
      keys: 'list',
    });
    const expected = engine.eval("return redis.sha1hex('a,b2\\255\\0')");
    expect(await join(clientOf(name), ['a', 'b'], Buffer.from([255, 0]))).toBe(expected);
    expect(await join(clientOf(name), ['a', 'b'], new Uint8Array([1, 255, 0]).subarray(1))).toBe(expected);
  },
);

it('accepts undefined only for optional arguments, and returns integers above 2^53 as numbers', async () => {
  const count = defineScript<[key: string, by: number, ttl?: number], number>({
    name: 'count.lua',
    source: "return redis.call('INCRBY', KEYS[1], ARGV[1]) + #ARGV",
    keys: 1,
    requiredArgs: 1,
  });
  engine.call('FLUSHALL');
  expect(await count(engine, 'count', 1, undefined)).toBe(2);
  expect(await count(engine, 'count', 1, 5)).toBe(4);
  expect(await count(engine, 'count', 2 ** 60)).toBe(2 ** 60);
  await expect(count(engine, 'count', undefined as never)).rejects.toThrow(
    'argument 1 must be a string, a number or a Buffer, but is undefined',
  );
});

it("addTo() works in pipelines and transactions even if the script isn't cached", async () => {
  const ioredis = clientOf('ioredis') as Redis;
  const nodeRedis = clientOf('node-redis') as ReturnType<typeof createClient>;
  engine.call('FLUSHALL');
  engine.call('SCRIPT', 'FLUSH');
  for (const pipeline of [ioredis.pipeline(), ioredis.multi()]) {
    take.addTo(pipeline, 'stock', 1);
    take.addTo(pipeline, 'stock', 1);
    const replies = (await pipeline.exec()) ?? [];
    expect(replies.map(([error]) => error)).toEqual([null, null]);
  }
  const transaction = nodeRedis.multi();
  take.addTo(transaction, 'stock', 5);
  expect(await transaction.exec()).toEqual([-9]);
});

it.each(['engine', 'ioredis', 'node-redis'])(
  'with %s, an error names the original Lua file and line',
  async (name) => {
    const script = defineScript({
      name: 'lua/main.lua',
      source: '-- a part follows\nlocal function size(x)\n  return #x\nend\nreturn size(nil)',
      keys: 0,
      files: [
        { from: 1, file: 'lua/main.lua', line: 1 },
        { from: 2, file: 'lua/lib/size.lua', line: 1 },
        { from: 5, file: 'lua/main.lua', line: 2 },
      ],
    });
    const error: Error = await script(clientOf(name)).then(
      () => expect.unreachable(),
      (reason: Error) => reason,
    );
    expect(error.message).toContain("lua/lib/size.lua:2: attempt to get length of local 'x' (a nil value)");
    expect(error.message).not.toContain('user_script');
    expect(error.stack).toContain('lua/lib/size.lua:2');
  },
);

it.each<[title: string, call: () => Promise<unknown>, message: string]>([
  [
    'undefined as an argument',
    () => take(engine, 'k', undefined as never),
    'take.lua: argument 1 must be a string, a number or a Buffer, but is undefined',
  ],
  [
    'NaN as an argument',
    () => take(engine, 'k', Number.NaN),
    'take.lua: argument 1 must be a string, a number or a Buffer, but is NaN',
  ],
  [
    'a boolean as an argument',
    () => take(engine, 'k', true as never),
    'take.lua: argument 1 must be a string, a number or a Buffer, but is true; pass 1 or 0, because every string is truthy in Lua',
  ],
  [
    'an object as a key',
    () => take(engine, {} as never, 1),
    'take.lua: key 1 must be a string, a number or a Buffer, but is an object',
  ],
  [
    'a call without its key',
    () => (take as (...args: never[]) => Promise<unknown>)(engine as never),
    'take.lua: expected 1 key after the client, but got 0',
  ],
  [
    'a URL instead of a client',
    () => take('redis://127.0.0.1' as never, 'k', 1),
    'the first argument must be a client: ioredis, node-redis (4 or later), Bun, GLIDE, @upstash/redis or an Engine',
  ],
  [
    'a node-redis 3 client, without sending anything',
    () => take({ internal_send_command: sent, evalsha: sent, eval: sent } as never, 'k', 1),
    'the first argument is a node-redis 3 client: scripts require node-redis 4 or later, or ioredis 5',
  ],
])("a typed script's call rejects with a TypeError for %s", async (_title, call, message) => {
  await expect(call()).rejects.toThrow(new TypeError(message));
});

it('defineScript throws if the number of keys is negative', () => {
  expect(() => defineScript({ name: 'x', source: '', keys: -1 })).toThrow(
    "x: keys must be a non-negative integer or 'list', not -1",
  );
});
