/**
 * Heap: how much room V8's heap has left. When it is full, V8 ends the process, and no error can be caught: so scripts
 * and writes are stopped before. Garbage is collected first, so that nothing is refused because of it.
 */
import { v8, vm } from '../../platform/node.ts';
import { RealWorld } from '../world.ts';

/**
 * Part of the heap that is kept free: V8 ends the process when more than four fifths stay full after several
 * collections.
 */
const RESERVED = 1 / 4;

/**
 * Part of V8's memory pages that is kept free, because V8 also ends the process when it has no more pages. Pages are
 * not always full: with strings of 90 kB, a third of them is unused.
 */
const RESERVED_PAGES = 1 / 10;
/** Pages are counted only when they take more than this part of the limit, because counting takes longer. */
const FEW_PAGES = 0.7;
/** The part of the limit for new values: three times V8's semi-space at its default size. */
const YOUNG_BYTES = 48 * 2 ** 20;
const YOUNG_SPACES = new Set(['new_space', 'new_large_object_space']);

/**
 * How many bytes may still be used, without the part that is kept free. Garbage counts as used; but when there seems
 * to be less than `neededBytes`, it is collected first.
 */
export function heapRoomBytes(neededBytes = 0): number {
  const room = uncollectedRoom();
  if (room > neededBytes || room + heapUsedBytes() <= neededBytes) return room;
  return collector.collect() ? uncollectedRoom() : room;
}

function uncollectedRoom(): number {
  const { heap_size_limit: limit, used_heap_size: used, total_heap_size: pages } = v8.getHeapStatistics();
  const room = limit * (1 - RESERVED) - used;
  return pages < limit * FEW_PAGES ? room : Math.min(room, oldPagesRoom(limit - YOUNG_BYTES));
}

/** New values count, too: the next collection may move all of them to the old pages. */
function oldPagesRoom(limit: number): number {
  let pages = 0;
  for (const { name, size, used } of heapSpaces()) pages += YOUNG_SPACES.has(name) ? used : size;
  return limit * (1 - RESERVED_PAGES) - pages;
}

/** The largest size of the heap. */
export function heapLimitBytes(): number {
  return v8.getHeapStatistics().heap_size_limit;
}

/** How many bytes are used now, garbage included. */
export function heapUsedBytes(): number {
  return v8.getHeapStatistics().used_heap_size;
}

/**
 * A collection takes up to a second for each GB of small values that stay. After one, the next is not made before
 * three times as long has passed.
 */
const PAUSE_RATIO = 3;
/** When the heap has grown by this part since the last collection, the next is made without waiting. */
const WORTH_COLLECTING = 1 / 16;

/** Makes V8 collect garbage, but not so often that it slows the process down. */
class Collector {
  readonly #world = new RealWorld();
  /** V8's function `gc`; null when it is not available. */
  #collect: (() => void) | null | undefined;
  #nextMs = 0;
  #leftBytes = 0;
  /** Bytes that became garbage since the last collection, as callers have reported. */
  releasedBytes = 0;

  /** Whether it has collected. */
  collect(): boolean {
    const startMs = this.#world.monotonicMs();
    const { heap_size_limit: limit, used_heap_size: used } = v8.getHeapStatistics();
    const garbage = used - this.#leftBytes + this.releasedBytes;
    if (startMs < this.#nextMs && garbage < limit * WORTH_COLLECTING) return false;
    if (this.#collect === undefined) this.#collect = findCollect();
    if (this.#collect === null) return false;
    this.#collect();
    const endMs = this.#world.monotonicMs();
    this.#nextMs = endMs + PAUSE_RATIO * (endMs - startMs);
    this.#leftBytes = heapUsedBytes();
    this.releasedBytes = 0;
    return true;
  }
}

const collector = new Collector();

/** Makes V8 collect all garbage now, which takes up to a second for each GB. */
export function collectGarbage(): void {
  findCollect()?.();
}

/** The spaces of V8's heap, with their sizes and used parts in bytes. */
export function heapSpaces(): readonly {
  readonly name: string;
  readonly size: number;
  readonly used: number;
}[] {
  return v8.getHeapSpaceStatistics().map(({ space_name: name, space_size: size, space_used_size: used }) => ({
    name,
    size,
    used,
  }));
}

/** Reports that values of this size became garbage. When there is enough of it, it is collected once room is needed. */
export function noteReleased(bytes: number): void {
  collector.releasedBytes += bytes;
}

/** Finds V8's function `gc`, which only contexts have that are made while the flag --expose-gc is set. */
function findCollect(): (() => void) | null {
  try {
    v8.setFlagsFromString('--expose-gc');
    const collect: unknown = vm.runInNewContext('gc');
    v8.setFlagsFromString('--no-expose-gc');
    return typeof collect === 'function' ? () => void collect() : null;
  } catch {
    return null;
  }
}

/** Less than this is not checked: there is always that much, because scripts are stopped earlier. */
export const LIGHT_BYTES = 2 ** 21;

/** How much may be used between two checks of the heap: half of the part that is kept free. */
export function unseenBytes(): number {
  return (heapLimitBytes() * RESERVED) / 2;
}

/** To be called before making something large at once. @throws RangeError when there is no room for it */
export function checkHeapRoom(bytes: number): void {
  if (bytes > LIGHT_BYTES && heapRoomBytes(bytes) < bytes)
    throw new RangeError('not enough room in the heap');
}
