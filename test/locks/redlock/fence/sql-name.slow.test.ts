/** Quoted names on PostgreSQL, MariaDB and SQLite. */

import initSqlJs from 'sql.js';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { SqlFence, StaleToken } from '../../../../src/redlock.ts';
import { openPglite } from '../../../support/pglite.ts';
import { isInstalled, loadDriver, startMariaDb } from '../../../support/race/other-databases.ts';

interface Database {
  readonly fence: (column: string) => SqlFence;
  select(sql: string): Promise<readonly unknown[]>;
  close(): Promise<void> | void;
}

async function openPostgres(): Promise<Database> {
  const db = await openPglite();
  const run = async (sql: string, params: readonly unknown[]) =>
    (await db.query(sql, [...params])).affectedRows ?? 0;
  return {
    fence: (column) => new SqlFence(run, { column, placeholder: 'dollar' }),
    select: async (sql) => (await db.query(sql, [], { rowMode: 'array' })).rows,
    close: () => db.close(),
  };
}

async function openSqlite(): Promise<Database> {
  const db = new (await initSqlJs()).Database();
  return {
    fence: (column) =>
      new SqlFence((sql, params) => db.run(sql, params as number[]).getRowsModified(), { column }),
    select: async (sql) => db.exec(sql)[0]?.values ?? [],
    close: () => db.close(),
  };
}

async function openMariaDb(): Promise<Database> {
  const server = await startMariaDb();
  const db = await loadDriver('mysql2/promise').createConnection({
    socketPath: server.socket,
    rowsAsArray: true,
  });
  for (const sql of ['CREATE DATABASE app', 'USE app']) await db.query(sql);
  return {
    fence: (column) =>
      new SqlFence(async (sql, params) => (await db.query(sql, params))[0].affectedRows, { column }),
    select: async (sql) => (await db.query(sql))[0],
    close: () => db.end().finally(server.stop),
  };
}

const quoteWith =
  ([open, close]: string) =>
  (name: string) =>
    `${open}${name}${close}`;

for (const { name, open, quotes, isMissing } of [
  { name: 'PostgreSQL', open: openPostgres, quotes: ['""'] },
  { name: 'SQLite', open: openSqlite, quotes: ['""', '``', '[]'] },
  { name: 'MariaDB', open: openMariaDb, quotes: ['``'], isMissing: !isInstalled('mysql2', 'mariadbd') },
])
  describe.skipIf(isMissing)(name, () => {
    let db: Database;
    beforeAll(async () => void (db = await open()), 120_000);
    afterAll(() => db.close());

    it.each(
      quotes.flatMap((pair) =>
        ['Invoice', 'user', 'order line-größe'].map((table) => [table, pair] as const),
      ),
    )('protects the table %s in the quotes %s', async (bare, pair) => {
      const [table = '', id = '', total = '', mark = ''] = [bare, 'ownerId', 'select', 'fenceToken'].map(
        quoteWith(pair),
      );
      await db.select(`CREATE TABLE ${table} (${id} INT, ${total} INT, ${mark} BIGINT)`);
      await db.select(`INSERT INTO ${table} VALUES (1, 0, 0), (2, 0, 0)`);
      const [fence, row] = [db.fence(mark), { table, key: { [id]: 1 } }];
      for (const token of [5, 6]) await fence.enter({ token }, row);
      await fence.update({ token: 6 }, row, { [total]: 7 });
      await expect(fence.update({ token: 5 }, row, { [total]: 9 })).rejects.toThrow(StaleToken);
      expect(await db.select(`SELECT ${total} FROM ${table} ORDER BY ${id}`)).toEqual([[7], [0]]);
      await db.select(`DROP TABLE ${table}`);
    });

    it("changes no row if a quoted key isn't a column, whichever dialect its quotes are from", async () => {
      await db.select('CREATE TABLE plain (id INT, fence INT)');
      await db.select('INSERT INTO plain VALUES (1, 0)');
      for (const quote of ['""', '``', '[]'].map(quoteWith))
        for (const key of ['missing', 'id OR true OR id'])
          await expect(
            db.fence('fence').enter({ token: 5 }, { table: 'plain', key: { [quote(key)]: key } }),
          ).rejects.toThrow();
      expect(await db.select('SELECT fence FROM plain')).toEqual([[0]]);
    });
  });
