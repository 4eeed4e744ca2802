/**
 * Finds out whether a transaction is still the one that locked the fence's rows. `COMMIT` doesn't tell: it succeeds after
 * PostgreSQL has aborted the transaction, and after a deadlock or an implicit commit has ended it on MySQL.
 *
 * If the commit fails, it asks the database what happened, because the error may come from a hook that ran after the commit. MySQL
 * can't be asked, so there the error decides, if the adapter rules out such hooks.
 */
import type { Host } from '../../../../base/host/host.ts';
import { walkCauseChain } from '../../failure/cause-chain.ts';
import { COMMON_SQL, DIALECTS, type LockedMark, MYSQL_SQL } from './dialect.ts';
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
  /** Whether the monitor can tell that a transaction has ended before its callback threw. */
  readonly detectsEarlyEnd: boolean;
  /** Sends the monitor's first statements together with those of `alongside`, and returns the result of the latter. */
  start<T>(tx: Tx, alongside: () => MaybeAsync<T>): MaybeAsync<T>;
  /** Call it once, when the callback has returned. Rejects with the driver's error if the transaction is aborted. */
  isOpen(tx: Tx, mark: LockedMark): MaybeAsync<boolean>;
  /** Call it instead of `isOpen` if the callback has thrown `error`. */
  hasEndedBefore(error: unknown, tx: Tx, mark: LockedMark): MaybeAsync<boolean>;
  /** Whether the database confirms that a transaction whose commit has failed wrote nothing. Never rejects. */
  isRolledBack(mark: LockedMark, error: unknown, tx: Tx): MaybeAsync<boolean>;
}

type MysqlSetup<Tx> = Pick<Adapter<Tx>, 'seal' | 'endsWithCommit'> & { readonly hasSavepoints: boolean };

export function createMonitor<Tx>(
  table: MarkTable<Tx>,
  host: Host,
  setup: MysqlSetup<Tx>,
): TransactionMonitor<Tx> {
  const { selectIfOpen, selectIfRolledBack } = DIALECTS[table.dialectName];
  if (!selectIfOpen || !selectIfRolledBack) return createMysqlMonitor(table, host, setup);
  const findsRow = (sql: string, tx?: Tx) =>
    host.runCheck(() => andThen(table.send(sql, tx), (result) => parseRows(result).length > 0));
  const isOpen = (tx: Tx, mark: LockedMark) => findsRow(selectIfOpen(table.name, mark), tx);
  return {
    // On SQLite, an error such as a full disk rolls back by itself.
    detectsEarlyEnd: table.dialectName === 'postgres',
    start: (_, alongside) => alongside(),
    isOpen,
    // The check fails if the transaction is aborted or the connection is lost, and both roll back.
    hasEndedBefore: async (_, tx, mark) => !(await Promise.try(isOpen, tx, mark).catch(() => true)),
    isRolledBack(mark) {
      const { promise, resolve } = Promise.withResolvers<boolean>();
      const timer = host.setWatchdog(() => resolve(false), OUTCOME_TIMEOUT_MS);
      Promise.try(findsRow, selectIfRolledBack(table.name, mark)).then(resolve, () => resolve(false));
      return promise.finally(() => timer.cancel());
    },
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
    detectsEarlyEnd: true,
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
