/**
 * Tests @fastify/rate-limit with a manual clock, so that the window passes without waiting.
 * Run: npm run example -- examples/13-fastify-rate-limit.ts
 */
import rateLimit from '@fastify/rate-limit';
import { fastify } from 'fastify';
import { Redis } from 'ioredis';
import { Engine } from 'tidelock';

const engine = new Engine({ clock: 'manual' });
const redis = new Redis(engine.ioredis());
const app = fastify();
await app.register(rateLimit, { max: 3, timeWindow: 60_000, redis });
app.get('/', () => 'hello');

const statuses = async (): Promise<string> => {
  const seen: number[] = [];
  for (let i = 0; i < 5; i++) seen.push((await app.inject('/')).statusCode);
  return seen.join(' ');
};
console.log(`first minute: ${await statuses()}`);
engine.clock.advance(60_001);
console.log(`next minute: ${await statuses()}`);

await app.close();
redis.disconnect();
await engine.close();
