/**
 * Compares the race explorer with brute force: `npm run soak -- races [--programs 10000] [--requests 4] [--seed 1]`.
 * With `--timers`, the programs sleep and poll. With `--rewrites`, each one is also checked in every equivalent form.
 */

import { parseArgs } from 'node:util';
import * as fc from 'fast-check';
import { compareWithBruteForce, createConnections, programs } from '../support/race/brute-force.ts';
import { compareTimersWithBruteForce, timerPrograms } from '../support/race/brute-force-timers.ts';
import { FORMS } from '../support/race/rewrites.ts';
import { SEED } from '../support/seed.ts';

const { values } = parseArgs({
  options: {
    programs: { type: 'string', default: '10000' },
    requests: { type: 'string', default: '4' },
    schedules: { type: 'string', default: '2000' },
    timers: { type: 'boolean' },
    rewrites: { type: 'boolean' },
    seed: { type: 'string', default: SEED },
  },
});
const connections = createConnections();
const counts: Record<string, number> = {};
let total = 0;
// Many programs share nothing or are too large, and `explore` warns about each.
console.warn = () => {};
const [requests, schedules] = [Number(values.requests), Number(values.schedules)];
const record = (verdict: string): void => {
  counts[verdict] = (counts[verdict] ?? 0) + 1;
  if (++total % 1_000 === 0) console.log(total, JSON.stringify(counts));
};
const forms = FORMS.filter((form) =>
  values.timers ? !form.hasReadNames : !form.sleep && !form.hasOwnClients,
);
const variants = [connections, ...(values.rewrites ? forms : [])];
const property = values.timers
  ? fc.property(timerPrograms(2 * requests), async (program) => {
      for (const each of variants) record(await compareTimersWithBruteForce(program, each, schedules));
    })
  : fc.property(programs(requests), async (program) => {
      for (const each of variants) record(await compareWithBruteForce(program, each, schedules));
    });
await fc.assert<unknown>(property, { numRuns: Number(values.programs), seed: Number(values.seed) });
console.log(`${total} programs with seed ${values.seed}, no disagreement:`, JSON.stringify(counts));
