/**
 * Caches the hash layout of records, which are tables with the same string keys inserted in the same order. This is
 * similar to V8's hidden classes. Later records are built by copying the layout, with every field in the slot that
 * inserting it would have chosen, so `next` iterates in the same order.
 */
import { type Layout, LuaTable, type LuaValue, layoutOf } from '../../../vm/index.ts';

/** Tables with more fields aren't treated as records. */
export const MAX_RECORD_FIELDS = 32;
/** Names with these characters are escaped in JSON, so they can't be matched byte for byte. */
const NEEDS_ESCAPE_PATTERN = /["\\\0]/;

export class RecordShape {
  /** The field names, in insertion order. */
  readonly names: readonly string[];
  readonly #layout: Layout;

  private constructor(names: readonly string[]) {
    this.names = names;
    this.#layout = layoutOf(names, new LuaTable());
  }

  /** Returns undefined if there are too many names, duplicates, or names that need escaping. */
  static fromNames(names: readonly string[]): RecordShape | undefined {
    const isRecord = names.length <= MAX_RECORD_FIELDS && new Set(names).size === names.length;
    return isRecord && !names.some((name) => NEEDS_ESCAPE_PATTERN.test(name))
      ? new RecordShape(names)
      : undefined;
  }

  /**
   * Builds a table by assigning `values` to this shape's fields in order. There may be fewer values than fields, but no
   * value may be nil.
   */
  buildTable(values: readonly LuaValue[]): LuaTable {
    const table = new LuaTable();
    if (values.length < this.names.length) {
      for (const [i, value] of values.entries()) table.set(this.names[i], value);
      return table;
    }
    const { nodes, valueIndexes, lastFree } = this.#layout;
    const filled = nodes.slice();
    for (let i = 0; i < values.length; i++) filled[valueIndexes[i]!] = values[i];
    return table.withNodes(filled, lastFree);
  }
}

/** Shapes aren't cached for tables that are nested this deeply or more, because those rarely repeat. */
const MAX_DEPTH = 16;

/** Remembers the shapes of recently decoded tables, by nesting depth. */
export class RecordShapes {
  readonly #latestShapes: (RecordShape | undefined)[] = [];
  /**
   * The second most recent shape at each depth. We keep two because a document that is repeatedly decoded and
   * re-encoded alternates between two field orders.
   */
  readonly #previousShapes: (RecordShape | undefined)[] = [];
  /** For each depth, the number of tables that matched no cached shape. */
  readonly #missCounts: number[] = [];

  /** Predicts the name of field number `index` in the next table at this depth. */
  predictName(depth: number, index: number): string | undefined {
    return this.#latestShapes[depth]?.names[index];
  }

  /** Like `predictName`, but predicts the name from the second most recent shape at this depth. */
  predictNameFromPreviousShape(depth: number, index: number): string | undefined {
    return this.#previousShapes[depth]?.names[index];
  }

  /** Builds a table with the same layout as if these fields had been set one at a time. No key may be nil or NaN. */
  buildTable(depth: number, keys: readonly LuaValue[], values: readonly LuaValue[]): LuaTable {
    const shape =
      matchShape(keys, this.#latestShapes[depth]) ?? matchShape(keys, this.#previousShapes[depth]);
    if (shape !== undefined && !values.includes(undefined)) return shape.buildTable(values);
    if (depth < MAX_DEPTH) this.#recordMiss(depth, keys);
    const table = new LuaTable();
    for (let i = 0; i < keys.length; i++) table.set(keys[i], values[i]);
    return table;
  }

  /**
   * Records a cache miss. The new shape is only cached on the 2nd, 4th, 8th… miss, because computing a layout costs as
   * much as building ten tables.
   */
  #recordMiss(depth: number, keys: readonly LuaValue[]): void {
    const count = (this.#missCounts[depth] ?? 0) + 1;
    this.#missCounts[depth] = count;
    if (count === 1 || (count & (count - 1)) !== 0) return;
    this.#previousShapes[depth] = this.#latestShapes[depth];
    this.#latestShapes[depth] = keys.every((key) => typeof key === 'string')
      ? RecordShape.fromNames(keys)
      : undefined;
  }
}

/** Returns `shape` if it has exactly these keys in this order. */
function matchShape(keys: readonly LuaValue[], shape: RecordShape | undefined): RecordShape | undefined {
  if (shape === undefined || shape.names.length !== keys.length) return undefined;
  for (let i = 0; i < keys.length; i++) if (shape.names[i] !== keys[i]) return undefined;
  return shape;
}
