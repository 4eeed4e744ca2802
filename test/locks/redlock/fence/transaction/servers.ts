/** Starts each database server when a test first needs it, with the tables of the fence's tests. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import pg from 'pg';
import { findServer, MYSQLD, NEWEST_POSTGRES_BIN } from '../../../../support/installed.ts';
import {
  isInstalled,
  loadDriver,
  startMariaDb,
  startMySql,
} from '../../../../support/race/other-databases.ts';
import { hasPostgres, startPgBouncer, startPostgres } from '../../../../support/race/postgres.ts';
import { createTemporaryDirectory } from '../../../../support/temporary-directory.ts';
import { type Database, TABLES } from './pauses.ts';

export interface Server extends Database {
  /** The options with which a driver connects. */
  readonly config: object;
  close(): Promise<void>;
}

export const hasServers =
  hasPostgres &&
  isInstalled('prisma', 'mariadbd') &&
  [MYSQLD, NEWEST_POSTGRES_BIN].every(existsSync) &&
  findServer('pgbouncer') !== undefined;

export const SERVER_NAMES = {
  postgres: ['PostgreSQL', 'the newest PostgreSQL', 'PgBouncer'],
  mysql: ['MySQL', 'MariaDB'],
} as const;

type ServerName = (typeof SERVER_NAMES)[keyof typeof SERVER_NAMES][number] | 'SQLite';

const OPENERS: Readonly<Record<ServerName, () => Promise<Server>>> = {
  PostgreSQL: () => openPostgres(),
  'the newest PostgreSQL': () => openPostgres(NEWEST_POSTGRES_BIN),
  PgBouncer: openPgBouncer,
  MySQL: () => openMysql(startMySql),
  MariaDB: () => openMysql(startMariaDb),
  SQLite: openSqliteFile,
};

const OTHER_TABLES = [
  'CREATE TABLE carts (id INT PRIMARY KEY)',
  'CREATE TABLE items (id INT PRIMARY KEY, cart INT)',
  'CREATE TABLE scratch (n INT)',
  'CREATE TABLE counters (id INT PRIMARY KEY, n INT)',
  'INSERT INTO counters VALUES (1, 0), (2, 0)',
];

export class Servers {
  readonly #opened = new Map<ServerName, Server>();

  async open(name: ServerName): Promise<Server> {
    const known = this.#opened.get(name);
    if (known !== undefined) return known;
    const server = await OPENERS[name]();
    this.#opened.set(name, server);
    for (const sql of [...TABLES, ...OTHER_TABLES]) await server.select(sql);
    return server;
  }

  async close(): Promise<void> {
    for (const server of this.#opened.values()) await server.close();
  }
}

async function openPostgres(bin?: string) {
  const server = await startPostgres(undefined, bin);
  const config = { host: server.host, user: 'postgres', database: 'postgres' };
  const client = new pg.Client(config);
  await client.connect();
  const select: Database['select'] = async (sql) => (await client.query(sql)).rows;
  const hasWaiter = async () => (await select('SELECT 1 FROM pg_locks WHERE NOT granted')).length > 0;
  return { config, select, hasWaiter, close: () => client.end().finally(server.stop) };
}

async function openPgBouncer(): Promise<Server> {
  const server = await openPostgres();
  const { host, stop } = await startPgBouncer(server.config.host);
  // Before version 1.21, PgBouncer can't keep the prepared statements of postgres.js.
  return {
    ...server,
    config: { ...server.config, host, prepare: false },
    close: () => stop().finally(server.close),
  };
}

async function openMysql(start: typeof startMySql): Promise<Server> {
  const server = await start();
  const config = { socketPath: server.socket, user: 'root', database: 'app' };
  const client = await loadDriver('mysql2/promise').createConnection({
    socketPath: server.socket,
    user: 'root',
  });
  const select: Database['select'] = async (sql) => (await client.query(sql))[0];
  for (const sql of ['CREATE DATABASE app', 'USE app']) await select(sql);
  const hasWaiter = async () =>
    (await select("SHOW STATUS LIKE 'Innodb_row_lock_current_waits'"))[0]?.Value !== '0';
  return { config, select, hasWaiter, close: () => client.end().finally(server.stop) };
}

async function openSqliteFile(): Promise<Server> {
  const database = join(createTemporaryDirectory(), 'app.db');
  const db = new (loadDriver('better-sqlite3'))(database).exec('PRAGMA journal_mode = WAL');
  const select: Database['select'] = async (sql) => {
    const statement = db.prepare(sql);
    if (statement.reader) return statement.all();
    statement.run();
    return [];
  };
  return { config: { database }, select, close: async () => void db.close() };
}
