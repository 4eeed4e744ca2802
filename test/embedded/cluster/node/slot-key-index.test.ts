import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { bytes } from '../../../../src/base/bytes.ts';
import { hashSlotOf } from '../../../../src/base/cluster/hash-slot.ts';
import { SlotKeyIndex } from '../../../../src/embedded/cluster/node/slot-key-index.ts';
import { Engine } from '../../../../src/embedded/engine/engine.ts';

const SLOT = hashSlotOf(bytes('a'));

describe('SlotKeyIndex (index of keys by hash slot)', () => {
  it('lists keys newest first after any sequence of additions and deletions', async () => {
    const names = ['{a}1', '{a}2', '{a}3', 'b', 'c'];
    const step = fc.record({ name: fc.constantFrom(...names), isAdded: fc.boolean(), isAsked: fc.boolean() });
    await fc.assert(
      fc.property(fc.array(step), (steps) => {
        const engine = new Engine();
        const index = new SlotKeyIndex(engine.core.keyspace.databases[0]!, engine.core.world);
        index.slotsInUse();
        let model: string[] = [];
        for (const { name, isAdded, isAsked } of steps) {
          if (!isAdded) engine.call('DEL', name);
          else if (engine.call('SETNX', name, '1') === 1) index.onKeyAdded(bytes(name));
          if (!isAdded) model = model.filter((each) => each !== name);
          else if (!model.includes(name)) model.unshift(name);
          const expected = model.filter((each) => each.startsWith('{a}'));
          if (!isAsked) continue;
          expect([index.newestKeys(SLOT, 2), index.count(SLOT)]).toEqual([
            expected.slice(0, 2),
            expected.length,
          ]);
          expect(index.slotsInUse()).toEqual(new Set(model.map((each) => hashSlotOf(bytes(each)))));
        }
      }),
    );
  });

  it('preserves key order when deleted keys are compacted away', () => {
    const engine = new Engine();
    const index = new SlotKeyIndex(engine.core.keyspace.databases[0]!, engine.core.world);
    const add = (name: string): void => {
      engine.call('SET', name, '1');
      index.onKeyAdded(bytes(name));
    };
    const { versionTag } = index;
    index.slotsInUse();
    for (const name of ['{a}1', '{a}2', '{a}3']) add(name);
    engine.call('DEL', '{a}1');
    add('{a}1');
    for (let i = 0; index.versionTag === versionTag && i < 100_000; i++) {
      add(`{b}${i}`);
      engine.call('DEL', `{b}${i}`);
    }
    expect(index.versionTag).not.toBe(versionTag);
    expect(index.newestKeys(SLOT, 10)).toEqual(['{a}1', '{a}3', '{a}2']);
    expect(index.scanSlot(SLOT, 0, 10)).toEqual({ keys: ['{a}2', '{a}3', '{a}1'] });
  });

  it('finds keys that existed before the index was created', () => {
    const engine = new Engine();
    for (const name of ['b', '{a}1', '{a}2', '{a}3']) engine.call('SET', name, '1');
    engine.call('DEL', 'b');
    const index = new SlotKeyIndex(engine.core.keyspace.databases[0]!, engine.core.world);
    expect(new Set(index.newestKeys(SLOT, 10))).toEqual(new Set(['{a}1', '{a}2', '{a}3']));
  });
});
