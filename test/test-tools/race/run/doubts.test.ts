/** A warning shows each distinct doubt once, the likeliest race first. */
import type { Redis } from 'ioredis';
import { expect, it } from 'vitest';
import { explore } from '../../../../src/race.ts';
import { warningOf } from '../../../support/race/warning.ts';

const repo = { findById: async (id: number) => ({ id }), describe: () => 'products' };
const logger = { info: (_text: string) => {} };

async function fill(redis: Redis) {
  if (await redis.exists('product')) return;
  logger.info('cache miss');
  await redis.set('product', JSON.stringify(await repo.findById(1)));
  logger.info('cache filled');
}

it('names a repeated load before a repeated log line, and each of them once', async () => {
  const warning = await warningOf({ steps: { logger, repo }, clients: [fill, fill], sharesMemory: false });
  expect(warning.split('\n\n')[0]?.split('\n')).toEqual([
    expect.stringMatching(/repo.findById\(1\) runs twice.* in `finally`\.$/),
    expect.stringMatching(
      /^Also, logger.info\("cache filled"\) runs twice.* take `logger` out of `steps`\.$/,
    ),
  ]);
});

it('is settled by taking the logger out of `steps`, if nothing else is repeated', async () => {
  const options = { clients: [fill, fill], sharesMemory: false };
  expect(await warningOf({ ...options, steps: { logger } })).toContain('take `logger` out of `steps`');
  expect(await explore(options)).toMatchObject({ isComplete: true });
});

it("doesn't advise taking out an object that also has asynchronous calls", async () => {
  const describe = async (redis: Redis) => {
    await repo.findById(1);
    if (!(await redis.exists('name'))) await redis.set('name', repo.describe());
  };
  expect(await warningOf({ steps: { repo }, clients: [describe, describe], sharesMemory: false })).toMatch(
    /repo.describe\(\) runs twice.* in `finally`/,
  );
});

it('shows doubts that come from different schedules, with the schedule of the likeliest', async () => {
  const visit = async (redis: Redis) => {
    if (!(await redis.exists('greeted'))) logger.info('first visit');
    await redis.set('greeted', 1);
    if (!(await redis.exists('product'))) await redis.set('product', (await repo.findById(1)).id);
  };
  const warning = await warningOf({ steps: { logger, repo }, clients: [visit, visit], sharesMemory: false });
  const [text, table] = warning.split('\n\n');
  expect(text).toMatch(/findById.*\nAlso, logger.info/);
  expect(table?.match(/findById/g)).toHaveLength(2);
});
