/**
 * PrefetchedSlots: the hashes and slots of keys that are about to be looked up, in order. A command usually looks up
 * its key several times, so a key stays current until `next` is called. Correctness doesn't depend on that call,
 * because a cached result is only used if its key equals the requested key.
 */
import type { ByteString } from '../../bytes.ts';

const NO_KEYS: readonly never[] = [];
const INITIAL_CAPACITY = 16;

export class PrefetchedSlots {
  #keys: readonly ByteString[] = NO_KEYS;
  #currentIndex = 0;
  #prefetchSink = 0;
  /** The hash of each key. */
  hashes = new Int32Array(INITIAL_CAPACITY);
  /** The slot of each key, or -1 if it is unknown. */
  slots = new Int32Array(INITIAL_CAPACITY);

  /** Starts a new batch. The caller then fills in `hashes` and `slots`. */
  beginBatch(keys: readonly ByteString[]): void {
    if (keys.length > this.slots.length) {
      this.hashes = new Int32Array(keys.length);
      this.slots = new Int32Array(keys.length);
    }
    this.#keys = keys;
    this.#currentIndex = 0;
  }

  /** Advances to the next key in the batch. */
  next(): void {
    this.#currentIndex++;
  }

  /** Returns this key's index in `hashes` and `slots` if it is the current key, otherwise -1. */
  indexIfCurrent(key: ByteString): number {
    const at = this.#currentIndex;
    return at < this.#keys.length && this.#keys[at] === key ? at : -1;
  }

  /**
   * Pulls the keys' values into the CPU cache: first the array elements, then the objects that they point to. A loop
   * that does nothing else lets the cache misses overlap.
   */
  prefetchValues(values: readonly unknown[]): this {
    const { slots } = this;
    const { length } = this.#keys;
    let found = 0;
    for (let at = 0; at < length; at++) {
      const slot = slots[at]!;
      if (slot >= 0 && values[slot] !== undefined) found++;
    }
    for (let at = 0; at < length; at++) {
      const slot = slots[at]!;
      if (slot >= 0 && typeof values[slot] === 'object') found++;
    }
    this.consumeReadResult(found);
    return this;
  }

  /** Consumes the result of prefetching reads, so that V8 doesn't optimise them away. */
  consumeReadResult(read: number): void {
    this.#prefetchSink = (this.#prefetchSink ^ read) | 0;
  }

  /** Call this after the key in slot `to` was removed, and the last key was moved there from slot `from`. */
  onSlotMoved(from: number, to: number): void {
    for (let at = this.#currentIndex; at < this.#keys.length; at++) {
      const slot = this.slots[at];
      if (slot === to) this.slots[at] = -1;
      else if (slot === from) this.slots[at] = to;
    }
  }

  /** Discards the batch. */
  endBatch(): void {
    this.#keys = NO_KEYS;
  }
}
