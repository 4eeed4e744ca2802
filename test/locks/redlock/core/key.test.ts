import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { slotOf } from '../../../../src/client/transport/key-slot.ts';
import {
  keysOf,
  parseLockKey,
  restartRecordKey,
  SlotRecordKeys,
} from '../../../../src/locks/redlock/message/key.ts';
import { quickRuns } from '../../../support/quick-sample.ts';

describe('keysOf', () => {
  it.each([
    ['orders', 'lock:{orders}'],
    ['user:{1}:orders', 'lock::user:{1}:orders'],
    ['{1}', 'lock::{1}'],
    ['{}', 'lock:{{}}'],
    ['}a', 'lock:;{-}}a'],
    // These two names once mapped to the same lock key.
    ['}:', 'lock:;{-}}:'],
    [':}:', 'lock:{:}:}'],
    ['a}b', 'lock:{a}b}'],
  ])('maps the resource %o to the lock key %o', (resource, lock) => {
    expect(keysOf('lock:', resource).lock).toBe(lock);
  });

  const name = fc.string({ minLength: 1, maxLength: 8, unit: fc.constantFrom('a', '{', '}', ':', 'token') });

  it('puts all keys of a resource in one hash slot, whatever braces its name contains', async () => {
    await fc.assert(
      fc.property(name, (resource) => {
        const { lock, tokenCounter, tombstonePrefix } = keysOf('lock:', resource);
        expect(slotOf(tokenCounter)).toBe(slotOf(lock));
        expect(slotOf(`${tombstonePrefix}value-1`)).toBe(slotOf(lock));
      }),
    );
  });

  it('never gives two resources the same key', async () => {
    await fc.assert(
      fc.property(name, name, (one, other) => {
        fc.pre(one !== other);
        const { lock, tokenCounter, tombstonePrefix } = keysOf('lock:', one);
        const others = keysOf('lock:', other);
        for (const key of [lock, tokenCounter]) expect([others.lock, others.tokenCounter]).not.toContain(key);
        expect(others.tombstonePrefix).not.toBe(tombstonePrefix);
      }),
      { numRuns: quickRuns(2_000) },
    );
  });
});

describe("the key of a server's lock metadata, which is used to detect restarts", () => {
  it('is one fixed key on a standalone server, and one key per hash slot on a cluster', () => {
    expect(restartRecordKey('lock:')).toBe('lock:record');
    const records = new SlotRecordKeys('lock:');
    const record = records.recordKeyInSlotOf('lock:{orders}');
    expect(slotOf(record)).toBe(slotOf('lock:{orders}'));
    expect(records.recordKeyInSlotOf('lock:{orders}')).toBe(record);
  });
});

it("parseLockKey returns a semaphore's permit as well as its name", () => {
  expect(parseLockKey('lock:', 'lock:permit:3:{orders}')).toEqual({ name: 'orders', slot: 3 });
});
