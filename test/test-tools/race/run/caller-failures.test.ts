/** Callers that fail in every schedule don't make a test pass. */
import type { Redis } from 'ioredis';
import { describe, expect, it } from 'vitest';
import { explore } from '../../../../src/race.ts';
import { noVerdictOf } from '../../../support/race/warning.ts';

const endingWith = (end: (redis: Redis) => unknown) => {
  const caller = async (redis: Redis) => [await redis.incr('visits'), await end(redis)][1];
  return [caller, caller];
};
const misspelt = endingWith((redis) => Reflect.get(redis, 'decrr')('seats'));

describe.each([{ finally: () => true }, { always: () => true }])(
  'explore with the invariant %o',
  (invariant) => {
    it.each([{}, { schedule: 'ab' }])(
      'throws if a caller always throws a TypeError, with the extra options %o',
      async (options) => {
        await expect(explore({ ...invariant, ...options, clients: misspelt })).rejects.toThrow(
          /^Caller a throws in every serial execution, so there is nothing to check: TypeError/,
        );
      },
    );

    it.each([
      ['throws Error: wrong password', () => Promise.reject(new Error('wrong password'))],
      ['returns {"status":500}', () => ({ status: 500 })],
    ])('has no verdict on a caller that always %s, which may be intended', async (text, end) => {
      expect(await noVerdictOf({ ...invariant, clients: endingWith(end) })).toContain(
        `caller a ${text} in every schedule`,
      );
    });

    it('accepts a caller that only fails in some schedules', async () => {
      const clients = endingWith(
        async (redis) => (await redis.set('seat', 1, 'NX')) ?? Promise.reject(new Error('taken')),
      );
      expect(await explore({ ...invariant, clients })).toMatchObject({ isComplete: true });
    });
  },
);

it.each([500, 503])(
  'explore() fails without a verdict if a caller always returns an object with the HTTP status %i',
  async (status) => {
    expect(await noVerdictOf({ clients: endingWith(() => ({ status })) })).toContain(
      `caller a returns {"status":${status}} in every schedule`,
    );
  },
);
