/**
 * XXH3 for inputs longer than 240 bytes. Eight 64-bit accumulators consume the input 64 bytes at a time. They are
 * stored as 32-bit halves, because BigInt would be thirty times slower.
 */
import {
  avalanche,
  foldedProduct,
  PRIME32_1,
  PRIME32_2,
  PRIME32_3,
  PRIME64_1,
  PRIME64_2,
  PRIME64_3,
  PRIME64_4,
  PRIME64_5,
  SECRET,
} from './mix.ts';

/** A stripe is the unit of input for one accumulation step. */
const STRIPE_BYTES = 64;
/** Stripes per block. The accumulators are scrambled after each block. */
const STRIPES_PER_BLOCK = 16;
const BLOCK_BYTES = STRIPE_BYTES * STRIPES_PER_BLOCK;
/** Byte offsets into the secret: for scrambling, for the last stripe, and for merging the accumulators. */
const SECRET_SCRAMBLE_OFFSET = 128;
const SECRET_LAST_STRIPE_OFFSET = 121;
const SECRET_MERGE_OFFSET = 11;
const SECRET_MERGE_HIGH_OFFSET = 117;
const TWO_POW_32 = 2 ** 32;
const SCRAMBLE_PRIME = Number(PRIME32_1);

const INITIAL_ACCUMULATORS = [
  ...[PRIME32_3, PRIME64_1, PRIME64_2, PRIME64_3],
  ...[PRIME64_4, PRIME32_2, PRIME64_5, PRIME32_1],
];

/** The low and high 32 bits of each accumulator. */
interface Accumulators {
  readonly low: Uint32Array;
  readonly high: Uint32Array;
}

export function hashLong(content: Uint8Array): bigint {
  return mergeAccumulators(accumulateAll(content), SECRET_MERGE_OFFSET, BigInt(content.length) * PRIME64_1);
}

/** Returns the low and high 64 bits of the 128-bit variant. */
export function hashLong128(content: Uint8Array): readonly [low: bigint, high: bigint] {
  const sums = accumulateAll(content);
  const length = BigInt(content.length);
  return [
    mergeAccumulators(sums, SECRET_MERGE_OFFSET, length * PRIME64_1),
    mergeAccumulators(sums, SECRET_MERGE_HIGH_OFFSET, ~(length * PRIME64_2)),
  ];
}

function accumulateAll(content: Uint8Array): Accumulators {
  const { length } = content;
  const view = new DataView(content.buffer, content.byteOffset, length);
  const sums: Accumulators = {
    low: Uint32Array.from(INITIAL_ACCUMULATORS, (sum) => Number(sum & 0xffff_ffffn)),
    high: Uint32Array.from(INITIAL_ACCUMULATORS, (sum) => Number(sum >> 32n)),
  };
  let at = 0;
  for (; at + BLOCK_BYTES < length; at += BLOCK_BYTES) {
    for (let i = 0; i < STRIPES_PER_BLOCK; i++)
      accumulate(sums, view, { at: at + i * STRIPE_BYTES, secretAt: i * 8 });
    scramble(sums);
  }
  for (let secretAt = 0; at + STRIPE_BYTES < length; at += STRIPE_BYTES, secretAt += 8)
    accumulate(sums, view, { at, secretAt });
  accumulate(sums, view, { at: length - STRIPE_BYTES, secretAt: SECRET_LAST_STRIPE_OFFSET });
  return sums;
}

/**
 * Consumes one stripe. Each 64-bit word is added to the neighbouring accumulator. The word is also XORed with the
 * secret, and the product of its two halves is added to its own accumulator.
 */
function accumulate(
  { low, high }: Accumulators,
  view: DataView,
  places: { at: number; secretAt: number },
): void {
  for (let i = 0; i < 8; i++) {
    const wordLow = view.getUint32(places.at + i * 8, true);
    const wordHigh = view.getUint32(places.at + i * 8 + 4, true);
    addToAccumulator(low, high, i ^ 1, wordLow, wordHigh);
    const a = (wordLow ^ SECRET.getUint32(places.secretAt + i * 8, true)) >>> 0;
    const b = (wordHigh ^ SECRET.getUint32(places.secretAt + i * 8 + 4, true)) >>> 0;
    addToAccumulator(low, high, i, Math.imul(a, b) >>> 0, multiplyHigh32(a, b));
  }
}

function addToAccumulator(
  low: Uint32Array,
  high: Uint32Array,
  i: number,
  addLow: number,
  addHigh: number,
): void {
  const sum = low[i]! + addLow;
  low[i] = sum;
  high[i] = high[i]! + addHigh + (sum >= TWO_POW_32 ? 1 : 0);
}

/** Returns the high 32 bits of a 32 x 32-bit product. No intermediate value exceeds 2^53. */
function multiplyHigh32(a: number, b: number): number {
  const aLow = a & 0xffff;
  const aHigh = a >>> 16;
  const bLow = b & 0xffff;
  const bHigh = b >>> 16;
  const middle = aHigh * bLow + ((aLow * bLow) >>> 16);
  return aHigh * bHigh + Math.floor((middle + aLow * bHigh) / 2 ** 16);
}

function scramble({ low, high }: Accumulators): void {
  for (let i = 0; i < 8; i++) {
    const mixedLow =
      (low[i]! ^ (high[i]! >>> 15) ^ SECRET.getUint32(SECRET_SCRAMBLE_OFFSET + i * 8, true)) >>> 0;
    const mixedHigh = (high[i]! ^ SECRET.getUint32(SECRET_SCRAMBLE_OFFSET + i * 8 + 4, true)) >>> 0;
    low[i] = Math.imul(mixedLow, SCRAMBLE_PRIME);
    high[i] = multiplyHigh32(mixedLow, SCRAMBLE_PRIME) + (Math.imul(mixedHigh, SCRAMBLE_PRIME) >>> 0);
  }
}

function mergeAccumulators({ low, high }: Accumulators, secretAt: number, start: bigint): bigint {
  const mixed = (i: number): bigint =>
    (BigInt(low[i]!) | (BigInt(high[i]!) << 32n)) ^ SECRET.getBigUint64(secretAt + i * 8, true);
  let result = start;
  for (let i = 0; i < 8; i += 2) result += foldedProduct(mixed(i), mixed(i + 1));
  return avalanche(result);
}
