/**
 * The values of an array part after its first 8,192, in arrays of that length. V8 gives a longer array memory pages of its own
 * each time, and these cost more than all that is written to them.
 */
import { checkRoom, newArray } from './slots.ts';

const PART_BITS = 13;
/** How many values an array holds; more go into others. */
export const PART_SIZE = 1 << PART_BITS;
const IN_PART = PART_SIZE - 1;

/** How many keys there are before the array that has the key after this one. */
export const partStart = (key: number): number => key & ~IN_PART;

export class ArrayTail<Value> {
  /** Index 0 is not used, as in the first part. */
  readonly #parts: (Value | undefined)[][];
  /** The last key. */
  readonly last: number;

  private constructor(parts: (Value | undefined)[][], last: number) {
    this.#parts = parts;
    this.last = last;
  }

  /**
   * The tail of an array part whose last key is `last`; undefined if it needs none. It takes over the values of `before`, which
   * must not be used afterwards.
   * @throws RangeError
   */
  static upTo<Value>(last: number, before?: ArrayTail<Value>): ArrayTail<Value> | undefined {
    if (last <= PART_SIZE) return undefined;
    checkRoom(last - (before?.last ?? 0));
    const old = before === undefined ? [] : before.#parts;
    const parts: (Value | undefined)[][] = [];
    for (let first = PART_SIZE; first < last; first += PART_SIZE) {
      const size = Math.min(PART_SIZE, last - first);
      const kept = old[parts.length];
      if (kept?.length === size + 1) parts.push(kept);
      else parts.push(resized(kept, size));
    }
    return new ArrayTail(parts, last);
  }

  /** The array with the keys after `start`, a multiple of PART_SIZE. */
  partAfter(start: number): readonly (Value | undefined)[] {
    return this.#parts[(start >> PART_BITS) - 1] as Value[];
  }

  /** The value of a key in this tail. */
  get(key: number): Value | undefined {
    const at = key - 1;
    return (this.#parts[(at >> PART_BITS) - 1] as Value[])[(at & IN_PART) + 1];
  }

  set(key: number, value: Value | undefined): void {
    const at = key - 1;
    (this.#parts[(at >> PART_BITS) - 1] as (Value | undefined)[])[(at & IN_PART) + 1] = value;
  }
}

function resized<Value>(
  part: readonly (Value | undefined)[] | undefined,
  size: number,
): (Value | undefined)[] {
  if (part !== undefined && part.length > size) return part.slice(0, size + 1);
  const array = newArray(size) as (Value | undefined)[];
  for (let i = 1; i < (part?.length ?? 0); i++) array[i] = part?.[i];
  return array;
}
