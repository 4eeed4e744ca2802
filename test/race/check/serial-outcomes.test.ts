/** The default check: results and data must be those of some serial execution, with a few exceptions. */
import nodeCrypto from 'node:crypto';
import type { Redis } from 'ioredis';
import { expect, it, onTestFinished, vi } from 'vitest';
import { explore, RaceFound } from '../../../src/race.ts';
import { messageOf } from '../../support/race/reserve.ts';

type Caller = (redis: Redis) => unknown;

const withLock =
  (refuse: () => unknown) =>
  async (redis: Redis): Promise<unknown> => {
    if ((await redis.set('lock', 1, 'NX')) === null) return refuse();
    const total = Number(await redis.get('total')) + 1;
    await redis.set('total', total);
    await redis.del('lock');
    return total;
  };

const fail = (): never => {
  throw new Error('locked');
};

const fill: Caller = async (redis) => {
  const [cached, version] = await redis.mget('cache', 'version');
  if (typeof cached === 'string') return;
  const isFresh = "return redis.call('GET', KEYS[1]) == ARGV[1] and redis.call('SET', KEYS[2], 1, 'EX', 9)";
  await redis.eval(isFresh, 2, 'version', 'cache', version ?? '');
};

const addToSet =
  (members: readonly string[]): Caller =>
  async (redis) => {
    for (const member of members) await redis.sadd('set', member);
  };

it.each<readonly [string, readonly Caller[]]>([
  ['a call that was refused with null', [withLock(() => null), withLock(() => null)]],
  ['a call that was refused with false', [withLock(() => false), withLock(() => false)]],
  ['a call that was refused with an error', [withLock(fail), withLock(fail)]],
  ...[409, 423, 429].map((status) => {
    const caller = withLock(() => new Response('busy', { status }));
    return [`a call that was refused with HTTP ${status}`, [caller, caller]] as const;
  }),
  ['a missing value that could have expired', [fill, (redis) => redis.incr('version')]],
  ['another order in a set', [addToSet(['b', 'a']), addToSet(['c', 'd'])]],
])('%s is no race', async (_, clients) => {
  expect(await explore({ setup: (redis: Redis) => redis.set('version', 1), clients })).toMatchObject({
    isComplete: true,
  });
});

it.each<readonly [string, readonly Caller[]]>([
  ['a refusal with a word of its own', [withLock(() => 'busy'), withLock(() => 'busy')]],
  [
    'an update that is lost, where calls return nothing',
    Array(2).fill(async (redis: Redis) => {
      await redis.set('total', Number(await redis.get('total')) + 1);
    }),
  ],
  [
    'two lines of a log that mix',
    ['a', 'b'].map((name) => async (redis: Redis) => {
      await redis.rpush('log', `${name} begins`);
      await redis.rpush('log', `${name} ends`);
    }),
  ],
])('%s is one', async (_, clients) => {
  await expect(explore({ clients })).rejects.toBeInstanceOf(RaceFound);
});

it('accepts the refusals that the test defines', async () => {
  const clients = [withLock(() => 'busy'), withLock(() => 'busy')];
  expect(await explore({ clients, refused: (result) => result === 'busy' })).toMatchObject({
    isComplete: true,
  });
});

const checkThenSet = (fresh: () => unknown, seen: () => unknown) => async (redis: Redis) => {
  if (await redis.exists('message')) return seen();
  await redis.set('message', 1);
  return fresh();
};

it.each<readonly [string, () => unknown, () => unknown]>([
  ['false for "go ahead"', () => false, () => true],
  ['null for "go ahead"', () => null, () => 'wait'],
  ['responses that differ in status', () => new Response(), () => new Response(null, { status: 410 })],
  ['responses that differ in body', () => Response.json('new'), () => Response.json('old')],
  [
    'responses inside an object',
    () => ({ reply: new Response('new') }),
    () => ({ reply: new Response('old') }),
  ],
])('finds a duplicate check that returns %s', async (_, fresh, seen) => {
  const check = checkThenSet(fresh, seen);
  await expect(explore({ clients: [check, check] })).rejects.toBeInstanceOf(RaceFound);
});

it('refuses callers that get a server error whatever the schedule', async () => {
  const broken = checkThenSet(
    () => new Response('timeout', { status: 500 }),
    () => new Response('timeout', { status: 500 }),
  );
  await expect(explore({ clients: [broken, broken] })).rejects.toThrow(
    /^Caller a fails in every serial .* HTTP 500 timeout/,
  );
});

class Secretive {
  readonly #value = 1;
  get value() {
    return this.#value;
  }
}

it.each<readonly [string, () => unknown]>([
  ['a function', () => () => {}],
  ['an instance of Secretive', () => ({ inner: new Secretive() })],
])('warns that it cannot compare %s', async (name, result) => {
  const warn = vi.spyOn(console, 'warn').mockImplementation(() => {});
  onTestFinished(() => warn.mockRestore());
  const check = checkThenSet(result, result);
  expect(await explore({ clients: [check, check] })).toMatchObject({ isComplete: name === 'a function' });
  expect(warn.mock.lastCall?.[0]).toContain(`caller a returns ${name}, which can't be compared`);
});

it('compares outcomes that contain names from the real random generator', async () => {
  const { randomUUID } = nodeCrypto;
  const claim = async (redis: Redis) => {
    const name = randomUUID();
    return (await redis.set('owner', name, 'NX')) && (await redis.set(`by:${name}`, 1)) && name;
  };
  expect(await explore({ clients: [claim, claim] })).toMatchObject({ isComplete: true });
  const racy = checkThenSet(
    () => randomUUID(),
    () => 'seen',
  );
  await expect(explore({ clients: [racy, racy] })).rejects.toBeInstanceOf(RaceFound);
});

it('reports a TypeError that only an interleaving causes', async () => {
  const read = async (redis: Redis) =>
    (await redis.exists('name')) && ((await redis.get('name')) as string).length;
  const exploration = explore({
    setup: (redis) => redis.set('name', 'Ada'),
    clients: [read, (redis) => redis.del('name')],
  });
  await expect(exploration).rejects.toThrow('the calls returned [throws TypeError, 1]');
});

it('accepts an outcome that a caller also has alone, if a reply in its `Promise.all` is late', async () => {
  let stock = 0;
  const store = { get: async () => stock, set: async (value: number) => void (stock = value) };
  const readAndWrite = async () => {
    const replies: unknown[] = [];
    const reading = store.get().then((value) => replies.push(value));
    await Promise.all([reading, store.set(1).then(() => replies.push('written'))]);
    return replies;
  };
  // The reset makes the read return 0 after the write. Without the reset, only a late reply does that.
  const reset = async () => void [await store.set(1), await store.set(0)];
  const warn = vi.spyOn(console, 'warn').mockImplementation(() => {});
  onTestFinished(() => warn.mockRestore());
  const options = { steps: { store }, setup: () => void (stock = 0), schedules: 150 };
  const { summary } = await explore({ ...options, clients: [readAndWrite, reset] });
  expect(summary).toMatch(/^races on Redis, databases and `steps` were fully checked/);
});

it('says so if it reports a race without having tried every serial execution', async () => {
  const store = { get: async (id: number) => id };
  const count = (ids: readonly number[]) => async (redis: Redis) => {
    await Promise.all(ids.map((id) => store.get(id)));
    await redis.set('total', Number(await redis.get('total')) + 1);
  };
  const report = (ids: readonly number[]) =>
    messageOf(explore({ steps: { store }, clients: [count(ids), count(ids)], schedules: 100 }));
  expect(await report([1])).toMatch(/^Race condition: total is 1, but [^\n]*\n\n/);
  expect(await report([1, 2, 3, 4])).toContain('too many serial executions to try them all');
});
