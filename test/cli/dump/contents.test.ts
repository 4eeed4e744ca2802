/** Tests that reading a file with a limit finds the same keys as sorting all of them would. */
import { join } from 'node:path';
import { beforeAll, expect, it } from 'vitest';
import { readContents } from '../../../src/cli/dump/contents.ts';
import { Engine } from '../../../src/embedded/engine/engine.ts';
import { createTemporaryDirectory } from '../../support/temporary-directory.ts';

const file = join(createTemporaryDirectory(), 'dump.rdb');
const MEMBERS = Array.from({ length: 40_000 }, (_, i) => `m${String(i).padStart(5, '0')}`);

beforeAll(async () => {
  const engine = new Engine();
  for (let i = 0; i < 500; i++) {
    engine.call('SET', `string:${i}`, 'x'.repeat((i * 37) % 101), 'EX', 1000);
    engine.call('RPUSH', `list:${i}`, 'x'.repeat((i * 53) % 103));
  }
  engine.call('SADD', 'large', ...MEMBERS);
  engine.call('PEXPIREAT', 'large', '9000000000000000000');
  await engine.save(file);
});

it.each([0, 1, 20, 300])('keeps the %i largest keys, and counts all', async (maxKeys) => {
  const all = await readContents(file, { maxKeys: Infinity });
  const { keys, counts } = await readContents(file, { maxKeys });
  expect(all.keys).toHaveLength(1001);
  expect(keys).toEqual(all.keys.slice(0, maxKeys));
  expect(counts).toEqual({ all: 1001, expiring: 501 });
});

it('adds up the parts of a large collection, and shows an expiry time beyond the range of Date', async () => {
  expect((await readContents(file, { maxKeys: 1 })).keys).toMatchObject([
    { key: 'large', length: 40_000, bytes: 240_000, expiresAt: '+275760-09-13T00:00:00.000Z' },
  ]);
});
