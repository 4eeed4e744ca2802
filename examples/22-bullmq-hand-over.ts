/**
 * A request handler takes a lock and hands it to a BullMQ job. A second request is refused until the job has finished, and a
 * job that is delivered twice runs once.
 * Run: npm run example -- examples/22-bullmq-hand-over.ts
 */
import { Queue, Worker } from 'bullmq';
import { Redis } from 'ioredis';
import { Engine } from 'tidelock';
import { LockLost, Redlock } from 'tidelock/redlock';

const engine = new Engine();
const connect = () => new Redis({ ...engine.ioredis(), maxRetriesPerRequest: null });
const [api, backend] = [connect(), connect()];
const [apiLocks, workerLocks] = [new Redlock([api]), new Redlock([backend])];
const queue = new Queue<{ ticket: string }>('export', { connection: api });

async function requestExport(): Promise<string> {
  const { ran } = await apiLocks.tryUsing('export:42', async (lock) => {
    const ticket = await lock.transfer({ ttlMs: 600_000 });
    // Added twice, to show a duplicate delivery.
    await queue.addBulk([0, 1].map(() => ({ name: 'export', data: { ticket } })));
  });
  return ran ? '202 Accepted' : '409 Conflict';
}

console.log(`first request: ${await requestExport()}, second: ${await requestExport()}`);

const worker = new Worker<{ ticket: string }, string>(
  'export',
  (job) =>
    workerLocks
      .adopt(job.data.ticket, () => 'exported')
      .catch((error: unknown) => (error instanceof LockLost ? 'skipped' : Promise.reject(error))),
  { connection: backend },
);
const results: string[] = [];
await new Promise<void>((resolve) =>
  worker.on('completed', (_, result) => {
    if (results.push(result) === 2) resolve();
  }),
);
console.log(
  `jobs: ${results.join(', ')}; the lock is free again: ${(await apiLocks.inspect('export:42')) === undefined}`,
);

await Promise.all([worker.close(), queue.close()]);
await Promise.all([api.quit(), backend.quit()]);
await engine.close();
