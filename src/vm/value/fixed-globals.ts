/**
 * Tracks the globals that compiled code may treat as constants. Once `freeze` is called, no script can change them, so
 * their values are embedded in the generated code. The exceptions are KEYS and ARGV, which the host sets before each
 * run.
 */
import { hashString } from './hash.ts';
import { VALUE_OFFSET } from './lua-table.ts';
import { LuaTable, type LuaValue } from './value.ts';

export class FixedGlobals {
  readonly #globals: LuaTable;
  readonly #stringMetatable: LuaTable;
  /** The globals that the host sets, each with the index of its value in the table's node array. */
  readonly #nodeIndexes = new Map<string, number>();
  #isFrozen = false;

  constructor(globals: LuaTable, stringMetatable: LuaTable) {
    this.#globals = globals;
    this.#stringMetatable = stringMetatable;
  }

  /**
   * Declares a global that the host sets, always to a table. Call this before `freeze`. Returns the index of its value in
   * the node array.
   */
  declareHostGlobal(name: string): number {
    this.#globals.set(name, new LuaTable());
    const place = this.#globals.nodeOffsetOf(name, hashString(name)) + VALUE_OFFSET;
    this.#nodeIndexes.set(name, place);
    return place;
  }

  /**
   * Returns the index of a host-defined global in the node array (the hash part) of the globals table. Returns
   * undefined for any other name.
   */
  nodeIndexOf(name: string): number | undefined {
    return this.#isFrozen ? this.#nodeIndexes.get(name) : undefined;
  }

  /** Marks the globals as immutable. Call this once all globals have been defined. */
  freeze(): void {
    this.#isFrozen = true;
  }

  /** The value of a field if it is immutable, otherwise undefined. */
  fieldOf(table: LuaTable, name: string): LuaValue {
    if (table === this.#globals) return this.valueOf(name);
    return table.readonly ? table.get(name) : undefined;
  }

  /** The string method with this name if it is immutable, otherwise undefined. */
  methodOf(name: string): LuaValue {
    const methods =
      this.#isFrozen && this.#stringMetatable.readonly ? this.#stringMetatable.get('__index') : undefined;
    return methods instanceof LuaTable ? this.fieldOf(methods, name) : undefined;
  }

  /** The value of a global if it is immutable, otherwise undefined. */
  valueOf(name: string): LuaValue {
    return this.#isFrozen && !this.#nodeIndexes.has(name) ? this.#globals.get(name) : undefined;
  }
}
