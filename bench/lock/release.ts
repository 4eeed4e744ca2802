/**
 * Claim: the locks need no more CPU time than in another build of this package, such as a release. Both builds alternate in one
 * process, so that changes in the machine's speed affect both. V8 optimises each process differently, so the result is the
 * median of several. Pass a copy of `dist` to see the noise. Run: npm run ts -- bench/lock/release.ts ../release/dist [--runs 7]
 */
import { execFileSync } from 'node:child_process';
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { parseArgs } from 'node:util';
import { Redis } from 'ioredis';
import type { Redlock } from 'tidelock/redlock';
import { median } from '../part/table.ts';
import { readServerMicros, startServers } from './setup.ts';

const { values, positionals } = parseArgs({
  options: {
    runs: { type: 'string', default: '7' },
    only: { type: 'string', default: '' },
    child: { type: 'string' },
  },
  allowPositionals: true,
});

/** Each of `clients` runs `callers` loops. Contended ones all lock the same name. */
const WORKLOADS = {
  plain: { servers: 1, clients: 1, callers: 1, locksEach: 400, isContended: false },
  'plain, 64 at once': { servers: 1, clients: 1, callers: 64, locksEach: 40, isContended: false },
  'read lock': { servers: 1, clients: 1, callers: 1, locksEach: 400, isContended: false },
  contended: { servers: 1, clients: 8, callers: 1, locksEach: 25, isContended: true },
  quorum: { servers: 3, clients: 1, callers: 1, locksEach: 200, isContended: false },
  'quorum, 64 at once': { servers: 3, clients: 1, callers: 64, locksEach: 30, isContended: false },
};
const NAMES = (Object.keys(WORKLOADS) as (keyof typeof WORKLOADS)[]).filter((name) =>
  name.includes(values.only),
);
const WARM_ROUNDS = 15;
const ROUNDS = 40;

/** The CPU time of this process and of the servers, in microseconds per lock. */
type Cost = readonly [client: number, server: number];

const PARTS = ['client', 'Redis', 'both'];
/** One for each of `PARTS`. */
type Ratios = readonly number[];

async function prepare(
  dist: string,
  name: keyof typeof WORKLOADS,
  ports: readonly number[],
): Promise<() => Promise<Cost>> {
  const { servers, clients, callers, locksEach, isContended } = WORKLOADS[name];
  const build = (await import(pathToFileURL(resolve(dist, 'redlock.js')).href)) as {
    Redlock: typeof Redlock;
  };
  const connect = () => ports.slice(0, servers).map((port) => new Redis(port));
  // Otherwise one build's locks would change the record that the other reads.
  const prefix = dist === 'dist' ? 'own:' : 'old:';
  const admins = connect();
  const all = Array.from({ length: clients }, () => new build.Redlock(connect(), { prefix }));
  const readMicros = async (): Promise<Cost> => {
    const each = await Promise.all(admins.map(readServerMicros));
    const { user, system } = process.cpuUsage();
    return [user + system, each.reduce((sum, micros) => sum + micros)];
  };
  const options = { shared: name === 'read lock' };
  const loop = async (locks: Redlock, caller: number) => {
    for (let i = 0; i < locksEach; i++)
      await locks.using(isContended ? 'hot' : `name-${caller}`, options, () => {});
  };
  return async () => {
    const before = await readMicros();
    await Promise.all(
      all.flatMap((locks) => Array.from({ length: callers }, (_, caller) => loop(locks, caller))),
    );
    const after = await readMicros();
    const count = clients * callers * locksEach;
    return [(after[0] - before[0]) / count, (after[1] - before[1]) / count];
  };
}

/** Returns the median cost of this build, divided by that of the other in the same round. */
async function compare(name: keyof typeof WORKLOADS): Promise<Ratios> {
  const servers = await startServers(WORKLOADS[name].servers);
  const ports = servers.map(({ port }) => port);
  const [runOwn, runOther] = [
    await prepare('dist', name, ports),
    await prepare(positionals[0]!, name, ports),
  ];
  const ratios: Ratios[] = [];
  for (let round = 0; round < WARM_ROUNDS + ROUNDS; round++) {
    const early = round % 2 === 0 ? await runOther() : undefined;
    const [own, other] = [await runOwn(), early ?? (await runOther())];
    if (round >= WARM_ROUNDS)
      ratios.push([own[0] / other[0], own[1] / other[1], (own[0] + own[1]) / (other[0] + other[1])]);
  }
  for (const server of servers) server.stop();
  return PARTS.map((_, part) => median(ratios.map((each) => each[part]!)));
}

if (values.child !== undefined) {
  console.log(JSON.stringify(await compare(values.child as keyof typeof WORKLOADS)));
  process.exit();
}
const describe = (ratios: readonly number[]) =>
  `${median(ratios).toFixed(3)} (${Math.min(...ratios).toFixed(2)} to ${Math.max(...ratios).toFixed(2)})`;
console.log('CPU time per lock, relative to the other build');
for (const name of NAMES) {
  const argv = [...process.execArgv, ...process.argv.slice(1), '--child', name];
  const costs = Array.from(
    { length: Number(values.runs) },
    (): Ratios => JSON.parse(execFileSync(process.execPath, argv).toString()),
  );
  const cells = PARTS.map((label, part) => `${label} ${describe(costs.map((each) => each[part]!))}`);
  console.log(name.padEnd(20), cells.join('   '));
}
