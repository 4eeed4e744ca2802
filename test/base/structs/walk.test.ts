/**
 * Tests gradual walks over tables, rings and sorted sets that change during the walk. Each walk must see its initial
 * contents exactly once.
 */
import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { bytes } from '../../../src/base/bytes.ts';
import { Dict } from '../../../src/base/structs/dict.ts';
import type { IncrementalWalk } from '../../../src/base/structs/hash-table/walk.ts';
import { KeySet } from '../../../src/base/structs/key-set.ts';
import { Ring } from '../../../src/base/structs/ring.ts';
import { ZSetTree } from '../../../src/embedded/keyspace/value/zset-tree.ts';
import { quickRuns } from '../../support/quick-sample.ts';

/** A random change: its kind, position and size. */
const change = fc.record({ kind: fc.nat(11), at: fc.nat(60), count: fc.nat(5) });
const run = fc.record({ size: fc.nat(50), changes: fc.array(change, { maxLength: 60 }) });
type Change = { readonly kind: number; readonly at: number; readonly count: number };

/** Applies the changes, advancing the walk by a few steps in between. */
function interleave(
  walk: IncrementalWalk,
  changes: readonly Change[],
  apply: (change: Change) => void,
): void {
  for (const each of changes) {
    if (each.kind === 0) {
      let left = each.count;
      walk.step(() => left-- === 0);
    } else apply(each);
  }
  while (walk.step(() => false));
}

describe('iterating over a collection in several steps, while it is modified between the steps', () => {
  it('visits each initial entry of a Dict exactly once', async () => {
    await fc.assert(
      fc.property(run, ({ size, changes }) => {
        const dict = new Dict<number>();
        for (let i = 0; i < size; i++) dict.set(bytes(`k${i}`), i);
        const before = [...dict].toSorted();
        const seen: [string, number][] = [];
        const walk = dict.startWalk((key, value) => seen.push([key, value]));
        interleave(walk, changes, ({ kind, at, count }) => {
          const key = bytes(`k${at}`);
          if (kind < 5) dict.delete(key);
          else if (kind < 8) dict.set(key, -count - 1);
          else if (kind < 10) dict.findOrInsert(key, -99);
          else if (kind === 10 && dict.size > 0) dict.setAt(at % dict.size, -7);
          else if (dict.size > 0 && at === 3) dict.removeKeepingOrder(at % dict.size);
        });
        assert.deepEqual(seen.toSorted(), before);
      }),
      { numRuns: quickRuns(2000) },
    );
  });

  it('visits each initial member of a set exactly once', async () => {
    await fc.assert(
      fc.property(run, ({ size, changes }) => {
        const set = new KeySet();
        for (let i = 0; i < size; i++) set.add(bytes(`k${i}`));
        const before = [...set].toSorted();
        const seen: string[] = [];
        interleave(
          set.startWalk((key) => seen.push(key)),
          changes,
          ({ kind, at }) => {
            if (kind < 6) set.delete(bytes(`k${at}`));
            else set.add(bytes(`k${at}`));
          },
        );
        expect(seen.toSorted()).toEqual(before);
      }),
      { numRuns: quickRuns(1000) },
    );
  });

  it('visits the initial values of a ring in order', async () => {
    await fc.assert(
      fc.property(run, ({ size, changes }) => {
        const ring = Ring.from(Array.from({ length: size }, (_, i) => i));
        const before = ring.slice();
        const seen: number[] = [];
        let next = 1000;
        interleave(
          ring.startWalk((value) => seen.push(value)),
          changes,
          ({ kind, at, count }) => {
            if (kind < 3) ring.popFront();
            else if (kind < 5) ring.popBack();
            else if (kind === 5) ring.pushFront(next++);
            else if (kind === 6) ring.pushBack(next++);
            else if (kind === 7) ring.set(at, next++);
            else if (kind === 8) ring.trim(count, ring.length - (at % 3));
            else if (kind === 9) ring.removeRange(0, count);
            else if (at % 8 === 0) ring.insert(Math.min(at, ring.length), next++);
            else if (at % 8 === 1) ring.removeAt(at);
            else if (at % 8 === 2) ring.filter((value) => value % 3 !== 0);
          },
        );
        assert.deepEqual(seen, before);
      }),
      { numRuns: quickRuns(5000) },
    );
  });

  it('visits each initial entry of a sorted set exactly once', async () => {
    await fc.assert(
      fc.property(run, ({ size, changes }) => {
        const set = new ZSetTree();
        for (let i = 0; i < size; i++) set.upsert(i % 7, bytes(`k${i}`));
        const entriesOf = (): [string, number][] => {
          const entries: [string, number][] = [];
          set.range(0, set.size, (score, member) => void entries.push([member, score]));
          return entries.toSorted();
        };
        const before = entriesOf();
        const seen: [string, number][] = [];
        const walk = set.startWalk((score, member) => void seen.push([member, score]));
        interleave(walk, changes, ({ kind, at, count }) => {
          if (kind < 4) set.delete(bytes(`k${at}`));
          else if (kind < 11) set.upsert(count + (kind % 3) / 2, bytes(`k${at}`));
          else set.deleteRange(at % 10, (at % 10) + count);
        });
        assert.deepEqual(seen.toSorted(), before);
      }),
      { numRuns: quickRuns(2000) },
    );
  });
});
