/** The options of `transactionFence` and of its `using`. */

import { checkFunction, checkInteger, checkOneOf } from '../../../../base/input/option-value.ts';
import type { Complete } from '../../../../base/input/optional.ts';
import { checkOptions, optionNames } from '../../../../base/option-name.ts';
import { assertKnownOptionNames } from '../../api/option-check.ts';
import { LOCK_OPTION_NAMES, type LockOptions } from '../../option.ts';
import { checkIdentifier } from '../sql-name.ts';
import { DIALECTS, type SqlDialect } from './dialect.ts';
import type { MaybeAsync } from './maybe-async.ts';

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
   * Starts a transaction, calls `work`, and commits. If `work` throws, it rolls back and rethrows. After that, `tx` must refuse
   * statements, except on SQLite. `options` is the second argument of {@link FenceEntry.transaction}.
   */
  readonly transaction: (work: (tx: Tx) => Promise<unknown>, options: TxOptions | undefined) => unknown;
  /**
   * The fence's table, written as in your own SQL, optionally with its schema.
   * @defaultValue `'tidelock_fences'`
   */
  readonly table?: string | undefined;
}

/**
 * Refuses the callback's further statements, because one that follows the fence's last check could end the transaction unnoticed.
 * Returns a `tx` for that check, whose statements run after those already admitted, or undefined if the transaction has ended.
 * Returns `INTACT` instead if the server's replies have already shown that it is still open.
 */
export type StopStatements<Tx> = () => MaybeAsync<Tx | undefined | typeof INTACT>;

export const INTACT = /* @__PURE__ */ Symbol('intact');

/** Asks PostgreSQL through `send` whether the fence's transaction is still open. Rejects if a transaction is aborted. */
export type IsOpen = (send: (sql: string) => unknown) => Promise<boolean>;

/** Runs the user's callback, and may fail before that has finished. */
export type LimitCallback = <T>(callback: () => MaybeAsync<T>, isOpen: IsOpen) => MaybeAsync<T>;

/** The fence's callback for a transaction. */
export type Work<Tx, Result = Promise<unknown>> = (
  tx: Tx,
  stop?: StopStatements<Tx>,
  limit?: LimitCallback,
) => Result;

/** The fence's access to a library. The adapters in ../library can do more than a user's two functions. */
export interface Adapter<Tx, TxOptions = never> extends TransactionFenceOptions<Tx, TxOptions> {
  readonly transaction: (work: Work<Tx>, options: TxOptions | undefined) => unknown;
  /** Whether other requests use the transaction's connection at the same time, so that a rollback would undo their writes. */
  readonly sharesConnection?: boolean;
  /** Runs a statement that returns no rows outside any transaction, if `query` can't. */
  readonly execute?: (sql: string) => unknown;
  /** For MySQL: keeps statements from writing once this transaction has ended. `transaction` undoes it. */
  readonly seal?: (send: (sql: string) => unknown) => Promise<unknown>;
  /** For MySQL: whether no code of the application runs after this transaction's `COMMIT`, so that a server's error is its reply. */
  readonly endsWithCommit?: (tx: Tx, error: unknown) => boolean;
}

export const DEFAULT_TABLE = 'tidelock_fences';

const OPTION_NAMES = /* @__PURE__ */ optionNames<TransactionFenceOptions<unknown>>({
  dialect: true,
  query: true,
  transaction: true,
  table: true,
});

export function resolveFenceOptions<Tx, TxOptions>(
  options: TransactionFenceOptions<Tx, TxOptions>,
): Complete<TransactionFenceOptions<Tx, TxOptions>> {
  checkOptions(options, OPTION_NAMES, { ownerName: 'transactionFence', aliases: { tableName: 'table' } });
  const dialect = checkOneOf('dialect', options.dialect, Object.keys(DIALECTS));
  const query = checkFunction('query', options.query);
  const transaction = checkFunction('transaction', options.transaction);
  return {
    dialect,
    query,
    // A library may pass more arguments to its callback, and only an adapter may pass a second one to `work`.
    transaction: (work, txOptions) => transaction((tx) => work(checkTx(tx)), txOptions),
    table: checkIdentifier(options.table ?? DEFAULT_TABLE),
  };
}

/** The setup check can't provoke the fault that ../library/prisma-transaction.ts describes. */
function checkTx<Tx>(tx: Tx): Tx {
  if (typeof Object(tx).$executeRawUnsafe !== 'function') return tx;
  throw new TypeError(
    "transactionFence can't protect a transaction of Prisma, which commits the rest of a nested write after a timeout. " +
      'Use prismaFence(prisma, { dialect }) instead',
  );
}

/**
 * Options for {@link TransactionFence.using}: those of an exclusive lock, which apply to each attempt, and two of its own.
 * With `skipGracePeriod`, the default TTL is two seconds.
 */
export interface FencedCallOptions
  extends Omit<LockOptions, 'shared' | 'permits' | 'count' | 'renew' | 'signal'> {
  /**
   * How many times to start over after losing the lock, from 0 to 100. Your callback is never repeated once one of its transactions
   * has or may have committed. The first retry waits for a random time of up to 400 ms, and that limit doubles each time, up to 10 s.
   * @defaultValue `0`, or `3` with `skipGracePeriod`
   */
  readonly retries?: number | undefined;
  /**
   * Cancels the whole call, not only the wait for the lock. No further transaction starts, and your callback has one second to stop.
   * `lock.signal` aborts too, unless you have re-entered the lock.
   */
  readonly signal?: AbortSignal | undefined;
}

const MAX_RETRIES = 100;
/** Without a grace period, a failover can lose a release, and make two holders replace each other's entries. */
const WITHOUT_GRACE_PERIOD = { ttlMs: 2_000, retries: 3 };

export function parseCallOptions(
  defaultTtlMs: number,
  options: FencedCallOptions = {},
): {
  readonly retries: number;
  readonly lockOptions: LockOptions;
} {
  assertKnownOptionNames(
    options,
    [...LOCK_OPTION_NAMES, 'retries'] as (keyof FencedCallOptions)[],
    'fence.using',
  );
  const skipsGrace = options.skipGracePeriod === true;
  const { retries = skipsGrace ? WITHOUT_GRACE_PERIOD.retries : 0, ...lockOptions } = options;
  if (skipsGrace) lockOptions.ttlMs ??= Math.min(defaultTtlMs, WITHOUT_GRACE_PERIOD.ttlMs);
  return { retries: checkInteger('retries', retries, 0, MAX_RETRIES), lockOptions };
}
