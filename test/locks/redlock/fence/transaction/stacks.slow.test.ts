/** The transaction fence on PostgreSQL, MariaDB and SQLite, with the manual's setup for each driver and ORM. */
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import pg from 'pg';
import { afterAll, beforeAll, beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { Engine } from '../../../../../src/index.ts';
import { type Lock, Redlock, StaleToken, transactionFence } from '../../../../../src/redlock.ts';
import { ROOT } from '../../../../support/project-files.ts';
import { isInstalled, loadDriver, startMariaDb } from '../../../../support/race/other-databases.ts';
import { hasPostgres, startPostgres } from '../../../../support/race/postgres.ts';
import { createTemporaryDirectory } from '../../../../support/temporary-directory.ts';
import { captureWarnings } from '../../../../support/warnings.ts';
import { type Database, type Glue, TABLES, tryEveryPause } from './pauses.ts';
import { STACKS, type Stack, StackProject, sampleAfter } from './stacks.ts';

const PRUNE = sampleAfter('delete old rows');
const NOW = { postgres: 'EXTRACT(EPOCH FROM now())', mysql: 'UNIX_TIMESTAMP()', sqlite: 'unixepoch()' };
const WRITE = 'INSERT INTO ledger VALUES (1)';

function acquire(name = 'a'): Promise<Lock> {
  const locks = new Redlock([new Engine()], { ttlMs: 120_000 });
  onTestFinished(() => locks.close());
  return locks.acquire(name);
}

async function openPostgres() {
  const server = await startPostgres();
  const config = { host: server.host, user: 'postgres' };
  const client = new pg.Client(config);
  await client.connect();
  const select: Database['select'] = async (sql) => (await client.query(sql)).rows;
  const hasWaiter = async () => (await select('SELECT 1 FROM pg_locks WHERE NOT granted')).length > 0;
  return { config, select, hasWaiter, close: () => client.end().finally(server.stop) };
}

async function openMariaDb() {
  const server = await startMariaDb();
  const config = { socketPath: server.socket, user: 'root', database: 'app' };
  const client = await loadDriver('mysql2/promise').createConnection({ socketPath: server.socket });
  const select: Database['select'] = async (sql) => (await client.query(sql))[0];
  for (const sql of ['CREATE DATABASE app', 'USE app']) await select(sql);
  const hasWaiter = async () =>
    (await select("SHOW STATUS LIKE 'Innodb_row_lock_current_waits'"))[0]?.Value !== '0';
  return { config, select, hasWaiter, close: () => client.end().finally(server.stop) };
}

/** An asynchronous driver with one connection, so that a holder can be paused inside its transaction. */
function openSqlite(): Database & { readonly glue: Glue } {
  const db = new (loadDriver('better-sqlite3'))();
  for (const sql of TABLES) db.exec(sql);
  let queue: Promise<unknown> = Promise.resolve();
  const inTurn = <T>(work: () => Promise<T>) => {
    const result = queue.then(work);
    queue = result.catch(() => {});
    return result;
  };
  const run = async (sql: string) => (db.prepare(sql).reader ? db.prepare(sql).all() : db.exec(sql));
  const select = (sql: string) => inTurn(() => run(sql));
  const transaction: Glue['transaction'] = (work) =>
    inTurn(() =>
      work(db.exec('BEGIN'))
        .then(() => run('COMMIT'))
        .finally(() => db.inTransaction && run('ROLLBACK')),
    );
  return {
    select,
    glue: { dialect: 'sqlite', query: (sql, tx) => (tx ? run(sql) : select(sql)), transaction },
  };
}

/** Defines the tests that every stack must pass. */
function testContract(getDatabase: () => Database, getGlue: () => Glue): void {
  const select = (sql: string) => getDatabase().select(sql);
  beforeEach(async () => {
    for (const table of ['tidelock_fences', 'ledger']) await select(`DELETE FROM ${table}`);
  });

  it('keeps the data correct wherever the holder is paused, unlike the lock alone', async () => {
    const expected = {
      postgres: { pauses: 14, rejected: 8 },
      mysql: { pauses: 18, rejected: 12 },
      sqlite: { pauses: 16, rejected: 8 },
    }[getGlue().dialect];
    expect(await tryEveryPause(getDatabase(), getGlue(), 'fence')).toEqual({ ...expected, damaged: 0 });
    expect((await tryEveryPause(getDatabase(), getGlue(), 'none')).damaged).toBeGreaterThan(0);
  });

  it('keeps its entry when a lock enters again, and replaces a foreign token', async () => {
    captureWarnings('TIDELOCK_FENCE');
    const fence = transactionFence(getGlue());
    const lock = await acquire();
    const entry = await fence.enter(lock);
    await fence.enter(lock);
    expect(await entry.transaction(() => 7)).toBe(7);
    await select("UPDATE tidelock_fences SET token = token * 2, entry = 'foreign'");
    expect(await (await fence.enter(lock)).transaction(() => 8)).toBe(8);
    await expect(entry.transaction(() => 9)).rejects.toBeInstanceOf(StaleToken);
    expect(Number((await select('SELECT token FROM tidelock_fences'))[0]?.token)).toBe(lock.token);
  });

  it("prunes only unused names with the manual's statement", async () => {
    captureWarnings('TIDELOCK_FENCE');
    const fence = transactionFence(getGlue());
    for (const name of ['unused', 'used']) await fence.enter(await acquire(name));
    await select('UPDATE tidelock_fences SET entered = entered - 31 * 86400');
    const entry = await fence.enter(await acquire('used'));
    await select(PRUNE.replace(NOW.postgres, NOW[getGlue().dialect]));
    expect(await entry.transaction(() => 7)).toBe(7);
    expect(await select('SELECT name FROM tidelock_fences')).toHaveLength(1);
  });

  it('explains a wrong dialect', async () => {
    const others = (['postgres', 'mysql', 'sqlite'] as const).filter((each) => each !== getGlue().dialect);
    for (const dialect of others)
      await expect(transactionFence({ ...getGlue(), dialect }).enter(await acquire())).rejects.toThrow(
        `dialect is '${dialect}', but`,
      );
  });

  it('explains a missing table', async () => {
    await expect(transactionFence({ ...getGlue(), table: 'absent' }).enter(await acquire())).rejects.toThrow(
      sampleAfter('## The table').replace('tidelock_fences', 'absent').replace(';\n', ''),
    );
  });
}

describe.runIf(hasPostgres && isInstalled('prisma', 'mariadbd'))("the manual's setup", () => {
  let servers: Record<'postgres' | 'mysql', Database & { config: object; close(): Promise<void> }>;
  let project: StackProject;
  let root: string;

  beforeAll(async () => {
    servers = { postgres: await openPostgres(), mysql: await openMariaDb() };
    for (const server of Object.values(servers)) for (const sql of TABLES) await server.select(sql);
    await servers.mysql.select(`${TABLES[0]?.replace('tidelock_fences', 'myisam')} ENGINE = MyISAM`);
    root = createTemporaryDirectory();
    project = new StackProject(root, {
      postgres: servers.postgres.config,
      mysql: servers.mysql.config,
      sqlite: {},
    });
  });
  afterAll(async () => {
    for (const server of Object.values(servers)) await server.close();
  });

  it("compiles against each library's types", () => {
    const tsc = join(ROOT, 'node_modules/typescript7/bin/tsc');
    const { status, stdout } = spawnSync(process.execPath, [
      tsc,
      '--checkers',
      '1',
      '-p',
      project.writeTsconfig(),
    ]);
    expect([String(stdout), status]).toEqual(['', 0]);
  });

  const rows = (['postgres', 'mysql'] as const).flatMap((dialect) =>
    Object.keys(STACKS[dialect]).map((name) => [name, dialect] as const),
  );
  describe.each(rows)('for %s on %s', (name, dialect) => {
    let stack: Stack;
    beforeAll(async () => {
      stack = await project.open(dialect, name);
    });
    afterAll(() => stack.close());

    testContract(
      () => servers[dialect],
      () => stack.glue,
    );

    it('notices a query function that ignores tx', async () => {
      const fence = transactionFence({ ...stack.glue, query: (sql) => stack.glue.query(sql, undefined) });
      await expect(fence.enter(await acquire())).rejects.toThrow('has survived a rollback');
    });

    it('explains a call inside an ambient transaction, as with @Transactional', async () => {
      const { query, transaction } = stack.glue;
      const lock = await acquire();
      const enterAndWrite = async (outer: unknown) => {
        const fence = transactionFence({ ...stack.glue, query: (sql, tx = outer) => query(sql, tx) });
        await (await fence.enter(lock)).transaction((tx) => query(WRITE, tx));
      };
      await expect(async () => transaction(enterAndWrite, undefined)).rejects.toThrow(
        'inside another transaction',
      );
      expect(await servers[dialect].select('SELECT * FROM ledger')).toEqual([]);
    });

    if (name === 'Prisma' || name === 'Drizzle')
      it("reads the table through the manual's schema", async () => {
        await transactionFence(stack.glue).enter(await acquire());
        expect((await stack.readMarks?.())?.map(Object.keys)).toEqual([
          ['name', 'token', 'entry', 'entered'],
        ]);
      });

    if (name === 'mysql2')
      it('rejects a MyISAM table', async () => {
        await expect(
          transactionFence({ ...stack.glue, table: 'myisam' }).enter(await acquire()),
        ).rejects.toThrow('must use InnoDB');
      });

    if (name === 'mysql2')
      it('explains a table without a primary key', async () => {
        await servers.mysql.select('CREATE TABLE keyless AS SELECT * FROM tidelock_fences');
        const fence = transactionFence({ ...stack.glue, table: 'keyless' });
        await fence.enter(await acquire());
        await expect(fence.enter(await acquire())).rejects.toThrow('primary key');
      });

    if (name === 'pg')
      it("lets the next holder in when PostgreSQL ends a paused holder's transaction", async () => {
        captureWarnings('TIDELOCK_FENCE');
        const entry = await transactionFence(stack.glue).enter(await acquire());
        const paused = entry.transaction(async (tx) => {
          await stack.glue.query(`${WRITE}; SET LOCAL idle_in_transaction_session_timeout = 50`, tx);
          await transactionFence(stack.glue).enter(await acquire());
        });
        await expect(paused).rejects.toThrow(/connection/i);
        expect(await servers.postgres.select('SELECT * FROM ledger')).toEqual([]);
      });
  });

  describe('on SQLite', () => {
    let sqlite: ReturnType<typeof openSqlite>;
    beforeAll(() => {
      sqlite = openSqlite();
    });
    testContract(
      () => sqlite,
      () => sqlite.glue,
    );

    it('works with a library that drops the rows of an INSERT, as Sequelize does', async () => {
      const query: Glue['query'] = async (sql, tx) => {
        const rows = await sqlite.glue.query(sql, tx);
        return [sql.startsWith('INSERT') ? undefined : rows, {}];
      };
      const entry = await transactionFence({ ...sqlite.glue, query }).enter(await acquire());
      expect(await entry.transaction(() => 7)).toBe(7);
    });

    it("runs better-sqlite3's synchronous transactions, and rejects an asynchronous callback", async () => {
      const { glue, db, close } = (await project.open('sqlite', 'better-sqlite3')) as Stack & {
        db: { exec(sql: string): unknown };
      };
      onTestFinished(() => void close());
      for (const sql of TABLES) db.exec(sql);
      const write = () => db.exec(WRITE);
      const entry = await transactionFence(glue).enter(await acquire());
      await entry.transaction(write);
      await expect(entry.transaction(async () => Promise.resolve().then(write))).rejects.toThrow(
        'must not be async',
      );
      await expect(entry.transaction(() => Promise.resolve(write()))).rejects.toThrow('must not be async');
      db.exec("UPDATE tidelock_fences SET entry = 'later'");
      await expect(entry.transaction(write)).rejects.toBeInstanceOf(StaleToken);
      expect(glue.query('SELECT * FROM ledger', undefined)).toHaveLength(1);
    });
  });
});
