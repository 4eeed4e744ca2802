/** Databases are explored without `steps`. restore.slow.test.ts covers the others, and test/soak/race-stacks.mjs the ORMs. */

import type { PGlite } from '@electric-sql/pglite';
import type { Redis } from 'ioredis';
import pg from 'pg';
import postgres from 'postgres';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { explore } from '../../../../src/race.ts';
import { openPglite } from '../../../support/pglite.ts';
import { hasPostgres, startPostgres } from '../../../support/race/postgres.ts';
import { messageOf } from '../../../support/race/reserve.ts';
import { noVerdictOf, warningOf } from '../../../support/race/warning.ts';

type Query = (sql: string) => Promise<readonly Record<string, unknown>[]>;

interface Driver {
  readonly query: Query;
  transaction(work: (query: Query) => Promise<unknown>): Promise<unknown>;
  close(): Promise<unknown>;
}

const server = hasPostgres ? await startPostgres() : undefined;
const connection = { host: server?.host ?? '', user: 'postgres', database: 'postgres' };
/** PGlite takes seconds to start, so all tests share one. */
const pglite = await openPglite();
afterAll(() => Promise.all([server?.stop(), pglite.close()]));
afterEach(() => vi.restoreAllMocks());

const DRIVERS: Readonly<Record<string, () => Driver>> = {
  pg() {
    const pool = new pg.Pool(connection);
    const transaction = async (work: (query: Query) => Promise<unknown>) => {
      const client = await pool.connect();
      await client.query('BEGIN');
      return work(async (sql) => (await client.query(sql)).rows).finally(() =>
        client.query('COMMIT').finally(() => client.release()),
      );
    };
    return { query: async (sql) => (await pool.query(sql)).rows, transaction, close: () => pool.end() };
  },
  'postgres.js'() {
    const sql = postgres({ ...connection, onnotice: () => {} });
    const on = (own: Pick<typeof sql, 'unsafe'>) => async (text: string) => [...(await own.unsafe(text))];
    return {
      query: on(sql),
      transaction: (work) => sql.begin((own) => work(on(own))),
      close: () => sql.end(),
    };
  },
  PGlite() {
    const on = (own: Pick<PGlite, 'query'>) => async (sql: string) =>
      (await own.query<Record<string, unknown>>(sql)).rows;
    return {
      query: on(pglite),
      transaction: (work) => pglite.transaction((own) => work(on(own))),
      close: () => pglite.exec('DROP TABLE orders, items'),
    };
  },
};

const SCHEMA = [
  'DROP TABLE IF EXISTS orders, items',
  'CREATE TABLE items (id serial PRIMARY KEY, n int, twice int GENERATED ALWAYS AS (n * 2) STORED, tags json)',
  'CREATE TABLE orders (id serial, item int REFERENCES items, luck float, at timestamptz DEFAULT now(), code uuid DEFAULT gen_random_uuid())',
  `INSERT INTO items (n, tags) VALUES (1, 'null'), (1, '["it''s"]')`,
  'CREATE OR REPLACE FUNCTION put(v int) RETURNS int AS $$ UPDATE items SET n = v WHERE id = 1 RETURNING n $$ LANGUAGE sql',
];
const OPTIONS = { restoreDatabase: true, sharesMemory: false };

for (const [name, open] of Object.entries(DRIVERS))
  describe.skipIf(name !== 'PGlite' && !hasPostgres)(name, () => {
    let db: Driver;
    beforeAll(() => void (db = open()));
    beforeEach(async () => {
      for (const sql of SCHEMA) await db.query(sql);
    });
    afterAll(() => db.close());
    const stock = async (query = db.query, lock = '') =>
      (await query(`SELECT n FROM items WHERE id = 1 ${lock}`))[0]?.n as number;
    const buy = async (query: Query, lock = '') => {
      const n = await stock(query, lock);
      if (n === 0) return 'sold out';
      await query(`SELECT * FROM put(${n - 1})`);
      return query('INSERT INTO orders (item) VALUES (1) RETURNING at');
    };

    it('explore() finds a race that oversells stock in SQL, and restores the rows and sequences afterwards', async () => {
      const dump = () =>
        db.query(
          'SELECT items::text, (SELECT count(*) FROM orders), (SELECT is_called FROM orders_id_seq) FROM items ORDER BY id',
        );
      const before = await dump();
      const message = await messageOf(
        explore({ ...OPTIONS, clients: [() => buy(db.query), () => buy(db.query)] }),
      );
      expect(message).toMatch(
        /^Race condition.*SELECT n FROM items WHERE id = 1 → \[\{"n":1\}\] +test\/test-tools\/race\/database/s,
      );
      expect(await dump()).toEqual(before);
    });

    it.each([[[]], [['crash']]] as const)(
      'finds no race in code that locks the database row first, with the injected faults %j',
      async (faults) => {
        const locked = () => db.transaction((query) => buy(query, 'FOR UPDATE'));
        const unchecked = name === 'PGlite' ? (['one database connection'] as const) : [];
        expect((await explore({ ...OPTIONS, faults, unchecked, clients: [locked, locked] })).summary).toMatch(
          name === 'PGlite' ? /^left one database connection unchecked: [^.]*$/ : /^all orders/,
        );
      },
    );

    it('finds a write-through cache that ends up inconsistent with its row', async () => {
      const write = (n: number) => async (redis: Redis) => {
        await db.query(`/* traced */ UPDATE items SET n = ${n} WHERE id = 1`);
        await redis.set('n', n, 'EX', 60);
      };
      expect(await messageOf(explore({ ...OPTIONS, clients: [write(5), write(7)] }))).toMatch(
        /^Race condition: (n is|items has)/,
      );
    });

    it("doesn't restore the database by default, ignores generated values, and has no verdict if rows accumulate", async () => {
      const order = async () => void (await db.query('INSERT INTO orders (item) VALUES (1)'));
      let orderCount = 0;
      const counted = () => order().then(() => void orderCount++);
      expect(await noVerdictOf({ clients: [counted, counted] })).toMatch(
        /^Can't judge: the schedules didn't start from the same rows, because `setup` doesn't reset orders\.[^.]*\.$/,
      );
      expect(await db.query('SELECT id FROM orders')).toHaveLength(orderCount);
    });

    it.each([{}, { finally: () => true }])(
      "explore() throws if `setup` doesn't reset the rows that the first schedule changed, with %o",
      async (rule) => {
        await expect(
          explore({ ...rule, clients: [() => buy(db.query), () => buy(db.query)] }),
        ).rejects.toThrow(
          /^The schedules don't start from the same rows: `setup` doesn't reset .*, so only the first one ran `INSERT/,
        );
      },
    );

    it('explore() throws if the callers always fail because a table is missing, even if the `finally` check passes', async () => {
      const book = () => db.query('INSERT INTO bookings VALUES (1)').catch(() => ({ status: 500 }));
      await expect(explore({ clients: [book, book], finally: () => true })).rejects.toThrow(
        /^Caller a fails in every serial execution/,
      );
    });

    it('has no verdict if no caller changes anything, and with `finally` notes that and a table that only the first schedule reads', async () => {
      let cached: number | undefined;
      const read = async () => [(cached ??= await stock()), await db.query('SELECT 1')][0];
      const options = { clients: [read, read], sharesMemory: false };
      expect(await noVerdictOf(options)).toMatch(/^Can't judge: no caller changed anything/);
      cached = undefined;
      expect(await warningOf({ ...options, finally: () => true })).toMatch(
        /only the first schedule sent `SELECT n FROM items.*\nAlso, no caller changed anything/,
      );
    });

    it.each([
      ['valid for an hour', 3_600_000, 'at > now()'],
      ['due at once', 0, 'at <= now()'],
    ])(
      "finds a race on a row that is %s, keeping the callers' clock consistent with SQL's now()",
      async (_, offsetMs, isValid) => {
        const setup = () =>
          db.query(`INSERT INTO orders (at) VALUES ('${new Date(Date.now() + offsetMs).toISOString()}')`);
        const redeem = async () =>
          (await db.query(`SELECT 1 FROM orders WHERE ${isValid}`)).length > 0 &&
          !!(await db.query('DELETE FROM orders'));
        expect(await messageOf(explore({ ...OPTIONS, setup, clients: [redeem, redeem] }))).toMatch(
          /^Race condition/,
        );
      },
    );

    it('has no verdict, and names the columns whose values differ from run to run', async () => {
      const order = async () => void (await db.query('UPDATE items SET n = n + 1'));
      expect(await noVerdictOf({ clients: [order, order] })).toMatch(
        /^Can't judge: items\.n, items\.twice differed/,
      );
    });

    it('restoreDatabase throws for a table with more than 2,000 rows, and leaves the data unchanged', async () => {
      await db.query('INSERT INTO items (n) SELECT generate_series(1, 2000)');
      await expect(explore({ ...OPTIONS, clients: [() => buy(db.query)] })).rejects.toThrow(
        'items has more than 2000 rows',
      );
      expect(await stock()).toBe(1);
    });

    if (name === 'PGlite') return;

    it('waits for a query of `setup` after that has subscribed to a channel', async () => {
      const setup = (redis: Redis) => redis.subscribe('news').then(() => db.query('SELECT pg_sleep(0.03)'));
      const add = async () => void (await db.query('UPDATE items SET n = n + 1'));
      expect(await explore({ ...OPTIONS, setup, clients: [add, add] })).toMatchObject({ isComplete: true });
    });

    it("restoreDatabase throws, and leaves the data unchanged, if the user can't turn off foreign keys", async () => {
      await db.query('DROP ROLE IF EXISTS guest');
      await db.query('CREATE ROLE guest LOGIN IN ROLE pg_read_all_data, pg_write_all_data');
      const guest = new pg.Pool({ ...connection, user: 'guest' });
      onTestFinished(() => guest.end());
      const sell = async () => void (await guest.query('UPDATE items SET n = n - 1'));
      await expect(explore({ ...OPTIONS, clients: [sell, sell] })).rejects.toThrow(
        'session_replication_role',
      );
      expect(await stock()).toBe(1);
    });

    it('restoreDatabase restores the original rows if the callers use two separate database clients', async () => {
      const second = open();
      onTestFinished(async () => void (await second.close()));
      const add =
        ({ query }: Driver) =>
        async () =>
          void (await query('UPDATE items SET n = n + 1'));
      expect(await explore({ ...OPTIONS, clients: [add(db), add(second)] })).toMatchObject({
        isComplete: true,
      });
      expect(await stock()).toBe(1);
    });

    it.each([{}, { finally: () => true }, { always: () => true }])(
      'finds a deadlock between transactions that lock rows in opposite orders, with %o',
      async (check) => {
        const lock = (ids: readonly number[]) => () =>
          db.transaction(async (query) => {
            for (const id of ids) await query(`UPDATE items SET n = n + 1 WHERE id = ${id}`);
          });
        expect(
          await messageOf(explore({ ...OPTIONS, ...check, clients: [lock([1, 2]), lock([2, 1])] })),
        ).toMatch(/^Deadlock/);
      },
    );

    it('finds a race in which a late SELECT reply fills an in-memory cache with a stale value', async () => {
      let cached: number | undefined;
      const read = async () => void (cached = await stock());
      const write = async () => void [await db.query('UPDATE items SET n = 5'), (cached = undefined)];
      const exploration = explore({
        restoreDatabase: true,
        clients: [read, write],
        finally: () => cached !== 1,
      });
      expect(await messageOf(exploration)).toContain('late reply to SELECT');
    });
  });

// PGlite has one connection, so an open transaction blocks every other query.
describe("a database client that is passed in explore()'s `steps` option", () => {
  beforeAll(() => pglite.exec('CREATE TABLE stock (units int)'));
  type Queries = Pick<PGlite, 'query'>;

  const units = async (sql: Queries) =>
    (await sql.query<{ units: number }>('SELECT units FROM stock')).rows[0]?.units ?? 0;
  const take = async (sql: Queries) =>
    void (await sql.query('UPDATE stock SET units = $1', [(await units(sql)) - 1]));
  const options = {
    steps: { db: pglite },
    setup: () => pglite.exec('DELETE FROM stock; INSERT INTO stock VALUES (5)'),
    sharesMemory: false,
  };
  const inTransaction = () => pglite.transaction(take);

  it('finds a lost update, and shows its SQL', async () => {
    const message = await messageOf(
      explore({ ...options, clients: [() => take(pglite), () => take(pglite)] }),
    );
    expect(message).toContain('SELECT units FROM stock → [{"units":5}]');
    expect(message).toContain('UPDATE stock SET units = $1 [4] → 1 row');
  });

  it("completes the search although one caller's transaction blocks the other caller", async () => {
    const exploration = await explore({ ...options, clients: [inTransaction, inTransaction] });
    expect(exploration).toMatchObject({ isComplete: true });
    expect(exploration.tried).toBeGreaterThan(4);
  });

  it('finds a race between a transaction and a caller without one', async () => {
    const clients = [() => take(pglite), inTransaction];
    const message = await messageOf(
      explore({ ...options, clients, finally: async () => (await units(pglite)) === 3 }),
    );
    expect(message).toContain('db.transaction commits');
  });

  it('rolls back the transaction of a caller that crashes', async () => {
    const exploration = explore({
      ...options,
      clients: [inTransaction, inTransaction],
      faults: ['crash'],
      finally: async () => [3, 4].includes(await units(pglite)),
    });
    expect(await exploration).toMatchObject({ isComplete: true });
  });
});
