/** A search gives the same verdict and schedule however much real time passes between its steps. */
import { expect, it, vi } from 'vitest';
import { RealWorld } from '../../../../src/base/world.ts';
import { type ExploreOptions, explore } from '../../../../src/race.ts';
import { type Lock, Redlock } from '../../../../src/redlock.ts';
import { Execution } from '../../../../src/test-tools/race/schedule/execution.ts';
import { sampleCases } from '../../../support/effort.ts';
import { connect, count, sleep } from '../lost-lock/clients.ts';
import {
  AMOUNTS,
  createAccount,
  RIGHT_SECTIONS,
  type Section,
  WRONG_SECTIONS,
} from '../lost-lock/sections.ts';
import { PUBLISHED_RACES } from '../published-race.ts';

/** Runs a search in which the real clock jumps before each move. */
async function judge(createOptions: () => ExploreOptions, jumpMs: number) {
  let aheadMs = 0;
  const { nowMs, monotonicMs } = RealWorld.prototype;
  const { makeMove } = Execution.prototype;
  using _wall = vi.spyOn(RealWorld.prototype, 'nowMs').mockImplementation(() => nowMs() + aheadMs);
  using _steady = vi
    .spyOn(RealWorld.prototype, 'monotonicMs')
    .mockImplementation(() => monotonicMs() + aheadMs);
  using _moves = vi.spyOn(Execution.prototype, 'makeMove').mockImplementation(function (
    this: Execution,
    move,
  ) {
    aheadMs += jumpMs;
    return makeMove.call(this, move);
  });
  return await explore({ sharesMemory: false, ...createOptions() }).then(
    ({ summary, tried }) => ({ verdict: summary, tried }),
    ({ name, schedule, tried }) => ({ verdict: name, schedule, tried }),
  );
}

const losingLock = (section: Section) => (): ExploreOptions => {
  const redis = connect();
  const locks = new Redlock([redis]);
  const clients = AMOUNTS.map((amount) => () => section(createAccount(redis, locks, amount)));
  return { clients, faults: ['lost lock'], stopAfterSweep: true, refused: (result) => result === 'busy' };
};

const passesSignalOn: Section = ({ using, locks, read, write }) =>
  using(async ({ signal }) => {
    const old = await read();
    await locks.using('provider', { permits: 2, signal }, async () => {});
    await write(old);
  });

it.each([
  ['passes its signal to a nested call', passesSignalOn, /^RaceFound/] as const,
  ...sampleCases(Object.entries(WRONG_SECTIONS), 2).map((each) => [...each, /^RaceFound/] as const),
  ...sampleCases(Object.entries(RIGHT_SECTIONS), 1).map((each) => [...each, /^survived/] as const),
])('judges a section that %s alike if a real minute passes between steps', async (_, section, verdict) => {
  const usual = await judge(losingLock(section), 0);
  expect(usual.verdict).toMatch(verdict);
  expect(await judge(losingLock(section), 60_000)).toEqual(usual);
});

it.each(sampleCases(Object.entries(PUBLISHED_RACES), 2))(
  'judges the known race "%s" and its fix alike if a real minute passes between steps',
  async (_, { racy, corrected, holds, needsInvariant: __, ...others }) => {
    for (const [clients, verdict] of [
      [racy, /^RaceFound/],
      [corrected, /^all orders/],
    ] as const) {
      const createOptions = () => ({ ...others, clients, finally: holds });
      const usual = await judge(createOptions, 0);
      expect(usual.verdict).toMatch(verdict);
      expect(await judge(createOptions, 60_000)).toEqual(usual);
    }
  },
);

it('shows an `always` assertion the virtual time that a lock has left', async () => {
  const createOptions = (): ExploreOptions => {
    const redis = connect();
    const locks = new Redlock([redis]);
    let held: Lock | undefined;
    const add = () =>
      locks.using('total', async (lock) => {
        held = lock;
        await count(redis);
        held = undefined;
      });
    return { clients: [add, add], always: () => held?.remainingMs !== 0, schedules: 20 };
  };
  using _quiet = vi.spyOn(console, 'warn').mockImplementation(() => {});
  const usual = await judge(createOptions, 0);
  expect(usual.verdict).not.toBe('RaceFound');
  expect(await judge(createOptions, 60_000)).toEqual(usual);
});

it('advances process.uptime() with the virtual clock', async () => {
  const measure = async () => {
    const start = process.uptime();
    await sleep(60_000);
    return Math.round(process.uptime() - start);
  };
  await explore({
    clients: [(redis) => redis.incr('n').then(measure)],
    finally: (_, results) => expect(results).toEqual([60]),
  });
});
