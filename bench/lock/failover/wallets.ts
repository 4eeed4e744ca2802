/**
 * A wallet service on PostgreSQL, while its Redis fails over. A request locks a wallet, reads its balance, makes a slow call, and
 * writes the balance plus one. Requests arrive at random, whether or not earlier ones have finished. It takes four minutes.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { Redis } from 'ioredis';
import pg from 'pg';
import { Mutex } from 'redis-semaphore';
import { COMMON_SQL } from '../../../src/locks/redlock/fence/transaction/dialect.ts';
import { pgFence, Redlock, type RedlockOptions } from '../../../src/redlock.ts';
import { startPostgres } from '../../../test/support/race/postgres.ts';
import { MASTER_NAME } from '../../../test/support/redis/redis-sentinel.ts';
import { printGrid } from '../../part/table.ts';
import '../setup.ts';
import {
  crashMaster,
  type Deployment,
  forceFailover,
  runRollingUpdate,
  startDeployment,
} from '../sentinel-maintenance.ts';

const REPLICAS = 3;
const WALLETS = 12;
const REQUEST_INTERVAL_MS = 500;
const REQUEST = { workMs: 100, waitMs: 2_000 };
/** Jobs keep one more wallet contended, so that some lock is held in every failover. They don't count as requests. */
const JOB = { workMs: 5_000, waitMs: 10_000 };
const WARM_UP_MS = 5_000;
/** Longer than the grace period after a failover. */
const AFTERMATH_MS = 30_000;

type Deposit = (wallet: string, timing: typeof REQUEST) => Promise<unknown>;
type Service = (clients: Redis[]) => { readonly deposit: Deposit; close?(): Promise<void> };

const postgres = await startPostgres();
const pool = new pg.Pool({ host: postgres.host, user: 'postgres' });
await pool.query(
  `${COMMON_SQL.createTable('tidelock_fences')}; CREATE TABLE wallets (id TEXT PRIMARY KEY, balance INT)`,
);

/** Reads and works, and returns the function that writes. */
async function prepareDeposit(wallet: string, workMs: number) {
  const { rows } = await pool.query('SELECT balance FROM wallets WHERE id = $1', [wallet]);
  await sleep(workMs);
  return (db: Pick<pg.Pool, 'query'>) =>
    db.query('INSERT INTO wallets VALUES ($1, $2) ON CONFLICT (id) DO UPDATE SET balance = $2', [
      wallet,
      (rows[0]?.balance ?? 0) + 1,
    ]);
}

const fenced =
  (options: RedlockOptions): Service =>
  (clients) => {
    const locks = new Redlock(clients, options);
    const fence = pgFence(pool);
    return {
      deposit: (wallet, { workMs, waitMs }) =>
        fence.using(locks, wallet, { waitMs, retries: 3 }, async (entry) =>
          entry.transaction(await prepareDeposit(wallet, workMs)),
        ),
      close: () => locks.close(),
    };
  };

const unfenced: Service = (clients) => ({
  async deposit(wallet, { workMs, waitMs }) {
    const mutex = new Mutex(clients[0]!, wallet, {
      acquireTimeout: waitMs,
      retryInterval: 50,
      onLockLost() {},
    });
    await mutex.acquire();
    await (await prepareDeposit(wallet, workMs))(pool);
    await mutex.release().catch(() => {});
  },
});

const SETUPS: readonly { readonly title: string; readonly service: Service; readonly isQuorum?: boolean }[] =
  [
    { title: 'the defaults and the fence', service: fenced({}) },
    {
      title: "`restart: 'nothing'` and the fence",
      service: fenced({ restart: 'nothing', ttlMs: 2_000, prefix: 'cheap:' }),
    },
    { title: 'three servers and the fence', service: fenced({}), isQuorum: true },
    { title: 'redis-semaphore, without a fence', service: unfenced },
  ];

function connect({ quorum, sentinelPorts }: Deployment, isQuorum = false): Redis[] {
  const host = '127.0.0.1';
  const sentinels = sentinelPorts.map((port) => ({ host, port }));
  const clients = isQuorum
    ? quorum.map(({ port }) => new Redis(port, host))
    : [new Redis({ name: MASTER_NAME, sentinels, failoverDetector: true })];
  return clients.map((client) => client.on('error', () => {}));
}

/** Serves requests until the signal aborts. A write is damaged if the balances don't match the calls that succeeded. */
async function serve(
  { title, service, isQuorum }: (typeof SETUPS)[number],
  deployment: Deployment,
  signal: AbortSignal,
) {
  const totals = { requests: 0, failed: 0, writes: 0 };
  const countsFromMs = performance.now() + WARM_UP_MS;
  async function runReplica(): Promise<void> {
    const clients = connect(deployment, isQuorum);
    const { deposit, close } = service(clients);
    async function call(wallet: number, timing: typeof REQUEST): Promise<void> {
      const isCounted = timing === REQUEST && performance.now() >= countsFromMs;
      const [{ status }] = await Promise.allSettled([deposit(`${title}/${wallet}`, timing)]);
      if (isCounted) totals.requests++;
      if (status === 'fulfilled') totals.writes++;
      else if (isCounted) totals.failed++;
    }
    async function runJobs(): Promise<void> {
      while (!signal.aborted) await call(WALLETS, JOB).then(() => sleep(REQUEST_INTERVAL_MS));
    }
    const calls = [runJobs()];
    while (!signal.aborted) {
      calls.push(call(Math.floor(Math.random() * WALLETS), REQUEST));
      await sleep(-Math.log(1 - Math.random()) * REQUEST_INTERVAL_MS);
    }
    await Promise.all(calls);
    await close?.();
    for (const client of clients) client.disconnect();
  }
  await Promise.all(Array.from({ length: REPLICAS }, runReplica));
  const { rows } = await pool.query('SELECT sum(balance) FROM wallets WHERE starts_with(id, $1)', [title]);
  return { ...totals, damaged: Math.abs(totals.writes - Number(rows[0].sum)) };
}

async function measure(operation: (deployment: Deployment) => Promise<void>) {
  await pool.query('TRUNCATE wallets, tidelock_fences');
  const deployment = await startDeployment();
  const stopping = new AbortController();
  const results = Promise.all(SETUPS.map((setup) => serve(setup, deployment, stopping.signal)));
  await sleep(WARM_UP_MS);
  await operation(deployment);
  await sleep(AFTERMATH_MS);
  stopping.abort();
  return results.finally(deployment.stop);
}

try {
  const runs = [await measure(runRollingUpdate), await measure(forceFailover), await measure(crashMaster)];
  printGrid('failed requests, and damaged writes', [
    ['', 'Rolling update', 'Forced failover', 'Crash', 'Damaged writes'],
    ...SETUPS.map(({ title }, at) => {
      const own = runs.map((run) => run[at]!);
      const sum = (field: 'damaged' | 'writes') =>
        own.reduce((total, run) => total + run[field], 0).toLocaleString('en');
      const failures = own.map(
        ({ failed, requests }) => `${Number(((100 * failed) / requests).toPrecision(2))}%`,
      );
      return [title, ...failures, `${sum('damaged')} of ${sum('writes')}`];
    }),
  ]);
} finally {
  await pool.end();
  await postgres.stop();
}
process.exit(0);
