/** tidelock's Lua scripts and fences are correct in every interleaving of their callers' commands. */
import type { Redis } from 'ioredis';
import { expect, it } from 'vitest';
import compareAndDelete from '../../../lua/compare-and-delete.lua';
import reserveStock from '../../../lua/reserve-stock.lua';
import tokenBucket from '../../../lua/token-bucket.lua';
import { type ExploreOptions, explore } from '../../../src/race.ts';
import { Redlock, redisFence, StaleToken } from '../../../src/redlock.ts';
import { defineLibrary } from '../../../src/scripts.ts';

const reserve = async (redis: Redis) =>
  (await redis.eval(reserveStock, 3, 'stock:cup', 'stock:lid', 'order', 1, 1)) === 'OK';

const pass = async (redis: Redis) => {
  const [passes] = (await redis.eval(tokenBucket, 1, 'bucket', 2, 1, Date.now(), 1)) as readonly number[];
  return passes === 1;
};

/** A lock that is released only by its holder. */
const count = async (redis: Redis) => {
  const token = crypto.randomUUID();
  if ((await redis.set('lock', token, 'PX', 500, 'NX')) === null) return false;
  await redis.set('total', Number(await redis.get('total')) + 1);
  await redis.eval(compareAndDelete, 1, 'lock', token);
  return true;
};

/** Takes one item from the stock, as a holder whose lock may have expired long ago. */
const takeAs = (token: number) => async (redis: Redis) => {
  const fence = redisFence(redis);
  const lock = { token, resources: ['stock'] };
  try {
    await fence.enter(lock);
    const stock = Number(await redis.get('stock'));
    await fence.eval(lock, "return redis.call('SET', KEYS[1], ARGV[1])", ['stock'], [stock - 1]);
    return true;
  } catch (error) {
    if (error instanceof StaleToken) return false;
    throw error;
  }
};

/** Counts the calls that returned true. */
const successes = (results: readonly unknown[]): number => results.filter((each) => each === true).length;

it.each<readonly [string, ExploreOptions]>([
  [
    'reserve-stock.lua',
    { setup: (redis: Redis) => redis.mset({ 'stock:cup': 2, 'stock:lid': 1 }), clients: [reserve, reserve] },
  ],
  ['token-bucket.lua', { clients: [pass, pass, pass] }],
  ['compare-and-delete.lua', { clients: [count, count, count], refused: (result) => result === false }],
  [
    'a write guarded by a fencing token',
    {
      setup: (redis: Redis) => redis.set('stock', 9),
      clients: [takeAs(1), takeAs(2), takeAs(3)],
      finally: async (redis: Redis, results) => Number(await redis.get('stock')) === 9 - successes(results),
    },
  ],
])('%s has no race in any interleaving', async (_, options) => {
  expect(await explore({ ...options, sharesMemory: false })).toMatchObject({ isComplete: true });
});

const READ = "return redis.call('GET', KEYS[1])";
const LOCK = { token: 1, resources: ['total'] };
const library = defineLibrary({
  name: 'a.lua',
  source: `#!lua name=a\nredis.register_function('read', function(KEYS) ${READ} end)`,
});

it.each<[string, (redis: Redis) => Promise<unknown>]>([
  ['a typed function', (redis) => library.defineFunction({ name: 'read', keys: 1 })(redis, 'total')],
  ['a fence with idleMs', (redis) => redisFence(redis, { idleMs: 60_000 }).eval(LOCK, READ, ['total'])],
])('a call of %s is one step, so the replay tokens of earlier releases stay valid', async (_, read) => {
  const add = async (redis: Redis) => void (await redis.set('total', Number(await read(redis)) + 1));
  const setup = (redis: Redis) => Promise.all([library.load(redis), redisFence(redis).enter(LOCK)]);
  await expect(explore({ setup, clients: [add, add] })).rejects.toThrow(/\babba\b/);
});

it('a report shows the calls of locks and fences without their tags', async () => {
  const write = (redis: Redis) =>
    new Redlock([redis]).using('job', async (lock) => {
      await redisFence(redis).enter(lock);
      await redisFence(redis).eval(lock, "return 'written'", []);
    });
  const check = () => expect.fail('show the schedule');
  const report = await explore({ clients: [write, write], finally: check }).then(String, String);
  expect(report).toMatch(/acquire job.*\[entered\].*written/s);
  expect(report).not.toMatch(/tidelock-tag|\b\d{15}\b/);
});

it("a fence doesn't change its caller's random numbers, on which a replay code can depend", async () => {
  const drawAfter = async (work: (redis: Redis) => Promise<unknown>) => {
    const draws: number[] = [];
    const draw = (redis: Redis) => work(redis).then(() => void draws.push(Math.random()));
    await explore({ clients: [draw, (redis: Redis) => redis.set('stock', 9)], finally: () => true });
    return draws[0];
  };
  expect(await drawAfter(takeAs(1))).toBe(await drawAfter((redis) => redis.get('stock')));
});
