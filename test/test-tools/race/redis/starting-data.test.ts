/** The `data` option of `explore`: written once, and there at the start of every schedule. */
import { randomUUID } from 'node:crypto';
import type { Redis } from 'ioredis';
import { expect, it, vi } from 'vitest';
import { explore } from '../../../../src/race.ts';

const sleep = (ms: number) => new Promise((resolve) => setTimeout(resolve, ms));
const count = async (redis: Redis) => void (await redis.incr('n'));
const clients = [count, (redis: Redis) => count(redis)];

it('gives every schedule the keys of an object, before `setup` runs', async () => {
  const seen = new Set<string>();
  const { tried } = await explore({
    data: { n: 5, queue: ['a'], 'user:1': { name: 'Ada' } },
    setup: (redis) => redis.rpush('queue', 'b'),
    clients,
    async finally(redis) {
      seen.add(
        `${await redis.get('n')} ${await redis.lpop('queue', 9)} ${await redis.hget('user:1', 'name')}`,
      );
    },
  });
  expect(tried).toBeGreaterThan(1);
  expect([...seen]).toEqual(['7 a,b Ada']);
});

it('calls a function once, and `setup` before every schedule', async () => {
  const [data, setup] = [vi.fn((redis) => redis.set('n', '5')), vi.fn()];
  const { tried } = await explore({ client: 'redis', data, setup, clients: [(redis) => redis.incr('n')] });
  expect([data.mock.calls.length, setup.mock.calls.length]).toEqual([1, tried]);
});

it("gives each schedule the hash fields that SORT has expired in the last, although it doesn't name their key", async () => {
  const seen = new Set<unknown>();
  const sortTwice = async (redis: Redis) => {
    const sort = () => redis.call('SORT_RO', 'ids', 'GET', 'item:*->boost');
    seen.add(String(await sort()));
    await count(redis);
    await sleep(700);
    await sort();
  };
  const data = (redis: Redis) =>
    redis
      .pipeline()
      .rpush('ids', 1)
      .hset('item:1', 'boost', 5)
      .hpexpire('item:1', 500, 'FIELDS', 1, 'boost')
      .exec();
  await explore({ data, clients: [sortTwice, count], finally: () => true });
  expect([...seen]).toEqual(['5']);
});

it('takes a hash whose only field has expired for a missing key', async () => {
  const { summary } = await explore({
    data: (redis) => redis.pipeline().hset('otp', 'code', 1).hpexpire('otp', 500, 'FIELDS', 1, 'code').exec(),
    clients: [
      (redis) => redis.incr('n'),
      async (redis) => {
        await count(redis);
        await sleep(700);
        await redis.incr('m');
      },
    ],
  });
  expect(summary).toMatch(/^all orders/);
});

it('writes the data again for another start time, so that its TTLs stay the same', async () => {
  const ttls = new Set<number>();
  const startTimes = new Set<number>();
  await explore({
    data: (redis) => redis.set('session', 1, 'PX', 100),
    setup: async (redis) => [startTimes.add(Date.now()), ttls.add(await redis.pttl('session'))],
    clients,
    schedule: 'ab',
  });
  expect([startTimes.size, [...ttls]]).toEqual([2, [100]]);
});

it('gives `data` and `setup` different random IDs', async () => {
  const addId = (redis: Redis) => redis.sadd('ids', crypto.randomUUID());
  await explore({
    data: addId,
    setup: addId,
    clients,
    finally: async (redis) => (await redis.scard('ids')) === 2,
  });
});

/** Returns a `setup` that writes another ID each time, which `explore` doesn't control. */
function createVaryingSetup() {
  const ids = Array.from({ length: 1_000 }, () => randomUUID());
  return (redis: Redis) => redis.set('id', ids.pop() as string);
}

it("doesn't read the untouched keys of `data`, even if `setup` varies", async () => {
  const options = { data: { n: 0, other: 1 }, setup: createVaryingSetup(), clients, sharesMemory: false };
  const { summary } = await explore({ ...options, ignore: ['*'] });
  expect(summary).toBe('all orders; ignored the keys n, id');
});

it('compares a key of `data` that only an interleaving changes, even if `setup` varies', async () => {
  const damage = async (redis: Redis) => {
    if ((await redis.incr('n')) === 2) await redis.set('spare', 'damaged');
    await redis.decr('n');
  };
  await expect(
    explore({ data: { spare: 'intact' }, setup: createVaryingSetup(), clients: [damage, damage] }),
  ).rejects.toThrow(/spare is damaged, but .* it is intact/);
});

it('lists the keys that only a later `setup` writes, so that writing the same value again is no difference', async () => {
  let runCount = 0;
  const rewrite = async (redis: Redis) => {
    if ((await redis.incr('n')) === 2) await redis.set('late', 'x');
    await redis.decr('n');
  };
  const setup = (redis: Redis) => redis.set(runCount++ === 0 ? 'early' : 'late', 'x');
  const { summary } = await explore({
    data: { n: 0 },
    setup,
    clients: [rewrite, rewrite],
    sharesMemory: false,
  });
  expect(summary).toBe('all orders');
});

it.each<[unknown, RegExp]>([
  [['a'], /^data must be an object of keys and values, or a function that writes them/],
  [null, /^data must be an object/],
  [{ log: [['first', ['a', 1]]] }, /^Redis rejected the data for the key 'log': ERR Invalid stream ID/],
  [{ user: { name: undefined } }, /^the data for the key 'user' contains undefined/],
  [() => ({ stock: 1 }), /^`data` wrote nothing to Redis/],
  [(redis: Redis) => redis.set('hold', 1, 'PX', 100).then(() => sleep(200)), /^`data` slept for 200 ms/],
  [() => Promise.reject(new Error('no fixtures')), /^no fixtures$/],
])('rejects if `data` is %o', async (data, message) => {
  await expect(explore({ data: data as never, clients })).rejects.toThrow(message);
});
