/** Runs a transaction and a raw statement with each library's own API, as an application without a fence would. */
import type { SqlDialect } from '../../../../../src/redlock.ts';
import { loadDriver } from '../../../../support/race/other-databases.ts';

/** A library's object. Those libraries aren't development dependencies, so their types are missing here. */
export type Untyped = ReturnType<typeof loadDriver>;

export interface OwnApi {
  transact(db: Untyped, work: (tx: Untyped) => unknown, options?: Untyped): unknown;
  /** @param tx a transaction, or `db` */
  send(tx: Untyped, sql: string, db: Untyped): unknown;
}

const isSelect = (sql: string) => sql.startsWith('SELECT');

async function runManually(connection: Untyped, work: (tx: Untyped) => unknown, begin: readonly string[]) {
  try {
    for (const sql of begin) await connection.query(sql);
    const result = await work(connection);
    await connection.query('COMMIT');
    return result;
  } catch (error) {
    await connection.query('ROLLBACK');
    throw error;
  } finally {
    connection.release();
  }
}

const formatLevel = (options: Untyped) =>
  options === undefined ? [] : [`SET TRANSACTION ISOLATION LEVEL ${options.isolationLevel}`];
const query: OwnApi['send'] = (tx, sql) => tx.query(sql);
const transaction: OwnApi['transact'] = (db, work, options) => db.transaction(work, options);
const DRIZZLE: OwnApi = { transact: transaction, send: (tx, sql) => tx.execute(sql) };
const SQLITE_DRIZZLE: OwnApi = { ...DRIZZLE, send: (tx, sql) => (isSelect(sql) ? tx.all(sql) : tx.run(sql)) };

const APIS: Readonly<Record<string, OwnApi>> = {
  pg: {
    transact: async (pool, work, options) =>
      runManually(await pool.connect(), work, ['BEGIN', ...formatLevel(options)]),
    send: query,
  },
  mysql2: {
    transact: async (pool, work, options) =>
      runManually(await pool.getConnection(), work, [...formatLevel(options), 'BEGIN']),
    send: query,
  },
  'postgres.js': {
    transact: (sql, work, options) =>
      sql.begin(options ? `isolation level ${options.isolationLevel}` : '', work),
    send: (tx, sql) => tx.unsafe(sql),
  },
  'better-sqlite3': {
    transact: (db, work) => db.transaction(work)(db),
    send: (tx, sql) => tx.prepare(sql)[isSelect(sql) ? 'all' : 'run'](),
  },
  Prisma: {
    transact: (db, work, options) => db.$transaction(work, options),
    send: (tx, sql) => (isSelect(sql) ? tx.$queryRawUnsafe(sql) : tx.$executeRawUnsafe(sql)),
  },
  'Prisma 8': {
    transact: transaction,
    send(tx, sql) {
      const statement = tx.raw.sql([sql]);
      return isSelect(sql)
        ? tx.query(statement.returnsRow({ paid_amount: 'pg/int4@1' }).build())
        : tx.execute(statement.affectedCount().build());
    },
  },
  Drizzle: DRIZZLE,
  'Drizzle with postgres.js': DRIZZLE,
  TypeORM: {
    transact: (db, work, options) =>
      options ? db.transaction(options.isolationLevel, work) : db.transaction(work),
    send: query,
  },
  Kysely: {
    transact: (db, work, options) =>
      (options ? db.transaction().setIsolationLevel(options.isolationLevel) : db.transaction()).execute(work),
    send: (tx, sql) => loadDriver('kysely').sql.raw(sql).execute(tx),
  },
  Knex: { transact: transaction, send: (tx, sql) => tx.raw(sql) },
  Sequelize: {
    transact: (db, work, options) => db.transaction(options ?? {}, work),
    send: (tx, sql, db) => db.query(sql, { transaction: tx }),
  },
};

export function findOwnApi(name: string, dialect: SqlDialect): OwnApi {
  return name === 'Drizzle' && dialect === 'sqlite' ? SQLITE_DRIZZLE : APIS[name]!;
}

/** Returns the transaction options for the level `SERIALIZABLE`, in this library's spelling. */
export function toSerializable(name: string): object {
  if (name.startsWith('Prisma')) return { isolationLevel: 'Serializable' };
  return { isolationLevel: ['Sequelize', 'TypeORM'].includes(name) ? 'SERIALIZABLE' : 'serializable' };
}
