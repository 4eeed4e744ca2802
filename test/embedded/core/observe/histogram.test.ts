import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { Histogram } from '../../../../src/embedded/core/observe/histogram.ts';

it('uses the same bucket boundaries as redis-server', () => {
  const histogram = new Histogram();
  for (let micros = 0; micros <= 1000; micros++) histogram.add(micros * 1000, 1);
  expect(histogram.cumulativeCounts().map(({ upperBoundMicros }) => upperBoundMicros)).toEqual([
    1, 2, 4, 8, 16, 33, 66, 132, 264, 528, 1056,
  ]);
  expect(histogram.cumulativeCounts().at(-1)?.cumulativeCount).toBe(1001);
});

it('reports every percentile to within 1%', async () => {
  const duration = fc.integer({ min: 1, max: 1e9 });
  await fc.assert(
    fc.property(
      fc.array(duration, { minLength: 1, maxLength: 50 }),
      fc.integer({ min: 1, max: 100 }),
      (all, percent) => {
        const histogram = new Histogram();
        for (const nanos of all) histogram.add(nanos, 1);
        const sorted = all.toSorted((a, b) => a - b);
        const exact = sorted[Math.max(1, Math.floor((percent / 100) * all.length + 0.5)) - 1] ?? 0;
        const found = histogram.percentile(percent) * 1000;
        expect(found).toBeGreaterThanOrEqual(exact - 1e-6);
        expect(found).toBeLessThanOrEqual(exact * 1.01 + 1);
      },
    ),
  );
});
