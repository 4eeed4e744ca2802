/**
 * Claim: idle locks with a long TTL cost next to nothing, also while a server is down, and none is lost. Each setup gets its own
 * process and servers. Pass the `dist` of another build to compare.
 * Run: npm run ts -- bench/lock/idle.ts [../release/dist] [--locks 100000] [--seconds 20] [--only PATTERN]
 */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import { parseArgs } from 'node:util';
import { Cluster, Redis } from 'ioredis';
import type DropIn from 'tidelock/node-redlock';
import type { Redlock } from 'tidelock/redlock';
import { findFreePort, type ServerProcess, startRedis, startRedisOn } from '../part/server-process.ts';
import { printGrid } from '../part/table.ts';
import { startServers } from './setup.ts';

const { values, positionals } = parseArgs({
  options: {
    locks: { type: 'string', default: '100000' },
    seconds: { type: 'string', default: '20' },
    only: { type: 'string', default: '' },
    child: { type: 'string' },
  },
  allowPositionals: true,
});
const [dist = 'dist'] = positionals;

const HOUR_MS = 3_600_000;
const LOCKS_AT_ONCE = 500;
/** V8 compacts the heap a few times after it has grown, which would outweigh all the work of idle locks. */
const SETTLE_MS = 40_000;

/** What happens to the servers at the start of each measurement. */
const PHASES = {
  healthy: () => {},
  'first hung': ([first]) => void process.kill(first!.pid, 'SIGSTOP'),
  'first back': ([first]) => void process.kill(first!.pid, 'SIGCONT'),
  'last down': (servers) => servers.at(-1)!.stop(),
  'last restarted empty': async (servers) => {
    const { port, stop } = servers.pop()!;
    stop();
    await sleep(100);
    servers.push(await startRedisOn(port));
  },
  afterwards: () => {},
} satisfies Record<string, (servers: ServerProcess[]) => unknown>;

interface Setup {
  readonly servers: number | 'cluster';
  readonly api: 'acquire' | 'drop-in' | 'using';
  readonly phases: readonly (keyof typeof PHASES)[];
}

const SETUPS: Record<string, Setup> = {
  'one server': { servers: 1, api: 'acquire', phases: ['healthy', 'last restarted empty', 'afterwards'] },
  'one server, drop-in': { servers: 1, api: 'drop-in', phases: ['healthy', 'last down'] },
  'three servers': {
    servers: 3,
    api: 'acquire',
    phases: [
      'healthy',
      'last down',
      'last restarted empty',
      'afterwards',
      'first hung',
      'first back',
      'afterwards',
    ],
  },
  'three servers, drop-in': { servers: 3, api: 'drop-in', phases: ['healthy', 'last down'] },
  cluster: { servers: 'cluster', api: 'acquire', phases: ['healthy'] },
  'using, a tenth as many': { servers: 1, api: 'using', phases: ['healthy'] },
};

/** One node has all slots, because the cost depends on the slots and not on the nodes. */
async function startCluster(): Promise<ServerProcess[]> {
  const dir = mkdtempSync(join(tmpdir(), 'idle-locks-'));
  process.once('exit', () => rmSync(dir, { recursive: true, force: true }));
  const bus = ['--cluster-port', String(await findFreePort()), '--cluster-announce-ip', '127.0.0.1'];
  const server = await startRedis('--cluster-enabled', 'yes', '--dir', dir, ...bus);
  const admin = new Redis(server.port);
  await admin.call('CLUSTER', 'ADDSLOTSRANGE', 0, 16_383);
  while (!(await admin.cluster('INFO')).includes('cluster_state:ok')) await sleep(100);
  return [server];
}

/** Acquires the locks, and returns a function that counts the lost ones, if the API can tell. */
async function holdLocks({ api }: Setup, clients: (Redis | Cluster)[]): Promise<() => number | string> {
  const load = (file: string) => import(pathToFileURL(resolve(dist, file)).href);
  const locks: Redlock = api === 'drop-in' ? undefined : new (await load('redlock.js')).Redlock(clients);
  const dropIn: DropIn = api === 'drop-in' && new (await load('node-redlock.js')).default(clients);
  const checks: (() => boolean)[] = [];
  const acquire = {
    'drop-in': (name: string) => dropIn.acquire([name], HOUR_MS),
    acquire: async (name: string) => {
      const lock = await locks.acquire(name, HOUR_MS);
      checks.push(() => lock.isHeld);
    },
    using: (name: string) =>
      new Promise((started) => {
        const work = ({ signal }: { signal: AbortSignal }) =>
          new Promise(() => started(checks.push(() => !signal.aborted)));
        locks.using(name, HOUR_MS, work).catch(() => {});
      }),
  }[api];
  // On a busy machine, one garbage collection can outlast a round.
  const acquireWithRetry = (name: string) => acquire(name).catch(() => acquire(`${name}:again`));
  const count = Number(values.locks) / (api === 'using' ? 10 : 1);
  await acquire('first');
  for (let done = 0; done < count; done += LOCKS_AT_ONCE)
    await Promise.all(
      Array.from({ length: LOCKS_AT_ONCE }, (_, index) => acquireWithRetry(`message:${done + index}`)),
    );
  return () => (api === 'drop-in' ? '' : checks.filter((isHeld) => !isHeld()).length);
}

async function measure(name: string): Promise<string[][]> {
  const setup = SETUPS[name]!;
  const servers = await (setup.servers === 'cluster' ? startCluster() : startServers(setup.servers));
  const connect = ({ port }: ServerProcess) =>
    setup.servers === 'cluster' ? new Cluster([{ host: '127.0.0.1', port }]) : new Redis(port);
  const clients = servers.map((server) => connect(server).on('error', () => {}));
  const countLost = await holdLocks(setup, clients);
  // The middle one of three servers never fails.
  const admin = new Redis(servers[servers.length >> 1]!.port).on('error', () => {});
  const countCommands = async () =>
    Number(/total_commands_processed:(\d+)/.exec(await admin.info('stats'))?.[1]);
  await sleep(SETTLE_MS);
  const rows: string[][] = [];
  for (const phase of setup.phases) {
    const [startMs, cpu] = [performance.now(), process.cpuUsage()];
    await PHASES[phase](servers);
    const isUp = servers.length > 1 || phase !== 'last down';
    const commandsBefore = isUp ? await countCommands() : 0;
    await sleep(Number(values.seconds) * 1_000);
    const [{ user, system }, ms] = [process.cpuUsage(cpu), performance.now() - startMs];
    const commands = isUp ? (await countCommands()) - commandsBefore : 0;
    const figures = [
      ((user + system) / 10 / ms).toFixed(1),
      Math.round((commands * 1_000) / ms),
      countLost(),
    ];
    rows.push([name, phase, ...figures.map((figure) => figure.toLocaleString('en'))]);
  }
  return rows;
}

if (values.child !== undefined) console.log(JSON.stringify(await measure(values.child)));
else {
  const measureInNewProcess = (name: string): string[][] =>
    JSON.parse(
      String(
        execFileSync(process.execPath, [...process.execArgv, ...process.argv.slice(1), '--child', name]),
      ),
    );
  const names = Object.keys(SETUPS).filter((name) => new RegExp(values.only).test(name));
  const header = ['', 'Servers', 'CPU, % of a core', 'Commands a second on one server', 'Locks lost so far'];
  printGrid(`${values.locks} idle locks`, [header, ...names.flatMap(measureInNewProcess)]);
}
process.exit(0);
