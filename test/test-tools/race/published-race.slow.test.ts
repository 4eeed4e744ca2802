/** Publicly reported races are found with and without an invariant, and their fixed versions pass. */
import { describe, expect, it } from 'vitest';
import { explore, RaceFound } from '../../../src/race.ts';
import { PUBLISHED_RACES } from './published-race.ts';

describe.each(Object.entries(PUBLISHED_RACES))(
  'the known race "%s"',
  (_, { racy, corrected, holds, needsInvariant, ...others }) => {
    it.each([
      ['without an invariant', {}],
      ['with an invariant', { finally: holds }],
    ])('is found by explore() %s', async (__, rule) => {
      await expect(explore({ ...others, ...rule, clients: racy })).rejects.toBeInstanceOf(RaceFound);
    });

    it.each([
      ...(needsInvariant ? [] : [['without an invariant', {}] as const]),
      ['with an invariant', { finally: holds }] as const,
    ])('is not reported in its fixed version %s', async (__, rule) => {
      const { isComplete } = await explore({ sharesMemory: false, ...others, ...rule, clients: corrected });
      expect(isComplete).toBe(true);
    });
  },
);
