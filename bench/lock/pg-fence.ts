/** A transaction fence on a pg pool. */
import type pg from 'pg';
import { transactionFence } from '../../src/redlock.ts';

export function createPgFence(pool: pg.Pool) {
  async function transaction(work: (tx: pg.PoolClient) => Promise<unknown>): Promise<void> {
    const tx = await pool.connect();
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
  }
  const fence = transactionFence<pg.PoolClient>({
    dialect: 'postgres',
    query: (sql, tx) => (tx ?? pool).query(sql),
    transaction,
  });
  return { fence, transaction };
}
