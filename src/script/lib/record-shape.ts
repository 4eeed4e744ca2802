/**
 * The shape of records: tables with the same string fields, set in the same order. The next one is made at once, with
 * its fields at the positions that they would get one by one, so that `next` has the same order.
 */
import { type Layout, LuaTable, type LuaValue, layoutOf } from '../../vm/index.ts';

/** Larger tables are no records. */
export const MAX_FIELDS = 32;
/** A name with one of these is written differently in JSON. */
const ESCAPED = /["\\\0]/;

export class RecordShape {
  /** The fields, in the order in which they are set. */
  readonly names: readonly string[];
  readonly #layout: Layout;

  private constructor(names: readonly string[]) {
    this.names = names;
    this.#layout = layoutOf(names, new LuaTable());
  }

  /** Undefined when these are not the fields of records. */
  static of(names: readonly string[]): RecordShape | undefined {
    const isRecord = names.length <= MAX_FIELDS && new Set(names).size === names.length;
    return isRecord && !names.some((name) => ESCAPED.test(name)) ? new RecordShape(names) : undefined;
  }

  /** A table with the first fields set to these values, none of which is nil. */
  table(values: readonly LuaValue[]): LuaTable {
    const table = new LuaTable();
    if (values.length < this.names.length) {
      for (const [i, value] of values.entries()) table.set(this.names[i], value);
      return table;
    }
    const { nodes, places, lastFree } = this.#layout;
    const filled = nodes.slice();
    for (let i = 0; i < values.length; i++) filled[places[i] as number] = values[i];
    return table.withNodes(filled, lastFree);
  }
}

/** Deeper tables are rarely many of the same kind. */
const MAX_DEPTH = 16;

/** Remembers the shapes of the tables that were made before, by their depth in others. */
export class RecordShapes {
  readonly #shapes: (RecordShape | undefined)[] = [];
  /** Those before: a document that is read and written again and again has its fields in two orders by turns. */
  readonly #earlier: (RecordShape | undefined)[] = [];
  /** How many tables there were that had no known shape. */
  readonly #others: number[] = [];

  /** The name that the next table at this depth probably has at this place. */
  nameAt(depth: number, place: number): string | undefined {
    return this.#shapes[depth]?.names[place];
  }

  /** The same for the shape before. */
  earlierNameAt(depth: number, place: number): string | undefined {
    return this.#earlier[depth]?.names[place];
  }

  /** A table to which these fields were added one by one. No key is nil or NaN. */
  table(depth: number, keys: readonly LuaValue[], values: readonly LuaValue[]): LuaTable {
    const shape = shapeWith(keys, this.#shapes[depth]) ?? shapeWith(keys, this.#earlier[depth]);
    if (shape !== undefined && !values.includes(undefined)) return shape.table(values);
    if (depth < MAX_DEPTH) this.#learn(depth, keys);
    const table = new LuaTable();
    for (let i = 0; i < keys.length; i++) table.set(keys[i], values[i]);
    return table;
  }

  /** Takes the shape of the second, fourth, eighth… table, because finding it takes as long as making ten tables. */
  #learn(depth: number, keys: readonly LuaValue[]): void {
    const count = (this.#others[depth] ?? 0) + 1;
    this.#others[depth] = count;
    if (count === 1 || (count & (count - 1)) !== 0) return;
    this.#earlier[depth] = this.#shapes[depth];
    this.#shapes[depth] = keys.every((key) => typeof key === 'string') ? RecordShape.of(keys) : undefined;
  }
}

/** The shape if it has exactly these fields. */
function shapeWith(keys: readonly LuaValue[], shape: RecordShape | undefined): RecordShape | undefined {
  if (shape === undefined || shape.names.length !== keys.length) return undefined;
  for (let i = 0; i < keys.length; i++) if (shape.names[i] !== keys[i]) return undefined;
  return shape;
}
