/** The sweep alone agrees with brute force, and a pass says what it has checked. */
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { type ExploreOptions, explore, RaceFound } from '../../../../src/race.ts';
import { Redlock, redisFence } from '../../../../src/redlock.ts';
import { Budget } from '../../../../src/test-tools/race/run/budget.ts';
import { quickOrFull } from '../../../support/effort.ts';
import { readProjectFile } from '../../../support/project-files.ts';
import { sampleOf } from '../../../support/property.ts';
import { noVerdictOf, warningOf } from '../../../support/race/warning.ts';
import { connect } from './clients.ts';
import { hasBug, PROGRAM, type Program } from './section-model.ts';
import { AMOUNTS, createAccount, WRONG_SECTIONS } from './sections.ts';

const STORE = "for at, key in ipairs(KEYS) do redis.call('SET', key, ARGV[at]) end";

afterEach(() => vi.restoreAllMocks());

function prepare(...programs: readonly Program[]): ExploreOptions {
  const redis = connect();
  const [locks, fence] = [new Redlock([redis]), redisFence(redis)];
  const clients = AMOUNTS.map(
    (amount, caller) => () =>
      locks.using('wallet:7', async (lock) => {
        let [x, y, readCount] = [0, 0, 0];
        const instructions: Record<string, () => unknown> = {
          x: async () => (x = Number(await redis.get('x'))),
          y: async () => (y = Number(await redis.get('y'))),
          X: () => redis.set('x', x + amount),
          Y: () => redis.set('y', y + amount),
          e: () => fence.enter(lock),
          F: () => fence.eval(lock, STORE, ['x', 'y'], [x + amount, y + amount]),
          G: () => fence.eval(lock, STORE, ['x'], [x + amount]),
          i: () => redis.incrby('z', amount),
          n: () => redis.get(`unrelated:${readCount++}`),
          r: () => redis.get('settings'),
          c: () => lock.signal.throwIfAborted(),
        };
        for (const each of programs[caller] ?? programs[0]!) await instructions[each]!();
      }),
  );
  return { clients, faults: ['lost lock'] };
}

describe('if nothing but the sweep fits the budget', () => {
  beforeEach(() => void vi.spyOn(Budget.prototype, 'mayFit').mockReturnValue(false));

  it.each([...new Set(sampleOf(PROGRAM, { numRuns: quickOrFull(12, 400) }))])(
    'it agrees with brute force on %s',
    async (program) => {
      const search = explore(prepare(program));
      if (hasBug(program)) await expect(search).rejects.toThrow(RaceFound);
      else expect((await search).summary).toMatch(/^survived/);
    },
  );

  it.each(Object.entries(WRONG_SECTIONS))('it fails a section that %s', async (_, section) => {
    const redis = connect();
    const locks = new Redlock([redis]);
    const clients = AMOUNTS.map((amount) => () => section(createAccount(redis, locks, amount)));
    await expect(
      explore({ clients, faults: ['lost lock'], refused: (result) => result === 'busy' }),
    ).rejects.toThrow(RaceFound);
  });

  it.each(['xX', 'xeG'])('it fails %s after 25 identical reads', async (program) => {
    await expect(explore(prepare(`${'r'.repeat(25)}${program}`))).rejects.toThrow(/^Race condition: x is/);
  });

  it('it finds two locks that are taken in opposite orders', async () => {
    const redis = connect();
    const locks = new Redlock([redis], { waitMs: 100 });
    const transfer = (from: string, to: string) => () =>
      locks.using(from, () => locks.using(to, () => redis.incr('total'))).catch((error) => error.name);
    const search = explore({
      clients: [transfer('a', 'b'), transfer('b', 'a')],
      faults: ['lost lock'],
      finally: (_, results) => !results.includes('LockUnavailable'),
    });
    await expect(search).rejects.toThrow(RaceFound);
  });

  it('it finds a race before the lock that needs two preemptions', async () => {
    const redis = connect();
    const locks = new Redlock([redis]);
    const call = (own: string, other: string) => async () => {
      await redis.set(own, 1);
      const seen = await redis.get(other);
      await redis.del(own);
      return locks.using('it', () => redis.incr('total').then(() => seen));
    };
    const search = explore({
      clients: [call('a', 'b'), call('b', 'a')],
      faults: ['lost lock'],
      finally: (_, results) => !results.every(Boolean),
    });
    await expect(search).rejects.toThrow(RaceFound);
  });

  it.each(quickOrFull([4], [4, 20]))(
    'it finds such a race with %i steps on each side, before a timeout',
    async (padding) => {
      vi.spyOn(Budget.prototype, 'isExhausted').mockImplementation(function (this: Budget, share = 1) {
        return share <= 1 && this.scheduleCount >= 800;
      });
      const redis = connect();
      const locks = new Redlock([redis]);
      const report = async (count: number) => {
        for (let step = 0; step < count; step++) await redis.set('status', 'working');
      };
      const call = async () => {
        await report(padding);
        await redis.incr('busy');
        const isAlone = (await redis.get('busy')) === '1';
        await redis.decr('busy');
        if (isAlone) await redis.set('sent', 1);
        await report(padding);
        await locks.using('it', () => report(8));
      };
      await expect(explore({ clients: [() => call(), () => call()], faults: ['lost lock'] })).rejects.toThrow(
        /^Race condition: sent/,
      );
    },
  );

  it('a pass says if the search without a loss was cut short', async () => {
    const redis = connect();
    const locks = new Redlock([redis]);
    const call = async () => {
      for (let step = 0; step < 12; step++) await redis.incr('total');
      await locks.using('it', () => redis.incr('total'));
    };
    // The budget ends just after the sweep.
    vi.spyOn(Budget.prototype, 'mayFit').mockImplementation(() => {
      vi.spyOn(Budget.prototype, 'isExhausted').mockReturnValue(true);
      return false;
    });
    const { summary } = await explore({ clients: [() => call(), () => call()], faults: ['lost lock'] });
    expect(summary).toMatch(/^survived the loss .*; the budget ran out/);
  });

  it('the search still goes on for callers that take different steps', async () => {
    expect(await explore({ ...prepare('i', 'ni'), sharesMemory: false })).toMatchObject({ isComplete: true });
  });
});

it('passes a long section without a warning, in a linear number of schedules', async () => {
  const warn = vi.spyOn(console, 'warn');
  const { tried, ...result } = await explore(prepare('i'.repeat(15)));
  expect(result).toMatchObject({
    isComplete: false,
    isConclusive: true,
    summary: 'survived the loss of wallet:7 at each of 15 steps',
  });
  expect(tried).toBeLessThan(60 + 9 * 15);
  expect(warn).not.toHaveBeenCalled();
});

describe('stopAfterSweep', () => {
  const stopping = (...programs: readonly Program[]) => ({ ...prepare(...programs), stopAfterSweep: true });

  it('passes a fenced section conclusively in about 100 schedules, and still finds a late fence', async () => {
    const { tried, ...result } = await explore(stopping('exnnncF'));
    expect(result).toMatchObject({ isComplete: false, isConclusive: true });
    expect(result.summary).toMatch(/^survived the loss of wallet:7 at each of \d+ steps$/);
    expect(tried).toBeLessThan(120);
    await expect(explore(stopping('xeG'))).rejects.toThrow(RaceFound);
  });

  it('has no effect if the callers differ, or if another option asks for more', async () => {
    for (const options of [stopping('i', 'ni'), { ...stopping('i'), schedules: 5_000 }])
      expect(await explore({ ...options, sharesMemory: false })).toMatchObject({ isComplete: true });
  });

  it("isn't advertised in the summary of a long search, which a test may assert", async () => {
    vi.spyOn(Budget.prototype, 'isExhausted').mockImplementation(function (this: Budget) {
      return this.scheduleCount > 620;
    });
    expect((await explore(prepare('exnnncF'))).summary).toMatch(/^survived .* steps$/);
  });

  it('must be a boolean', async () => {
    await expect(explore({ ...prepare('i'), stopAfterSweep: 1 as never })).rejects.toThrow('stopAfterSweep');
  });
});

it("warns if a budget that you have set runs out, without naming tidelock's keys or asking for fewer callers", async () => {
  expect(await warningOf({ ...prepare('eiiii'), schedules: 80 })).toMatch(
    /which cover the loss of wallet:7 at each of 5 steps.* Raise `schedules` or `seconds`, or reduce the callers' steps on shared data \(z\)\.$/,
  );
});

it.each(
  quickOrFull(['ii'], ['i', 'ii', 'iiiii', 'exG', 'exnnncF', 'eGGGGG', 'ncncncncncncncnc', 'exnnnnnnnnnG']),
)("doesn't overestimate the complete search of %s", async (program) => {
  const mayFit = vi.spyOn(Budget.prototype, 'mayFit');
  const { tried, isComplete } = await explore(prepare(program));
  expect(isComplete).toBe(true);
  expect(mayFit.mock.lastCall?.[0]).toBeLessThan(tried);
});

it('has no verdict if a holder repeats a read so often that it seems to wait', async () => {
  expect(await noVerdictOf({ ...prepare(`${'r'.repeat(101)}i`), schedules: 10 })).toContain(
    'repeats one read more than 100 times',
  );
});

it('has no verdict if the callers only change their lock, unless the test has its own assertions', async () => {
  expect(await noVerdictOf(prepare('x'))).toContain('changed nothing in Redis but their lock');
  const bothReturn = (_: unknown, results: readonly unknown[]) => results.length === 2;
  expect(await explore({ ...prepare('x'), finally: bothReturn })).toMatchObject({ isComplete: true });
});

it('passes if the lock protects a variable that shows in the results', async () => {
  const warn = vi.spyOn(console, 'warn');
  const redis = connect();
  const locks = new Redlock([redis]);
  let total = 0;
  const add = () => locks.using('it', () => redis.get('price').then(() => ++total));
  await explore({ setup: () => (total = 0), clients: [add, add], faults: ['lost lock'] });
  expect(warn).not.toHaveBeenCalled();
});

it('warns if the sweep is cut short', async () => {
  expect(await warningOf({ ...prepare('i'.repeat(15)), schedules: 30 })).toMatch(
    /after \d+ of the \d+ schedules that take the lock away/,
  );
});

it('throws if the budget runs out before any takeover', async () => {
  await expect(explore({ ...prepare('xX'), schedules: 3 })).rejects.toThrow(
    /^Nothing was checked: .* before any caller took over a lost lock/,
  );
});

it("doesn't take the sweep out of the budget for all orders", async () => {
  const options = { ...prepare('exG'), sharesMemory: false };
  const { tried } = await explore(options);
  // The systematic search gets 70% of a budget.
  expect(await explore({ ...options, schedules: Math.floor((tried - 15) / 0.7) })).toMatchObject({
    isComplete: true,
  });
});

it.each([`${'n'.repeat(50)}xX`, `xX${'i'.repeat(50)}`])(
  'finds a lost update at either end of a long section within 20 schedules',
  async (program) => {
    await expect(explore({ ...prepare(program), schedules: 20 })).rejects.toThrow(/^Race condition: x is/);
  },
);

it("throws if the budget runs out before the lock was lost at each of one caller's writes", async () => {
  await expect(explore({ ...prepare('i'.repeat(40)), schedules: 30 })).rejects.toThrow(
    /^Nothing was checked: .* before only \d+ of a caller's 40 writes\. Raise `schedules`/,
  );
});

it("goes on with the writes after half of the test's timeout, and then warns", async () => {
  vi.spyOn(Budget.prototype, 'isExhausted').mockImplementation(function (this: Budget, share = 1) {
    return share <= 1 && this.scheduleCount >= 12;
  });
  expect(await warningOf(prepare('i'.repeat(15)))).toMatch(
    /after 15 of the \d+ schedules that take the lock away/,
  );
});

it('stops after the sweep of a long fenced section, although its steps are independent', async () => {
  const { tried, summary } = await explore(prepare(`ex${'n'.repeat(24)}G`));
  expect(summary).toMatch(/^survived the loss/);
  expect(tried).toBeLessThan(60 + 9 * 27);
});

it('ends a report of damage with a link to the page on fences', async () => {
  const { message } = await explore(prepare('xX')).catch((error) => error);
  const [, page = ''] = /\nA fence .* node_modules\/tidelock\/(\S+)$/.exec(message) ?? [];
  expect(readProjectFile(page)).toContain('fence.enter');
});

it.each([0, 10])('finds a stale cache write after a section with %i more steps', async (stepCount) => {
  const redis = connect();
  const [locks, fence] = [new Redlock([redis]), redisFence(redis)];
  const clients = AMOUNTS.map((amount) => async () => {
    const balance = await locks.using('wallet', async (lock) => {
      await fence.enter(lock);
      const sum = Number(await redis.get('balance')) + amount;
      for (let step = 0; step < stepCount; step++) await redis.set('status', 'busy');
      await fence.eval(lock, STORE, ['balance'], [sum]);
      return sum;
    });
    await redis.set('cached', balance);
  });
  await expect(explore({ clients, faults: ['lost lock'] })).rejects.toThrow(/^Race condition: .*cached/);
});
