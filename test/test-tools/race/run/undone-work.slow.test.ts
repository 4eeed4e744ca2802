/** A search whose callers don't get their work done has no verdict, even if they hide their errors. */
import type { Redis } from 'ioredis';
import { describe, expect, it } from 'vitest';
import { explore } from '../../../../src/race.ts';
import { Redlock } from '../../../../src/redlock.ts';
import { noVerdictOf, warningOf } from '../../../support/race/warning.ts';
import { count, sleep } from '../lost-lock/clients.ts';

const twice = (call: (redis: Redis) => unknown) => ({ clients: [call, call], sharesMemory: false });
const isNotOversold = async (redis: Redis) => Number(await redis.get('total')) <= 2;

describe('callers that stop working in the middle of a search', () => {
  it.each([
    ['throw', () => Promise.reject(new Error('circuit open')), 'caller a throws Error: circuit open'],
    ['return early', async () => {}, 'no caller sends `INCR total`'],
  ])('have no verdict if they %s', async (_, giveUp, text) => {
    let schedules = 0;
    const sell = async (redis: Redis) => {
      for (let at = 0; at < 3; at++) await redis.incr('visits');
      await (schedules > 12 ? giveUp() : redis.incr('total'));
    };
    const message = await noVerdictOf({
      ...twice(sell),
      setup: () => void schedules++,
      finally: isNotOversold,
    });
    expect(message).toContain(`When its first schedule is repeated, ${text}`);
  });
});

it('has no verdict if only the very first schedule writes anything', async () => {
  let isSoldOut = false;
  const sell = async (redis: Redis) => {
    await redis.get('price');
    if (!isSoldOut) await count(redis);
    isSoldOut = true;
  };
  expect(await noVerdictOf({ ...twice(sell), finally: isNotOversold })).toContain(
    'only the first schedule sent `SET total 1`',
  );
});

describe.each([{}, { finally: isNotOversold }])(
  'callers that catch the errors of their lock, with %o',
  (check) => {
    const setup = (redis: Redis) => new Redlock([redis]).acquire('seat');
    const sellOr = (fallback: (redis: Redis) => unknown) => (redis: Redis) =>
      new Redlock([redis]).using('seat', { waitMs: 0 }, () => count(redis)).catch(() => fallback(redis));

    it('have no verdict if they never get it', async () => {
      const message = await noVerdictOf({
        ...twice(sellOr(() => 'later')),
        ...check,
        setup,
        faults: ['crash'],
      });
      expect(message).toContain('no caller got its lock in any schedule');
    });

    it('pass with a warning if they do other work instead', async () => {
      const enqueue = async (redis: Redis) => void (await redis.incr('queued'));
      expect(await warningOf({ ...twice(sellOr(enqueue)), ...check, setup })).toContain(
        'no caller got its lock',
      );
    });

    const sellSlowly = (ttlMs: number) => async (redis: Redis) => {
      await redis.incr('visits');
      const lock = await new Redlock([redis]).tryAcquire('seat', { ttlMs });
      await sleep(500);
      if (lock?.remainingMs) await count(redis);
      await lock?.release();
    };

    it('have no verdict if it always expires before they write', async () => {
      expect(await noVerdictOf({ ...twice(sellSlowly(100)), ...check })).toContain(
        'the callers lost their locks before they wrote anything',
      );
    });
  },
);

it('passes callers that write after their lock has expired', async () => {
  const sell = async (redis: Redis) => {
    await new Redlock([redis]).tryAcquire('seat', { ttlMs: 100 });
    await sleep(500);
    await redis.incr('total');
  };
  expect(await explore({ ...twice(sell), finally: isNotOversold })).toMatchObject({ isConclusive: true });
});
