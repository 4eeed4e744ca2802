/** A timer that a schedule ends without firing leaves no verdict, unless its worker has run out of work. */
import { Queue, Worker } from 'bullmq';
import type { Redis } from 'ioredis';
import { expect, it } from 'vitest';
import { Engine } from '../../../../src/index.ts';
import { explore } from '../../../../src/race.ts';
import { Redlock } from '../../../../src/redlock.ts';
import { sleep } from '../../../support/race/rewrites.ts';
import { noVerdictOf } from '../../../support/race/warning.ts';

type Work = (redis: Redis) => unknown;

const enqueue = (redis: Redis) => redis.rpush('jobs', 'job').then(() => undefined);
const work = async (redis: Redis) => (await redis.lpop('jobs')) && redis.incr('done');
const poll =
  (delayMs: () => number, round: Work = work) =>
  async (redis: Redis) => {
    for (;;) {
      await sleep(delayMs());
      await round(redis);
    }
  };
const withWorker = (worker: Work) => ({
  clients: [enqueue, enqueue],
  background: [worker],
  sharesMemory: false,
});

it.each<readonly [string, Work]>([
  ['polls every five seconds', poll(() => 5_000)],
  ['polls with an unrefed interval', (redis) => setInterval(() => work(redis), 5_000).unref()],
  ['is too slow to take every job', poll(() => 700)],
  ['sleeps twice before it works', (redis) => sleep(600).then(() => poll(() => 600)(redis))],
  [
    'has a slow timer beside a fast one',
    (redis) => [setInterval(() => redis.llen('jobs'), 300), setTimeout(() => work(redis), 5_000)],
  ],
])('has no verdict on a worker that %s', async (_, worker) => {
  expect(await noVerdictOf(withWorker(worker))).toContain('background caller c still had a timer pending');
});

it.each<readonly [string, Work]>([
  ['has polled in vain', poll(() => 300)],
  ['polls with jitter', poll(() => 200 + 100 * Math.random())],
  [
    'takes a lock for each poll',
    poll(
      () => 300,
      async (redis) => [await redis.set('lock', 1), await work(redis), await redis.del('lock')],
    ),
  ],
  ['has used a lock of tidelock', (redis) => new Redlock([redis]).using('start', async () => {})],
  ['has a timer that only ticks', () => setInterval(() => {}, 300)],
])("doesn't warn about a worker that %s", async (_, worker) => {
  expect(await explore(withWorker(worker))).toMatchObject({ isComplete: true });
});

it('has no verdict on a worker that `setup` starts, also with `finally`', async () => {
  const setup = (redis: Redis) => void setInterval(() => work(redis), 100);
  expect(await noVerdictOf({ setup, clients: [enqueue, enqueue], finally: () => true })).toContain(
    'an interval that `setup` started was still pending',
  );
});

it("has no verdict if a queue's job is delayed until after the end", async () => {
  const add = async (connection: Redis) =>
    void (await new Queue('jobs', { connection }).add('job', {}, { delay: 5_000 }));
  const worker = () => new Worker('jobs', async () => {}, { connection: new Engine().ioredis() });
  expect(await noVerdictOf({ ...withWorker(worker), clients: [add] })).toContain('still had a timer pending');
});
