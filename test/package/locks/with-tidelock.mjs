/** Tests locks from tidelock-redlock with the tools of tidelock: `node --import tidelock/register with-tidelock.mjs`. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Redis } from 'ioredis';
import { Engine } from 'tidelock';
import * as fullDropIn from 'tidelock/node-redlock';
import { explore, RaceFound } from 'tidelock/race';
import * as full from 'tidelock/redlock';
import { servers } from 'tidelock/register';
import * as small from 'tidelock-redlock';
import * as smallDropIn from 'tidelock-redlock/node-redlock';

const { Redlock } = small;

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

test('the race explorer finds a lost update only without the lock', async () => {
  const count = async (redis) => void (await redis.set('total', Number(await redis.get('total')) + 1));
  const locked = (redis) => new Redlock([redis]).using('total', () => count(redis));
  await assert.rejects(explore({ clients: [count, count] }), RaceFound);
  assert.ok((await explore({ clients: [locked, locked], sharesMemory: false })).isComplete);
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
