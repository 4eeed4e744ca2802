/** The checkout of docs/recipes/checkout.md passes the test that the manual prints for it, and fails it with a planted mistake. */
import type { Redis } from 'ioredis';
import pg from 'pg';
import { createSentinel } from 'redis';
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { Engine, ReplicaSet } from '../../../src/index.ts';
import { type Exploration, type ExploreOptions, explore } from '../../../src/race.ts';
import * as redlock from '../../../src/redlock.ts';
import { readProjectFile } from '../../support/project-files.ts';
import { hasPostgres, startPostgres } from '../../support/race/postgres.ts';
import { allowWarning } from '../../support/warnings.ts';
import { hasTriedEachStep, prepareSample, readSample } from './faults.ts';

const CHECKOUT = readSample('docs/recipes/checkout.md', '// checkout.ts', '```');
const TEST = readSample('docs/test-tools/lost-locks.md', 'const cards', '```');

it('prints the same checkout in the manual and in the example', () => {
  expect(CHECKOUT).toBe(readProjectFile('examples/checkout/checkout.ts'));
});

describe.runIf(hasPostgres)('the checkout', () => {
  let server: Awaited<ReturnType<typeof startPostgres>>;
  let db: pg.Pool;
  beforeAll(async () => {
    server = await startPostgres();
    db = new pg.Pool({ host: server.host, user: 'postgres' });
  });
  afterAll(() => db.end().finally(server.stop));

  const silent = { error() {} };

  async function loadCheckout(source: string) {
    const load = prepareSample(`${source}const call = { createShop, SCHEMA };`);
    return Object(await load({ modules: { 'tidelock/redlock': redlock }, console: silent }));
  }

  /** Resolves to the result of each search in `test`. */
  async function runTest(source: string, test: string): Promise<readonly Exploration[]> {
    allowWarning('TIDELOCK_FENCE');
    const { createShop, SCHEMA } = await loadCheckout(source);
    const fence = redlock.pgFence(db);
    await db.query(SCHEMA);
    await fence.createTable();
    await fence.using(new redlock.Redlock([new Engine()]), 'first', () => {});
    const openShop = (redis: Redis, payments: object) =>
      createShop({ db, fence, locks: new redlock.Redlock([redis]), payments });
    const results: Exploration[] = [];
    const search = async (options: ExploreOptions) => results.push(await explore(options));
    // A search that ends at its budget prints a warning.
    using _ = vi.spyOn(console, 'warn').mockReturnValue();
    await prepareSample(`${test}\nconst call = undefined;`)({ db, openShop, expect, explore: search });
    return results;
  }

  const withClients = (search: string) =>
    TEST.replace(
      /^await explore.*/ms,
      `const buyAs = (redis, id) => openShop(redis, payments).checkOut(id, [1, 2], 'visa');\nawait explore({ ...options, ${search} });`,
    );

  it("answers with the page's statuses on node-redis with Sentinel, also after a failover", async () => {
    const replicaSet = await ReplicaSet.start({ replicas: 1 });
    const redis = createSentinel(replicaSet.nodeRedis());
    onTestFinished(() => redis.destroy().finally(() => replicaSet.close()));
    const charged: string[] = [];
    const payments = {
      authorize: async (_: string, { card }: { card: string }) => card !== 'stolen',
      capture: async (id: string) => charged.push(id),
      cancel: async () => {},
    };
    const connect = prepareSample(
      `${readSample('docs/recipes/checkout.md', 'const sentinelRootNodes', 'setInterval')}const call = shop;`,
    );
    const services = {
      createSentinel: () => redis,
      Pool: new Proxy(pg.Pool, { construct: () => db }),
      payments,
      console: silent,
    };
    const shop = Object(await connect({ ...redlock, ...(await loadCheckout(CHECKOUT)), ...services }));
    await db.query(
      'DELETE FROM seats; DELETE FROM orders; INSERT INTO seats SELECT generate_series(1, 4), 25',
    );
    expect(await shop.checkOut('a', [2, 1, 2], 'visa')).toBe(200);

    await replicaSet.master.kill();
    replicaSet.failover();
    await db.query("INSERT INTO orders (id, seats, state) VALUES ('old', '{4}', 'expired')");
    const requests = [
      ['a', [1, 2], 'visa', 200],
      ['a', [3], 'visa', 422],
      ['b', [2, 3], 'visa', 409],
      ['c', [3, 99], 'visa', 409],
      ['d', [3], 'stolen', 402],
      ['e', [3], 'visa', 200],
      ['f', [1.5], 'visa', 400],
      ['g', [], 'visa', 400],
      ['old', [4], 'visa', 410],
    ] as const;
    for (const [id, seats, card, status] of requests)
      expect([id, await shop.checkOut(id, seats, card)]).toEqual([id, status]);
    expect(charged).toEqual(['a', 'e']);
  });

  it('sells no seat twice, and charges only for tickets', async () => {
    expect((await runTest(CHECKOUT, TEST)).map(hasTriedEachStep)).toEqual([true, true]);
  });

  it('confirms and charges an interrupted order if the buyer repeats it', async () => {
    const test =
      withClients(`clients: [(redis) => buyAs(redis, 'ada')], faults: ['crash', 'lost reply'], schedules: 100,
      finally: async (redis) => expect([await buyAs(redis, 'ada'), await buyAs(redis, 'bob'), cards.get('ada')]).toEqual([200, 409, 'charged'])`);
    expect((await runTest(CHECKOUT, test)).map(hasTriedEachStep)).toEqual([true]);
  });

  it.each<[string, string | RegExp, string, string]>([
    [
      'charges before the commit',
      'const decision = await choose();',
      "$& if (decision === 'confirmed') await payments.capture(id);",
      'lost its lock',
    ],
    ['bypasses the fence', 'entry.transaction(', '((work) => work(db))(', 'lost its lock'],
    ['marks an order as settled too early', /( {4}await callProvider[^;]*;\n)(.*\n)/, '$2$1', ''],
  ])('fails its test if it %s', async (_, right, wrong, cause) => {
    const test = cause === '' ? TEST.replace(/^await explore.*\n/m, '') : TEST;
    await expect(runTest(CHECKOUT.replace(right, wrong), test)).rejects.toThrow(
      new RegExp(`to deeply equal.*${cause}`, 's'),
    );
  });
});
