/** `mayRepeat` excuses the repetition of the calls that it names, and nothing else. */
import type { Redis } from 'ioredis';
import { expect, it } from 'vitest';
import { type ExploreOptions, explore } from '../../../../src/race.ts';
import { Redlock } from '../../../../src/redlock.ts';
import { messageOf } from '../../../support/race/reserve.ts';
import { noVerdictOf } from '../../../support/race/warning.ts';

const tax = { getQuote: async (_amount: number) => 2 };
const payments = { charge: async (_key: string) => {} };

function createCheckout(work: (redis: Redis, name: string) => Promise<unknown>): ExploreOptions {
  const checkout = (name: string) => async (redis: Redis) => {
    if (await redis.exists('paid')) return;
    await work(redis, name);
    await redis.set('paid', 1);
  };
  const mayRepeat = ['tax.*', 'payments.charge'];
  return {
    steps: { tax, payments },
    clients: [checkout('a'), checkout('b')],
    sharesMemory: false,
    mayRepeat,
  };
}

it('passes a read that a lost lock repeats', async () => {
  const quote = (redis: Redis) =>
    new Redlock([redis]).using('order', async () => {
      if (!(await redis.exists('tax'))) await redis.set('tax', await tax.getQuote(10));
    });
  const options = {
    steps: { tax },
    clients: [quote, quote],
    faults: ['lost lock'],
    stopAfterSweep: true,
  } as const;
  expect(await noVerdictOf(options)).toContain("add `mayRepeat: ['tax.getQuote']`");
  const { isConclusive, summary } = await explore({ ...options, mayRepeat: ['tax.getQuote'] });
  expect([isConclusive, summary]).toEqual([
    true,
    expect.stringContaining('ignored the calls of tax.getQuote'),
  ]);
});

it.each<readonly [string, Parameters<typeof createCheckout>[0], RegExp]>([
  ['a charge with the same key', () => payments.charge('order'), /^no race/],
  ['a read with other arguments', (_, name) => tax.getQuote(name.charCodeAt(0)), /^no race/],
  ['a charge with another key', (_, name) => payments.charge(name), /^Race condition: payments.charge/],
  ['a write next to it', (redis) => tax.getQuote(1).then(() => redis.incr('n')), /^Race condition: n is 2/],
])('checks a race that repeats %s', async (_, work, expected) => {
  expect(await messageOf(explore(createCheckout(work)))).toMatch(expected);
});

it('still finds a listed call that is missing', async () => {
  const charge = async (redis: Redis) => {
    if ((await redis.incr('n')) === Number(await redis.get('n'))) await payments.charge('order');
  };
  const options = { ...createCheckout(async () => {}), clients: [charge, charge] };
  expect(await messageOf(explore(options))).toMatch(/^Race condition: payments.charge\S+ runs once/);
});

it('must be an array of strings', async () => {
  const options = { ...createCheckout(async () => {}), mayRepeat: 'tax.getQuote' as never };
  await expect(explore(options)).rejects.toThrow('mayRepeat must be an array');
});
