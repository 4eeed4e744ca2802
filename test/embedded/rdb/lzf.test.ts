import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { decompressLzf, LzfCompressor } from '../../../src/embedded/rdb/lzf.ts';
import { repetitive } from './compressible-input.ts';

describe('LZF', () => {
  it('round-trips any input', async () => {
    const compressor = new LzfCompressor();
    await fc.assert(
      fc.property(repetitive, (input) => {
        const compressed = compressor.compress(input, input.length + 100);
        if (compressed === undefined) assert.equal(input.length, 0);
        else assert.deepEqual(decompressLzf(compressed, input.length), input);
      }),
      { numRuns: 500 },
    );
  });

  it('produces the same output from a reused compressor as from a new one', async () => {
    const used = new LzfCompressor();
    await fc.assert(
      fc.property(repetitive, (input) => {
        expect(used.compress(input, 10_000)).toEqual(new LzfCompressor().compress(input, 10_000));
      }),
      { numRuns: 50 },
    );
  });

  it('returns undefined if the output would exceed the limit', async () => {
    await fc.assert(
      fc.property(repetitive, fc.nat(4000), (input, limit) => {
        const compressed = new LzfCompressor().compress(input, limit);
        if (compressed !== undefined) expect(compressed.length).toBeLessThanOrEqual(limit);
      }),
    );
    expect(new LzfCompressor().compress(Buffer.from('abcdefghijklmnopqrstuvwxyz'), 22)).toBeUndefined();
  });

  const A_TO_D = [3, 97, 98, 99, 100] as const;
  it.each<[string, readonly number[], number]>([
    ['empty input when output is expected', [], 1],
    ['a truncated literal run', [3, 97], 4],
    ['more literals than the expected length', [...A_TO_D], 3],
    ['fewer bytes than the expected length', [...A_TO_D], 5],
    ['a truncated back-reference', [...A_TO_D, 0x20], 7],
    ['a truncated long back-reference', [...A_TO_D, 0xe0, 1], 14],
    ['a back-reference before the start of the output', [...A_TO_D, 0x20, 4], 7],
    ['a back-reference with no previous output', [0x20, 0], 3],
    ['a back-reference that runs past the expected length', [...A_TO_D, 0x20, 0], 6],
  ])('rejects %s', (_what, input, length) => {
    expect(decompressLzf(Uint8Array.from(input), length)).toBeUndefined();
  });

  it('allows a back-reference to overlap its own output', () => {
    expect(decompressLzf(Uint8Array.from([0, 97, 0xe0, 1, 0]), 11)).toEqual(
      Uint8Array.from(new Array(11).fill(97)),
    );
  });

  it('never throws on random input', async () => {
    await fc.assert(
      fc.property(fc.uint8Array({ maxLength: 60 }), fc.nat(2000), (input, length) => {
        const output = decompressLzf(input, length);
        if (output !== undefined) expect(output.length).toBe(length);
      }),
      { numRuns: 2000 },
    );
  });
});
