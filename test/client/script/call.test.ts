/** Scripts in pipelines, and functions on replicas. */
import { createRequire } from 'node:module';
import { Redis } from 'ioredis';
import { createClient, RESP_TYPES } from 'redis';
import { expect, it, onTestFinished, vi } from 'vitest';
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

it('a read-only function on a replica causes no error that would make the client reconnect', async () => {
  const library = defineLibrary({
    name: 'reads.lua',
    source:
      "#!lua name=reads\nredis.register_function{function_name='one', callback=function() return 1 end, flags={'no-writes'}}",
  });
  const engine = new Engine();
  await library.load(engine);
  const reconnectOnError = vi.fn(() => false);
  const redis = new Redis(await listen(engine), { reconnectOnError });
  onTestFinished(() => redis.disconnect());
  // A replica keeps its data while its master is unreachable.
  await redis.replicaof('127.0.0.1', await freePort());
  await expect(redis.set('k', 1)).rejects.toThrow('READONLY');
  reconnectOnError.mockClear();
  expect(await library.defineFunction({ name: 'one', keys: 0 })(redis)).toBe(1);
  expect(reconnectOnError).not.toHaveBeenCalled();
});
