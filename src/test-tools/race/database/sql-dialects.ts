/**
 * The SQL that reads and restores the tables of PostgreSQL, MySQL and SQLite. Each procedure is a generator that yields
 * statements and receives their rows, because SQLite has to run them synchronously.
 */
import type { Row, SqlSession } from '../../intercept/database/query.ts';
import { MAX_ROWS_PER_TABLE } from './store.ts';

export type QueryGenerator<Result> = Generator<string, Result, readonly Row[]>;

/** A row of the catalogue query. */
export interface Column {
  /** The table's name, quoted if it has to be. */
  readonly tbl: string;
  readonly col: string;
  /** Whether the value is computed from other columns, and so can't be inserted. */
  readonly computed: boolean | number | string;
  /** The table whose generated IDs the column contains, if any. */
  readonly ids: string | null;
}

/** Each table's columns. */
export type Catalogue = ReadonlyMap<string, readonly Column[]>;

interface Dialect {
  readonly columnsSql: string;
  /** Counts the queries that wait for a lock. */
  readonly blocked?: string;
  readTables(catalogue: Catalogue): QueryGenerator<ReadonlyMap<string, readonly Row[]>>;
  /** Remembers the data, and returns the procedure that restores the given tables and all counters. */
  saveTables(catalogue: Catalogue): QueryGenerator<(tables: readonly string[]) => QueryGenerator<void>>;
}

const LIMIT_CLAUSE = `LIMIT ${MAX_ROWS_PER_TABLE + 1}`;
const quoteLiteral = (text: string) => `'${text.replaceAll("'", "''")}'`;
const quoteIdentifier = (name: string, quote: string) =>
  quote + name.replaceAll(quote, quote + quote) + quote;

function formatColumnList(catalogue: Catalogue, table: string, quote: string): string {
  const columns = (catalogue.get(table) ?? []).filter(({ computed }) => !Number(computed));
  return columns.map(({ col }) => quoteIdentifier(col, quote)).join(', ');
}

const POSTGRES: Dialect = {
  columnsSql: `
    SELECT c.oid::regclass::text AS tbl, a.attname::text AS col, (a.attgenerated <> '')::int AS computed,
      CASE WHEN pg_get_serial_sequence(c.oid::regclass::text, a.attname) IS NOT NULL THEN c.oid::regclass::text
      ELSE (SELECT confrelid::regclass::text FROM pg_constraint
        WHERE conrelid = c.oid AND contype = 'f' AND conkey = ARRAY[a.attnum] LIMIT 1) END AS ids
    FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace JOIN pg_attribute a ON a.attrelid = c.oid
    WHERE c.relkind = 'r' AND n.nspname !~ '^(pg_|information_schema$)' AND a.attnum > 0 AND NOT a.attisdropped
      AND has_schema_privilege(n.oid, 'USAGE') AND has_table_privilege(c.oid, 'SELECT')
    ORDER BY 1, a.attnum`,
  blocked: `SELECT count(*) AS blocked FROM pg_locks JOIN pg_stat_activity USING (pid)
    WHERE NOT granted AND datname = current_database()`,
  *readTables(catalogue) {
    const queries = [...catalogue.keys()].map(
      (table) =>
        `SELECT ${quoteLiteral(table)} AS tbl, json_agg(t.*)::text AS json FROM (SELECT * FROM ONLY ${table} ${LIMIT_CLAUSE}) t`,
    );
    const results = queries.length === 0 ? [] : yield queries.join(' UNION ALL ');
    return new Map(
      results.map(({ tbl, json }) => [tbl as string, JSON.parse((json as string | null) ?? '[]')]),
    );
  },
  *saveTables(catalogue) {
    // This turns off foreign keys and triggers. Try it now, because it needs a privilege.
    const suspendChecks = "SELECT set_config('session_replication_role', 'replica', true)";
    yield suspendChecks;
    const inserts = new Map<string, string>();
    for (const table of catalogue.keys()) {
      const [saved] =
        yield `SELECT quote_literal(coalesce(array_agg((t.*)::text), '{}')::text) AS list FROM ONLY ${table} t`;
      const columns = formatColumnList(catalogue, table, '"');
      const rows = `SELECT ${columns} FROM unnest(${saved?.list}::text[]::${table}[])`;
      inserts.set(table, `INSERT INTO ${table} (${columns}) OVERRIDING SYSTEM VALUE ${rows}`);
    }
    const counters: string[] = [];
    for (const { name } of yield "SELECT oid::regclass::text AS name FROM pg_class WHERE relkind = 'S'") {
      const [state] = yield `SELECT last_value || ', ' || is_called AS state FROM ${name}`;
      counters.push(`SELECT setval(${quoteLiteral(name as string)}, ${state?.state})`);
    }
    return function* (tables) {
      const refills = tables.flatMap((table) => [`DELETE FROM ONLY ${table}`, inserts.get(table)]);
      // Statements that are sent together run in one transaction.
      yield [suspendChecks, ...refills, ...counters].join('; ');
    };
  },
};

function* readEachTable(
  catalogue: Catalogue,
  quote: string,
): QueryGenerator<ReadonlyMap<string, readonly Row[]>> {
  const tables = new Map<string, readonly Row[]>();
  for (const table of catalogue.keys())
    tables.set(table, yield `SELECT * FROM ${quoteIdentifier(table, quote)} ${LIMIT_CLAUSE}`);
  return tables;
}

/** Copies every table to a temporary one, and returns the procedure that copies some of them back in a transaction. */
function* copyTables(
  catalogue: Catalogue,
  quote: string,
): QueryGenerator<(tables: readonly string[]) => QueryGenerator<void>> {
  const names = [...catalogue.keys()];
  const copyOf = (table: string) => `tidelock_copy_${names.indexOf(table)}`;
  for (const table of names) {
    yield `DROP ${quote === '`' ? 'TEMPORARY TABLE IF EXISTS ' : 'TABLE IF EXISTS temp.'}${copyOf(table)}`;
    yield `CREATE TEMPORARY TABLE ${copyOf(table)} AS SELECT ${formatColumnList(catalogue, table, quote)} FROM ${quoteIdentifier(table, quote)}`;
  }
  return function* (tables) {
    yield 'BEGIN';
    try {
      for (const table of tables) yield `DELETE FROM ${quoteIdentifier(table, quote)}`;
      for (const table of tables)
        yield `INSERT INTO ${quoteIdentifier(table, quote)} (${formatColumnList(catalogue, table, quote)}) SELECT * FROM ${copyOf(table)}`;
      yield 'COMMIT';
    } catch (error) {
      yield 'ROLLBACK';
      throw error;
    }
  };
}

function checkNoTriggers([trigger]: readonly Row[]): void {
  if (trigger !== undefined) throw new Error(`restoring the rows would fire the trigger ${trigger.name}`);
}

const MYSQL: Dialect = {
  // A correlated subquery would make MariaDB open every table again for each column, which takes seconds.
  columnsSql: `
    SELECT c.table_name AS tbl, c.column_name AS col, c.extra REGEXP '(VIRTUAL|STORED) GENERATED' AS computed,
      IF(c.extra LIKE '%auto_increment%', c.table_name, k.parent) AS ids
    FROM information_schema.columns c JOIN information_schema.tables t USING (table_schema, table_name)
      LEFT JOIN (SELECT table_name AS tbl, column_name AS col, MIN(referenced_table_name) AS parent
        FROM information_schema.key_column_usage WHERE table_schema = DATABASE() GROUP BY 1, 2) k
      ON k.tbl = c.table_name AND k.col = c.column_name
    WHERE c.table_schema = DATABASE() AND t.table_schema = DATABASE() AND t.table_type = 'BASE TABLE' ORDER BY 1, c.ordinal_position`,
  readTables: (catalogue) => readEachTable(catalogue, '`'),
  *saveTables(catalogue) {
    checkNoTriggers(
      yield 'SELECT trigger_name AS name FROM information_schema.triggers WHERE trigger_schema = DATABASE()',
    );
    yield "SET foreign_key_checks = 0, sql_mode = 'NO_AUTO_VALUE_ON_ZERO', lock_wait_timeout = 2, innodb_lock_wait_timeout = 2";
    const counters = new Map<string, string>();
    for (const [table, columns] of catalogue)
      if (columns.some(({ ids }) => ids === table)) {
        const [created] = yield `SHOW CREATE TABLE ${quoteIdentifier(table, '`')}`;
        counters.set(
          table,
          /^\).* AUTO_INCREMENT=(\d+)/m.exec(String(created?.['Create Table']))?.[1] ?? '1',
        );
      }
    const copyBack = yield* copyTables(catalogue, '`');
    return function* (tables) {
      yield* copyBack(tables);
      for (const table of tables.filter((each) => counters.has(each)))
        yield `ALTER TABLE ${quoteIdentifier(table, '`')} AUTO_INCREMENT = ${counters.get(table)}`;
    };
  },
};

const SQLITE: Dialect = {
  columnsSql: `
    SELECT t.name AS tbl, c.name AS col, c.hidden AS computed,
      CASE WHEN c.pk = 1 AND upper(c.type) = 'INTEGER' AND t.sql LIKE '%AUTOINCREMENT%' THEN t.name
      ELSE (SELECT k."table" FROM pragma_foreign_key_list(t.name) k WHERE k."from" = c.name) END AS ids
    FROM sqlite_master t, pragma_table_xinfo(t.name) c
    WHERE t.type = 'table' AND t.name NOT LIKE 'sqlite\\_%' ESCAPE '\\' AND t.sql NOT LIKE 'CREATE VIRTUAL%' ORDER BY 1, c.cid`,
  readTables: (catalogue) => readEachTable(catalogue, '"'),
  *saveTables(catalogue) {
    checkNoTriggers(yield "SELECT name FROM sqlite_master WHERE type = 'trigger'");
    const counted = yield "SELECT name FROM sqlite_master WHERE name = 'sqlite_sequence'";
    const counters = counted.length === 0 ? undefined : yield 'SELECT name, seq FROM sqlite_sequence';
    const copyBack = yield* copyTables(catalogue, '"');
    return function* (tables) {
      // This is the application's own connection, so its setting must be put back.
      const [setting] = yield 'PRAGMA foreign_keys';
      yield 'PRAGMA foreign_keys = 0';
      try {
        yield* copyBack(tables);
      } finally {
        yield `PRAGMA foreign_keys = ${setting?.foreign_keys}`;
      }
      if (counters !== undefined) yield 'DELETE FROM sqlite_sequence';
      for (const { name, seq } of counters ?? [])
        yield `INSERT INTO sqlite_sequence VALUES (${quoteLiteral(name as string)}, ${seq})`;
    };
  },
};

export const DIALECTS: Readonly<Record<SqlSession['kind'], Dialect>> = {
  postgres: POSTGRES,
  mysql: MYSQL,
  sqlite: SQLITE,
};
