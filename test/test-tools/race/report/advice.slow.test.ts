/** If only a result differs, the report prints a line. Pasted as it is, it passes correct code and still fails racy code. */
import type { Redis } from 'ioredis';
import type { RedisClientType } from 'redis';
import { describe, expect, it } from 'vitest';
import { type ExploreOptions, explore, RaceFound } from '../../../../src/race.ts';
import { messageOf, oneSeat, reserve } from '../../../support/race/reserve.ts';

async function expectAdviceToSettle(write: (isRacy: boolean) => ExploreOptions, expected: string) {
  const options = (isRacy: boolean) => ({ ...write(isRacy), sharesMemory: false });
  const message = await messageOf(explore(options(false)));
  expect(message).toMatch(/^Race condition: .*the stored data and the writes match a serial execution/s);
  const line = /^ {2}((?:refused|finally): .*)$/m.exec(message)?.[1];
  expect(line).toContain(expected);
  const added = new Function(`return { ${line} }`)();
  expect(await explore({ ...options(false), ...added })).toMatchObject({ isComplete: true });
  await expect(explore({ ...options(true), ...added })).rejects.toBeInstanceOf(RaceFound);
}

describe('a job that is skipped while its lock is taken', () => {
  const response = (status: number, body: object) => ({
    status,
    headers: {},
    body,
    text: JSON.stringify(body),
  });

  it.each<readonly [test: string, skipped: unknown, done: unknown]>([
    ['result?.skipped === true', { skipped: true }, { sent: true }],
    ['result?.skipped === true', { skipped: true }, undefined],
    ["result?.job?.['last-state'] === 'it\\'s busy'", { job: { 'last-state': "it's busy" } }, { job: {} }],
    ["result === 'busy'", 'busy', 'sent'],
    ['result === undefined', undefined, { sent: true }],
    ['result?.status === 503', new Response('busy', { status: 503 }), new Response('sent')],
    ['result?.statusCode === 202', { statusCode: 202, headers: {}, body: '' }, new Response('')],
    ['result?.body?.skipped === true', response(200, { skipped: true }), response(200, { sent: true })],
  ])('is settled by `refused: (result) => %s`', (test, skipped, done) =>
    expectAdviceToSettle((isRacy) => {
      const digest = async (redis: Redis) => {
        const isTaken = isRacy ? await redis.exists('lock') : !(await redis.set('lock', 1, 'NX'));
        if (isTaken) return skipped;
        await redis.set('lock', 1);
        await redis.set('digests', Number(await redis.get('digests')) + 1);
        await redis.del('lock');
        return done;
      };
      return { clients: [digest, digest] };
    }, `refused: (result) => ${test},`),
  );
});

describe.each(['ioredis', 'redis'] as const)('with %s, a call that writes and then reads', (client) => {
  type Send = (...command: string[]) => Promise<unknown>;
  type Handler = (send: Send, user: string, isRacy: boolean) => Promise<unknown>;
  const toSend = (redis: unknown): Send =>
    client === 'redis'
      ? (...command) => (redis as RedisClientType).sendCommand(command)
      : (name = '', ...args) => (redis as Redis).call(name, ...args);
  const plusOne = (value: unknown) => String(Number(value) + 1);

  const HANDLERS: Record<string, Handler> = {
    'a counter': async (send, _user, isRacy) => {
      await (isRacy ? send('SET', 'views', plusOne(await send('GET', 'views'))) : send('INCR', 'views'));
      return send('GET', 'views');
    },
    'a set of likes': async (send, user, isRacy) => {
      if (isRacy && !(await send('EXISTS', 'likes'))) await send('DEL', 'likes');
      await send('SADD', 'likes', user);
      return { likes: await send('SCARD', 'likes') };
    },
    'a cart in a hash': async (send, user, isRacy) => {
      await send('HSET', 'cart', user, '{"note": "it\'s a gift"}');
      await (isRacy
        ? send('HSET', 'cart', 'apple', plusOne(await send('HGET', 'cart', 'apple')))
        : send('HINCRBY', 'cart', 'apple', '1'));
      return send('HGET', 'cart', 'apple');
    },
    'a cart in a list': async (send, user, isRacy) => {
      if (isRacy && !(await send('EXISTS', 'cart'))) await send('DEL', 'cart');
      await send('RPUSH', 'cart', user);
      return send('LRANGE', 'cart', '0', '-1');
    },
    'a counter with a TTL': async (send, _user, isRacy) => {
      await send('INCR', 'hits');
      if (!isRacy || (await send('GET', 'hits')) === '1') await send('EXPIRE', 'hits', '60');
      return send('GET', 'hits');
    },
    'a score': async (send, _user, isRacy) => {
      await (isRacy
        ? send('ZADD', 'scores', String(Number(await send('ZSCORE', 'scores', 'red')) + 0.5), 'red')
        : send('ZINCRBY', 'scores', '0.5', 'red'));
      return send('ZSCORE', 'scores', 'red');
    },
  };

  const write = (handle: Handler, users: readonly string[]) => (isRacy: boolean) => ({
    client,
    clients: users.map((user) => (redis: unknown) => handle(toSend(redis), user, isRacy)),
  });

  it.each(Object.entries(HANDLERS))('%s is settled by `finally`', (_, handle) =>
    expectAdviceToSettle(write(handle, ['ada', 'zoë']), 'finally: async (redis) =>'),
  );

  it('gets an assertion for all callers, although the report shows two of them', () =>
    expectAdviceToSettle(write(HANDLERS['a set of likes']!, ['ada', 'bob', 'cy']), "'ada,bob,cy'"));
});

describe("data that one line can't check", () => {
  const audit = { record: async () => {} };

  it.each<readonly [string, (redis: Redis) => Promise<unknown>]>([
    ['a random ID', (redis) => redis.sadd('ids', crypto.randomUUID())],
    ['a timestamp', (redis) => redis.set('at', Date.now())],
    ['a key for each minute', (redis) => redis.incr(`hits:${Math.floor(Date.now() / 60_000)}`)],
    ['the time of day', (redis) => redis.set('at', new Date().toLocaleTimeString('en-US'))],
    ['a score that Redis prints with 17 digits', (redis) => redis.zadd('scores', 0.1, 'red')],
    ['an infinite score', (redis) => redis.zadd('scores', 'inf', 'red')],
    ['a call to `steps`', () => audit.record()],
  ])('is left to the default check if it contains %s', async (_, store) => {
    const options = (isRacy: boolean, returns: boolean) => {
      const view = async (redis: Redis) => {
        await (isRacy ? redis.set('views', Number(await redis.get('views')) + 1) : redis.incr('views'));
        await store(redis);
        const views = await redis.get('views');
        return returns ? views : undefined;
      };
      return { steps: { audit }, clients: [view, view], sharesMemory: false };
    };
    expect(await messageOf(explore(options(false, true)))).toContain('return nothing from your callers');
    expect(await explore(options(false, false))).toMatchObject({ isComplete: true });
    await expect(explore(options(true, false))).rejects.toBeInstanceOf(RaceFound);
  });
});

it('gives no advice if the data differs too', async () => {
  const clients = [reserve('alice'), reserve('bob')];
  expect(await messageOf(explore({ setup: oneSeat, clients }))).not.toMatch(/finally|refused/);
});

it("doesn't suggest that a half-written total is a refusal", async () => {
  const move = async (redis: Redis) => void [await redis.decrby('from', 10), await redis.incrby('to', 10)];
  const sum = async (redis: Redis) =>
    (await redis.mget('from', 'to')).reduce((all, each) => all + Number(each), 0);
  const message = await messageOf(
    explore({ setup: (redis) => redis.set('from', 300), clients: [move, sum] }),
  );
  expect(message).toContain('That is a bug if a caller got a wrong answer');
  expect(message).not.toContain('refused');
});

describe('a handler that takes an ID and then pushes it', () => {
  const ADVICE = "If the order doesn't matter, assert what does in `finally`";
  const enqueue = (takeId: (redis: Redis) => Promise<number>) => async (redis: Redis) => {
    const id = await takeId(redis);
    await redis.rpush('jobs', JSON.stringify({ id, kind: 'mail' }));
    return id;
  };
  const correct = enqueue((redis) => redis.incr('id'));
  const racy = enqueue(async (redis) => {
    const id = Number(await redis.get('id')) + 1;
    await redis.set('id', id);
    return id;
  });

  it('is pointed to `finally`, with which it passes', async () => {
    expect(await messageOf(explore({ clients: [correct, correct] }))).toContain(ADVICE);
    const hasBothJobs = async (redis: Redis) => new Set(await redis.lrange('jobs', 0, -1)).size === 2;
    expect(await explore({ clients: [correct, correct], finally: hasBothJobs })).toMatchObject({
      isComplete: true,
    });
  });

  it('gets no such advice if two callers can take the same ID', async () => {
    const message = await messageOf(explore({ clients: [racy, racy] }));
    expect(message).toMatch(/^Race condition/);
    expect(message).not.toContain(ADVICE);
  });
});

it.each<readonly [string, Partial<ExploreOptions>, (redis: Redis, name: string) => Promise<unknown>]>([
  [
    'a race',
    {},
    async (redis, name) => {
      const ticket = await redis.incr('tickets');
      await redis.set('last', name);
      return ticket;
    },
  ],
  [
    'a lost reply',
    { faults: ['lost reply'] },
    (redis, name) =>
      redis.eval(
        "if ARGV[1] == 'b' and redis.call('SETNX', 'seen', 1) == 0 then return 0 end redis.call('SET', 'last', ARGV[1]) return 1",
        0,
        name,
      ),
  ],
])('never says both that the data differs and that it matches, after %s', async (_, options, call) => {
  const clients = ['a', 'b'].map((name) => (redis: Redis) => call(redis, name));
  const message = await messageOf(explore({ ...options, clients }));
  expect(message).toMatch(/^Race condition: /);
  expect(message.includes('the writes match')).toBe(message.startsWith('Race condition: the calls returned'));
});
