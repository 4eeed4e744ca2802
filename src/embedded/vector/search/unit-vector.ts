/**
 * Vector normalization and projection in single precision. Sums are accumulated in the same order as in Redis 8,
 * because the order affects the last bit and clients see every digit.
 */
const { fround, sqrt } = Math;

/** A normalized vector, and its original length. */
export interface UnitVector {
  readonly components: Float32Array;
  readonly norm: number;
}

/** Normalizes a vector. A zero vector is returned unchanged, with a length of 1. */
export function normalise(vector: Float32Array): UnitVector {
  const norm = fround(sqrt(sumOfSquares(vector)));
  if (norm === 0) return { components: vector, norm: 1 };
  return { components: vector.map((component) => component / norm), norm };
}

/** Sums in groups of four, to match Redis's rounding. */
function sumOfSquares(vector: Float32Array): number {
  const fours = vector.length & ~3;
  let sum = 0;
  for (let at = 0; at < fours; at += 4) {
    let four = squareAt(vector, at);
    for (let next = at + 1; next < at + 4; next++) four = fround(four + squareAt(vector, next));
    sum = fround(sum + four);
  }
  for (let at = fours; at < vector.length; at++) sum = fround(sum + squareAt(vector, at));
  return sum;
}

function squareAt(vector: Float32Array, at: number): number {
  const component = vector[at]!;
  return fround(component * component);
}

/** A matrix that reduces vectors to fewer dimensions while roughly preserving their angles. */
export interface Projection {
  readonly inputDimension: number;
  /** The matrix in row-major order, with one row of `inputDimension` factors for each output dimension. */
  readonly matrix: Float32Array;
}

/**
 * Builds the same projection as Redis: a Hadamard matrix, in which an entry is negative if `row & column` has an odd
 * number of set bits.
 */
export function makeProjection(inputDimension: number, outputs: number): Projection {
  const factor = fround(1 / sqrt(inputDimension));
  const matrix = new Float32Array(inputDimension * outputs);
  for (let row = 0, at = 0; row < outputs; row++)
    for (let column = 0; column < inputDimension; column++)
      matrix[at++] = hasEvenParity(row & column) ? factor : -factor;
  return { inputDimension, matrix };
}

function hasEvenParity(value: number): boolean {
  let folded = value ^ (value >>> 16);
  folded ^= folded >>> 8;
  folded ^= folded >>> 4;
  // 0x6996 is a lookup table with the parity of each 4-bit number.
  return ((0x6996 >>> (folded & 15)) & 1) === 0;
}

export function project({ inputDimension, matrix }: Projection, vector: Float32Array): Float32Array {
  return new Float32Array(matrix.length / inputDimension).map((_, row) => {
    let sum = 0;
    for (let column = 0, at = row * inputDimension; column < inputDimension; column++, at++)
      sum = fround(sum + fround(matrix[at]! * vector[column]!));
    return sum;
  });
}
