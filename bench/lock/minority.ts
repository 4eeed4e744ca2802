/**
 * A quorum of three servers while one is killed or frozen. Six clients share a process. Each is next to one server, and 10 ms
 * from the others. Three workloads run at the same time, on different names: a mutex that is in use for a third of the time,
 * races for free locks, and winners of earlier races that hold their locks for longer than the TTL.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { Redis } from 'ioredis';
import { RedlockMutex } from 'redis-semaphore';
import Redlock5 from 'redlock';
import { printGrid } from '../part/table.ts';
import { Redlock } from './contender.ts';
import { startDelayProxies, startServers } from './setup.ts';

const ROUND_TRIP_MS = 10;
const TTL_MS = 4_000;
const RUN_MS = 12_000;
const HOLD_MS = 20;
const RACES = 40;
/** A call that takes longer than this counts as failed. */
const MAX_WAIT_MS = 5_000;

/** Runs `work` under a lock. It resolves to false if the lock is taken, and rejects if it is lost. */
type Using = (name: string, waits: boolean, work: () => Promise<unknown>) => Promise<boolean>;

const LIBRARIES: Readonly<Record<string, (clients: Redis[]) => Using>> = {
  tidelock: (clients) => {
    const locks = new Redlock(clients, { ttlMs: TTL_MS });
    return async (name, waits, work) =>
      waits ? locks.using(name, work).then(() => true) : (await locks.tryUsing(name, work)).ran;
  },
  'redlock 5.0.0-beta.2': (clients) => {
    const [trying, waiting] = [0, MAX_WAIT_MS / 10].map(
      (retryCount) => new Redlock5(clients, { retryCount, retryDelay: 10, retryJitter: 5 }),
    );
    return (name, waits, work) => {
      let hasRun = false;
      const run = async (signal: { readonly aborted: boolean }) => {
        hasRun = true;
        await work();
        if (signal.aborted) throw new Error('lost');
        return true;
      };
      const call = (waits ? waiting : trying)!.using([name], TTL_MS, run);
      return call.catch((error: unknown) => (hasRun ? Promise.reject(error) : false));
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
  const calls: Promise<number>[] = [];
  for (const endMs = performance.now() + RUN_MS; performance.now() < endMs; ) {
    const startMs = performance.now();
    let waitMs = MAX_WAIT_MS;
    const work = () => {
      waitMs = performance.now() - startMs;
      return sleep(HOLD_MS);
    };
    calls.push(
      within(MAX_WAIT_MS, clients[Math.floor(clients.length * Math.random())]!('job', true, work)).then(
        () => waitMs,
      ),
    );
    await sleep(-3 * (HOLD_MS + ROUND_TRIP_MS) * Math.log(1 - Math.random()));
  }
  return (await Promise.all(calls)).sort((a, b) => a - b);
}

async function measure(create: (clients: Redis[]) => Using, signal?: NodeJS.Signals): Promise<string[]> {
  const servers = await startServers(3);
  const distant = await startDelayProxies(
    servers.map(({ port }) => port),
    ROUND_TRIP_MS,
  );
  const connections = times(6, (client) =>
    servers.map(({ port }, at) => new Redis(at === client % 3 ? port : distant[at]!).on('error', () => {})),
  );
  const clients = connections.map(create);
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
  for (const connection of connections.flat()) connection.disconnect();
  for (const server of servers) server.stop();
  const slowMs = waitsMs[Math.floor((waitsMs.length - 1) * 0.99)]!;
  return [
    slowMs >= MAX_WAIT_MS
      ? `over ${MAX_WAIT_MS.toLocaleString('en')}`
      : Math.round(slowMs).toLocaleString('en'),
    `${unwon.length} of ${RACES}`,
    `${winners.filter(({ isKept }) => !isKept).length} of ${winners.length}`,
  ];
}

// The other libraries leave promises behind that reject when their clients are disconnected.
process.on('unhandledRejection', () => {});
const rows: string[][] = [];
for (const [fault, signal] of [['none'], ['killed', 'SIGKILL'], ['frozen', 'SIGSTOP']] as const)
  for (const [name, create] of Object.entries(LIBRARIES))
    if (name.match(process.argv[2] ?? '')) rows.push([fault, name, ...(await measure(create, signal))]);
printGrid('three servers', [
  ['Faulty server', 'Library', 'Wait: 99th percentile, ms', 'Races that nobody won', 'Holders that failed'],
  ...rows,
]);
process.exit(0);
