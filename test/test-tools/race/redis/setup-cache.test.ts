/** The writes of a large `setup` only run in the first schedules. Neither `setup` nor the callers can tell. */
import type { Redis } from 'ioredis';
import { expect, it, onTestFinished, vi } from 'vitest';
import { Executor } from '../../../../src/embedded/core/run/executor.ts';
import { explore } from '../../../../src/race.ts';

const PADDING = Array.from({ length: 150 }, (_, id) => [`other:${id}`, 'x']).flat();
/** By this schedule, `setup` has been recorded and skipped. */
const LATE = 5;

const sleep = (ms: number) => new Promise((resolve) => setTimeout(resolve, ms));
const push = async (redis: Redis) => void [await redis.rpush('list', 'c'), await redis.incr('n')];

/** Returns each distinct state in which a schedule ended. The callers' steps don't depend on the data. */
async function listStates(
  finishSetup: (redis: Redis, isLate: boolean) => Promise<unknown>,
): Promise<readonly string[]> {
  const states = new Set<string>();
  let [scheduleCount, reply] = [0, undefined as unknown];
  await explore({
    async setup(redis: Redis) {
      await redis.mset(PADDING);
      await redis.set('session', 1, 'PX', 100);
      await redis.rpush('list', 'a');
      reply = await finishSetup(redis, ++scheduleCount > LATE);
    },
    clients: [push, (redis) => push(redis)],
    async finally(redis: Redis) {
      const list = (await redis.lrange('list', 0, -1)).join('');
      states.add(`${reply}, ${list}, ${await redis.pttl('session')} ms, ${await redis.dbsize()} keys`);
    },
  });
  return [...states];
}

const pushB = (redis: Redis) => redis.rpush('list', 'b');
const USUAL = '2, abcc, 100 ms, 153 keys';

it('gives each schedule the same replies and data, without running the writes again', async () => {
  const execute = vi.spyOn(Executor.prototype, 'execute');
  onTestFinished(() => execute.mockRestore());
  expect(await listStates(pushB)).toEqual([USUAL]);
  const count = (name: string) => execute.mock.calls.filter(([, command]) => command?.name === name).length;
  expect(count('lrange')).toBeGreaterThan(LATE);
  expect(count('mset')).toBe(2);
});

it.each<readonly [string, (redis: Redis) => Promise<unknown>, string]>([
  ['writes another value', (redis) => redis.rpush('list', 'z'), '2, azcc, 100 ms, 153 keys'],
  ['writes less', async () => 'nothing', 'nothing, acc, 100 ms, 153 keys'],
  ['writes more', (redis) => pushB(redis).then(() => pushB(redis)), '3, abbcc, 100 ms, 153 keys'],
  ['reads', (redis) => redis.llen('list'), '1, acc, 100 ms, 153 keys'],
  ['sleeps', (redis) => sleep(30).then(() => pushB(redis)), '2, abcc, 70 ms, 153 keys'],
])('runs the skipped writes if a later `setup` %s', async (_, change, expected) => {
  expect(await listStates((redis, isLate) => (isLate ? change : pushB)(redis))).toEqual([USUAL, expected]);
});

it('sends the writes to a replica in every schedule', async () => {
  const read = async (redis: Redis) => [await redis.incr('n'), await redis.get('other:1')];
  await explore({
    setup: (redis) => redis.mset(PADDING),
    clients: [read, read],
    faults: ['lag'],
    finally: (_, results) => expect(results).toMatchObject([{ 1: 'x' }, { 1: 'x' }]),
  });
});
