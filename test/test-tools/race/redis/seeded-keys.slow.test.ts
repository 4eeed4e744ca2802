/** Seeded keys that no caller touches change neither the verdict nor the schedules, and one that any schedule changes is compared. */
import { randomUUID } from 'node:crypto';
import type { Redis } from 'ioredis';
import { expect, it } from 'vitest';
import { explore, type RaceFound } from '../../../../src/race.ts';

type Call = (redis: Redis) => Promise<unknown>;

const sleep = (ms: number) => new Promise((resolve) => setTimeout(resolve, ms));

async function search(clients: readonly Call[], untouchedCount: number) {
  const setup = async (redis: Redis) => {
    await redis.mset('n', 0, 'spare', 'intact');
    await redis.set('session', 'ada', 'PX', 60_000);
    await redis.sadd('team', 'ada', 'bob');
    for (let id = 0; id < untouchedCount; id++) await redis.set(`other:${id}`, id, 'PX', id % 2 ? 5 : 90_000);
  };
  return explore({ setup, clients, sharesMemory: false }).then(
    ({ tried, summary }) => ({ tried, verdict: summary }),
    ({ tried, message }: RaceFound) => ({ tried, verdict: message.split('\n')[0] }),
  );
}

const count: Call = async (redis) => void (await redis.incr('n'));
/** Only does its work if the other caller is between its two steps, which no serial execution has. */
const onOverlap =
  (work: Call): Call =>
  async (redis) => {
    if ((await redis.incr('n')) === 2) await work(redis);
    await redis.decr('n');
  };
const register =
  (listKeys: (redis: Redis) => Promise<readonly string[]>): Call =>
  async (redis) => {
    await redis.set(`user:${(await listKeys(redis)).length}`, 1);
  };

it.each<[string, RegExp, Call, Call?]>([
  ['count', /^all orders/, count],
  ['lose an update', /n is 1, but/, async (redis) => redis.set('n', Number(await redis.get('n')) + 1)],
  ['use KEYS', /user:1 is missing/, register((redis) => redis.keys('user:*'))],
  [
    'use SCAN',
    /user:1 is missing/,
    register(async (redis) => (await redis.scan(0, 'MATCH', 'user:*', 'COUNT', 99))[1]),
  ],
  ['use DBSIZE', /^all orders/, async (redis) => (await redis.dbsize()) > 0 && count(redis)],
  ['use FLUSHDB', /^all orders/, (redis) => redis.flushdb(), count],
  [
    'race with FLUSHDB',
    /copy is 0, but/,
    (redis) => redis.flushdb(),
    async (redis) => void ((await redis.exists('spare')) && (await redis.set('copy', 0))),
  ],
  ['sleep while keys expire', /^all orders/, (redis) => count(redis).then(() => sleep(10)), count],
  [
    'poll',
    /^all orders/,
    async (redis) => {
      await redis.del('session');
      while ((await redis.get('n')) === '0') await sleep(10);
    },
    count,
  ],
  [
    'overwrite a key if they overlap',
    /spare is damaged, but .* it is intact/,
    onOverlap((redis) => redis.set('spare', 'damaged')),
  ],
  [
    'delete a key if they overlap',
    /spare is missing, but .* it is intact/,
    onOverlap((redis) => redis.del('spare')),
  ],
  [
    'move a key if they overlap',
    /1 spare is intact, but .* it is missing/,
    onOverlap((redis) => redis.move('spare', 1)),
  ],
  [
    'remove a member if they overlap',
    /team lacks the member bob/,
    onOverlap((redis) => redis.srem('team', 'bob')),
  ],
  ['remove a TTL if they overlap', /session has no TTL/, onOverlap((redis) => redis.persist('session'))],
  ['flush if they overlap', /n is -\d, but/, onOverlap((redis) => redis.flushdb())],
  [
    'write in a script if they overlap',
    /spare is 1, but/,
    onOverlap((redis) => redis.eval("redis.set_repl(redis.REPL_NONE) redis.call('SET', 'spare', 1)", 0)),
  ],
  ['write the same value if they overlap', /^all orders/, onOverlap((redis) => redis.set('spare', 'intact'))],
])(
  'has the same verdict and schedules with untouched keys, for callers that %s',
  async (_, expected, one, other = one) => {
    const without = await search([one, other], 0);
    expect(without.verdict).toMatch(expected);
    expect(await search([one, other], 6)).toEqual(without);
  },
);

it("doesn't even read the untouched keys, so `ignore` has none to report", async () => {
  const setup = (redis: Redis) => redis.mset('n', 0, 'other', 1);
  const { summary } = await explore({ setup, clients: [count, count], ignore: ['*'], sharesMemory: false });
  expect(summary).toBe('all orders; ignored the key n');
});

it('applies a large request of `setup` again each time, and notices if one byte of it changes', async () => {
  let runCount = 0;
  const setup = (redis: Redis) => redis.mset('padding', 'x'.repeat(5_000), 'n', runCount++ < 4 ? 1 : 5);
  const seen = new Set<string | null>();
  const clients = [count, (redis: Redis) => count(redis).then(() => count(redis))];
  await explore({ setup, clients, finally: async (redis) => void seen.add(await redis.get('n')) });
  expect([...seen]).toEqual(['4', '8']);
});

it('tells apart two random IDs of `setup` by the keys that no caller touches', async () => {
  let ids: string[] = [];
  const choose = async (redis: Redis) => {
    const isOverlapping = (await redis.incr('n')) === 2;
    if (isOverlapping || !(await redis.exists('owner')))
      await redis.set('owner', ids[Number(isOverlapping)]!);
    await redis.decr('n');
  };
  const pool = Array.from({ length: 1_000 }, () => randomUUID());
  const setup = (redis: Redis) => {
    ids = pool.splice(0, 2);
    return redis.mset('admin', ids[0]!, 'guest', ids[1]!);
  };
  await expect(explore({ setup, clients: [choose, choose], sharesMemory: false })).rejects.toThrow(
    /^Race condition: /,
  );
});
