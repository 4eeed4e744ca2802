/**
 * LZF compression, for strings in RDB files and DUMP payloads. The output is byte-identical to that of the LibLZF
 * bundled with Redis (the "very fast" variant, with a hash table of 2^16 slots).
 *
 * In the format, a control byte n below 32 is followed by n + 1 literal bytes. Any other control byte starts a
 * back-reference. Its upper three bits are the length minus 2 (if they are 7, the next byte is added). Its lower five
 * bits, together with the reference's last byte, are the distance minus 1.
 */
import { bufferPool, MIN_POOLED_BYTES } from '../../base/memory/buffer-pool.ts';

const TABLE_BITS = 16;
const TABLE_MASK = 2 ** TABLE_BITS - 1;
const MAX_LITERALS = 2 ** 5;
const MAX_DISTANCE = 2 ** 13;
const MAX_MATCH_LENGTH = 2 ** 8 + 2 ** 3;
/** References whose length minus 2 is at least this have an additional byte for the length. */
const EXTENDED_LENGTH_THRESHOLD = 7;
/**
 * Limits that reproduce LibLZF's match lengths exactly. A match normally stops two bytes before the end of the input.
 * But if there is room for at least 17 bytes, LibLZF's unrolled loop matches up to 19 bytes without checking that
 * limit.
 */
const UNMATCHED_TAIL_BYTES = 2;
const UNROLLED_LOOP_MIN_INPUT_BYTES = 17;
const UNROLLED_LOOP_MATCH_BYTES = 19;
/**
 * The maximum ratio of uncompressed to compressed size. It is reached by the longest match, which is encoded in three
 * bytes.
 */
export const MAX_EXPANSION_RATIO = MAX_MATCH_LENGTH / 3;
/** Positions are stored as 32-bit integers, so the table is cleared before they would overflow. */
const MAX_TABLE_POSITION = 2 ** 31 - 1;

/**
 * Extra space in the output buffer, because the compressor can write this many bytes past the size limit before it
 * checks.
 */
const OUTPUT_SLACK_BYTES = 4;

/**
 * Compresses strings. The hash table isn't cleared between strings, because that would take longer than compressing
 * most of them.
 */
export class LzfCompressor {
  /**
   * Maps each hash to the last position where it occurred, plus 1. Positions keep counting across inputs, so stale
   * entries can be recognised.
   */
  readonly #table = new Int32Array(TABLE_MASK + 1);
  /** The position where the current input begins. */
  #inputStartPosition = 0;

  /** The output buffer for short strings. */
  readonly #output = Buffer.allocUnsafeSlow(MIN_POOLED_BYTES);

  /**
   * Compresses a string, and calls `use` unless the result would exceed `limit` bytes. The result is only valid during
   * that call.
   */
  compress(input: Uint8Array, limit: number, use: (compressed: Uint8Array) => void): void {
    if (input.length === 0 || limit <= 0) return;
    if (this.#inputStartPosition + input.length >= MAX_TABLE_POSITION) {
      this.#table.fill(0);
      this.#inputStartPosition = 0;
    }
    const capacity = limit + OUTPUT_SLACK_BYTES;
    const output = capacity <= this.#output.length ? this.#output : bufferPool.take(capacity);
    const size = compressInto(output, limit, input, {
      table: this.#table,
      inputStartPosition: this.#inputStartPosition,
    });
    this.#inputStartPosition += input.length;
    if (size > 0) use(output.subarray(0, size));
    if (output !== this.#output) bufferPool.recycle(output);
  }
}

/** The hash table of earlier positions, and the position at which the current input starts. */
interface MatchTable {
  readonly table: Int32Array;
  readonly inputStartPosition: number;
}

/**
 * Compresses `input` into `output` and returns the compressed size, or 0 if that would exceed `limit`. `run` is the
 * index of the byte reserved for the length of the current run of literals. Keeping all state in local variables makes
 * this twice as fast.
 */
function compressInto(
  output: Uint8Array,
  limit: number,
  input: Uint8Array,
  { table, inputStartPosition }: MatchTable,
): number {
  const last = input.length - UNMATCHED_TAIL_BYTES;
  let run = 0;
  let to = 1;
  let at = 0;
  while (at < last) {
    const slot = hashTableSlotAt(input, at);
    const candidate = table[slot]! - 1 - inputStartPosition;
    table[slot] = inputStartPosition + at + 1;
    const length = candidate > 0 ? matchLength(input, candidate, at) : 0;
    if (length === 0) {
      if (to >= limit) return 0;
      output[to++] = input[at++]!;
      if (to - run <= MAX_LITERALS) continue;
      run = endLiteralRun(output, run, to);
      to = run + 1;
      continue;
    }
    const end = endLiteralRun(output, run, to);
    if (end + 4 >= limit) return 0;
    run = writeReference(output, end, { distance: at - candidate, length });
    to = run + 1;
    at += length;
    if (at >= last) break;
    table[hashTableSlotAt(input, at - 2)] = inputStartPosition + at - 1;
    table[hashTableSlotAt(input, at - 1)] = inputStartPosition + at;
  }
  if (to + 3 > limit) return 0;
  for (; at < input.length; at++) {
    output[to++] = input[at]!;
    if (to - run <= MAX_LITERALS) continue;
    run = endLiteralRun(output, run, to);
    to = run + 1;
  }
  return endLiteralRun(output, run, to);
}

/** Hashes the three bytes at a position to a table slot. */
function hashTableSlotAt(input: Uint8Array, at: number): number {
  const three = (input[at]! << 16) | (input[at + 1]! << 8) | input[at + 2]!;
  return ((three >> (24 - TABLE_BITS)) - three * 5) & TABLE_MASK;
}

/**
 * Returns the length of the match between two positions, or 0 if it is shorter than three bytes or too far back. As in
 * LibLZF, the caller never uses the input's first byte as a candidate.
 */
function matchLength(input: Uint8Array, candidate: number, at: number): number {
  if (at - candidate > MAX_DISTANCE) return 0;
  for (let i = 0; i < 3; i++) if (input[candidate + i] !== input[at + i]) return 0;
  const room = Math.min(input.length - at - UNMATCHED_TAIL_BYTES, MAX_MATCH_LENGTH);
  const max = room >= UNROLLED_LOOP_MIN_INPUT_BYTES ? Math.max(room, UNROLLED_LOOP_MATCH_BYTES) : room;
  let length = 3;
  while (length < max && input[candidate + length] === input[at + length]) length++;
  return length;
}

/**
 * Closes a run of literals by writing its length at `start`, and returns the position of the next item. An empty run is
 * dropped.
 */
function endLiteralRun(output: Uint8Array, start: number, end: number): number {
  if (end === start + 1) return start;
  output[start] = end - start - 2;
  return end;
}

interface BackReference {
  readonly distance: number;
  readonly length: number;
}

/** Writes a back-reference and returns the position after it. */
function writeReference(output: Uint8Array, start: number, { distance, length }: BackReference): number {
  const code = length - 2;
  const upper = (distance - 1) >> 8;
  let at = start;
  if (code < EXTENDED_LENGTH_THRESHOLD) output[at++] = upper + (code << 5);
  else {
    output[at++] = upper + (EXTENDED_LENGTH_THRESHOLD << 5);
    output[at++] = code - EXTENDED_LENGTH_THRESHOLD;
  }
  output[at++] = (distance - 1) & 0xff;
  return at;
}

/** Fills `output` with the decompressed `input`. Returns false if that is corrupt, or expands to another length. */
export function decompressLzf(input: Uint8Array, output: Uint8Array): boolean {
  const { length } = output;
  const inputLength = input.length;
  let at = 0;
  let to = 0;
  while (at < inputLength) {
    const control = input[at++]!;
    if (control < MAX_LITERALS) {
      const end = at + control + 1;
      if (end > inputLength || to + control + 1 > length) return false;
      while (at < end) output[to++] = input[at++]!;
      continue;
    }
    const code = control >> 5;
    const isLong = code === EXTENDED_LENGTH_THRESHOLD;
    if (at + (isLong ? 2 : 1) > inputLength) return false;
    const count = code + 2 + (isLong ? input[at++]! : 0);
    const from = to - ((control & 0x1f) << 8) - 1 - input[at++]!;
    if (from < 0 || to + count > length) return false;
    for (let i = 0; i < count; i++) output[to + i] = output[from + i]!;
    to += count;
  }
  return to === length;
}
