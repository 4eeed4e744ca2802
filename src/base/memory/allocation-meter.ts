/**
 * Keeps replies and temporary data from filling V8's heap, which would abort the process. Code whose allocations grow
 * with the data reports them here first, and the heap is measured after every MAX_UNCHECKED_BYTES. The count restarts with each
 * request, so a small request never pays for a measurement, and works however full the heap is.
 */
import { REPLY_TOO_LARGE } from '../error-reply.ts';
import { collectReleasedBytes, heapRoomBytes, MAX_UNCHECKED_BYTES } from './heap.ts';

/** Estimated heap sizes on a 64-bit machine, in bytes. The heap's reserve absorbs their error. */
export const ESTIMATED_BYTES = {
  /** An element of an array that is created at its final size. */
  slot: 8,
  /** An element of an array that grows by `push`, which needs the old and the new storage at once. */
  pushed: 20,
  /** A small object such as a `Double`, or a short string. */
  object: 64,
  /** An array with a few elements. */
  tuple: 80,
  /** A member of a new set or sorted set, or a pending entry. */
  member: 96,
  /** A propagated command. */
  effect: 400,
} as const;

class AllocationMeter {
  #unmeasuredBytes = 0;
  /** The bytes that the request has reserved, up to the last measurement. */
  #measuredBytes = 0;
  /** The size of the unfinished reply that the last request dropped when it ran out of room. */
  #droppedBytes = 0;
  #isExemptFromLimit = false;

  /** @param isExempt whether the request comes from the AOF or a master. An estimate must not reject those. */
  beginRequest(isExempt: boolean): void {
    this.#unmeasuredBytes = 0;
    this.#measuredBytes = 0;
    this.#isExemptFromLimit = isExempt;
    if (this.#droppedBytes === 0) return;
    // V8's incremental marking may have seen that reply alive. It would then abort with the heap full of garbage.
    collectReleasedBytes(this.#droppedBytes);
    this.#droppedBytes = 0;
  }

  /** Returns whether there is room to allocate this many more bytes. */
  tryReserve(bytes: number): boolean {
    this.#unmeasuredBytes += bytes;
    if (this.#unmeasuredBytes <= MAX_UNCHECKED_BYTES) return true;
    this.#measuredBytes += this.#unmeasuredBytes;
    this.#unmeasuredBytes = 0;
    if (this.#isExemptFromLimit || heapRoomBytes(bytes) >= bytes) return true;
    this.#droppedBytes += this.#measuredBytes - bytes;
    this.#measuredBytes = 0;
    return false;
  }

  /** Like `tryReserve`, for a command that hasn't changed any data yet. @throws ErrorReply if there is no room */
  reserveOrThrow(bytes: number): void {
    if (!this.tryReserve(bytes)) throw REPLY_TOO_LARGE;
  }
}

/** Shared by all engines in the process, because they share its heap. */
export const allocationMeter = new AllocationMeter();
