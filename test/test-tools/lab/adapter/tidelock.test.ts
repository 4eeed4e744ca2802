/** Tests how the adapter for tidelock's own locks parses Redis keys. */
import { describe, expect, it } from 'vitest';
import { tidelockAdapter } from '../../../../src/test-tools/lab/adapter/tidelock.ts';

describe('tidelockAdapter', () => {
  it.each([
    ['lock:{r1}', 'abc-1|17', { resource: 'r1', holder: 'abc-1' }],
    ['lock:token:{r1}', '17', undefined],
    ['lock:gone:{r1}:abc-1', '', undefined],
  ])(
    "readLock returns the resource and holder for the key %s, or undefined if it is not a lock's key",
    (key, value, lock) => {
      expect(tidelockAdapter().readLock(key, value)).toEqual(lock);
    },
  );
});
