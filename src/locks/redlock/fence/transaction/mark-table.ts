/** Reads and writes the fence's table through the user's `query` function. */
import { COMMON_SQL, DIALECTS, type Dialect, type NewMark, type SqlDialect } from './dialect.ts';
import { andThen, type MaybeAsync } from './maybe-async.ts';
import type { TransactionFenceOptions } from './option.ts';

/** Entries go back into statements, so anything else is rejected. */
const ENTRY_PATTERN = /^[\w-]+$/;

export class MarkTable<Tx> {
  readonly name: string;
  readonly #dialectName: SqlDialect;
  readonly #dialect: Dialect;
  readonly #query: TransactionFenceOptions<Tx>['query'];

  constructor({ table, dialect, query }: Omit<Required<TransactionFenceOptions<Tx>>, 'transaction'>) {
    this.name = table;
    this.#dialectName = dialect;
    this.#dialect = DIALECTS[dialect];
    this.#query = query;
  }

  /** Tries to write a mark, and returns the entry that is stored afterwards. */
  write(mark: NewMark, tx?: Tx): MaybeAsync<string | undefined> {
    const { upsert, hasReturning } = this.#dialect;
    return andThen(this.#query(upsert(this.name, mark), tx), (result) => {
      const written = hasReturning ? parseEntry(result) : undefined;
      return written ?? this.read(mark.name, tx);
    });
  }

  read(name: string, tx?: Tx): MaybeAsync<string | undefined> {
    return andThen(this.#query(COMMON_SQL.selectEntry(this.name, name), tx), parseEntry);
  }

  /** Returns whether the entry is still stored. If it is, nobody can replace it until the transaction ends. */
  lock(name: string, entry: string, tx: Tx): MaybeAsync<boolean> {
    const result = this.#query(this.#dialect.lockEntry(this.name, name, entry), tx);
    return andThen(result, (rows) => parseEntry(rows) === entry);
  }

  /** @throws RangeError on MySQL, if `query` runs inside a transaction */
  async assertNoTransaction(): Promise<void> {
    const sql = this.#dialect.rejectTransaction;
    if (sql === undefined) return;
    try {
      await this.#query(sql, undefined);
    } catch (cause) {
      await this.assertDialect(cause);
      throw (await this.rejects(sql)) ? createOuterTransactionError({ cause }) : cause;
    }
  }

  /** Call it after a statement has failed with `cause`. @throws TypeError if the database speaks another dialect */
  async assertDialect(cause: unknown): Promise<void> {
    const { probe, databases } = this.#dialect;
    if (await this.rejects(probe))
      throw new TypeError(
        `the fence's dialect is '${this.#dialectName}', but your database isn't ${databases}. Correct the dialect option, or upgrade the database`,
        { cause },
      );
  }

  /** Whether the database is reachable, but rejects this statement. Error codes would differ for each library. */
  async rejects(sql: string): Promise<boolean> {
    return (await this.#accepts(COMMON_SQL.ping)) && !(await this.#accepts(sql));
  }

  async #accepts(sql: string): Promise<boolean> {
    try {
      await this.#query(sql, undefined);
      return true;
    } catch {
      return false;
    }
  }
}

export function createOuterTransactionError(options?: ErrorOptions): RangeError {
  return new RangeError(
    'the fence was used inside another transaction, whose reads may be out of date. Acquire the lock and call ' +
      'fence.enter(lock) outside any transaction, and let entry.transaction() start one',
    options,
  );
}

export function createRowsError(): TypeError {
  return new TypeError(
    "the fence's query function must return the rows as objects: rows, { rows } or [rows, …]",
  );
}

function parseEntry(result: unknown): string | undefined {
  const wrapped: unknown = Array.isArray(result) ? result[0] : Object(result).rows;
  const rows = Array.isArray(wrapped) ? wrapped : result;
  if (!Array.isArray(rows)) throw createRowsError();
  if (rows.length === 0) return undefined;
  const entry: unknown = Object(rows[0]).entry;
  if (typeof entry !== 'string' || !ENTRY_PATTERN.test(entry)) throw createRowsError();
  if (rows.length > 1)
    throw new Error(
      "the fence's table has several rows for one lock. Empty it, and make the column name its primary key",
    );
  return entry;
}
