/** A call with `skipGracePeriod` belongs to its Redlock in every other respect. */
import { expect, it } from 'vitest';
import { type LockOptions, Redlock, type RedlockOptions, transactionFence } from '../../../../src/redlock.ts';
import { createCachingEngine } from '../../../support/compile-cache.ts';
import { createTrueClock } from '../../../support/redlock/quorum.ts';
import { SEED } from '../../../support/seed.ts';
import { expectWarning } from '../../../support/warnings.ts';
import { openSqlite } from '../fence/transaction/sqlite.ts';

const SKIP = { skipGracePeriod: true };

async function createService(options: RedlockOptions = {}, serverCount = 1) {
  const clock = createTrueClock(Number(SEED));
  const engines = Array.from({ length: serverCount }, () => createCachingEngine({ clock, replica: true }));
  const locks = new Redlock(engines, { clock, ...options });
  const firstToken = await clock.advanceUntil(locks.using('first', ({ token }) => token));
  const failOver = () => Promise.all(engines.map((engine) => engine.failover()));
  const time = async (call: Promise<unknown>) => {
    const startMs = clock.nowMs();
    await clock.advanceUntil(call);
    return clock.nowMs() - startMs;
  };
  return { clock, engines, locks, firstToken, failOver, time };
}

it.each<readonly [string, LockOptions, number]>([
  ['a mutex', {}, 1],
  ['a semaphore', { permits: 2 }, 1],
  ['a read lock', { shared: true }, 1],
  ['a mutex on three servers', {}, 3],
])("%s doesn't wait after a failover, while other names do", async (_, kind, serverCount) => {
  const { locks, firstToken, failOver, time } = await createService({}, serverCount);
  await failOver();
  const other = locks.using('other', () => {});
  const skipping = locks.using('a', { ...kind, ...SKIP }, ({ token }) => token);
  expect(await time(skipping)).toBeLessThan(1_000);
  expect(await skipping).toBeGreaterThan(firstToken);
  expect(await time(other)).toBeGreaterThan(24_000);
  expect(locks.counters).toMatchObject({ grants: 3, releases: 3, held: 0, waiting: 0 });
});

it('works in every form of a call, and with quarantineNewServers', async () => {
  expectWarning('TIDELOCK_NEW_SERVER');
  const { clock, engines, locks } = await createService({ quarantineNewServers: true });
  await engines[0]!.restart({ memory: 'lost' });
  const calls = [
    locks.acquire('a', SKIP),
    locks.tryAcquire('b', 5_000, SKIP),
    locks.tryUsing('c', SKIP, () => 1),
  ];
  await clock.advanceAsync(1_000);
  expect(await Promise.all(calls)).toMatchObject([{ isHeld: true }, { isHeld: true }, { ran: true }]);
});

it.each([
  [{}, SKIP],
  [SKIP, {}],
])('a lock with %o excludes a call with %o, and lets a nested one re-enter', async (outer, inner) => {
  const { clock, locks } = await createService();
  const nested = locks.using('a', { ...outer, reentrant: true }, async ({ token }) => [
    await locks.tryAcquire('a', inner),
    await locks.using('a', { ...inner, reentrant: true }, (lock) => lock.token === token),
  ]);
  expect(await clock.advanceUntil(nested)).toEqual([undefined, true]);
});

it('close() stops its work, rejects its waiting calls and refuses new ones', async () => {
  const { clock, engines, locks } = await createService();
  const running = locks.using(
    'a',
    SKIP,
    ({ signal }) => new Promise((end) => signal.addEventListener('abort', end)),
  );
  const outcomes = Promise.allSettled([running, locks.acquire('a', SKIP)]);
  await clock.advanceAsync(100);
  await clock.advanceUntil(locks.close());
  expect((await outcomes)[1]).toMatchObject({ reason: { message: expect.stringContaining('closed') } });
  expect(engines[0]!.call('EXISTS', 'lock:{a}')).toBe(0);
  await expect(locks.acquire('b', SKIP)).rejects.toThrow('closed');
});

it('a drain admits the first such call from a running callback, and waits for it', async () => {
  const { clock, locks, time } = await createService();
  const running = locks.using('outer', async () => {
    await clock.sleep(1_000);
    return locks.using('inner', SKIP, () => clock.sleep(1_000).then(() => 'done'));
  });
  await clock.advanceAsync(100);
  const closed = locks.close({ drainMs: 5_000 });
  await expect(locks.acquire('outside', SKIP)).rejects.toMatchObject({ isClosing: true });
  expect(await time(closed)).toBeGreaterThanOrEqual(1_900);
  expect(await running).toBe('done');
});

it('runOnce, elect and new Redlock refuse it, and so does a call with another value than a boolean', async () => {
  const { engines, locks } = await createService();
  await expect(locks.runOnce('job', { periodMs: 1_000, ...SKIP }, () => {})).rejects.toThrow(
    'could run twice',
  );
  expect(() => locks.elect('leader', () => {}, SKIP as never)).toThrow('two leaders');
  expect(() => new Redlock(engines, SKIP as never)).toThrow('only acquire, using');
  await expect(locks.acquire('a', { skipGracePeriod: 'yes' as never })).rejects.toThrow(
    'skipGracePeriod must be',
  );
});

it.each([
  [{}, {}, 2_000],
  [{}, { ttlMs: 5_000 }, 5_000],
  [{ maxTtlMs: 1_000 }, {}, 1_000],
])(
  'behind a SQL fence, with %o and %o, it has a TTL of %i ms and starts over',
  async (defaults, own, ttlMs) => {
    const { clock, engines, locks } = await createService(defaults);
    const fence = transactionFence(openSqlite().glue);
    const ttlsMs: unknown[] = [];
    const call = fence.using(locks, 'a', { ...own, ...SKIP }, async (entry, { token }) => {
      if (ttlsMs.push(engines[0]!.call('PTTL', 'lock:{a}')) <= 3) {
        await locks.forceRelease('a', { token });
        await locks.using('a', (rival) => fence.enter(rival));
      }
      return entry.transaction(() => 'committed');
    });
    expect(await clock.advanceUntil(call)).toBe('committed');
    expect(ttlsMs).toEqual(Array(4).fill(expect.closeTo(ttlMs, -2)));
  },
);

it('its lock can be transferred during the grace period', async () => {
  const { clock, locks, failOver, time } = await createService();
  await failOver();
  const ticket = await clock.advanceUntil(locks.acquire('a', SKIP).then((lock) => lock.transfer()));
  expect(await time(locks.adopt(ticket, SKIP, () => {}))).toBeLessThan(1_000);
});
