/** `NoVerdict` shows each distinct doubt once, the likeliest race first. */
import type { Redis } from 'ioredis';
import { expect, it } from 'vitest';
import { explore } from '../../../../src/race.ts';
import { noVerdictOf } from '../../../support/race/warning.ts';

const repo = { findById: async (id: number) => ({ id }), describe: () => 'products' };
const logger = { info: (_text: string) => {} };

async function fill(redis: Redis) {
  if (await redis.exists('product')) return;
  logger.info('cache miss');
  await redis.set('product', JSON.stringify(await repo.findById(1)));
  logger.info('cache filled');
}

it('names a repeated load before a repeated log line, and each of them once', async () => {
  const message = await noVerdictOf({ steps: { logger, repo }, clients: [fill, fill], sharesMemory: false });
  expect(message.split('\n\n')).toEqual([
    expect.stringMatching(/^Can't judge: repo.findById\(1\) runs twice/),
    expect.stringMatching(/^ +a fill +b fill\n1 +EXISTS product/),
    expect.stringMatching(/^That is a race condition, unless .* add `mayRepeat: \['repo.findById']`\.$/),
    expect.stringMatching(
      /^Also, logger.info\("cache filled"\) runs twice.* take `logger` out of `steps`\.$/,
    ),
    expect.stringMatching(/^\d+ schedules tried. To reproduce: /),
  ]);
});

it('is settled by taking the logger out of `steps`, if nothing else is repeated', async () => {
  const options = { clients: [fill, fill], sharesMemory: false };
  expect(await noVerdictOf({ ...options, steps: { logger } })).toContain('take `logger` out of `steps`');
  expect(await explore(options)).toMatchObject({ isComplete: true });
});

it("doesn't advise taking out an object that also has asynchronous calls", async () => {
  const describe = async (redis: Redis) => {
    await repo.findById(1);
    if (!(await redis.exists('name'))) await redis.set('name', repo.describe());
  };
  expect(await noVerdictOf({ steps: { repo }, clients: [describe, describe], sharesMemory: false })).toMatch(
    /repo.describe\(\) runs twice.* add `mayRepeat: \['repo.describe']`/s,
  );
});

it('shows doubts that come from different schedules, each with its steps', async () => {
  const visit = async (redis: Redis) => {
    if (!(await redis.exists('greeted'))) logger.info('first visit');
    await redis.set('greeted', 1);
    if (!(await redis.exists('product'))) await redis.set('product', (await repo.findById(1)).id);
  };
  const message = await noVerdictOf({
    steps: { logger, repo },
    clients: [visit, visit],
    sharesMemory: false,
  });
  const [text, table, , second, secondTable] = message.split('\n\n');
  expect(`${text}\n${second}`).toMatch(/findById.*\nAlso, logger.info/);
  expect(secondTable?.match(/EXISTS greeted → 0/g)).toHaveLength(2);
  expect(table?.match(/findById/g)).toHaveLength(2);
});
