/** The fence for postgres.js. Version 3 sends a transaction's late statements, so the setup check refuses it. */
import { TransactionFence } from '../transaction/transaction-fence.ts';
import {
  type DriverFenceOptions,
  type IsolationOptions,
  parseDriverOptions,
  parseIsolationLevel,
} from './option.ts';
import { checkShape, type TxOf, type WithMethods, type Work } from './shape.ts';

interface Queryable {
  unsafe(sql: string): { transform?(isEnabled: false): unknown };
}

interface Postgres extends Queryable {
  begin(mode: string, work: Work<Queryable>): Promise<unknown>;
  end(): unknown;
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
  return new TransactionFence<Queryable, IsolationOptions>({
    ...parseDriverOptions('postgresJsFence', options),
    dialect: 'postgres',
    query(text, tx = db) {
      const query = tx.unsafe(text);
      return query.transform?.(false) ?? query;
    },
    transaction(work, txOptions) {
      const level = parseIsolationLevel(txOptions);
      return db.begin(level === undefined ? '' : `isolation level ${level}`, work);
    },
  });
}
