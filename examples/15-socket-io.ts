/**
 * Connects two Socket.IO servers through @socket.io/redis-adapter, so that each can send to the other's clients.
 * Run: npm run example -- examples/15-socket-io.ts
 */
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { createAdapter } from '@socket.io/redis-adapter';
import { Redis } from 'ioredis';
import { Server } from 'socket.io';
import { io } from 'socket.io-client';
import { Engine } from 'tidelock';

const engine = new Engine();
const clients: Redis[] = [];
const connect = (): Redis => {
  const redis = new Redis(engine.ioredis());
  clients.push(redis);
  return redis;
};

async function start(): Promise<{ node: Server; url: string }> {
  const http = createServer();
  const node = new Server(http, { adapter: createAdapter(connect(), connect()) });
  http.listen(0, '127.0.0.1');
  await once(http, 'listening');
  return { node, url: `http://127.0.0.1:${(http.address() as AddressInfo).port}` };
}

const [east, west] = [await start(), await start()];
// Wait until both servers have subscribed, because earlier messages would be lost.
while ((await east.node.of('/').adapter.serverCount()) < 2)
  await new Promise((resolve) => setTimeout(resolve, 10));
west.node.on('connection', (socket) => void socket.join('news'));
const reader = io(west.url, { transports: ['websocket'] });
await new Promise<void>((resolve) => reader.on('connect', resolve));

const heard = new Promise((resolve) => reader.on('headline', resolve));
east.node.to('news').emit('headline', 'the tide is in');
console.log(`a client of the west hears from the east: ${await heard}`);
console.log(`sockets that the east counts: ${(await east.node.fetchSockets()).length}`);

reader.disconnect();
await Promise.all([east.node.close(), west.node.close()]);
for (const client of clients) client.disconnect();
await engine.close();
