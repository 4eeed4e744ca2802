/** Tests that BITOP gives the same results when it writes into its destination's old memory. */
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { Engine } from '../../../src/embedded/engine/engine.ts';
import { createTemporaryDirectory } from '../../support/temporary-directory.ts';

function createEngine(): Engine {
  const engine = new Engine();
  engine.call('MSET', 'long', 'abc'.repeat(1001), 'short', 'xy'.repeat(700));
  engine.call('BITOP', 'OR', 'used', 'long', 'short');
  return engine;
}

it.each([
  'AND short long',
  'OR short long',
  'XOR long short',
  'NOT long',
  'XOR short used',
  'DIFF long short',
  'ONE short long',
])('BITOP %s replaces an earlier result, and leaves its copies alone', (line) => {
  const engine = createEngine();
  const [operation, ...sources] = line.split(' ') as [string, ...string[]];
  const digest = (key: string, from = engine): unknown => from.call('DEBUG', 'DIGEST-VALUE', key);
  const before = digest('used');
  const fork = engine.fork();
  engine.call('COPY', 'used', 'copy');
  for (const target of ['new', 'used']) engine.call('BITOP', operation, target, ...sources);
  expect([digest('used'), digest('copy'), digest('used', fork)]).toEqual([digest('new'), before, before]);
});

it('BITOP leaves a snapshot that is being saved unchanged', async () => {
  const engine = createEngine();
  const file = join(createTemporaryDirectory(), 'dump.rdb');
  const before = engine.call('GET', 'used');
  const saving = engine.save(file);
  engine.call('BITOP', 'AND', 'used', 'long', 'short');
  await saving;
  const loaded = await Engine.load(file);
  expect(loaded.call('GET', 'used')).toBe(before);
});
