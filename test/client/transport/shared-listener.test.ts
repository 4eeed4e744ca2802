/** Copies of the module, as a bundler or a hot reload makes them, on one client. */
import { once } from 'node:events';
import { createRequire } from 'node:module';
import { fileURLToPath } from 'node:url';
import { buildSync } from 'esbuild';
import { Redis } from 'ioredis';
import { expect, it, onTestFinished } from 'vitest';
import { Engine } from '../../../src/index.ts';

type Adapters = typeof import('../../../src/client/lock/to-instance.ts');

it('add no further listeners, and all hear of a reconnect', async () => {
  const entryPoints = [fileURLToPath(new URL('../../../src/client/lock/to-instance.ts', import.meta.url))];
  const { text } = buildSync({ entryPoints, bundle: true, platform: 'node', write: false }).outputFiles[0]!;
  const load = new Function('require', 'module', `${text}\nreturn module.exports;`);
  const engine = new Engine();
  const source = 'return 1';
  const script = { name: 'one', source, sha1: String(engine.call('SCRIPT', 'LOAD', source)) };
  const redis = new Redis({ ...engine.ioredis(), retryStrategy: () => 1 });
  onTestFinished(() => redis.disconnect());
  await redis.ping();

  const notified = new Set<number>();
  const callbacks = Array.from({ length: 20 }, (_, copy) => () => notified.add(copy));
  const listenerCounts = new Set<number>();
  for (const callback of callbacks) {
    const { toInstance }: Adapters = load(createRequire(import.meta.url), {});
    const instance = toInstance(redis, 'redis');
    instance.onReconnect?.(callback);
    await instance.evaluate(script, [], [], new AbortController().signal);
    listenerCounts.add(redis.eventNames().flatMap((event) => redis.listeners(event)).length);
  }
  redis.disconnect(true);
  await once(redis, 'ready');
  expect([listenerCounts.size, notified.size]).toEqual([1, callbacks.length]);
});
