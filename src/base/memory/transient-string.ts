/**
 * Creates long strings that are only needed for a moment, such as a reply. Node stores a string of about 1 MB or more outside
 * the heap, where only a full garbage collection frees it, so its cost would grow with the number of stored keys. A string that
 * is concatenated from shorter ones is freed by the next minor collection.
 */
import { type ByteString, bytes } from '../bytes.ts';
import { heapUsedBytes, oldSpaceLimitBytes } from './heap.ts';

/** Node stores strings of this length or more outside the heap. */
export const MIN_EXTERNAL_STRING_BYTES = 0xfbee9;
/** Longer strings stay outside the heap, which is small compared with the machine's memory. */
const MAX_CONCATENATED_BYTES = 2 ** 24;
/** V8 gives pages of their own to objects above 128 KiB. */
const FRAGMENT_BYTES = 100_000;

/** Copies the bytes from `start` up to, but not including, `end`. */
export function readTransientString(buffer: Buffer, start: number, end: number): ByteString {
  const length = end - start;
  // A transaction keeps all of its replies, which must not fill the heap.
  if (
    length < MIN_EXTERNAL_STRING_BYTES ||
    length > MAX_CONCATENATED_BYTES ||
    heapUsedBytes() + 2 * length > oldSpaceLimitBytes() / 2
  )
    return bytes(buffer.latin1Slice(start, end));
  let text = '';
  for (let at = start; at < end; at += FRAGMENT_BYTES)
    text += buffer.latin1Slice(at, Math.min(at + FRAGMENT_BYTES, end));
  return bytes(text);
}
