/** Compares the profiler's verdicts with the work that generated scripts do on real data. */
import { expect, it } from 'vitest';
import { quickOrFull } from '../../support/effort.ts';
import { profileCalls } from '../../support/profile/profile-calls.ts';
import { sampleOf } from '../../support/property.ts';
import { SEED } from '../../support/seed.ts';
import { call, fill, growsOnRealData, programs } from './growth-grammar.ts';

it('calls no script flat that grows, and most of those that are flat', { timeout: 900_000 }, () => {
  const judged = sampleOf(programs, { seed: Number(SEED), numRuns: quickOrFull(30, 600) }).map((program) => {
    const { verdicts } = profileCalls(
      (engine) => fill(engine, program, program.testSize),
      (engine) => call(engine, program, program.testSize),
    );
    return {
      program,
      grows: growsOnRealData(program),
      isCalledFlat: /^(?:flat|no collection)$/.test(verdicts.join()),
    };
  });
  const flat = judged.filter(({ grows }) => !grows);
  expect(judged.filter(({ grows, isCalledFlat }) => grows && isCalledFlat)).toEqual([]);
  expect(flat.length).toBeLessThan(judged.length);
  expect(flat.filter(({ isCalledFlat }) => isCalledFlat).length).toBeGreaterThan(flat.length / 2);
});
