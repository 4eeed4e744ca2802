/** Calls that collide because they read the same time cause a warning. A timestamp that merely differs doesn't. */
import { createHash } from 'node:crypto';
import type { Redis } from 'ioredis';
import { expect, it } from 'vitest';
import { explore } from '../../../../src/race.ts';
import { noVerdictOf } from '../../../support/race/warning.ts';

type Handler = (redis: Redis, user: string) => Promise<unknown>;

const toOptions = (handle: Handler, users = ['ada', 'bob']) => ({
  clients: users.map((user) => (redis: Redis) => handle(redis, user)),
  sharesMemory: false,
});

const WINDOW = `
  redis.call('ZREMRANGEBYSCORE', KEYS[1], 0, now - 60000)
  if redis.call('ZCARD', KEYS[1]) >= 2 then return 0 end
  return 1 + 0 * redis.call('ZADD', KEYS[1], now, name)`;
const windowWith = (name: () => string) => (redis: Redis) =>
  redis.eval(`local now, name = ARGV[1], ARGV[2] ${WINDOW}`, 1, 'window', Date.now(), name());
const windowByServerTime = (name: string) => (redis: Redis) =>
  redis.eval(
    `local time = redis.call('TIME') local now = time[1] * 1000 + math.floor(time[2] / 1000) local name = ${name} ${WINDOW}`,
    1,
    'window',
  );

it('has no verdict on a sliding window that names its entries after the time', async () => {
  const limit = async (redis: Redis) => {
    if ((await redis.zcard('window')) >= 2) return false;
    await redis.zadd('window', Date.now(), Date.now());
    return true;
  };
  expect(await noVerdictOf(toOptions(limit, ['ada', 'bob', 'cy']))).toMatch(
    /^Can't judge:.* \[true, true, true\] if they run in the same millisecond, but \[true, true, false\] if time/,
  );
});

it.each<readonly [string, Handler, string]>([
  ['a script gets the time as a member', windowWith(() => String(Date.now())), 'members in window is 1'],
  ["a script uses the server's milliseconds", windowByServerTime('now'), 'members in window is 1'],
  [
    'a key is named after the time',
    async (redis, user) => [await redis.set(`order:${Date.now().toString(36)}`, user), undefined][1],
    'keys is 1',
  ],
  [
    'a field is named after an ISO date',
    async (redis, user) => void (await redis.hset('log', new Date().toISOString(), user)),
    'members in log is 1',
  ],
])('has no verdict if %s', async (_, handle, expected) => {
  expect(await noVerdictOf(toOptions(handle))).toContain(`the number of ${expected}`);
});

it.each<readonly [string, Handler]>([
  ['a window with random members', windowWith(() => `${Date.now()}-${crypto.randomUUID()}`)],
  ["a window with the server's microseconds", windowByServerTime("time[1] .. '.' .. time[2]")],
  [
    'the time of the last visit',
    (redis) => redis.set('seen', new Date().toISOString()).then(() => new Date()),
  ],
  ['a counter for each second', (redis) => redis.incr(`hits:${Math.floor(Date.now() / 1000)}`)],
  ['a stream', (redis, user) => redis.xadd('events', '*', 'user', user).then(() => undefined)],
  [
    'a signed timestamp',
    async (redis, user) => {
      const token = createHash('sha256').update(`${user}${Date.now()}`).digest('base64');
      await redis.hset('tokens', token, user);
      return { token, id: Date.now().toString(36) };
    },
  ],
  [
    'the time that is left',
    async (redis) => {
      const until = await redis.set('until', Date.now() + 60_000, 'NX', 'GET');
      return until === null ? { ok: true } : { retryAfter: Math.floor((Number(until) - Date.now()) / 1000) };
    },
  ],
  [
    'a job that is only due once its time has passed',
    (redis, user) =>
      user === 'ada' ? redis.zadd('due', Date.now(), 'job') : redis.zrangebyscore('due', 0, `(${Date.now()}`),
  ],
])('finds nothing wrong with %s', async (_, handle) => {
  expect(await explore(toOptions(handle, ['ada', 'bob', 'cy']))).toMatchObject({ isComplete: true });
});

it('has no verdict on a caller that polls forever once the clock has moved', async () => {
  const handle = async (redis: Redis) => {
    await redis.set('start', Date.now(), 'NX');
    while (Number(await redis.get('start')) !== Date.now());
  };
  expect(await noVerdictOf(toOptions(handle))).toMatch(
    /doesn't finish if a millisecond passes between the calls/,
  );
});

it.each([false, true])(
  'reports a caller that always polls without sleeping (sharesClient: %s)',
  async (sharesClient) => {
    const handle = async (redis: Redis) => {
      while ((await redis.set('lock', 1, 'NX')) === null);
    };
    await expect(explore({ ...toOptions(handle), sharesClient })).rejects.toThrow('Caller b never finishes.');
  },
);
