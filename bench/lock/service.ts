/**
 * Locks as a service takes them: 16 clients in four processes, a round trip to Redis, and 20 ms of work under each lock. The libraries
 * take turns, each with its own processes, and every figure is the median of its turns.
 *
 *   npm run ts -- bench/lock/service.ts [PATTERN OF WORKLOADS]
 */
import { type ChildProcess, fork } from 'node:child_process';
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { Redis } from 'ioredis';
import { median, printGrid } from '../part/table.ts';
import {
  ALL_CONTENDERS,
  type Contender,
  PERMITS,
  SEMAPHORE_CONTENDERS,
  USING_CONTENDER,
} from './contender.ts';
import { readServerMicros, startDelayProxies, startServers } from './setup.ts';

const PROCESSES = 4;
const CLIENTS_PER_PROCESS = 4;
const WORK_MS = 20;
/** The proxy's own hops and the imprecision of its sleep add the rest of the round trip. */
const DELAY_MS = 0.35;
const WARM_UP_MS = 6_000;
const TURN_MS = 2_000;
const TURNS = 5;

const MUTEXES = [
  USING_CONTENDER,
  ...ALL_CONTENDERS.filter(({ name }) => /^(redlock 5[^,]*|redis-semaphore)$/.test(name)),
];
/** `holders` is how many can have the one contended name at once. Without it, every lock has a new name. */
const WORKLOADS: Record<string, { servers: number; contenders: readonly Contender[]; holders?: number }> = {
  'free locks, one server': { servers: 1, contenders: MUTEXES },
  'free locks, three servers': { servers: 3, contenders: MUTEXES },
  'one busy lock': { servers: 1, contenders: MUTEXES, holders: 1 },
  'four busy permits': { servers: 1, contenders: SEMAPHORE_CONTENDERS, holders: PERMITS },
};

interface Turn {
  /** For each lock, the time of the whole call without its work. */
  readonly addedMs: number[];
  /** The time that locks were held before the turn's end. */
  heldMs: number;
  cpuMicros: number;
}

/** Connects this process's clients, and returns a function that runs them for a time. */
function prepareClients(workload: string, library: string, ports: readonly number[]) {
  const { contenders, holders } = WORKLOADS[workload]!;
  const contender = contenders.find(({ name }) => name === library)!;
  const usings = Array.from({ length: CLIENTS_PER_PROCESS }, () => {
    const clients = ports.map((port) => new Redis(port));
    const acquire = contender.createAcquire(clients, true);
    const acquireAndRelease = (name: string, work: () => Promise<void>) =>
      acquire(name).then((release) => work().then(release));
    return contender.createUsing?.(clients) ?? acquireAndRelease;
  });
  let orders = 0;
  return async (ms: number): Promise<Turn> => {
    const turn: Turn = { addedMs: [], heldMs: 0, cpuMicros: 0 };
    const [endMs, cpuBefore] = [performance.now() + ms, process.threadCpuUsage()];
    const serve = async (using: (typeof usings)[number]) => {
      // Requests don't arrive in step.
      await sleep(Math.random() * WORK_MS);
      for (let calledMs = performance.now(); calledMs < endMs; calledMs = performance.now()) {
        await using(holders ? library : `order:${process.pid}:${orders++}`, async () => {
          const startMs = performance.now();
          await sleep(WORK_MS);
          calledMs += performance.now() - startMs;
          turn.heldMs += Math.max(0, Math.min(performance.now(), endMs) - startMs);
        });
        turn.addedMs.push(performance.now() - calledMs);
      }
    };
    await Promise.all(usings.map(serve));
    const { user, system } = process.threadCpuUsage(cpuBefore);
    return { ...turn, cpuMicros: user + system };
  };
}

async function runTurn(children: readonly ChildProcess[], admins: readonly Redis[], ms: number) {
  const readServers = async () => (await Promise.all(admins.map(readServerMicros))).reduce((a, b) => a + b);
  const before = await readServers();
  for (const child of children) child.send(ms);
  const turns = await Promise.all(
    children.map(async (child): Promise<Turn> => (await once(child, 'message'))[0]),
  );
  const addedMs = turns.flatMap((turn) => turn.addedMs).sort((a, b) => a - b);
  const sum = (field: 'heldMs' | 'cpuMicros') => turns.reduce((total, turn) => total + turn[field], 0);
  return {
    medianMs: median(addedMs),
    p99Ms: addedMs[Math.floor(0.99 * addedMs.length)]!,
    clientMicros: sum('cpuMicros') / addedMs.length,
    serverMicros: ((await readServers()) - before) / addedMs.length,
    heldPercent: (100 * sum('heldMs')) / ms,
  };
}

async function measure(workload: string): Promise<string[][]> {
  const { servers: count, contenders, holders } = WORKLOADS[workload]!;
  const servers = await startServers(count);
  const admins = servers.map(({ port }) => new Redis(port));
  const ports = await startDelayProxies(
    servers.map(({ port }) => port),
    DELAY_MS,
  );
  const libraries = [];
  for (const { name } of contenders) {
    const args = ['--serve', workload, name, ...ports.map(String)];
    const children = Array.from({ length: PROCESSES }, () => fork(fileURLToPath(import.meta.url), args));
    await Promise.all(children.map((child) => once(child, 'message')));
    await runTurn(children, admins, WARM_UP_MS);
    libraries.push({ name, children, turns: [] as Awaited<ReturnType<typeof runTurn>>[] });
  }
  for (let turn = 0; turn < TURNS; turn++)
    for (const { children, turns } of libraries) turns.push(await runTurn(children, admins, TURN_MS));
  for (const child of libraries.flatMap(({ children }) => children)) child.kill();
  for (const admin of admins) admin.disconnect();
  for (const server of servers) server.stop();
  return libraries.map(({ name, turns }) => {
    const find = (field: keyof (typeof turns)[number]) => median(turns.map((turn) => turn[field]));
    const format = (value: number) =>
      value.toLocaleString('en', { maximumFractionDigits: value < 10 ? 1 : 0 });
    const figures = (['medianMs', 'p99Ms', 'clientMicros', 'serverMicros'] as const).map((field) =>
      format(find(field)),
    );
    return [
      workload,
      name.replace(/,.*| [\d.]+-beta.*/, ''),
      ...figures,
      holders ? `${format(find('heldPercent') / holders)}%` : '',
    ];
  });
}

const [first = '', workload = '', library = '', ...ports] = process.argv.slice(2);
if (first === '--serve') {
  const run = prepareClients(workload, library, ports.map(Number));
  process
    .on('message', async (ms: number) => process.send?.(await run(ms)))
    .on('disconnect', () => process.exit());
  process.send?.('ready');
} else {
  const rows = [
    ['Workload', 'Library', 'Median, ms', 'p99, ms', 'Client CPU, µs', 'Redis CPU, µs', 'In use'],
  ];
  for (const name of Object.keys(WORKLOADS).filter((each) => each.match(first)))
    rows.push(...(await measure(name)));
  printGrid(`${PROCESSES * CLIENTS_PER_PROCESS} clients, ${WORK_MS} ms of work`, rows);
  process.exit(0);
}
