import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { compareStreamIds, type StreamId, streamId } from '../../../../../src/base/structs/stream-id.ts';
import { StreamLog } from '../../../../../src/base/structs/stream-log.ts';
import { countRadixNodes } from '../../../../../src/embedded/keyspace/value/stream/radix.ts';
import { Stream } from '../../../../../src/embedded/keyspace/value/stream/stream.ts';

/**
 * The model: counts nodes by building the radix tree, with one for each branch, each run of single children and each
 * leaf.
 */
function nodesOf(keys: readonly string[], depth = 0): number {
  const first = keys[0];
  if (first === undefined || depth === first.length) return 1;
  let fork = depth;
  while (fork < first.length && keys.every((key) => key[fork] === first[fork])) fork++;
  const run = fork > depth ? 1 : 0;
  if (fork === first.length) return run + 1;
  const heads = new Set(keys.map((key) => key[fork]));
  let nodes = run + 1;
  for (const head of heads)
    nodes += nodesOf(
      keys.filter((key) => key[fork] === head),
      fork + 1,
    );
  return nodes;
}

function keyOf({ ms, seq }: StreamId): string {
  const hex = BigInt(ms).toString(16).padStart(16, '0') + BigInt(seq).toString(16).padStart(16, '0');
  return Buffer.from(hex, 'hex').latin1Slice();
}

const anyHalf = fc.oneof(
  fc.nat(3),
  fc.nat(70_000),
  fc.maxSafeNat(),
  fc.bigInt({ min: 0n, max: 2n ** 64n - 1n }),
);

describe('countRadixNodes', () => {
  it('equals the node count of a radix tree built from the same IDs', async () => {
    const ids = fc.array(fc.tuple(anyHalf, anyHalf).map(([ms, seq]) => streamId(ms, seq)));
    await fc.assert(
      fc.property(ids, (given) => {
        const distinct = [...new Map(given.map((id) => [keyOf(id), id])).values()].sort(compareStreamIds);
        expect(countRadixNodes(distinct)).toBe(distinct.length === 0 ? 1 : nodesOf(distinct.map(keyOf)));
      }),
    );
  });
});

it("a stream's cached count follows every addition and deletion, even if IDs are used again", async () => {
  await fc.assert(
    fc.property(fc.array(fc.constantFrom(1, 2, 300, 301, 70_000, 70_300), { size: 'medium' }), (toggled) => {
      const stream = new Stream(new StreamLog({ maxChunkEntries: 1, maxChunkBytes: 0 }));
      for (const [step, ms] of toggled.entries()) {
        const id = streamId(ms, 0);
        if (!stream.delete(id) && ms > (stream.log.lastId()?.ms ?? 0)) stream.append(id, []);
        if (step % 4 === 0) expect(stream.radixNodeCount).toBe(countRadixNodes(stream.log.chunkIds()));
      }
    }),
  );
});
