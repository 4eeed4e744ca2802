import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { type ByteString, bytes } from '../../../src/base/bytes.ts';
import { KeySet } from '../../../src/base/structs/key-set.ts';
import { KeyTable } from '../../../src/base/structs/key-table.ts';

const name = (i: number): ByteString => bytes(`m${i}`);

describe('KeySet', () => {
  it.each([0, 1, 8, 9, 20, 21, 500])(
    'is created from %i distinct keys in order, unless one is repeated',
    (count) => {
      const keys = Array.from({ length: count }, (_, i) => name(i));
      const set = KeySet.fromDistinct(keys);
      expect([set?.keys, keys.every((key) => set?.has(key))]).toEqual([keys, true]);
      expect(KeySet.fromDistinct([name(0), ...keys, name(0)])).toBeUndefined();
    },
  );

  it('matches a Set after any sequence of writes', async () => {
    await fc.assert(
      fc.property(fc.array(fc.tuple(fc.nat(40), fc.boolean()), { maxLength: 200, size: 'max' }), (steps) => {
        const set = new KeySet(new KeyTable(2));
        const model = new Set<ByteString>();
        for (const [pick, adds] of steps) {
          const key = name(pick);
          if (adds) {
            assert.equal(set.add(key), !model.has(key));
            model.add(key);
          } else assert.equal(set.delete(key), model.delete(key));
        }
        assert.deepEqual(new Set(set), model);
        assert.equal(set.size, model.size);
        assert.deepEqual([...set.clone()], [...set.keys]);
        for (let i = 0; i <= 40; i++) assert.equal(set.has(name(i)), model.has(name(i)));
      }),
      { numRuns: 80 },
    );
  });

  it('scan returns every surviving key while others are deleted during the scan', () => {
    const set = new KeySet();
    for (let i = 0; i < 100; i++) set.add(name(i));
    const seen = new Set<ByteString>();
    let cursor = 0;
    do {
      cursor = set.scan(cursor, 7, (key) => void seen.add(key));
      for (let i = 0; i < 5; i++) set.delete(name((seen.size * 13 + i) % 50));
    } while (cursor !== 0);
    for (let i = 50; i < 100; i++) expect(seen).toContain(name(i));
  });

  it('moves the last key into the slot of a removed key', () => {
    const set = new KeySet();
    for (let i = 0; i < 3; i++) set.add(name(i));
    set.removeAt(0);
    expect([set.keys, set.has(name(1)), set.has(name(0))]).toEqual([[name(2), name(1)], true, false]);
  });
});
