/**
 * Stores the elements of an array part beyond the first 8,192, in segments of that length. V8 allocates longer arrays
 * in large-object space, on fresh memory pages, which costs more than filling them.
 */
import { checkRoomForSlots, newArray } from './slots.ts';

const SEGMENT_BITS = 13;
/** Number of elements per segment. */
export const SEGMENT_SIZE = 1 << SEGMENT_BITS;
const SEGMENT_MASK = SEGMENT_SIZE - 1;

/**
 * Rounds `key` down to a multiple of SEGMENT_SIZE. The result is the number of keys that precede the segment containing
 * `key + 1`.
 */
export const segmentStart = (key: number): number => key & ~SEGMENT_MASK;

export class SegmentedArrayTail<Value> {
  /** The segments. Index 0 of each is unused, as in `LuaTable.array`. */
  readonly #segments: (Value | undefined)[][];
  /** The last key of the array part. */
  readonly lastKey: number;

  private constructor(segments: (Value | undefined)[][], lastKey: number) {
    this.#segments = segments;
    this.lastKey = lastKey;
  }

  /**
   * Creates the tail for an array part of size `lastKey`, or returns undefined if it needs none. It takes over the
   * elements of `before`, which must not be used afterwards.
   * @throws RangeError if the heap is too full
   */
  static createForSize<Value>(
    lastKey: number,
    before?: SegmentedArrayTail<Value>,
  ): SegmentedArrayTail<Value> | undefined {
    if (lastKey <= SEGMENT_SIZE) return undefined;
    checkRoomForSlots(lastKey - (before?.lastKey ?? 0));
    const old = before === undefined ? [] : before.#segments;
    const segments: (Value | undefined)[][] = [];
    for (let first = SEGMENT_SIZE; first < lastKey; first += SEGMENT_SIZE) {
      const size = Math.min(SEGMENT_SIZE, lastKey - first);
      const kept = old[segments.length];
      if (kept?.length === size + 1) segments.push(kept);
      else segments.push(resizeSegment(kept, size));
    }
    return new SegmentedArrayTail(segments, lastKey);
  }

  /** The segment that holds the keys after `start`, which must be a multiple of SEGMENT_SIZE. */
  segmentAfter(start: number): readonly (Value | undefined)[] {
    return this.#segments[(start >> SEGMENT_BITS) - 1] as Value[];
  }

  /** The value of a key in this tail. */
  get(key: number): Value | undefined {
    const at = key - 1;
    return (this.#segments[(at >> SEGMENT_BITS) - 1] as Value[])[(at & SEGMENT_MASK) + 1];
  }

  set(key: number, value: Value | undefined): void {
    const at = key - 1;
    this.#segments[(at >> SEGMENT_BITS) - 1]![(at & SEGMENT_MASK) + 1] = value;
  }
}

function resizeSegment<Value>(
  part: readonly (Value | undefined)[] | undefined,
  size: number,
): (Value | undefined)[] {
  if (part !== undefined && part.length > size) return part.slice(0, size + 1);
  const array = newArray(size) as (Value | undefined)[];
  for (let i = 1; i < (part?.length ?? 0); i++) array[i] = part?.[i];
  return array;
}
