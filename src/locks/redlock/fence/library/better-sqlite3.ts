/** The fence for better-sqlite3. */
import { TransactionFence } from '../transaction/transaction-fence.ts';
import { guardSqlite, type SqliteConnection } from './guard/sqlite-guard.ts';
import { assertNoTransactionOptions, type DriverFenceOptions, parseDriverOptions } from './option.ts';
import { checkShape, type WithMethods, type Work } from './shape.ts';

interface Database extends Omit<SqliteConnection, 'prepare'> {
  prepare(sql: string): { readonly reader: boolean; all(): unknown; run(): unknown };
  transaction(work: Work<Database>): (tx: Database) => unknown;
}

/**
 * Creates a fence for transactions of better-sqlite3. They are synchronous, so the callback of `entry.transaction` must be too.
 * `tx` is the database itself.
 *
 * @throws TypeError if `db` isn't a `Database`, or an option is invalid.
 * @example
 * ```ts
 * const fence = betterSqlite3Fence(db);
 * await fence.using(locks, 'wallet:7', (entry) => entry.transaction((tx) => tx.prepare('DELETE FROM holds WHERE wallet = ?').run(7)));
 * ```
 */
export function betterSqlite3Fence<Db extends WithMethods<'prepare' | 'transaction'>>(
  db: Db,
  options?: DriverFenceOptions,
): TransactionFence<Db>;
export function betterSqlite3Fence(db: unknown, options?: DriverFenceOptions): unknown {
  const sqlite = checkShape<Database>(
    db,
    ['prepare', 'transaction'],
    'betterSqlite3Fence needs a Database of better-sqlite3',
  );
  return new TransactionFence<Database>({
    ...parseDriverOptions('betterSqlite3Fence', options),
    dialect: 'sqlite',
    query(sql) {
      const statement = sqlite.prepare(sql);
      return statement.reader ? statement.all() : statement.run();
    },
    transaction(work, txOptions) {
      assertNoTransactionOptions('betterSqlite3Fence', txOptions);
      return sqlite.transaction(guardSqlite(sqlite, work))(sqlite);
    },
  });
}
