/** Every way to hold a lock can lose it, and waiting for one behaves as it does outside the explorer. */

import type { Redis } from 'ioredis';
import { describe, expect, it } from 'vitest';
import { Engine } from '../../../../src/index.ts';
import DropIn from '../../../../src/node-redlock.ts';
import { type ExploreOptions, explore } from '../../../../src/race.ts';
import { type Lock, type LockOptions, MemoryFence, Redlock } from '../../../../src/redlock.ts';
import { IS_SOAK } from '../../../support/effort.ts';
import { messageOf } from '../../../support/race/reserve.ts';
import { noVerdictOf } from '../../../support/race/warning.ts';
import { connect, count, sleep } from './clients.ts';

type Work = () => Promise<unknown>;
type Locker = (redis: Redis) => (work: Work) => Promise<unknown>;

const LOST_LOCK = { faults: ['lost lock'], sharesMemory: false } as const;
const reportOf = (options: ExploreOptions) => messageOf(explore(options));
const native =
  (lock: (locks: Redlock, work: Work) => Promise<unknown>): Locker =>
  (redis) => {
    const locks = new Redlock([redis]);
    return (work) => lock(locks, work);
  };
const using = (options: LockOptions) => native((locks, work) => locks.using('it', options, work));
const thenRelease = (work: Work) => (lock: { release(): unknown }) => work().finally(() => lock.release());

const LOCKERS: Readonly<Record<string, Locker>> = {
  using: using({}),
  acquire: native((locks, work) => locks.acquire('it').then(thenRelease(work))),
  tryUsing: native((locks, work) => locks.tryUsing('it', work)),
  'a fair lock': using({ fair: true }),
  'a permit': using({ permits: 1 }),
  'a lock on two resources': native((locks, work) => locks.using(['it', 'other'], work)),
  'nested locks': native((locks, work) => locks.using('it', () => locks.using('other', work))),
  'a re-entered lock': native((locks, work) =>
    locks.using('it', { reentrant: true }, () => locks.using('it', { reentrant: true }, work)),
  ),
  'an adopted lock': native(async (locks, work) =>
    locks.adopt(await (await locks.acquire('it')).transfer()).then(thenRelease(work)),
  ),
  "the drop-in's using": (redis) => (work) => new DropIn([redis]).using(['it'], 5_000, work),
  "the drop-in's acquire": (redis) => (work) =>
    new DropIn([redis]).acquire(['it'], 5_000).then(thenRelease(work)),
};

const DEPLOYMENTS: Readonly<Record<string, (locker: Locker, work: typeof count) => ExploreOptions>> = {
  'one long-lived ioredis client': (locker, work) => {
    const redis = connect();
    const lock = locker(redis);
    return { clients: Array(2).fill(() => lock(() => work(redis))) };
  },
  'a node-redis client for each call': (locker, work) => ({
    client: 'redis',
    clients: Array(2).fill((redis: Redis) => locker(redis)(() => work(redis))),
  }),
};

describe.each(Object.entries(DEPLOYMENTS))('with %s', (title, deploy) => {
  const lockers = Object.entries(LOCKERS).filter(
    ([name]) => IS_SOAK || title.includes('ioredis') || name.endsWith('using'),
  );

  it.each(lockers)('%s loses an update, unless that is atomic', async (_, locker) => {
    const message = await reportOf({ ...deploy(locker, count), ...LOST_LOCK });
    expect(message).toMatch(/^Race condition: total is 1.*lost its lock on it/s);
    expect(message).not.toMatch(/unchecked|→ again|lock check|SUBSCRIBE/);
    const atomic = deploy(locker, async (redis) => void (await redis.incr('total')));
    expect((await explore({ ...atomic, ...LOST_LOCK })).summary).toBe('all orders');
  });
});

it('finds that runOnce only repeats a job with retries', async () => {
  const test = (retries: number) => {
    const redis = connect();
    const locks = new Redlock([redis]);
    const run = () => locks.runOnce('report', { periodMs: 60_000, retries }, () => redis.incr('reports'));
    return explore({
      clients: [run, run],
      ...LOST_LOCK,
      finally: async () => Number(await redis.get('reports')) <= 1,
    });
  };
  await expect(test(1)).rejects.toThrow('lost its lock on report');
  expect((await test(0)).summary).toBe('all orders');
});

it("doesn't multiply its schedules by a lock's servers or timers", async () => {
  const countSchedules = async (serverCount: number, sleepMs: number) => {
    const servers = Array.from({ length: serverCount }, (_, at) => connect({ port: 7001 + at }));
    const locks = new Redlock(servers);
    const add = () => locks.using('it', () => sleep(sleepMs).then(() => servers[0]?.incr('total')));
    const { tried, summary } = await explore({ clients: [add, add], ...LOST_LOCK });
    expect(summary).toBe('all orders');
    return tried;
  };
  const usual = await countSchedules(1, 5);
  expect(await countSchedules(3, 3_000)).toBeLessThan(3 * usual);
});

it('loses a lock too late in a sleep for its client to notice', async () => {
  const locks = new Redlock([connect()]);
  let total = 0;
  const add = () =>
    locks.using('it', async () => {
      const old = total;
      await sleep(5_000);
      total = old + 1;
      return total;
    });
  const report = await reportOf({ setup: () => (total = 0), clients: [add, add], faults: ['lost lock'] });
  expect(report).toMatch(/^Race condition: .*lost its lock on it/s);
});

it('replays a code from tidelock 0.11, in which each request of a lock is a step', async () => {
  const add = (redis: Redis) => using({})(redis)(() => count(redis));
  const report = await reportOf({
    clients: [add, add],
    faults: ['expiry'],
    schedule: 'aaa-lock:{it} bbbbbaaa',
  });
  expect(report).toMatch(/^Race condition: total is 1/);
});

it.each<readonly [string, (locks: Redlock, work: Work) => Promise<unknown>]>([
  ['using', (locks, work) => locks.using('it', work)],
  ['runOnce', (locks, work) => locks.runOnce('it', { periodMs: 60_000, when: 'now' }, work)],
])('reports the steps of %s by name, not as scripts', async (_, lock) => {
  const add = (redis: Redis) => lock(new Redlock([redis]), () => count(redis));
  const { message } = await explore({ clients: [add, add], ...LOST_LOCK }).catch((error) => error);
  expect(message).toContain('lost its lock on it');
  expect(message).not.toContain('EVAL');
});

it('lets a writer in while a reader that has lost its lock is still reading', async () => {
  const read = async (redis: Redis) => {
    const first = await redis.get('total');
    return first === (await redis.get('total'));
  };
  const clients = [
    (redis: Redis) => using({ shared: true })(redis)(() => read(redis)),
    (redis: Redis) => using({})(redis)(() => redis.incr('total')),
  ];
  expect(await reportOf({ clients, ...LOST_LOCK, finally: (_, [isSame]) => isSame !== false })).toContain(
    'Caller a lost its lock on it',
  );
});

it("passes a MemoryFence that `setup` doesn't reset", async () => {
  const fence = new MemoryFence();
  let total = 0;
  const add = (redis: Redis) =>
    new Redlock([redis]).using('it', async (lock: Lock) => {
      fence.enter(lock);
      const old = total;
      await redis.get('price');
      return fence.run(lock, () => (total = old + 1));
    });
  const { summary } = await explore({ setup: () => (total = 0), clients: [add, add], faults: ['lost lock'] });
  expect(summary).toMatch(/^all orders/);
});

it.each<readonly [string, Locker, number, string]>([
  ['no lock', () => (work) => work(), 2, 'no caller lost a lock'],
  [
    'a lock on an instance of its own',
    () => (work) => {
      const engine = new Engine();
      return new Redlock([
        (script, keys, args) => engine.call('EVAL', script.source, keys.length, ...keys, ...args),
      ]).using('it', work);
    },
    1,
    "isn't stored on the explorer's server",
  ],
  ['one caller', using({}), 1, 'nobody took over a lock'],
  ['only readers', using({ shared: true }), 2, 'nobody took over a lock'],
  ['a permit for each caller', using({ permits: 2 }), 2, 'nobody took over a lock'],
])('has no verdict with %s', async (_, locker, callerCount, reason) => {
  const clients = Array(callerCount).fill((redis: Redis) => locker(redis)(() => redis.incr('total')));
  expect(await noVerdictOf({ clients, ...LOST_LOCK })).toContain(reason);
});

const OWN_ENGINE = /^Nothing was checked: your Redlock uses an `Engine`/;
const LOST_UPDATE = /^Race condition: total is 1/;

it.each([
  ['its only server', () => [new Engine()], OWN_ENGINE],
  [
    'the first server of a quorum',
    () => [new Engine(), connect({ port: 1 }), connect({ port: 2 })],
    LOST_UPDATE,
  ],
  [
    'the last server of a quorum',
    () => [connect({ port: 1 }), connect({ port: 2 }), new Engine()],
    LOST_UPDATE,
  ],
])(
  'fails instead of missing the bug if a Redlock has an Engine as %s',
  async (_, createServers, expected) => {
    const reportOn = (work: (redis: Redis) => Promise<unknown>, budget?: { schedules: number }) => {
      const locks = new Redlock(createServers());
      const add = (redis: Redis) => locks.using('it', () => work(redis));
      return reportOf({ clients: [add, add], ...LOST_LOCK, ...budget });
    };
    expect(await reportOn(count)).toMatch(expected);
    // Correct code has no race to end the search, which would use up the default budget first.
    expect(await reportOn((redis) => redis.incr('total'), { schedules: 20 })).toMatch(OWN_ENGINE);
  },
);

it.each<readonly [string, LockOptions, () => LockOptions, string]>([
  ['gets the lock when it is released', { ttlMs: 200, renew: true }, () => ({}), 'granted after 500'],
  ['gets the lock when it expires', { ttlMs: 200 }, () => ({}), 'granted after 201'],
  ['gives up after waitMs', {}, () => ({ waitMs: 70 }), 'LockUnavailable after 70'],
  ['stops when its signal aborts', {}, () => ({ signal: AbortSignal.timeout(70) }), 'TimeoutError after 70'],
])('a waiting call %s', async (_, holding, createOptions, expected) => {
  const locks = new Redlock([connect()]);
  const hold = () => locks.acquire('it', holding).then(thenRelease(() => sleep(500)));
  const wait = async () => {
    const startMs = Date.now();
    const result = await locks.using('it', createOptions(), () => 'granted').catch(({ name }) => name);
    return `${result} after ${Date.now() - startMs}`;
  };
  await explore({
    clients: [hold, wait],
    schedule: ':ab0',
    finally: (_, results) => expect(results[1]).toBe(expected),
  });
});

it("doesn't make a caller wait for a lock in another database", async () => {
  const redis = connect();
  const clients = [redis, connect({ db: 1 })].map(using({})).map((lock) => () => lock(() => count(redis)));
  const message = await reportOf({ clients, ...LOST_LOCK });
  expect(message).toMatch(/^Race condition: total is 1/);
});

it('says who lost which lock where, and which write did the damage', async () => {
  const add = (redis: Redis) => using({})(redis)(() => count(redis).then(() => redis.set('done', 1)));
  const message = await reportOf({ clients: [add, add], schedule: 'aaa/bbbbb' });
  expect(message.replace(/[^\s(]+clients\.ts:\d+/g, 'clients.ts')).toContain(
    'Caller a lost its lock on it before step 9 (clients.ts), and caller b acquired it.\n' +
      'Without the lock, caller a wrote at step 9 (clients.ts): SET total 1\n',
  );
  expect(message).toMatch(
    /loses its lock on it without noticing.*release it → released.*release it → already lost/s,
  );
});

it('rejects a replay code in which a caller loses a lock that it has not acquired', async () => {
  expect(await reportOf({ clients: [count, count], schedule: 'aa/' })).toContain(
    'caller a holds no lock after step 1',
  );
});

it.each([{ faults: [] }, { faults: ['expiry'] }, { faults: ['lost lock'] }] as const)(
  'is deterministic for two long-lived Redlocks that lock two names, with the faults $faults',
  async ({ faults }) => {
    const clients = [connect(), connect()].map((redis) => {
      const locks = new Redlock([redis]);
      return () => locks.using(['it', 'other'], () => redis.incr('total'));
    });
    expect((await explore({ clients, faults, sharesMemory: false })).summary).toBe('all orders');
  },
);
