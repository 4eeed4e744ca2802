/** Commands that are rewritten for the AOF, with more arguments than fit on the JavaScript stack. */
import { Redis } from 'ioredis';
import { expect, it, onTestFinished } from 'vitest';
import { Engine } from '../../../../src/embedded/engine/engine.ts';
import { createTemporaryDirectory } from '../../../support/temporary-directory.ts';

const FIELD_COUNT = 70_000;

it('HSETEX with 70,000 fields succeeds, and is replayed from the AOF', async () => {
  const dir = createTemporaryDirectory();
  await using engine = await Engine.open({ dir, appendonly: true, save: '', clock: 'manual' });
  const client = new Redis((await engine.listen()).port, '127.0.0.1');
  onTestFinished(() => client.disconnect());
  const pairs = Array.from({ length: 2 * FIELD_COUNT }, (_, index) => `s${index}`);
  expect(await client.call('HSETEX', ['k', 'EX', 100, 'FIELDS', FIELD_COUNT, ...pairs])).toBe(1);
  engine.call('DEBUG', 'LOADAOF');
  expect([engine.call('HLEN', 'k'), engine.call('HTTL', 'k', 'FIELDS', 1, 's0')]).toEqual([
    FIELD_COUNT,
    [100],
  ]);
});
