/** The first use of `transactionFence` on one SQLite connection, which other requests use at the same time. */
import { DatabaseSync } from 'node:sqlite';
import { describe, expect, it, onTestFinished } from 'vitest';
import { type TransactionFenceOptions, transactionFence } from '../../../../../src/redlock.ts';
import { createLocks } from './contract.ts';
import { TABLES } from './pauses.ts';

type Options = TransactionFenceOptions<unknown>;

function openSharedConnection() {
  const db = new DatabaseSync(':memory:');
  onTestFinished(() => db.close());
  db.exec(TABLES.join(';'));
  const query = async (sql: string) => db.prepare(sql).all();
  const transaction: Options['transaction'] = async (work) => {
    await query('BEGIN');
    try {
      await work(db);
      await query('COMMIT');
    } catch (error) {
      await query('ROLLBACK');
      throw error;
    }
  };
  const createFence = (changes?: Partial<Options>) =>
    transactionFence({ dialect: 'sqlite', query, transaction, ...changes });
  return { query, transaction, createFence };
}

describe('the setup check on a shared SQLite connection', () => {
  it("keeps another request's write, and leaves no row of its own", async () => {
    const { query, transaction, createFence } = openSharedConnection();
    const fence = createFence({
      transaction: (work) =>
        transaction((tx) => query('INSERT INTO ledger VALUES (1)').then(() => work(tx)), undefined),
    });
    await fence.using(createLocks(), 'a', () => {});
    expect(await query('SELECT * FROM ledger')).toEqual([{ amount: 1 }]);
    expect(await query('SELECT * FROM tidelock_fences')).toHaveLength(1);
  });

  it.each([
    ['accepts', false],
    ['refuses', true],
  ])('refuses a function that starts no transaction, if the database %s PRAGMA', async (_, refuses) => {
    const { query, createFence } = openSharedConnection();
    const fence = createFence({
      query: (sql) => query(refuses && sql.startsWith('PRAGMA') ? 'not allowed' : sql),
      transaction: (work) => work(undefined),
    });
    await expect(fence.using(createLocks(), 'a', () => {})).rejects.toThrow('has survived a rollback');
  });

  it("refuses a function that doesn't wait for its callback", async () => {
    const { transaction, createFence } = openSharedConnection();
    const fence = createFence({ transaction: (work) => transaction(async (tx) => void work(tx), undefined) });
    await expect(fence.using(createLocks(), 'a', () => {})).rejects.toThrow('must wait for its callback');
  });
});
