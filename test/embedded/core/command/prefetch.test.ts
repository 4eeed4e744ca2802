import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { Engine } from '../../../../src/index.ts';

/** Enough keys for multi-key commands to use batched lookup. */
const KEYS = 5000;

const keys = fc.array(
  fc.integer({ min: 0, max: KEYS + 20 }).map((n) => `key:${n}`),
  { minLength: 1, maxLength: 40 },
);

it('multi-key commands match their single-key equivalents, even with missing or repeated keys', async () => {
  const together = new Engine();
  const pairs = Array.from({ length: KEYS }, (_, i) => [`key:${i}`, `${i}`]).flat();
  together.call('MSET', ...pairs);
  const apart = together.fork();
  const each = (command: string, names: readonly string[]) =>
    names.map((name) => Number(apart.call(command, name))).reduce((sum, n) => sum + n, 0);
  await fc.assert(
    fc.property(keys, keys, keys, (stored, removed, read) => {
      together.call('MSET', ...stored.flatMap((name, i) => [name, `new ${i}`]));
      for (const [i, name] of stored.entries()) apart.call('SET', name, `new ${i}`);
      expect(together.call('DEL', ...removed)).toBe(each('DEL', removed));
      const asked = [...read, ...removed, ...stored];
      expect(together.call('MGET', ...asked)).toEqual(asked.map((name) => apart.call('GET', name)));
      expect(together.call('DBSIZE')).toBe(apart.call('DBSIZE'));
    }),
  );
});
