/** Compares bit counting and searching with a naive implementation. */
import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { it } from 'vitest';
import { countBits, findBit } from '../../../src/base/structs/bit-set.ts';

/** Long runs of equal bytes at any alignment, to exercise the code that skips whole words. */
const bytes = fc
  .tuple(
    fc.array(fc.tuple(fc.constantFrom(0, 0xff, 0x10, 0x7f), fc.integer({ min: 1, max: 20 })), {
      maxLength: 6,
    }),
    fc.integer({ min: 0, max: 3 }),
  )
  .map(([runs, shift]) => {
    const all = runs.flatMap(([byte, length]) => Array.from({ length }, () => byte));
    return Uint8Array.from([...Array.from({ length: shift }, () => 0xaa), ...all]).subarray(shift);
  });

const bitAt = (content: Uint8Array, bit: number): number =>
  ((content[Math.floor(bit / 8)] ?? 0) >> (7 - (bit % 8))) & 1;

it('counts and finds bits like a naive bit-by-bit implementation', async () => {
  await fc.assert(
    fc.property(bytes, fc.nat(), fc.nat(), (content, a, b) => {
      const length = content.length * 8;
      const first = length === 0 ? 0 : a % length;
      const last = length === 0 ? -1 : b % length;
      const range = Array.from({ length: Math.max(0, last - first + 1) }, (_, i) => first + i);
      assert.equal(countBits(content, first, last), range.filter((bit) => bitAt(content, bit) === 1).length);
      for (const bit of [0, 1] as const)
        assert.equal(
          findBit(content, bit, first, last),
          range.find((at) => bitAt(content, at) === bit) ?? -1,
        );
    }),
    { numRuns: 2000 },
  );
});

it.each([0, 1] as const)('finds a lone %d at the edges of long blocks, but not beyond the range', (bit) => {
  const length = 3 * 8192 + 5;
  const filler = bit === 1 ? 0 : 0xff;
  for (const edge of [3, 8192, 2 * 8192, 3 * 8192])
    for (let at = edge - 3; at <= edge + 3; at++) {
      const content = new Uint8Array(length).fill(filler);
      content[at] = filler ^ 0x10;
      assert.equal(findBit(content, bit, 0, length * 8 - 1), at * 8 + 3);
      assert.equal(findBit(content, bit, 0, at * 8 + 2), -1);
      // The rest is uniform too, but of another byte.
      assert.equal(findBit(content.fill(filler ^ 0x10, at), bit, 0, length * 8 - 1), at * 8 + 3);
    }
});
