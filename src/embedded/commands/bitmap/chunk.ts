/** Reads a range of a long string value in chunks, without converting the whole value to a Buffer. */
import { type StringValue, textOf } from '../../keyspace/value/string.ts';

/** The number of bytes converted at a time. */
const CHUNK_BYTES = 2 ** 15;
/** Scratch buffer for `forEachChunk`. */
const scratch = Buffer.allocUnsafeSlow(CHUNK_BYTES);

/** Receives a chunk, which is only valid during the call, and its byte position. Return true to stop. */
export type ChunkVisitor = (bytes: Buffer, at: number) => boolean;

/**
 * Visits the bytes in [start, end) in chunks, which may extend beyond that range. A long string is never converted
 * whole, because allocating a buffer for it would take longer than most operations on it.
 */
export function forEachChunk(value: StringValue, start: number, end: number, visit: ChunkVisitor): void {
  if (typeof value === 'object') {
    visit(value.view(), 0);
    return;
  }
  const text = textOf(value);
  for (let at = start; at < end; at += CHUNK_BYTES) {
    const length = Math.min(end - at, CHUNK_BYTES);
    scratch.latin1Write(length === text.length ? text : text.slice(at, at + length), 0, length);
    if (visit(length === CHUNK_BYTES ? scratch : scratch.subarray(0, length), at)) return;
  }
}
