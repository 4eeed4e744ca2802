/** Races that only occur after sleeps and timers. */
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import type { Redis } from 'ioredis';
import { describe, expect, it } from 'vitest';
import { explore, RaceFound } from '../../../../src/race.ts';
import { messageOf } from '../../../support/race/reserve.ts';
import { noVerdictOf } from '../../../support/race/warning.ts';
import { sleep } from '../applications/application.ts';

const count = async (redis: Redis) => void (await redis.set('n', Number(await redis.get('n')) + 1));
const after =
  (...pauses: readonly number[]) =>
  async (redis: Redis) => {
    for (const ms of pauses) await sleep(ms);
    await count(redis);
  };
function createDeferred() {
  let resolve = (): void => {};
  return { promise: new Promise<void>((done) => (resolve = done)), resolve };
}
const withJitter = (redis: Redis) => after(Math.random() * 5_000)(redis);

it.each([
  ['1 ms and 2 ms', [after(1), after(2)]],
  ['a minute and an hour', [after(60_000), after(3_600_000)]],
  ['300 + 300 ms and 500 ms', [after(300, 300), after(500)]],
  ['random length', [withJitter, withJitter]],
])('finds a lost update after sleeps of %s, and replays it', async (_, clients) => {
  const found: RaceFound = await explore({ clients }).catch((error) => error);
  expect(found.message).toMatch(/^Race condition: n is 1/);
  await expect(explore({ clients, schedule: found.schedule })).rejects.toBeInstanceOf(RaceFound);
});

it("finds a race in which a command takes longer than another caller's short sleep", async () => {
  const fill = async (redis: Redis) => void (await redis.set('copy', String(await redis.get('price'))));
  const update = async (redis: Redis) => {
    await redis.set('price', 12);
    await sleep(5);
    await redis.del('copy');
  };
  const options = {
    setup: (redis: Redis) => redis.set('price', 10),
    clients: [fill, update],
    cacheKeys: ['copy'],
  };
  expect(await messageOf(explore(options))).toMatch(/^Race condition: copy is 10/);
});

describe('a slow command', () => {
  const withTimeout = <T>(work: Promise<T>, ms: number) =>
    Promise.race([work, sleep(ms).then(() => Promise.reject(new RangeError('timeout')))]);
  const withLock =
    (ttlMs: number, retryMs: number, work: (redis: Redis) => Promise<unknown>) => async (redis: Redis) => {
      while (!(await redis.set('lock', 1, 'PX', ttlMs, 'NX'))) await sleep(retryMs);
      await work(redis);
      await redis.del('lock');
    };
  const checkLease = async (redis: Redis) => {
    const endMs = Date.now() + 500;
    await count(redis);
    if (Date.now() >= endMs) throw new RangeError('the lease has expired');
  };
  const countSlowly = (redis: Redis) => count(redis).then(() => sleep(100));

  it.each([
    ['expires a lock', withLock(5, 10, count)],
    ['fires a timeout', withLock(5_000, 10, (redis) => withTimeout(count(redis), 3))],
    ['uses up part of a timeout', withLock(5_000, 450, (redis) => withTimeout(countSlowly(redis), 500))],
    ['lets a deadline pass', withLock(5_000, 1_000, checkLease)],
  ])('never %s', async (_, locked) => {
    expect(await explore({ clients: [locked, locked] })).toMatchObject({ isComplete: true });
  });

  it.each<[string, (failures: () => number) => object]>([
    ['the default check', () => ({})],
    ['`finally`', (failures) => ({ finally: () => failures() === 0 })],
    ['`always`', (failures) => ({ always: () => failures() === 0 })],
  ])('never keeps a key alive through a sleep as long as its TTL, with %s', async (_, check) => {
    let failures = 0;
    const waitForExpiry = async (redis: Redis) => {
      await redis.set('cooldown', 1, 'PX', 100);
      await sleep(101);
      const isLeft = await redis.exists('cooldown');
      failures += isLeft;
      await redis.incrby('n', 1 + isLeft);
    };
    const options = { setup: () => void (failures = 0), ...check(() => failures) };
    const clients = [waitForExpiry, (redis: Redis) => redis.incr('n').then(() => {})];
    expect(await explore({ ...options, clients })).toMatchObject({ isComplete: true });
  });

  it('causes a race even if a key that the callers use would expire meanwhile', async () => {
    const backOff = async (redis: Redis) => {
      if ((await redis.incr('active')) > 1) await sleep(1_000);
      await count(redis);
      await redis.multi().del('cache').decr('active').exec();
    };
    const setup = (redis: Redis) => redis.set('cache', 1, 'PX', 500);
    expect(await messageOf(explore({ setup, clients: [backOff, backOff] }))).toMatch(
      /^Race condition: n is 1/,
    );
  });
});

describe('a caller that polls', () => {
  const getReport =
    (pause: () => Promise<unknown>, workMs: number, isFixed: boolean) => async (redis: Redis) => {
      if (await redis.set('busy', 1, 'PX', 30_000, 'NX')) {
        if (workMs > 0) await sleep(workMs);
        await redis.set('report', 'ready');
        await redis.del('busy');
        return 'ready';
      }
      for (;;) {
        await pause();
        const report = await redis.get('report');
        if (report) return report;
        if (!(await redis.exists('busy'))) return isFixed ? redis.get('report') : 'gave up';
      }
    };

  it.each([
    [10, 0],
    [1_000, 0],
    [100, 250],
  ])('every %i ms may wake at any step of one that works for %i ms', async (pollMs, workMs) => {
    const [racy, fixed] = [false, true].map((isFixed) =>
      Array(2).fill(getReport(() => sleep(pollMs), workMs, isFixed)),
    );
    const found: RaceFound = await explore({ clients: racy ?? [] }).catch((error) => error);
    expect(found.message).toContain('"gave up"');
    await expect(explore({ clients: racy ?? [], schedule: found.schedule })).rejects.toBeInstanceOf(
      RaceFound,
    );
    expect(await explore({ clients: fixed ?? [], sharesMemory: false })).toMatchObject({ isComplete: true });
  });

  it.each<[string, (redis: Redis) => unknown]>([
    ['an unrelated key', (redis) => redis.set('seen', 1, 'EX', 1)],
    ['an unused timeout', () => AbortSignal.timeout(500)],
  ])('also wakes early if its sleep outlasts %s', async (_, begin) => {
    const [racy = [], fixed = []] = [false, true].map((isFixed) =>
      Array(2).fill(async (redis: Redis) => {
        await begin(redis);
        return getReport(() => sleep(1_000), 0, isFixed)(redis);
      }),
    );
    const found: RaceFound = await explore({ clients: racy }).catch((error) => error);
    expect([found.message, found.schedule]).toEqual([
      expect.stringContaining('"gave up"'),
      expect.stringContaining('+1000~'),
    ]);
    expect(await messageOf(explore({ clients: racy, schedule: found.schedule }))).toContain('"gave up"');
    expect(await explore({ clients: fixed })).toMatchObject({ isComplete: true });
  });

  it('wakes between the writes that it lists with KEYS', async () => {
    const write = async (redis: Redis) => {
      await sleep(250);
      for (const part of ['part:1', 'part:2']) await redis.set(part, 1);
    };
    const read = async (redis: Redis) => {
      for (; ; await sleep(100)) {
        const { length } = await redis.keys('part:*');
        if (length > 0) return length;
      }
    };
    const options = { clients: [write, read], sharesMemory: false };
    await expect(explore({ ...options, finally: (_, [, length]) => length === 2 })).rejects.toThrow(
      RaceFound,
    );
  });

  it('wakes from a sleep that it has unrefed', async () => {
    const racy = getReport(() => new Promise((resolve) => setTimeout(resolve, 100).unref()), 0, false);
    expect(await messageOf(explore({ clients: [racy, racy] }))).toContain('"gave up"');
  });

  it.each([
    ['gives up after three attempts', { attempts: 3, ttlMs: 5_000, workMs: 1 }],
    ['leaves its holder little time to spare', { attempts: 9, ttlMs: 200, workMs: 150 }],
  ])('passes with a lock that %s', async (_, { attempts, ttlMs, workMs }) => {
    const locked = async (redis: Redis) => {
      for (let left = attempts; !(await redis.set('lock', 1, 'PX', ttlMs, 'NX')); await sleep(100))
        if (--left === 0) throw new Error('busy');
      const total = Number(await redis.get('n'));
      await sleep(workMs);
      await redis.set('n', total + 1);
      await redis.del('lock');
    };
    expect(await explore({ clients: [locked, locked] })).toMatchObject({ isComplete: true });
  });
});

it("finds a race behind a sleep that outlasts the other caller's command timeout", async () => {
  const fill = async (redis: Redis) => {
    const timer = setTimeout(() => redis.set('timed out', 1), 100);
    await redis.set('copy', String(await redis.get('price')));
    clearTimeout(timer);
  };
  const update = async (redis: Redis) => {
    await redis.set('price', 12);
    await sleep(500);
    await redis.del('copy');
  };
  const setup = (redis: Redis) => redis.set('price', 10);
  expect(await messageOf(explore({ setup, clients: [fill, update], cacheKeys: ['copy'] }))).toMatch(
    /^Race condition: copy is 10/,
  );
});

it("doesn't take the timeout of a caller that waits for another one's promise for a sleep", async () => {
  let queue: Promise<unknown> = Promise.resolve();
  const inTurn = async (redis: Redis) => {
    const [previous, { promise, resolve }] = [queue, createDeferred()];
    queue = promise;
    await new Promise((done, reject) => {
      const timer = setTimeout(() => reject(new RangeError('timeout')), 5_000);
      void previous.then(() => done(clearTimeout(timer)));
    })
      .then(() => count(redis))
      .finally(resolve);
  };
  const setup = () => void (queue = Promise.resolve());
  expect(await explore({ setup, clients: [inTurn, inTurn] })).toMatchObject({ isComplete: true });
});

describe('an unreferenced timer', () => {
  const increment = (redis: Redis) => redis.incr('n');

  it('in the background leaves no verdict if it would send commands while the callers finish without it', async () => {
    const beating = (ms: number) => ({
      clients: [increment, increment],
      background: [(redis: Redis) => void setInterval(() => redis.incr('beats'), ms).unref()],
    });
    expect(await noVerdictOf(beating(1_000))).toContain(
      'background caller c sends commands from an `unref`ed timer',
    );
    expect(await noVerdictOf(beating(30_000))).toContain('background caller c still had a timer pending');
  });

  it('in the background fires if nothing else can run', async () => {
    const produce = (redis: Redis) => void setTimeout(() => redis.rpush('jobs', 1, 2), 1_000).unref();
    const consume = (redis: Redis) => redis.blpop('jobs', 0);
    expect(await explore({ clients: [consume, consume], background: [produce] })).toMatchObject({
      isComplete: true,
    });
  });

  it("of an AbortSignal doesn't fire because a child process is slow", async () => {
    let delayMs = 1_500;
    const convert = async (redis: Redis) => {
      const signal = AbortSignal.timeout(60_000);
      if (delayMs > 0)
        await promisify(execFile)(process.execPath, ['-e', `setTimeout(() => {}, ${delayMs})`]);
      delayMs = 0;
      signal.throwIfAborted();
      return increment(redis);
    };
    expect(await explore({ clients: [convert, increment] })).toMatchObject({ isComplete: true });
  });
});

describe('a timer that fires after its caller has returned', () => {
  const later = (work: (redis: Redis) => unknown) => (redis: Redis) =>
    void setTimeout(() => work(redis), 2_000);
  const increment = later((redis) => redis.incr('n'));

  it('is included in the search for races', async () => {
    expect(await messageOf(explore({ clients: [later(count), later(count)] }))).toMatch(
      /^Race condition: n is 1/,
    );
    expect(await explore({ clients: [increment, increment] })).toMatchObject({ isComplete: true });
  });

  it('is found beside an interval that sends nothing, whichever fires first', async () => {
    for (const tickMs of [30, 60_000]) {
      const ticking = (redis: Redis) => void [setInterval(() => {}, tickMs).unref(), later(count)(redis)];
      expect(await messageOf(explore({ clients: [ticking, ticking] }))).toMatch(/^Race condition: n is 1/);
    }
  });

  it('is awaited when a schedule is replayed', async () => {
    const { schedule } = await explore({ clients: [later(count), later(count)] }).catch((error) => error);
    expect(await messageOf(explore({ clients: [later(count), later(count)], schedule }))).toMatch(
      /^Race condition: n is 1, .* it is 2/,
    );
    const isCounted = async (redis: Redis) => (await redis.get('n')) === '2';
    expect(
      await explore({ clients: [increment, increment], finally: isCounted, schedule: 'a0b0' }),
    ).toMatchObject({ isComplete: true });
  });

  it("doesn't hide a race by later deleting the key that has the wrong value", async () => {
    const countThenForget = (redis: Redis) => count(redis).then(() => later((own) => own.del('n'))(redis));
    for (const options of [{}, { schedule: 'abba' }])
      await expect(explore({ clients: [countThenForget, countThenForget], ...options })).rejects.toThrow(
        /^Race condition: n is 1/,
      );
  });

  it('fires before the `finally` check runs', async () => {
    const isCounted = async (redis: Redis) => (await redis.get('n')) === '2';
    expect(await explore({ clients: [increment, increment], finally: isCounted })).toMatchObject({
      isComplete: true,
    });
  });

  it('is not reported as a race if it is a debounce that the callers share', async () => {
    let [timer, pending]: [NodeJS.Timeout?, number?] = [];
    const type = (redis: Redis) => {
      pending = (pending ?? 0) + 1;
      clearTimeout(timer);
      timer = setTimeout(() => {
        void redis.incrby('n', pending ?? 0);
        pending = 0;
      }, 300);
    };
    expect(await explore({ clients: [type, type] })).toMatchObject({ isComplete: true });
  });

  it('leaves no verdict if the outcome depends on whether the next caller starts before it fires', async () => {
    const readNowWriteLater = async (redis: Redis) => {
      const n = Number(await redis.get('n'));
      setTimeout(() => redis.set('n', n + 1), 300);
    };
    expect(await noVerdictOf({ clients: [readNowWriteLater, readNowWriteLater] })).toContain(
      'the outcome changes if a call begins before the timer',
    );
  });

  it('does not advance virtual time if it sends no commands', async () => {
    const withTimeout = (redis: Redis) => Promise.race([redis.set('n', 1, 'EX', 5), sleep(30_000)]);
    const exploration = explore({
      clients: [withTimeout, withTimeout],
      finally: async (redis) => (await redis.ttl('n')) === 5,
    });
    expect(await exploration).toMatchObject({ isComplete: true });
  });

  it('leaves no verdict if it keeps sending commands forever', async () => {
    const beat = async (redis: Redis) =>
      void [await redis.incr('n'), setInterval(() => redis.incr('beats'), 1_000)];
    expect(await noVerdictOf({ clients: [beat, beat] })).toContain(
      'leaves a timer that keeps sending commands',
    );
  });

  it('leaves no verdict if the `finally` check passes before the timer fires, but fails afterwards', async () => {
    const coolDown = async (redis: Redis) => {
      if (!(await redis.set('busy', 1, 'NX'))) return false;
      setTimeout(() => redis.del('busy'), 5_000);
      return true;
    };
    const message = await noVerdictOf({ clients: [coolDown, coolDown], finally: (_, [a, b]) => a !== b });
    expect(message).toContain('`finally` fails once that timer has fired');
  });
});
