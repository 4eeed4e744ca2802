/**
 * The long random walk over replication (see walk.ts):
 *
 *   npm run soak -- replication [--steps 20000] [--seed 1]     in this process, on a virtual clock
 *   npm run soak -- replication --sockets [--steps 1000]       server processes, also mixed with Redis and Valkey
 *   npm run soak -- replication --sockets --release CLI_JS     adds a setup with an earlier release
 *   npm run soak -- replication --setups cluster,tidelock      only these setups (see setups.ts)
 *
 * It runs many short walks with consecutive seeds. A seed fixes a walk's choices, but not the timing of disks and sockets.
 */
import { resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { SEED } from '../../../support/seed.ts';
import { IN_PROCESS_SETUPS, runWalk, type Setups, SOCKET_SETUPS, withRelease } from './setups.ts';

const STEPS_PER_WALK = 50;
const PROGRESS_LINES = 10;

const { values } = parseArgs({
  options: {
    steps: { type: 'string' },
    seed: { type: 'string', default: SEED },
    sockets: { type: 'boolean', default: false },
    release: { type: 'string' },
    setups: { type: 'string' },
    // Walks over sockets mostly wait for replicas to reconnect, so several can run at once.
    parallel: { type: 'string' },
  },
});

const socketSetups = {
  ...SOCKET_SETUPS,
  ...(values.release && { release: withRelease(resolve(values.release)) }),
};
const setups: Setups = { ...IN_PROCESS_SETUPS, ...socketSetups };
const names = values.setups?.split(',') ?? Object.keys(values.sockets ? socketSetups : IN_PROCESS_SETUPS);
const unknown = names.find((name) => !Object.hasOwn(setups, name));
if (unknown !== undefined)
  throw new Error(`unknown setup ${unknown}: choose from ${Object.keys(setups).join(', ')}`);

const walkCount = Math.ceil(Number(values.steps ?? (values.sockets ? 1000 : 20_000)) / STEPS_PER_WALK);
const totals = Object.fromEntries(
  names.map((name) => [name, { walks: 0, failures: 0, steps: 0, requests: 0, comparisons: 0 }]),
);
const startMs = performance.now();
let started = 0;

async function runWalks(): Promise<void> {
  while (started < walkCount) {
    const name = names[started % names.length]!;
    const seed = Number(values.seed) + started++;
    const total = totals[name]!;
    total.walks++;
    if (started % Math.ceil(walkCount / PROGRESS_LINES) === 0) console.log(`walk ${started} of ${walkCount}`);
    try {
      const tally = await runWalk(setups[name]!, { seed, steps: STEPS_PER_WALK });
      for (const figure of ['steps', 'requests', 'comparisons'] as const) total[figure] += tally[figure];
    } catch (error) {
      total.failures++;
      process.exitCode = 1;
      const release = name === 'release' ? ` --release ${values.release}` : '';
      console.error(
        `${(error as Error).message}\nTo reproduce: npm run soak -- replication --setups ${name}${release} --seed ${seed} --steps 1\n`,
      );
    }
  }
}

await Promise.all(Array.from({ length: Number(values.parallel ?? (values.sockets ? 8 : 1)) }, runWalks));
console.table(totals);
const sumOf = (figure: 'steps' | 'failures') =>
  Object.values(totals).reduce((sum, total) => sum + total[figure], 0);
const seconds = Math.round((performance.now() - startMs) / 1000);
const seeds = `${values.seed} to ${Number(values.seed) + walkCount - 1}`;
console.log(
  `${sumOf('failures')} of ${walkCount} walks failed, and ${sumOf('steps')} steps passed, in ${seconds} s with seeds ${seeds}`,
);
