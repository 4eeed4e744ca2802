/**
 * A request handler takes a lock and hands it to a BullMQ job. A second request is refused until the job has finished. A job
 * that is delivered twice runs once, and one that throws or whose worker dies is retried.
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
const queue = new Queue<{ ticket: string }>('export', {
  connection: api,
  defaultJobOptions: { attempts: 5, backoff: 10_000 },
});

async function requestExport(): Promise<string> {
  const { ran } = await apiLocks.tryUsing('export:42', async (lock) => {
    // Nothing renews a ticket, so its TTL must cover the time in the queue. If Redis loses it, the worker takes a new lock.
    const ticket = await lock.transfer({ ttlMs: 600_000 });
    try {
      // Added twice, to show a duplicate delivery.
      await queue.addBulk([0, 1].map(() => ({ name: 'export', data: { ticket } })));
    } catch (error) {
      await apiLocks.adopt(ticket, () => {}); // no job will adopt the lock, so take it back and release it
      throw error;
    }
  });
  return ran ? '202 Accepted' : '409 Conflict';
}

console.log(`first request: ${await requestExport()}, second: ${await requestExport()}`);

const worker = new Worker<{ ticket: string }, string>(
  'export',
  ({ data: { ticket } }) => {
    let hasStarted = false;
    const run = async () => {
      hasStarted = true;
      if (await backend.exists(`exported:${ticket}`)) return 'skipped';
      const result = 'exported'; // run the export here
      await backend.set(`exported:${ticket}`, 1, 'EX', 86_400);
      return result;
    };
    return workerLocks.adopt(ticket, run).catch((error: unknown) => {
      if (hasStarted || !(error instanceof LockLost)) throw error;
      // The ticket has expired, or an earlier attempt has used it. That attempt may have failed.
      return workerLocks.using('export:42', { waitMs: 60_000 }, run);
    });
  },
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
