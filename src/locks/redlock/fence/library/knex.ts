/**
 * The fence for Knex, which only refuses statements once it has sent `COMMIT` or `ROLLBACK`. It reuses a connection whose rollback has failed, as after pg's
 * `query_timeout`, so the adapter holds the connection.
 */
import { TransactionFence } from '../transaction/transaction-fence.ts';
import { closeConnection, type RawConnection } from './close-connection.ts';
import { guardPgClient } from './guard/pg-guard.ts';
import { SessionSeal } from './guard/session-seal.ts';
import { type OrmFenceOptions, parseOrmOptions } from './option.ts';
import { type ArgumentOf, checkShape, type TxOf, type WithMethods, type Work } from './shape.ts';

interface Connection extends RawConnection {
  /** The reason why Knex's pool must not reuse this connection. */
  __knex__disposed?: unknown;
  __knexTxId?: unknown;
}

interface Raw {
  client: object;
  connection(connection: Connection): Raw;
}

interface Queryable {
  raw(sql: string): Raw;
}

interface Transaction extends Queryable {
  commit(value: unknown): Promise<unknown>;
  /** Resolves to the server's reply, or to undefined if there was none. */
  rollback(error: unknown): Promise<unknown>;
}

/** The result of `transaction`. While its internal flag is set, Knex refuses statements, including those of savepoints. */
interface RunningTransaction extends PromiseLike<unknown> {
  _completed?: boolean;
}

interface Config {
  readonly connection?: Connection;
}

interface Knex extends Queryable {
  readonly isTransaction?: boolean;
  readonly client: {
    acquireConnection(): Promise<Connection>;
    releaseConnection(connection: Connection): unknown;
  };
  transaction(work: (tx: Transaction) => unknown, config: Config | undefined): RunningTransaction;
}

const WRONG_DATABASE_MESSAGE = 'knexFence needs the result of knex(), not a transaction';

/**
 * Creates a fence for transactions of Knex. `tx` and the options of `entry.transaction` are those of `db.transaction`. Return from
 * your callback to commit, and throw to roll back, instead of calling `tx.commit()` or `tx.rollback()`.
 *
 * @throws TypeError if `db` is a transaction, or an option is invalid.
 * @example
 * ```ts
 * const fence = knexFence(db, { dialect: 'postgres' });
 * await fence.using(locks, 'wallet:7', (entry) => entry.transaction((tx) => tx('charges').insert({ wallet: 7, price: 5 })));
 * ```
 */
export function knexFence<Db extends WithMethods<'raw' | 'transaction'>>(
  db: Db,
  options: OrmFenceOptions,
): TransactionFence<TxOf<Db['transaction']>, Omit<ArgumentOf<Db['transaction'], 1>, 'connection'>>;
export function knexFence(db: unknown, options: OrmFenceOptions): unknown {
  const settings = parseOrmOptions('knexFence', options);
  const knex = checkShape<Knex>(db, ['raw', 'transaction'], WRONG_DATABASE_MESSAGE);
  if (knex.isTransaction) throw new TypeError(WRONG_DATABASE_MESSAGE);
  const seal = settings.dialect === 'mysql' ? new SessionSeal() : undefined;
  return new TransactionFence<Queryable, Config>({
    ...settings,
    ...(seal && { seal: seal.apply }),
    endsWithCommit: () => true,
    query: (sql, tx = knex) => skipPostProcessing(tx.raw(sql)),
    transaction(work, config) {
      if (config?.connection !== undefined)
        throw new TypeError(
          "a fenced transaction takes its own connection from Knex's pool: remove the option connection",
        );
      // Closing a SQLite connection could delete an in-memory database.
      return settings.dialect === 'sqlite'
        ? knex.transaction(work, config)
        : runOnOwnConnection({ knex, seal, config }, work);
    },
  });
}

function skipPostProcessing(raw: Raw): Raw {
  raw.client = Object.create(raw.client, { postProcessResponse: { value: (response: unknown) => response } });
  return raw;
}

async function runOnOwnConnection(
  {
    knex,
    seal,
    config,
  }: { readonly knex: Knex; readonly seal: SessionSeal | undefined; readonly config: Config | undefined },
  work: Work<Queryable>,
): Promise<void> {
  const connection = await knex.client.acquireConnection();
  const guard = seal === undefined ? guardPgClient(connection) : undefined;
  let rollback: Promise<unknown> | undefined;
  let running: RunningTransaction;
  const raw = (sql: string) => skipPostProcessing(knex.raw(sql).connection(connection));
  const run = (tx: Transaction) => {
    const { commit, rollback: rollBack } = tx;
    let isStopped = false;
    // Knex sets its flag again before `send` returns.
    const end = (send: () => Promise<unknown>) => {
      if (isStopped) running._completed = false;
      isStopped = false;
      return send();
    };
    tx.commit = (value) => end(() => commit(value));
    tx.rollback = (error) => (rollback ??= end(() => rollBack(error)));
    return (guard?.wrap(work) ?? work)(tx, () => {
      if (running._completed) return undefined;
      isStopped = true;
      running._completed = true;
      return { raw };
    });
  };
  let hasEnded = true;
  try {
    running = knex.transaction(run, { ...config, connection });
    await running;
  } catch (error) {
    hasEnded = (await rollback) !== undefined;
    throw error;
  } finally {
    guard?.remove();
    const isClean = hasEnded && (await (seal?.lift(raw) ?? true));
    if (!isClean) {
      await closeConnection(connection);
      connection.__knex__disposed ??= "a fenced transaction couldn't be ended";
    }
    delete connection.__knexTxId;
    await knex.client.releaseConnection(connection);
  }
}
