/**
 * The transaction fence's SQL, for each dialect. The table is a stored format, with one row, or *mark*, for each lock name:
 *
 * - `name`: the SHA-256 of the lock's name, in hex, which avoids quoting, collations and length limits
 * - `token`: the fencing token of the holder that entered last
 * - `entry`: 32 hex digits that identify that holder, followed by a value that the database never generates twice
 * - `entered`: when it entered, in Unix seconds. Only pruning reads it
 *
 * Values are inlined, because every library has its own placeholders. They are all digests, integers or validated entries.
 * Results are rows, because libraries disagree about row counts, and wrap errors.
 */

/** The SQL dialect of your database. Use `'mysql'` for MariaDB too. */
export type SqlDialect = 'postgres' | 'mysql' | 'sqlite';

/** A holder's request to write its mark. */
export interface NewMark {
  readonly name: string;
  readonly token: number;
  readonly holderId: string;
  /** An entry to replace even though its token isn't smaller. */
  readonly replaces?: string | undefined;
}

export interface Dialect {
  /** The databases that speak this dialect, for error messages. */
  readonly databases: string;
  /** A statement that other databases and older versions reject. */
  readonly probe: string;
  /** Writes a mark if there is none, or if the stored one has a smaller token or is the one to replace. */
  upsert(table: string, mark: NewMark): string;
  /** Whether `upsert` returns the entry that it has written, with every library. */
  readonly hasReturning: boolean;
  /** Returns the entry if it is still stored, and locks its row until the transaction ends. */
  lockEntry(table: string, name: string, entry: string): string;
  /** A statement that fails inside a transaction, for a database whose transactions read old snapshots by default. */
  readonly rejectTransaction?: string;
}

const COLUMNS = 'name, token, entry, entered';

/** The statements that are the same in all dialects. */
export const COMMON_SQL = {
  createTable: (table: string) =>
    `CREATE TABLE ${table} (name VARCHAR(64) PRIMARY KEY, token BIGINT NOT NULL, entry VARCHAR(80) NOT NULL, entered BIGINT NOT NULL)`,
  selectEntry: (table: string, name: string) => `SELECT entry FROM ${table} WHERE name = '${name}'`,
  selectNothing: (table: string) => `SELECT ${COLUMNS} FROM ${table} WHERE 1 = 0`,
  ping: 'SELECT 1',
};

function createOnConflictSql(
  uniqueValue: string,
  nowSeconds: string,
): Pick<Dialect, 'probe' | 'upsert' | 'lockEntry'> {
  return {
    probe: `SELECT ${uniqueValue}, ${nowSeconds}`,
    upsert: (table, { name, token, holderId, replaces = '' }) =>
      `INSERT INTO ${table} AS mark (${COLUMNS}) VALUES ('${name}', ${token}, '${holderId}' || ${uniqueValue}, ${nowSeconds}) ` +
      'ON CONFLICT (name) DO UPDATE SET token = excluded.token, entry = excluded.entry, entered = excluded.entered ' +
      `WHERE mark.token < excluded.token OR mark.entry = '${replaces}' RETURNING entry`,
    // SQLite has no FOR UPDATE, and only a write takes its write lock.
    lockEntry: (table, name, entry) =>
      `UPDATE ${table} SET token = token WHERE name = '${name}' AND entry = '${entry}' RETURNING entry`,
  };
}

const MYSQL: Dialect = {
  databases: 'MySQL or MariaDB',
  probe: 'SELECT UNIX_TIMESTAMP()',
  upsert(table, { name, token, holderId, replaces = '' }) {
    const newEntry = `CONCAT('${holderId}', UUID())`;
    // MySQL assigns from left to right, so this condition sees the new entry.
    const isOwn = `LEFT(entry, ${holderId.length}) = '${holderId}'`;
    return (
      `INSERT INTO ${table} (${COLUMNS}) VALUES ('${name}', ${token}, ${newEntry}, UNIX_TIMESTAMP()) ` +
      `ON DUPLICATE KEY UPDATE entry = IF(token < ${token} OR entry = '${replaces}', ${newEntry}, entry), ` +
      `token = IF(${isOwn}, ${token}, token), entered = IF(${isOwn}, UNIX_TIMESTAMP(), entered)`
    );
  },
  hasReturning: false,
  lockEntry(table, name, entry) {
    const select = COMMON_SQL.selectEntry(table, name);
    // FOR UPDATE reads the latest row. The subquery reads the transaction's snapshot, and so rejects one that predates the entry.
    return `${select} AND entry = '${entry}' AND entry = (${select}) FOR UPDATE`;
  },
  rejectTransaction: 'SET TRANSACTION READ WRITE',
};

export const DIALECTS: Readonly<Record<SqlDialect, Dialect>> = {
  postgres: {
    ...createOnConflictSql('gen_random_uuid()', 'EXTRACT(EPOCH FROM now())'),
    databases: 'PostgreSQL 13 or later',
    hasReturning: true,
  },
  mysql: MYSQL,
  sqlite: {
    ...createOnConflictSql('hex(randomblob(16))', 'unixepoch()'),
    databases: 'SQLite 3.38 or later',
    // Sequelize drops the rows of an INSERT. RETURNING is still needed, because better-sqlite3's all() throws without it.
    hasReturning: false,
  },
};
