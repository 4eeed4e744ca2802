/** An application has one Redlock, which outlives schedules and tests. Neither its state nor a fence's is the application's. */
import { once } from 'node:events';
import { PGlite } from '@electric-sql/pglite';
import { Redis } from 'ioredis';
import { expect, it, onTestFinished, vi } from 'vitest';
import { Engine } from '../../../../src/index.ts';
import { explore } from '../../../../src/race.ts';
import { Redlock, redisFence, transactionFence } from '../../../../src/redlock.ts';

function createApplication() {
  const redis = new Redis(new Engine().ioredis());
  onTestFinished(() => redis.disconnect());
  return { redis, locks: new Redlock([redis]) };
}

it.each([1, 2])(
  'lets one of %i electors lead in every schedule, and finds its race',
  async (electorCount) => {
    const { redis, locks } = createApplication();
    const explorePruning = (prune: () => Promise<unknown>) =>
      explore({
        setup: () => redis.hset('holds', 'A1', 'expired', 'A2', 'expired'),
        background: Array(electorCount).fill(() => locks.elect('pruner', prune)),
        clients: [() => redis.hset('holds', 'A1', 'bob')],
        finally: async () => `${await redis.hvals('holds')}` === 'bob',
        sharesMemory: false,
      });
    const racy = async () => {
      for (const seat of ['A1', 'A2'])
        if ((await redis.hget('holds', seat)) === 'expired') await redis.hdel('holds', seat);
    };
    await expect(explorePruning(racy)).rejects.toThrow(
      /HGET holds A1 → expired.*HSET holds A1 bob.*HDEL holds A1/s,
    );
    expect(await explorePruning(() => redis.hdel('holds', 'A2'))).toMatchObject({ isComplete: true });
  },
);

it("doesn't let the standbys of past schedules campaign again when the client closes", async () => {
  const { redis, locks } = createApplication();
  const onError = vi.fn();
  const elect = () => locks.elect('pruner', () => redis.del('holds'), { onError });
  const clients = [() => redis.hset('holds', 'A1', 'bob')];
  await explore({ background: [elect, elect], clients, finally: () => redis.ping(), sharesMemory: false });
  redis.disconnect();
  await once(redis, 'end');
  await expect(locks.acquire('other', { waitMs: 100 })).rejects.toThrow(/closed/);
  expect(onError).not.toHaveBeenCalled();
});

it('runs the job of `runOnce` in every schedule', async () => {
  const { redis, locks } = createApplication();
  const bill = () => locks.runOnce('bill', { periodMs: 60_000 }, () => redis.incr('runs'));
  const ranOnce = async () => (await redis.get('runs')) === '1';
  expect(await explore({ clients: [bill, bill], finally: ranOnce })).toMatchObject({ isComplete: true });
});

it("doesn't blame the application for what an earlier test has left in its Redlock or its fence's table", async () => {
  const { locks } = createApplication();
  const db = new PGlite();
  onTestFinished(() => db.close());
  await db.exec(`CREATE TABLE tidelock_fences (name VARCHAR(64) PRIMARY KEY, token BIGINT NOT NULL, entry VARCHAR(80) NOT NULL, entered BIGINT NOT NULL);
    CREATE TABLE wallets (credit INT); INSERT INTO wallets VALUES (0)`);
  const fence = transactionFence<Pick<PGlite, 'query'>>({
    dialect: 'postgres',
    query: (sql, tx) => (tx ?? db).query(sql),
    transaction: (work) => db.transaction(work),
  });
  const spend = () =>
    fence.using(locks, 'wallet', async (entry) => {
      await entry.transaction((tx) => tx.query('UPDATE wallets SET credit = credit - 1'));
    });
  const search = () =>
    explore({
      setup: () => db.query('UPDATE wallets SET credit = 50'),
      clients: [spend, spend],
      sharesMemory: false,
    });
  await spend();
  expect((await search()).summary).toMatch(/^all orders/);
  await db.query('UPDATE tidelock_fences SET token = token * 2');
  expect((await search()).summary).toMatch(/^all orders/);
});

it('begins a report with the charge that a fenced sale has left behind, and not with the unsold seat', async () => {
  const { redis, locks } = createApplication();
  const payments = { charge: async (_seat: string) => {} };
  const fence = redisFence(redis);
  const checkOut = (seat: string) => () =>
    locks.using('customer', async (lock) => {
      await fence.enter(lock);
      await payments.charge(seat);
      await fence.eval(lock, "return redis.call('HDEL', KEYS[1], ARGV[1])", ['holds'], [seat]);
    });
  const search = explore({
    setup: () => redis.hset('holds', 'A1', 'ann', 'A2', 'ann'),
    steps: { payments },
    clients: [checkOut('A1'), checkOut('A2')],
    faults: ['lost lock'],
  });
  await expect(search).rejects.toThrow(
    /^Race condition: caller a threw as if it had done nothing, but payments.charge\("A1"\) runs once/,
  );
});

it.each([{}, { finally: async (redis: Redis) => !(await redis.exists('broken')) }])(
  "doesn't let a successor share a millisecond with the holder that has lost its lock, with %o",
  async (check) => {
    const { redis, locks } = createApplication();
    const rebuild = (newSuffix: () => unknown) => () =>
      locks.using('index', { ttlMs: 60_000 }, async () => {
        const scratch = `scratch:${newSuffix()}`;
        await redis.sadd(scratch, 'ada');
        await redis.rename(scratch, 'index').catch(() => redis.set('broken', 1));
      });
    const search = (call: () => unknown) =>
      explore({ ...check, clients: [call, call], faults: ['lost lock'], stopAfterSweep: true });
    expect(await search(rebuild(() => Date.now()))).toMatchObject({ isConclusive: true });
    await expect(search(rebuild(() => new Date().getFullYear()))).rejects.toMatchObject({
      name: 'RaceFound',
    });
  },
);

it("doesn't blame the application if its Redlock needs fewer steps in the first schedule", async () => {
  const redis = new Redis({ lazyConnect: true });
  onTestFinished(() => redis.disconnect());
  const locks = new Redlock([redis]);
  const update = () =>
    locks.tryUsing('job', async () => void (await redis.set('n', Number(await redis.get('n')) + 1)));
  const { isComplete, summary } = await explore({ clients: [update, update] });
  expect(isComplete, summary).toBe(true);
});
