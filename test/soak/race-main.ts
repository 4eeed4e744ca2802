/** Compares the race explorer with brute force: `npm run soak -- races [--programs 10000] [--requests 4] [--seed 1]`. */
import { parseArgs } from 'node:util';
import fc from 'fast-check';
import { compareWithBruteForce, createConnections, programs } from '../support/race/brute-force.ts';

const { values } = parseArgs({
  options: {
    programs: { type: 'string', default: '10000' },
    requests: { type: 'string', default: '4' },
    schedules: { type: 'string', default: '2000' },
    seed: { type: 'string', default: '1' },
  },
});
const connections = createConnections();
const counts: Record<string, number> = {};
let total = 0;
// Many programs share nothing or are too large, and `explore` warns about each.
console.warn = () => {};
await fc.assert(
  fc.asyncProperty(programs(Number(values.requests)), async (program) => {
    const verdict = await compareWithBruteForce(program, connections, Number(values.schedules));
    counts[verdict] = (counts[verdict] ?? 0) + 1;
    if (++total % 1_000 === 0) console.log(total, JSON.stringify(counts));
  }),
  { numRuns: Number(values.programs), seed: Number(values.seed) },
);
console.log(`${total} programs with seed ${values.seed}, no disagreement:`, JSON.stringify(counts));
