/**
 * A complete service: the checkout of docs/recipes/checkout.md behind an HTTP endpoint, its cron job, and a graceful shutdown.
 * Redis and PostgreSQL run in this process. For more than one pod, set REDIS_URL, and replace PGlite with a pg Pool and `pgFence`.
 * Run: npm run example -- examples/24-service.ts
 * Try: curl -X PUT localhost:3000/orders/first/seats/1,2
 */
import { createServer, STATUS_CODES } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';
import { PGlite } from '@electric-sql/pglite';
import gracefulShutdown from 'http-graceful-shutdown';
import { Redis } from 'ioredis';
import { Engine } from 'tidelock';
import { LockUnavailable, pgliteFence, Redlock } from 'tidelock/redlock';
import { createShop, SCHEMA } from './checkout/checkout.ts';

const { REDIS_URL, HOST = '127.0.0.1', PORT = 3000 } = process.env; // in a container, set HOST=0.0.0.0
const redis = REDIS_URL ? new Redis(REDIS_URL) : new Redis(new Engine().ioredis());
redis.on('error', (error) => console.error('Redis:', error.message || error));
const locks = new Redlock([redis]);

const db = new PGlite();
await db.exec(`${SCHEMA}; INSERT INTO seats SELECT generate_series(1, 1000), 25 ON CONFLICT DO NOTHING`);
const fence = pgliteFence(db);
await fence.createTable();

// Stand-ins for your payment provider.
const authorize = (_id: string, _payment: object, signal: AbortSignal) => sleep(100, true, { signal }); // your work goes here
const capture = (_id: string, signal: AbortSignal) => sleep(100, undefined, { signal }); // your work goes here
const cancel = (_id: string, signal: AbortSignal) => sleep(100, undefined, { signal }); // your work goes here
const shop = createShop({ db, fence, locks, payments: { authorize, capture, cancel } });

const server = createServer(async ({ method, url = '' }, response) => {
  const [, id, seats] = /^\/orders\/([\w-]{1,64})\/seats\/([\d,]+)$/.exec(url) ?? [];
  const card = 'test-card'; // authenticate the buyer, and take the card's token from the request
  const status =
    method === 'PUT' && id && seats ? await shop.checkOut(id, seats.split(',').map(Number), card) : 404;
  response.writeHead(status, { 'content-type': 'text/plain' });
  response.end(`${STATUS_CODES[status]}\n`);
});

// Every pod's timer fires, and one of them runs the job.
setInterval(() => {
  shop.settleOrders().catch((error: unknown) => {
    if (!(error instanceof LockUnavailable && error.isClosing)) console.error('Settling failed:', error);
  });
}, 60_000);

gracefulShutdown(server, {
  timeout: 10_000, // for open requests, which may still need a lock
  onShutdown: () => locks.close({ drainMs: 15_000, timeoutMs: 3_000 }),
});

server.listen(Number(PORT), HOST, () => console.log('Listening on', server.address()));
