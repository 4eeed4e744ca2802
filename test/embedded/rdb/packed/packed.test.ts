/** Tests that the packed encodings round-trip, and that invalid bytes only ever cause a corruption error. */
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { type ByteString, bytes } from '../../../../src/base/bytes.ts';
import { readIntset, writeIntset } from '../../../../src/embedded/rdb/packed/intset.ts';
import { readListpack } from '../../../../src/embedded/rdb/packed/listpack.ts';
import { ListpackWriter } from '../../../../src/embedded/rdb/packed/listpack-writer.ts';
import { readZiplist } from '../../../../src/embedded/rdb/packed/ziplist.ts';
import { readZipmap } from '../../../../src/embedded/rdb/packed/zipmap.ts';
import { RdbCorruptionError } from '../../../../src/embedded/rdb/rdb-corruption-error.ts';
import { quickRuns } from '../../../support/quick-sample.ts';

const text = fc
  .oneof(
    fc.uint8Array({ maxLength: 200 }).map((content) => Buffer.from(content).latin1Slice()),
    fc.bigInt({ min: -(2n ** 63n), max: 2n ** 63n - 1n }).map(String),
    fc.integer({ min: -70_000, max: 70_000 }).map(String),
    fc.integer({ min: 0, max: 20_000 }).map((length) => 'x'.repeat(length)),
  )
  .map(bytes);

function listpackOf(items: readonly ByteString[]): Buffer {
  const writer = new ListpackWriter();
  writer.reset();
  for (const item of items) writer.writeString(item);
  return Buffer.from(writer.end());
}

describe('a listpack', () => {
  it('round-trips any items', async () => {
    await fc.assert(
      fc.property(fc.array(text, { maxLength: 30 }), (items) => {
        expect(readListpack(listpackOf(items), 0)).toEqual(items);
      }),
    );
  });

  it.each([true, false])(
    'round-trips an item of 16,383 bytes if padsBackLengths is %s',
    (padsBackLengths) => {
      const items = ['x'.repeat(16_378), '0', 'y'].map(bytes);
      const writer = new ListpackWriter({ padsBackLengths });
      for (const item of items) writer.writeString(item);
      expect(readListpack(writer.end(), 0)).toEqual(items);
    },
  );

  it('can hold more items than its 16-bit header count', () => {
    const items = Array.from({ length: 70_000 }, (_, i) => bytes(String(i)));
    expect(readListpack(listpackOf(items), 0)).toEqual(items);
  });
});

describe('an intset', () => {
  it('round-trips any 64-bit integers', async () => {
    const member = fc.bigInt({ min: -(2n ** 63n), max: 2n ** 63n - 1n });
    await fc.assert(
      fc.property(fc.uniqueArray(fc.oneof(member, fc.bigInt({ min: -40_000n, max: 40_000n }))), (members) => {
        const sorted = members
          .toSorted((a, b) => (a < b ? -1 : 1))
          .map((value) => (Number.isSafeInteger(Number(value)) ? Number(value) : value));
        expect(readIntset(writeIntset(sorted), 0)).toEqual(sorted);
      }),
    );
  });
});

const READERS = { listpack: readListpack, ziplist: readZiplist, zipmap: readZipmap, intset: readIntset };

/** A ziplist of "a", 12 and 1024, as Redis 2.4 wrote it. */
const ZIPLIST = Buffer.from('170000001100000003000001610302fd0000000000ff', 'hex');

describe('corrupted bytes', () => {
  it.each(Object.entries(READERS))(
    'either parse as a %s or throw a corruption error',
    async (_name, read) => {
      const good = [
        listpackOf(['a', '5000', 'x'.repeat(70)].map(bytes)),
        writeIntset([1, 2, 70_000]),
        ZIPLIST,
      ];
      const bad = fc
        .tuple(
          fc.constantFrom(...good),
          fc.array(fc.tuple(fc.nat(100), fc.nat(255)), { maxLength: 4 }),
          fc.nat(100),
        )
        .map(([content, changes, cut]) => {
          const changed = Buffer.from(
            content.subarray(0, Math.max(0, content.length - (cut > 20 ? 0 : cut))),
          );
          for (const [at, value] of changes) if (at < changed.length) changed[at] = value;
          return changed;
        });
      await fc.assert(
        fc.property(fc.oneof(bad, fc.uint8Array({ maxLength: 60 }).map(Buffer.from)), (content) => {
          try {
            expect(read(content as Buffer, 0).length).toBeLessThanOrEqual(content.length);
          } catch (error) {
            expect(error).toBeInstanceOf(RdbCorruptionError);
          }
        }),
        { numRuns: quickRuns(3000) },
      );
    },
  );
});
