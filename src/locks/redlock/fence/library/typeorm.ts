/**
 * The fence for TypeORM, which sends a late statement while its rollback is in flight, and reuses a connection whose rollback has
 * failed. So the adapter creates the query runner, and puts a gate in front of its `query` method.
 */
import { Scopes } from '../../scheduling/scopes.ts';
import { TransactionFence } from '../transaction/transaction-fence.ts';
import { closeConnection, type RawConnection } from './close-connection.ts';
import { guardPgClient } from './guard/pg-guard.ts';
import { SessionSeal } from './guard/session-seal.ts';
import { StatementGate } from './guard/statement-gate.ts';
import {
  type IsolationOptions,
  type OrmFenceOptions,
  parseIsolationLevel,
  parseOrmOptions,
} from './option.ts';
import { checkShape, type WithMethods, type Work } from './shape.ts';

interface Manager {
  query(sql: string): Promise<unknown>;
}

interface QueryRunner {
  readonly manager: Manager;
  readonly isTransactionActive: boolean;
  query(...args: unknown[]): Promise<unknown>;
  connect(): Promise<RawConnection>;
  startTransaction(isolationLevel: string | undefined): Promise<void>;
  commitTransaction(): Promise<void>;
  rollbackTransaction(): Promise<void>;
  release(): Promise<void>;
}

interface DataSource {
  readonly manager: Manager;
  readonly subscribers?: readonly unknown[];
  createQueryRunner(): QueryRunner;
  transaction(
    ...args: [isolationLevel: string, work: Work<Manager>] | [work: Work<Manager>]
  ): Promise<unknown>;
}

/**
 * Creates a fence for transactions of TypeORM. `tx` is an `EntityManager`. Get your repositories from it, with `tx.getRepository`
 * or `tx.withRepository`, because injected ones don't join the transaction.
 *
 * @throws TypeError if `dataSource` isn't a `DataSource`, or an option is invalid.
 * @example
 * ```ts
 * const fence = typeormFence(dataSource, { dialect: 'postgres' });
 * await fence.using(locks, 'wallet:7', (entry) => entry.transaction((tx) => tx.insert(Charge, { wallet: 7, price: 5 })));
 * ```
 */
export function typeormFence<Source extends WithMethods<'createQueryRunner'> & { readonly manager: object }>(
  dataSource: Source,
  options: OrmFenceOptions,
): TransactionFence<
  Source['manager'],
  {
    readonly isolationLevel?:
      | IsolationOptions['isolationLevel']
      | Uppercase<NonNullable<IsolationOptions['isolationLevel']>>;
  }
>;
export function typeormFence(dataSource: unknown, options: OrmFenceOptions): unknown {
  const settings = parseOrmOptions('typeormFence', options);
  const source = checkShape<DataSource>(
    dataSource,
    ['createQueryRunner', 'transaction'],
    'typeormFence needs a DataSource, not an EntityManager',
  );
  const seal = settings.dialect === 'mysql' ? new SessionSeal() : undefined;
  const endings = new Scopes<RunnerTransaction>();
  return new TransactionFence<Manager, { readonly isolationLevel?: string }>({
    ...settings,
    ...(seal && { seal: seal.apply }),
    endsWithCommit: () => source.subscribers?.length === 0,
    sharesConnection: settings.dialect === 'sqlite',
    query: (sql, tx = source.manager) => tx.query(sql),
    transaction(work, txOptions) {
      const level = parseLevel(txOptions);
      if (settings.dialect !== 'sqlite')
        return new RunnerTransaction(source.createQueryRunner(), endings, seal).run(level, work);
      // On SQLite, all callers share one runner.
      return level === undefined ? source.transaction(work) : source.transaction(level, work);
    },
  });
}

/** Accepts both TypeORM's spelling and that of the other fences, and returns the former. */
function parseLevel(options: { readonly isolationLevel?: string } | undefined): string | undefined {
  const level = options?.isolationLevel;
  const normalised =
    typeof level === 'string' ? { ...options, isolationLevel: level.toLowerCase() } : options;
  return parseIsolationLevel(normalised as IsolationOptions | undefined)?.toUpperCase();
}

class RunnerTransaction {
  readonly #runner: QueryRunner;
  readonly #send: QueryRunner['query'];
  /** The commit or rollback runs in one of these scopes. Its statements, and those of its subscribers, bypass the gate. */
  readonly #endings: Scopes<RunnerTransaction>;
  readonly #seal: SessionSeal | undefined;
  readonly #gate = new StatementGate();
  #lifting: Promise<boolean> | undefined;

  constructor(runner: QueryRunner, endings: Scopes<RunnerTransaction>, seal: SessionSeal | undefined) {
    this.#runner = runner;
    this.#send = runner.query.bind(runner);
    this.#endings = endings;
    this.#seal = seal;
    runner.query = (...args) => this.#query(args);
  }

  async run(isolationLevel: string | undefined, work: Work<Manager>): Promise<void> {
    const runner = this.#runner;
    try {
      await this.#gate.closeAfter(async () => {
        await runner.startTransaction(isolationLevel);
        const guard = this.#seal === undefined ? guardPgClient(await runner.connect()) : undefined;
        const stop = () => this.#gate.stop({ query: this.#send });
        await (guard?.wrap(work) ?? work)(runner.manager, stop).finally(guard?.remove);
      });
      await this.#endings.run(this, () => runner.commitTransaction());
      // TypeORM has only released the savepoint of a nested transaction.
      if (runner.isTransactionActive)
        throw new Error(
          'the callback of entry.transaction returned while a nested transaction was still open',
        );
    } catch (error) {
      await Promise.allSettled([this.#endings.run(this, () => runner.rollbackTransaction())]);
      throw error;
    } finally {
      if (runner.isTransactionActive || !(await this.#liftSeal()))
        await Promise.allSettled([runner.connect().then(closeConnection)]);
      await runner.release();
    }
  }

  async #query(args: readonly unknown[]): Promise<unknown> {
    if (!this.#endings.enclosing().includes(this)) return this.#gate.admit(() => this.#send(...args));
    // A subscriber may write after the commit.
    if (!this.#runner.isTransactionActive) await this.#liftSeal();
    return this.#send(...args);
  }

  async #liftSeal(): Promise<boolean> {
    // The runner's own `query` would call the subscribers, whose statements wait for this one.
    this.#lifting ??= this.#seal?.lift(async (sql) => sendDirectly(await this.#runner.connect(), sql));
    return this.#lifting ?? true;
  }
}

function sendDirectly(connection: RawConnection, sql: string): Promise<unknown> {
  const mysql = connection as RawConnection & {
    query(sql: string, callback: (error: unknown) => void): unknown;
  };
  return new Promise((resolve, reject) =>
    mysql.query(sql, (error) => (error ? reject(error) : resolve(undefined))),
  );
}
