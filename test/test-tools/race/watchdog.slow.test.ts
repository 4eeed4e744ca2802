/** A search ends before its test's timeout, and leaves nothing behind for the next test. */
import { createHash } from 'node:crypto';
import type { Redis } from 'ioredis';
import { afterEach, beforeAll, describe, expect, it, type TestContext, vi } from 'vitest';
import { type ExploreOptions, explore, NoVerdict } from '../../../src/race.ts';
import { Budget, OutOfTime } from '../../../src/test-tools/race/run/budget.ts';
import { DefaultCheck } from '../../../src/test-tools/race/search/default-check.ts';
import { hasPostgres } from '../../support/race/postgres.ts';
import { messageOf } from '../../support/race/reserve.ts';
import { sleep, withLock } from './applications/application.ts';
import { connect, count, openPool } from './lost-lock/clients.ts';

const [realSetTimeout, RealDate] = [setTimeout, Date];
const increment = (redis: Redis) => redis.incr('total');

afterEach(() => vi.restoreAllMocks());

/** `explore` goes by this timeout, but Vitest has already set its timer. So a slow machine can't fail the test. */
function pretendTimeout({ task }: TestContext, timeout: number): void {
  Object.assign(task, { timeout });
}

function createGate() {
  let open = () => {};
  const passed = new Promise<void>((resolve) => (open = resolve));
  return { open, pass: () => passed };
}

/** Lets the time run out as soon as a condition holds at the start of a schedule. */
function runOutOfTimeWhen(isDue: (budget: Budget) => boolean): void {
  const { timeSchedule } = Budget.prototype;
  vi.spyOn(Budget.prototype, 'timeSchedule').mockImplementation(function (this: Budget, schedule) {
    return isDue(this) ? Promise.reject(new OutOfTime()) : timeSchedule.call(this, schedule);
  });
}

it.for(['setup', 'a caller', 'a mock', 'finally'])(
  'gives the clock back if %s outlasts the timeout in the first schedule',
  async (place, context) => {
    pretendTimeout(context, 600);
    const gate = createGate();
    const at = (name: string) => async () => (name === place ? gate.pass() : undefined);
    const mock = { call: at('a mock') };
    const caller = () => at('a caller')().then(() => mock.call());
    const options = {
      setup: at('setup'),
      steps: { mock },
      clients: [caller, caller],
      finally: at('finally'),
    };
    expect(await messageOf(explore(options))).toMatch(/^Nothing was checked: the test was about to time out/);
    expect([setTimeout, Date]).toEqual([realSetTimeout, RealDate]);
    gate.open();
  },
);

it.runIf(hasPostgres)(
  'lets an interrupted transaction finish, so that its row lock is released',
  async (context) => {
    const pool = await openPool();
    await pool.exec('CREATE TABLE wallet AS SELECT 0 AS balance');
    pretendTimeout(context, 1_000);
    const deposit = () =>
      pool.transaction((tx) => tx.query('UPDATE wallet SET balance = 1; SELECT pg_sleep(1.2)'));
    expect(await messageOf(explore({ clients: [deposit, deposit] }))).toMatch(/^Nothing was checked/);
    expect(await pool.query('UPDATE wallet SET balance = 2')).toMatchObject({ rowCount: 1 });
  },
);

it('counts the time that an earlier search of the test has used', async (context) => {
  await explore({ clients: [increment, increment] });
  await new Promise((resolve) => setTimeout(resolve, 400));
  pretendTimeout(context, 400);
  expect(await messageOf(explore({ clients: [increment, increment] }))).toContain('after 0 schedules');
});

it("doesn't apply the timeout to a search with a budget of its own, or to a replay", async (context) => {
  pretendTimeout(context, 1);
  const clients = [increment, increment];
  expect(await explore({ clients, schedules: 100 })).toMatchObject({ isComplete: true });
  expect(await explore({ clients, schedule: 'ab' })).toMatchObject({ isComplete: true });
});

it('never passes conclusively, or passes a race, wherever the time runs out', async () => {
  vi.spyOn(console, 'warn').mockImplementation(() => {});
  const verdicts = new Set<string>();
  for (const caller of [count, (redis: Redis) => redis.get('total').then(() => increment(redis))]) {
    let isCut = true;
    for (let limit = 0; isCut; limit++) {
      let hasFailed = false;
      isCut = false;
      runOutOfTimeWhen(({ scheduleCount }) => (isCut ||= scheduleCount >= limit));
      const isRight = async (redis: Redis) => (await redis.get('total')) === '2' || !(hasFailed = true);
      const verdict = await explore({ clients: [caller, caller], finally: isRight }).then(
        ({ isConclusive }) => (isConclusive ? 'passes' : 'warns'),
        (error: Error) => error.message.split(/[:,]/)[0]!,
      );
      vi.mocked(Budget.prototype.timeSchedule).mockRestore();
      if (isCut) expect(verdict).not.toBe('passes');
      if (hasFailed) expect(verdict).toMatch(/^(The `finally` check|A schedule failed)/);
      verdicts.add(verdict);
    }
  }
  expect([...verdicts]).toEqual(
    expect.arrayContaining(['Nothing was checked', 'A schedule failed', 'warns']),
  );
});

it.each<readonly [string, Partial<ExploreOptions>, (redis: Redis, shared: Redis) => Promise<unknown>]>([
  ['a lost update', {}, count],
  [
    'a lost update after a wait',
    { sharesMemory: false },
    (redis) =>
      withLock(redis, 'other', () => redis.incr('calls'))
        .then(() => sleep(100))
        .then(() => count(redis)),
  ],
  [
    'a lost update beside a Promise.all',
    { schedules: 40, sharesMemory: false },
    (redis, shared) => Promise.all([count(redis), shared.incr('calls')]).then(() => {}),
  ],
  [
    'a wrong result after a lost lock',
    { faults: ['lost lock'] },
    (redis) =>
      withLock(redis, 'total', async () => {
        const before = await redis.get('total');
        await increment(redis);
        return before;
      }),
  ],
])(
  "the default check doesn't pass %s if the time runs out while it is confirmed",
  async (_, options, caller) => {
    vi.spyOn(console, 'warn').mockImplementation(() => {});
    const { check } = DefaultCheck.prototype;
    const shared = connect();
    const call = (redis: Redis) => caller(redis, shared);
    const test = { ...options, clients: [call, call] };
    let [failedAt, endedAt, latest] = [0, 0, 0];
    runOutOfTimeWhen(({ scheduleCount }) => (latest = scheduleCount) < 0);
    vi.spyOn(DefaultCheck.prototype, 'check').mockImplementation(async function (this: DefaultCheck, run) {
      const startedAt = latest + 1;
      const checked = await check.call(this, run);
      if (checked.problem !== undefined && failedAt === 0) [failedAt, endedAt] = [startedAt, latest + 3];
      return checked;
    });
    expect(await messageOf(explore(test))).toMatch(/^Race condition/);
    for (let limit = failedAt; limit <= endedAt; limit++) {
      vi.mocked(Budget.prototype.timeSchedule).mockRestore();
      runOutOfTimeWhen(({ scheduleCount }) => scheduleCount >= limit);
      expect(await messageOf(explore(test))).toMatch(/^(Race condition|A schedule failed)/);
    }
  },
);

it.each<readonly [string, (redis: Redis, user: string) => Promise<unknown>, RegExp]>([
  ['names from the clock', (redis) => increment(redis).then(() => redis.incr(`hits:${Date.now()}`)), /^$/],
  [
    'a hash of the time',
    (redis, user) =>
      withLock(redis, 'total', async () => {
        await sleep(100);
        await redis.hset('hashes', user, createHash('sha1').update(`${Date.now()}`).digest('base64'));
      }),
    /^f+u+$/,
  ],
])('says so if the time runs out during the reruns for %s', async (_, caller, expected) => {
  vi.spyOn(console, 'warn').mockImplementation(() => {});
  const clients = ['ada', 'bob'].map((user) => (redis: Redis) => caller(redis, user));
  const test = { clients, sharesMemory: false };
  let limit = Number.POSITIVE_INFINITY;
  runOutOfTimeWhen(({ scheduleCount }) => scheduleCount >= limit);
  // Serial calls collide on names from the clock, so that search ends without a verdict.
  const { tried } = await explore(test).catch((error) =>
    error instanceof NoVerdict ? error : Promise.reject(error),
  );
  // An `f` stands for an unconfirmed failure, and a `u` for a difference that has left no verdict.
  let endings = '';
  for (limit = 1; limit < Math.min(tried, 40); limit++) {
    const text = await explore(test).then(
      ({ summary }) => summary,
      ({ message }: Error) => message,
    );
    if (text.startsWith('A schedule failed')) endings += 'f';
    if (text.startsWith("Can't judge: the last schedule may be a race condition")) endings += 'u';
  }
  expect(endings).toMatch(expected);
});

it('only lets a retry pass after an unconfirmed failure if its search is conclusive', async ({ task }) => {
  vi.spyOn(console, 'warn').mockImplementation(() => {});
  let hasFailed = false;
  const isRight = async (redis: Redis) => (await redis.get('total')) === '2' || !(hasFailed = true);
  const attempt = (retryCount: number, caller: (redis: Redis) => unknown, schedules: number) => {
    Object.assign(task.result!, { retryCount });
    return messageOf(explore({ clients: [caller, caller], finally: isRight, schedules }));
  };
  runOutOfTimeWhen(() => hasFailed);
  expect(await attempt(0, count, 100)).toMatch(/^A schedule failed/);
  hasFailed = false;
  const slow = (redis: Redis) => redis.incr('a').then(() => redis.incr('a').then(() => increment(redis)));
  expect(await attempt(1, slow, 8)).toMatch(/^A schedule failed/);
  expect(await attempt(2, increment, 100)).toBe('no race');
  Object.assign(task.result!, { retryCount: 0 });
});

it("a retry that skips a search doesn't give its expected race to the next one", async ({ task }) => {
  expect(await messageOf(explore({ clients: [count, count] }))).toMatch(/^Race condition/);
  Object.assign(task.result!, { retryCount: 1, errors: [new Error('unrelated')] });
  const message = await messageOf(explore({ clients: [increment, increment] }));
  Object.assign(task.result!, { retryCount: 0, errors: undefined });
  expect(message).toBe('no race');
});

describe('a search in beforeAll, whose timeout is unknown', () => {
  let isComplete = false;
  // biome-ignore lint/correctness/noEmptyPattern: Vitest requires this pattern.
  beforeAll(async ({}, suite) => {
    Object.assign(suite, { timeout: 1 });
    vi.spyOn(Budget.prototype, 'isExhausted').mockReturnValue(false);
    ({ isComplete } = await explore({ clients: [increment, increment] }));
  });

  it("isn't interrupted", () => expect(isComplete).toBe(true));
});

describe('a test that times out under a budget of its own', () => {
  // This has to time out, so that the next test can check what an abandoned search leaves behind.
  it.fails('fails', { timeout: 500 }, async () => {
    const redis = connect();
    const draw = async () => {
      for (let each = 0; each < 20; each++) await redis.incr('drawn');
    };
    await explore({ clients: [draw, draw], seconds: 600 });
  });

  it('leaves the clock to the next test', () => {
    expect([setTimeout, Date]).toEqual([realSetTimeout, RealDate]);
  });
});
