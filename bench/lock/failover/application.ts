/**
 * An application process of the failover benchmark. Each of its services has its own Redis client with default options. A request
 * locks a wallet, reads its balance from PostgreSQL, works, and writes the balance plus one.
 */
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { Cluster, Redis } from 'ioredis';
import pg from 'pg';
import { createClient, createCluster, createSentinel } from 'redis';
import { Mutex } from 'redis-semaphore';
import { type LockClient, pgFence, Redlock } from '../../../src/redlock.ts';
import { LAST_RELEASE } from '../../../test/locks/redlock/released/index.ts';
import { MASTER_NAME } from '../../../test/support/redis/redis-sentinel.ts';
import { isInstalled, loadGlide } from '../../../test/support/runtimes.ts';
import { HASH_TAG, HOST, type Plan, type Report } from './protocol.ts';

const WALLETS = 3;
const WORK_MS = 50;
const MEAN_INTERVAL_MS = 1_000;
/** Two processes keep two permits 60% busy. */
const PAYMENT_MS = 600;

type Database = Pick<pg.Pool, 'query'>;
/** Reads and works, and passes the write to `commit`. */
type Work = (commit: (write: (db: Database) => Promise<unknown>) => Promise<unknown>) => Promise<void>;
type Deposit = (wallet: string, work: Work) => Promise<unknown>;

const { cell, topology, ports, postgresHost, pattern }: Plan = JSON.parse(process.argv[2]!);
const nodes = ports.map((port) => ({ host: HOST, port }));
const pool = new pg.Pool({ host: postgresHost, user: 'postgres', max: 3 });

const ignore = () => {};
const nowMs = () => Number(process.hrtime.bigint()) / 1e6;
const report = (message: Report) => process.send?.(message);

const CLIENTS: Record<string, (() => Promise<LockClient>) | false> = {
  ioredis: async () => {
    if (topology === 'cluster') return new Cluster(nodes).on('error', ignore);
    const options = topology === 'proxy' ? nodes[0]! : { name: MASTER_NAME, sentinels: nodes };
    return new Redis(options).on('error', ignore);
  },
  'node-redis': () => {
    if (topology === 'proxy') return createClient({ socket: nodes[0]! }).on('error', ignore).connect();
    if (topology === 'Sentinel')
      return createSentinel({ name: MASTER_NAME, sentinelRootNodes: nodes }).on('error', ignore).connect();
    return createCluster({ rootNodes: nodes.map((socket) => ({ socket })) })
      .on('error', ignore)
      .connect();
  },
  GLIDE:
    topology !== 'Sentinel' &&
    isInstalled('glide') &&
    (() =>
      loadGlide()[topology === 'cluster' ? 'GlideClusterClient' : 'GlideClient'].createClient({
        addresses: nodes,
      })),
};

function withDefaults(locks: Redlock): Deposit {
  return (wallet, work) => locks.using(wallet, () => work((write) => write(pool)));
}

const CALLS: Record<
  string,
  (client: LockClient, prefix: string, open: () => Promise<LockClient>) => Deposit
> = {
  'default options': (client, prefix) => withDefaults(new Redlock([client], { prefix })),
  // After a pause, the calls that waited for their own seats all reach the semaphore at once.
  'nested locks': (client, prefix) => {
    const locks = new Redlock([client], { prefix });
    const service = (wallet: string) => wallet.slice(0, wallet.lastIndexOf('/'));
    return (wallet, work) =>
      locks.using(`${wallet}/seat/${randomUUID()}`, async () => {
        await locks.using(`${service(wallet)}/payments`, { permits: 2 }, () => sleep(PAYMENT_MS));
        await withDefaults(locks)(wallet, work);
      });
  },
  failoverClient: (client, prefix, failoverClient) =>
    withDefaults(new Redlock([client], { prefix, failoverClient })),
  'last release': (client, prefix) => withDefaults(new LAST_RELEASE.Redlock([client], { prefix })),
  'fenced, without the pause': (client, prefix, failoverClient) => {
    const [locks, fence] = [new Redlock([client], { prefix, failoverClient }), pgFence(pool)];
    return (wallet, work) =>
      fence.using(locks, wallet, { skipGracePeriod: true }, (entry) =>
        work((write) => entry.transaction(write)),
      );
  },
  'redis-semaphore': (client) => async (wallet, work) => {
    const mutex = new Mutex(client as Redis, wallet, { onLockLost: ignore });
    await mutex.acquire();
    await work((write) => write(pool));
    // The work is done, so the request needn't wait for a release that may hang.
    mutex.release().catch(ignore);
  },
};

async function serveRequest(service: string, deposit: Deposit): Promise<void> {
  const wallet = `${HASH_TAG}${cell}/${service}/${Math.floor(Math.random() * WALLETS)}`;
  const work: Work = async (commit) => {
    const fromMs = nowMs();
    try {
      const { rows } = await pool.query('SELECT balance FROM wallets WHERE id = $1', [wallet]);
      await sleep(WORK_MS);
      const values = [wallet, (rows[0]?.balance ?? 0) + 1];
      await commit((db) =>
        db.query('INSERT INTO wallets VALUES ($1, $2) ON CONFLICT (id) DO UPDATE SET balance = $2', values),
      );
      report({ service, kind: 'write' });
    } finally {
      report({ service, kind: 'stay', wallet, fromMs, untilMs: nowMs() });
    }
  };
  const startMs = nowMs();
  report({ service, kind: 'call' });
  await deposit(wallet, work).then(
    () => report({ service, kind: 'success', tookMs: nowMs() - startMs }),
    (error: unknown) => report({ service, kind: 'failure', message: String(error) }),
  );
}

const services = new Map<string, Deposit>();
for (const [calls, createDeposit] of Object.entries(CALLS))
  for (const [library, connect] of Object.entries(CLIENTS)) {
    const service = `${calls}, ${library}`;
    if (!connect || (calls === 'redis-semaphore' && library !== 'ioredis') || !service.match(pattern))
      continue;
    // A prefix has its own pause. On a cluster, each one costs a check of 16,384 slots, so the libraries share theirs.
    services.set(
      service,
      createDeposit(await connect(), `${topology === 'cluster' ? calls : service}:`, connect),
    );
  }
// The first lock waits for the new server.
await Promise.all(
  services.entries().map(([service, deposit]) => deposit(`${HASH_TAG}${cell}/${service}`, async () => {})),
);

process.on('disconnect', () => process.exit());
process.send?.('ready');
await once(process, 'message');
let isStopped = false;
process.once('message', () => (isStopped = true));
await Promise.all(
  services.entries().map(async ([service, deposit]) => {
    const requests: Promise<void>[] = [];
    while (!isStopped) {
      requests.push(serveRequest(service, deposit));
      await sleep(-Math.log(1 - Math.random()) * MEAN_INTERVAL_MS);
    }
    await Promise.all(requests);
  }),
);
process.send?.('done');
