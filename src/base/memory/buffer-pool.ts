/**
 * BufferPool: recycles the large buffers that requests and replies only need for a moment. V8 marks the whole heap after
 * about every 64 MB of new buffers, so without the pool, a large value would cost more the more keys are stored beside it.
 */

/** Smaller buffers aren't worth pooling, and larger ones would waste too much when rounded up to a power of two. */
export const MIN_POOLED_BYTES = 2 ** 14;
const MAX_POOLED_BYTES = 2 ** 24;
/** The limit for the spare buffers of each size. */
const MAX_SPARE_BYTES = 2 ** 26;

export class BufferPool {
  /**
   * The spare memory, by its size. It is held weakly, so that an idle process frees it. A WeakRef for each buffer would
   * keep that buffer alive until the current job ends, even if a borrower has dropped it.
   */
  #spares: WeakRef<Map<number, ArrayBufferLike[]>> | undefined;
  readonly #borrowed = new WeakSet<ArrayBufferLike>();

  /** Returns a buffer that may contain old data. A small one may be part of Node's shared slab, so don't keep it for long. */
  take(size: number): Buffer {
    if (size < MIN_POOLED_BYTES) return Buffer.allocUnsafe(size);
    if (size > MAX_POOLED_BYTES) return Buffer.allocUnsafeSlow(size);
    const capacity = 1 << (32 - Math.clz32(size - 1));
    const memory = this.#spares?.deref()?.get(capacity)?.pop() ?? Buffer.allocUnsafeSlow(capacity).buffer;
    this.#borrowed.add(memory);
    return Buffer.from(memory, 0, size);
  }

  /**
   * Takes back the buffer that `view` is part of, if it came from the pool. Nothing may use any view of it afterwards,
   * because it will contain another client's data.
   */
  recycle(view: Uint8Array): void {
    if (view.length < MIN_POOLED_BYTES || !this.#borrowed.delete(view.buffer)) return;
    const { buffer } = view;
    const spares = this.#spares?.deref() ?? new Map<number, ArrayBufferLike[]>();
    const sameSize = spares.get(buffer.byteLength) ?? [];
    if (sameSize.length * buffer.byteLength < MAX_SPARE_BYTES) sameSize.push(buffer);
    this.#spares = new WeakRef(spares.set(buffer.byteLength, sameSize));
  }

  /** Moves the first `length` bytes of a buffer to one of the given size, and recycles the old one. You can keep the result. */
  grow(buffer: Buffer, length: number, size: number): Buffer {
    const grown = size < MIN_POOLED_BYTES ? Buffer.allocUnsafeSlow(size) : this.take(size);
    grown.set(buffer.subarray(0, length));
    this.recycle(buffer);
    return grown;
  }
}

export const bufferPool = new BufferPool();
