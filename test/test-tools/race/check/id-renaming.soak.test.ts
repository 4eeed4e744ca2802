/** It doesn't matter which ID a caller got, but it matters where each ID ends up. */
import { randomUUID } from 'node:crypto';
import type { Redis } from 'ioredis';
import { afterAll, beforeEach, describe, expect, it } from 'vitest';
import { type ExploreOptions, explore } from '../../../../src/race.ts';
import { Redlock } from '../../../../src/redlock.ts';
import { sampleCases } from '../../../support/effort.ts';
import { openPglite } from '../../../support/pglite.ts';
import { connect } from '../lost-lock/clients.ts';

type Call = (user: string, redis: Redis) => Promise<unknown>;

const db = await openPglite();
afterAll(() => db.close());
beforeEach(() =>
  db.exec(`
    DROP TABLE IF EXISTS shops, orders, items, notes;
    CREATE TABLE shops (id serial PRIMARY KEY, last_order_id int);
    CREATE TABLE orders (id serial PRIMARY KEY, shop int REFERENCES shops, owner text);
    CREATE TABLE items (id serial PRIMARY KEY, parent int REFERENCES orders, owner text);
    CREATE TABLE notes (order_id int, owner text)`),
);

const ask = async (sql: string) => (await db.query<{ id: number }>(sql)).rows[0]?.id;
let shopId: number | undefined;
const setup = async () => {
  await db.exec('DELETE FROM notes; DELETE FROM items; DELETE FROM orders; DELETE FROM shops');
  shopId = await ask('INSERT INTO shops DEFAULT VALUES RETURNING id');
};
const addOrder = (user: string) =>
  ask(`INSERT INTO orders (shop, owner) VALUES (${shopId}, '${user}') RETURNING id`);
const addItem = (parent: unknown, user: string) =>
  ask(`INSERT INTO items (parent, owner) VALUES (${parent}, '${user}') RETURNING id`);
const findLatest = () => ask('SELECT max(id) AS id FROM orders');

/** Each puts an order's ID somewhere. */
const USES: Readonly<
  Record<string, (id: number | undefined, ...args: Parameters<Call>) => Promise<unknown>>
> = {
  'a foreign key': async (id, user) => void (await addItem(id, user)),
  'a column without a foreign key': async (id, user) =>
    void (await ask(`INSERT INTO notes VALUES (${id}, '${user}')`)),
  'the whole result': async (id) => id,
  'a field of the result': async (id, user) => ({
    shopId,
    first: { id },
    second: { id: await addItem(null, user) },
  }),
  'a path': async (id) => `/shops/${shopId}/orders/${id}`,
  "a key's name": (id, user, redis) => redis.set(`order:${id}`, user),
  'a hash field': (id, user, redis) => redis.hset(user, 'orderId', `${id}`),
  'stored JSON': (id, user, redis) => redis.set(user, JSON.stringify({ orderIds: [id] })),
  'a sorted set': (id, user, redis) => redis.zadd('ranking', -user.length, `order:${id}`),
};

describe.each<readonly [string, Partial<ExploreOptions>]>([
  ['running sequences', {}],
  ['restored sequences', { restoreDatabase: true }],
  ['running sequences and a lost lock', { faults: ['lost lock'] }],
])('with %s', (_, options) => {
  const search = (call: Call) => {
    const redis = connect();
    const locks = new Redlock([redis]);
    const clients = ['ann', 'bobby'].map((user) => async () => {
      const work = async () => (await redis.rpush('arrivals', user)) && call(user, redis);
      return options.faults ? locks.using('shop', work) : work();
    });
    return explore({ ...options, setup, clients, sharesMemory: false });
  };

  const uses = options.faults ? sampleCases(Object.entries(USES), 3) : Object.entries(USES);
  it.each(uses)("an ID in %s passes, unless it is the other caller's", async (_, use) => {
    expect(await search(async (user, redis) => use(await addOrder(user), user, redis))).toMatchObject({
      isComplete: true,
    });
    await expect(
      search(async (user, redis) => use((await addOrder(user)) && (await findLatest()), user, redis)),
    ).rejects.toThrow(/^Race condition/);
  });

  it.each<readonly [string, Call]>([
    ['a row that is created twice', async () => (await findLatest()) ?? addOrder('shop')],
    [
      'an ID that was guessed before the insert',
      async (user) => {
        const guess = ((await findLatest()) ?? 0) + 1;
        const id = await addOrder(user);
        return { id: guess === 1 ? id : guess, isFirst: guess === 1 };
      },
    ],
    ['a cursor that moves backwards', async (user, redis) => redis.set('last_id', `${await addOrder(user)}`)],
    [
      "a column that should contain the newest row's ID",
      async (user) => void (await ask(`UPDATE shops SET last_order_id = ${await addOrder(user)}`)),
    ],
    [
      'a stale count that looks like a path',
      async (_, redis) => {
        await addOrder('shop');
        await redis.set('badge', `unread:${await ask('SELECT count(*)::int AS id FROM orders')}`);
      },
    ],
    [
      'a count that equals the ID of a row',
      async () => {
        await addOrder('shop');
        await addOrder('shop');
        return ask('SELECT count(*)::int AS id FROM orders');
      },
    ],
  ])('finds %s', async (_, call) => {
    await expect(search(call)).rejects.toThrow(/^Race condition/);
  });

  it('passes a cursor that only moves forwards', async () => {
    const advance: Call = async () =>
      void (await ask(`UPDATE shops SET last_order_id = greatest(last_order_id, ${await addOrder('shop')})`));
    expect(await search(advance)).toMatchObject({ isComplete: true });
  });

  it("passes the ID of whichever caller comes second, although it isn't always the newest", async () => {
    const book = async (redis: Redis) => {
      const id = await addOrder('shop');
      if (!(await redis.setnx('seat', 'taken'))) await redis.hset('waiting', 'orderId', `${id}`);
    };
    const { isComplete } = await explore({ ...options, faults: [], setup, clients: [book, book] });
    expect(isComplete).toBe(true);
  });

  it('passes the ID of a row that the next caller replaces', async () => {
    const replace = async () => ({
      id: await ask(
        "WITH old AS (DELETE FROM orders) INSERT INTO orders (owner) VALUES ('shop') RETURNING id",
      ),
    });
    const clients = [replace, replace];
    const { isComplete } = await explore({ ...options, faults: [], setup, clients, sharesMemory: false });
    expect(isComplete).toBe(true);
  });

  it('passes two hundred IDs of equal rows', async () => {
    const addMany = async () => {
      const { rows } = await db.query<{ id: number }>(
        "INSERT INTO orders (owner) SELECT 'shop' FROM generate_series(1, 50) RETURNING id",
      );
      const values = rows.map(({ id }) => `(${id})`);
      return {
        orders: rows,
        items: (
          await db.query(`INSERT INTO items (parent) VALUES ${values} RETURNING id, parent AS "orderId"`)
        ).rows,
      };
    };
    const clients = [() => addMany(), () => addMany()];
    const { isComplete } = await explore({ ...options, faults: [], setup, clients, sharesMemory: false });
    expect(isComplete).toBe(true);
  });
});

describe.each([[[]], [['lost lock']]] as const)('with the faults %j, a random ID', (faults) => {
  const search = (call: Call) => {
    const redis = connect();
    const locks = new Redlock([redis]);
    const clients = ['ann', 'bob'].map((user) => async () => {
      const work = async () => (await redis.rpush('arrivals', user)) && call(user, redis);
      return faults.length > 0 ? locks.using('shop', work) : work();
    });
    return explore({ clients, faults, sharesMemory: false });
  };

  it('may come from either caller', async () => {
    const getOrCreate: Call = (_, redis) =>
      redis.setnx('profile', randomUUID()).then(() => redis.get('profile'));
    expect(await search(getOrCreate)).toMatchObject({ isComplete: true });
  });

  it.each<readonly [string, Call]>([
    [
      'must be stored if it is returned',
      async (_, redis) => {
        const id = (await redis.get('profile')) ?? randomUUID();
        await redis.setnx('profile', id);
        return id;
      },
    ],
    [
      'must not be given to two owners',
      async (user, redis) => {
        await redis.set('next', randomUUID());
        await redis.set(user, `${await redis.get('next')}`);
      },
    ],
  ])('%s', async (_, call) => {
    await expect(search(call)).rejects.toThrow(/^Race condition/);
  });
});
