import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { type ByteString, bytes, EMPTY } from '../../../src/base/bytes.ts';
import { PackedEntries, type StreamEntry } from '../../../src/base/structs/packed-entries.ts';
import { compareStreamIds, type StreamId } from '../../../src/base/structs/stream-id.ts';
import { quickRuns } from '../../support/quick-sample.ts';

const NAMES = [bytes('name'), EMPTY, bytes('ÿ'), EMPTY];
const word = fc
  .oneof(
    fc.string({
      unit: fc.integer({ min: 0, max: 255 }).map((code) => String.fromCharCode(code)),
      maxLength: 40,
    }),
  )
  .map(bytes);
const fields = fc.oneof(
  fc.tuple(word, word).map(([a, b]): ByteString[] => [bytes('name'), a, bytes('ÿ'), b]),
  fc.array(fc.tuple(word, word), { minLength: 1, maxLength: 80 }).map((pairs) => pairs.flat()),
  fc.constant(undefined),
);
const step = fc.oneof(
  fc.nat(3),
  fc.nat(300),
  fc.maxSafeNat().map((wide) => Math.floor(wide / 64)),
);
const entries = fc.array(fc.record({ step, seq: fc.oneof(fc.nat(200), fc.maxSafeNat()), fields }), {
  minLength: 1,
  maxLength: 30,
});

/** Builds entries with ascending IDs. */
function inOrder(
  parts: readonly { step: number; seq: number; fields: StreamEntry['fields'] }[],
): StreamEntry[] {
  let ms = 0;
  return parts.map((part) => ({ id: { ms: (ms += part.step + 1), seq: part.seq }, fields: part.fields }));
}

it('packed stream entries can be read back, found by ID, iterated in both directions and deleted', async () => {
  await fc.assert(
    fc.property(entries, fc.nat(), fc.nat(), (parts, a, b) => {
      const given = inOrder(parts);
      const packed = PackedEntries.of(given, NAMES) as PackedEntries;
      expect(packed.unpack()).toEqual(given);
      const [from, to] = [a % given.length, b % (given.length + 1)].sort((x, y) => x - y) as [number, number];
      const live = given.slice(from, to).filter((entry) => entry.fields !== undefined);
      const [up, back]: StreamEntry[][] = [[], []] as StreamEntry[][];
      packed.visit(from, to, (id, found) => up?.push({ id, fields: found }));
      packed.visitBack(from, to, (id, found) => back?.push({ id, fields: found }));
      expect([up, back?.reverse()]).toEqual([live, live]);
      const one = given[from]!;
      const ms = one.id.ms as number;
      for (const id of [one.id, { ms, seq: 0 }, { ms: ms + 1, seq: 0 }])
        expect(packed.lowerBound(id)).toBe(given.filter((each) => compareStreamIds(each.id, id) < 0).length);
      expect([packed.idAt(from), packed.fieldsAt(from)]).toEqual([one.id, one.fields]);
      const copy = packed.clone();
      expect([copy.remove(from), copy.remove(from)]).toEqual([one.fields !== undefined, false]);
      expect([copy.fieldsAt(from), packed.fieldsAt(from)]).toEqual([undefined, one.fields]);
    }),
    { numRuns: quickRuns(300) },
  );
});

it('refuses to pack IDs beyond the safe integers, out-of-order IDs and very long entries', () => {
  const at = (ms: StreamId['ms'], seq: StreamId['seq'], length = 1): StreamEntry => ({
    id: { ms, seq },
    fields: [bytes('f'), bytes('v'.repeat(length))],
  });
  const refused = [
    [at(2n ** 60n, 0)],
    [at(1, 0), at(2n ** 60n, 0)],
    [at(1, 2n ** 60n)],
    [at(5, 0), at(4, 0)],
    [at(1, 0, 66_000)],
  ];
  for (const each of refused) expect(PackedEntries.of(each, [])).toBeUndefined();
});
