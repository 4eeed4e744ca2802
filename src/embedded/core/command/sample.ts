/**
 * Random sampling for SRANDMEMBER, HRANDFIELD and ZRANDMEMBER, from a collection indexed from 0 to size - 1. Callers
 * pass a random number generator that is uniform in [0, 1).
 */

import type { ByteString } from '../../../base/bytes.ts';
import { allocationMeter, ESTIMATED_BYTES } from '../../../base/memory/allocation-meter.ts';
import { ErrorReply } from '../../../base/reply.ts';
import { int64Arg } from './argument.ts';

/**
 * The maximum number of elements in a reply that allows repeats. Redis has no limit and would run out of memory. Here,
 * 2^25 elements already take 256 MiB of references before any of the reply is written.
 */
const MAX_SAMPLE_SIZE = 2 ** 25;
const SAMPLE_TOO_LARGE = new ErrorReply('ERR value is out of range');

const COUNT_OUT_OF_RANGE = new ErrorReply(
  'ERR value is out of range, value must between -9223372036854775807 and 9223372036854775807',
);
const INT64_MIN = -(2n ** 63n);

/**
 * Parses the count argument. A positive count asks for distinct elements, and a negative count allows repeats. Values
 * beyond 2^53 are rounded to the nearest double.
 * @throws ErrorReply "value is not an integer or out of range", or Redis's error for -2^63, which can't be negated in
 * 64 bits
 */
export function sampleCountArg(text: ByteString): number {
  const count = int64Arg(text);
  if (count === INT64_MIN) throw COUNT_OUT_OF_RANGE;
  return Number(count);
}

/** Returns a uniformly random index. `size` must be at least 1. */
export function randomIndex(size: number, random: () => number): number {
  return Math.floor(random() * size);
}

/**
 * Returns `count` random indexes, possibly with repeats.
 * @throws ErrorReply "value is out of range" if `count` exceeds 2^25, a limit that Redis doesn't have
 */
export function randomIndexesWithRepeats(size: number, count: number, random: () => number): number[] {
  if (count > MAX_SAMPLE_SIZE) throw SAMPLE_TOO_LARGE;
  allocationMeter.reserveOrThrow(count * (ESTIMATED_BYTES.pushed + ESTIMATED_BYTES.slot));
  const indexes: number[] = [];
  for (let i = 0; i < count; i++) indexes.push(randomIndex(size, random));
  return indexes;
}

/**
 * Returns `count` distinct indexes in uniformly random order. This is a partial Fisher-Yates shuffle that records its
 * swaps in a Map, so the cost depends on `count` rather than `size`.
 */
export function distinctRandomIndexes(size: number, count: number, random: () => number): number[] {
  allocationMeter.reserveOrThrow(Math.min(count, size) * (ESTIMATED_BYTES.pushed + ESTIMATED_BYTES.object));
  const moved = new Map<number, number>();
  const indexes: number[] = [];
  for (let i = 0; i < Math.min(count, size); i++) {
    const at = i + randomIndex(size - i, random);
    indexes.push(moved.get(at) ?? at);
    moved.set(at, moved.get(i) ?? i);
  }
  return indexes;
}
