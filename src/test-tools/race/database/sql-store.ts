/** Reads and restores the tables of an SQL database. */
import type { Row, SqlSession } from '../../intercept/database/query.ts';
import { type Catalogue, type Column, DIALECTS, type QueryGenerator } from './sql-dialects.ts';
import { checkRowLimit, type DatabaseStore, findChangedTables, type Tables } from './store.ts';

export function createSqlStore(session: SqlSession): DatabaseStore {
  const dialect = DIALECTS[session.kind];
  let known: Catalogue | undefined;
  function* readCatalogue(): QueryGenerator<Catalogue> {
    const columns = (yield dialect.columnsSql) as readonly unknown[] as readonly Column[];
    return Map.groupBy(columns, ({ tbl }) => tbl);
  }
  function* readTables(catalogue: Catalogue): QueryGenerator<Tables> {
    const findIds = (table: string) =>
      new Map(
        (catalogue.get(table) ?? []).flatMap(({ col, ids }) => (ids === null ? [] : [[col, ids] as const])),
      );
    const tables = [...(yield* dialect.readTables(catalogue))];
    return new Map(tables.map(([name, rows]) => [name, { rows, idColumns: findIds(name) }]));
  }
  function* read(): QueryGenerator<Tables> {
    try {
      if (known !== undefined) return yield* readTables(known);
    } catch {
      // `setup` may have dropped a table, so list them again. Any other error happens again below.
    }
    known = yield* readCatalogue();
    return yield* readTables(known);
  }
  function* save(): QueryGenerator<() => Promise<void>> {
    const catalogue = yield* readCatalogue();
    const saved = yield* readTables(catalogue);
    checkRowLimit(saved);
    const restoreTables = yield* dialect.saveTables(catalogue);
    function* restore(): QueryGenerator<void> {
      yield* restoreTables(findChangedTables(saved, yield* readTables(catalogue)));
    }
    return () => runQueries(session, restore());
  }
  const { blocked } = dialect;
  return {
    readTables: () => runQueries(session, read()),
    saveTables: () => runQueries(session, save()),
    countBlockedQueries:
      blocked === undefined || session.isEmbedded
        ? undefined
        : async () => Number((await session.run(blocked))[0]?.blocked),
    close: () => session.close?.(),
  };
}

/** Runs a procedure. With a synchronous driver, it has finished when this function returns. */
async function runQueries<Result>(session: SqlSession, procedure: QueryGenerator<Result>): Promise<Result> {
  for (let next = procedure.next(); ;) {
    if (next.done) return next.value;
    let rows: readonly Row[];
    try {
      const result = session.run(next.value);
      rows = 'then' in result ? await result : result;
    } catch (error) {
      next = procedure.throw(error);
      continue;
    }
    next = procedure.next(rows);
  }
}
