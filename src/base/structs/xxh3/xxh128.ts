/**
 * The unseeded 128-bit variant of XXH3, implemented from the xxHash specification (doc/xxhash_spec.md). XADD IDMPAUTO
 * uses it, and always hashes at least eight bytes, so the cases for shorter inputs are left out.
 */
import { hashLong128 } from './long-input.ts';
import {
  avalanche,
  foldedProduct,
  PRIME_MX2,
  PRIME32_2,
  PRIME64_1,
  PRIME64_2,
  PRIME64_4,
  readUint64,
  SECRET,
  swapBytes,
  uint64,
} from './mix.ts';

export type Hash128 = readonly [low: bigint, high: bigint];

/** @param content at least four bytes */
export function xxh128(content: Uint8Array): Hash128 {
  const { length } = content;
  if (length > 240) return hashLong128(content);
  const view = new DataView(content.buffer, content.byteOffset, length);
  if (length > 16) return hashMedium(view);
  return length > 8 ? hash9To16(view) : hash4To8(view);
}

function hash4To8(view: DataView): Hash128 {
  const { byteLength: length } = view;
  const input = BigInt(view.getUint32(0, true)) | (BigInt(view.getUint32(length - 4, true)) << 32n);
  const product =
    (input ^ readUint64(SECRET, 16) ^ readUint64(SECRET, 24)) * (PRIME64_1 + BigInt(length << 2));
  const high = uint64((product >> 64n) + (product << 1n));
  let low = uint64(product) ^ (high >> 3n);
  low = uint64((low ^ (low >> 35n)) * PRIME_MX2);
  return [low ^ (low >> 28n), avalanche(high)];
}

function hash9To16(view: DataView): Hash128 {
  const { byteLength: length } = view;
  const last = readUint64(view, length - 8);
  const product = (readUint64(SECRET, 32) ^ readUint64(SECRET, 40) ^ readUint64(view, 0) ^ last) * PRIME64_1;
  const keyed = readUint64(SECRET, 48) ^ readUint64(SECRET, 56) ^ last;
  const high = uint64((product >> 64n) + keyed + (keyed & 0xffff_ffffn) * (PRIME32_2 - 1n));
  const low = uint64(product + (BigInt(length - 1) << 54n)) ^ swapBytes(high);
  const mixed = low * PRIME64_2;
  return [avalanche(mixed), avalanche((mixed >> 64n) + high * PRIME64_2)];
}

function hashMedium(view: DataView): Hash128 {
  const { byteLength: length } = view;
  let low = BigInt(length) * PRIME64_1;
  let high = 0n;
  const mixed = (at: number, secretAt: number): bigint =>
    foldedProduct(
      readUint64(view, at) ^ readUint64(SECRET, secretAt),
      readUint64(view, at + 8) ^ readUint64(SECRET, secretAt + 8),
    );
  const consume = (first: number, second: number, secretAt: number): void => {
    low = uint64((low + mixed(first, secretAt)) ^ (readUint64(view, second) + readUint64(view, second + 8)));
    high = uint64(
      (high + mixed(second, secretAt + 16)) ^ (readUint64(view, first) + readUint64(view, first + 8)),
    );
  };
  if (length <= 128)
    for (let i = (length - 1) >> 5; i >= 0; i--) consume(i * 16, length - (i + 1) * 16, i * 32);
  else {
    for (let i = 0; i < 4; i++) consume(i * 32, i * 32 + 16, i * 32);
    low = avalanche(low);
    high = avalanche(high);
    for (let i = 4; i < length >> 5; i++) consume(i * 32, i * 32 + 16, (i - 4) * 32 + 3);
    consume(length - 16, length - 32, 103);
  }
  const merged = low * PRIME64_1 + high * PRIME64_4 + BigInt(length) * PRIME64_2;
  return [avalanche(low + high), uint64(-avalanche(merged))];
}
