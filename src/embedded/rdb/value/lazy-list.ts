/** A list whose items stay encoded, outside the heap, because all of them together may not fit into it. */

export interface LazyList<Item> extends Iterable<Item> {
  readonly length: number;
  at(index: number): Item | undefined;
}

/** Up to this many items are decoded at once. */
const MAX_DECODED_ITEMS = 1024;

export function createLazyList<Item>(length: number, decode: (index: number) => Item): LazyList<Item> {
  if (length <= MAX_DECODED_ITEMS) return Array.from({ length }, (_, index) => decode(index));
  return {
    length,
    at: decode,
    *[Symbol.iterator]() {
      for (let index = 0; index < length; index++) yield decode(index);
    },
  };
}
