/**
 * The fence for Sequelize 6. It refuses a transaction's late statements, but not those of its savepoints, which `findOrCreate`
 * uses. It also releases the connection by itself, in the transaction's `cleanup` method, which the adapter delays on MySQL.
 */
import { TransactionFence } from '../transaction/transaction-fence.ts';
import { guardPgClient } from './guard/pg-guard.ts';
import { SessionSeal } from './guard/session-seal.ts';
import { createEndedError } from './guard/statement-gate.ts';
import { type OrmFenceOptions, parseOrmOptions } from './option.ts';
import { type ArgumentOf, checkShape, type ResultOf, type WithMethods, type Work } from './shape.ts';

interface Transaction {
  /** While this is set, Sequelize refuses statements, and names it in its error. */
  finished?: string | undefined;
  readonly connection: object;
  readonly savepoints: Transaction[];
  readonly _afterCommitHooks?: readonly unknown[];
  commit(): Promise<void>;
  rollback(): Promise<void>;
  /** Releases the connection after a commit or rollback. */
  cleanup(): void;
  /** Closes the connection. */
  forceCleanup(): Promise<void>;
}

interface Config {
  readonly transaction?: unknown;
}

interface Sequelize {
  query(sql: string, options: object): Promise<unknown>;
  transaction(config: Config, work: Work<Transaction>): Promise<unknown>;
  getDialect(): string;
  hasHook(name: string): boolean;
}

/** Overrides the application's `query` defaults, which could reshape the rows or send a write to a replica. */
const RAW_QUERY = { type: 'RAW', plain: false, nest: false };

/**
 * Creates a fence for transactions of Sequelize 6. Pass `tx` to each call as `{ transaction: tx }`. The options of
 * `entry.transaction` are those of `sequelize.transaction`.
 *
 * @throws TypeError if `sequelize` isn't a `Sequelize`, or an option is invalid.
 * @example
 * ```ts
 * const fence = sequelizeFence(sequelize, { dialect: 'postgres' });
 * await fence.using(locks, 'wallet:7', (entry) => entry.transaction((tx) => Charge.create({ wallet: 7, price: 5 }, { transaction: tx })));
 * ```
 */
export function sequelizeFence<Db extends WithMethods<'query' | 'transaction' | 'getDialect'>>(
  sequelize: Db,
  options: OrmFenceOptions,
): TransactionFence<
  Awaited<ResultOf<Db['transaction']>>,
  Omit<ArgumentOf<Db['transaction'], 0>, 'transaction'>
>;
export function sequelizeFence(sequelize: unknown, options: OrmFenceOptions): unknown {
  const settings = parseOrmOptions('sequelizeFence', options);
  const db = checkShape<Sequelize>(
    sequelize,
    ['query', 'transaction', 'getDialect'],
    'sequelizeFence needs a Sequelize',
  );
  const seal = settings.dialect === 'mysql' ? new SessionSeal() : undefined;
  return new TransactionFence<Transaction, Config>({
    ...settings,
    ...(seal && { seal: seal.apply }),
    endsWithCommit: (tx) => tx._afterCommitHooks?.length === 0 && !db.hasHook('afterQuery'),
    // That is only so for an in-memory database.
    sharesConnection: settings.dialect === 'sqlite',
    query: (sql, transaction) => db.query(sql, { ...RAW_QUERY, transaction }),
    async transaction(work, config = {}) {
      if (config.transaction)
        throw new TypeError(
          "a fenced transaction can't be a savepoint of another one: remove the option transaction",
        );
      let release: Promise<void> | undefined;
      const run = async (tx: Transaction) => {
        checkShape<Transaction>(tx, ['cleanup', 'forceCleanup'], 'sequelizeFence needs Sequelize 6');
        const cleanUp = tx.cleanup.bind(tx);
        if (seal !== undefined)
          tx.cleanup = () => void (release ??= liftAndRelease({ db, tx, seal }, cleanUp));
        const guard = settings.dialect === 'postgres' ? guardPgClient(tx.connection) : undefined;
        if (guard !== undefined)
          tx.cleanup = () => {
            guard.remove();
            cleanUp();
          };
        try {
          await (guard?.wrap(work) ?? work)(tx, () => stopStatements(tx));
        } finally {
          finishSavepoints(tx);
        }
      };
      await db.transaction(config, run).finally(() => release);
    },
  });
}

const STOPPED = 'commit or rollback';

function stopStatements(tx: Transaction): Transaction | undefined {
  if (tx.finished) return undefined;
  tx.finished = STOPPED;
  finishSavepoints(tx);
  for (const name of ['commit', 'rollback'] as const) {
    const end = tx[name].bind(tx);
    tx[name] = () => {
      // Sequelize sets it again before `end` returns.
      if (tx.finished === STOPPED) tx.finished = undefined;
      return end();
    };
  }
  return Object.create(tx, { finished: { get: () => (tx.finished === STOPPED ? undefined : tx.finished) } });
}

async function liftAndRelease(
  { db, tx, seal }: { readonly db: Sequelize; readonly tx: Transaction; readonly seal: SessionSeal },
  cleanUp: () => void,
): Promise<void> {
  // After a deadlock, Sequelize rolls back while the callback is still running.
  finishSavepoints(tx);
  if (await seal.lift((sql) => db.query(sql, { ...RAW_QUERY, transaction: tx, completesTransaction: true })))
    cleanUp();
  else await Promise.allSettled([tx.forceCleanup()]);
}

function finishSavepoints(tx: Transaction): void {
  // Sequelize would roll back to a new savepoint that it couldn't create, and that error aborts a transaction on PostgreSQL.
  tx.savepoints.push = () => {
    throw createEndedError();
  };
  for (const savepoint of tx.savepoints) {
    savepoint.finished ??= 'rollback';
    finishSavepoints(savepoint);
  }
}
