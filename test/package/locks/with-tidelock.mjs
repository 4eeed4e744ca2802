/** Tests locks from tidelock-redlock with the tools of tidelock: `node --import tidelock/register with-tidelock.mjs`. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Redis } from 'ioredis';
import { Engine, manualClock } from 'tidelock';
import * as fullDropIn from 'tidelock/node-redlock';
import { explore, RaceFound } from 'tidelock/race';
import * as full from 'tidelock/redlock';
import { servers } from 'tidelock/register';
import { defineScript } from 'tidelock/scripts';
import * as small from 'tidelock-redlock';
import * as smallDropIn from 'tidelock-redlock/node-redlock';

const { Redlock, redisFence } = small;

test('a client is redirected', async () => {
  const redis = new Redis('redis://127.0.0.1:1');
  const locks = new Redlock([redis]);
  await locks.using('job', () => assert.equal(servers.at('127.0.0.1:1').call('EXISTS', 'lock:{job}'), 1));
  await locks.close();
  redis.disconnect();
});

test("a lock on an Engine expires by the engine's manual clock", async () => {
  const engine = new Engine({ clock: 'manual' });
  const lock = await new Redlock([engine]).acquire('job', { ttlMs: 60_000 });
  const { signal } = lock;
  engine.clock.advance(60_001);
  assert.ok(signal.reason instanceof full.LockLost);
  assert.ok((await new Redlock([engine]).acquire('job')).token > lock.token);
});

test('a lock is renewed while engines fail and clocks drift', async () => {
  const time = manualClock();
  const engines = [1, 1, 1.005].map((rate) => new Engine({ clock: time.withRate(rate) }));
  const locks = new Redlock(engines, { clock: time.withRate(0.995) });
  const lock = await locks.acquire('order', { renew: true });
  await engines[0].kill();
  await engines[1].restart({ memory: 'lost' });
  await time.advanceAsync(30_000);
  assert.ok(lock.isHeld);

  await engines[2].kill();
  await time.advanceAsync(30_000);
  assert.ok(lock.signal.reason instanceof full.LockLost);
});

test('a restarted engine grants no lock until its grace period has passed', async () => {
  const clock = manualClock();
  const engine = new Engine({ clock });
  const locks = new Redlock([engine], { clock });
  const before = await locks.using('order', (lock) => lock.token);
  await engine.restart({ memory: 'lost' });
  await assert.rejects(locks.tryAcquire('order'), ({ verdicts }) => verdicts[0].kind === 'quarantined');
  await clock.advanceAsync(60_000);
  assert.ok((await locks.tryAcquire('order')).token > before);
});

test('a connection from engine.connect() delays the replies', async () => {
  const clock = manualClock();
  const engine = new Engine({ clock });
  const connection = engine.connect({ latencyMs: 20 });
  let lock;
  new Redlock([connection], { clock }).acquire('order').then((acquired) => (lock = acquired));
  await clock.advanceAsync(19);
  assert.equal(lock, undefined);
  await clock.advanceAsync(200);
  assert.ok(lock.isHeld);
});

test('a typed script runs behind a fence', async () => {
  const redis = new Redis('redis://127.0.0.1:2');
  const add = defineScript({
    name: 'add.lua',
    source: "return redis.call('INCRBY', KEYS[1], ARGV[1])",
    keys: 1,
  });
  for (const client of [redis, new Engine()]) {
    const [locks, fence] = [new Redlock([client]), redisFence(client)];
    const stale = await locks.using('stock', (lock) => lock);
    await locks.using('stock', async (lock) => {
      await fence.enter(lock);
      assert.equal(await fence.eval(lock, add, 'stock', 2), 2);
      await assert.rejects(fence.eval(stale, add, 'stock', 10), full.StaleToken);
      await assert.rejects(fence.eval(lock, add, 'stock', 'many'), /add\.lua:1/);
      assert.equal(await full.redisFence(client).eval(lock, add, 'stock', 1), 3);
    });
    await locks.close();
  }
  redis.disconnect();
});

test('the race explorer finds a lost update only without the lock', async () => {
  const count = async (redis) => void (await redis.set('total', Number(await redis.get('total')) + 1));
  const locked = (redis) => new Redlock([redis]).using('total', () => count(redis));
  await assert.rejects(explore({ clients: [count, count] }), RaceFound);
  assert.ok((await explore({ clients: [locked, locked], sharesMemory: false })).isComplete);
});

test('the race explorer takes a lock away, which only a fenced update survives', async (context) => {
  const redis = new Redis('redis://127.0.0.1:3');
  context.after(() => redis.disconnect());
  const locks = new Redlock([redis]);
  const fence = redisFence(redis);
  const check = (write) => {
    const deposit = (amount) => () =>
      locks.using('account', async (lock) => {
        await fence.enter(lock);
        await write(lock, Number(await redis.get('balance')) + amount);
      });
    return explore({ clients: [deposit(1), deposit(10)], faults: ['lost lock'] });
  };
  await assert.rejects(
    check((_, balance) => redis.set('balance', balance)),
    /lost its lock on account/,
  );
  const set = "redis.call('SET', KEYS[1], ARGV[1])";
  assert.match(
    (await check((lock, balance) => fence.eval(lock, set, ['balance'], [balance]))).summary,
    /^all orders/,
  );
});

for (const [title, thrower, catcher] of [
  ["tidelock's classes match the errors of tidelock-redlock", [small, smallDropIn], [full, fullDropIn]],
  ["tidelock-redlock's classes match the errors of tidelock", [full, fullDropIn], [small, smallDropIn]],
])
  test(title, async () => {
    const engine = new Engine();
    const locks = new thrower[0].Redlock([engine]);
    const fence = thrower[0].redisFence(engine);
    const stale = await locks.using('job', (lock) => lock);
    await fence.enter(await locks.acquire('job', { ttlMs: 60_000 }));
    await assert.rejects(locks.acquire('job', { waitMs: 0 }), catcher[0].LockUnavailable);
    await assert.rejects(stale.extend(), catcher[0].LockLost);
    await assert.rejects(fence.enter(stale), catcher[0].StaleToken);
    await locks.close();

    const dropIn = new thrower[1].Redlock([engine], { retryCount: 0 });
    await dropIn.acquire(['taken'], 60_000);
    await assert.rejects(dropIn.acquire(['taken'], 60_000), catcher[1].ExecutionError);
  });
