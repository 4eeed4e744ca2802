/**
 * JavaScript versions of the WebAssembly functions in kernel.ts. They are used for small sets, and when WebAssembly is
 * unavailable.
 */

export interface KernelArgs {
  readonly buffer: ArrayBuffer;
  /** `queryOffset` and `rowsOffset` are byte offsets in the buffer. */
  readonly queryOffset: number;
  readonly rowsOffset: number;
  readonly stride: number;
  /** The length of a row in bytes, without padding. */
  readonly length: number;
  readonly ids: Int32Array;
  readonly results: Int32Array | Float32Array;
  readonly count: number;
}

const { fround, imul } = Math;

/** Computes dot products of int8 vectors. */
export function computeInt8DotProducts({
  buffer,
  queryOffset,
  rowsOffset,
  stride,
  length,
  ids,
  results,
  count,
}: KernelArgs): void {
  const bytes = new Int8Array(buffer);
  for (let i = 0; i < count; i++) {
    const row = rowsOffset + ids[i]! * stride;
    let sum = 0;
    for (let at = 0; at < length; at++) sum = (sum + imul(bytes[queryOffset + at]!, bytes[row + at]!)) | 0;
    results[i] = sum;
  }
}

/**
 * Computes dot products of float32 vectors. To round exactly as Redis does, it adds groups of four products to two
 * accumulators in turn, and any remaining products to the first.
 */
export function computeFloatDotProducts({
  buffer,
  queryOffset,
  rowsOffset,
  stride,
  length,
  ids,
  results,
  count,
}: KernelArgs): void {
  const floats = new Float32Array(buffer);
  const dimension = length / 4;
  const even = dimension & ~7;
  for (let i = 0; i < count; i++) {
    const pair = { floats, query: queryOffset / 4, row: (rowsOffset + ids[i]! * stride) / 4 };
    let [first, second] = [0, 0];
    for (let at = 0; at < even; at += 8) {
      first = fround(first + sumFourProducts(pair, at));
      second = fround(second + sumFourProducts(pair, at + 4));
    }
    for (let at = even; at < dimension; at++) first = fround(first + componentProductAt(pair, at));
    results[i] = fround(first + second);
  }
}

interface VectorPair {
  readonly floats: Float32Array;
  readonly query: number;
  readonly row: number;
}

function componentProductAt({ floats, query, row }: VectorPair, at: number): number {
  return fround(floats[query + at]! * floats[row + at]!);
}

function sumFourProducts(pair: VectorPair, at: number): number {
  const three = fround(
    fround(componentProductAt(pair, at) + componentProductAt(pair, at + 1)) +
      componentProductAt(pair, at + 2),
  );
  return fround(three + componentProductAt(pair, at + 3));
}

/** Computes Hamming distances: the number of bits that differ. */
export function computeHammingDistances({
  buffer,
  queryOffset,
  rowsOffset,
  stride,
  length,
  ids,
  results,
  count,
}: KernelArgs): void {
  const words = new Int32Array(buffer);
  for (let i = 0; i < count; i++) {
    const row = rowsOffset + ids[i]! * stride;
    let differing = 0;
    for (let at = 0; at < length; at += 4)
      differing += popCount(words[(queryOffset + at) >> 2]! ^ words[(row + at) >> 2]!);
    results[i] = differing;
  }
}

function popCount(word: number): number {
  const pairs = word - ((word >>> 1) & 0x55555555);
  const fours = (pairs & 0x33333333) + ((pairs >>> 2) & 0x33333333);
  return imul((fours + (fours >>> 4)) & 0x0f0f0f0f, 0x01010101) >>> 24;
}
