/** A queue is compared by its jobs: correct code passes as complete, and its racy twin is found. */
import { createRequire } from 'node:module';
import BeeQueue from 'bee-queue';
import { Queue, Worker } from 'bullmq';
import { Redis } from 'ioredis';
import { afterAll, describe, expect, it } from 'vitest';
import { explore } from '../../../../src/race.ts';
import { sampleCases } from '../../../support/effort.ts';
import { messageOf } from '../../../support/race/reserve.ts';
import { noVerdictOf } from '../../../support/race/warning.ts';
import { sleep } from '../applications/application.ts';

const Bull = createRequire(import.meta.url)('bull');
/** Clients only connect during an exploration, so nothing needs to listen here. */
const connection = { host: 'queue.invalid', port: 1 };
const redis = new Redis({ ...connection, lazyConnect: true });
afterAll(() => redis.disconnect());

interface Library {
  /** Resolves to the job's ID. */
  add(client: Redis, data: object): Promise<unknown>;
  work(process: (job: { data: { amount: number } }) => Promise<unknown>, concurrency: number): unknown;
}

const LIBRARIES: Record<string, Library> = {
  BullMQ: {
    add: async (client, data) => (await new Queue('jobs', { connection: client }).add('job', data)).id,
    work: (process, concurrency) => new Worker('jobs', process, { connection, concurrency }),
  },
  Bull: {
    add: async (client, data) => (await new Bull('jobs', { createClient: () => client }).add(data)).id,
    work: (process, concurrency) =>
      void new Bull('jobs', { redis: connection }).process(concurrency, process),
  },
  'Bee-Queue': {
    add: async (client, data) =>
      (
        await new BeeQueue('jobs', { redis: client, isWorker: false, getEvents: false } as never)
          .createJob(data)
          .save()
      ).id,
    work: (process, concurrency) =>
      void new BeeQueue('jobs', { redis: connection, getEvents: false }).process(concurrency, process),
  },
};

describe.each(sampleCases(Object.entries(LIBRARIES), 1))('%s', (_, { add, work }) => {
  const topUp = (amount: number) => (client: Redis) => add(client, { amount });
  const options = { clients: [topUp(5), topUp(7)], sharesMemory: false };

  it('the IDs and the order of jobs are no race, but a job that is added twice is', async () => {
    const signUp = (isFixed: boolean, by: string) => async (client: Redis) => {
      const isNew = isFixed ? await client.setnx('user', 1) : !(await client.get('user'));
      await client.set('user', 1);
      if (isNew) await add(client, { welcome: true });
      return { jobId: await add(client, { by }) };
    };
    const run = (isFixed: boolean) =>
      explore({ ...options, clients: [signUp(isFixed, 'a'), signUp(isFixed, 'b')] });
    expect(await run(true)).toMatchObject({ isComplete: true });
    expect(await messageOf(run(false))).toMatch(/^Race condition: \S+:jobs:\* has an extra job .*"welcome"/);
  });

  it('a correct worker passes as complete', async () => {
    const worker = () => work(({ data }) => redis.incrby('wallet', data.amount), 1);
    expect(await explore({ ...options, background: [worker] })).toMatchObject({ isComplete: true });
  });

  it('a race between two jobs of one worker is found', async () => {
    const worker = () =>
      work(async ({ data }) => redis.set('wallet', Number(await redis.get('wallet')) + data.amount), 2);
    expect(await messageOf(explore({ ...options, background: [worker] }))).toMatch(
      /^Race condition: wallet is [57],/,
    );
  });
});

it("a race that only shows in a job's result is found", async () => {
  const { add, work } = LIBRARIES.BullMQ as Library;
  const worker = () =>
    work(async () => [await redis.get('taken'), await redis.set('taken', 1)][0] ?? 'first', 2);
  const clients = [1, 2].map((amount) => (client: Redis) => add(client, { amount }));
  expect(await messageOf(explore({ clients, background: [worker], sharesMemory: false }))).toMatch(
    /^Race condition: result in a job of bull:jobs:\* is "first"/,
  );
});

it('has no verdict if the jobs never run one at a time, so that there is nothing to compare them with', async () => {
  const { add, work } = LIBRARIES['Bee-Queue']!;
  // The worker always takes the second job while the first one sleeps.
  const job = async () => {
    await redis.incr('started');
    await sleep(100);
  };
  const message = await noVerdictOf({
    setup: async (client) => void [await add(client, {}), await add(client, {})],
    clients: [async (client) => void (await client.get('started'))],
    background: [() => work(job, 2)],
    sharesMemory: false,
  });
  expect(message).toContain('the workers always run several jobs at once');
});
