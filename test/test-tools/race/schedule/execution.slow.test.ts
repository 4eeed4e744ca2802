/** Callers that wait for each other, for a timer, or forever. */
import { Queue, Worker } from 'bullmq';
import { Redis as IORedis, type Redis } from 'ioredis';
import { expect, it, onTestFinished, vi } from 'vitest';
import { explore } from '../../../../src/race.ts';
import { messageOf } from '../../../support/race/reserve.ts';

it('explore() reports a caller that blocks forever, even if the test has no invariant', async () => {
  const clients = [(redis: Redis) => redis.blpop('jobs', 0), (redis: Redis) => redis.lpush('jobs', 'one')];
  expect(await explore({ clients })).toMatchObject({ isComplete: true });
  const message = await messageOf(explore({ clients: [...clients, ...clients.slice(0, 1)] }));
  expect(message).toMatch(/^Caller [ac] never finishes\.\n/);
});

it('finds a missed message when a caller checks a key and only then subscribes', async () => {
  const listen = async (redis: Redis) => {
    const own = redis.duplicate();
    if ((await redis.get('ready')) !== null) return;
    const message = new Promise((resolve) => own.once('message', resolve));
    await own.subscribe('ready');
    await message;
  };
  const announce = async (redis: Redis) => {
    await redis.set('ready', 'yes');
    await redis.publish('ready', 'yes');
  };
  expect(await messageOf(explore({ clients: [listen, announce] }))).toMatch(/^Caller a never finishes\.\n/);
});

it('advances virtual time when every caller is blocked', async () => {
  const wait = async (redis: Redis) => (await redis.blpop('jobs', 30)) ?? 'nothing';
  expect(await explore({ clients: [wait] })).toMatchObject({ isComplete: true });
});

it.each<[string, (redis: Redis) => Promise<unknown>]>([
  ['a job', (redis) => redis.blpop('jobs', 0)],
  ['a message', (redis) => redis.subscribe('jobs').then(() => new Promise(() => {}))],
])('lets AbortSignal.timeout() interrupt a wait for %s', async (_, wait) => {
  const waitBriefly = async (redis: Redis) => {
    const signal = AbortSignal.timeout(500);
    const late = new Promise((resolve) => signal.addEventListener('abort', () => resolve('late')));
    return Promise.race([wait(redis), late]);
  };
  expect(await explore({ clients: [waitBriefly] })).toMatchObject({ isComplete: true });
});

it('runs other callers while one caller polls', async () => {
  const await42 = async (redis: Redis) => {
    while ((await redis.get('done')) === null) await new Promise((resolve) => setTimeout(resolve, 100));
    return Number(await redis.get('result'));
  };
  const resultLast = (redis: Redis) => redis.multi().set('result', 42).set('done', 1).exec();
  const resultFirst = async (redis: Redis) => {
    await redis.set('done', 1);
    await redis.set('result', 42);
  };
  expect(await explore({ clients: [await42, resultLast] })).toMatchObject({ isComplete: true });
  expect(await messageOf(explore({ clients: [await42, resultFirst] }))).toMatch(
    /^Race condition: the calls returned \[0, /,
  );
});

it("finds a deadlock between two callers that each poll for the other's lock", async () => {
  const lock = async (redis: Redis, key: string) => {
    while ((await redis.set(key, 'mine', 'NX')) === null)
      await new Promise((resolve) => setTimeout(resolve, 10));
  };
  const transfer = (from: string, to: string) => async (redis: Redis) => {
    await lock(redis, from);
    await lock(redis, to);
    await redis.del(from, to);
  };
  const clients = [transfer('alice', 'bob'), transfer('bob', 'alice')];
  expect(await messageOf(explore({ clients }))).toMatch(/^Callers a and b never finish\.\n/);
});

it("lets a lock's holder continue while another caller spins without sleeping", async () => {
  const count = async (redis: Redis) => {
    while ((await redis.set('lock', 1, 'NX')) === null);
    await redis.set('total', Number(await redis.get('total')) + 1);
    await redis.del('lock');
  };
  expect(await explore({ clients: [count, count], sharesMemory: false })).toMatchObject({
    isComplete: true,
  });
});

it('fires a timer that is left pending in shared state before the next schedule starts, so that no caller hangs', async () => {
  let tick: Promise<void> | undefined;
  const nextTick = () =>
    (tick ??= new Promise((resolve) => setTimeout(() => resolve((tick = undefined)), 10)));
  const count = async (redis: Redis) => {
    await nextTick();
    await redis.incr('total');
    void nextTick();
  };
  expect(await explore({ clients: [count, count] })).toMatchObject({ isComplete: true });
});

it('supports callers that wait for each other on an in-memory mutex', async () => {
  let tail: Promise<unknown> = Promise.resolve();
  const count = (redis: Redis) =>
    (tail = tail.then(async () => redis.set('total', Number(await redis.get('total')) + 1)));
  expect(await explore({ clients: [count, count] })).toMatchObject({ isComplete: true });
});

it.each([
  [
    'finds a race between',
    (redis: Redis, sent: string | null) => redis.set('sent', Number(sent) + 1),
    /^The `finally`/,
  ],
  ['finds no race between correct', (redis: Redis) => redis.incr('sent'), /^no race$/],
])('explore() %s BullMQ workers that run in the background and never exit', async (_, count, expected) => {
  const warn = vi.spyOn(console, 'warn').mockImplementation(() => {});
  onTestFinished(() => warn.mockRestore());
  const worker = (connection: Redis) =>
    new Worker('mail', async () => count(connection, await connection.get('sent')), { connection });
  const exploration = explore({
    client: () => new IORedis({ maxRetriesPerRequest: null }),
    setup: (connection) =>
      new Queue('mail', { connection }).addBulk([1, 2].map((data) => ({ name: 'send', data }))),
    clients: [],
    background: [worker, worker],
    finally: async (redis) => (await redis.get('sent')) === '2',
    schedules: 20,
  });
  expect(await messageOf(exploration)).toMatch(expected);
});
