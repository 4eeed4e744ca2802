import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { addInt64 } from '../../../../src/embedded/core/command/int64.ts';

const MAX = 2n ** 63n - 1n;
const toStoredForm = (value: bigint): number | bigint =>
  Number.isSafeInteger(Number(value)) ? Number(value) : value;

it('addInt64() is exact over the whole 64-bit range, and returns undefined on overflow', async () => {
  const near = fc.bigInt({ min: -5n, max: 5n });
  const edges = fc.constantFrom(0n, MAX, -MAX - 1n, 2n ** 53n, -(2n ** 53n));
  const any = fc.oneof(
    fc.bigInt({ min: -MAX - 1n, max: MAX }),
    fc.tuple(edges, near).map(([edge, offset]) => BigInt.asIntN(64, edge + offset)),
  );
  await fc.assert(
    fc.property(any, any, (a, b) => {
      const sum = a + b;
      const expected = sum > MAX || sum < -MAX - 1n ? undefined : toStoredForm(sum);
      expect(addInt64(toStoredForm(a), toStoredForm(b))).toBe(expected);
    }),
    { numRuns: 1000 },
  );
});
