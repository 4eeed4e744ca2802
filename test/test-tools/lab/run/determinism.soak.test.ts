/**
 * A short version of `npm run lab -- determinism`: two processes must produce the same histories under different
 * conditions.
 */
import { expect, it } from 'vitest';
import { CONDITIONS, computeRunHashes, findHashDifferences } from '../../../soak/determinism.ts';
import { quickOrFull, sampleCases } from '../../../support/effort.ts';

it('produces the same histories in a process with a different run order, time zone and V8 flags', async () => {
  const seeds = {
    levels: sampleCases(['port', 'ioredis', 'redis', 'redlock@5', 'port/sentinel', 'redis/cluster'], 2),
    first: 1,
    count: quickOrFull(1, 2),
  };
  const runs = seeds.levels.length * seeds.count;
  const all = await Promise.all(CONDITIONS.map((conditions) => computeRunHashes(conditions, seeds)));
  expect(all.map((hashes) => hashes.size)).toEqual([runs, runs]);
  expect(new Set(all[0]?.values()).size).toBe(runs);
  expect(findHashDifferences(all)).toEqual([]);
});
