/** The steps of the migration guide: the locks of each deployment exclude those of the one before it. */
import { Redis } from 'ioredis';
import Redlock5 from 'redlock';
import { expect, it } from 'vitest';
import { Engine } from '../../../../src/embedded/engine/engine.ts';
import { Redlock } from '../../../../src/redlock.ts';

it("nested redlock 5 locks on both the plain resource key and tidelock's key block redlock 5 and tidelock callers", async () => {
  const redis = new Redis(new Engine().ioredis());
  const [old, locks] = [new Redlock5([redis], { retryCount: 0 }), new Redlock([redis])];
  const both = await old.acquire(['orders', 'lock:{orders}'], 60_000);
  await expect(old.acquire(['orders'], 60_000)).rejects.toThrow();
  expect(await locks.tryAcquire('orders')).toBeUndefined();
  const waiting = locks.acquire('orders', { waitMs: 60_000 });
  await both.release();
  const lock = await waiting;
  await expect(old.acquire(['orders', 'lock:{orders}'], 60_000)).rejects.toThrow();
  expect((await lock.release()).wasHeld).toBe(true);
  await locks.close();
  redis.disconnect();
});
