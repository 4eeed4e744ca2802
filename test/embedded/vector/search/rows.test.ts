import assert from 'node:assert/strict';
import { describe, expect, it } from 'vitest';
import { ManualWorld } from '../../../../src/base/world.ts';
import { type Quantization, VectorRows } from '../../../../src/embedded/vector/search/rows.ts';
import { normalise } from '../../../../src/embedded/vector/search/unit-vector.ts';
import { SEED } from '../../../support/seed.ts';

/** Returns a seeded random number generator. The seed is in the test title. */
function seededRandom(): () => number {
  const world = new ManualWorld({ seed: Number(SEED) });
  return () => world.random();
}

/** Large enough that, for every dimension, the second half of the vectors no longer fits in a plain buffer. */
const COUNT = 3000;

describe.each<Quantization>(['float', 'byte', 'bit'])(
  `VectorRows with %s precision (seed ${SEED})`,
  (precision) => {
    it.each([1, 7, 33, 130])(
      'computes the same distances in a large table (optimized kernel) as in a small one (%i dimensions)',
      (dimension) => {
        const random = seededRandom();
        const vectors = Array.from(
          { length: COUNT },
          () => normalise(Float32Array.from({ length: dimension }, () => random() - 0.5)).components,
        );
        const many = new VectorRows(precision, dimension);
        for (const vector of vectors) many.add(vector);
        const query = vectors[0]!;
        for (let start = 0; start < COUNT; start += 10) {
          const few = new VectorRows(precision, dimension);
          for (const vector of vectors.slice(start, start + 10)) few.add(vector);
          assert.deepEqual(distances(many, query, start), distances(few, query, 0));
        }
      },
    );

    it('fills the gap of a removed row with the last row', () => {
      const rows = new VectorRows(precision, 2);
      for (const vector of [
        [1, 0],
        [0, 1],
        [-1, 0],
      ])
        rows.add(Float32Array.from(vector));
      const last = Uint8Array.from(rows.rawBytesOf(2));
      rows.removeAt(0);
      expect(rows.count).toBe(2);
      expect(Uint8Array.from(rows.rawBytesOf(0))).toEqual(last);
    });
  },
);

function distances(rows: VectorRows, query: Float32Array, start: number): readonly number[] {
  rows.setQuery(query);
  for (let at = 0; at < 10; at++) rows.rowsToCompare[at] = start + at;
  rows.computeDistances(10);
  return [...rows.distances.subarray(0, 10)];
}
