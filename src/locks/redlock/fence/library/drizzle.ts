/**
 * The fence for Drizzle. On a pg or mysql2 pool, Drizzle sends late statements, and releases a connection whose rollback has
 * failed. So the adapter takes the connection itself, and puts it into a copy of Drizzle's internal session. The setup check
 * refuses a version of Drizzle in which that has no effect.
 */
import { andThen } from '../transaction/maybe-async.ts';
import type { Adapter } from '../transaction/option.ts';
import { TransactionFence } from '../transaction/transaction-fence.ts';
import { runWatched, type Sql } from './guard/postgres-js-guard.ts';
import { SessionSeal } from './guard/session-seal.ts';
import { guardSqlite, type SqliteConnection } from './guard/sqlite-guard.ts';
import { type OrmFenceOptions, parseOrmOptions } from './option.ts';
import {
  borrowFromMysql,
  borrowFromPg,
  type GatedClient,
  isMysqlPool,
  isPgPool,
  type PooledConnection,
  runPooledTransaction,
} from './pooled-transaction.ts';
import { type ArgumentOf, checkShape, hasMethods, type TxOf, type WithMethods, type Work } from './shape.ts';

/** SQLite has `all` and `run`, and the other dialects have `execute`. */
interface Queryable {
  execute(sql: string): unknown;
  all(sql: string): unknown;
  run(sql: string): unknown;
}

interface Session {
  readonly client?: unknown;
  transaction(work: Work<Queryable>, config: unknown): Promise<unknown>;
}

interface Drizzle extends Queryable {
  readonly $client?: unknown;
  /** Set by `withReplicas`. */
  readonly $primary?: Drizzle;
  readonly session: Session;
  transaction(work: Work<Queryable>, config: unknown): unknown;
}

const WRONG_DATABASE_MESSAGE = 'drizzleFence needs the result of drizzle(), not a transaction';

/**
 * Creates a fence for transactions of Drizzle. `tx` and the options of `entry.transaction` are those of `db.transaction`.
 * With pg or mysql2, create `db` from a pool.
 *
 * @throws TypeError if `db` is a transaction, if it uses MySQL without a pool of mysql2, or if an option is invalid.
 * @example
 * ```ts
 * const fence = drizzleFence(db, { dialect: 'postgres' });
 * await fence.using(locks, 'wallet:7', (entry) => entry.transaction((tx) => tx.insert(charges).values({ wallet: 7, price: 5 })));
 * ```
 */
export function drizzleFence<Db extends WithMethods<'transaction'>>(
  db: Db,
  options: OrmFenceOptions,
): TransactionFence<TxOf<Db['transaction']>, ArgumentOf<Db['transaction'], 1>>;
export function drizzleFence(db: unknown, options: OrmFenceOptions): unknown {
  const settings = parseOrmOptions('drizzleFence', options);
  const drizzle = checkShape<Drizzle>(db, ['transaction'], WRONG_DATABASE_MESSAGE);
  if (drizzle.$client === undefined) throw new TypeError(WRONG_DATABASE_MESSAGE);
  const isSqlite = settings.dialect === 'sqlite';
  checkShape<Drizzle>(
    db,
    [isSqlite ? 'all' : 'execute'],
    `the fence's dialect is '${settings.dialect}', but this Drizzle uses another one`,
  );
  return new TransactionFence<Queryable, unknown>({
    ...settings,
    query: (sql, tx = drizzle) => (isSqlite ? tx.all(sql) : tx.execute(sql)),
    execute: (sql) => (isSqlite ? drizzle.run(sql) : drizzle.execute(sql)),
    ...chooseTransaction(drizzle, settings),
  });
}

function chooseTransaction(
  db: Drizzle,
  { dialect }: OrmFenceOptions,
): Pick<Adapter<Queryable, unknown>, 'transaction' | 'seal' | 'endsWithCommit'> {
  const pool = db.session.client;
  const runOn = (borrow: () => Promise<PooledConnection>) => async (work: Work<Queryable>, config: unknown) =>
    runPooledTransaction(await borrow(), (client) => begin(db.session, client, config), work);
  if (dialect === 'postgres' && isPgPool(pool))
    return { transaction: runOn(() => borrowFromPg(pool, (client) => commit(db, client))) };
  if (dialect === 'postgres' && hasMethods<Sql>(pool, ['unsafe'])) {
    const watch = (tx: Drizzle, work: Work<Queryable>) =>
      runWatched(tx.session.client as Sql, (client, stop, limit) => {
        Object.assign(tx.session, { client });
        return work(tx, () => andThen(stop?.(), (own) => withClient(tx, Object(own))), limit);
      });
    return { transaction: (work, config) => db.transaction((tx) => watch(tx as Drizzle, work), config) };
  }
  if (dialect === 'sqlite' && hasMethods<SqliteConnection>(pool, ['prepare', 'exec', 'pragma']))
    return { transaction: (work, config) => db.transaction(guardSqlite(pool, work), config) };
  if (dialect !== 'mysql') return { transaction: (work, config) => db.transaction(work, config) };
  if (!isMysqlPool(pool))
    throw new TypeError(
      "with the dialect 'mysql', drizzleFence needs a Drizzle on a pool of mysql2. Otherwise it can't stop the writes that follow a deadlock",
    );
  const seal = new SessionSeal();
  return {
    seal: seal.apply,
    endsWithCommit: () => true,
    transaction: runOn(() => borrowFromMysql(pool, seal, (client) => commit(db, client))),
  };
}

/** Has Drizzle start the transaction. Its callback never settles, because the adapter commits or rolls back. */
function begin(session: Session, client: GatedClient, config: unknown): Promise<Queryable> {
  return new Promise((resolve, reject) => {
    replaceClient(session, client)
      .transaction((tx) => new Promise(() => resolve(tx)), config)
      .catch(reject);
  });
}

function commit(db: Drizzle, client: GatedClient): unknown {
  return withClient(db.$primary ?? db, client).execute('commit');
}

function withClient(db: Drizzle, client: object): Drizzle {
  return Object.create(db, { session: { value: replaceClient(db.session, client) } });
}

function replaceClient(session: Session, client: object): Session {
  return Object.assign(Object.create(session), { client });
}
