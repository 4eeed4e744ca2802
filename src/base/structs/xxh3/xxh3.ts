/**
 * XXH3, the unseeded 64-bit hash that DIGEST returns in Redis 8.4, implemented from the xxHash specification
 * (doc/xxhash_spec.md). Inputs of up to 240 bytes need only a few BigInt operations. Longer ones are hashed in
 * long-input.ts.
 */
import { hashLong } from './long-input.ts';
import {
  avalanche,
  foldedProduct,
  PRIME_MX2,
  PRIME64_1,
  PRIME64_2,
  PRIME64_3,
  readUint64,
  rotateLeft,
  SECRET,
  swapBytes,
  uint64,
} from './mix.ts';

/**
 * Inputs up to MAX_PAIRED_INPUT_BYTES are hashed in 16-byte chunks from both ends. Inputs up to MAX_MEDIUM_INPUT_BYTES are hashed from
 * front to back.
 */
const MAX_PAIRED_INPUT_BYTES = 128;
const MAX_MEDIUM_INPUT_BYTES = 240;
const CHUNK_BYTES = 16;

export function xxh3(content: Uint8Array): bigint {
  const { length } = content;
  if (length > MAX_MEDIUM_INPUT_BYTES) return hashLong(content);
  const view = new DataView(content.buffer, content.byteOffset, length);
  if (length > CHUNK_BYTES) return hashMedium(view);
  if (length > 8) return hash9To16(view);
  if (length > 3) return hash4To8(view);
  return hash0To3(view);
}

function hash0To3(view: DataView): bigint {
  const { byteLength: length } = view;
  if (length === 0) return xxh64Avalanche(readUint64(SECRET, 56) ^ readUint64(SECRET, 64));
  const last = view.getUint8(length - 1);
  const combined = last | (length << 8) | (view.getUint8(0) << 16) | (view.getUint8(length >> 1) << 24);
  const secret = SECRET.getUint32(0, true) ^ SECRET.getUint32(4, true);
  return xxh64Avalanche(BigInt((secret ^ combined) >>> 0));
}

function hash4To8(view: DataView): bigint {
  const { byteLength: length } = view;
  const first = BigInt(view.getUint32(0, true));
  const last = BigInt(view.getUint32(length - 4, true));
  let value = readUint64(SECRET, 8) ^ readUint64(SECRET, 16) ^ (last | (first << 32n));
  value ^= rotateLeft(value, 49n) ^ rotateLeft(value, 24n);
  value = uint64(value * PRIME_MX2);
  value ^= (value >> 35n) + BigInt(length);
  value = uint64(value * PRIME_MX2);
  return value ^ (value >> 28n);
}

function hash9To16(view: DataView): bigint {
  const { byteLength: length } = view;
  const low = readUint64(SECRET, 24) ^ readUint64(SECRET, 32) ^ readUint64(view, 0);
  const high = readUint64(SECRET, 40) ^ readUint64(SECRET, 48) ^ readUint64(view, length - 8);
  return avalanche(BigInt(length) + swapBytes(low) + high + foldedProduct(low, high));
}

function hashMedium(view: DataView): bigint {
  const { byteLength: length } = view;
  const mixed = (at: number, secretAt: number): bigint =>
    foldedProduct(
      readUint64(view, at) ^ readUint64(SECRET, secretAt),
      readUint64(view, at + 8) ^ readUint64(SECRET, secretAt + 8),
    );
  let sum = BigInt(length) * PRIME64_1;
  if (length <= MAX_PAIRED_INPUT_BYTES) {
    for (let i = (length - 1) >> 5; i >= 0; i--)
      sum += mixed(i * CHUNK_BYTES, i * 32) + mixed(length - (i + 1) * CHUNK_BYTES, i * 32 + CHUNK_BYTES);
    return avalanche(sum);
  }
  const steps = length >> 4;
  for (let i = 0; i < 8; i++) sum += mixed(i * CHUNK_BYTES, i * CHUNK_BYTES);
  sum = avalanche(sum);
  for (let i = 8; i < steps; i++) sum += mixed(i * CHUNK_BYTES, (i - 8) * CHUNK_BYTES + 3);
  return avalanche(sum + mixed(length - CHUNK_BYTES, 119));
}

function xxh64Avalanche(hash: bigint): bigint {
  let value = uint64((hash ^ (hash >> 33n)) * PRIME64_2);
  value = uint64((value ^ (value >> 29n)) * PRIME64_3);
  return value ^ (value >> 32n);
}
