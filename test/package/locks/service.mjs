/** A service that locks with tidelock-redlock, beside one that locks with tidelock: `node service.mjs URL`. */
import assert from 'node:assert/strict';
import { createRequire } from 'node:module';
import { Redis } from 'ioredis';
import { createClient } from 'redis';
import * as full from 'tidelock/redlock';
import * as esm from 'tidelock-redlock';
import DropIn from 'tidelock-redlock/node-redlock';

const require = createRequire(import.meta.url);
const cjs = require('tidelock-redlock');
const ioredis = new Redis(process.argv[2]);
const nodeRedis = await createClient({ url: process.argv[2] }).connect();

/** Loses updates unless it runs under a lock. */
async function increment(key) {
  await ioredis.set(key, Number(await ioredis.get(key)) + 1);
}

const all = [new esm.Redlock([ioredis]), new cjs.Redlock([nodeRedis]), new full.Redlock([ioredis])];
const tokens = [];
const count = (lock) => increment('count').then(() => tokens.push(lock.token));
await Promise.all([...all, ...all, ...all].map((locks) => locks.using('job', { waitMs: 60_000 }, count)));
assert.equal(await ioredis.get('count'), '9');
assert.deepEqual(
  tokens,
  [...new Set(tokens)].toSorted((a, b) => a - b),
);

const [locks, others] = all;
for (const options of [{ shared: true }, { permits: 2 }]) {
  const name = Object.keys(options)[0];
  const first = await locks.acquire(name, options);
  const second = await others.acquire(name, options);
  assert.equal(await others.tryAcquire(name, options.shared ? {} : options), undefined);
  await Promise.all([first.release(), second.release()]);
}

const fence = esm.redisFence(ioredis);
const stale = await locks.using('stock', (lock) => lock);
await others.using('stock', (lock) => fence.enter(lock));
await assert.rejects(fence.eval(stale, 'return 1', []), esm.StaleToken);

const dropIns = [DropIn, require('tidelock-redlock/node-redlock')].map(
  (Redlock) => new Redlock([ioredis], { retryCount: -1, retryDelay: 10 }),
);
await Promise.all(dropIns.map((redlock) => redlock.using(['drop-in'], 10_000, () => increment('total'))));
assert.equal(await ioredis.get('total'), '2');

// A transaction fence accepts the locks of every other copy, and so gets as far as its database.
const unreachable = () => Promise.reject(new Error('no database'));
for (const { transactionFence } of [esm, cjs, full]) {
  const sqlFence = transactionFence({ dialect: 'postgres', query: unreachable, transaction: unreachable });
  const enter = (lock) => assert.rejects(sqlFence.enter(lock), /no database/);
  for (const each of all) await each.using('wallet', enter);
  for (const each of dropIns) await each.using(['wallet'], 10_000, (_, { lock }) => enter(lock));
}

await Promise.all(all.map((each) => each.close()));
await Promise.all([ioredis.quit(), nodeRedis.close()]);
console.log('done');
