/**
 * Helpers for builtins that process long strings. They work block by block and charge fuel for each, so that the heap
 * is checked often enough.
 */
import { flatten } from '../value/cons-string.ts';
import type { LuaHost } from './builtin.ts';

const BLOCK_BYTES = 1 << 14;

/** Applies `map` to a string block by block. `map` must convert each byte independently of the others. */
export function mapBytes(host: LuaHost, text: string, map: (text: string) => string): string {
  if (text.length <= BLOCK_BYTES) return map(text);
  let out = '';
  for (let at = 0; at < text.length; at += BLOCK_BYTES) {
    const mapped = flatten(map(text.slice(at, at + BLOCK_BYTES)));
    host.chargeFuel(mapped.length >> 4);
    out += mapped;
  }
  return out;
}

/**
 * V8 copies substrings shorter than this. Longer ones are sliced strings, which keep the whole parent string in memory.
 */
const MIN_SLICED_LENGTH = 13;
const SMALL_PARENT_LENGTH = 1024;
/** A substring that is more than 1/`MAX_PARENT_RATIO` of its parent isn't worth copying. */
const MAX_PARENT_RATIO = 8;

/** Copies a small substring of a large string, so that it doesn't keep the large one in memory. */
export function detachSubstring(part: string, wholeLength: number): string {
  if (
    part.length < MIN_SLICED_LENGTH ||
    wholeLength <= SMALL_PARENT_LENGTH ||
    part.length * MAX_PARENT_RATIO > wholeLength
  )
    return part;
  // V8 flattens the concatenation before slicing it, so the result refers only to that copy.
  return ` ${part}`.slice(1);
}
