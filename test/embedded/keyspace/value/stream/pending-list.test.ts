import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { bytes } from '../../../../../src/base/bytes.ts';
import { compareStreamIds, type StreamId, streamId } from '../../../../../src/base/structs/stream-id.ts';
import {
  Consumer,
  Nack,
  PendingList,
} from '../../../../../src/embedded/keyspace/value/stream/pending-list.ts';

const consumer = new Consumer(bytes('c'), 0);

/** IDs that are close enough to collide, and some beyond the safe integer range. */
const anyId = fc.oneof(
  fc.tuple(fc.nat(60), fc.nat(6)).map(([ms, seq]) => streamId(ms, seq)),
  fc.nat(5).map((seq) => streamId(2n ** 63n, 2n ** 60n + BigInt(seq))),
);
const anyStep = fc.record({ id: anyId, remove: fc.boolean() });

function sorted(ids: Iterable<StreamId>): StreamId[] {
  return [...ids].map(({ ms, seq }) => ({ ms, seq })).sort(compareStreamIds);
}

describe('PendingList', () => {
  it('matches a sorted array after any additions and removals', async () => {
    await fc.assert(
      fc.property(fc.array(anyStep, { maxLength: 600, size: 'max' }), anyId, (steps, probe) => {
        const list = new PendingList();
        const model = new Map<string, StreamId>();
        for (const { id, remove } of steps) {
          const name = `${id.ms}-${id.seq}`;
          assert.equal(list.get(id) !== undefined, model.has(name));
          if (remove) {
            assert.equal(list.remove(id) !== undefined, model.delete(name));
          } else if (!model.has(name)) {
            list.add(new Nack(id, consumer, 0));
            model.set(name, id);
          }
        }
        const all = sorted(model.values());
        assert.deepEqual(
          sorted(list),
          [...list].map(({ ms, seq }) => ({ ms, seq })),
        );
        assert.deepEqual(sorted(list), all);
        assert.equal(list.size, all.length);
        assert.deepEqual(plain(list.first()), all[0]);
        assert.deepEqual(plain(list.last()), all.at(-1));
        assert.deepEqual(
          plain(list.ceiling(probe)),
          all.find((id) => compareStreamIds(id, probe) >= 0),
        );
        assert.deepEqual(
          plain(list.after(probe)),
          all.find((id) => compareStreamIds(id, probe) > 0),
        );
        const visited: unknown[] = [];
        list.visitFrom(probe, (nack) => visited.push(plain(nack)) < 150);
        assert.deepEqual(visited, all.filter((id) => compareStreamIds(id, probe) >= 0).slice(0, 150));
      }),
      { numRuns: 60 },
    );
  });

  it('stays in order through thousands of additions and removals at both ends and in the middle', () => {
    const list = new PendingList();
    for (let i = 0; i < 3000; i++) list.add(new Nack(streamId(i * 2, 0), consumer, 0));
    for (let i = 0; i < 3000; i += 3) list.add(new Nack(streamId(i * 2 + 1, 0), consumer, 0));
    for (let i = 0; i < 3000; i++) if (i % 7 !== 0) expect(list.remove(streamId(i * 2, 0))).toBeDefined();
    let previous = -1;
    let count = 0;
    for (const { ms } of list) {
      expect(Number(ms)).toBeGreaterThan(previous);
      previous = Number(ms);
      count++;
    }
    expect(count).toBe(list.size);
    for (let nack = list.first(); nack !== undefined; nack = list.first()) list.remove(nack);
    expect([list.size, list.last(), list.ceiling(streamId(0, 0))]).toEqual([0, undefined, undefined]);
  });
});

function plain(nack: Nack | undefined): StreamId | undefined {
  return nack && { ms: nack.ms, seq: nack.seq };
}
