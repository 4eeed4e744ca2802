/**
 * Measures the free space in V8's heap. When the heap is full, V8 aborts the process with no catchable error, so
 * scripts and writes must be stopped before that. Garbage is collected before reporting a shortage, so that nothing is
 * refused merely because of uncollected garbage.
 */
import { process, v8, vm } from '../platform/node.ts';
import { RealWorld } from '../world.ts';

/** Fraction of the heap that is kept free. */
const RESERVED_HEAP_FRACTION = 1 / 4;
/**
 * Fraction of the old generation that may be used. V8 aborts with "Ineffective mark-compacts" when more than 80% of it
 * survives four slow collections in a row. With a small `--max-old-space-size`, that is less than
 * RESERVED_HEAP_FRACTION allows, because the heap limit includes the young generation.
 */
const USABLE_OLD_SPACE_FRACTION = 0.77;

/**
 * Fraction of V8's memory pages that is kept free, because V8 also aborts when it runs out of pages. Pages aren't
 * always full: with 90 kB strings, a third of their space is wasted.
 */
const RESERVED_PAGE_FRACTION = 1 / 10;
/**
 * Measuring the free space inside V8's pages is slow, so it is skipped while the pages take up less than this fraction
 * of the heap limit.
 */
const PAGE_CHECK_HEAP_FRACTION = 0.7;
const OLD_SPACE_BYTES = oldSpaceBytes();
/** The young generation's share of the heap limit: three semi-spaces of 16 MiB. */
const YOUNG_GENERATION_BYTES = 48 * 2 ** 20;
/** Two such semi-spaces. Node's own are larger, which must not make the heap look fuller. */
const NEW_SPACE_BYTES = 32 * 2 ** 20;
/**
 * Node adds 96 MiB for the young generation to the heap limit, which long-lived data can't use. With a small
 * `--max-old-space-size`, that would exceed the reserve, so only YOUNG_GENERATION_BYTES of it count.
 */
const MAX_HEAP_LIMIT_BYTES = OLD_SPACE_BYTES + YOUNG_GENERATION_BYTES;
export const YOUNG_SPACES = new Set(['new_space', 'new_large_object_space']);

/** Returns the value of `--max-old-space-size`, which V8 has no function for, or Infinity if it isn't set. */
function oldSpaceBytes(): number {
  const flags = `${process.env.NODE_OPTIONS} ${process.execArgv?.join(' ')}`;
  const [, megabytes] = [...flags.matchAll(/--max[-_]old[-_]space[-_]size=(\d+)/g)].at(-1) ?? [];
  return Number(megabytes) * 2 ** 20 || Number.POSITIVE_INFINITY;
}

/**
 * Returns how many more bytes may be used, excluding the reserve. Garbage counts as used, but is collected first if
 * less than `neededBytes` appears to be free.
 * @param marginBytes how much to leave for others
 */
export function heapRoomBytes(neededBytes = 0, marginBytes = 0): number {
  const room = heapRoomBytesWithoutGc(marginBytes);
  if (room > neededBytes || room + heapUsedBytes() <= neededBytes) return room;
  return collector.collect() ? heapRoomBytesWithoutGc(marginBytes) : room;
}

function heapRoomBytesWithoutGc(marginBytes: number): number {
  const { heap_size_limit: size, used_heap_size: used, total_heap_size: pages } = v8.getHeapStatistics();
  const limit = Math.min(size, MAX_HEAP_LIMIT_BYTES);
  const room = limit * (1 - RESERVED_HEAP_FRACTION) - used - marginBytes;
  if (pages < Math.min(limit, OLD_SPACE_BYTES) * PAGE_CHECK_HEAP_FRACTION)
    return Math.min(room, OLD_SPACE_BYTES * USABLE_OLD_SPACE_FRACTION - used);
  let [oldPages, oldUsed, cappedPages] = [0, 0, 0];
  for (const space of heapSpaces()) {
    const isYoung = YOUNG_SPACES.has(space.name);
    // Young objects count as pages of the old generation, because the next collection may promote all of them.
    oldPages += isYoung ? space.used : space.size;
    if (space.name !== 'new_space') oldUsed += space.used;
    cappedPages += space.name === 'new_space' ? Math.min(space.size, NEW_SPACE_BYTES) : space.size;
  }
  // The margin is sized for the whole heap, and would take up much of a small old generation.
  const pageMargin = cappedPages < limit * PAGE_CHECK_HEAP_FRACTION ? 0 : marginBytes;
  const pageRoom = oldSpaceLimitBytes(limit) * (1 - RESERVED_PAGE_FRACTION) - oldPages - pageMargin;
  return Math.min(room, pageRoom, OLD_SPACE_BYTES * USABLE_OLD_SPACE_FRACTION - oldUsed);
}

/** Returns the maximum size of the old generation, which holds all long-lived data. */
export function oldSpaceLimitBytes(heapLimit = heapLimitBytes()): number {
  return Number.isFinite(OLD_SPACE_BYTES) ? OLD_SPACE_BYTES : heapLimit - YOUNG_GENERATION_BYTES;
}

/** Returns the maximum size of the heap. */
export function heapLimitBytes(): number {
  return Math.min(v8.getHeapStatistics().heap_size_limit, MAX_HEAP_LIMIT_BYTES);
}

/** Returns the number of heap bytes in use, including garbage. */
export function heapUsedBytes(): number {
  return v8.getHeapStatistics().used_heap_size;
}

/**
 * A collection takes up to a second per GB of small live objects. After each one, wait three times its duration before
 * the next.
 */
const GC_COOLDOWN_RATIO = 3;
/**
 * The pause between two garbage collections is skipped if the garbage created since the last one may have reached this
 * fraction of the heap limit.
 */
const MIN_GARBAGE_FRACTION = 1 / 16;

/** Makes V8 collect garbage, but not so often that it slows the process down. */
class ThrottledGarbageCollector {
  readonly #world = new RealWorld();
  /** V8's function `gc`; null when it is not available. */
  #gc: (() => void) | null | undefined;
  #nextGcAtMs = 0;
  #usedBytesAfterGc = 0;
  /** Bytes that callers have reported as garbage since the last collection. */
  releasedBytes = 0;

  /** Collects garbage unless the last collection was too recent. Returns whether it did. */
  collect(): boolean {
    const startMs = this.#world.monotonicMs();
    const garbage = heapUsedBytes() - this.#usedBytesAfterGc + this.releasedBytes;
    if (startMs < this.#nextGcAtMs && garbage < heapLimitBytes() * MIN_GARBAGE_FRACTION) return false;
    if (this.#gc === undefined) this.#gc = findGcFunction();
    if (this.#gc === null) return false;
    this.#gc();
    const endMs = this.#world.monotonicMs();
    this.#nextGcAtMs = endMs + GC_COOLDOWN_RATIO * (endMs - startMs);
    this.#usedBytesAfterGc = heapUsedBytes();
    this.releasedBytes = 0;
    return true;
  }
}

const collector = new ThrottledGarbageCollector();

/** Forces a full garbage collection, which takes up to a second per GB. */
export function collectGarbage(): void {
  findGcFunction()?.();
}

/** Returns the spaces of V8's heap, with their total and used sizes in bytes. */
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

/** Reports that `bytes` of values became garbage. Once enough has built up, the next shortage triggers a collection. */
export function reportReleasedBytes(bytes: number): void {
  collector.releasedBytes += bytes;
}

/** Like `reportReleasedBytes`, but collects now instead of at the next shortage. */
export function collectReleasedBytes(bytes: number): void {
  reportReleasedBytes(bytes);
  collector.collect();
}

/** Obtains V8's `gc` function, which only exists in contexts created while the --expose-gc flag is set. */
function findGcFunction(): (() => void) | null {
  try {
    v8.setFlagsFromString('--expose-gc');
    const collect: unknown = vm.runInNewContext('gc');
    v8.setFlagsFromString('--no-expose-gc');
    return typeof collect === 'function' ? () => void collect() : null;
  } catch {
    return null;
  }
}

/**
 * Allocations up to this size skip the heap check. That is safe because scripts are stopped while at least this much of
 * the heap is still free.
 */
export const MAX_UNCHECKED_BYTES = 2 ** 21;

/** Returns how many bytes may be allocated between two heap checks: half of the reserve. */
export function bytesBetweenChecks(): number {
  return (heapLimitBytes() * RESERVED_HEAP_FRACTION) / 2;
}

/** Call this before a single large allocation. @throws RangeError if the heap doesn't have enough space */
export function checkHeapRoom(bytes: number): void {
  if (bytes > MAX_UNCHECKED_BYTES && heapRoomBytes(bytes) < bytes)
    throw new RangeError('not enough free heap memory');
}
