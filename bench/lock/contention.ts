/**
 * 16 workers contend for one lock, or for a semaphore's permits, and hold it for a millisecond. Reports locks per second, the worst run, the ratio
 * between the luckiest and the unluckiest worker, and commands and CPU time per instance for each lock. The workers run once with
 * one shared client, and once with a client and connections each. With irregular arrivals, each worker pauses for a
 * random time after releasing, so that demand roughly matches capacity. `--one-server [PATTERN]` only runs
 * workers with a client each on one server, for the libraries whose names match.
 */
import { execFileSync } from 'node:child_process';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { Redis } from 'ioredis';
import { median, printGrid } from '../part/table.ts';
import { ALL_CONTENDERS, type Contender, PERMITS, SEMAPHORE_CONTENDERS } from './contender.ts';
import { type ConnectedLibrary, connectLibrary, readServerMicros, startServers } from './setup.ts';

const THIS_FILE = fileURLToPath(import.meta.url);
const CONTENDERS = [...ALL_CONTENDERS, ...SEMAPHORE_CONTENDERS];
const WORKER_COUNT = 16;
const HELD_MS = 1;
/** The mean of the exponentially distributed pauses. */
const PAUSE_MS = 25;
const RUN_MS = 1_500;
const RUNS = 5;
/** Some libraries leave callers waiting forever, so a run abandons them this long after its time is up. */
const GRACE_MS = 500;
/** A worker that never got the lock counts as one lock, so that ratios stay finite. */
const MIN_LOCKS_PER_WORKER = 1;

interface Run {
  readonly rate: number;
  readonly unfairnessRatio: number;
  readonly commands: number;
  readonly serverMicros: number;
}

/** `shared`: all workers have one client. `each`: a client each. `irregular`: the same, with pauses. */
type ClientSetup = 'shared' | 'each' | 'irregular';

async function measureRun(
  players: readonly ConnectedLibrary[],
  admins: readonly Redis[],
  resource: string,
  setting: ClientSetup,
): Promise<Run> {
  const counts = new Array<number>(WORKER_COUNT).fill(0);
  const distinct = new Set(players);
  const sent = () => [...distinct].reduce((all, player) => all + player.commands(), 0);
  const readCost = async () => ({
    commands: sent(),
    micros: (await Promise.all(admins.map(readServerMicros))).reduce((all, each) => all + each),
  });
  const before = await readCost();
  const costAtEnd = sleep(RUN_MS).then(readCost);
  const endMs = performance.now() + RUN_MS;
  const work = async (index: number) => {
    while (performance.now() < endMs) {
      const letGo = await players[index]!.acquire(resource).catch(() => undefined);
      if (letGo === undefined) continue;
      if (performance.now() > endMs) return void letGo().catch(() => {});
      counts[index] = (counts[index] ?? 0) + 1;
      await new Promise((resolve) => setTimeout(resolve, HELD_MS));
      await letGo().catch(() => {});
      if (setting === 'irregular')
        await new Promise((resolve) => setTimeout(resolve, -PAUSE_MS * Math.log(1 - Math.random())));
    }
  };
  const patience = new Promise((resolve) => setTimeout(resolve, RUN_MS + GRACE_MS));
  await Promise.race([Promise.all(counts.map((_, index) => work(index))), patience]);
  const total = counts.reduce((all, count) => all + count, 0);
  const after = await costAtEnd;
  const perLock = (cost: number) => cost / admins.length / Math.max(MIN_LOCKS_PER_WORKER, total);
  return {
    rate: (total * 1_000) / RUN_MS,
    unfairnessRatio: Math.max(...counts) / Math.max(MIN_LOCKS_PER_WORKER, Math.min(...counts)),
    commands: perLock(after.commands - before.commands),
    serverMicros: perLock(after.micros - before.micros),
  };
}

/**
 * Performs all runs of one library in its own process, so that its abandoned callers don't keep polling during the next
 * library's runs.
 */
async function measureInChildProcess(
  name: string,
  setting: ClientSetup,
  ports: readonly string[],
): Promise<Run[]> {
  const servers = ports.map((port) => ({ port: Number(port) }));
  const contender = CONTENDERS.find((each) => each.name === name) as Contender;
  const open = () => connectLibrary(contender, servers, true);
  const one = await open();
  const players = await Promise.all(
    Array.from({ length: WORKER_COUNT }, (_, i) => (setting === 'shared' || i === 0 ? one : open())),
  );
  const admins = servers.map(({ port }) => new Redis(port));
  const found: Run[] = [];
  for (let run = 0; run < RUNS; run++)
    found.push(await measureRun(players, admins, `hot-${name}-${run}`, setting));
  return found;
}

async function compare(instances: number, setting: ClientSetup, pattern = /./): Promise<void> {
  const servers = await startServers(instances);
  const ports = servers.map(({ port }) => String(port));
  const runs = new Map<string, Run[]>();
  for (const { name } of CONTENDERS.filter((each) => pattern.test(each.name))) {
    const args = [...process.execArgv, THIS_FILE, name, setting, ...ports];
    runs.set(name, JSON.parse(execFileSync(process.execPath, args, { encoding: 'utf8' })));
  }
  print(instances, setting, runs);
  for (const server of servers) server.stop();
}

function print(instances: number, setting: ClientSetup, runs: ReadonlyMap<string, readonly Run[]>): void {
  const whose = { shared: 'of one client', each: 'with a client each', irregular: 'that arrive irregularly' }[
    setting
  ];
  const rows = [...runs].map(([name, found]) => {
    const rates = found.map(({ rate }) => rate);
    return [
      name,
      median(rates).toFixed(0),
      Math.min(...rates).toFixed(0),
      median(found.map(({ unfairnessRatio }) => unfairnessRatio)).toFixed(2),
      median(found.map(({ commands }) => commands)).toFixed(1),
      median(found.map(({ serverMicros }) => serverMicros)).toFixed(0),
    ];
  });
  const head = [
    'library',
    'locks/s',
    `worst of ${RUNS}`,
    'luckiest/unluckiest',
    'commands per instance',
    'server µs',
  ];
  printGrid(
    `16 workers ${whose} on one resource held 1 ms, ${instances} instances; semaphores have ${PERMITS} permits`,
    [head, ...rows],
  );
}

const [name, setting, ...ports] = process.argv.slice(2);
if (name === '--one-server') await compare(1, 'each', new RegExp(setting ?? ''));
else if (name !== undefined) {
  process.stdout.write(JSON.stringify(await measureInChildProcess(name, setting as ClientSetup, ports)));
  process.exit();
} else {
  await compare(3, 'shared');
  for (const instances of [1, 5])
    for (const each of ['each', 'irregular'] as const) await compare(instances, each);
}
