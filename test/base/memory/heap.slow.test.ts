import { getHeapStatistics } from 'node:v8';
import { expect, it } from 'vitest';
import { collectGarbage, heapRoomBytes, heapUsedBytes } from '../../../src/base/memory/heap.ts';

it('heapRoomBytes reports the free heap space, minus a reserve of a quarter of the heap limit', () => {
  const { heap_size_limit: limit } = getHeapStatistics();
  expect(heapRoomBytes() + heapUsedBytes()).toBeCloseTo(limit * 0.75, -7);
});

it('heapRoomBytes decreases when memory is allocated', () => {
  collectGarbage();
  const before = heapRoomBytes();
  const values = Array.from({ length: 2 ** 20 }, (_, i) => ({ i }));
  expect(before - heapRoomBytes()).toBeGreaterThan(2 ** 24);
  expect(values).toHaveLength(2 ** 20);
});

it('heapRoomBytes runs garbage collection before it reports less free space than is needed', () => {
  const take = (bytes: number): number => 'x'.repeat(bytes).charCodeAt(0);
  take(2 ** 28);
  const neededBytes = heapRoomBytes() + 2 ** 27;
  expect(heapRoomBytes(neededBytes)).toBeGreaterThan(neededBytes);
});
