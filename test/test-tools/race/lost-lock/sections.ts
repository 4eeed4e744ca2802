/**
 * Critical sections that add an amount to `balance`, and record it in `ledger`. Each is correct as long as its lock is held.
 * `isDamaged` decides from the data alone whether one has survived a loss.
 */
import type { Redis } from 'ioredis';
import { type Lock, LockLost, type Redlock, redisFence, StaleToken } from '../../../../src/redlock.ts';
import { sleep } from './clients.ts';

export const AMOUNTS = [1, 10];
const STORE = "redis.call('SET', KEYS[1], ARGV[1]) redis.call('RPUSH', KEYS[2], ARGV[2])";
const STORE_IF_UNCHANGED = `if tonumber(redis.call('GET', KEYS[1]) or 0) ~= ARGV[1] - ARGV[2] then return 0 end ${STORE} return 1`;
const KEYS = ['balance', 'ledger'];

/** @param results `'done'` for each call that has reported success, and `'busy'` for one that claims to have done nothing */
export async function isDamaged(redis: Redis, results: readonly unknown[]): Promise<boolean> {
  const ledger = (await redis.lrange('ledger', 0, -1)).map(Number);
  return (
    Number(await redis.get('balance')) !== ledger.reduce((sum, amount) => sum + amount, 0) ||
    new Set(ledger).size < ledger.length ||
    AMOUNTS.some((amount, at) => results[at] === (ledger.includes(amount) ? 'busy' : 'done'))
  );
}

export function createAccount(redis: Redis, locks: Redlock, amount: number) {
  const fence = redisFence(redis);
  const read = async () => Number(await redis.get('balance'));
  const writeFenced = (lock: Lock, old: number) => fence.eval(lock, STORE, KEYS, [old + amount, amount]);
  return {
    redis,
    locks,
    fence,
    amount,
    read,
    writeFenced,
    write: (old: number, script = STORE) => redis.eval(script, 2, ...KEYS, old + amount, amount),
    using: (work: (lock: Lock) => Promise<unknown>) => locks.using('account', work).then(() => 'done'),
    depositFenced: async (lock: Lock) => {
      await fence.enter(lock);
      await writeFenced(lock, await read());
    },
  };
}

export type Section = (account: ReturnType<typeof createAccount>) => Promise<unknown>;

const retryOn = (kind: abstract new (...args: never[]) => Error, work: () => Promise<unknown>) =>
  work().catch((error) => (error instanceof kind ? work() : Promise.reject(error)));
const checkBeforeWrite =
  (check: (lock: Lock) => unknown): Section =>
  ({ using, read, write }) =>
    using(async (lock) => {
      const old = await read();
      await check(lock);
      await write(old);
    });

export const WRONG_SECTIONS: Readonly<Record<string, Section>> = {
  'has no fence': checkBeforeWrite(() => {}),
  'checks the signal before it writes': checkBeforeWrite((lock) => lock.signal.throwIfAborted()),
  'calls ensureValid before it writes': checkBeforeWrite((lock) => lock.ensureValid()),
  'extends the lock before it writes': checkBeforeWrite((lock) => lock.extend()),
  'sleeps before it writes': checkBeforeWrite(() => sleep(50)),
  'enters after the read': ({ using, read, fence, writeFenced }) =>
    using(async (lock) => {
      const old = await read();
      await fence.enter(lock);
      await writeFenced(lock, old);
    }),
  'enters while it reads': ({ using, read, fence, writeFenced }) =>
    using(async (lock) => writeFenced(lock, (await Promise.all([read(), fence.enter(lock)]))[0])),
  'enters, but writes past the fence': ({ using, read, fence, write }) =>
    using(async (lock) => {
      await fence.enter(lock);
      await write(await read());
    }),
  'splits its work into two fenced writes': ({ using, fence, amount }) =>
    using(async (lock) => {
      await fence.enter(lock);
      await fence.eval(lock, "redis.call('INCRBY', KEYS[1], ARGV[1])", ['balance'], [amount]);
      await fence.eval(lock, "redis.call('RPUSH', KEYS[1], ARGV[1])", ['ledger'], [amount]);
    }),
  'stops halfway when the signal aborts': ({ using, redis, amount }) =>
    using(async ({ signal }) => {
      await redis.incrby('balance', amount);
      signal.throwIfAborted();
      await redis.rpush('ledger', amount);
    }),
  'swallows StaleToken': ({ using, depositFenced }) => using((lock) => depositFenced(lock).catch(() => {})),
  'starts over after LockLost': ({ using, depositFenced }) => retryOn(LockLost, () => using(depositFenced)),
  'takes any error to mean that nothing was written': ({ using, depositFenced }) =>
    using(depositFenced).catch(() => 'busy'),
  'reuses its read when it starts over': ({ using, fence, read, writeFenced }) => {
    let old: number | undefined;
    return retryOn(StaleToken, () =>
      using(async (lock) => {
        await fence.enter(lock);
        old ??= await read();
        await writeFenced(lock, old);
      }),
    );
  },
  'relies on wasHeld': async ({ locks, read, write }) => {
    const lock = await locks.acquire('account');
    await write(await read());
    if (!(await lock.release()).wasHeld) throw new Error('lost');
    return 'done';
  },
};

export const RIGHT_SECTIONS: Readonly<Record<string, Section>> = {
  'is fenced': ({ using, depositFenced }) => using(depositFenced),
  'is fenced, under acquire': async ({ locks, depositFenced }) => {
    const lock = await locks.acquire('account');
    await depositFenced(lock).finally(() => lock.release());
    return 'done';
  },
  'is fenced, under tryUsing': async ({ locks, depositFenced }) =>
    (await locks.tryUsing('account', depositFenced)).ran ? 'done' : 'busy',
  'is fenced, sleeps and checks the signal': ({ using, fence, read, writeFenced }) =>
    using(async (lock) => {
      await fence.enter(lock);
      const old = await read();
      await sleep(50);
      lock.signal.throwIfAborted();
      await writeFenced(lock, old);
    }),
  'starts over after StaleToken': ({ using, depositFenced }) =>
    retryOn(StaleToken, () => using(depositFenced)),
  'is idempotent, and starts over after any error': ({ using, fence, redis, amount, writeFenced }) =>
    retryOn(Error, () =>
      using(async (lock) => {
        await fence.enter(lock);
        const ledger = (await redis.lrange('ledger', 0, -1)).map(Number);
        if (!ledger.includes(amount)) await writeFenced(lock, ledger[0] ?? 0);
      }),
    ),
  'writes in one transaction': ({ using, redis, amount }) =>
    using(() => redis.multi().incrby('balance', amount).rpush('ledger', amount).exec()),
  'compares and sets': ({ using, read, write }) =>
    using(async () => {
      while ((await write(await read(), STORE_IF_UNCHANGED)) === 0);
    }),
};
