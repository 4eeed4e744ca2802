/** The virtual clock starts at the present, and a replay code still works on another day. */
import type { Redis } from 'ioredis';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { explore, RaceFound } from '../../../../src/race.ts';
import { noVerdictOf } from '../../../support/race/warning.ts';
import { sleep } from '../applications/application.ts';

afterEach(() => {
  vi.useRealTimers();
  vi.restoreAllMocks();
  vi.unstubAllEnvs();
});

const SATURDAY = '2031-03-01T10:00:00.250Z';
const WEDNESDAY = '2031-06-04T17:41:33.900Z';
const travelTo = (time: string) => vi.useFakeTimers({ toFake: ['Date'], now: new Date(time) });
const countIf = (isDue: () => unknown) => {
  const count = async (redis: Redis) =>
    void (await ((await isDue()) ? redis.set('n', Number(await redis.get('n')) + 1) : redis.incr('n')));
  return { clients: [count, count] };
};
const find = (options: Parameters<typeof countIf>[0]): Promise<RaceFound> =>
  explore(countIf(options)).catch((error) => error);

it("starts every schedule at the next full second of the test's clock", async () => {
  travelTo(SATURDAY);
  const times: string[] = [];
  await explore(countIf(() => void times.push(new Date().toISOString())));
  // Three reruns start the second call a millisecond later, and one a second later, to look for colliding names.
  const [first, later] = ['2031-03-01T10:00:01.000Z', '2031-03-01T10:00:01.001Z'];
  expect(times.filter((time) => time !== first)).toEqual([later, '2031-03-01T10:00:02.000Z', later, later]);
  expect(times.at(-1)).toBe(first);
});

it.each<readonly [string, () => unknown, RegExp]>([
  ['no particular time', () => Date.now() > 0, /^abba$/],
  ['a particular weekday', () => new Date().getUTCDay() === 6, /^@\d{13}abba$/],
  [
    'a particular second of the minute',
    () => sleep(1_000 + (Date.now() % 60_000)).then(() => true),
    /^@\d{13}a0b0\+2000/,
  ],
])(
  'the replay code of a race that requires %s reproduces it, even on a different day',
  async (_, isDue, code) => {
    travelTo(SATURDAY);
    const { schedule } = await find(isDue);
    expect(schedule).toMatch(code);
    travelTo(WEDNESDAY);
    await expect(explore({ ...countIf(isDue), schedule })).rejects.toMatchObject({
      name: 'RaceFound',
      schedule,
    });
  },
);

describe('a per-time-window counter behind a lock that makes a caller sleep', () => {
  const counting = (windowMs: number, sleepMs: number) => {
    const count = async (redis: Redis) => {
      while (!(await redis.set('lock', 1, 'NX'))) await sleep(sleepMs);
      await redis.incr(`hits:${Math.floor(Date.now() / windowMs)}`);
      await redis.del('lock');
    };
    return { clients: [count, count], sharesMemory: false };
  };
  const asserting = (windowMs: number, sleepMs: number) => ({
    ...counting(windowMs, sleepMs),
    finally: async (redis: Redis) => (await redis.keys('hits:*')).length === 1,
  });
  const BOUNDARIES = [
    ['10:00:58.500', 60_000, 1_000],
    ['10:00:09', 10_000, 1_000],
    ['10:59:59', 3_600_000, 1_000],
    ['23:59:59', 86_400_000, 1_000],
    ['23:58:30', 86_400_000, 120_000],
    ['23:59:00', 86_400_000, 120_000],
  ] as const;

  const captureWarnings = () => {
    vi.stubEnv('CI', '').stubEnv('GITHUB_ACTIONS', '');
    return vi.spyOn(console, 'warn').mockImplementation(() => {}).mock.calls;
  };

  it.each([...BOUNDARIES, ['10:00:00', 1_000, 1_000], ['10:00:30', 1_000, 1_000]] as const)(
    'passes the default check without a warning (clock %s, window %i ms, sleep %i ms)',
    async (time, windowMs, sleepMs) => {
      travelTo(`2031-12-31T${time}Z`);
      const warnings = captureWarnings();
      expect(await explore(counting(windowMs, sleepMs))).toMatchObject({ isComplete: true });
      expect(warnings).toEqual([]);
    },
  );

  it.each([
    [30, 0],
    [59, 1],
  ])(
    'passes an assertion in a complete search that starts at second %i of a minute, and causes %i warnings',
    async (second, count) => {
      const warnings = captureWarnings();
      vi.useFakeTimers({ toFake: ['Date'], now: new Date().setUTCSeconds(second, 0) });
      expect(await explore(asserting(60_000, 1_000))).toMatchObject({ isComplete: true });
      expect(warnings).toHaveLength(count);
    },
  );

  it.each(BOUNDARIES)(
    'has no verdict on an assertion that fails at the window boundary, and gives a replay code and a time that passes (clock %s, window %i ms, sleep %i ms)',
    async (time, windowMs, sleepMs) => {
      travelTo(`2031-12-31T${time}Z`);
      const message = await noVerdictOf(asserting(windowMs, sleepMs));
      const [, schedule = ''] = /TIDELOCK_ORDER='(@.+?)'/.exec(message) ?? [];
      await expect(explore({ ...asserting(windowMs, sleepMs), schedule })).rejects.toBeInstanceOf(RaceFound);
      travelTo(/set your fake time to (\S+Z)/.exec(message)![1]!);
      expect(await explore(asserting(windowMs, sleepMs))).toMatchObject({ isComplete: true });
    },
  );

  it.each(['10:00:00', '10:00:30'])(
    'fails an assertion with the clock set to %s if the sleep always crosses into the next window',
    async (time) => {
      travelTo(`2031-12-31T${time}Z`);
      await expect(explore(asserting(1_000, 1_000))).rejects.toBeInstanceOf(RaceFound);
    },
  );
});

describe.each([10, 1_000])('a sliding-window limiter that sleeps %i ms between check and INCR', (sleepMs) => {
  const keyOf = (age: number) => `hits:${Math.floor(Date.now() / 60_000) - age}`;
  const hit = async (redis: Redis) => {
    const [previous, current] = await redis.mget(keyOf(1), keyOf(0));
    if (Number(previous) * (1 - (Date.now() % 60_000) / 60_000) + Number(current) >= 2) return 'limited';
    await sleep(sleepMs);
    await redis.incr(keyOf(0));
    return 'ok';
  };
  const limiter = { setup: (redis: Redis) => redis.set(keyOf(1), 2), clients: [hit, hit] };
  const isWithinLimit = async (redis: Redis) => Number(await redis.get(keyOf(0))) <= 1;

  it('is reported as a race, although a start time on a window boundary would hide it by refusing both callers', async () => {
    travelTo('2031-12-31T10:00:20Z');
    await expect(explore(limiter)).rejects.toBeInstanceOf(RaceFound);
    await expect(explore({ ...limiter, finally: isWithinLimit })).rejects.toBeInstanceOf(RaceFound);
  });
});

it("reports a race that only occurs within seconds of the test's current time", async () => {
  travelTo('2031-12-31T10:00:30Z');
  const sinceMs = Date.now();
  for (const earliestMs of [0, sinceMs]) {
    const isValid = () => sleep(50).then(() => Date.now() >= earliestMs && Date.now() < sinceMs + 10_000);
    expect(await find(isValid)).toBeInstanceOf(RaceFound);
  }
});

it("omits the start time from the replay code if the test's data is relative to the current time", async () => {
  const isDueSince = (sinceMs: number) => () => Date.now() >= sinceMs;
  travelTo(SATURDAY);
  const { schedule } = await find(isDueSince(Date.now()));
  travelTo(WEDNESDAY);
  await expect(explore({ ...countIf(isDueSince(Date.now())), schedule })).rejects.toBeInstanceOf(RaceFound);
});

it.each<readonly [string, () => unknown]>([
  ['a0b0+40000abba', () => sleep(60_000 - (Date.now() % 60_000)).then(() => true)],
  ['ab', () => new Date().getUTCFullYear() === 2023],
])(
  "replays %s, a replay code from tidelock 0.3, with that version's fixed start time",
  async (schedule, isDue) => {
    travelTo(SATURDAY);
    await expect(explore({ ...countIf(isDue), schedule })).rejects.toBeInstanceOf(RaceFound);
  },
);
