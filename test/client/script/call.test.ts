/** Scripts in pipelines, and functions on replicas. */
import { createRequire } from 'node:module';
import { Redis } from 'ioredis';
import ioredis50 from 'ioredis-5.0';
import { Redis as Valkey } from 'iovalkey';
import { createClient, RESP_TYPES } from 'redis';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { Engine } from '../../../src/index.ts';
import { defineLibrary, defineScript } from '../../../src/scripts.ts';
import { freePort } from '../../support/redis/guarded-server.ts';

const count = defineScript({ name: 'count.lua', source: "return redis.call('INCR', KEYS[1])", keys: 1 });

async function listen(engine = new Engine()): Promise<number> {
  onTestFinished(() => engine.close());
  return (await engine.listen()).port as number;
}

it.each(['pipeline', 'multi'] as const)("addTo runs a script in ioredis-mock's %s", async (kind) => {
  const RedisMock: typeof Redis = createRequire(import.meta.url)('ioredis-mock');
  const redis = new RedisMock({ keyPrefix: `${kind}:` });
  const batch = redis[kind]();
  count.addTo(batch, 'k');
  expect([await batch.exec(), await redis.get('k')]).toEqual([[[null, 1]], '1']);
});

it("addTo rejects an object that isn't a pipeline", () => {
  expect(() => count.addTo({} as never, 'k')).toThrow('addTo() requires a pipeline or transaction');
});

it('a transaction returns binary replies in the ways that the manual shows', async () => {
  const port = await listen();
  const bytes = defineScript({ name: 'bytes.lua', source: "return '\\255'", keys: 0 });
  const [ioredis, nodeRedis] = [new Redis(port), await createClient({ socket: { port } }).connect()];
  onTestFinished(() => void [ioredis.disconnect(), nodeRedis.destroy()]);
  expect(await ioredis.multi().callBuffer('EVAL', bytes.source, 0).exec()).toEqual([[null, Buffer.of(255)]]);
  const batch = nodeRedis.withTypeMapping({ [RESP_TYPES.BLOB_STRING]: Buffer }).multi();
  bytes.addTo(batch);
  expect(await batch.exec()).toEqual([Buffer.of(255)]);
});

describe.each([
  ['ioredis', Redis, false],
  ['ioredis with auto-pipelining', Redis, true],
  ['ioredis 5.0', ioredis50 as unknown as typeof Redis, false],
  ['iovalkey', Valkey as unknown as typeof Redis, false],
])('functions on %s with reconnectOnError', (_, Client, enableAutoPipelining) => {
  const libraries = ['one', 'two'].map((name) =>
    defineLibrary({
      name: `${name}.lua`,
      source: `#!lua name=${name}
        redis.register_function{function_name='read_${name}', callback=function() return 1 end, flags={'no-writes'}}
        redis.register_function('write_${name}', function(keys) return redis.call('SET', keys[1], 1) end)`,
    }),
  );
  const readAll = (redis: Redis) =>
    libraries.map((each) => each.defineFunction({ name: `read_${each.name}`, keys: 0 })(redis));

  async function connect(engine: Engine) {
    const reconnectOnError = vi.fn((_: Error) => false);
    const redis = new Client(await listen(engine), { reconnectOnError, enableAutoPipelining });
    onTestFinished(() => redis.disconnect());
    await redis.ping();
    reconnectOnError.mockClear();
    return { redis, reconnectOnError };
  }

  it('run in order at their first call', async () => {
    const { redis } = await connect(new Engine());
    const write = libraries[0]!.defineFunction({ name: 'write_one', keys: 1 });
    expect(await Promise.all([write(redis, 'k'), redis.get('k')])).toEqual(['OK', '1']);
  });

  it.each(['master', 'replica'])(
    "hide a refused FUNCTION LOAD on a %s from that option, but not the application's errors",
    async (role) => {
      const engine = new Engine();
      for (const library of libraries) await library.load(engine);
      const { redis, reconnectOnError } = await connect(engine);
      // A replica keeps its data while its master is unreachable.
      if (role === 'replica') await redis.replicaof('127.0.0.1', await freePort());
      const failing = redis.eval("return redis.error_reply('MINE failed')", 0).catch(() => 'failed');
      expect(await Promise.all([failing, ...readAll(redis)])).toEqual(['failed', 1, 1]);
      expect(reconnectOnError.mock.calls.map(([{ message }]) => message)).toEqual(['MINE failed']);
      await expect.poll(() => redis.options.reconnectOnError).toBe(reconnectOnError);
    },
  );
});
