/** The options of `transactionFence`. */
import { checkFunction, checkOneOf } from '../../../../base/input/option-value.ts';
import { checkOptions, optionNames } from '../../../../base/option-name.ts';
import { checkIdentifier } from '../sql-name.ts';
import { DIALECTS, type SqlDialect } from './dialect.ts';

/**
 * Options for {@link transactionFence}. `Tx` is the type of your library's transaction, and `TxOptions` that of its
 * transaction options.
 */
export interface TransactionFenceOptions<Tx, TxOptions = never> {
  /** The SQL dialect of your database. Use `'mysql'` for MariaDB too. */
  readonly dialect: SqlDialect;
  /**
   * Runs one statement in `tx`, or on the primary database outside any transaction if `tx` is undefined. It returns the rows as
   * objects, in one of the forms `rows`, `{ rows }` and `[rows, …]`. Statements contain their values, so don't keep them prepared.
   */
  readonly query: (sql: string, tx: Tx | undefined) => unknown;
  /**
   * Starts a transaction, calls `work`, and commits. If `work` throws, it rolls back and rethrows. `options` is the second argument
   * of {@link FenceEntry.transaction}.
   */
  readonly transaction: (work: (tx: Tx) => Promise<unknown>, options: TxOptions | undefined) => unknown;
  /**
   * The fence's table, written as in your own SQL, optionally with its schema.
   * @defaultValue `'tidelock_fences'`
   */
  readonly table?: string;
}

const OPTION_NAMES = optionNames<TransactionFenceOptions<unknown>>({
  dialect: true,
  query: true,
  transaction: true,
  table: true,
});

export function resolveFenceOptions<Tx, TxOptions>(
  options: TransactionFenceOptions<Tx, TxOptions>,
): Required<TransactionFenceOptions<Tx, TxOptions>> {
  checkOptions(options, OPTION_NAMES, { ownerName: 'transactionFence', aliases: { tableName: 'table' } });
  return {
    dialect: checkOneOf('dialect', options.dialect, Object.keys(DIALECTS)),
    query: checkFunction('query', options.query),
    transaction: checkFunction('transaction', options.transaction),
    table: checkIdentifier(options.table ?? 'tidelock_fences'),
  };
}
