import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { decompressLzf, LzfCompressor } from '../../../src/embedded/rdb/lzf.ts';
import { repetitive } from './compressible-input.ts';

function compress(compressor: LzfCompressor, input: Uint8Array, limit: number): Uint8Array | undefined {
  let copy: Uint8Array | undefined;
  compressor.compress(input, limit, (compressed) => (copy = Uint8Array.from(compressed)));
  return copy;
}

function decompress(input: Uint8Array, length: number): Uint8Array | undefined {
  const output = new Uint8Array(length);
  return decompressLzf(input, output) ? output : undefined;
}

describe('LZF', () => {
  it('round-trips any input', async () => {
    const compressor = new LzfCompressor();
    await fc.assert(
      fc.property(repetitive, (input) => {
        const compressed = compress(compressor, input, input.length + 100);
        if (compressed === undefined) assert.equal(input.length, 0);
        else assert.deepEqual(decompress(compressed, input.length), input);
      }),
      { numRuns: 500 },
    );
  });

  it('produces the same output from a reused compressor as from a new one', async () => {
    const used = new LzfCompressor();
    await fc.assert(
      fc.property(repetitive, (input) => {
        expect(compress(used, input, 10_000)).toEqual(compress(new LzfCompressor(), input, 10_000));
      }),
      { numRuns: 50 },
    );
  });

  it('produces nothing if the output would exceed the limit', async () => {
    await fc.assert(
      fc.property(repetitive, fc.nat(4000), (input, limit) => {
        const compressed = compress(new LzfCompressor(), input, limit);
        if (compressed !== undefined) expect(compressed.length).toBeLessThanOrEqual(limit);
      }),
    );
    expect(compress(new LzfCompressor(), Buffer.from('abcdefghijklmnopqrstuvwxyz'), 22)).toBeUndefined();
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
    expect(decompress(Uint8Array.from(input), length)).toBeUndefined();
  });

  it('allows a back-reference to overlap its own output', () => {
    expect(decompress(Uint8Array.from([0, 97, 0xe0, 1, 0]), 11)).toEqual(
      Uint8Array.from(new Array(11).fill(97)),
    );
  });

  it('never throws on random input, or leaves stale bytes in an output that it accepts', async () => {
    await fc.assert(
      fc.property(fc.uint8Array({ maxLength: 60 }), fc.nat(2000), (input, length) => {
        const outputs = [0, 255].map((stale) => new Uint8Array(length).fill(stale));
        if (outputs.every((output) => decompressLzf(input, output))) expect(outputs[0]).toEqual(outputs[1]);
      }),
      { numRuns: 2000 },
    );
  });
});
