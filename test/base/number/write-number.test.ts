import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { formatG } from '../../../src/base/number/number.ts';
import { writeGFast } from '../../../src/base/number/write-number.ts';

const anyDouble = fc.oneof(
  fc.double({ min: -1e10, max: 1e10, noNaN: true }),
  fc.tuple(fc.integer(), fc.integer({ min: -14, max: 2 })).map(([n, power]) => Number(`${n}e${power}`)),
  fc.tuple(fc.integer(), fc.integer({ min: 0, max: 40 })).map(([n, power]) => n / 2 ** power),
);

it('writeGFast writes a double into a buffer with the same digits as formatG, or returns undefined', async () => {
  const out = Buffer.alloc(40);
  let written = 0;
  await fc.assert(
    fc.property(anyDouble, fc.integer({ min: 1, max: 17 }), (value, precision) => {
      const end = writeGFast(out, 3, value, precision);
      if (end === undefined) return;
      written++;
      expect(out.latin1Slice(3, end)).toBe(formatG(value, precision));
    }),
    { numRuns: 5000 },
  );
  expect(written).toBeGreaterThan(1000);
});
