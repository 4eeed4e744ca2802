/**
 * StreamId: the 128-bit id of a stream entry, as two unsigned 64-bit halves. Each half is a number when it is a safe
 * integer (up to 2^53 - 1), otherwise a bigint. JavaScript compares the two kinds exactly with < and >, and in this
 * form (called canonical) equal halves are ===.
 */

/** An unsigned integer of up to 64 bits: a number when it is a safe integer, otherwise a bigint. */
export type Uint64 = number | bigint;

/** A stream entry ID: a time in milliseconds, and a sequence number within that millisecond. */
export interface StreamId {
  readonly ms: Uint64;
  readonly seq: Uint64;
}

const MAX_UINT64 = 0xffff_ffff_ffff_ffffn;

/** The smallest id, 0-0. */
export const MIN_STREAM_ID: StreamId = { ms: 0, seq: 0 };
/** The greatest id: both halves are 2^64 - 1. */
export const MAX_STREAM_ID: StreamId = { ms: MAX_UINT64, seq: MAX_UINT64 };

/** Converts a value to a number if it is a safe integer, so that equal values compare with ===. */
export function canonicalUint64(value: Uint64): Uint64 {
  return typeof value === 'bigint' && value <= Number.MAX_SAFE_INTEGER ? Number(value) : value;
}

/** An id with both halves in canonical form. */
export function streamId(ms: Uint64, seq: Uint64): StreamId {
  return { ms: canonicalUint64(ms), seq: canonicalUint64(seq) };
}

/** Compares two IDs, returning a negative number, zero or a positive number. */
export function compareStreamIds(a: StreamId, b: StreamId): number {
  // Most ranges end at this ID, and comparing a number with a bigint is a call into V8's runtime.
  if (b === MAX_STREAM_ID && typeof a.ms === 'number') return -1;
  if (a.ms !== b.ms) return a.ms < b.ms ? -1 : 1;
  if (a.seq !== b.seq) return a.seq < b.seq ? -1 : 1;
  return 0;
}

/** Returns the next higher ID, or undefined if `id` is the maximum. */
export function nextStreamId(id: StreamId): StreamId | undefined {
  if (id.seq !== MAX_UINT64) return { ms: id.ms, seq: addUint64(id.seq, 1n) };
  return id.ms === MAX_UINT64 ? undefined : { ms: addUint64(id.ms, 1n), seq: 0 };
}

/** Returns the next lower ID, or undefined if `id` is the minimum. */
export function previousStreamId(id: StreamId): StreamId | undefined {
  if (id.seq !== 0) return { ms: id.ms, seq: addUint64(id.seq, -1n) };
  return id.ms === 0 ? undefined : { ms: addUint64(id.ms, -1n), seq: MAX_UINT64 };
}

function addUint64(half: Uint64, step: bigint): Uint64 {
  if (typeof half === 'number' && half < Number.MAX_SAFE_INTEGER) return half + Number(step);
  return canonicalUint64(BigInt(half) + step);
}
