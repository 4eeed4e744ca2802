/**
 * BullMQ on a failing Redis Cluster: while a worker processes 300 jobs, the queue's master is killed, and then its
 * hash slot moves to another node. No job is lost.
 * Run: npm run example -- examples/16-bullmq-cluster.ts
 */
import { Queue, Worker } from 'bullmq';
import { Redis } from 'ioredis';
import { Cluster } from 'tidelock';

const JOBS = 300;
/** All keys of a queue must be in one slot, so its prefix is a hash tag. */
const PREFIX = '{mail}';

const cluster = await Cluster.start({ masters: 3, replicas: 1 });
const connect = () => new Redis.Cluster(cluster.addresses, { redisOptions: { maxRetriesPerRequest: null } });
const clients = [connect(), connect()] as const;

const queue = new Queue('letters', { connection: clients[0], prefix: PREFIX });
const done = new Set<number>();
const reached = new Map<number, () => void>();
const worker = new Worker<{ n: number }>(
  'letters',
  async (job) => {
    done.add(job.data.n);
    await new Promise((resolve) => setTimeout(resolve, 5));
  },
  // Jobs whose reply was lost with the master are stalled. By default BullMQ looks for them twice a minute.
  {
    connection: clients[1],
    prefix: PREFIX,
    concurrency: 3,
    lockDuration: 3_000,
    stalledInterval: 1_000,
    maxStalledCount: 5,
  },
);
// Connections break when a node is killed; BullMQ reports that and continues.
worker.on('error', () => {});
queue.on('error', () => {});
worker.on('completed', () => {
  for (const [count, resolve] of reached) if (done.size >= count) resolve();
});
const untilDone = (count: number) => new Promise<void>((resolve) => reached.set(count, resolve));

const [third, half, all] = [untilDone(JOBS / 3), untilDone(JOBS / 2), untilDone(JOBS)];
await queue.addBulk(Array.from({ length: JOBS }, (_, n) => ({ name: 'letter', data: { n } })));

await third;
const killed = cluster.masterOf(PREFIX);
await killed.kill();
console.log(`after ${done.size} jobs the master of the queue is killed`);

await half;
const master = cluster.masterOf(PREFIX);
const [other = master] = cluster.nodes.filter(
  (node) => node.isRunning && node.role === 'master' && node !== master,
);
await cluster.moveSlot(PREFIX, other).finish();
console.log(`after ${done.size} jobs its slot is moved to another node`);

await all;
console.log(`${done.size} jobs done, and the master is another one: ${cluster.masterOf(PREFIX) !== killed}`);

// Every job is done, so there is none to wait for.
await worker.close(true);
await queue.close();
for (const client of clients) client.disconnect();
await cluster.close();
