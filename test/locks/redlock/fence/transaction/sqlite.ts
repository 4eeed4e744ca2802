/** An asynchronous SQLite driver with one connection, so that a holder can be paused inside its transaction. It needs no real time. */
import initSqlJs from 'sql.js';
import { onTestFinished } from 'vitest';
import { type Glue, TABLES } from './pauses.ts';

const { Database } = await initSqlJs();

export function openSqlite() {
  const db = new Database();
  onTestFinished(() => db.close());
  db.exec(TABLES.join(';'));
  let queue: Promise<unknown> = Promise.resolve();
  const inTurn = <T>(work: () => Promise<T>) => {
    const result = queue.then(work);
    queue = result.catch(() => {});
    return result;
  };
  const run = async (sql: string) =>
    db
      .exec(sql)
      .flatMap(({ columns, values }) =>
        values.map((row) => Object.fromEntries(columns.map((name, at) => [name, row[at]]))),
      );
  const select = (sql: string) => inTurn(() => run(sql));
  const transaction: Glue['transaction'] = (work) =>
    inTurn(() =>
      work(db.exec('BEGIN')).then(
        () => run('COMMIT'),
        (error) => run('ROLLBACK').then(() => Promise.reject(error)),
      ),
    );
  const glue: Glue = { dialect: 'sqlite', query: (sql, tx) => (tx ? run(sql) : select(sql)), transaction };
  return { select, glue };
}
