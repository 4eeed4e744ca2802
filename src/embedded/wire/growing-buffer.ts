/**
 * GrowingBuffer: accumulates incoming chunks in one buffer that doubles when full. It never allocates for bytes that a
 * client has announced but not sent, and it recycles a large buffer when cleared.
 */
import { bufferPool } from '../../base/memory/buffer-pool.ts';

const EMPTY_BUFFER: Buffer = Buffer.alloc(0);
const INITIAL_CAPACITY = 64;

/** When a buffer larger than this is emptied, it goes back to the pool. */
const MAX_RETAINED_CAPACITY = 4 * 1024;

export class GrowingBuffer {
  /** The backing buffer, of which the first `length` bytes are content. Don't keep it past `append` or `clear`. */
  bytes: Buffer = EMPTY_BUFFER;
  length = 0;

  /** Appends `source[start, end)`; the buffer never grows beyond `max` bytes. */
  append(source: Buffer, start: number, end: number, max = Number.POSITIVE_INFINITY): void {
    const length = this.length + end - start;
    if (length > this.bytes.length) this.#grow(length, max);
    this.bytes.set(source.subarray(start, end), this.length);
    this.length = length;
  }

  /** Removes the first `count` bytes. */
  dropFirstBytes(count: number): void {
    this.length = Math.max(this.length - count, 0);
    this.bytes.copyWithin(0, count, count + this.length);
  }

  clear(): void {
    this.length = 0;
    if (this.bytes.length <= MAX_RETAINED_CAPACITY) return;
    bufferPool.recycle(this.bytes);
    this.bytes = EMPTY_BUFFER;
  }

  #grow(length: number, max: number): void {
    const doubled = Math.max(this.bytes.length * 2, INITIAL_CAPACITY);
    this.bytes = bufferPool.grow(this.bytes, this.length, Math.max(length, Math.min(doubled, max)));
  }
}
