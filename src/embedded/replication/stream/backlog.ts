/** The replication backlog: a ring buffer with the latest bytes of the stream, for partial resyncs. */

const INITIAL_CAPACITY = 16 * 1024;

export class Backlog {
  #ring: Buffer;
  /** The index at which the next byte is written. */
  #writeIndex = 0;
  /** The number of bytes stored. */
  length = 0;
  #limitBytes: number;

  constructor(limitBytes: number) {
    this.#limitBytes = limitBytes;
    this.#ring = Buffer.allocUnsafe(Math.min(limitBytes, INITIAL_CAPACITY));
  }

  get limitBytes(): number {
    return this.#limitBytes;
  }

  /** Changes the size limit, keeping the latest bytes. */
  resize(limitBytes: number): void {
    this.#limitBytes = limitBytes;
    this.#reallocate(Math.min(limitBytes, Math.max(this.length, INITIAL_CAPACITY)));
  }

  append(bytes: Uint8Array): void {
    if (this.length + bytes.length > this.#ring.length && this.#ring.length < this.#limitBytes)
      this.#reallocate(
        Math.min(this.#limitBytes, Math.max(this.length + bytes.length, 2 * this.#ring.length)),
      );
    const ring = this.#ring;
    const kept = bytes.length > ring.length ? bytes.subarray(bytes.length - ring.length) : bytes;
    const first = Math.min(kept.length, ring.length - this.#writeIndex);
    ring.set(kept.subarray(0, first), this.#writeIndex);
    ring.set(kept.subarray(first), 0);
    this.#writeIndex = (this.#writeIndex + kept.length) % ring.length;
    this.length = Math.min(this.length + kept.length, ring.length);
  }

  /** A copy of the last `count` bytes. */
  copyLastBytes(count: number): Buffer {
    const ring = this.#ring;
    const start = (this.#writeIndex - count + ring.length) % ring.length;
    if (count === 0) return Buffer.alloc(0);
    if (start < this.#writeIndex) return Buffer.from(ring.subarray(start, this.#writeIndex));
    return Buffer.concat([ring.subarray(start), ring.subarray(0, this.#writeIndex)]);
  }

  #reallocate(capacity: number): void {
    const kept = this.copyLastBytes(Math.min(this.length, capacity));
    this.#ring = Buffer.allocUnsafe(capacity);
    this.#ring.set(kept);
    this.length = kept.length;
    this.#writeIndex = kept.length % capacity;
  }
}
