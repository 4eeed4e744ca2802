import { expect, test } from 'vitest';
import { quickOrSlow } from '../../../support/quick-sample.ts';
import { fuzzLoading } from './fuzz-load.ts';

test('corrupted RDB files either load or fail with a corruption error (seed 1)', () => {
  const result = fuzzLoading({ seed: 1, files: quickOrSlow(200, 600), seconds: 20 });
  expect(result.loaded).toBeGreaterThan(20);
  expect(result.refused).toBeGreaterThan(20);
});
