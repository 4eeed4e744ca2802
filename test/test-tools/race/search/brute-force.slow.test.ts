/** `npm run soak -- races` runs the same comparison on many more programs. */
import * as fc from 'fast-check';
import { expect, it, vi } from 'vitest';
import {
  compareWithBruteForce,
  createConnections,
  type Program,
  programs,
  type Verdict,
} from '../../../support/race/brute-force.ts';
import { compareTimersWithBruteForce, timerPrograms } from '../../../support/race/brute-force-timers.ts';
import { FORMS } from '../../../support/race/rewrites.ts';

const get = (variableAction: 'nothing' | 'add') => [
  [{ verb: 'get', location: 'x', variableAction } as const],
];
/** The last two callers race, but a serial execution of all three has the same outcome. */
const HIDDEN_BY_A_THIRD: Program = {
  callers: [
    { variableAction: 'nothing', statements: get('add') },
    { variableAction: 'load', statements: get('nothing') },
    { variableAction: 'add', statements: get('add') },
  ],
  sharesMemory: true,
  hasOneConnection: false,
  usesDefaultCheck: true,
};

it('explore() reaches the same verdict on random programs as running every interleaving by brute force', async () => {
  vi.spyOn(console, 'warn').mockImplementation(() => {});
  const connections = createConnections();
  const verdicts: Verdict[] = [];
  await fc.assert(
    fc.property(
      programs(4),
      async (program) => void verdicts.push(await compareWithBruteForce(program, connections, 400)),
    ),
    { numRuns: 20, seed: fc.readConfigureGlobal().seed ?? 1, examples: [[HIDDEN_BY_A_THIRD]] },
  );
  expect(verdicts.filter((each) => each === 'complete').length).toBeGreaterThan(0);
});

it('explore() agrees with brute force on programs that are rewritten in an equivalent form', async () => {
  vi.spyOn(console, 'warn').mockImplementation(() => {});
  await fc.assert(
    fc.property(fc.constantFrom(...FORMS), programs(3), timerPrograms(6), async (form, plain, timed) => {
      if (!form.sleep) await compareWithBruteForce(plain, form, 100);
      if (!form.hasReadNames) await compareTimersWithBruteForce(timed, form, 60);
    }),
    { numRuns: 4, seed: fc.readConfigureGlobal().seed ?? 1 },
  );
});

it('explore() sees the same outcomes as brute force on random programs that sleep and poll', async () => {
  vi.spyOn(console, 'warn').mockImplementation(() => {});
  const connections = createConnections();
  const verdicts: string[] = [];
  await fc.assert(
    fc.property(
      timerPrograms(8),
      async (program) => void verdicts.push(await compareTimersWithBruteForce(program, connections, 100)),
    ),
    { numRuns: 12, seed: fc.readConfigureGlobal().seed ?? 1 },
  );
  expect(verdicts).toContain('complete');
});
