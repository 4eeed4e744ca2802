import assert from 'node:assert';
import * as fc from 'fast-check';
import { it } from 'vitest';
import { formatInteger } from '../../../src/base/number/format-integer.ts';

it('formats any number as String does', async () => {
  const nearRound = fc
    .tuple(fc.nat(90_071_992), fc.integer({ min: -2, max: 2 }))
    .map(([high, low]) => high * 1e8 + low);
  await fc.assert(
    fc.property(fc.oneof(nearRound, fc.maxSafeInteger(), fc.double()), (value) =>
      assert.equal(formatInteger(value), String(value)),
    ),
    { numRuns: 2_000, seed: 1 },
  );
});
