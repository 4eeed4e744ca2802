/** The fence for Kysely, which refuses late statements by itself, and closes a pg client whose rollback has failed. */
import { TransactionFence } from '../transaction/transaction-fence.ts';
import { EndGuard } from './guard/end-guard.ts';
import { replaceMethod } from './guard/replace-method.ts';
import { SessionSeal } from './guard/session-seal.ts';
import { createEndedError } from './guard/statement-gate.ts';
import {
  type IsolationOptions,
  type OrmFenceOptions,
  parseIsolationLevel,
  parseOrmOptions,
} from './option.ts';
import { isPgPool } from './pooled-transaction.ts';
import { checkShape, type ResultOf, type TxOf, type WithMethods, type Work } from './shape.ts';

/** Options for {@link kyselyFence}. */
export interface KyselyFenceOptions extends OrmFenceOptions {
  /**
   * The pg `Pool` that you gave to `PostgresDialect`. The fence listens for its clients' errors, which Kysely doesn't. Without a
   * listener, your process crashes if PostgreSQL ends a connection during a transaction.
   */
  readonly pool?: { readonly totalCount: number } | undefined;
}

interface Queryable {
  withoutPlugins?(): Queryable;
  executeQuery(query: { readonly sql: string }, options?: unknown): Promise<unknown>;
}

interface Transaction extends Queryable {
  /** Kysely's internal executor lends the driver's connection to one caller at a time. */
  getExecutor(): { provideConnection<T>(use: (connection: Queryable) => Promise<T>): Promise<T> };
}

interface TransactionBuilder {
  setIsolationLevel(level: string): TransactionBuilder;
  execute(work: (tx: Transaction) => unknown): Promise<unknown>;
}

interface Kysely extends Queryable {
  readonly isTransaction: boolean;
  transaction(): TransactionBuilder;
  connection(): { execute(work: Work<Kysely>): Promise<unknown> };
}

interface Emitter<Argument> {
  on(event: string, listener: (argument: Argument) => void): unknown;
  off(event: string, listener: (argument: Argument) => void): unknown;
}

const WRONG_DATABASE_MESSAGE = 'kyselyFence needs a Kysely, not a transaction';

/**
 * Creates a fence for transactions of Kysely. `tx` is Kysely's `Transaction`. With pg, also pass your `pool`.
 *
 * @throws TypeError if `db` is a transaction, or an option is invalid.
 * @example
 * ```ts
 * const fence = kyselyFence(db, { dialect: 'postgres', pool });
 * await fence.using(locks, 'wallet:7', (entry) => entry.transaction((tx) => tx.deleteFrom('holds').where('wallet', '=', 7).execute()));
 * ```
 */
export function kyselyFence<
  Db extends WithMethods<'executeQuery' | 'connection'> & { transaction(): WithMethods<'execute'> },
>(
  db: Db,
  options: KyselyFenceOptions,
): TransactionFence<TxOf<ResultOf<Db['transaction']>['execute']>, IsolationOptions>;
export function kyselyFence(db: unknown, options: KyselyFenceOptions): unknown {
  const settings = parseOrmOptions('kyselyFence', options, ['pool']);
  const kysely = checkShape<Kysely>(
    db,
    ['executeQuery', 'transaction', 'connection'],
    WRONG_DATABASE_MESSAGE,
  );
  if (kysely.isTransaction) throw new TypeError(WRONG_DATABASE_MESSAGE);
  if (options.pool !== undefined) listenForErrors(options.pool);
  const seal = settings.dialect === 'mysql' ? new SessionSeal() : undefined;
  return new TransactionFence<Queryable, IsolationOptions>({
    ...settings,
    ...(seal && { seal: seal.apply }),
    // Kysely awaits its `log` callback after the commit, so rely on mysql2's record of the statement that has failed.
    endsWithCommit: (_, error) => Object(error).sql === 'commit',
    query: (sql, tx = kysely) => send(tx, sql),
    transaction(work, txOptions) {
      const level = parseIsolationLevel(txOptions);
      const start = (on: Kysely) =>
        level === undefined ? on.transaction() : on.transaction().setIsolationLevel(level);
      if (settings.dialect === 'postgres') return start(kysely).execute((tx) => runGuarded(tx, work));
      if (seal === undefined) return start(kysely).execute(work);
      return kysely
        .connection()
        .execute((connection) => runSealed({ connection, builder: start(connection), seal }, work));
    },
  });
}

/** Builds the same object as `CompiledQuery.raw`. A plugin could reshape the rows. */
function send(through: Queryable, sql: string): Promise<unknown> {
  const query = { kind: 'RawNode', sqlFragments: [sql], parameters: [] };
  const compiled = { sql, parameters: [], query, queryId: { queryId: sql } };
  return (through.withoutPlugins?.() ?? through).executeQuery(compiled);
}

async function runSealed(
  {
    connection,
    builder,
    seal,
  }: { readonly connection: Kysely; readonly builder: TransactionBuilder; readonly seal: SessionSeal },
  work: Work<Queryable>,
): Promise<void> {
  const sendOutside = (sql: string) => send(connection, sql);
  let hasEnded = true;
  try {
    await builder.execute((tx) => runUntilCommit(tx, work));
  } catch (error) {
    // The error doesn't say whether the rollback has failed.
    hasEnded = (await Promise.allSettled([sendOutside('ROLLBACK')]))[0].status === 'fulfilled';
    throw error;
  } finally {
    // Kysely can't close a connection, so the server does. The second statement fails once the driver has noticed.
    if (!hasEnded || !(await seal.lift(sendOutside)))
      await Promise.allSettled([sendOutside('KILL CONNECTION_ID()'), sendOutside('SELECT 1')]);
  }
}

async function runGuarded(tx: Transaction, work: Work<Queryable>): Promise<void> {
  const guard = new EndGuard();
  const connection = await tx.getExecutor().provideConnection(async (lent) => lent);
  const bypass = { executeQuery: connection.executeQuery.bind(connection) };
  const restore = replaceMethod(
    connection,
    'executeQuery',
    (...args: Parameters<Queryable['executeQuery']>) =>
      guard.send(() => bypass.executeQuery(...args), isHarmless),
  );
  await runUntilCommit(
    tx,
    guard.wrap(work, (isOpen) => isOpen((sql) => send(bypass, sql))),
    restore,
  );
}

/** Kysely returns the tag of `COMMIT` and `ROLLBACK` as a row, and nothing for several statements. */
function isHarmless(reply: unknown): boolean {
  const { numAffectedRows, rows } = Object(reply);
  return numAffectedRows !== undefined || (rows.length > 0 && rows[0].command === undefined);
}

/** Kysely notices by itself that PostgreSQL has aborted a transaction, but not that a deadlock has ended one on MySQL. */
async function runUntilCommit(tx: Transaction, work: Work<Queryable>, unguard?: () => void): Promise<void> {
  let restore: (() => void) | undefined;
  const stop = async (connection: Queryable) => {
    unguard?.();
    const { executeQuery } = connection;
    restore = () => Object.assign(connection, { executeQuery });
    connection.executeQuery = async (query, options) => {
      if (query.sql !== 'commit') throw createEndedError();
      restore?.();
      return connection.executeQuery(query, options);
    };
    return { executeQuery: executeQuery.bind(connection) };
  };
  try {
    // Kysely only lends the connection while it considers the transaction open.
    const borrow = async () => tx.getExecutor().provideConnection(stop);
    await work(tx, () => borrow().catch(() => undefined));
  } catch (error) {
    restore?.();
    unguard?.();
    throw error;
  }
}

function listenForErrors(pool: unknown): void {
  const message = 'the option pool of kyselyFence must be a Pool of pg';
  const emitter = checkShape<Emitter<Emitter<Error>>>(pool, ['on', 'off'], message);
  if (!isPgPool(pool)) throw new TypeError(message);
  // Removing first keeps one listener, however many fences and transactions there are.
  emitter.off('acquire', listenToClient);
  emitter.on('acquire', listenToClient);
}

function listenToClient(client: Emitter<Error>): void {
  client.off('error', ignoreError);
  client.on('error', ignoreError);
}

/** The transaction's next statement reports the lost connection. */
function ignoreError(): void {}
