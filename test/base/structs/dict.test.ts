import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { type ByteString, bytes } from '../../../src/base/bytes.ts';
import { Dict } from '../../../src/base/structs/dict.ts';

const name = (i: number): ByteString => bytes(`field-${i}`);

describe('Dict', () => {
  it('matches a Map after any sequence of writes', async () => {
    const step = fc.tuple(fc.nat(60), fc.integer(), fc.boolean());
    await fc.assert(
      fc.property(fc.array(step, { maxLength: 300, size: 'max' }), (steps) => {
        const dict = new Dict<number>(5);
        const map = new Map<ByteString, number>();
        for (const [pick, value, sets] of steps) {
          const key = name(pick);
          if (sets) {
            assert.equal(dict.set(key, value), !map.has(key));
            map.set(key, value);
          } else assert.equal(dict.delete(key), map.delete(key));
        }
        assert.equal(dict.size, map.size);
        assert.deepEqual(new Map(dict), map);
        assert.deepEqual(new Map(dict.clone()), map);
        for (let i = 0; i <= 60; i++) assert.equal(dict.get(name(i)), map.get(name(i)));
      }),
      { numRuns: 80 },
    );
  });

  it('scan returns every key that exists throughout, despite insertions and deletions between calls', async () => {
    const change = fc.tuple(fc.nat(79), fc.boolean());
    const call = fc.tuple(fc.integer({ min: 1, max: 12 }), fc.array(change, { maxLength: 12 }));
    await fc.assert(
      fc.property(
        fc.nat(80),
        fc.array(call, { minLength: 1, maxLength: 60, size: 'max' }),
        (start, calls) => {
          const dict = new Dict<number>(9);
          for (let i = 0; i < start; i++) dict.set(name(i), i);
          const staying = new Set(dict.keys);
          const seen = new Set<ByteString>();
          let cursor = 0;
          for (const [count, changes] of calls) {
            cursor = dict.scan(cursor, count, (key) => void seen.add(key));
            if (cursor === 0) break;
            for (const [pick, adds] of changes) {
              if (adds) dict.set(name(pick), pick);
              else if (dict.delete(name(pick))) staying.delete(name(pick));
            }
          }
          while (cursor !== 0) cursor = dict.scan(cursor, 10, (key) => void seen.add(key));
          for (const key of staying) expect(seen).toContain(key);
        },
      ),
      { numRuns: 300 },
    );
  });

  it('scan returns each key of an unchanged table once, about `count` per call', () => {
    const dict = new Dict<number>();
    for (let i = 0; i < 95; i++) dict.set(name(i), i);
    const sizes: number[] = [];
    const seen: ByteString[] = [];
    let cursor = 0;
    do {
      const before = seen.length;
      cursor = dict.scan(cursor, 10, (key) => void seen.push(key));
      sizes.push(seen.length - before);
    } while (cursor !== 0);
    expect(sizes).toEqual([...Array(9).fill(10), 5]);
    expect(new Set(seen).size).toBe(95);
  });

  it('scan accepts an out-of-range cursor, and a visitor that deletes each key', () => {
    const dict = new Dict<number>();
    for (let i = 0; i < 40; i++) dict.set(name(i), i);
    let visits = 0;
    expect(
      dict.scan(9_999, 100, (key) => {
        visits++;
        dict.delete(key);
      }),
    ).toBe(0);
    expect([visits, dict.size]).toEqual([40, 0]);
  });

  it('reads and writes entries by slot index', () => {
    const dict = new Dict<string>();
    dict.set(name(1), 'a');
    dict.set(name(2), 'b');
    dict.setAt(dict.slotOf(name(2)), 'c');
    expect([dict.keyAt(1), dict.valueAt(1), dict.has(name(3)), dict.slotOf(name(3))]).toEqual([
      name(2),
      'c',
      false,
      -1,
    ]);
    dict.removeAt(0);
    expect([...dict]).toEqual([[name(2), 'c']]);
  });

  it('removeKeepingOrder preserves insertion order and lookups at every size', async () => {
    const step = fc.tuple(fc.nat(60), fc.boolean());
    await fc.assert(
      fc.property(fc.array(step, { maxLength: 300, size: 'max' }), (steps) => {
        const dict = new Dict<string>(5);
        const map = new Map<ByteString, string>();
        for (const [i, adds] of steps) {
          if (adds) {
            dict.set(name(i), `value-${i}`);
            map.set(name(i), `value-${i}`);
          } else if (map.delete(name(i))) dict.removeKeepingOrder(dict.slotOf(name(i)));
        }
        assert.deepEqual([...dict], [...map]);
        for (let i = 0; i <= 60; i++) assert.equal(dict.get(name(i)), map.get(name(i)));
      }),
    );
  });
});
