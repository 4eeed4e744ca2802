/** The fences that compare tokens say when starting over can't help. */
import initSqlJs from 'sql.js';
import { describe, expect, it } from 'vitest';
import { type Lock, MemoryFence, redisFence, SqlFence } from '../../../../src/redlock.ts';
import { serviceFixture } from '../../../support/redlock/quorum.ts';
import { captureWarnings } from '../../../support/warnings.ts';

const { Database } = await initSqlJs();
const ROW = { table: 'orders', key: { id: 1 } };

function setUp() {
  const db = new Database().run('CREATE TABLE orders (id, note, fence); INSERT INTO orders (id) VALUES (1)');
  const statements: string[] = [];
  // Kysely's row count is a bigint.
  const sqlFence = new SqlFence((sql, params) => {
    statements.push(sql);
    return BigInt(db.run(sql, params.map((value) => value ?? null) as number[]).getRowsModified());
  });
  return { ...serviceFixture(), db, sqlFence, statements };
}

describe('SqlFence', () => {
  it.each([
    ['DELETE FROM orders', 'missing-row', 'insert the row first'],
    ['UPDATE orders SET fence = 9e15', 'foreign-token', 'set the column fence to NULL'],
  ] as const)('enter after %s gives the reason %s, and changes nothing', async (sql, reason, repair) => {
    const { db, sqlFence, pod } = setUp();
    const before = db.run(sql).exec('SELECT * FROM orders');
    await expect(sqlFence.enter(await pod().acquire('a'), ROW)).rejects.toMatchObject({
      name: 'StaleToken',
      reason,
      message: expect.stringContaining(repair),
    });
    expect(db.exec('SELECT * FROM orders')).toEqual(before);
  });

  it.each(['DELETE FROM orders', 'UPDATE orders SET fence = 9e15', 'UPDATE orders SET fence = NULL'])(
    'update after %s is stale, and sends nothing that could fire a trigger',
    async (sql) => {
      const { db, sqlFence, pod, statements } = setUp();
      const lock = await pod().acquire('a');
      await sqlFence.enter(lock, ROW);
      db.run(sql);
      await expect(sqlFence.update(lock, ROW, { note: 'x' })).rejects.toMatchObject({ reason: 'stale' });
      expect(statements).toHaveLength(2);
    },
  );

  it.each([{}, { fault: 'refused' } as const])(
    'sends no more SQL for an overtaken holder whose link to Redis is %j',
    async (link) => {
      const { sqlFence, pod, node, statements } = setUp();
      const overtaken = await pod().acquire('a');
      node.engine.call('DEL', 'lock:{a}');
      await sqlFence.enter(await pod().acquire('a'), ROW);
      node.linkBehaviour = () => link;
      await expect(sqlFence.enter(overtaken, ROW)).rejects.toMatchObject({
        reason: 'stale',
        message: expect.stringContaining('earlier writes are not undone'),
      });
      expect(statements).toHaveLength(2);
    },
  );

  it('warns that undefined erases a column, but not that null does', async () => {
    const warnings = captureWarnings('TIDELOCK_FENCE');
    const { sqlFence } = setUp();
    await sqlFence.enter({ token: 1 }, ROW);
    await sqlFence.update({ token: 1 }, ROW, { note: null });
    expect(warnings).toEqual([]);
    await sqlFence.update({ token: 1 }, ROW, { note: undefined });
    expect(warnings).toEqual([expect.stringContaining('got undefined for orders.note')]);
  });
});

describe('redisFence', () => {
  it("recognises the token of an application with another prefix, and doesn't replace it", async () => {
    const { pod, node, trueClock } = setUp();
    const fence = redisFence(node.engine);
    const lock = await pod({ prefix: 'shop:' }).acquire('a');
    trueClock.advance(1_000);
    const other = await pod({ prefix: 'blog:' }).acquire('a');
    await fence.enter(other);
    const error = {
      reason: 'foreign-token',
      highest: other.token,
      message: expect.stringContaining('delete the key fence:{a}'),
    };
    await expect(fence.enter(lock)).rejects.toMatchObject(error);
    await expect(fence.eval(lock, 'return 1', [])).rejects.toMatchObject(error);
    node.engine.call('DEL', 'fence:{a}');
    await fence.enter(lock);
  });

  it("doesn't take a later reader's token for a foreign one", async () => {
    const { pod, node } = setUp();
    const fence = redisFence(node.engine);
    const reader = await pod().acquire('a', { shared: true, ttlMs: 60_000 });
    await fence.enter(await pod().acquire('a', { shared: true }));
    await expect(fence.enter(reader)).rejects.toMatchObject({ reason: 'stale' });
  });
});

it.each<[string, (setup: ReturnType<typeof setUp>, lock: Lock) => unknown]>([
  ['MemoryFence', (_, lock) => new MemoryFence().enter(lock)],
  ['redisFence', ({ node }, lock) => redisFence(node.engine).enter(lock)],
  ['SqlFence', ({ sqlFence }, lock) => sqlFence.enter(lock, ROW)],
])('%s warns of a permit, but not of a mutex', async (_, enter) => {
  const warnings = captureWarnings('TIDELOCK_FENCE');
  const setup = setUp();
  await enter(setup, await setup.pod().acquire('a'));
  expect(warnings).toEqual([]);
  await enter(setup, await setup.pod().acquire('b', { permits: 2 }));
  expect(warnings).toEqual([expect.stringContaining('Two permits can have the same token')]);
});
