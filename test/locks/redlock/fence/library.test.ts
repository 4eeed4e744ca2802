/** The libraries' fences refuse what they can't protect. transaction/stacks.slow.test.ts runs them on real servers. */
import pg from 'pg';
import { expect, it, onTestFinished } from 'vitest';
import { Engine } from '../../../../src/index.ts';
import * as redlock from '../../../../src/redlock.ts';
import { openPglite } from '../../../support/pglite.ts';

const DRIVERS = [
  'pgFence',
  'postgresJsFence',
  'bunSqlFence',
  'mysql2Fence',
  'pgliteFence',
  'betterSqlite3Fence',
] as const;
const ORMS = [
  'prismaFence',
  'drizzleFence',
  'kyselyFence',
  'knexFence',
  'typeormFence',
  'sequelizeFence',
] as const;

const call = (name: (typeof DRIVERS | typeof ORMS)[number], db: unknown, options?: object) => () =>
  Reflect.apply(Reflect.get(redlock, name), undefined, [db, options]);
const method = () => {};

it.each([...DRIVERS, ...ORMS])("%s refuses something that isn't its library's object", (name) => {
  const options = ORMS.some((each) => each === name) ? { dialect: 'postgres' } : undefined;
  for (const db of [undefined, 'postgres://127.0.0.1', {}, new pg.Client()])
    expect(call(name, db, options)).toThrow(`${name} needs`);
});

it.each(ORMS)('%s needs a dialect, and refuses an unknown option', (name) => {
  for (const options of [undefined, { dialect: 'postgresql' }])
    expect(call(name, {}, options)).toThrow('dialect must be one of postgres, mysql, sqlite');
  expect(call(name, {}, { dialect: 'mysql', tabel: 'marks' })).toThrow('tabel');
});

it.each([
  [{ dialect: 'postgres' }, 'dialect'],
  [{ table: 'marks; --' }, 'is not a valid table name'],
])("a driver's fence refuses the options %j", (options, message) => {
  expect(call('pgFence', new pg.Pool(), options)).toThrow(message);
});

it("refuses Drizzle on a MySQL driver whose connections it can't hold", () => {
  const db = { $client: {}, session: { client: { execute: method } }, execute: method, transaction: method };
  expect(call('drizzleFence', db, { dialect: 'mysql' })).toThrow('needs a Drizzle on a pool of mysql2');
});

it('refuses Prisma 8 on another database than PostgreSQL', () => {
  const db = { query: method, transaction: method, runtime: method };
  expect(call('prismaFence', db, { dialect: 'sqlite' })).toThrow("only supports the dialect 'postgres'");
});

it('commits, rolls back and confirms reads with PGlite', async () => {
  const db = await openPglite();
  const locks = new redlock.Redlock([new Engine()]);
  onTestFinished(() => locks.close().finally(() => db.close()));
  await db.exec('CREATE TABLE ledger (amount INT)');
  const fence = redlock.pgliteFence(db, { table: 'marks' });
  await fence.createTable();
  const insert = (amount: number) => `INSERT INTO ledger VALUES (${amount})`;

  await fence.using(locks, 'a', async (entry) => {
    const [first, second] = await entry.transaction((tx) => [tx.query(insert(1)), tx.exec(insert(2))]);
    expect([first.affectedRows, second.length]).toEqual([1, 1]);
    let branch: Promise<unknown> | undefined;
    const failing = entry.transaction(async (tx) => {
      branch = tx
        .query(insert(3))
        .then(() => tx.query(insert(4)))
        .then(() => tx.query(insert(5)))
        .catch(() => {});
      throw new RangeError('insufficient funds');
    });
    await expect(failing).rejects.toThrow('insufficient funds');
    await branch;
    await entry.transaction(async (tx) => {
      await tx.query(insert(6));
      branch = tx
        .query('SELECT 1')
        .then(() => tx.query('SELECT 1 / 0'))
        .catch(String);
    });
    expect(await branch).toContain("wasn't sent");
    const ordinary = { rows: Array(200_000).fill({ execute: method }), started: Promise.resolve(), self: {} };
    ordinary.self = ordinary;
    expect(await entry.transaction(() => ordinary)).toBe(ordinary);
    await expect(entry.transaction(method, {} as never)).rejects.toThrow('take no options');
  });
  expect((await db.query('SELECT amount FROM ledger')).rows).toEqual([
    { amount: 1 },
    { amount: 2 },
    { amount: 6 },
  ]);

  const ended = fence.using(locks, 'a', (entry) =>
    entry.transaction((tx) => [tx.exec('ROLLBACK'), tx.query(insert(7))]),
  );
  await expect(ended).rejects.toBeInstanceOf(redlock.OutcomeUnknown);
  expect((await db.query('SELECT 1 FROM ledger WHERE amount = 7')).rows).toEqual([]);

  await db.exec('CREATE TABLE seats (id INT UNIQUE DEFERRABLE INITIALLY DEFERRED)');
  const refused = fence.using(locks, 'a', (entry) =>
    entry.transaction((tx) => tx.query('INSERT INTO seats VALUES (1), (1)')),
  );
  await expect(refused).rejects.toMatchObject({ code: '23505' });
  const unawaited = fence.using(locks, 'a', (entry) =>
    entry.transaction((tx) => void tx.query('SELECT 1 / 0').catch(method)),
  );
  await expect(unawaited).rejects.toMatchObject({ code: '25P02' });

  // Prisma 8 creates these columns from the manual's model.
  await db.exec('CREATE TABLE texts (entered int8, entry text, name text PRIMARY KEY, token int8)');
  const onTexts = redlock.pgliteFence(db, { table: 'texts' });
  expect(await onTexts.using(locks, ['a', 'b'], (entry) => entry.transaction(() => 7))).toBe(7);

  const overtaken = fence.using(locks, 'a', () => db.exec("UPDATE marks SET entry = 'later'"));
  await expect(overtaken).rejects.toBeInstanceOf(redlock.StaleToken);
});
