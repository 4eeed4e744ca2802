/** The cron recipe, as the manual prints it, under lost locks, crashes and lost replies. */
import type { Redis } from 'ioredis';
import { expect, it } from 'vitest';
import { type ExploreOptions, explore } from '../../../../src/race.ts';
import { Redlock } from '../../../../src/redlock.ts';
import { compileSample } from '../../../docs/recipes/pod.ts';
import { readProjectFile } from '../../../support/project-files.ts';

const PAGE = readProjectFile('docs/recipes/cron-job.md');
const FAULTS = ['lost lock', 'crash', 'lost reply'] as const;

const readCode = (start: string, end: string) => PAGE.slice(PAGE.indexOf(start), PAGE.indexOf(end));
const AT_MOST_ONCE = `${readCode('const sendReport', 'console.log(await')}const call = hourlyReport;`;
const WITH_RETRIES = `${readCode('const sendInvoices', "cron.schedule('0 2")}const call = () => bill('due');`;

/** Explores two pods, whose job is one command that can be resent after a lost reply. */
function explorePods(code: string, options: Pick<ExploreOptions, 'faults' | 'finally'>) {
  const load = new Function('locks', 'work', compileSample(code));
  const pod = (name: string) => async (redis: Redis) => {
    let attempts = 0;
    const work = () => redis.sadd('done', `${name} ${++attempts}`);
    await load(new Redlock([redis]), work)().catch(() => {});
  };
  return explore({
    ...options,
    clients: [pod('a'), pod('b')],
    sharesMemory: false,
    schedules: 20_000,
    seconds: 100,
  });
}

const ranAtMostOnce = async (redis: Redis) => (await redis.scard('done')) <= 1;
const isFinished = async (redis: Redis) => (await redis.exists('done')) === 1;

it('a job without retries runs at most once', async () => {
  expect((await explorePods(AT_MOST_ONCE, { faults: FAULTS, finally: ranAtMostOnce })).summary).toBe(
    'all orders',
  );
});

it('a job without retries can be left unfinished', async () => {
  await expect(explorePods(AT_MOST_ONCE, { faults: ['crash'], finally: isFinished })).rejects.toThrow(
    /crashes/,
  );
});

it('a job with retries is finished', async () => {
  const { summary } = await explorePods(WITH_RETRIES, { faults: FAULTS, finally: isFinished });
  expect(summary).toBe('all orders');
});

it("the default check doesn't blame the keys in which runOnce records a run", async () => {
  const run = async (redis: Redis) => {
    const job = () => redis.set('done', 1);
    await new Redlock([redis]).runOnce('report', { periodMs: 60_000, retries: 1 }, job).catch(() => {});
  };
  const { summary } = await explore({ clients: [run, run], faults: ['lost lock'], sharesMemory: false });
  expect(summary).toBe('all orders');
});

it("a crashed caller that is still asking for its lock doesn't act in the next schedule", async () => {
  const caller = async (redis: Redis) => {
    const locks = new Redlock([redis]);
    const work = () =>
      locks
        .inspect('other')
        .then(() => redis.incr('runs'))
        .then(() => redis.set('done', 1));
    for (let tries = 0; tries < 9; tries++)
      if (await locks.using('report', { waitMs: 3_600_000 }, work).catch(() => false)) return;
  };
  const options = {
    clients: [caller, caller],
    faults: ['crash'],
    finally: isFinished,
    sharesMemory: false,
  } as const;
  const { summary } = await explore({ ...options, seconds: 100 });
  expect(summary).toBe('all orders');
});
