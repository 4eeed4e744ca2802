/**
 * Tests express-rate-limit and its Redis store with a manual clock, so that the window passes without waiting.
 * Run: npm run example -- examples/12-express-rate-limit.ts
 */
import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import express from 'express';
import { rateLimit } from 'express-rate-limit';
import { Redis } from 'ioredis';
import { type RedisReply, RedisStore } from 'rate-limit-redis';
import { Engine } from 'tidelock';

const engine = new Engine({ clock: 'manual' });
const redis = new Redis(engine.ioredis());
const app = express();
app.use(
  rateLimit({
    windowMs: 60_000,
    limit: 3,
    legacyHeaders: false,
    store: new RedisStore({
      sendCommand: (name: string, ...words: string[]) => redis.call(name, ...words) as Promise<RedisReply>,
    }),
  }),
);
app.get('/', (_request, response) => void response.send('hello'));
const server = app.listen(0, '127.0.0.1');
await once(server, 'listening');

const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/`;
const statuses = async (): Promise<string> => {
  const seen: number[] = [];
  for (let i = 0; i < 5; i++) seen.push((await fetch(url)).status);
  return seen.join(' ');
};
console.log(`first minute: ${await statuses()}`);
engine.clock.advance(60_001);
console.log(`next minute: ${await statuses()}`);

server.closeAllConnections();
server.close();
redis.disconnect();
await engine.close();
