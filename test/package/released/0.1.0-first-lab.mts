/** Written for the first release: the lab, with plans and search spaces in which everything is named. */
import fc from 'fast-check';
import {
  type ClientAdapter,
  type ClientDoor,
  EnginePool,
  type Fault,
  type Finding,
  type History,
  judge,
  LIBRARIES,
  type Plan,
  type PortAdapter,
  type PortDoor,
  planArbitrary,
  planner,
  planOf,
  readHistory,
  readToken,
  renderPage,
  repeat,
  reportJson,
  run,
  type SearchSpace,
  search,
  shrink,
  tellStory,
  tidelockAdapter,
  type Verdict,
  type Workload,
  writeHistory,
  writeTimeline,
  writeToken,
} from 'tidelock/lab';

const workload: Workload = {
  resources: 1,
  rounds: 2,
  ttlMs: 1_000,
  waitMs: 3_000,
  thinkMs: 20,
  workMs: 40,
  extends: 0,
  overruns: 0,
  releasesTwice: 0,
  abandons: 0,
  aborts: 0,
  uses: 0,
};
const fault: Fault = { kind: 'pause', node: 'c1', atMs: 10, forMs: 20 };
const plan: Plan = {
  instances: 3,
  clients: 2,
  workload,
  network: { leastUs: 200, mostUs: 2_000, lossShare: 0, jitterShare: 1 },
  clocks: { driftPpm: 0, offsetMs: 0 },
  faults: [fault],
  late: [],
  healMs: 0,
  assumptions: {
    clockRateBound: 0.005,
    clockStepUs: 0,
    amnesia: 0,
    evictions: 0,
    pauseUs: 60_000_000,
    delayUs: 1_000_000,
  },
  promises: { settleUs: 30_000_000, progressUs: 30_000_000, orphanUs: 2_000_000 },
};
const adapter = tidelockAdapter();
const pool = new EnginePool();
const history: History = await run({ seed: 1, plan, adapter, pool });
const verdict: Verdict = judge(history);
console.log(verdict.status, verdict.violations.length); // kept 0
console.log(readHistory(writeHistory(history)).events.length === history.events.length); // true
console.log(tellStory(history, verdict).length > 0, writeTimeline(history, verdict).includes('c1')); // true true
console.log(renderPage(history, verdict).startsWith('<!doctype html>')); // true

const replay = { library: adapter.name, level: 'port', seed: 1, plan } as const;
const read = readToken(writeToken(replay));
console.log(read.plan.workload.rounds, (await repeat(adapter, read)).events.length > 0); // 2 true
const smallest = await shrink(plan, ({ faults }) => Promise.resolve(faults.length === 1));
console.log(smallest.plan.clients, smallest.plan.workload.rounds, smallest.isSmallest); // 1 1 true

const space: SearchSpace = {
  instances: [3],
  clients: [2],
  ttlMs: [200],
  rounds: 3,
  faults: ['pause', 'partition'],
  habits: ['extends'],
  mostFaults: 2,
  assume: plan.assumptions,
  promises: {},
  beyond: [],
};
const drawn: Plan = planner(fc, space)(7);
const [other] = fc.sample(planArbitrary(fc, space), { seed: 7, numRuns: 1 });
console.log(JSON.stringify(drawn) === JSON.stringify(other), planOf({ clients: 2 }).clients); // true 2
const { tally, findings } = await search({ adapter, planOf: planner(fc, space), seeds: 3 });
const found: readonly Finding[] = findings;
console.log(tally.runs, found.length, reportJson([tally]).includes('"tidelock"')); // 3 0 true

/** A lock without any safety, brought by each kind of adapter. */
const careless = (take: () => void) => ({
  acquire: () => Promise.resolve(take()),
  release: () => Promise.resolve(),
  remainingMs: () => 100,
  isRefusal: () => false,
});
const readLock = () => undefined;
const byPort: PortAdapter = {
  name: 'careless',
  fenced: false,
  readLock,
  start: ({ instances, terms, world }: PortDoor) =>
    careless(() => void (instances.length + terms.ttlMs + world.nowMs())),
};
const byClient: ClientAdapter = {
  name: 'careless',
  fenced: false,
  client: 'ioredis',
  readLock,
  startOn: ({ clients, terms }: ClientDoor) => careless(() => void (clients.length + terms.ttlMs)),
};
const broken: boolean[] = [];
for (const each of [byPort, byClient]) {
  const { violations } = judge(await run({ seed: 1, plan, adapter: each, pool }));
  broken.push(violations.some(({ promise }) => promise === 'exclusion'));
}
console.log(broken); // [ true, true ]
console.log(LIBRARIES.some(({ name }) => name === 'redlock@5')); // true
process.exit();
