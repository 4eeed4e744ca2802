import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { type ByteString, bytes } from '../../../src/base/bytes.ts';
import { KeyTable } from '../../../src/base/structs/key-table.ts';
import { ManualWorld } from '../../../src/base/world.ts';
import { quickRuns } from '../../support/quick-sample.ts';

const names = (count: number): ByteString[] => Array.from({ length: count }, (_, i) => bytes(`key:${i}`));

/** The model of a KeyTable: an array in which a removal moves the last element into the gap. */
class Model {
  readonly keys: ByteString[] = [];
  add(key: ByteString): void {
    this.keys.push(key);
  }
  removeAt(slot: number): void {
    const moved = this.keys.pop() as ByteString;
    if (slot < this.keys.length) this.keys[slot] = moved;
  }
}

function expectSame(table: KeyTable, model: Pick<Model, 'keys'>, universe: readonly ByteString[]): void {
  expect(table.keys).toEqual(model.keys);
  const found = universe.map((key) => table.find(key));
  expect(found).toEqual(universe.map((key) => model.keys.indexOf(key)));
}

describe('KeyTable', () => {
  it('matches an array after any sequence of additions and removals, at every size', async () => {
    const universe = names(120);
    const step = fc.tuple(fc.nat(119), fc.boolean());
    await fc.assert(
      fc.property(fc.integer(), fc.array(step, { maxLength: 400, size: 'max' }), (seed, steps) => {
        const table = new KeyTable(seed);
        const model = new Model();
        for (const [pick, adds] of steps) {
          const key = universe[pick]!;
          const slot = model.keys.indexOf(key);
          if (adds) {
            assert.equal(table.findOrAdd(key), slot < 0 ? ~model.keys.length : slot);
            if (slot < 0) model.add(key);
          } else if (slot >= 0) {
            assert.equal(table.removeAt(slot), model.keys.length - 1);
            model.removeAt(slot);
          }
        }
        expectSame(table, model, universe);
        expectSame(table.clone(), model, universe);
      }),
      { numRuns: quickRuns(60) },
    );
  });

  it('returns correct slots after keys were prefetched', async () => {
    const universe = names(60);
    const key = fc.constantFrom(...universe);
    const step = fc.tuple(
      fc.array(key, { maxLength: 6 }),
      fc.array(fc.tuple(key, fc.boolean()), { maxLength: 8 }),
    );
    await fc.assert(
      fc.property(fc.integer(), fc.array(step, { maxLength: 60, size: 'max' }), (seed, steps) => {
        const table = new KeyTable(seed);
        const model = new Model();
        for (const [ahead, calls] of steps) {
          const places = ahead.map((expected) => model.keys.indexOf(expected));
          // prefetch may miss a few keys, but must never return a wrong slot.
          const found = table.prefetch(ahead);
          for (const [at, place] of places.entries())
            if (found.slots[at] !== -1) assert.equal(found.slots[at], place);
          for (const [at, expected] of ahead.entries()) {
            assert.equal(table.find(expected), places[at]);
            found.next();
          }
          if (calls.length % 2 === 0) table.prefetch(ahead);
          else table.prefetchForRemoval(ahead);
          for (const [wanted, adds] of calls) {
            if (adds) found.next();
            const slot = model.keys.indexOf(wanted);
            if (adds) {
              assert.equal(table.findOrAdd(wanted), slot < 0 ? ~model.keys.length : slot);
              if (slot < 0) model.add(wanted);
            } else if (slot >= 0) {
              assert.equal(table.find(wanted), slot);
              table.removeAt(slot);
              model.removeAt(slot);
            }
          }
        }
        expectSame(table, model, universe);
      }),
      { numRuns: quickRuns(100) },
    );
  });

  it('grows to 20,000 keys and shrinks back to empty', () => {
    const table = new KeyTable(7);
    const all = names(20_000);
    for (const [i, key] of all.entries()) assert.equal(table.add(key), i);
    assert.equal(
      all.every((key, i) => table.find(key) === i),
      true,
    );
    for (const key of all) table.removeAt(table.find(key));
    assert.equal(table.size, 0);
    assert.equal(table.add(bytes('again')), 0);
  });

  it('adds a batch of keys, stopping at the first one that already exists', async () => {
    const universe = names(3000);
    const index = fc.nat(universe.length - 1);
    const batches = fc.array(fc.tuple(index, fc.nat(400), index), { maxLength: 12 });
    await fc.assert(
      fc.property(fc.integer(), fc.constantFrom(0, 5, 100, 5000), batches, (seed, expected, steps) => {
        const table = new KeyTable(seed);
        table.reserve(expected);
        const there = new Map<ByteString, number>();
        for (const [start, length, removed] of steps) {
          const batch = universe.slice(start, start + length);
          let count = batch.findIndex((key) => there.has(key));
          if (count < 0) count = batch.length;
          expect(table.addMany([...batch, ...batch.slice(0, 1)])).toBe(count);
          for (const key of batch.slice(0, count)) there.set(key, there.size);
          const slot = there.get(universe[removed]!);
          if (slot === undefined) continue;
          there.delete(universe[removed]!);
          if (table.removeAt(slot) !== slot) there.set(table.keyAt(slot), slot);
        }
        expect(universe.map((key) => table.find(key))).toEqual(universe.map((key) => there.get(key) ?? -1));
      }),
      { numRuns: quickRuns(60) },
    );
  });

  it('returns correct slots at every step while it grows and shrinks', () => {
    const world = new ManualWorld({ seed: 5 });
    const pick = (below: number): number => Math.floor(world.random() * below);
    const table = new KeyTable(13);
    const slots = new Map<ByteString, number>();
    let serial = 0;
    let wrong = 0;
    const add = (): void => {
      const key = bytes(`k${serial++}`);
      if (table.find(key) !== -1) wrong++;
      slots.set(key, slots.size);
      if (serial % 2 === 0 ? table.add(key) !== slots.size - 1 : ~table.findOrAdd(key) !== slots.size - 1)
        wrong++;
    };
    const remove = (): void => {
      const slot = pick(table.size);
      const key = table.keyAt(slot);
      const last = table.removeAt(slot);
      slots.delete(key);
      if (slot !== last) slots.set(table.keyAt(slot), slot);
      if (table.find(key) !== -1) wrong++;
    };
    for (const share of [0.95, 0.3, 0.9, 0.05, 0.8, 0.1]) {
      for (let i = 0; i < 60_000; i++) {
        if (slots.size === 0 || world.random() < share) add();
        else remove();
        const slot = pick(table.size);
        if (table.size > 0 && table.find(table.keyAt(slot)) !== slot) wrong++;
        if (i % 20_000 === 0) for (const [key, slot] of slots) if (table.find(key) !== slot) wrong++;
      }
    }
    expect(wrong).toBe(0);
    expect(table.size).toBe(slots.size);
    const copy = table.clone();
    expect([...slots].every(([key, slot]) => table.find(key) === slot && copy.find(key) === slot)).toBe(true);
  });

  it('removeKeepingOrder preserves the order of the remaining keys', () => {
    const table = new KeyTable(2);
    const model = names(300);
    for (const key of model) table.add(key);
    while (model.length > 0) {
      const slot = (model.length * 17) % model.length;
      const [key] = model.splice(slot, 1);
      table.removeKeepingOrder(slot);
      expect(table.find(key as ByteString)).toBe(-1);
      if (model.length % 29 === 0) expectSame(table, { keys: model }, names(300));
    }
    expect(table.size).toBe(0);
  });

  it('removes keys from probe sequences that wrap around the end of the index', () => {
    for (let seed = 0; seed < 100; seed++) {
      const table = new KeyTable(seed);
      const model = new Model();
      const universe = names(20);
      for (const key of universe) {
        table.add(key);
        model.add(key);
      }
      for (let left = 20; left > 5; left--) {
        const slot = (seed * 31 + left * 7) % left;
        table.removeAt(slot);
        model.removeAt(slot);
        expectSame(table, model, universe);
      }
    }
  });

  it('distinguishes keys that differ only in a NUL, their length or a high bit', () => {
    const odd = ['', '\0', '\0\0', 'a', 'a\0', 'abc', 'abc\0', 'abcd', 'abcd\0', '\xff', '\x7f'].map(bytes);
    const table = new KeyTable(1);
    for (const key of odd) table.add(key);
    expect(odd.map((key) => table.find(key))).toEqual(odd.map((_, i) => i));
  });

  it('clone returns an independent copy', () => {
    const table = new KeyTable(3);
    for (const key of names(50)) table.add(key);
    const copy = table.clone();
    table.clear();
    copy.removeAt(10);
    expect([table.size, copy.size, copy.find(bytes('key:49'))]).toEqual([0, 49, 10]);
  });

  it('leaves its index unchanged when one key is repeatedly removed and added', () => {
    const table = new KeyTable(11);
    for (const key of names(1000)) table.add(key);
    const lock = bytes('lock');
    table.add(lock);
    const before = table.copyCells();
    for (let cycle = 0; cycle < 50_000; cycle++) {
      table.removeAt(table.find(lock));
      table.add(lock);
    }
    expect(table.copyCells()).toEqual(before);
  });
});
