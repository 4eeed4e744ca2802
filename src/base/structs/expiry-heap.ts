/**
 * ExpiryHeap: finds the key that expires first. It is an indexed 4-ary min-heap of (time, slot): a separate array
 * stores each slot's position in the heap, so updating or removing a time needs no search. Nothing is allocated until
 * the first time is set. The `as number` casts on typed array reads are safe, because the index is always in bounds.
 */

const EMPTY_INT32_ARRAY = new Int32Array(0);
const EMPTY_FLOAT64_ARRAY = new Float64Array(0);
const MIN_CAPACITY = 16;

/**
 * A priority queue of slots ordered by time. Setting and removing are O(log n), and finding the earliest is O(1).
 * @example
 * heap.set(slot, nowMs + 10_000);
 * while (heap.peekAtMs() <= nowMs) expire(heap.peekSlot());
 */
export class ExpiryHeap {
  /** The number of slots that have a time. Treat this as read-only. */
  size = 0;
  /** The expiry times, in heap order. */
  #expiriesAtMs: Float64Array = EMPTY_FLOAT64_ARRAY;
  /** The slot for each entry of `#expiriesAtMs`. */
  #slots: Int32Array = EMPTY_INT32_ARRAY;
  /** For each slot, its position in the heap plus 1, or 0 if it has no time. */
  #positions: Int32Array = EMPTY_INT32_ARRAY;

  /** Returns a slot's time, or undefined if it has none. */
  get(slot: number): number | undefined {
    if (slot >= this.#positions.length) return undefined;
    const position = this.#positions[slot]!;
    return position === 0 ? undefined : this.#expiriesAtMs[position - 1];
  }

  has(slot: number): boolean {
    return slot < this.#positions.length && this.#positions[slot] !== 0;
  }

  /** Sets or changes the expiry time of a slot. */
  set(slot: number, atMs: number): void {
    if (slot >= this.#positions.length) this.#growPositions(slot);
    const position = this.#positions[slot]!;
    if (position === 0) {
      if (this.size === this.#slots.length) this.#resize(Math.max(MIN_CAPACITY, this.size * 2));
      this.#siftUp(this.size++, slot, atMs);
    } else this.#insertAndSift(position - 1, slot, atMs);
  }

  /** Removes a slot's time. Returns false if it had none. */
  remove(slot: number): boolean {
    if (slot >= this.#positions.length) return false;
    const position = this.#positions[slot]!;
    if (position === 0) return false;
    this.#positions[slot] = 0;
    const last = --this.size;
    if (position - 1 !== last)
      this.#insertAndSift(position - 1, this.#slots[last]!, this.#expiriesAtMs[last]!);
    if (last * 4 < this.#slots.length && this.#slots.length > MIN_CAPACITY)
      this.#resize(this.#slots.length >>> 1);
    return true;
  }

  /** Call this when a key moves from slot `from` to slot `to`. Slot `to` must not have a time. */
  moveSlot(from: number, to: number): void {
    if (from >= this.#positions.length) return;
    const position = this.#positions[from]!;
    if (position === 0) return;
    this.#positions[from] = 0;
    if (to >= this.#positions.length) this.#growPositions(to);
    this.#positions[to] = position;
    this.#slots[position - 1] = to;
  }

  /** Returns the slot with the earliest time, or -1 if the heap is empty. */
  peekSlot(): number {
    return this.size === 0 ? -1 : this.#slots[0]!;
  }

  /** Returns the slot at a heap position from 0 to size - 1. The positions aren't sorted; this is for random picks. */
  slotAt(position: number): number {
    return this.#slots[position]!;
  }

  /** Returns the earliest time, or Infinity if the heap is empty. */
  peekAtMs(): number {
    return this.size === 0 ? Number.POSITIVE_INFINITY : this.#expiriesAtMs[0]!;
  }

  /** Estimates the average time from up to `samples` entries. Returns 0 if the heap is empty. */
  averageExpiryAtMs(samples: number): number {
    const looked = Math.min(samples, this.size);
    let sum = 0;
    for (let i = 0; i < looked; i++) sum += this.#expiriesAtMs[Math.floor((i * this.size) / looked)]!;
    return looked === 0 ? 0 : sum / looked;
  }

  /** Removes all times and frees the memory. */
  clear(): void {
    this.size = 0;
    this.#expiriesAtMs = EMPTY_FLOAT64_ARRAY;
    this.#slots = EMPTY_INT32_ARRAY;
    this.#positions = EMPTY_INT32_ARRAY;
  }

  clone(): ExpiryHeap {
    const copy = new ExpiryHeap();
    copy.size = this.size;
    copy.#expiriesAtMs = this.#expiriesAtMs.slice();
    copy.#slots = this.#slots.slice();
    copy.#positions = this.#positions.slice();
    return copy;
  }

  /** Stores an entry at a free position, then moves it up or down to restore the heap order. */
  #insertAndSift(position: number, slot: number, atMs: number): void {
    if (position > 0 && atMs < this.#expiriesAtMs[(position - 1) >> 2]!) this.#siftUp(position, slot, atMs);
    else this.#siftDown(position, slot, atMs);
  }

  #siftUp(from: number, slot: number, atMs: number): void {
    const times = this.#expiriesAtMs;
    const slots = this.#slots;
    const places = this.#positions;
    let position = from;
    while (position > 0) {
      const parent = (position - 1) >> 2;
      const parentMs = times[parent]!;
      if (parentMs <= atMs) break;
      const moved = slots[parent]!;
      times[position] = parentMs;
      slots[position] = moved;
      places[moved] = position + 1;
      position = parent;
    }
    times[position] = atMs;
    slots[position] = slot;
    places[slot] = position + 1;
  }

  #siftDown(from: number, slot: number, atMs: number): void {
    const times = this.#expiriesAtMs;
    const slots = this.#slots;
    const places = this.#positions;
    const size = this.size;
    let position = from;
    for (let child = position * 4 + 1; child < size; child = position * 4 + 1) {
      let min = child;
      let minMs = times[child]!;
      const end = Math.min(child + 4, size);
      for (let other = child + 1; other < end; other++) {
        const otherMs = times[other]!;
        if (otherMs >= minMs) continue;
        min = other;
        minMs = otherMs;
      }
      if (minMs >= atMs) break;
      const moved = slots[min]!;
      times[position] = minMs;
      slots[position] = moved;
      places[moved] = position + 1;
      position = min;
    }
    times[position] = atMs;
    slots[position] = slot;
    places[slot] = position + 1;
  }

  #resize(capacity: number): void {
    const atMs = new Float64Array(capacity);
    const slots = new Int32Array(capacity);
    atMs.set(this.#expiriesAtMs.subarray(0, Math.min(capacity, this.size)));
    slots.set(this.#slots.subarray(0, Math.min(capacity, this.size)));
    this.#expiriesAtMs = atMs;
    this.#slots = slots;
  }

  #growPositions(slot: number): void {
    const places = new Int32Array(Math.max(MIN_CAPACITY, this.#positions.length * 2, slot + 1));
    places.set(this.#positions);
    this.#positions = places;
  }
}
