/**
 * Finds out whether a transaction is still the one that locked the fence's rows. `COMMIT` doesn't tell: it succeeds after
 * PostgreSQL has aborted the transaction, and after a deadlock or an implicit commit has ended it on MySQL.
 *
 * If the commit fails, it asks the database what happened, because the error may come from a hook that ran after the commit. MySQL
 * can't be asked, so there the error decides, if the adapter rules out such hooks.
 */
import type { Host } from '../../../../base/host/host.ts';
import { walkCauseChain } from '../../failure/cause-chain.ts';
import { COMMON_SQL, DIALECTS, type LockedMark, MYSQL_SQL, SQLITE_CHECKPOINT } from './dialect.ts';
import { type MarkTable, parseRows } from './mark-table.ts';
import { andThen, type MaybeAsync } from './maybe-async.ts';
import type { Adapter } from './option.ts';

/** The errors with which the server rolls back: a deadlock, and a conflict under the snapshot isolation of MariaDB 11.6.2 and later. */
const CONFLICT_ERROR_NUMBERS = [1_213, 1_020];
/**
 * A `COMMIT` also rolls back if it times out behind a backup's lock, or if the server has become read-only. Group Replication's 3101
 * proves nothing: a member that leaves its group also returns it for transactions that it has already sent to the others.
 */
const REFUSED_COMMIT_ERROR_NUMBERS = [1_213, 1_020, 1_205, 1_290];
/** The outage that failed the commit may also block the question about it. */
const OUTCOME_TIMEOUT_MS = 5_000;

export interface TransactionMonitor<Tx> {
  /** Sends the monitor's first statements together with those of `alongside`, and returns the result of the latter. */
  start<T>(tx: Tx, alongside: () => MaybeAsync<T>): MaybeAsync<T>;
  /** Call it once, when the callback has returned. Rejects with the driver's error if the transaction is aborted. */
  isOpen(tx: Tx, mark: LockedMark, send?: (sql: string) => unknown): MaybeAsync<boolean>;
  /** Call it instead of `isOpen` if the callback has thrown `error`. Resolves to undefined if only `hasCommitted` can tell. */
  hasEndedBefore(error: unknown, tx: Tx, mark: LockedMark): Promise<boolean | undefined>;
  /** Whether the database shows, after the rollback, that the callback has committed the transaction. Never rejects. */
  hasCommitted(mark: LockedMark): MaybeAsync<boolean>;
  /** Whether the database confirms that a transaction whose commit has failed wrote nothing. Never rejects. */
  isRolledBack(mark: LockedMark, error: unknown, tx: Tx): MaybeAsync<boolean>;
}

type MysqlSetup<Tx> = Pick<Adapter<Tx>, 'seal' | 'endsWithCommit'> & { readonly hasSavepoints: boolean };

export function createMonitor<Tx>(
  table: MarkTable<Tx>,
  host: Host,
  setup: MysqlSetup<Tx>,
): TransactionMonitor<Tx> {
  const { selectIfOpen, selectIfRolledBack, selectIfCommitted } = DIALECTS[table.dialectName];
  if (!selectIfOpen || !selectIfRolledBack || !selectIfCommitted)
    return createMysqlMonitor(table, host, setup);
  const findsRow = (send: () => unknown) =>
    host.runCheck(() => andThen(send(), (result) => parseRows(result).length > 0));
  const isOpen = (tx: Tx, mark: LockedMark, send = (sql: string) => table.send(sql, tx)) =>
    findsRow(() => send(selectIfOpen(table.name, mark)));
  const confirms = (sql: string) => {
    const { promise, resolve } = Promise.withResolvers<boolean>();
    const timer = host.setWatchdog(() => resolve(false), OUTCOME_TIMEOUT_MS);
    Promise.try(findsRow, () => table.send(sql)).then(resolve, () => resolve(false));
    return promise.finally(() => timer.cancel());
  };
  return {
    start: (_, alongside) => alongside(),
    isOpen,
    async hasEndedBefore(_, tx, mark) {
      // On SQLite, an error such as a full disk rolls back by itself.
      if (table.dialectName === 'sqlite')
        return (await host.runCheck(() => table.accepts(SQLITE_CHECKPOINT, tx))) ? undefined : false;
      // The check fails in an aborted transaction, which may be one that the callback has started after a commit.
      return Promise.try(isOpen, tx, mark).then(
        (answer) => !answer,
        () => undefined,
      );
    },
    hasCommitted: (mark) => confirms(selectIfCommitted(table.name, mark)),
    isRolledBack: (mark) => confirms(selectIfRolledBack(table.name, mark)),
  };
}

/** MySQL can't prepare `SAVEPOINT`, and some libraries, such as Prisma, prepare every statement. */
export function supportsSavepoints<Tx>(table: MarkTable<Tx>, tx: Tx): MaybeAsync<boolean> {
  return table.dialectName === 'mysql' && table.accepts(MYSQL_SQL.savepoint, tx);
}

/**
 * A savepoint disappears with its transaction, so that test is exact. The other one only shows that some transaction is open,
 * which is always true in a sealed session.
 */
function createMysqlMonitor<Tx>(
  table: MarkTable<Tx>,
  host: Host,
  { hasSavepoints, seal, endsWithCommit }: MysqlSetup<Tx>,
): TransactionMonitor<Tx> {
  const usesSavepoint = hasSavepoints || seal !== undefined;
  const accepts = (sql: string, tx: Tx) => host.runCheck(() => table.accepts(sql, tx));
  const isOpen = async (tx: Tx) => {
    const isIntact = usesSavepoint
      ? await accepts(MYSQL_SQL.releaseSavepoint, tx)
      : !(await accepts(MYSQL_SQL.rejectTransaction, tx));
    // LOCK TABLES ends a transaction, and its locks would outlast the rollback and reach the connection's next user.
    if (!isIntact) await accepts(MYSQL_SQL.unlockTables, tx);
    return isIntact;
  };
  const prepare = (send: (sql: string) => unknown) =>
    Promise.all([seal?.(send), usesSavepoint && send(MYSQL_SQL.savepoint)]);
  return {
    async start(tx, alongside) {
      // A driver that pipelines sends all of this in one round trip. Nothing may still be running when a failure is thrown.
      const [prepared, result] = await Promise.allSettled([
        host.runCheck(async () => prepare((sql) => table.send(sql, tx))),
        (async () => alongside())(),
      ]);
      if (result.status === 'rejected') throw result.reason;
      if (prepared.status === 'rejected') throw prepared.reason;
      return result.value;
    },
    isOpen,
    // A conflict or a lost connection has rolled back, and applications recognise them by the driver's error.
    hasEndedBefore: async (error, tx) =>
      !hasErrorNumber(error, CONFLICT_ERROR_NUMBERS) && !(await isOpen(tx)) && accepts(COMMON_SQL.ping, tx),
    hasCommitted: () => false,
    isRolledBack: (_, error, tx) =>
      hasErrorNumber(error, REFUSED_COMMIT_ERROR_NUMBERS) && endsWithCommit?.(tx, error) === true,
  };
}

/** Most libraries keep the server's error number in `errno`. Sequelize and Prisma each have their own place. */
function hasErrorNumber(error: unknown, numbers: readonly number[]): boolean {
  return [...walkCauseChain(error)].some((cause) => {
    const { errno, parent, meta, originalCode } = Object(cause);
    return numbers.includes(
      Number(errno ?? parent?.errno ?? originalCode ?? meta?.driverAdapterError?.cause?.originalCode),
    );
  });
}
