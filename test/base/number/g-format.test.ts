import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { formatGFast } from '../../../src/base/number/g-format.ts';
import { formatGeneral } from '../../../src/base/number/number.ts';
import { SEED } from '../../support/seed.ts';

const anyDouble = fc.oneof(
  fc.double({ noNaN: true, noDefaultInfinity: true }),
  fc.tuple(fc.integer(), fc.integer({ min: -20, max: 12 })).map(([n, power]) => Number(`${n}e${power}`)),
  fc.tuple(fc.integer(), fc.integer({ min: 0, max: 40 })).map(([n, power]) => n / 2 ** power),
);

it('the %g fast path returns the same digits as the general algorithm, or undefined', async () => {
  let given = 0;
  await fc.assert(
    fc.property(anyDouble, fc.integer({ min: 1, max: 17 }), (value, precision) => {
      const text = formatGFast(value, precision);
      if (text === undefined) return;
      given++;
      expect(text).toBe(formatGeneral(value, precision, false));
    }),
    { seed: Number(SEED), numRuns: 5000 },
  );
  expect(given).toBeGreaterThan(1000);
});

it('the %g fast path leaves exact ties to the general algorithm, which rounds half to even', () => {
  expect(formatGFast(2.5, 1)).toBeUndefined();
  expect(formatGFast(0.125, 2)).toBeUndefined();
});
