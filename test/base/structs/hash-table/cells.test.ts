import { describe, expect, it } from 'vitest';
import {
  insertEntry,
  probe,
  removeEntry,
  renumberEntry,
  slotCapacityOf,
} from '../../../../src/base/structs/hash-table/cells.ts';

/** Builds a table of eight cells in which each key is its own hash. */
function cellsOf(keys: readonly number[]): { cells: Int32Array; hashes: Int32Array } {
  const cells = new Int32Array(8);
  const hashes = Int32Array.from(keys);
  for (const [slot, hash] of hashes.entries()) insertEntry(cells, slot, hash);
  return { cells, hashes };
}

describe('the open-addressing hash index', () => {
  it('has a maximum load factor of 5/8', () => {
    expect([slotCapacityOf(8), slotCapacityOf(32), slotCapacityOf(2 ** 30)]).toEqual([5, 20, 671_088_640]);
  });

  it('wraps around when probing past the last cell', () => {
    const keys = [7, 15, 23, 0];
    const { cells } = cellsOf(keys);
    expect(keys.map((key) => probe(cells, keys, key, key))).toEqual([0, 1, 2, 3]);
    expect([...cells].map((cell) => cell & 7)).toEqual([2, 3, 4, 0, 0, 0, 0, 1]);
    expect(probe(cells, keys, 31, 31)).toBe(-1);
  });

  it('shifts entries back across the wrap-around on deletion, without leaving a tombstone', () => {
    const keys = [7, 15, 23, 0];
    const { cells, hashes } = cellsOf(keys);
    removeEntry(cells, 0, hashes);
    expect([...cells].map((cell) => cell & 7)).toEqual([3, 4, 0, 0, 0, 0, 0, 2]);
    expect([15, 23, 0].map((key) => probe(cells, keys, key, key))).toEqual([1, 2, 3]);
  });

  it("doesn't move an entry that is already in the bucket it hashes to when an earlier entry is deleted", () => {
    const { cells, hashes } = cellsOf([1, 9, 3]);
    removeEntry(cells, 0, hashes);
    expect([...cells].map((cell) => cell & 7)).toEqual([0, 2, 0, 3, 0, 0, 0, 0]);
  });

  it('is unchanged after an entry is inserted and deleted, whichever bucket it hashes to', () => {
    for (let home = 0; home < 8; home++) {
      const hashes = Int32Array.from([6, 14, 7, 1, home + 64]);
      const cells = new Int32Array(8);
      for (let slot = 0; slot < 4; slot++) insertEntry(cells, slot, hashes[slot]!);
      const before = cells.slice();
      insertEntry(cells, 4, home + 64);
      removeEntry(cells, 4, hashes);
      expect(cells).toEqual(before);
    }
  });

  it('can point an existing entry to another slot', () => {
    const { cells } = cellsOf([5, 13]);
    renumberEntry(cells, 1, 13, 4);
    expect(probe(cells, [5, 0, 0, 0, 13], 13, 13)).toBe(4);
  });
});
