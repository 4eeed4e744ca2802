/** Short sessions with three job queues, which make them call their scripts on small collections. */
import { setTimeout as sleep } from 'node:timers/promises';
import BeeQueue from 'bee-queue';
import Bull from 'bull';
import { Queue, Worker } from 'bullmq';

const HOST = '127.0.0.1';
const WORK_MS = 1000;

async function failOddJobs({ data }: { readonly data: { readonly n: number } }): Promise<void> {
  if (data.n % 2 === 1) throw new Error('odd');
}

/** Calls `add` with the options of plain, prioritized and delayed jobs. */
async function addJobs<Job>(add: (data: { n: number }, options: object) => Promise<Job>): Promise<Job[]> {
  const options = [{}, {}, {}, {}, { priority: 2 }, { priority: 3 }, { delay: 60_000 }, { delay: 60_000 }];
  const jobs: Job[] = [];
  for (const [n, each] of options.entries()) jobs.push(await add({ n }, each));
  return jobs;
}

export const QUEUE_WORKLOADS: Readonly<Record<string, (port: number) => Promise<void>>> = {
  async bull(port) {
    const queue = new Bull('bull', { redis: { host: HOST, port } });
    const jobs = await addJobs((data, options) => queue.add(data, options));
    await jobs[1]?.getState();
    await jobs[0]?.remove();
    await jobs[6]?.promote();
    void queue.process(failOddJobs);
    await sleep(WORK_MS);
    await queue.pause();
    await addJobs((data, options) => queue.add(data, options));
    await queue.clean(60_000, 'paused');
    for (const state of ['completed', 'paused', 'delayed'] as const) await queue.clean(0, state);
    await queue.removeJobs('none*');
    await queue.obliterate({ force: true });
    await queue.close();
  },

  async bullmq(port) {
    const connection = { host: HOST, port };
    const queue = new Queue('bullmq', { connection });
    const jobs = await addJobs((data, options) => queue.add('job', data, options));
    await jobs[1]?.getState();
    await jobs[0]?.remove();
    await jobs[2]?.changePriority({ priority: 5 });
    await queue.getRanges(['waiting', 'delayed'], 0, -1);
    const worker = new Worker('bullmq', failOddJobs, { connection, removeOnComplete: { count: 2 } });
    await sleep(WORK_MS);
    await worker.close();
    await queue.retryJobs();
    await queue.promoteJobs();
    await addJobs((data, options) => queue.add('job', data, options));
    await queue.clean(60_000, 0, 'wait');
    for (const state of ['completed', 'wait', 'prioritized'] as const) await queue.clean(0, 0, state);
    await addJobs((data, options) => queue.add('job', data, options));
    await queue.drain(true);
    await addJobs((data, options) => queue.add('job', data, options));
    await queue.obliterate({ force: true });
    await queue.close();
  },

  async 'bee-queue'(port) {
    const queue = new BeeQueue('bee', {
      redis: { host: HOST, port },
      activateDelayedJobs: true,
      stallInterval: 200,
    });
    const jobs = await addJobs((data, options) =>
      queue
        .createJob(data)
        .delayUntil('delay' in options ? Date.now() + 200 : 1)
        .save(),
    );
    await jobs[0]?.remove();
    queue.process(3, () => sleep(300));
    for (let i = 0; i < 4; i++) await sleep(WORK_MS / 4).then(() => queue.checkStalledJobs());
    await queue.close();
  },
};
