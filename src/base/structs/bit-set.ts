/**
 * Counts and finds bits in a byte array, numbering them from the most significant bit of each byte. Long values are
 * processed as 32-bit words or larger blocks, which is many times faster.
 */

const WORD_BYTES = 4;
/** Long enough for a native comparison to pay for its call. */
const BLOCK_BYTES = 8192;

/** Counts the set bits from bit `first` to bit `last`, inclusive. */
export function countBits(bytes: Uint8Array, first: number, last: number): number {
  if (first > last) return 0;
  const start = Math.floor(first / 8);
  const end = Math.floor(last / 8);
  const head = headMask(first);
  const tail = tailMask(last);
  if (start === end) return popCount(byteOf(bytes, start) & head & tail);
  return (
    popCount(byteOf(bytes, start) & head) +
    countBitsInBytes(bytes, start + 1, end) +
    popCount(byteOf(bytes, end) & tail)
  );
}

/** Returns the position of the first bit equal to `bit` from `first` to `last`, inclusive, or -1 if there is none. */
export function findBit(bytes: Uint8Array, bit: 0 | 1, first: number, last: number): number {
  if (first > last) return -1;
  const flip = bit === 1 ? 0 : 0xff;
  const start = Math.floor(first / 8);
  const end = Math.floor(last / 8);
  const inHead = (byteOf(bytes, start) ^ flip) & headMask(first) & (start === end ? tailMask(last) : 0xff);
  if (inHead !== 0) return start * 8 + leadingZeros(inHead);
  if (start === end) return -1;
  const at = skipBytes(bytes, flip, start + 1, end);
  const found = (byteOf(bytes, at) ^ flip) & (at === end ? tailMask(last) : 0xff);
  return found === 0 ? -1 : at * 8 + leadingZeros(found);
}

/** Returns a mask that keeps this bit and the following bits of its byte. */
function headMask(bit: number): number {
  return 0xff >> (bit % 8);
}

/** Returns a mask that keeps this bit and the preceding bits of its byte. */
function tailMask(bit: number): number {
  return (0xff << (7 - (bit % 8))) & 0xff;
}

function byteOf(bytes: Uint8Array, position: number): number {
  return bytes[position] ?? 0;
}

function leadingZeros(byte: number): number {
  return Math.clz32(byte) - 24;
}

/** Counts the set bits in a 32-bit word (population count), by summing neighbouring bits in parallel. */
function popCount(word: number): number {
  const pairs = word - ((word >>> 1) & 0x55555555);
  const quads = (pairs & 0x33333333) + ((pairs >>> 2) & 0x33333333);
  return Math.imul((quads + (quads >>> 4)) & 0x0f0f0f0f, 0x01010101) >>> 24;
}

function countBitsInBytes(bytes: Uint8Array, start: number, end: number): number {
  let count = 0;
  let at = start;
  for (; at < end && !isAligned(bytes, at); at++) count += popCount(byteOf(bytes, at));
  const words = wordsOf(bytes, at, end);
  count += countBitsInWords(words);
  for (at += words.length * WORD_BYTES; at < end; at++) count += popCount(byteOf(bytes, at));
  return count;
}

/**
 * Counts set bits with carry-save adders (Harley-Seal, Hacker's Delight 5-1). Only the carries into the fours column
 * need a population count, which is twice as fast as counting every word.
 */
function countBitsInWords(words: Int32Array): number {
  // No destructuring: it allocates until V8 has fully optimised the function.
  let fours = 0;
  let twos = 0;
  let single = 0;
  let at = 0;
  for (const last = words.length - 4; at <= last; at += 4) {
    const a = words[at]!;
    const b = words[at + 1]!;
    const c = words[at + 2]!;
    const d = words[at + 3]!;
    const carried = bitwiseMajority(single, a, b);
    single ^= a ^ b;
    const alsoCarried = bitwiseMajority(single, c, d);
    single ^= c ^ d;
    fours += popCount(bitwiseMajority(twos, carried, alsoCarried));
    twos ^= carried ^ alsoCarried;
  }
  let count = 4 * fours + 2 * popCount(twos) + popCount(single);
  for (; at < words.length; at++) count += popCount(words[at]!);
  return count;
}

/** The bits that are set in at least two of three words: the carry of their sum. */
function bitwiseMajority(a: number, b: number, c: number): number {
  return (a & b) | ((a ^ b) & c);
}

/** Returns the index of the first byte from `start` that differs from `filler`, or `end` if there is none. */
function skipBytes(bytes: Uint8Array, filler: number, start: number, end: number): number {
  let at = start;
  while (at + BLOCK_BYTES < end && bytes[at] === filler && isUniformBlock(bytes, at)) at += BLOCK_BYTES;
  for (; at < end && !isAligned(bytes, at); at++) if (bytes[at] !== filler) return at;
  const words = wordsOf(bytes, at, end);
  const full = filler === 0 ? 0 : -1;
  let same = 0;
  while (same < words.length && words[same] === full) same++;
  at += same * WORD_BYTES;
  while (at < end && bytes[at] === filler) at++;
  return at;
}

/** Whether all bytes of a block are equal, in which case it doesn't change when it is shifted by one byte. */
function isUniformBlock(bytes: Uint8Array, at: number): boolean {
  const end = at + BLOCK_BYTES;
  return Buffer.compare(bytes.subarray(at, end - 1), bytes.subarray(at + 1, end)) === 0;
}

function isAligned(bytes: Uint8Array, position: number): boolean {
  return (bytes.byteOffset + position) % WORD_BYTES === 0;
}

/** Returns a view of the whole 32-bit words between two byte positions. `start` must be aligned. */
function wordsOf(bytes: Uint8Array, start: number, end: number): Int32Array {
  const count = Math.max(0, Math.floor((end - start) / WORD_BYTES));
  return count === 0 ? EMPTY_INT32_ARRAY : new Int32Array(bytes.buffer, bytes.byteOffset + start, count);
}

const EMPTY_INT32_ARRAY = new Int32Array(0);
