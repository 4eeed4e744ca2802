import { describe, expect, it } from 'vitest';
import { bytes } from '../../../src/base/bytes.ts';
import {
  listpackIntegerBytes,
  listpackStringBytes,
  StreamChunk,
} from '../../../src/base/structs/stream-chunk.ts';
import { streamId } from '../../../src/base/structs/stream-id.ts';

const fields = [bytes('f'), bytes('v')];

describe('StreamChunk', () => {
  it.each([
    ['', 2],
    ['a', 3],
    ['x'.repeat(63), 65],
    ['x'.repeat(64), 67],
    ['x'.repeat(125), 128],
    ['x'.repeat(126), 130],
    ['x'.repeat(4095), 4099],
    ['x'.repeat(4096), 4103],
    ['0', 2],
    ['127', 2],
    ['128', 3],
    ['-1', 3],
    ['-4097', 4],
    ['8388607', 5],
    ['2147483647', 6],
    ['9223372036854775807', 10],
    ['9223372036854775808', 21],
    ['-9223372036854775808', 10],
    ['007', 5],
    ['-0', 4],
    ['+1', 4],
    ['1.5', 5],
  ])('computes the same listpack size for %j as Redis', (value, size) => {
    expect(listpackStringBytes(bytes(value))).toBe(size);
  });

  it("computes an integer's listpack size from its width", () => {
    expect([0, -1, 4096, -32769, 8388608, 2147483648, 2n ** 62n].map(listpackIntegerBytes)).toEqual([
      2, 3, 4, 5, 6, 10, 10,
    ]);
  });

  it('counts field names only once if later entries use the same names', () => {
    const chunk = new StreamChunk();
    chunk.append(streamId(5, 0), fields);
    const first = chunk.listpackBytes;
    chunk.append(streamId(5, 1), fields);
    const same = chunk.listpackBytes - first;
    chunk.append(streamId(5, 2), [bytes('g'), bytes('v')]);
    expect(chunk.listpackBytes - first - same).toBe(
      same + listpackStringBytes(bytes('g')) + listpackIntegerBytes(1),
    );
  });

  it('leaves a tombstone for a removed entry', () => {
    const chunk = new StreamChunk();
    for (let seq = 0; seq < 3; seq++) chunk.append(streamId(5, seq), fields);
    expect([chunk.remove(1), chunk.remove(1)]).toEqual([true, false]);
    expect([chunk.length, chunk.liveCount, chunk.deletedCount, chunk.fieldsAt(1)]).toEqual([
      3,
      2,
      1,
      undefined,
    ]);
    expect([chunk.lowerBound(streamId(5, 1)), chunk.idAt(1), chunk.startsAfter(streamId(4, 9))]).toEqual([
      1,
      { ms: 5, seq: 1 },
      true,
    ]);
    const copy = chunk.clone();
    copy.remove(0);
    expect([copy.liveCount, chunk.liveCount, copy.listpackBytes]).toEqual([1, 2, chunk.listpackBytes]);
  });
});
