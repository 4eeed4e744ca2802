import { describe, expect, it } from 'vitest';
import { retryDelayMs } from '../../../../src/locks/redlock/wait/retry.ts';

describe('the retry delay', () => {
  it.each([
    // attempt, random number, delay
    [1, 0.5, 2.5],
    [2, 0.5, 5],
    [3, 0.5, 10],
    [3, 0, 0],
    [20, 0.5, 500],
    [10_000, 0.5, 500],
  ])('after attempt %i with the random number %d is %d ms', (attempt, random, delayMs) => {
    expect(retryDelayMs({}, attempt, { random: () => random })).toBe(delayMs);
  });

  it('starts at baseMs and is limited to capMs', () => {
    expect(retryDelayMs({ baseMs: 100, capMs: 150 }, 1, { random: () => 1 })).toBe(100);
    expect(retryDelayMs({ baseMs: 100, capMs: 150 }, 2, { random: () => 1 })).toBe(150);
  });

  it.each([
    [70, 70],
    [-1, 0],
    [Number.NaN, 0],
  ])('can come from a function, whose result %d is clamped to a non-negative number', (given, delayMs) => {
    expect(retryDelayMs(() => given, 1, { random: () => 1 })).toBe(delayMs);
  });
});
