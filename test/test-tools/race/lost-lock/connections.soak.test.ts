/** Transactions that queue for one connection never overlap, so such a pass isn't conclusive. */
import pg from 'pg';
import postgres from 'postgres';
import { afterAll, describe, expect, it, onTestFinished } from 'vitest';
import { type ExploreOptions, explore } from '../../../../src/race.ts';
import { Redlock } from '../../../../src/redlock.ts';
import { openPglite } from '../../../support/pglite.ts';
import { hasPostgres, startPostgres } from '../../../support/race/postgres.ts';
import { noVerdictOf } from '../../../support/race/warning.ts';
import { connect } from './clients.ts';

type Query = (sql: string) => Promise<readonly Record<string, unknown>[]>;
type Transaction = (work: (query: Query) => Promise<unknown>) => Promise<unknown>;

const WARNING = 'The pool needs at least two connections';
const server = hasPostgres ? await startPostgres() : undefined;
const address = { host: server?.host ?? '', user: 'postgres', database: 'postgres' };
afterAll(() => server?.stop());

const POOLS: Readonly<Record<string, (max: number) => Transaction>> = {
  pg(max) {
    const pool = new pg.Pool({ ...address, max });
    onTestFinished(() => pool.end());
    return async (work) => {
      const client = await pool.connect();
      await client.query('BEGIN');
      await work(async (sql) => (await client.query(sql)).rows);
      await client.query('COMMIT').finally(() => client.release());
    };
  },
  'postgres.js'(max) {
    const sql = postgres({ ...address, max, onnotice: () => {} });
    onTestFinished(() => sql.end());
    return (work) => sql.begin((own) => work(async (text) => [...(await own.unsafe(text))]));
  },
};

async function prepare(transaction: Transaction, rowLock = ''): Promise<ExploreOptions> {
  await transaction((query) => query('CREATE TABLE IF NOT EXISTS wallet AS SELECT 0 AS balance'));
  const locks = new Redlock([connect()]);
  const deposit = (amount: number) => async (query: Query) => {
    const [row] = await query(`SELECT balance FROM wallet ${rowLock}`);
    await query(`UPDATE wallet SET balance = ${Number(row?.balance) + amount}`);
  };
  return {
    setup: () => transaction((query) => query('UPDATE wallet SET balance = 0')),
    clients: [1, 10].map((amount) => () => locks.using('wallet', () => transaction(deposit(amount)))),
    faults: ['lost lock'],
    sharesMemory: false,
  };
}

describe.skipIf(!hasPostgres).each(Object.entries(POOLS))('%s', (_, createPool) => {
  it('has no verdict with one connection, which hides a lost update that two connections show', async () => {
    expect(await noVerdictOf(await prepare(createPool(1)))).toContain(WARNING);
    await expect(explore(await prepare(createPool(2)))).rejects.toThrow(/^Race condition: balance/);
  });

  it('passes if only a row lock serialises the transactions', async () => {
    expect(await explore(await prepare(createPool(2), 'FOR UPDATE'))).toMatchObject({ isConclusive: true });
  });
});

it('has no verdict on PGlite, which has one connection', async () => {
  const db = await openPglite();
  onTestFinished(() => db.close());
  const transaction: Transaction = (work) =>
    db.transaction((own) => work(async (sql) => (await own.query<Record<string, unknown>>(sql)).rows));
  expect(await noVerdictOf(await prepare(transaction))).toContain(WARNING);
});
