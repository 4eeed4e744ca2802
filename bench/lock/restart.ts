/**
 * How long a service with one Redis has no locks after a restart or a failover, with default lock options, and whether a callback
 * that was running finishes. All libraries use the same servers at the same time.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { Cluster, Redis } from 'ioredis';
import { Mutex } from 'redis-semaphore';
import Redlock5 from 'redlock';
import { slotOf } from '../../src/client/transport/key-slot.ts';
import { startCluster } from '../../test/support/redis/redis-cluster.ts';
import { RedisProcess } from '../../test/support/redis/redis-process.ts';
import { askSentinel, MASTER_NAME, startSentinelSetup } from '../../test/support/redis/redis-sentinel.ts';
import { printGrid } from '../part/table.ts';
import { Redlock, TTL_MS } from './contender.ts';

type Client = Redis | Cluster;
type Using = (name: string, callback: () => Promise<unknown>) => Promise<unknown>;

interface Scenario {
  connect(): Client;
  /** Resolves when the event has begun, or for a restart when the server is back. */
  injectFault(): Promise<unknown>;
  stop(): Promise<unknown>;
}

/** Longer than any of the outages, including the 11 s for which an old master keeps running. */
const JOB_MS = 42_000;
const PROBE_EVERY_MS = 100;
/** How long a master must be silent before it counts as failed. */
const FAILURE_TIMEOUT_MS = '2000';
/** One hash slot, so that the failover concerns all locks. */
const HASH_TAG = '{bench}';

const LIBRARIES: Readonly<Record<string, (client: Client) => Using>> = {
  tidelock: (client) => {
    const locks = new Redlock([client]);
    return (name, callback) => locks.using(name, callback);
  },
  "`restart: 'nothing'`": (client) => {
    const locks = new Redlock([client], { restart: 'nothing', prefix: 'cheap:' });
    return (name, callback) => locks.using(name, callback);
  },
  'redlock 5': (client) => {
    const locks = new Redlock5([client as Redis]);
    return (name, callback) =>
      locks.using([name], TTL_MS, async (signal) => {
        await callback();
        signal.throwIfAborted();
      });
  },
  'redis-semaphore': (client) => async (name, callback) => {
    const mutex = new Mutex(client as Redis, name, { lockTimeout: TTL_MS, onLockLost: () => {} });
    await mutex.acquire();
    await callback();
    if (!mutex.isAcquired) throw new Error('the lock was lost');
    await mutex.release();
  },
};

async function createSingleServerScenario(
  strike: (server: RedisProcess) => Promise<unknown>,
): Promise<Scenario> {
  const server = await RedisProcess.start();
  return {
    connect: () => new Redis(server.port),
    injectFault: () => strike(server),
    stop: () => server.stop(),
  };
}

async function createSentinelScenario(isPlanned: boolean): Promise<Scenario> {
  const { sentinels, master, stop } = await startSentinelSetup();
  for (const { port } of sentinels)
    await askSentinel(port, 'SENTINEL', 'SET', MASTER_NAME, 'down-after-milliseconds', FAILURE_TIMEOUT_MS);
  return {
    // Without the detector, ioredis keeps writing to the old master, and those renewals are lost.
    connect: () => new Redis({ sentinels: [...sentinels], name: MASTER_NAME, failoverDetector: true }),
    injectFault: () =>
      isPlanned ? askSentinel(sentinels[0]?.port ?? 0, 'SENTINEL', 'FAILOVER', MASTER_NAME) : master.kill(),
    stop,
  };
}

const SCENARIOS: Readonly<Record<string, () => Promise<Scenario>>> = {
  'clean restart': () =>
    createSingleServerScenario((server) => server.call('SAVE').then(() => server.restart())),
  'crash, older snapshot': async () => {
    const scenario = await createSingleServerScenario((server) => server.restart());
    // The snapshot is taken before the jobs begin.
    return { ...scenario, connect: () => saveWhenUsed(scenario.connect()) };
  },
  'empty restart': () => createSingleServerScenario((server) => server.restartEmpty()),
  'Sentinel, master killed': () => createSentinelScenario(false),
  'SENTINEL FAILOVER': () => createSentinelScenario(true),
  'cluster, master killed': async () => {
    const { servers, nodes, masterOf, stop } = await startCluster();
    for (const server of servers)
      await server.call('CONFIG', 'SET', 'cluster-node-timeout', FAILURE_TIMEOUT_MS);
    return {
      connect: () => new Cluster([...nodes]),
      injectFault: async () => (await masterOf(slotOf(HASH_TAG))).kill(),
      stop,
    };
  },
};

function saveWhenUsed(client: Client): Client {
  void sleep(500).then(() => client.save());
  return client;
}

/** Reports the longest gap between two locks, and the job's outcome. */
async function observeOutage(
  library: string,
  scenario: Scenario,
  faultInjected: Promise<unknown>,
): Promise<string> {
  const clients = [scenario.connect(), scenario.connect()].map((client) => client.on('error', () => {}));
  const [holder, prober] = clients.map((client) => LIBRARIES[library]?.(client)) as [Using, Using];
  let probeCount = 0;
  // Each probe has a new name, because a lock that a snapshot brings back would block the next ones until it expires.
  const probe = () => prober(`${HASH_TAG}probe ${probeCount++} of ${library}`, async () => {});
  await probe();
  await sleep(1_000);
  const job = holder(`${HASH_TAG}job of ${library}`, () => sleep(JOB_MS)).then(
    () => 'finishes',
    () => 'fails',
  );
  const endMs = performance.now() + JOB_MS;
  let [lastMs, longestMs] = [performance.now(), 0];
  while (performance.now() < endMs) {
    const isGranted = await probe().then(
      () => true,
      () => false,
    );
    longestMs = Math.max(longestMs, performance.now() - lastMs);
    if (isGranted) lastMs = performance.now();
    await sleep(PROBE_EVERY_MS);
  }
  const [outcome] = await Promise.all([job, faultInjected]);
  for (const client of clients) client.disconnect();
  return `${(longestMs / 1_000).toFixed(1)} s, the job ${outcome}`;
}

async function runScenario([name, open]: readonly [string, () => Promise<Scenario>]): Promise<string[]> {
  const scenario = await open();
  const faultInjected = sleep(3_000).then(() => scenario.injectFault());
  const cells = await Promise.all(
    Object.keys(LIBRARIES).map((library) => observeOutage(library, scenario, faultInjected)),
  );
  await scenario.stop();
  return [name, ...cells];
}

// redlock 5 throws from its timers when an extension fails.
process.on('unhandledRejection', () => {});
// One for each server.
process.setMaxListeners(0);
const rows = await Promise.all(Object.entries(SCENARIOS).map(runScenario));
printGrid('Time without locks on one Redis', [['', ...Object.keys(LIBRARIES)], ...rows]);
process.exit(0);
