/**
 * MemoryBudget: checks whether the process has enough memory for more data, both in V8's heap and outside it. Querying V8 takes
 * 1 to 20 µs, so part of the free memory is set aside as an allowance, and V8 is queried again only when the allowance
 * is used up.
 */
import { os, process } from '../platform/node.ts';
import { heapLimitBytes, heapRoomBytes, MAX_UNCHECKED_BYTES, reportReleasedBytes } from './heap.ts';

/** Measures free memory, in bytes. */
export interface MemoryGauge {
  /** Free space in V8's heap. Collects garbage first if there is less than `neededBytes`. */
  freeHeapBytes(neededBytes: number): number;
  /** Free memory on the machine or container. Buffers and long strings are stored outside V8's heap. */
  freeMachineBytes(): number;
}

/** Fraction of the free memory granted as an allowance. It is small because other code in the process allocates too. */
const ALLOWANCE_FRACTION = 1 / 8;
const MAX_ALLOWANCE_BYTES = 2 ** 24;
/**
 * Allocations are refused when less than this much memory is free. Without this floor, the allowance would become so
 * small that every write would have to query V8.
 */
const MIN_FREE_BYTES = 2 ** 20;
/**
 * Fraction of the heap that data may not use, on top of the reserve in heap.ts. Data is long-lived, and the more of the
 * heap it fills, the more often V8 runs a full garbage collection.
 */
const GC_HEADROOM_FRACTION = 1 / 8;
/** Fraction of the machine's memory that is kept free. */
const RESERVED_MEMORY_FRACTION = 1 / 10;

/** Returns the machine's total memory. */
export function machineMemoryBytes(): number {
  return os.totalmem();
}

const PROCESS_GAUGE: MemoryGauge = {
  freeHeapBytes: (neededBytes) => heapRoomBytes(neededBytes, heapLimitBytes() * GC_HEADROOM_FRACTION),
  freeMachineBytes: () => memoryLimitBytes() * (1 - RESERVED_MEMORY_FRACTION) - process.memoryUsage.rss(),
};

/**
 * Returns the container's memory limit, or else the machine's memory. Without a container limit, Node reports 0 or more
 * than the machine has.
 */
export function memoryLimitBytes(): number {
  const constrained = process.constrainedMemory?.() ?? 0;
  return constrained > 0 ? Math.min(constrained, os.totalmem()) : os.totalmem();
}

export class MemoryBudget {
  readonly #gauge: MemoryGauge;
  #allowanceBytes: number;
  /**
   * Whether the last `tryReserve` failed for lack of memory. While this is true, callers must report freed data with `reportFreed`.
   */
  isLowOnMemory = false;
  /** While this is set, it answers the reservations that exceed the allowance. Loads have a budget of their own. */
  delegate: Pick<MemoryBudget, 'tryReserve'> | undefined;

  /** @param allowanceBytes bytes that can be taken before memory is first measured */
  constructor(gauge: MemoryGauge = PROCESS_GAUGE, allowanceBytes = 0) {
    this.#gauge = gauge;
    this.#allowanceBytes = allowanceBytes;
  }

  /** Reserves `bytes` of memory, and returns whether that much was available. */
  tryReserve(bytes: number): boolean {
    this.#allowanceBytes -= bytes;
    return this.#allowanceBytes >= 0 || this.#refillAllowance(bytes);
  }

  /** Call this after removing roughly `bytes` of data. */
  reportFreed(bytes: number): void {
    if (this.isLowOnMemory) reportReleasedBytes(bytes);
  }

  #refillAllowance(bytes: number): boolean {
    if (this.delegate !== undefined) {
      this.#allowanceBytes = -1;
      return this.delegate.tryReserve(bytes);
    }
    const needed = bytes + MIN_FREE_BYTES;
    const room = Math.min(this.#gauge.freeHeapBytes(needed), this.#gauge.freeMachineBytes()) - needed;
    // Keep the allowance an integer, which V8 stores without allocating. -1 makes the next call query V8 again.
    this.#allowanceBytes =
      room > 0 ? Math.floor(Math.min(room * ALLOWANCE_FRACTION, MAX_ALLOWANCE_BYTES)) : -1;
    this.isLowOnMemory = room <= 0;
    return room > 0;
  }
}

/**
 * Shared by all engines in the process, because they share its heap. The initial allowance avoids querying V8 until
 * there is some data, since loading `node:v8` takes longer than starting a small engine.
 */
export const processMemoryBudget = new MemoryBudget(PROCESS_GAUGE, MAX_UNCHECKED_BYTES);
