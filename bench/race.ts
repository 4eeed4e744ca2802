/**
 * Claim: a schedule of ten steps costs at most 2 ms, including the callers' own Redis clients.
 * Run: npm run bench -- race
 */
import { Redis } from 'ioredis';
import { printGrid } from './part/table.ts';

const builtRaceUrl = new URL('../dist/race.js', import.meta.url).href;
const { explore } = (await import(builtRaceUrl)) as typeof import('tidelock/race');

const ROUNDS = 7;
const sharedClient = new Redis({ lazyConnect: true });
const store = { total: 0, add: async () => ++store.total };

async function runFiveTimes(step: () => Promise<unknown>): Promise<void> {
  for (let i = 0; i < 5; i++) await step();
}

/** Two callers with five conflicting steps each have 252 interleavings, none of which can be skipped. */
const CASES: Readonly<Record<string, (redis: Redis) => Promise<unknown>>> = {
  'a new ioredis client for each caller': (redis) => redis.incr('total'),
  "the application's own client": () => sharedClient.incr('total'),
  'a mock in `steps`': () => store.add(),
};

const rows = [['The steps use', 'CPU time per schedule']];
for (const [name, step] of Object.entries(CASES)) {
  const caller = () =>
    step.length > 0
      ? (redis: Redis) => runFiveTimes(() => step(redis))
      : () => runFiveTimes(() => step(sharedClient));
  let bestMs = Number.POSITIVE_INFINITY;
  for (let round = 0; round < ROUNDS; round++) {
    const before = process.cpuUsage();
    const { tried } = await explore({
      steps: { store },
      clients: [caller(), caller()],
      sharesMemory: false,
      schedules: 1_000,
    });
    const { user, system } = process.cpuUsage(before);
    bestMs = Math.min(bestMs, (user + system) / 1000 / tried);
  }
  rows.push([name, `${bestMs.toFixed(2)} ms`]);
}
printGrid('A schedule of ten steps', rows);

// With shared variables, the same two callers on one client have 924 more schedules.
const createCounterScenario = () => () => runFiveTimes(() => sharedClient.incr('total'));
const startedAt = performance.now();
const { tried, isComplete } = await explore({
  clients: [createCounterScenario(), createCounterScenario()],
  seconds: 60,
});
const seconds = ((performance.now() - startedAt) / 1000).toFixed(2);
console.log(
  `${isComplete ? 'a complete' : 'an incomplete'} search with shared variables: ${tried} schedules in ${seconds} s`,
);
