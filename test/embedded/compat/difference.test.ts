import { expect, it } from 'vitest';
import { differencesOf } from '../../../src/embedded/compat/difference.ts';
import { isReleaseInRange } from '../../../src/embedded/compat/release.ts';

it('a version-specific behaviour is enabled from the Redis or Valkey version that introduced it', () => {
  expect(differencesOf({ product: 'redis', version: [7, 4] }).checksBitRangeFirst).toBe(false);
  expect(differencesOf({ product: 'redis', version: [8, 0] }).checksBitRangeFirst).toBe(true);
  expect(differencesOf({ product: 'valkey', version: [8, 1] }).checksBitRangeFirst).toBe(true);
});

it.each([
  [[7, 4], false],
  [[8, 0], true],
  [[8, 2], true],
  [[8, 4], false],
  [[8, 10], false],
] as const)(
  'isReleaseInRange tells whether the Redis version %j is in the range from 8.0 up to, but excluding, 8.4',
  (version, isInRange) => {
    expect(isReleaseInRange({ product: 'redis', version }, ['8.0..<8.4', '8.0'])).toBe(isInRange);
  },
);
