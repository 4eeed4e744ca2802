/**
 * Computes how many nodes Redis's radix tree (rax.c) would have, for XINFO STREAM; we don't build that tree. It would
 * contain one 16-byte big-endian key per chunk of the stream. Each run of bytes without a branch is one node, each
 * branch point (fork) is one node, and each key ends in a leaf node. The count doesn't depend on insertion order.
 */
import type { StreamId, Uint64 } from '../../../structs/stream-id.ts';

/** The size of a stream ID as a radix tree key. */
const KEY_BYTES = 16;

/** The depth assigned to the root, so that the first run starts at byte 0. */
const ROOT = -1;

/**
 * Counts the nodes for the given IDs, which must be sorted and unique. `open` is a stack with the depths of the forks
 * above the latest key. Once a fork can get no more children, the run of bytes above it can be counted.
 */
export function radixNodeCount(ids: Iterable<StreamId>): number {
  const open: number[] = [ROOT];
  let previous: StreamId | undefined;
  let nodes = 0;
  for (const id of ids) {
    if (previous !== undefined) nodes += closeDownTo(sharedBytes(previous, id), open);
    previous = id;
  }
  return previous === undefined ? 1 : nodes + closeDownTo(ROOT, open);
}

/** Pops the forks deeper than `depth`, which can get no more children, and counts their nodes plus the latest key's. */
function closeDownTo(depth: number, open: number[]): number {
  let nodes = 0;
  let below = KEY_BYTES;
  while ((open.at(-1) as number) > depth) {
    const fork = open.pop() as number;
    nodes += withRun(below, fork);
    below = fork;
  }
  if (open.at(-1) !== depth) open.push(depth);
  return nodes + withRun(below, depth);
}

/**
 * Counts the node at depth `below`, plus one node for any run of bytes between it and its parent fork. The first byte
 * is stored in the fork.
 */
function withRun(below: number, fork: number): number {
  return below > fork + 1 ? 2 : 1;
}

/** How many leading bytes two different ids share. */
function sharedBytes(a: StreamId, b: StreamId): number {
  return a.ms === b.ms ? 8 + sharedOfHalf(a.seq, b.seq) : sharedOfHalf(a.ms, b.ms);
}

function sharedOfHalf(a: Uint64, b: Uint64): number {
  const high = highWord(a) ^ highWord(b);
  return high !== 0 ? Math.clz32(high) >>> 3 : 4 + (Math.clz32(lowWord(a) ^ lowWord(b)) >>> 3);
}

/**
 * Returns the upper 32 bits. Most ID parts are plain numbers, and converting them to BigInt would take ten times as
 * long.
 */
function highWord(value: Uint64): number {
  return typeof value === 'number' ? Math.floor(value / 2 ** 32) : Number(value >> 32n);
}

function lowWord(value: Uint64): number {
  return typeof value === 'number' ? value | 0 : Number(BigInt.asIntN(32, value));
}
