import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { EventQueue } from '../../../../src/test-tools/lab/world/event-queue.ts';

const nothing = () => undefined;

function ownersInOrder(queue: EventQueue<number>): number[] {
  const owners: number[] = [];
  for (let event = queue.takeNext(); event !== undefined; event = queue.takeNext()) owners.push(event.owner);
  return owners;
}

describe('EventQueue', () => {
  it('returns events in time order, and simultaneous ones in the order they were scheduled', () => {
    const queue = new EventQueue<number>();
    [30, 10, 20, 10].forEach((atUs, owner) => {
      queue.schedule(atUs, owner, nothing);
    });
    expect(queue.nextAtUs).toBe(10);
    expect(ownersInOrder(queue)).toEqual([1, 3, 2, 0]);
  });

  it('orders simultaneous events by a random rank if given a rank function', () => {
    const ranks = [2, 0, 1];
    const queue = new EventQueue<number>(() => ranks.shift() ?? 0);
    for (const owner of [0, 1, 2]) queue.schedule(5, owner, nothing);
    expect(ownersInOrder(queue)).toEqual([1, 2, 0]);
  });

  it('throws for a time that is not an integer number of microseconds', () => {
    expect(() => new EventQueue<number>().schedule(0.5, 0, nothing)).toThrow(RangeError);
  });

  it('behaves like a sorted array under random cancellations, and cancels each event only once', async () => {
    const plan = fc.record({ atUs: fc.nat(1_000), cancelled: fc.boolean() });
    await fc.assert(
      fc.property(fc.array(plan, { minLength: 20, maxLength: 60 }), (plans) => {
        const queue = new EventQueue<number>();
        const events = plans.map(({ atUs }, owner) => queue.schedule(atUs, owner, nothing));
        const left = plans.map(({ atUs, cancelled }, owner) => ({ atUs, cancelled, owner }));
        for (const { cancelled, owner } of left) {
          const event = events[owner];
          if (event === undefined || !cancelled) continue;
          assert.equal(queue.cancel(event), true);
          assert.equal(queue.cancel(event), false);
        }
        const expected = left.filter(({ cancelled }) => !cancelled).sort((a, b) => a.atUs - b.atUs);
        assert.equal(queue.size, expected.length);
        assert.deepEqual(
          ownersInOrder(queue),
          expected.map(({ owner }) => owner),
        );
      }),
      { numRuns: 500 },
    );
  });
});
