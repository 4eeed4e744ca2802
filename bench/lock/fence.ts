/**
 * The cost of a fenced transaction on PostgreSQL and MySQL, beside the lock alone and the database's own row lock. It needs
 * `source .ci/environment`. To add the fence of another build, run: npm run ts -- bench/lock/fence.ts ../release/dist
 */
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { Redis } from 'ioredis';
import pg from 'pg';
import * as tidelock from '../../src/redlock.ts';
import { loadDriver, startMySql } from '../../test/support/race/other-databases.ts';
import { startPostgres } from '../../test/support/race/postgres.ts';
import { freePort } from '../../test/support/redis/guarded-server.ts';
import { startRedis } from '../part/server-process.ts';
import { median, printGrid } from '../part/table.ts';
import { startDelayProxies } from './setup.ts';

const RUNS = 5;
const RUN_MS = 500;
const MAX_WORKERS = 16;
const DELAY_MS = 0.35;

type Deposit = (id: number) => Promise<unknown>;
type Fence = Pick<tidelock.TransactionFence<Queryable>, 'using' | 'createTable'>;

interface Queryable {
  query(sql: string): Promise<unknown>;
}

interface Database {
  readonly name: string;
  readonly dialect: tidelock.SqlDialect;
  readonly pool: Queryable & { end(): Promise<void> };
  readonly fence: Fence;
  borrow(): Promise<Queryable & { release(): void }>;
}

const otherDist = process.argv[2];
const other: typeof tidelock | undefined =
  otherDist === undefined ? undefined : await import(pathToFileURL(resolve(otherDist, 'redlock.js')).href);

function openPostgres(port: number): Database {
  const pool = new pg.Pool({
    host: '127.0.0.1',
    port,
    user: 'postgres',
    max: MAX_WORKERS,
    idleTimeoutMillis: 0,
  });
  return {
    name: 'PostgreSQL',
    dialect: 'postgres',
    pool,
    fence: tidelock.pgFence(pool),
    borrow: () => pool.connect(),
  };
}

function openMysql(port: number, pipelining = false): Database {
  const options = {
    host: '127.0.0.1',
    port,
    user: 'root',
    database: 'app',
    connectionLimit: MAX_WORKERS,
    pipelining,
  };
  const pool = loadDriver('mysql2/promise').createPool(options);
  return {
    name: 'MySQL',
    dialect: 'mysql',
    pool,
    fence: tidelock.mysql2Fence(pool),
    borrow: () => pool.getConnection(),
  };
}

const increment =
  (id: number, suffix = '') =>
  async (tx: Queryable) => {
    const result = Object(await tx.query(`SELECT balance FROM wallets WHERE id = ${id}${suffix}`));
    const [{ balance }] = result.rows ?? result[0];
    await tx.query(`UPDATE wallets SET balance = ${balance + 1} WHERE id = ${id}`);
  };

const fenced =
  (fence: Fence, locks: tidelock.Redlock): Deposit =>
  (id) =>
    fence.using(locks, `wallet:${id}`, (entry) => entry.transaction(increment(id)));

function listMethods(
  { name, dialect, pool, fence, borrow }: Database,
  redis: Redis,
): Record<string, Deposit> {
  const locks = new tidelock.Redlock([redis]);
  const transaction = async (work: (tx: Queryable) => Promise<unknown>) => {
    const tx = await borrow();
    try {
      await tx.query('BEGIN');
      await work(tx);
      await tx.query('COMMIT');
    } catch (error) {
      await tx.query('ROLLBACK');
      throw error;
    } finally {
      tx.release();
    }
  };
  const createOther = dialect === 'postgres' ? other?.pgFence : other?.mysql2Fence;
  const otherFence = (createOther as typeof tidelock.pgFence | undefined)?.(pool as pg.Pool);
  return {
    [`${name}: \`FOR UPDATE\`, without Redis`]: (id) => transaction(increment(id, ' FOR UPDATE')),
    [`${name}: the lock alone`]: (id) => locks.using(`wallet:${id}`, () => transaction(increment(id))),
    ...(other &&
      otherFence && {
        [`${name}: the other build's lock and fence`]: fenced(otherFence, new other.Redlock([redis])),
      }),
    [`${name}: the lock and the fence`]: fenced(fence, locks),
  };
}

function connect([postgresPort, mysqlPort, redisPort]: readonly number[]) {
  const redis = new Redis(redisPort!);
  const databases = [openPostgres(postgresPort!), openMysql(mysqlPort!)];
  const pipelined = openMysql(mysqlPort!, true);
  const methods: Record<string, Deposit> = Object.assign(
    {},
    ...databases.map((each) => listMethods(each, redis)),
    {
      "MySQL: the same, with mysql2's `pipelining`": fenced(pipelined.fence, new tidelock.Redlock([redis])),
    },
  );
  return {
    databases,
    methods,
    close: () => Promise.all([...databases, pipelined].map(({ pool }) => pool.end())),
  };
}

async function measureRate(deposit: Deposit, workers: number): Promise<number> {
  const startMs = performance.now();
  let count = 0;
  const work = async (_: unknown, id: number) => {
    for (; performance.now() < startMs + RUN_MS; count++) await deposit(id);
  };
  await Promise.all(Array.from({ length: workers }, work));
  return (1_000 * count) / (performance.now() - startMs);
}

const ports = [await freePort(), await freePort(), (await startRedis()).port];
const servers = [await startPostgres(ports[0]), await startMySql(ports[1])];
const admin = await loadDriver('mysql2/promise').createConnection({
  host: '127.0.0.1',
  port: ports[1],
  user: 'root',
});
await admin.query('CREATE DATABASE app').finally(() => admin.end());
const near = connect(ports);
const distant = connect(await startDelayProxies(ports, DELAY_MS));
for (const { pool, fence } of near.databases) {
  await fence.createTable();
  await pool.query('CREATE TABLE wallets (id INT PRIMARY KEY, balance INT)');
  for (let id = 0; id < MAX_WORKERS; id++) await pool.query(`INSERT INTO wallets VALUES (${id}, 0)`);
}

const workloads = [
  { title: 'With a round trip', methods: distant.methods, workers: 1 },
  { title: 'On loopback', methods: near.methods, workers: 1 },
  { title: `${MAX_WORKERS} rows at once`, methods: near.methods, workers: MAX_WORKERS },
];
const rows = Object.keys(near.methods).map((name) => ({ name, rates: workloads.map((): number[] => []) }));
// The methods take turns, and the first run only warms them up.
for (let run = 0; run <= RUNS; run++)
  for (const [column, { methods, workers }] of workloads.entries())
    for (const { name, rates } of rows) rates[column]!.push(await measureRate(methods[name]!, workers));

printGrid('transactions per second', [
  ['', ...workloads.map(({ title }) => title)],
  ...rows.map(({ name, rates }) => [
    name,
    ...rates.map((runs) => Math.round(median(runs.slice(1))).toLocaleString('en')),
  ]),
]);
await Promise.all([near.close(), distant.close()]);
await Promise.all(servers.map(({ stop }) => stop()));
process.exit(0);
