import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { Ring } from '../../../src/base/structs/ring.ts';

/** Applies the same operation to a ring and an array, and checks that the results agree. */
type Step = (ring: Ring<number>, array: number[]) => void;

const position = fc.nat(40);
const step: fc.Arbitrary<Step> = fc.oneof(
  fc.nat().map(
    (v): Step =>
      (ring, array) => {
        ring.pushBack(v);
        array.push(v);
      },
  ),
  fc.nat().map(
    (v): Step =>
      (ring, array) => {
        ring.pushFront(v);
        array.unshift(v);
      },
  ),
  fc.array(fc.nat(), { maxLength: 9 }).map(
    (all): Step =>
      (ring, array) => {
        for (const v of all) ring.pushFront(v);
        array.unshift(...all.toReversed());
      },
  ),
  fc.constant<Step>((ring, array) => expect(ring.popBack()).toBe(array.pop())),
  fc.constant<Step>((ring, array) => expect(ring.popFront()).toBe(array.shift())),
  fc.tuple(position, fc.nat()).map(
    ([at, v]): Step =>
      (ring, array) => {
        expect(ring.set(at, v)).toBe(at < array.length);
        if (at < array.length) array[at] = v;
      },
  ),
  fc.tuple(position, fc.nat()).map(
    ([pick, v]): Step =>
      (ring, array) => {
        const at = pick % (array.length + 1);
        ring.insert(at, v);
        array.splice(at, 0, v);
      },
  ),
  position.map(
    (at): Step =>
      (ring, array) => {
        expect(ring.removeAt(at)).toBe(array[at]);
        array.splice(at, 1);
      },
  ),
  fc.tuple(position, position).map(
    ([start, stop]): Step =>
      (ring, array) => {
        ring.removeRange(start, stop);
        array.splice(start, Math.max(0, stop - start));
      },
  ),
  fc.tuple(fc.nat(5), position).map(
    ([start, stop]): Step =>
      (ring, array) => {
        ring.trim(start, stop);
        array.splice(0, array.length, ...array.slice(start, stop));
      },
  ),
  fc.integer({ min: 2, max: 5 }).map(
    (modulus): Step =>
      (ring, array) => {
        const kept = array.filter((v) => v % modulus !== 0);
        expect(ring.filter((v) => v % modulus !== 0)).toBe(array.length - kept.length);
        array.splice(0, array.length, ...kept);
      },
  ),
);

describe('Ring', () => {
  it('matches an array after any sequence of operations', async () => {
    await fc.assert(
      fc.property(
        fc.array(step, { maxLength: 120, size: 'max' }),
        position,
        position,
        (steps, start, stop) => {
          const ring = new Ring<number>();
          const array: number[] = [];
          for (const each of steps) {
            each(ring, array);
            assert.equal(ring.length, array.length);
          }
          assert.deepEqual([...ring], array);
          assert.deepEqual(ring.slice(start, stop), array.slice(start, stop));
          assert.deepEqual(
            array.map((_, at) => ring.get(at)),
            array,
          );
          assert.deepEqual(ring.clone().slice(), array);
        },
      ),
      { numRuns: 300 },
    );
  });

  it('finds a value with indexOf and lastIndexOf', () => {
    const ring = Ring.from(['b', 'c', 'b', 'd']);
    ring.pushFront('a');
    expect([
      ring.indexOf('b'),
      ring.indexOf('b', 2),
      ring.lastIndexOf('b'),
      ring.lastIndexOf('b', 2),
    ]).toEqual([1, 3, 3, 1]);
    expect([ring.indexOf('z'), ring.lastIndexOf('z')]).toEqual([-1, -1]);
  });

  it('returns undefined for an out-of-range index and when empty', () => {
    const ring = new Ring<number>();
    expect([ring.get(0), ring.get(-1), ring.popBack(), ring.popFront(), ring.removeAt(0)]).toEqual(
      Array(5).fill(undefined),
    );
    expect(ring.set(0, 1)).toBe(false);
    expect(ring.slice()).toEqual([]);
  });

  it("doesn't grow when used as a short queue for a long time", () => {
    const ring = new Ring<number>();
    let wrong = 0;
    for (let i = 0; i < 100_000; i++) {
      ring.pushBack(i);
      if (i >= 5 && ring.popFront() !== i - 5) wrong++;
    }
    expect(wrong).toBe(0);
    expect(ring.capacity).toBeLessThanOrEqual(16);
  });

  it('shrinks its capacity when it is mostly empty', () => {
    const ring = Ring.from(Array.from({ length: 5_000 }, (_, i) => i));
    ring.trim(2_000, 2_010);
    expect(ring.slice()).toEqual([2000, 2001, 2002, 2003, 2004, 2005, 2006, 2007, 2008, 2009]);
    expect(ring.capacity).toBeLessThanOrEqual(32);
  });

  it('clone copies values with the given function', () => {
    const ring = Ring.from([{ n: 1 }]);
    expect(ring.clone((value) => ({ ...value })).get(0)).not.toBe(ring.get(0));
  });
});
