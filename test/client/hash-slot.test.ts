import { describe, expect, it } from 'vitest';
import { slotOf } from '../../src/client/transport/key-slot.ts';

describe('the hash slot of a key', () => {
  it.each([
    // The expected values come from CLUSTER KEYSLOT.
    ['foo', 12182],
    ['bar', 5061],
    ['123456789', 12739],
    ['{user1000}.following', 3443],
    ['{user1000}.followers', 3443],
    ['foo{}{bar}', 8363],
    ['foo{{bar}}zap', 4015],
    ['foo{bar}{zap}', 5061],
    ['', 0],
    ['é', 10180],
  ])('for the key %o is %i', (key, slot) => {
    expect(slotOf(key)).toBe(slot);
  });
});
