/** One test file of the benchmark's suite. No test sleeps, so that waiting doesn't hide the server's cost. */
import { randomUUID } from 'node:crypto';
import type { Job, Worker } from 'bullmq';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { REQUESTS_PER_MINUTE, Shop } from './shop.ts';

let shop: Shop;
beforeEach(() => {
  shop = new Shop(randomUUID());
});
afterEach(() => shop.close());

function waitForCompletedJobs(worker: Worker, count: number): Promise<Job[]> {
  const jobs: Job[] = [];
  return new Promise((resolve) => worker.on('completed', (job) => jobs.push(job) === count && resolve(jobs)));
}

test('caches a product until it is invalidated', async () => {
  let loads = 0;
  const product = () => shop.cached('tea', () => ({ name: 'tea', version: ++loads }));
  for (let read = 0; read < 10; read++) expect(await product()).toEqual({ name: 'tea', version: 1 });
  await shop.invalidate('tea');
  expect(await product()).toEqual({ name: 'tea', version: 2 });
});

test('refuses orders over the rate limit', async () => {
  for (let each = 0; each < REQUESTS_PER_MINUTE; each++) await shop.order({ user: 'ada', item: 'tea' });
  await expect(shop.order({ user: 'ada', item: 'tea' })).rejects.toMatchObject({ remainingPoints: 0 });
  expect(await shop.orders.getWaitingCount()).toBe(REQUESTS_PER_MINUTE);
});

test('processes orders in the order they were placed', async () => {
  const items = ['tea', 'milk', 'sugar', 'cups', 'spoons'];
  for (const item of items) await shop.order({ user: 'ada', item });
  const jobs = await waitForCompletedJobs(
    shop.startWorker(async ({ data }) => shop.cached(data.item, () => data.item.length)),
    items.length,
  );
  expect(jobs.map((job) => job.returnvalue)).toEqual([3, 4, 5, 4, 6]);
  expect(await shop.orders.getJobCounts('waiting', 'completed')).toMatchObject({ waiting: 0, completed: 5 });
});

test('retries an order that failed', async () => {
  const order = await shop.order({ user: 'ada', item: 'tea' });
  const worker = shop.startWorker(async ({ attemptsMade }) => {
    if (attemptsMade === 0) throw new Error('the payment timed out');
  });
  await waitForCompletedJobs(worker, 1);
  expect(await order.getState()).toBe('completed');
  expect(await shop.orders.getJob(order.id as string)).toMatchObject({ attemptsMade: 2 });
});
