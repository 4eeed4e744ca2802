import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import {
  canonicalUint64,
  compareStreamIds,
  MAX_STREAM_ID,
  MIN_STREAM_ID,
  nextStreamId,
  previousStreamId,
  type StreamId,
  streamId,
} from '../../../src/base/structs/stream-id.ts';

const SAFE = BigInt(Number.MAX_SAFE_INTEGER);
const idPart = fc.oneof(
  fc.bigInt({ min: 0n, max: 3n }),
  fc.bigInt({ min: SAFE - 2n, max: SAFE + 3n }),
  fc.bigInt({ min: 2n ** 64n - 3n, max: 2n ** 64n - 1n }),
);
const anyId = fc.tuple(idPart, idPart).map(([ms, seq]) => streamId(ms, seq));
const toUint128 = (id: StreamId): bigint => (BigInt(id.ms) << 64n) | BigInt(id.seq);

describe('StreamId', () => {
  it('is ordered like the equivalent 128-bit integer', async () => {
    await fc.assert(
      fc.property(anyId, anyId, (a, b) => {
        const [x, y] = [toUint128(a), toUint128(b)];
        expect(compareStreamIds(a, b)).toBe(x < y ? -1 : x > y ? 1 : 0);
      }),
    );
  });

  it('has a canonical successor and predecessor, except for the largest and smallest IDs', async () => {
    await fc.assert(
      fc.property(anyId, (id) => {
        const next = nextStreamId(id);
        const previous = previousStreamId(id);
        if (next !== undefined) {
          expect(toUint128(next)).toBe(toUint128(id) + 1n);
          expect(next).toEqual(streamId(next.ms, next.seq));
        } else expect(id).toEqual(MAX_STREAM_ID);
        if (previous !== undefined) {
          expect(toUint128(previous)).toBe(toUint128(id) - 1n);
          expect(previous).toEqual(streamId(previous.ms, previous.seq));
        } else expect(id).toEqual(MIN_STREAM_ID);
      }),
    );
  });

  it('stores each part as a number up to MAX_SAFE_INTEGER, and as a bigint above it', () => {
    expect([canonicalUint64(SAFE), canonicalUint64(SAFE + 1n), canonicalUint64(5)]).toEqual([
      Number(SAFE),
      SAFE + 1n,
      5,
    ]);
  });
});
