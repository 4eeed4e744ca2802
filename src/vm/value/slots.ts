/**
 * Allocates the array and hash parts of tables. Small ones use fast paths, and large ones first check that the heap has
 * room.
 */
import { heapRoomBytes } from '../../base/memory/heap.ts';

export type Slot = unknown;

/** Each node takes four slots in the flat array: key, value, offset of the next node, and hash. */
export const NODE_STRIDE = 4;
/** The `next` offset that ends a collision chain. */
export const END_OF_CHAIN = -1;

/** An array or hash part with more slots than this is only allocated if the heap has room for twice its size. */
const MAX_SLOTS_WITHOUT_HEAP_CHECK = 2 ** 18;
const SLOT_BYTES = 8;
/** Arrays of up to this length are copied with a loop, which is faster than `concat`. */
const MAX_LOOP_COPY_LENGTH = 128;
/**
 * The maximum number of slots. For an array part, this is C Lua's limit. A hash part can have only a quarter as many
 * nodes, because V8 limits the length of arrays.
 */
const MAX_SLOT_COUNT = 2 ** 26;

/**
 * The array literals below contain this variable instead of a literal `undefined`. That makes V8 allocate them at their
 * exact size, and not as copy-on-write arrays.
 */
const NIL: Slot = undefined;

/**
 * Replaces the `null` at the start of an array literal with nil. Without that `null`, V8 would store the literal as an array of
 * doubles, and convert it at the first other value. Every access would then have to handle three kinds of array.
 */
function toSlots(literal: [null, ...Slot[]]): Slot[] {
  const slots: Slot[] = literal;
  slots[0] = NIL;
  return slots;
}

/**
 * Prefilled arrays from which new hash and array parts are sliced or concatenated. With `push`, a long array would take
 * three times as long to build, and V8 would reserve room for 17 elements in a short one.
 */
const FREE_NODES = repeatPattern(toSlots([null, NIL, END_OF_CHAIN, 0]), 256);
const NILS = repeatPattern(toSlots([null]), 1024);
/** The maximum number of arguments for `concat`, so that they fit on the stack. */
const MAX_CONCAT_ARGUMENTS = 4096;

function repeatPattern(pattern: readonly Slot[], times: number): readonly Slot[] {
  return pattern.concat(...Array.from({ length: times - 1 }, () => pattern));
}

/**
 * Checks that the heap has room for `length` slots, because V8 aborts the process when it runs out.
 * @throws RangeError if it doesn't
 */
export function checkRoomForSlots(length: number): void {
  if (length <= MAX_SLOTS_WITHOUT_HEAP_CHECK) return;
  const bytes = 2 * SLOT_BYTES * length;
  if (length > MAX_SLOT_COUNT || heapRoomBytes(bytes) < bytes) throw new RangeError('no room for a table');
}

/**
 * Builds an array of `length` elements from `start` followed by repeats of `pattern`, copying each element only once.
 */
function extendWithPattern(start: readonly Slot[], pattern: readonly Slot[], length: number): Slot[] {
  const missing = length - start.length;
  let part = pattern;
  while (part.length * MAX_CONCAT_ARGUMENTS < missing) part = part.concat(part);
  const parts = new Array<readonly Slot[]>(Math.floor(missing / part.length)).fill(part);
  return start.concat(...parts, part.slice(0, missing % part.length));
}

/**
 * Allocates `size` free nodes. `size` must be a power of two.
 * @throws RangeError if the heap is too full
 */
export function newNodes(size: number): Slot[] {
  if (size === 1) return toSlots([null, NIL, END_OF_CHAIN, 0]);
  if (size === 2) return toSlots([null, NIL, END_OF_CHAIN, 0, NIL, NIL, END_OF_CHAIN, 0]);
  if (size === 4)
    return toSlots([
      null,
      NIL,
      END_OF_CHAIN,
      0,
      NIL,
      NIL,
      END_OF_CHAIN,
      0,
      NIL,
      NIL,
      END_OF_CHAIN,
      0,
      NIL,
      NIL,
      END_OF_CHAIN,
      0,
    ]);
  const length = size * NODE_STRIDE;
  if (length <= FREE_NODES.length) return FREE_NODES.slice(0, length);
  checkRoomForSlots(length);
  return extendWithPattern([], FREE_NODES, length);
}

/**
 * Allocates an array part filled with nil.
 * @throws RangeError if the heap is too full
 */
export function newArray(size: number): Slot[] {
  if (size === 1) return toSlots([null, NIL]);
  if (size === 2) return toSlots([null, NIL, NIL]);
  if (size === 3) return toSlots([null, NIL, NIL, NIL]);
  if (size === 4) return toSlots([null, NIL, NIL, NIL, NIL]);
  if (size < NILS.length) return NILS.slice(0, size + 1);
  checkRoomForSlots(size);
  return extendWithPattern([], NILS, size + 1);
}

/**
 * Copies an array part into a larger one, padded with nil.
 * @throws RangeError if the heap is too full
 */
export function extendedArray(array: readonly Slot[], size: number): Slot[] {
  if (array.length > MAX_LOOP_COPY_LENGTH || size >= NILS.length) {
    checkRoomForSlots(size);
    return extendWithPattern(array, NILS, size + 1);
  }
  const longer = NILS.slice(0, size + 1);
  for (let i = 1; i < array.length; i++) longer[i] = array[i];
  return longer;
}

/**
 * Counts the nodes with a non-nil value. Returns -1 if any of their keys is a number, which might belong in the array
 * part.
 */
export function countNonNumericKeys(nodes: readonly Slot[]): number {
  let live = 0;
  for (let at = 0; at < nodes.length; at += NODE_STRIDE) {
    if (nodes[at + 1] === undefined) continue;
    if (typeof nodes[at] === 'number') return -1;
    live++;
  }
  return live;
}
