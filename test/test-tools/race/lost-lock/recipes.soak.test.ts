/**
 * Each sample that promises correct data after a lost lock passes, as the manual prints it. If it enters late or bypasses its fence, it fails.
 * No `setup` resets a fence's marks.
 */

import { randomUUID } from 'node:crypto';
import { afterAll, expect, it, onTestFinished } from 'vitest';
import { type ExploreOptions, explore } from '../../../../src/race.ts';
import * as redlock from '../../../../src/redlock.ts';
import { readSample } from '../../../docs/recipes/faults.ts';
import { compileSample } from '../../../docs/recipes/pod.ts';
import { IS_SOAK } from '../../../support/effort.ts';
import { openPglite } from '../../../support/pglite.ts';
import { isInstalled, loadDriver, startMongoReplicaSet } from '../../../support/race/other-databases.ts';
import { hasPostgres } from '../../../support/race/postgres.ts';
import { connect, openPool } from './clients.ts';

const AsyncFunction = (async () => {}).constructor as FunctionConstructor;
const db = await openPglite();
afterAll(() => db.close());

interface Recipe extends Pick<ExploreOptions, 'setup' | 'sharesMemory'> {
  /** Defines `call`, which two callers then run. If it has a parameter, each passes another number. */
  readonly code: string;
  readonly names?: Readonly<Record<string, unknown>>;
  /** A replacement in the code that must make the test fail. By default, it enters late. */
  readonly mistake?: readonly [RegExp, string];
}

/** Swaps the line that enters the fence with the next one, which reads. */
const LATE_ENTER = [/^(.*await (?:fence\.enter|enterFence)\(.*\n)(.*\n)/m, '$2$1'] as const;

async function checkRecipe({ code, names, mistake = LATE_ENTER, ...options }: Recipe): Promise<void> {
  const run = async (source: string) => {
    const redis = connect();
    const all = { ...redlock, redis, locks: new redlock.Redlock([redis]), db, ...names };
    const call = await new AsyncFunction(...Object.keys(all), compileSample(source))(...Object.values(all));
    const clients = call.length > 0 ? [() => call(1), () => call(10)] : Array(2).fill(() => call());
    return explore({ ...options, clients, faults: ['lost lock'], ...(!IS_SOAK && { sharesMemory: false }) });
  };
  expect((await run(code)).summary).toMatch(/^all orders/);
  await expect(run(code.replace(...mistake))).rejects.toThrow(/^Race condition: .*lost its lock/s);
}

it('the fencing guide protects data in Redis', () =>
  checkRecipe({
    code: `const fence = redisFence(redis);
      const call = () => ${readSample('docs/locks/fencing.md', "locks.using('shoe'", 'console.log')}`,
    setup: (redis) => redis.set('stock:{shoe}', 10),
  }));

it.runIf(hasPostgres)('the SQL recipe protects a transaction', async () => {
  const db = await openPool();
  const read = (start: string, end: string) => readSample('docs/recipes/sql-row.md', start, end);
  await db.exec(read('CREATE TABLE', '`'));
  await checkRecipe({
    code: `${read('const readTotal', 'const redis')}${read('const fence', 'await addShipping')}const call = addShipping;`,
    names: { db, pgliteFence: () => redlock.pgFence(db.pool), work: async () => 5 },
    mistake: [/entry\.transaction/, 'db.transaction'],
    setup: () => db.exec('UPDATE orders SET total = 100; DELETE FROM shipments'),
  });
});

it('conditional updates protect a row, as the fencing guide describes for other stores', async () => {
  await db.exec(
    'CREATE TABLE accounts (id INT, balance INT, fence BIGINT); INSERT INTO accounts VALUES (7, 0)',
  );
  await checkRecipe({
    code: `const update = async (sql) => {
        if ((await db.query(sql)).affectedRows === 0) throw new Error('another holder has entered');
      };
      const enterFence = ({ token }) => update('UPDATE accounts SET fence = ' + token + ' WHERE fence IS NULL OR fence <= ' + token);
      const call = () => locks.using('account:7', async (lock) => {
        await enterFence(lock);
        const { rows } = await db.query('SELECT balance FROM accounts');
        await update('UPDATE accounts SET balance = ' + (rows[0].balance + 1) + ' WHERE fence = ' + lock.token);
      });`,
    setup: () => db.exec('UPDATE accounts SET balance = 0'),
  });
});

// MongoDB can't say whether a write is blocked, so this search spends most of its time waiting.
if (IS_SOAK)
  it.runIf(isInstalled('mongodb', 'mongod'))('the MongoDB recipe protects a transaction', async () => {
    const server = await startMongoReplicaSet();
    const client = await loadDriver('mongodb').MongoClient.connect(server.url);
    onTestFinished(() => client.close().finally(server.stop));
    const wallets = await client.db().createCollection('wallets');
    const ledger = await client.db().createCollection('ledger');
    const read = (start: string) => readSample('docs/recipes/mongodb.md', start, '```');
    await checkRecipe({
      code: `${read('const DUPLICATE_KEY')}${read('function deposit')}const call = () => deposit(1);`,
      sharesMemory: false,
      names: { client, wallets, ledger, randomUUID: () => randomUUID() },
      setup: () =>
        Promise.all([ledger.deleteMany(), wallets.replaceOne({ _id: 7 }, { balance: 0 }, { upsert: true })]),
    });
  });
