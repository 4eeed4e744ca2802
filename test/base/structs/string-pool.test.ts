import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { type ByteString, bytes } from '../../../src/base/bytes.ts';
import { StringPool } from '../../../src/base/structs/string-pool.ts';

it('StringPool.intern() returns a string equal to its argument, whatever the pool already contains', async () => {
  await fc.assert(
    fc.property(fc.array(fc.string({ unit: 'binary-ascii', maxLength: 40 })), (values) => {
      const pool = new StringPool();
      for (const value of [...values, ...values]) expect(pool.intern(value as ByteString)).toBe(value);
    }),
  );
});

it('StringPool.intern() returns empty strings, long strings and names such as __proto__ unchanged', () => {
  const pool = new StringPool();
  for (const name of ['', '__proto__', 'constructor', 'x'.repeat(5000), '\xff\0'])
    expect(pool.intern(bytes(name))).toBe(name);
});
