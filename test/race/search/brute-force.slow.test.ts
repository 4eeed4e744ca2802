/** `npm run soak -- races` runs the same comparison on many more programs. */
import fc from 'fast-check';
import { expect, it, vi } from 'vitest';
import {
  compareWithBruteForce,
  createConnections,
  programs,
  type Verdict,
} from '../../support/race/brute-force.ts';

it('agrees with a brute-force run of every interleaving', async () => {
  vi.spyOn(console, 'warn').mockImplementation(() => {});
  const connections = createConnections();
  const verdicts: Verdict[] = [];
  await fc.assert(
    fc.asyncProperty(
      programs(4),
      async (program) => void verdicts.push(await compareWithBruteForce(program, connections, 400)),
    ),
    { numRuns: 100 },
  );
  expect(verdicts.filter((each) => each === 'complete').length).toBeGreaterThan(30);
}, 120_000);
