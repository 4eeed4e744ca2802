/** The cost of a fenced transaction on PostgreSQL, beside the lock alone and the database's own row lock. */
import { Redis } from 'ioredis';
import pg from 'pg';
import { COMMON_SQL } from '../../src/locks/redlock/fence/transaction/dialect.ts';
import { Redlock } from '../../src/redlock.ts';
import { startPostgres } from '../../test/support/race/postgres.ts';
import { freePort } from '../../test/support/redis/guarded-server.ts';
import { startRedis } from '../part/server-process.ts';
import { median, printGrid } from '../part/table.ts';
import { createPgFence } from './pg-fence.ts';
import { startDelayProxies } from './setup.ts';

const RUNS = 5;
const RUN_MS = 1_000;
const MAX_WORKERS = 16;
const DELAY_MS = 0.35;
const READ = 'SELECT balance FROM wallets WHERE id = $1';

type Deposit = (id: number) => Promise<unknown>;

function connect([postgresPort, redisPort]: readonly number[]) {
  const pool = new pg.Pool({ host: '127.0.0.1', port: postgresPort, user: 'postgres', max: MAX_WORKERS });
  const locks = new Redlock([new Redis(redisPort!)]);
  const { fence, transaction } = createPgFence(pool);
  const increment = (id: number, read: string) => async (tx: pg.PoolClient) => {
    const { rows } = await tx.query(read, [id]);
    await tx.query('UPDATE wallets SET balance = $2 WHERE id = $1', [id, rows[0].balance + 1]);
  };
  const methods: Record<string, Deposit> = {
    '`FOR UPDATE`, without Redis': (id) => transaction(increment(id, `${READ} FOR UPDATE`)),
    'the lock alone': (id) => locks.using(`wallet:${id}`, () => transaction(increment(id, READ))),
    'the lock and `transactionFence`': (id) =>
      fence.using(locks, `wallet:${id}`, (entry) => entry.transaction(increment(id, READ))),
  };
  return { pool, methods };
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

const ports = [await freePort(), (await startRedis()).port];
const postgres = await startPostgres(ports[0]);
const near = connect(ports);
const distant = connect(await startDelayProxies(ports, DELAY_MS));
await near.pool.query(`${COMMON_SQL.createTable('tidelock_fences')};
  CREATE TABLE wallets (id INT PRIMARY KEY, balance INT); INSERT INTO wallets SELECT generate_series(0, ${MAX_WORKERS}), 0`);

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
await Promise.all([near.pool.end(), distant.pool.end()]);
await postgres.stop();
process.exit(0);
