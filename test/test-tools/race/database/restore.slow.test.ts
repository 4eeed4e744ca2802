/** `restoreDatabase` and the check of `setup` on MySQL, SQLite and MongoDB. `.ci/databases` installs what they need. */
import type { Redis } from 'ioredis';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { explore, RaceFound } from '../../../../src/race.ts';
import {
  isInstalled,
  loadDriver,
  startMariaDb,
  startMongoDb,
} from '../../../support/race/other-databases.ts';

/** A shop with one item in stock, and data that a faulty restore would easily corrupt. */
interface Shop {
  seed(): Promise<unknown>;
  stock(): Promise<number>;
  /** Takes an item, if `onlyIfInStock` allows it, adds an order and deletes the old one. Returns whether it did. */
  sell(onlyIfInStock: boolean): Promise<boolean>;
  /** Returns all data, and the next generated ID. */
  dump(): Promise<unknown>;
  addTrigger?(): Promise<unknown>;
  close(): Promise<unknown>;
}

type Query = (sql: string) => Promise<{ rows: Record<string, unknown>[]; changes: number }>;

function createSqlShop(
  query: Query,
  { id, counters }: { id: string; counters: string },
): Omit<Shop, 'close'> {
  const schema = [
    ...['orders', 'items'].map((table) => `DROP TABLE IF EXISTS ${table}`),
    `CREATE TABLE items (id ${id}, n int, twice int GENERATED ALWAYS AS (n * 2) STORED, \`order\` text, photo blob)`,
    `CREATE TABLE orders (id ${id}, item int, big bigint, FOREIGN KEY (item) REFERENCES items (id))`,
    "INSERT INTO items (n, `order`, photo) VALUES (1, 'it''s é', x'00ff80'), (5, NULL, NULL)",
    'INSERT INTO orders (id, item, big) VALUES (3, 2, 9007199254740993), (7, 2, 0)',
    'DELETE FROM orders WHERE id = 7',
  ];
  const dumps = ['SELECT * FROM items', 'SELECT id, item, CAST(big AS char) AS big FROM orders', counters];
  return {
    async seed() {
      for (const sql of schema) await query(sql);
    },
    stock: async () => (await query('SELECT n FROM items WHERE id = 1')).rows[0]?.n as number,
    async sell(onlyIfInStock) {
      const { changes } = await query(
        `UPDATE items SET n = n - 1 WHERE id = 1 ${onlyIfInStock ? 'AND n > 0' : ''}`,
      );
      if (changes === 0) return false;
      await query('INSERT INTO orders (item) VALUES (1)');
      await query('DELETE FROM orders WHERE id = 3');
      return true;
    },
    dump: () => Promise.all(dumps.map(async (sql) => (await query(sql)).rows)),
    addTrigger: () =>
      query('CREATE TRIGGER audit AFTER INSERT ON orders FOR EACH ROW BEGIN UPDATE items SET n = 9; END'),
  };
}

async function openMySql(): Promise<Shop> {
  const server = await startMariaDb();
  const mysql = loadDriver('mysql2/promise');
  const admin = await mysql.createConnection({ socketPath: server.socket });
  await admin.query('CREATE DATABASE shop CHARACTER SET utf8mb4');
  await admin.end();
  const pool = mysql.createPool({ socketPath: server.socket, database: 'shop' });
  const query: Query = async (sql) => {
    const [rows] = await pool.query(sql);
    return { rows, changes: rows.affectedRows };
  };
  const shop = createSqlShop(query, {
    id: 'int PRIMARY KEY AUTO_INCREMENT',
    counters: 'SHOW CREATE TABLE orders',
  });
  return { ...shop, close: () => pool.end().then(server.stop) };
}

async function openSqlite(): Promise<Shop> {
  const db = new (loadDriver('better-sqlite3'))(':memory:');
  const query: Query = async (sql) => {
    const statement = db.prepare(sql);
    return statement.reader ? { rows: statement.all(), changes: 0 } : { rows: [], ...statement.run() };
  };
  const counters = 'SELECT * FROM sqlite_sequence, pragma_foreign_keys ORDER BY name';
  return {
    ...createSqlShop(query, { id: 'integer PRIMARY KEY AUTOINCREMENT', counters }),
    close: async () => db.close(),
  };
}

async function openMongoDb(): Promise<Shop> {
  const server = await startMongoDb();
  const { MongoClient, BSON, Binary, Double, Long } = loadDriver('mongodb');
  // On a Unix socket, the explorer can't tell the driver's heartbeats from the callers' traffic, so make them rare.
  const options = { heartbeatFrequencyMS: 3_600_000, serverMonitoringMode: 'poll' };
  const client = await MongoClient.connect(`mongodb://${encodeURIComponent(server.socket)}`, options);
  const [items, orders] = ['items', 'orders'].map((name) => client.db('shop').collection(name));
  const list = (collection: typeof items) =>
    collection.find({}, { promoteValues: false, sort: '_id' }).toArray();
  return {
    async seed() {
      for (const collection of [items, orders]) await collection.deleteMany({});
      await items.insertOne({
        _id: 1,
        n: 1,
        price: new Double(3),
        photo: new Binary(Buffer.of(0, 255)),
        at: new Date(5),
      });
      await orders.insertOne({ old: true, big: Long.fromString('9007199254740993') });
    },
    stock: async () => (await items.findOne({ _id: 1 })).n,
    async sell(onlyIfInStock) {
      const { modifiedCount } = await items.updateOne(onlyIfInStock ? { n: { $gt: 0 } } : {}, {
        $inc: { n: -1 },
      });
      if (modifiedCount === 0) return false;
      await orders.insertOne({ item: 1 });
      await orders.deleteOne({ old: true });
      return true;
    },
    dump: async () => BSON.EJSON.stringify([await list(items), await list(orders)], { relaxed: false }),
    close: () => client.close().then(server.stop),
  };
}

for (const [name, open, isAvailable] of [
  ['MySQL', openMySql, isInstalled('mysql2', 'mariadbd')],
  ['SQLite', openSqlite, isInstalled('better-sqlite3')],
  ['MongoDB', openMongoDb, isInstalled('mongodb', 'mongod')],
] as const)
  describe.skipIf(!isAvailable)(name, () => {
    let shop: Shop;
    let before: unknown;
    beforeAll(async () => void (shop = await open()));
    beforeEach(async () => void (before = await shop.seed().then(shop.dump)));
    afterAll(() => shop.close());
    // The Redis command lets a caller be interrupted even if the driver is synchronous.
    const buying = (isAtomic: boolean) => {
      const buy = async (redis: Redis) =>
        (await shop.stock()) > 0 && (await redis.get('banner')) === null && (await shop.sell(isAtomic))
          ? 'sold'
          : 'sold out';
      return { clients: [buy, buy], sharesMemory: false };
    };

    it('explore() finds a race that oversells stock, and restoreDatabase restores the data exactly afterwards', async () => {
      await expect(explore({ ...buying(false), restoreDatabase: true })).rejects.toBeInstanceOf(RaceFound);
      expect(await shop.dump()).toEqual(before);
    });

    it('restoreDatabase starts every schedule from the same data when the code has no race', async () => {
      const dumps: unknown[] = [];
      const setup = async () => dumps.push(await shop.dump());
      const { isComplete, tried } = await explore({ ...buying(true), restoreDatabase: true, setup });
      expect(isComplete).toBe(true);
      expect([...dumps, await shop.dump()]).toEqual(Array(tried + 1).fill(before));
    });

    it('restoreDatabase restores the data even if the `finally` check throws', async () => {
      const exploration = explore({
        ...buying(true),
        restoreDatabase: true,
        finally: () => expect.fail('wrong'),
      });
      await expect(exploration).rejects.toThrow('wrong');
      expect(await shop.dump()).toEqual(before);
    });

    it("throws if the data isn't reset between schedules", async () => {
      await expect(explore(buying(false))).rejects.toThrow(
        /^The schedules don't start from the same rows: .*items\.n/,
      );
    });

    if (name === 'MongoDB') return;

    it('restoreDatabase refuses to restore tables that have triggers', async () => {
      await shop.addTrigger?.();
      await expect(explore({ ...buying(false), restoreDatabase: true })).rejects.toThrow(
        'would fire the trigger audit',
      );
    });
  });
