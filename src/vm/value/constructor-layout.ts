/**
 * Precomputes the hash layout for a constructor such as `{x = 1, y = 2}`, so that its table can be created with all
 * keys in place.
 */

import { arrayPartSizeFor, hashString } from './hash.ts';
import { mainPosition, VALUE_OFFSET } from './lua-table.ts';
import { END_OF_CHAIN, NODE_STRIDE } from './slots.ts';
import { LuaTable, type LuaValue } from './value.ts';

/** The hash part that results from setting the fields in order, assuming that no value is nil. */
export interface HashPartLayout {
  /** The node array, with all keys in place and nil values. */
  readonly nodes: readonly unknown[];
  readonly lastFree: number;
  /** For each field, the index of its value in the node array. */
  readonly valueIndexes: readonly number[];
  /** Whether the keys all hash to different slots. If so, a nil value doesn't affect where the other keys go. */
  readonly isCollisionFree: boolean;
}

/**
 * Computes the layout that results from setting these fields, which must be distinct.
 * @param table the empty table to start from. By default it is preallocated, as a constructor would do.
 */
export function computeLayout(
  names: readonly string[],
  table = new LuaTable(0, names.length),
): HashPartLayout {
  for (const name of names) table.setString(name, hashString(name), true);
  const nodes = table.nodes.map((slot) => (slot === true ? undefined : slot));
  const valueIndexes = names.map((name) => nodes.indexOf(name) + VALUE_OFFSET);
  const isCollisionFree = names.every(
    (name, i) => valueIndexes[i] === mainPosition(name, hashString(name), table.mask) + VALUE_OFFSET,
  );
  return { nodes, lastFree: table.lastFree, valueIndexes, isCollisionFree };
}

/**
 * Builds a table with one field, such as `{ok = 'QUEUED'}`, with the same layout as setting that field in an empty
 * table.
 */
export function createSingleFieldTable(name: string, value: LuaValue): LuaTable {
  return new LuaTable().withNodes([name, value, END_OF_CHAIN, hashString(name)], NODE_STRIDE);
}

/**
 * Builds a Lua array from `values[start]` up to but excluding `values[end]`. None of them may be nil.
 * @param size the size of the array part. By default, the size that the emulated server would end up with.
 */
export function createArrayTable(
  values: readonly LuaValue[],
  start: number,
  end: number,
  size = arrayPartSizeFor(end - start),
): LuaTable {
  const table = new LuaTable(size);
  const { array } = table;
  for (let i = start; i < end; i++) {
    const at = i - start + 1;
    if (at < array.length) array[at] = values[i];
    else table.setNumber(at, values[i]);
  }
  return table;
}
