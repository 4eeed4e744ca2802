/**
 * Keeps a load from filling V8's heap, which would abort the process. A load may use more of the heap than writes may,
 * so that whatever an engine has held fits again, along with the temporary data for reading it.
 */
import {
  MemoryBudget,
  type MemoryGauge,
  memoryLimitBytes,
  processMemoryBudget,
} from '../../../base/memory/free-memory.ts';
import {
  collectGarbage,
  heapSpaces,
  MAX_UNCHECKED_BYTES,
  oldSpaceLimitBytes,
  YOUNG_SPACES,
} from '../../../base/memory/heap.ts';
import { UnloadableContentError } from './unloadable-content-error.ts';

export const DOES_NOT_FIT =
  'its data does not fit into the Node.js heap (raise the limit with node --max-old-space-size)';

/**
 * The fraction of V8's old generation that may survive a collection. V8 aborts with "Ineffective mark-compacts" if more
 * survives four in a row, so a load stops at the first.
 */
const MAX_LIVE_FRACTION = 0.8;
/** The fractions that may be in use between collections, including garbage, and as pages, which aren't always full. */
const MAX_USED_FRACTION = 0.88;
const MAX_PAGE_FRACTION = 0.96;

function createLoadingGauge(budget: Pick<LoadBudget, 'growthBytes'>): MemoryGauge {
  return {
    freeHeapBytes(neededBytes) {
      const { roomBytes } = measureHeap(budget.growthBytes);
      if (roomBytes > neededBytes) return roomBytes;
      collectGarbage();
      const collected = measureHeap(budget.growthBytes);
      return collected.usedFraction > MAX_LIVE_FRACTION ? 0 : collected.roomBytes;
    },
    freeMachineBytes: () => memoryLimitBytes() - process.memoryUsage.rss(),
  };
}

export class LoadBudget {
  /** How much to keep free, because V8 may enlarge the arrays that are being filled at any element. */
  growthBytes = 0;
  /** Applies the limit for writes, while the old data is still there. */
  readonly #budgetBesideOldData = new MemoryBudget(undefined, MAX_UNCHECKED_BYTES);
  readonly #budget = new MemoryBudget(createLoadingGauge(this), MAX_UNCHECKED_BYTES);
  #dropOldData: (() => void) | undefined;

  /** @param dropOldData frees the dataset that the load replaces. It is called if both exceed the limit for writes. */
  constructor(dropOldData?: () => void) {
    this.#dropOldData = dropOldData;
  }

  /** Whether the last reservation has failed. */
  get isExhausted(): boolean {
    return this.#budget.isLowOnMemory;
  }

  /** Reserves memory, and returns whether that much was available. */
  tryReserve(bytes: number): boolean {
    const dropOldData = this.#dropOldData;
    if (dropOldData !== undefined) {
      if (this.#budgetBesideOldData.tryReserve(bytes)) return true;
      this.#dropOldData = undefined;
      dropOldData();
      collectGarbage();
    }
    return this.#budget.tryReserve(bytes);
  }

  /** @throws UnloadableContentError if that much memory isn't available */
  readonly reserve = (bytes: number): void => {
    if (!this.tryReserve(bytes)) throw new UnloadableContentError(DOES_NOT_FIT);
  };

  /** Runs synchronous code that asks the process's budget for memory, as commands do, under this budget instead. */
  apply<Result>(run: () => Result): Result {
    const outer = processMemoryBudget.delegate;
    processMemoryBudget.delegate = this;
    try {
      return run();
    } finally {
      processMemoryBudget.delegate = outer;
    }
  }
}

function measureHeap(growthBytes: number): { readonly usedFraction: number; readonly roomBytes: number } {
  let [pages, used] = [growthBytes, 0];
  for (const space of heapSpaces()) {
    pages += YOUNG_SPACES.has(space.name) ? space.used : space.size;
    used += space.used;
  }
  const limit = oldSpaceLimitBytes();
  const roomBytes = Math.min(limit * MAX_USED_FRACTION - used, limit * MAX_PAGE_FRACTION - pages);
  return { usedFraction: used / limit, roomBytes };
}
