/** The locks of other libraries, and hand-written ones, can be lost too. Other keys aren't taken for locks. */
import { createRequire } from 'node:module';
import type { Redis } from 'ioredis';
import { Mutex, Semaphore } from 'redis-semaphore';
import { describe, expect, it } from 'vitest';
import { type ExploreOptions, explore } from '../../../../src/race.ts';
import { Redlock } from '../../../../src/redlock.ts';
import { noVerdictOf } from '../../../support/race/warning.ts';
import { connect, count, sleep } from './clients.ts';

type Work = () => Promise<unknown>;
type Locker = (redis: Redis, work: Work, key: string) => Promise<unknown>;

const require = createRequire(import.meta.url);
const [Redlock5, Redlock4] = [require('redlock').default, require('redlock4')];
const LOST_LOCK = { faults: ['lost lock'], sharesMemory: false } as const;

const holding = async (lock: Mutex | Semaphore, work: Work) => {
  await lock.acquire();
  await work().finally(() => lock.release());
};
const spinLock: Locker = async (redis, work, key) => {
  while (!(await redis.set(key, 'held', 'PX', 5_000, 'NX'))) await sleep(50);
  await work().finally(() => redis.del(key));
};

const LOCKERS: Readonly<Record<string, Locker>> = {
  'SET NX in a loop': spinLock,
  'SETNX that gives up': async (redis, work, key) => {
    if (!(await redis.setnx(key, 'held'))) throw new Error('busy');
    await redis.pexpire(key, 5_000);
    await work().finally(() => redis.del(key));
  },
  'SET NX that returns null': async (redis, work, key) =>
    (await redis.set(key, 'held', 'NX')) && work().finally(() => redis.del(key)),
  'redlock 5': (redis, work, key) => new Redlock5([redis]).using([key], 5_000, work),
  'redlock 4': async (redis, work, key) => {
    const lock = await new Redlock4([redis]).lock(key, 5_000);
    await work().finally(() => lock.unlock());
  },
  "redis-semaphore's Mutex": (redis, work, key) => holding(new Mutex(redis, key), work),
  "redis-semaphore's Semaphore": (redis, work, key) => holding(new Semaphore(redis, key, 1), work),
};

async function expectReplayableRace(options: ExploreOptions): Promise<void> {
  const report =
    /^Race condition: .*lost its lock on \S*wallet.*Without the lock, caller . wrote at [^\n]*total/s;
  const { message, schedule } = await explore({ ...options, ...LOST_LOCK }).catch((error) => error);
  expect(message).toMatch(report);
  await expect(explore({ ...options, schedule })).rejects.toThrow(report);
}

it.each(Object.entries(LOCKERS))('%s loses an update, unless that is atomic', async (_, locker) => {
  const redis = connect();
  const add = async (amount: number) => redis.set('total', Number(await redis.get('total')) + amount);
  await expectReplayableRace({
    clients: [1, 10].map((amount) => () => locker(redis, () => add(amount), 'wallet')),
  });
  const increment = () => locker(redis, async () => void (await redis.incr('total')), 'wallet');
  const { summary } = await explore({ clients: [increment, increment], ...LOST_LOCK });
  expect(summary).toMatch(/^all orders, including the loss of \S*wallet$/);
});

it("doesn't report a hang if Bluebird runs the callbacks of two callers together", async () => {
  const redis = connect();
  const increment = () => LOCKERS['redlock 4']!(redis, () => redis.incr('total'), 'wallet');
  expect(await explore({ clients: [increment, increment] })).toMatchObject({ isComplete: true });
  expect(require('bluebird')._getContext().async).toBeNull();
});

it.each([
  { hasNewNames: true, checksFirst: false },
  { hasNewNames: false, checksFirst: true },
  { hasNewNames: true, checksFirst: true },
])(
  'recognises a lock with a name for each schedule ($hasNewNames), or that a second call skips ($checksFirst)',
  async ({ hasNewNames, checksFirst }) => {
    const redis = connect();
    let key = 'wallet';
    const call = async () => {
      if (checksFirst && (await redis.get('total'))) return;
      await spinLock(redis, async () => (await redis.get('total')) ?? redis.incr('total'), key);
    };
    await expectReplayableRace({ setup: () => (key += hasNewNames ? 'x' : ''), clients: [call, call] });
  },
);

it('has no verdict if a failed release hides a lost update, because both calls make the same change', async () => {
  const redis = connect();
  const call = () => LOCKERS['redlock 4']!(redis, () => count(redis), 'wallet');
  expect(await noVerdictOf({ clients: [call, call], ...LOST_LOCK })).toContain(
    'let the callers write different values',
  );
});

it('passes a write that checks the key in Lua', async () => {
  const script =
    "if redis.call('GET', 'wallet') ~= ARGV[1] then return redis.error_reply('lost') end redis.call('SET', 'total', ARGV[2]) redis.call('DEL', 'wallet')";
  const clients = ['a', 'b'].map((id) => async (redis: Redis) => {
    while (!(await redis.set('wallet', id, 'NX'))) await sleep(50);
    await redis.eval(script, 0, id, Number(await redis.get('total')) + 1);
  });
  expect(await explore({ clients, ...LOST_LOCK })).toMatchObject({ isComplete: true });
});

it.each<readonly [string, (redis: Redis, id: string) => Promise<unknown>]>([
  ['an idempotency key', async (redis) => (await redis.set('once', 1, 'EX', 60, 'NX')) && count(redis)],
  ['a key that only one caller claims', (redis, id) => spinLock(redis, () => redis.incr('total'), id)],
  [
    'a key that is set without a test',
    (redis) =>
      redis
        .set('busy', 1)
        .then(() => redis.del('busy'))
        .then(() => {}),
  ],
])("doesn't take %s for a lock, and says so first", async (_, call) => {
  const clients = ['a', 'b'].map((id) => (redis: Redis) => call(redis, id));
  expect(await noVerdictOf({ clients, ...LOST_LOCK })).toContain("Can't judge: no caller lost a lock");
});

it('has no verdict if the callers lock each other out', async () => {
  const redis = connect();
  const lock = LOCKERS['SET NX that returns null']!;
  const transfer = (from: string, to: string) => () =>
    lock(redis, () => lock(redis, () => redis.incr('total'), to), from);
  expect(await noVerdictOf({ clients: [transfer('a', 'b'), transfer('b', 'a')], ...LOST_LOCK })).toContain(
    'the callers locked each other out',
  );
});

it("doesn't take away a key in `ignore`, as its report suggests", async () => {
  const redis = connect();
  const call = () => spinLock(redis, () => spinLock(redis, () => count(redis), 'inner'), 'wallet');
  const options = { clients: [call, call], ...LOST_LOCK };
  await expect(explore(options)).rejects.toThrow('list it in `ignore`');
  expect((await explore({ ...options, ignore: ['inner'] })).summary).toMatch(
    /loss of wallet.*; ignored the key inner$/,
  );
});

it('recognises a lock although `setup` takes a tidelock lock', async () => {
  const call = (redis: Redis) => spinLock(redis, () => count(redis), 'wallet');
  await expectReplayableRace({
    setup: (redis) => new Redlock([redis]).using('seed', () => {}),
    clients: [call, call],
  });
});

it('leaves a key alone beside a tidelock lock', async () => {
  const redis = connect();
  const locks = new Redlock([redis]);
  const call = () => locks.using('it', () => spinLock(redis, () => count(redis), 'wallet'));
  expect((await explore({ clients: [call, call], ...LOST_LOCK })).summary).toBe(
    'all orders; ignored a loss of wallet',
  );
});

describe('a claim that is never deleted', () => {
  type Call = (redis: Redis) => Promise<unknown>;
  const claim: Call = (redis) => redis.set('wallet', 'running', 'EX', 60, 'NX');
  const runOnce =
    (take: Call, finish?: Call): Call =>
    async (redis) => {
      if (!(await take(redis))) return;
      await redis.incr('total');
      await finish?.(redis);
    };
  const markDone: Call = (redis) => redis.set('wallet', 'done', 'EX', 600);
  const twice = (call: Call) => ({ clients: [call, call], sharesMemory: false });

  it.each<readonly [string, Call]>([
    ['a marker that expires', runOnce(claim, markDone)],
    ['a marker that stays', runOnce(claim, (redis) => redis.set('wallet', 'done'))],
    [
      'a marker, after SETNX and EXPIRE',
      runOnce(async (redis) => (await redis.setnx('wallet', 1)) && redis.expire('wallet', 60), markDone),
    ],
    [
      'a marker that the next call reads first',
      runOnce(async (redis) => (await redis.get('wallet')) !== 'done' && claim(redis), markDone),
    ],
  ])('is a lock if its owner overwrites it with %s', (_, call) => expectReplayableRace(twice(call)));

  it('passes if the work can be repeated', async () => {
    const call: Call = async (redis) =>
      void ((await claim(redis)) && (await redis.set('paid', 1)) && (await markDone(redis)));
    expect((await explore({ ...twice(call), ...LOST_LOCK })).summary).toBe(
      'all orders, including the loss of wallet',
    );
  });

  it.each<readonly [string, Call]>([
    ['a counter', (redis) => redis.set('wallet', 0, 'EX', 60, 'NX').then(() => redis.incr('wallet'))],
    ['a session that each caller renews', (redis) => claim(redis).then(() => markDone(redis))],
    [
      'a name without a TTL',
      runOnce(
        (redis) => redis.setnx('wallet', 'reserved'),
        (redis) => redis.set('wallet', 'taken'),
      ),
    ],
    ['a key whose owner only extends it', runOnce(claim, (redis) => redis.expire('wallet', 600))],
  ])("isn't a lock if it is %s", async (_, call) => {
    expect(await noVerdictOf({ ...twice(call), ...LOST_LOCK })).toContain(
      "Can't judge: no caller lost a lock",
    );
  });

  it('is named if no lock was lost', async () => {
    expect(await noVerdictOf({ ...twice(runOnce(claim)), ...LOST_LOCK })).toMatch(
      /This key looked like a lock: wallet\. .*`expiry`.*`finally`/,
    );
  });

  it.each([undefined, markDone])(
    'makes `expiry` inconclusive without `finally`, which finds the repeated work',
    async (finish) => {
      const options = { ...twice(runOnce(claim, finish)), faults: ['expiry'] } as const;
      expect(await noVerdictOf(options)).toContain('the work may run twice if wallet expires early');
      await expect(
        explore({ ...options, finally: async (redis) => (await redis.get('total')) === '1' }),
      ).rejects.toThrow(/^The `finally` check returned false/);
    },
  );

  it('passes with `expiry` if it is in `cacheKeys`', async () => {
    const fill: Call = async (redis) => void (await claim(redis));
    expect(await explore({ ...twice(fill), faults: ['expiry'], cacheKeys: ['wallet'] })).toMatchObject({
      isComplete: true,
    });
  });
});
