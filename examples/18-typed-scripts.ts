/**
 * Wraps the bundled token bucket script in a typed function, and calls it on an engine, ioredis and node-redis.
 * `tidelock bundle lua --out src/scripts.ts` generates such definitions for all your scripts.
 * Run: npm run example -- examples/18-typed-scripts.ts
 */
import { readFileSync } from 'node:fs';
import { Redis } from 'ioredis';
import { createClient } from 'redis';
import { Engine } from 'tidelock';
import { defineScript } from 'tidelock/scripts';

type Answer = [isPassed: 0 | 1, leftOrWaitMs: number];
const takeTokens = defineScript<
  [bucket: string, capacity: number, perSecond: number, nowMs: number, cost: number],
  Answer
>({
  name: 'lua/token-bucket.lua',
  keys: 1,
  source: readFileSync(new URL('../lua/token-bucket.lua', import.meta.url), 'utf8'),
});

const engine = new Engine();
const server = await engine.listen({ port: 0 });
const ioredis = new Redis(server.port as number);
const nodeRedis = await createClient({ socket: { port: server.port as number } }).connect();

const nowMs = Date.now();
for (const [name, client] of Object.entries({ engine, ioredis, nodeRedis })) {
  const [isPassed, rest] = await takeTokens(client, 'api:42', 10, 1, nowMs, 4);
  console.log(`${name}: ${isPassed === 1 ? `passed, ${rest} tokens left` : `wait ${rest} ms`}`);
}

await takeTokens(ioredis, 'api:42', 10, 1, nowMs, 'four' as unknown as number).catch((error: Error) =>
  console.log(error.message.replace(/ script:.*/, '')),
);

ioredis.disconnect();
await nodeRedis.close();
await server.close();
