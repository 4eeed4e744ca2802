/** The default check fails exactly those critical sections whose data a lost lock damages. */
import { expect, it } from 'vitest';
import { type ExploreOptions, explore, RaceFound } from '../../../../src/race.ts';
import { Redlock } from '../../../../src/redlock.ts';
import { IS_SOAK } from '../../../support/effort.ts';
import { connect } from './clients.ts';
import {
  AMOUNTS,
  createAccount,
  isDamaged,
  RIGHT_SECTIONS,
  type Section,
  WRONG_SECTIONS,
} from './sections.ts';

function prepare(section: Section) {
  const redis = connect();
  const locks = new Redlock([redis]);
  const clients = AMOUNTS.map((amount) => () => section(createAccount(redis, locks, amount)));
  const options: ExploreOptions = { clients, faults: ['lost lock'], refused: (result) => result === 'busy' };
  const oracle: ExploreOptions = {
    ...options,
    finally: async (own, results) => !(await isDamaged(own, results)),
  };
  return { options, oracle };
}

it.each(Object.entries(WRONG_SECTIONS))(
  'fails a section that %s, with a schedule that damages its data',
  async (_, section) => {
    const { options, oracle } = prepare(section);
    const found = await explore(options).catch((error) => error);
    expect(found).toBeInstanceOf(RaceFound);
    expect(found.message).toMatch(/Caller . lost its lock on account/);
    await expect(explore({ ...oracle, schedule: found.schedule })).rejects.toThrow(
      'The `finally` check returned false',
    );
  },
);

it.each(Object.entries(RIGHT_SECTIONS))('completes the search of a section that %s', async (_, section) => {
  const { options, oracle } = prepare(section);
  const searches = IS_SOAK ? [options, oracle] : [{ ...options, sharesMemory: false }];
  for (const search of searches) expect((await explore(search)).summary).toMatch(/^all orders/);
});

it('lets an expired lock get a second holder, although both callers use one Redlock', async () => {
  const { options } = prepare(WRONG_SECTIONS['has no fence']!);
  const found = await explore({ ...options, faults: ['expiry'] }).catch((error) => error);
  expect(found.message).toMatch(/^Race condition: balance.*lock:\{account\} expires/s);
  await expect(explore({ ...options, faults: [], schedule: found.schedule })).rejects.toThrow(
    /^Race condition: balance/,
  );
});

it.each([{ faults: [] }, { faults: ['expiry'] }, { faults: ['crash', 'lost lock'] }] as const)(
  "doesn't take a fence's mark for a race, with the faults $faults",
  async ({ faults }) => {
    const clients = AMOUNTS.map((amount) => {
      const redis = connect();
      const account = createAccount(redis, new Redlock([redis]), amount);
      return () => account.using(account.depositFenced);
    });
    expect((await explore({ clients, faults, sharesMemory: false })).summary).toBe(
      faults.length > 1
        ? 'all orders; ignored keys that a crash left behind and the values of fencing tokens'
        : 'all orders',
    );
  },
);
