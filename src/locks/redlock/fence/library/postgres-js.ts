/**
 * The fences for postgres.js, and for Bun's client, which has the same API. Both refuse a transaction's late statements, and report a
 * `COMMIT` that has rolled back. postgres.js 3 and Bun 1.3 send late statements, so the setup check refuses them.
 */
import { TransactionFence } from '../transaction/transaction-fence.ts';
import { type Sql as Queryable, runWatched, sendUnchanged } from './guard/postgres-js-guard.ts';
import {
  type DriverFenceOptions,
  type IsolationOptions,
  parseDriverOptions,
  parseIsolationLevel,
} from './option.ts';
import { checkShape, type TxOf, type WithMethods, type Work } from './shape.ts';

interface Postgres extends Queryable {
  begin(mode: string, work: Work<Queryable>): Promise<unknown>;
  end(): unknown;
  readonly options?: { readonly adapter?: string };
}

/**
 * Creates a fence for transactions of postgres.js 4. `tx` is the `sql` that `sql.begin` passes to its callback.
 *
 * @throws TypeError if `sql` is a transaction, or an option is invalid.
 * @example
 * ```ts
 * const fence = postgresJsFence(sql);
 * await fence.using(locks, 'wallet:7', (entry) => entry.transaction((tx) => tx`DELETE FROM holds WHERE wallet = ${7}`));
 * ```
 */
export function postgresJsFence<Sql extends WithMethods<'unsafe' | 'begin'>>(
  sql: Sql,
  options?: DriverFenceOptions,
): TransactionFence<TxOf<Sql['begin'], 1>, IsolationOptions>;
export function postgresJsFence(sql: unknown, options?: DriverFenceOptions): unknown {
  const db = checkShape<Postgres>(
    sql,
    ['unsafe', 'begin', 'end'],
    'postgresJsFence needs the result of postgres(), not a transaction',
  );
  return createFence(db, parseDriverOptions('postgresJsFence', options));
}

/**
 * Creates a fence for transactions of Bun's built-in PostgreSQL client, in Bun 1.5 or later. `tx` is the `sql` that `sql.begin`
 * passes to its callback.
 *
 * @throws TypeError if `sql` is a transaction or a reserved connection, if it uses MySQL or SQLite, or if an option is invalid.
 * @example
 * ```ts
 * const fence = bunSqlFence(new Bun.SQL('postgres://localhost/shop'));
 * await fence.using(locks, 'wallet:7', (entry) => entry.transaction((tx) => tx`DELETE FROM holds WHERE wallet = ${7}`));
 * ```
 */
export function bunSqlFence<Sql extends WithMethods<'unsafe' | 'begin'>>(
  sql: Sql,
  options?: DriverFenceOptions,
): TransactionFence<TxOf<Sql['begin'], 1>, IsolationOptions>;
export function bunSqlFence(sql: unknown, options?: DriverFenceOptions): unknown {
  const message =
    "bunSqlFence needs Bun's SQL client for PostgreSQL, not a transaction or a reserved connection";
  const db = checkShape<Postgres>(sql, ['unsafe', 'begin'], message);
  if (db.options?.adapter !== 'postgres' || 'savepoint' in db || 'release' in db)
    throw new TypeError(message);
  return createFence(db, parseDriverOptions('bunSqlFence', options));
}

function createFence(db: Postgres, settings: DriverFenceOptions): unknown {
  return new TransactionFence<Queryable, IsolationOptions>({
    ...settings,
    dialect: 'postgres',
    query: (text, tx = db) => sendUnchanged(tx, text),
    transaction(work, txOptions) {
      const level = parseIsolationLevel(txOptions);
      return db.begin(level === undefined ? '' : `isolation level ${level}`, (tx) => runWatched(tx, work));
    },
  });
}
