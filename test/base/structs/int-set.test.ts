import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { canonicalInt, IntSet, type WideInt } from '../../../src/base/structs/int-set.ts';

const MIN_INT64 = -(2n ** 63n);
const MAX_INT64 = 2n ** 63n - 1n;

const wide: fc.Arbitrary<WideInt> = fc.oneof(
  fc.integer({ min: -30, max: 30 }),
  fc.constantFrom<WideInt>(
    2 ** 53 - 1,
    2n ** 53n,
    2n ** 53n + 1n,
    -(2n ** 53n),
    MIN_INT64,
    MAX_INT64,
    5n,
    -5n,
  ),
);

describe('IntSet', () => {
  it('matches a sorted array of bigints after any sequence of writes', async () => {
    await fc.assert(
      fc.property(fc.array(fc.tuple(wide, fc.boolean()), { maxLength: 120, size: 'max' }), (steps) => {
        const set = new IntSet();
        const model = new Set<bigint>();
        for (const [value, adds] of steps) {
          if (adds) {
            assert.equal(set.add(value), !model.has(BigInt(value)));
            model.add(BigInt(value));
          } else assert.equal(set.delete(value), model.delete(BigInt(value)));
        }
        const sorted = [...model].sort((a, b) => (a < b ? -1 : 1));
        assert.deepEqual([...set].map(BigInt), sorted);
        assert.deepEqual([...set.clone()], [...set.values]);
        for (const [place, value] of sorted.entries()) {
          assert.deepEqual([set.has(value), set.at(place)], [true, canonicalInt(value)]);
        }
        assert.equal(set.has(31), false);
      }),
    );
  });

  it('distinguishes adjacent integers above 2^53', () => {
    const set = new IntSet();
    set.add(2n ** 53n);
    expect([set.has(2n ** 53n + 1n), set.add(2n ** 53n + 1n), set.size]).toEqual([false, true, 2]);
    expect(set.has(MIN_INT64)).toBe(false);
  });

  it('returns safe integers as numbers, even if they were added as bigints', () => {
    const set = new IntSet();
    set.add(7n);
    set.add(MAX_INT64);
    expect([...set]).toEqual([7, MAX_INT64]);
  });
});
