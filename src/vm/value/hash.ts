/**
 * The hash functions of Lua 5.1's tables. They must match the C code exactly, because they determine the order of
 * `pairs`. Redis's copy of Lua hashes every character of a string, whereas standard Lua 5.1 skips some from length 32
 * up. Valkey hashes strings with MurmurHash3.
 */

import { checkHeapRoom } from '../../base/memory/heap.ts';

/**
 * Whether the running VM emulates Valkey's tables. It is module state because tables don't know their VM. Code that
 * enters a VM sets it and restores it afterwards, because a script may pause or call into another engine.
 */
let usesValkeyTables = false;

/**
 * Selects Valkey's or Redis's table behaviour. Returns the previous setting, which the caller must restore on leaving
 * the VM.
 */
export function setUsesValkeyTables(ofValkey: boolean): boolean {
  const outer = usesValkeyTables;
  usesValkeyTables = ofValkey;
  return outer;
}

/** Runs `action` with Valkey's or Redis's table behaviour. Creating a VM and compiling for it need this too. */
export function withValkeyTables<Result>(ofValkey: boolean, action: () => Result): Result {
  const outer = setUsesValkeyTables(ofValkey);
  try {
    return action();
  } finally {
    setUsesValkeyTables(outer);
  }
}

/**
 * Whether the emulated server preallocates the Lua arrays that it creates. Valkey does; Redis appends to an empty
 * table.
 */
export function preallocatesArrays(): boolean {
  return usesValkeyTables;
}

/** The array part's size after appending `count` elements one at a time: the next power of two. */
export function sizeAfterAppends(count: number): number {
  return count <= 2 ? count : 1 << (32 - Math.clz32(count - 1));
}

/** The array part's size for a Lua array of `count` elements that the emulated server creates. */
export function arrayPartSizeFor(count: number): number {
  return preallocatesArrays() ? count : sizeAfterAppends(count);
}

/** The hash of a string, as a signed 32-bit integer. */
export function hashString(text: string): number {
  // Check for free heap first, because reading a concatenated string may force V8 to flatten it into a new copy (see
  // cons-string.ts).
  checkHeapRoom(text.length);
  return usesValkeyTables ? murmur(text) : luaStringHash(text);
}

/** Lua's string hash (luaS_newlstr in lstring.c). As in Redis, it hashes every character. */
function luaStringHash(text: string): number {
  let hash = text.length | 0;
  for (let i = text.length - 1; i >= 0; i--) {
    hash ^= ((hash << 5) + (hash >>> 2) + text.charCodeAt(i)) | 0;
  }
  return hash;
}

/** 32-bit MurmurHash3, seeded with the length. */
function murmur(text: string): number {
  const { length } = text;
  const blocks = length & ~3;
  let hash = length;
  for (let i = 0; i < blocks; i += 4) {
    hash ^= scrambleBlock(readLittleEndian(text, i, 4));
    hash = (Math.imul((hash << 13) | (hash >>> 19), 5) + 0xe6546b64) | 0;
  }
  if (blocks < length) hash ^= scrambleBlock(readLittleEndian(text, blocks, length - blocks));
  hash ^= length;
  hash = Math.imul(hash ^ (hash >>> 16), 0x85ebca6b);
  hash = Math.imul(hash ^ (hash >>> 13), 0xc2b2ae35);
  return hash ^ (hash >>> 16);
}

/** Reads up to four bytes as a little-endian integer. */
function readLittleEndian(text: string, start: number, count: number): number {
  let value = 0;
  for (let i = count - 1; i >= 0; i--) value = (value << 8) | text.charCodeAt(start + i);
  return value;
}

function scrambleBlock(block: number): number {
  const product = Math.imul(block, 0xcc9e2d51);
  return Math.imul((product << 15) | (product >>> 17), 0x1b873593);
}

const scratchDouble = new Float64Array(1);
const scratchWords = new Uint32Array(scratchDouble.buffer);

/** The hash of a number (ltable.c hashnum, before the modulus): the sum of the double's two halves. 0 and -0 are 0. */
export function hashNumber(value: number): number {
  if (value === 0) return 0;
  scratchDouble[0] = value;
  return (scratchWords[0]! + scratchWords[1]!) | 0;
}
