/** The fence for mysql2. */
import { TransactionFence } from '../transaction/transaction-fence.ts';
import { SessionSeal } from './guard/session-seal.ts';
import {
  type DriverFenceOptions,
  type IsolationOptions,
  parseDriverOptions,
  parseIsolationLevel,
} from './option.ts';
import {
  borrowFromMysql,
  type GatedClient,
  isMysqlPool,
  runPooledTransaction,
} from './pooled-transaction.ts';
import type { WithMethods } from './shape.ts';

/**
 * Creates a fence for transactions on a pool of `mysql2/promise`, for MySQL or MariaDB. `tx` has the pool's `query` and `execute`
 * methods.
 *
 * @throws TypeError if `pool` is a connection or uses callbacks, or an option is invalid.
 * @example
 * ```ts
 * const fence = mysql2Fence(pool);
 * await fence.using(locks, 'wallet:7', (entry) => entry.transaction((tx) => tx.execute('DELETE FROM holds WHERE wallet = ?', [7])));
 * ```
 */
export function mysql2Fence<
  Pool extends WithMethods<'query' | 'execute' | 'getConnection'> & { readonly pool: object },
>(
  pool: Pool,
  options?: DriverFenceOptions,
): TransactionFence<Pick<Pool, 'query' | 'execute'>, IsolationOptions>;
export function mysql2Fence(pool: unknown, options?: DriverFenceOptions): unknown {
  if (!isMysqlPool(pool))
    throw new TypeError('mysql2Fence needs a pool of mysql2/promise, or the result of pool.promise()');
  const seal = new SessionSeal();
  return new TransactionFence<GatedClient, IsolationOptions>({
    ...parseDriverOptions('mysql2Fence', options),
    dialect: 'mysql',
    seal: seal.apply,
    endsWithCommit: () => true,
    // `execute` would keep every statement prepared. The pool may be set to return rows in another form.
    query: (sql, tx = pool) => tx.query({ sql, rowsAsArray: false, nestTables: false }),
    async transaction(work, txOptions) {
      const level = parseIsolationLevel(txOptions);
      const begin = async (client: GatedClient) => {
        if (level !== undefined) await client.query(`SET TRANSACTION ISOLATION LEVEL ${level}`);
        await client.query('BEGIN');
        return client;
      };
      await runPooledTransaction(await borrowFromMysql(pool, seal), begin, work);
    },
  });
}
