import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { createFirstSampleGenerator } from '../../../../src/test-tools/lab/search/random-generator.ts';

const [MIN, MAX] = [-(2 ** 31), 2 ** 31 - 1];

it('produces the same first numbers as fast-check for the same seed', async () => {
  const one = fc.noBias(fc.integer({ min: MIN, max: MAX }));
  await fc.assert(
    fc.property(fc.integer(), async (seed) => {
      const ours = new fc.Random(createFirstSampleGenerator(seed));
      const drawn = await fc.sample(fc.tuple(one, one, one), { seed, numRuns: 1 });
      expect(drawn).toEqual([[0, 1, 2].map(() => ours.nextInt(MIN, MAX))]);
    }),
  );
});
