/**
 * Service runs (test/support/lab/service) for as long as there is time, printing every violation inside the assumptions:
 *   npm run lab -- services [--seconds 60] [--seed 1] [--short]
 *   npm run lab -- services --trace --seed 17       prints the plan and every message of one run
 */
import { parseArgs } from 'node:util';
import { planFor, SHORT_RUNS } from '../support/lab/service/plan.ts';
import { simulate } from '../support/lab/service/simulation.ts';
import { SEED } from '../support/seed.ts';

const REPORT_EVERY = 1_000;

const { values } = parseArgs({
  options: {
    seconds: { type: 'string', default: '60' },
    seed: { type: 'string', default: SEED },
    short: { type: 'boolean', default: false },
    trace: { type: 'boolean', default: false },
  },
});
const firstSeed = Number(values.seed);
const space = values.short ? SHORT_RUNS : {};
const totals = new Map<string, number>();

function add(name: string, count = 1): void {
  totals.set(name, (totals.get(name) ?? 0) + count);
}

function report(): void {
  console.log(`from seed ${firstSeed}: ${[...totals].map(([name, count]) => `${count} ${name}`).join(', ')}`);
}

async function search(): Promise<void> {
  const endMs = performance.now() + Number(values.seconds) * 1_000;
  add('seeds', 0);
  add('violations', 0);
  for (let seed = firstSeed; performance.now() < endMs; seed++) {
    const plan = planFor(seed, space);
    const { violations, counts } = await simulate(plan);
    add('seeds');
    for (const [name, count] of Object.entries(counts)) add(name, count);
    for (const limit of new Set(violations.map(({ limit }) => limit)))
      add(limit ? `beyond (${limit})` : 'violations');
    const bug = violations.find(({ limit }) => limit === undefined);
    if (bug !== undefined) {
      const setting = [
        plan.workload,
        plan.instances.length,
        plan.identity,
        ...plan.losses.map(({ kind }) => kind),
      ];
      console.log(`seed ${seed} (${setting.join(' ')}): ${bug.guarantee}, ${bug.text}`);
      process.exitCode = 1;
    }
    if ((seed - firstSeed + 1) % REPORT_EVERY === 0) report();
  }
  report();
}

if (values.trace) {
  const plan = planFor(firstSeed, space);
  console.log(JSON.stringify(plan));
  console.log((await simulate(plan, {}, console.log)).violations);
} else await search();
