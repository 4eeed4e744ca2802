/**
 * A quorum of three servers while one is killed or frozen. Six clients share a process. Three workloads run at the same time, on
 * different names: a mutex that is in use for a third of the time, races for free locks, and winners of earlier races that hold
 * their locks for longer than the TTL. Each run gets a new process, so that one library's retries don't slow the next down.
 * Options: a pattern for the libraries, and one for the faults.
 */
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { Redis } from 'ioredis';
import { RedlockMutex } from 'redis-semaphore';
import Redlock5 from 'redlock';
import { ManualWorld } from '../../src/base/world.ts';
import { printGrid } from '../part/table.ts';
import { Redlock } from './contender.ts';
import { startDelayProxies, startServers } from './setup.ts';

const ROUND_TRIP_MS = 10;
const JITTER_MS = 0.5;
const TTL_MS = 4_000;
const RUN_MS = 12_000;
const HOLD_MS = 20;
/** The default of redis-semaphore. */
const POLL_MS = 10;
const RACES = 40;
/** A call that takes longer than this counts as failed. */
const MAX_WAIT_MS = 5_000;

/** Whether a client is next to a server, instead of a round trip away. In zones, most races split the votes. */
const LAYOUTS: Readonly<Record<string, (client: number, server: number) => boolean>> = {
  Equidistant: () => false,
  Zones: (client, server) => server === client % 3,
};

const FAULTS: Readonly<Record<string, NodeJS.Signals | undefined>> = {
  none: undefined,
  killed: 'SIGKILL',
  frozen: 'SIGSTOP',
};

/**
 * The peers have no timeouts of their own, so they need clients that fail fast. `socketTimeout` drops the connection to a frozen
 * server, whereas `commandTimeout` would delay every call. It equals the time that tidelock takes to notice one.
 */
const PEER_CLIENT_OPTIONS = { enableOfflineQueue: false, maxRetriesPerRequest: 0, socketTimeout: 200 };

/** Runs `work` under a lock. It resolves to false if the lock is taken, and rejects if it is lost. */
type Using = (name: string, waits: boolean, work: () => Promise<unknown>) => Promise<boolean>;

const LIBRARIES: Readonly<Record<string, (clients: Redis[]) => Using>> = {
  tidelock: (clients) => {
    const locks = new Redlock(clients, { ttlMs: TTL_MS });
    return async (name, waits, work) =>
      waits ? locks.using(name, work).then(() => true) : (await locks.tryUsing(name, work)).ran;
  },
  'redlock 5': createRedlock5,
  // redlock keeps its partial grants between its own retries, but releases them when a call fails.
  'redlock 5, in a loop': (clients) => {
    const using = createRedlock5(clients);
    return async (name, waits, work) => {
      const endMs = performance.now() + (waits ? MAX_WAIT_MS : 0);
      while (!(await using(name, false, work))) {
        if (performance.now() >= endMs) return false;
        await sleep(POLL_MS * (0.5 + Math.random()));
      }
      return true;
    };
  },
  'redis-semaphore': (clients) => async (name, waits, work) => {
    let isLost = false;
    const limit = waits ? { acquireTimeout: MAX_WAIT_MS } : { acquireAttemptsLimit: 1 };
    const mutex = new RedlockMutex(clients, name, {
      lockTimeout: TTL_MS,
      onLockLost: () => (isLost = true),
      ...limit,
    });
    if (!(await mutex.tryAcquire())) return false;
    await work();
    await mutex.release();
    if (isLost) throw new Error('lost');
    return true;
  },
};

function createRedlock5(clients: Redis[]): Using {
  const [trying, waiting] = [0, MAX_WAIT_MS / POLL_MS].map(
    (retryCount) => new Redlock5(clients, { retryCount, retryDelay: POLL_MS, retryJitter: POLL_MS / 2 }),
  );
  return (name, waits, work) => {
    let hasRun = false;
    const call = (waits ? waiting : trying)!.using([name], TTL_MS, async (signal) => {
      hasRun = true;
      await work();
      signal.throwIfAborted();
      return true;
    });
    return call.catch((error: unknown) => (hasRun ? Promise.reject(error) : false));
  };
}

const times = <T>(length: number, create: (index: number) => T) =>
  Array.from({ length }, (_, index) => create(index));
const within = (ms: number, call: Promise<boolean>) =>
  Promise.race([call.catch(() => undefined), sleep(ms, undefined, { ref: false })]);

/** Resolves to whether any client got the lock, and to whether the winner's call succeeded. */
async function race(clients: readonly Using[], name: string, holdMs: number) {
  let isWon = false;
  const work = () => {
    isWon = true;
    return sleep(holdMs);
  };
  const outcomes = await Promise.all(
    clients.map((using) =>
      sleep(ROUND_TRIP_MS * Math.random()).then(() => within(holdMs + MAX_WAIT_MS, using(name, false, work))),
    ),
  );
  return { isWon, isKept: outcomes.includes(true) };
}

/** Resolves to the wait of each call, which is `MAX_WAIT_MS` if it has failed. */
async function useMutex(clients: readonly Using[]): Promise<number[]> {
  // Every library gets the same arrivals, because their bursts decide the longest waits.
  const arrivals = new ManualWorld();
  const calls: Promise<number>[] = [];
  for (const endMs = performance.now() + RUN_MS; performance.now() < endMs;) {
    const startMs = performance.now();
    let waitMs = MAX_WAIT_MS;
    const work = () => {
      waitMs = performance.now() - startMs;
      return sleep(HOLD_MS);
    };
    calls.push(
      within(MAX_WAIT_MS, clients[Math.floor(clients.length * arrivals.random())]!('job', true, work)).then(
        () => waitMs,
      ),
    );
    await sleep(-3 * (HOLD_MS + ROUND_TRIP_MS) * Math.log(1 - arrivals.random()));
  }
  return (await Promise.all(calls)).sort((a, b) => a - b);
}

async function measure(library: string, layout: string, fault: string): Promise<string[]> {
  const [isNear, signal] = [LAYOUTS[layout]!, FAULTS[fault]];
  const options = library === 'tidelock' ? {} : PEER_CLIENT_OPTIONS;
  const servers = await startServers(3);
  const distant = await startDelayProxies(
    servers.map(({ port }) => port),
    ROUND_TRIP_MS,
    JITTER_MS,
  );
  const connections = times(6, (client) =>
    servers.map(({ port }, at) =>
      new Redis(isNear(client, at) ? port : distant[at]!, options).on('error', () => {}),
    ),
  );
  await Promise.all(connections.flat().map((connection) => once(connection, 'ready')));
  const clients = connections.map(LIBRARIES[library]!);
  for (const using of clients) await using('warm', true, () => sleep(50));
  const holders = Promise.all(
    times(RACES, (index) => sleep(25 * index).then(() => race(clients, `held${index}`, RUN_MS))),
  );
  await sleep(2_000);
  if (signal !== undefined) process.kill(servers[0]!.pid, signal);
  await sleep(1_000);
  const races = Promise.all(
    times(RACES, (index) => sleep((RUN_MS / RACES) * index).then(() => race(clients, `free${index}`, 200))),
  );
  const waitsMs = await useMutex(clients);
  const winners = (await holders).filter(({ isWon }) => isWon);
  const unwon = (await races).filter(({ isWon }) => !isWon);
  const slowMs = waitsMs[Math.floor((waitsMs.length - 1) * 0.99)]!;
  return [
    slowMs >= MAX_WAIT_MS
      ? `over ${MAX_WAIT_MS.toLocaleString('en')}`
      : Math.round(slowMs).toLocaleString('en'),
    `${unwon.length} of ${RACES}`,
    `${winners.filter(({ isKept }) => !isKept).length} of ${winners.length}`,
  ];
}

function measureInChildProcess(...run: Parameters<typeof measure>): string[] {
  const args = [...process.execArgv, process.argv[1]!, '--measure', ...run];
  return JSON.parse(execFileSync(process.execPath, args, { encoding: 'utf8' }));
}

function compare(libraries = '', faults = ''): void {
  const layouts = Object.keys(LAYOUTS);
  const rows: string[][] = [];
  for (const fault of Object.keys(FAULTS).filter((name) => name.match(faults)))
    for (const library of Object.keys(LIBRARIES).filter((name) => name.match(libraries)))
      rows.push([
        fault,
        library,
        ...layouts.flatMap((layout) => measureInChildProcess(library, layout, fault)),
      ]);
  const head = layouts.flatMap((layout) => [`${layout}: p99 wait, ms`, 'Races nobody won', 'Failed holders']);
  printGrid('three servers', [['Faulty server', 'Library', ...head], ...rows]);
}

const [first, ...rest] = process.argv.slice(2);
if (first === '--measure') {
  console.log(JSON.stringify(await measure(rest[0]!, rest[1]!, rest[2]!)));
  // This also stops the servers and the proxy.
  process.exit(0);
} else compare(first, rest[0]);
