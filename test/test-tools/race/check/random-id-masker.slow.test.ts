/** Random IDs are not reported as a race, whatever generates them, and they don't hide a real race. */
import { randomUUID } from 'node:crypto';
import type { Redis } from 'ioredis';
import { customAlphabet, nanoid } from 'nanoid';
import { describe, expect, it } from 'vitest';
import { explore, RaceFound } from '../../../../src/race.ts';
import { messageOf } from '../../../support/race/reserve.ts';
import { noVerdictOf } from '../../../support/race/warning.ts';
import { sleep, uuid, withLock } from '../applications/application.ts';

describe.each<readonly [string, () => string]>([
  ['nanoid(4)', () => nanoid(4)],
  ['nanoid(10)', () => nanoid(10)],
  ['nanoid()', () => nanoid()],
  ['letters only', customAlphabet('abcdefghijklmnopqrstuvwxyz', 7)],
  ['uuid', uuid],
  ['Math.random', () => Math.random().toString(36).slice(2)],
  ['crypto.randomUUID', () => randomUUID()],
])('random IDs from %s', (_, createId) => {
  const options = { sharesMemory: false };

  it('are not reported as a race when used as members, fields or parts of keys', async () => {
    const add = (user: string) => async (redis: Redis) => {
      const id = createId();
      await redis.multi().sadd('ids', id).zadd('ranking', 0, id).hset('owners', id, user).exec();
      await redis.set(`order:${id}`, user);
      return id;
    };
    const setup = (redis: Redis) => redis.sadd('ids', createId(), createId());
    expect(await explore({ ...options, setup, clients: [add('ann'), add('bob')] })).toMatchObject({
      isComplete: true,
    });
  });

  it('are not reported as a race when created in `setup`, whichever caller uses them first', async () => {
    let id = '';
    const claim = (user: string) => async (redis: Redis) => {
      await redis.get(`order:${id}`);
      return redis.set(`order:${id}`, user, 'XX', 'GET');
    };
    const setup = (redis: Redis) => redis.set(`order:${(id = createId())}`, 'nobody');
    expect(await explore({ ...options, setup, clients: [claim('ann'), claim('bob')] })).toMatchObject({
      isComplete: true,
    });
  });

  it('are not reported as a race when generated after a retry with jitter', async () => {
    const add = (redis: Redis) => withLock(redis, 'ids', () => redis.rpush('ids', createId()));
    expect(await explore({ ...options, clients: [add, add] })).toMatchObject({ isComplete: true });
  });

  it('do not hide a race in which two callers get different IDs', async () => {
    const getOrCreate = async (redis: Redis) => {
      const id = (await redis.get('id')) ?? createId();
      await redis.set('id', id);
      return id;
    };
    await expect(explore({ clients: [getOrCreate, getOrCreate] })).rejects.toBeInstanceOf(RaceFound);
  });
});

it("doesn't mistake an ordinary value for a random ID of the same length", async () => {
  const add = (amount: number) => async (redis: Redis) => {
    await redis.set(`by:${amount}`, nanoid(6));
    await redis.set('total', 2 * Number(await redis.get('total')) + amount);
  };
  const setup = (redis: Redis) => redis.set('total', 100_000);
  expect(await messageOf(explore({ setup, clients: [add(300), add(700)] }))).toMatch(
    /^Race condition: total is 200/,
  );
});

it('finds a lost update even if the callers add random amounts', async () => {
  const add = async (redis: Redis) => {
    await redis.set('total', Number(await redis.get('total')) + Math.random() * 1e9);
  };
  await expect(explore({ clients: [add, add] })).rejects.toThrow(/^Race condition: total is/);
});

it('explore() has no verdict if a returned number changes from run to run but is too short to be a random ID', async () => {
  let balance = 900_000;
  const pay = async (redis: Redis) => [await redis.incr('payments'), (balance -= 500)];
  expect(await noVerdictOf({ clients: [pay, pay], sharesMemory: false })).toMatch(
    /the number \d+ changes from run to run/,
  );
});

it.each<readonly [string, (redis: Redis) => Promise<unknown>]>([
  ['milliseconds', (redis) => redis.rpush('log', Date.now() + 60_000)],
  ['seconds', (redis) => redis.rpush('log', Math.floor(Date.now() / 1000))],
  ['an ISO string', (redis) => redis.rpush('log', JSON.stringify({ at: new Date() }))],
  ['the ID of a stream entry', (redis) => redis.xadd('log', '*', 'event', 'paid')],
])(
  'reports no race if a timestamp differs only because a caller had to wait for a lock, when written as %s',
  async (_, log) => {
    const locked = async (redis: Redis) => {
      while (!(await redis.set('lock', 1, 'NX'))) await sleep(1_500);
      await log(redis);
      await redis.del('lock');
    };
    expect(await explore({ clients: [locked, locked], sharesMemory: false })).toMatchObject({
      isComplete: true,
    });
  },
);

it('still finds a race in which an older timestamp overwrites a newer one', async () => {
  const see = (offsetMs: number) => async (redis: Redis) => {
    const [at, latest] = [Date.now() + offsetMs, Number(await redis.get('latest'))];
    await sleep(50);
    if (at > latest) await redis.set('latest', at);
  };
  await expect(explore({ clients: [see(0), see(7_000)] })).rejects.toBeInstanceOf(RaceFound);
});
