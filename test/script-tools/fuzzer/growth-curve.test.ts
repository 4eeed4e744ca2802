import { expect, it } from 'vitest';
import {
  degreeOf,
  estimateMsAt,
  findSizeAt,
  fitCurve,
  fitDegree,
} from '../../../src/script-tools/fuzzer/growth-curve.ts';
import { createWork, NS_PER_UNIT } from '../../../src/script-tools/profiler/work.ts';

const curveOf = (count: (size: number) => number) =>
  fitCurve(
    [3, 50, 250, 1000, 6000, 24_000].map((size) => ({
      size,
      lines: [
        { line: 1, functionLine: 0, command: '', work: { ...createWork(), instructions: count(size) } },
      ],
    })),
  );

it.each<[string, number, (n: number) => number]>([
  ['a constant', 0, () => 40],
  ['a batch of 10,000', 0, (n) => Math.min(n, 10_000)],
  ['n', 1, (n) => 40 + 7 * n],
  ['n log n', 1, (n) => n * Math.log2(n)],
  ['the excess over 5,000', 1, (n) => Math.max(0, n - 5000)],
  ['a batch of 1,000 searches', 1, (n) => Math.min(n, 1000) * n],
  ['n²', 2, (n) => 100 * n + (n * n) / 2],
  ['n³', 3, (n) => n ** 3],
])('%s has degree %i, and is extrapolated to a million within a quarter', (_title, degree, count) => {
  const curve = curveOf(count);
  const exactMs = (count(1e6) * NS_PER_UNIT.instructions) / 1e6;
  expect(degreeOf(curve)).toBe(degree);
  expect(Math.abs(estimateMsAt(curve, 1e6) / exactMs - 1)).toBeLessThan(0.25);
});

it('a cubic script is cubic, although it is only measured at small sizes', () => {
  expect(fitDegree([2, 50, 150], [100, 50 ** 3, 150 ** 3])).toBe(3);
});

it('finds the size at which an estimate reaches a time, if there is one', () => {
  const ms = (30_000 ** 2 * NS_PER_UNIT.instructions) / 1e6;
  expect([(n: number) => n * n, () => 40].map((count) => findSizeAt(curveOf(count), ms))).toEqual([
    30_000,
    undefined,
  ]);
});
