/** Reads and restores the rows of a database, or the documents of MongoDB. */
import type { Row } from '../../intercept/database/query.ts';

/** The most rows of one table that are compared or restored. */
export const MAX_ROWS_PER_TABLE = 2_000;

export interface Table {
  /** Up to `MAX_ROWS_PER_TABLE` + 1 rows. */
  readonly rows: readonly Row[];
  /**
   * For each column of IDs, the table that generates them: this one for a serial column, or the one to which a foreign
   * key refers.
   */
  readonly idColumns: ReadonlyMap<string, string>;
  /** Set if the table contains a fence's marks, which are left out of `rows`. */
  readonly isFence?: true;
}

export type Tables = ReadonlyMap<string, Table>;

export interface DatabaseStore {
  readTables(): Promise<Tables>;
  /**
   * Remembers the data, and returns a function that restores it.
   * @throws Error if it couldn't be restored exactly. Nothing has been changed then.
   */
  saveTables(): Promise<() => Promise<void>>;
  /** Counts the queries that wait for a lock, if the database can tell. */
  readonly countBlockedQueries?: (() => Promise<number>) | undefined;
  close(): unknown;
}

/** @throws Error if a table is too large to be restored before every schedule */
export function checkRowLimit(tables: Tables): void {
  for (const [name, { rows }] of tables)
    if (rows.length > MAX_ROWS_PER_TABLE) throw new Error(`${name} has more than ${MAX_ROWS_PER_TABLE} rows`);
}

export function findChangedTables(saved: Tables, current: Tables): readonly string[] {
  const text = (table: Table | undefined) => (table?.rows ?? []).map(formatRow).sort().join();
  return [...current.keys()].filter((name) => text(saved.get(name)) !== text(current.get(name)));
}

export function formatRow(row: unknown): string {
  return (
    JSON.stringify(row, (_, value: unknown) => (typeof value === 'bigint' ? String(value) : value)) ?? 'null'
  );
}
