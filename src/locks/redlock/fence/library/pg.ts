/** The fence for pg (node-postgres). */
import { TransactionFence } from '../transaction/transaction-fence.ts';
import {
  type DriverFenceOptions,
  type IsolationOptions,
  parseDriverOptions,
  parseIsolationLevel,
} from './option.ts';
import { borrowFromPg, type GatedClient, isPgPool, runPooledTransaction } from './pooled-transaction.ts';
import type { WithMethods } from './shape.ts';

/**
 * Creates a fence for transactions on a `Pool` of pg. A fenced transaction can write anything, and only commits if no other holder
 * of your lock has entered the fence since you did. `tx` has the pool's `query` method.
 *
 * @throws TypeError if `pool` isn't a `Pool`, or an option is invalid.
 * @example
 * ```ts
 * const fence = pgFence(pool);
 * await fence.createTable();
 *
 * await fence.using(locks, 'wallet:7', async (entry) => {
 *   const price = await readAndCallOtherServices();
 *   await entry.transaction((tx) => tx.query('INSERT INTO charges VALUES (7, $1)', [price]));
 * });
 * ```
 */
export function pgFence<Pool extends WithMethods<'query' | 'connect'> & { readonly totalCount: number }>(
  pool: Pool,
  options?: DriverFenceOptions,
): TransactionFence<Pick<Pool, 'query'>, IsolationOptions>;
export function pgFence(pool: unknown, options?: DriverFenceOptions): unknown {
  if (!isPgPool(pool))
    throw new TypeError(
      'pgFence needs a Pool of pg, because a Client can only run one transaction at a time',
    );
  return new TransactionFence<GatedClient, IsolationOptions>({
    ...parseDriverOptions('pgFence', options),
    dialect: 'postgres',
    query: (sql, tx = pool) => tx.query(sql),
    async transaction(work, txOptions) {
      const level = parseIsolationLevel(txOptions);
      const sql = level === undefined ? 'BEGIN' : `BEGIN ISOLATION LEVEL ${level}`;
      const begin = async (client: GatedClient) => prependOnce(client, sql);
      await runPooledTransaction(await borrowFromPg(pool), begin, work);
    },
  });
}

/** Saves a round trip. A transaction's first statement is the fence's own, and has no parameters. */
function prependOnce(client: GatedClient, sql: string): GatedClient {
  let isFirst = true;
  return {
    query(...args) {
      if (!isFirst) return client.query(...args);
      isFirst = false;
      return client.query(`${sql}; ${args[0]}`).then((results) => [results].flat().at(-1));
    },
  };
}
