import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { BufferPool, MIN_POOLED_BYTES } from '../../../src/base/memory/buffer-pool.ts';
import { collectGarbage } from '../../../src/base/memory/heap.ts';

const LARGE = 3 * MIN_POOLED_BYTES;

describe('BufferPool', () => {
  it('reuses the memory of a recycled buffer for a similar size, but not for a much smaller one', () => {
    const pool = new BufferPool();
    const first = pool.take(LARGE);
    pool.recycle(first);
    expect(pool.take(MIN_POOLED_BYTES).buffer === first.buffer).toBe(false);
    expect(pool.take(LARGE + 1).buffer === first.buffer).toBe(true);
  });

  it('ignores a buffer that is not its own, and a second recycling', () => {
    const pool = new BufferPool();
    const [foreign, own] = [Buffer.alloc(4 * MIN_POOLED_BYTES), pool.take(LARGE)];
    for (const buffer of [foreign, own, own]) pool.recycle(buffer);
    const taken = [pool.take(LARGE), pool.take(LARGE)];
    expect(new Set([foreign, ...taken].map(({ buffer }) => buffer)).size).toBe(3);
  });

  it('gives each holder memory of its own, whatever the others take, grow and recycle', async () => {
    const step = fc.record({ holder: fc.nat(3), size: fc.nat(8 * MIN_POOLED_BYTES), grows: fc.boolean() });
    await fc.assert(
      fc.property(fc.array(step, { maxLength: 40, size: 'max' }), (steps) => {
        const pool = new BufferPool();
        const held = [0, 1, 2, 3].map(() => pool.take(0));
        for (const { holder, size, grows } of steps) {
          const old = held[holder]!;
          const kept = grows ? old.length : 0;
          if (!grows) pool.recycle(old);
          held[holder] = (grows ? pool.grow(old, kept, kept + size) : pool.take(size)).fill(holder + 1, kept);
          expect(held[holder].length).toBe(kept + size);
          expect(held.every((each, at) => each.equals(Buffer.alloc(each.length, at + 1)))).toBe(true);
        }
      }),
      { numRuns: 30 },
    );
  });

  it('keeps no buffer alive that a borrower has dropped, even before the current job ends', () => {
    const pool = new BufferPool();
    const before = process.memoryUsage().arrayBuffers;
    for (let round = 0; round < 300; round++) {
      pool.recycle(pool.take(2 ** 20));
      pool.take(2 ** 20);
    }
    // The second collection waits until the first has released its buffers.
    collectGarbage();
    collectGarbage();
    expect(process.memoryUsage().arrayBuffers - before).toBeLessThan(100 * 2 ** 20);
  });

  it('keeps at most 64 MiB of spare buffers of one size', () => {
    const pool = new BufferPool();
    const takeMany = () => Array.from({ length: 10 }, () => pool.take(2 ** 24));
    const burst = takeMany();
    for (const buffer of burst) pool.recycle(buffer);
    const reused = takeMany().filter(({ buffer }) => burst.some((each) => each.buffer === buffer));
    expect(reused.length).toBe(4);
  });

  it('lets the garbage collector free its spare buffers', async () => {
    const pool = new BufferPool();
    const spare = new WeakRef(pool.take(LARGE).buffer);
    pool.recycle(new Uint8Array(spare.deref() as ArrayBuffer));
    // A WeakRef keeps its target until the current job has finished.
    await new Promise((resolve) => setImmediate(resolve));
    collectGarbage();
    expect([spare.deref(), pool.take(LARGE).length]).toEqual([undefined, LARGE]);
  });
});
