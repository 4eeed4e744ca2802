/**
 * Saturated semaphores on one redis-server. There are twice as many workers as permits, spread evenly over the clients, and
 * each asks again as soon as it has released. A proxy adds each client's round trip.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { Redis } from 'ioredis';
import { printGrid } from '../part/table.ts';
import { type CreateTake, SEMAPHORES } from './semaphore.ts';
import { countCommands, readServerMicros, startDelayProxy, startServers } from './setup.ts';

interface Workload {
  readonly permits: number;
  /** The mean. Each hold lasts from half to one and a half times as long. */
  readonly holdMs: number;
  /** One for each client. */
  readonly roundTripsMs: readonly number[];
}

const WORKLOADS: readonly Workload[] = [
  { permits: 100, holdMs: 200, roundTripsMs: new Array(4).fill(10) },
  { permits: 10, holdMs: 20, roundTripsMs: [10, 10] },
  { permits: 100, holdMs: 500, roundTripsMs: new Array(20).fill(1) },
  { permits: 100, holdMs: 200, roundTripsMs: [1, 1, 10] },
  { permits: 1_000, holdMs: 500, roundTripsMs: new Array(10).fill(2) },
];
const WARM_UP_MS = 2_000;
const MEASURED_MS = 5_000;
const WAIT_MS = 60_000;

const [server] = await startServers(1);
const admin = new Redis(server!.port);
const portsByRoundTrip = new Map<number, number>();
for (const ms of new Set(WORKLOADS.flatMap(({ roundTripsMs }) => roundTripsMs)))
  portsByRoundTrip.set(ms, await startDelayProxy(server!.port, ms));

async function measure(
  create: CreateTake,
  { permits, holdMs, roundTripsMs }: Workload,
  name: string,
): Promise<string[]> {
  const clients = roundTripsMs.map((ms) => new Redis(portsByRoundTrip.get(ms)!));
  const count = countCommands(clients);
  const readCost = async () => ({ commands: count(), micros: await readServerMicros(admin) });
  const startMs = performance.now() + WARM_UP_MS;
  const endMs = startMs + MEASURED_MS;
  const grants = clients.map(() => 0);
  let [heldMs, longestWaitMs] = [0, 0];
  const workers = clients.flatMap((client, index) => {
    const take = create(client, permits, WAIT_MS);
    return Array.from({ length: Math.round((2 * permits) / clients.length) }, async () => {
      for (let askedAtMs = performance.now(); askedAtMs < endMs; askedAtMs = performance.now()) {
        const release = await take(name);
        const grantedAtMs = performance.now();
        if (grantedAtMs > startMs && grantedAtMs < endMs) grants[index]!++;
        // A worker that has starved since the warm-up counts too.
        if (grantedAtMs > startMs) longestWaitMs = Math.max(longestWaitMs, grantedAtMs - askedAtMs);
        await sleep(holdMs * (0.5 + Math.random()));
        heldMs += Math.max(0, Math.min(performance.now(), endMs) - Math.max(grantedAtMs, startMs));
        await release();
      }
    });
  });
  const before = await sleep(startMs - performance.now()).then(readCost);
  const after = await sleep(endMs - performance.now()).then(readCost);
  await Promise.all(workers);
  for (const client of clients) client.disconnect();
  const total = grants.reduce((sum, each) => sum + each);
  const percent = (share: number) => `${(100 * share).toFixed(1)}%`;
  return [
    percent(heldMs / permits / MEASURED_MS),
    longestWaitMs.toFixed(0),
    ((after.commands - before.commands) / total).toFixed(1),
    ((after.micros - before.micros) / total).toFixed(0),
    percent(grants.at(-1)! / total),
  ];
}

const rows = [];
for (const [index, workload] of WORKLOADS.entries()) {
  const { permits, holdMs, roundTripsMs } = workload;
  const title = `${permits}, ${roundTripsMs.length}, ${holdMs} ms, ${[...new Set(roundTripsMs)].join(' and ')} ms`;
  for (const [name, create] of Object.entries(SEMAPHORES))
    rows.push([title, name, ...(await measure(create, workload, `api-${index}`))]);
}
printGrid('Saturated semaphores, with the costs per grant', [
  [
    'Permits, clients, hold, round trip',
    'Library',
    'Permits in use',
    'Longest wait, ms',
    'Commands',
    'Redis CPU, µs',
    "Last client's share",
  ],
  ...rows,
]);
server!.stop();
process.exit();
