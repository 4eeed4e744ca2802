import { expect, it } from 'vitest';
import { allocateBuffer } from '../../../src/base/memory/heap.ts';

const MIB = 2 ** 20;

it('frees short-lived large buffers before they add up to a full garbage collection', () => {
  const before = process.memoryUsage().arrayBuffers;
  let peak = 0;
  for (let i = 0; i < 100; i++) {
    expect(allocateBuffer(MIB).length).toBe(MIB);
    peak = Math.max(peak, process.memoryUsage().arrayBuffers - before);
  }
  expect(peak).toBeLessThan(24 * MIB);
});
