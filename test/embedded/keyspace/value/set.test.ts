import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { type ByteString, bytes } from '../../../../src/base/bytes.ts';
import { SetValue } from '../../../../src/embedded/keyspace/value/set.ts';

const MAX_INTS = 8;
const LIMITS = {
  'set-max-intset-entries': MAX_INTS,
  'set-max-listpack-entries': 0,
  'set-max-listpack-value': 4,
};

const member = fc.oneof(
  { weight: 6, arbitrary: fc.integer({ min: -6, max: 12 }).map((n) => bytes(String(n))) },
  { weight: 1, arbitrary: fc.constantFrom(...['9223372036854775807', '-9223372036854775808'].map(bytes)) },
  {
    weight: 1,
    arbitrary: fc.constantFrom(...['', 'a', '01', '-0', '1.0', '__proto__', '\xff'].map(bytes)),
  },
);
const step = fc.tuple(fc.constantFrom('add', 'add', 'delete', 'take'), member, fc.nat(100));

const isInteger = (text: string): boolean => /^(0|-?[1-9]\d*)$/.test(text);

/**
 * Applies the same writes to a set and to its model. `wasTable` is true if any write converted the set to a hash table.
 */
function applyWrites(steps: readonly (readonly [string, ByteString, number])[]) {
  const set = new SetValue();
  const model = new Set<ByteString>();
  let wasTable = false;
  for (const [kind, name, place] of steps) {
    if (kind === 'add') {
      expect(set.add(name, LIMITS)).toBe(!model.has(name));
      model.add(name);
      wasTable ||= !isInteger(name) || model.size > MAX_INTS;
    } else if (kind === 'delete') expect(set.delete(name)).toBe(model.delete(name));
    else if (set.size > 0) {
      const at = place % set.size;
      const expected = set.memberAt(at);
      expect(set.takeAt(at)).toBe(expected);
      expect(model.delete(expected)).toBe(true);
    }
  }
  return { set, model, wasTable };
}

describe('SetValue', () => {
  it('matches a Set after any sequence of writes, in every encoding', async () => {
    await fc.assert(
      fc.property(fc.array(step, { maxLength: 60 }), (steps) => {
        const { set, model, wasTable } = applyWrites(steps);
        expect(set.size).toBe(model.size);
        expect([...set.members()].sort()).toEqual([...model].sort());
        for (const name of model) expect(set.has(name)).toBe(true);
        for (const name of ['a', '5', '05', '']) expect(set.has(bytes(name))).toBe(model.has(bytes(name)));
        expect(set.encoding()).toBe(wasTable ? 'hashtable' : 'intset');
        expect(Array.from({ length: set.size }, (_, place) => set.memberAt(place))).toEqual([
          ...set.members(),
        ]);
      }),
    );
  });

  it('keeps an intset in numeric order', async () => {
    await fc.assert(
      fc.property(fc.array(step, { maxLength: 30 }), (steps) => {
        const { set } = applyWrites(steps);
        if (set.encoding() !== 'intset') return;
        const values = set.members().map(BigInt);
        expect(values).toEqual([...values].sort((a, b) => (a < b ? -1 : 1)));
      }),
    );
  });

  it('clones are independent of the original', async () => {
    await fc.assert(
      fc.property(fc.array(step, { maxLength: 30 }), fc.array(member), (steps, more) => {
        const { set, model } = applyWrites(steps);
        const copy = set.clone();
        expect(copy.encoding()).toBe(set.encoding());
        for (const name of more) {
          copy.add(name, LIMITS);
          set.delete(name);
        }
        expect([...copy.members()].sort()).toEqual([...new Set([...model, ...more])].sort());
      }),
    );
  });

  it('a scan returns each member once if the set does not change', async () => {
    await fc.assert(
      fc.property(fc.array(step, { maxLength: 60 }), fc.integer({ min: 1, max: 5 }), (steps, count) => {
        const { set, model } = applyWrites(steps);
        const seen: ByteString[] = [];
        let cursor = 0;
        do cursor = set.scan(cursor, count, (name) => void seen.push(name));
        while (cursor !== 0);
        expect(seen.sort()).toEqual([...model].sort());
      }),
    );
  });

  it('preserves insertion order in the listpack encoding', () => {
    const limits = { ...LIMITS, 'set-max-listpack-entries': 3 };
    const set = SetValue.forExpectedSize(1, bytes('b'), limits);
    for (const name of ['b', '2', 'a', 'b']) set.add(bytes(name), limits);
    expect([set.encoding(), set.members()]).toEqual(['listpack', ['b', '2', 'a']]);
    expect([set.delete(bytes('b')), set.delete(bytes('b')), set.members()]).toEqual([
      true,
      false,
      ['2', 'a'],
    ]);
    const copy = set.clone();
    expect(copy.add(bytes('abcde'), limits)).toBe(true);
    expect([copy.encoding(), set.encoding(), set.size, copy.size]).toEqual(['hashtable', 'listpack', 2, 3]);
    const found: string[] = [];
    expect(set.scan(5, 1, (name) => found.push(name))).toBe(0);
    expect(found).toEqual(['2', 'a']);
  });

  it('converts from intset to listpack if the members fit, and to hashtable otherwise', () => {
    const limits = { ...LIMITS, 'set-max-listpack-entries': 3 };
    const encodingAfter = (...names: string[]): string => {
      const set = SetValue.forExpectedSize(1, bytes('1'), limits);
      for (const name of names) set.add(bytes(name), limits);
      return set.encoding();
    };
    expect(encodingAfter('3', '1', 'x')).toBe('listpack');
    expect(encodingAfter('4', '3', '1', 'x')).toBe('hashtable');
    expect(SetValue.forExpectedSize(4, bytes('x'), limits).encoding()).toBe('hashtable');
  });
});
