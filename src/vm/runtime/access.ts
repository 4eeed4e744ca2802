/**
 * The slow paths for table reads and writes (luaV_gettable and luaV_settable in lvm.c): keys that miss the inlined
 * lookup, new keys, metamethods and errors.
 */
import { LuaError } from '../error/error.ts';
import { hashString } from '../value/hash.ts';
import { INVALID_KEY, VALUE_OFFSET } from '../value/lua-table.ts';
import { END_OF_CHAIN } from '../value/slots.ts';
import { firstResult, LuaTable, type LuaValue } from '../value/value.ts';
import type { CallDispatcher, Metacall } from './call.ts';
import { errorAt, type Site, type State, type TailCall, toReturnedError } from './state.ts';
import { indexedName } from './value-name.ts';

/** Maximum length of an `__index` or `__newindex` chain (MAXTAGLOOP). */
const MAX_METAMETHOD_CHAIN = 100;

export const READONLY_MESSAGE = 'Attempt to modify a readonly table';

export class TableAccess {
  readonly #calls: CallDispatcher;
  readonly #state: State;
  readonly #callMetamethod: Metacall;
  /**
   * The hashes of the metamethod names. They aren't module constants, because Redis and Valkey use different hash
   * functions.
   */
  readonly #indexHash = hashString('__index');
  readonly #newIndexHash = hashString('__newindex');

  constructor(calls: CallDispatcher, state: State, callMetamethod: Metacall) {
    this.#calls = calls;
    this.#state = state;
    this.#callMetamethod = callMetamethod;
  }

  getField(object: LuaValue, key: string, hash: number, site: Site): LuaValue {
    let current = object;
    for (let i = 0; i < MAX_METAMETHOD_CHAIN; i++) {
      let handler: LuaValue;
      if (current instanceof LuaTable) {
        const at = current.nodeOffsetOf(key, hash);
        const value = at === END_OF_CHAIN ? undefined : (current.nodes[at + VALUE_OFFSET] as LuaValue);
        if (i === 0 && at !== END_OF_CHAIN) site.place = at;
        if (value !== undefined || current.metatable === undefined) return value;
        handler = current.metatable.getString('__index', this.#indexHash);
        if (handler === undefined) return undefined;
      } else {
        handler = this.#calls.metamethod(current, '__index');
        if (handler === undefined) throw this.#indexError(current, i, site);
      }
      if (typeof handler === 'function') return this.#callMetamethod(handler, current, key, undefined, site);
      current = handler;
    }
    throw errorAt(site, 'loop in gettable');
  }

  getIndex(object: LuaValue, key: LuaValue, site: Site): LuaValue {
    if (typeof key === 'string') return this.getField(object, key, hashString(key), site);
    let current = object;
    for (let i = 0; i < MAX_METAMETHOD_CHAIN; i++) {
      let handler: LuaValue;
      if (current instanceof LuaTable) {
        const value = current.get(key);
        if (value !== undefined || current.metatable === undefined) return value;
        handler = current.metatable.getString('__index', this.#indexHash);
        if (handler === undefined) return undefined;
      } else {
        handler = this.#calls.metamethod(current, '__index');
        if (handler === undefined) throw this.#indexError(current, i, site);
      }
      if (typeof handler === 'function') return this.#callMetamethod(handler, current, key, undefined, site);
      current = handler;
    }
    throw errorAt(site, 'loop in gettable');
  }

  /**
   * Writes `object[key]` for a string key. In generator form, this may return the generator of a `__newindex`
   * metamethod for the caller to run. Plain code ignores the result.
   */
  setField(object: LuaValue, key: string, hash: number, value: LuaValue, site: Site): LuaValue {
    if (object instanceof LuaTable && object.metatable === undefined && !object.readonly) {
      const at = object.setString(key, hash, value);
      if (at !== END_OF_CHAIN) site.place = at;
      return undefined;
    }
    return this.#setSlowPath(object, key, value, site);
  }

  setIndex(object: LuaValue, key: LuaValue, value: LuaValue, site: Site): LuaValue {
    if (object instanceof LuaTable && object.metatable === undefined && !object.readonly) {
      if (typeof key === 'number' && !Number.isNaN(key)) object.setNumber(key, value);
      else if (typeof key === 'string') object.setString(key, hashString(key), value);
      else {
        checkKey(key, site);
        object.set(key, value);
      }
      return undefined;
    }
    return this.#setSlowPath(object, key, value, site);
  }

  #setSlowPath(object: LuaValue, key: LuaValue, value: LuaValue, site: Site): LuaValue {
    let current = object;
    for (let i = 0; i < MAX_METAMETHOD_CHAIN; i++) {
      let handler: LuaValue;
      if (current instanceof LuaTable) {
        if (current.readonly) throw errorAt(site, READONLY_MESSAGE);
        checkKey(key, site);
        handler = current.metatable?.getString('__newindex', this.#newIndexHash);
        const isThere = handler === undefined || current.get(key) !== undefined;
        // As in C Lua, the key gets a hash node even if `__newindex` then handles the write.
        current.set(key, isThere ? value : undefined);
        if (isThere) return undefined;
      } else {
        handler = this.#calls.metamethod(current, '__newindex');
        if (handler === undefined) throw this.#indexError(current, i, site);
      }
      if (typeof handler === 'function') return this.#callMetamethod(handler, current, key, value, site);
      current = handler;
    }
    throw errorAt(site, 'loop in settable');
  }

  /** The "attempt to index" error. Only the first object in a metamethod chain has a variable name to report. */
  #indexError(object: LuaValue, depth: number, site: Site): LuaError {
    const name = depth === 0 ? indexedName(site.proto, site.pc) : undefined;
    return this.#calls.typeError(site, 'index', object, name);
  }

  /**
   * Creates the "attempt to index" error for a nil value. It is wrapped in a `TailCall`, so that compiled code can
   * return the error instead of throwing it.
   */
  createNilIndexError(site: Site): TailCall {
    return toReturnedError(this.#indexError(undefined, 0, site), site);
  }

  /** `object[key]` for builtins (lua_gettable). Errors get the position of the builtin's call site. */
  getForBuiltin(object: LuaValue, key: LuaValue): LuaValue {
    let current = object;
    for (let i = 0; i < MAX_METAMETHOD_CHAIN; i++) {
      const value = current instanceof LuaTable ? current.get(key) : undefined;
      if (value !== undefined) return value;
      const handler = this.#calls.metamethod(current, '__index');
      if (handler === undefined) {
        if (current instanceof LuaTable) return undefined;
        throw new LuaError(`attempt to index a ${typeof current} value`);
      }
      if (typeof handler === 'function') return firstResult(this.#calls.fromBuiltin(handler, current, key));
      current = handler;
    }
    throw new LuaError('loop in gettable');
  }

  /**
   * Returns the cursor of the entry after `key`. `cursor` is the key's last known position, which may be out of date if
   * the table has changed.
   */
  cursorAfterKey(table: LuaTable, key: LuaValue, cursor: number, site: Site): number {
    if (key === undefined) return table.advanceCursor(0);
    // A cursor of 0 means that the position is unknown, because the loop started from an explicit key or was compiled
    // while it was already running. Don't call `keyAt(0)` in that case, because it would wrongly match the Lua key 0.
    if (cursor > 0 && table.keyAt(cursor) === key) return table.advanceCursor(cursor);
    const next = table.nextCursor(key);
    if (next !== INVALID_KEY) return next;
    this.#state.at = site;
    throw new LuaError("invalid key to 'next'");
  }
}

function checkKey(key: LuaValue, site: Site): void {
  if (key === undefined) throw errorAt(site, 'table index is nil');
  if (Number.isNaN(key)) throw errorAt(site, 'table index is NaN');
}

/**
 * SETLIST: stores values starting at index `start`. As in C Lua, the array part is grown first, and values are stored
 * from last to first.
 */
export function setList(table: LuaTable, start: number, values: readonly LuaValue[]): void {
  const last = start + values.length - 1;
  const { array } = table;
  if (last < array.length) for (let i = values.length - 1; i >= 0; i--) array[start + i] = values[i];
  else if (start !== 1 || !table.replaceArray(values)) {
    table.reserveArray(last);
    for (let i = values.length - 1; i >= 0; i--) table.setNumber(start + i, values[i]);
  }
}

/** SETLIST for `{...}`. */
export function setVarargs(table: LuaTable, values: readonly LuaValue[]): void {
  if (!table.replaceArray(values)) setList(table, 1, values);
}

/**
 * Initialises one field of a table whose hash layout was precomputed. This slow path is used when the table's field
 * names have hash collisions. In that case, assigning nil to one field changes the slots of the fields after it, so the
 * table is rebuilt field by field.
 */
export function setPrecomputedField(
  table: LuaTable,
  names: readonly string[],
  index: number,
  place: number,
  value: LuaValue,
): void {
  const name = names[index]!;
  const { nodes } = table;
  if (value === undefined && nodes[place - 1] === name) {
    const before = names.slice(0, index).map((earlier) => table.get(earlier));
    const fresh = new LuaTable(0, names.length);
    table.withNodes(fresh.nodes, fresh.lastFree);
    before.forEach((each, i) => {
      table.set(names[i], each);
    });
  }
  table.set(name, value);
}

/** Builds Lua 5.1's implicit `arg`: a table of the varargs, with their count in `n`. */
export function createImplicitArgTable(values: readonly LuaValue[]): LuaTable {
  const table = new LuaTable(values.length, 1);
  for (let i = 0; i < values.length; i++) table.setNumber(i + 1, values[i]);
  table.set('n', values.length);
  return table;
}

/** Lua's `next`, for builtins: the key and value after `key`, or undefined at the end. */
export function nextEntry(table: LuaTable, key: LuaValue): readonly [LuaValue, LuaValue] | undefined {
  const cursor = table.nextCursor(key);
  if (cursor === INVALID_KEY) throw new LuaError("invalid key to 'next'");
  return cursor < 0 ? undefined : [table.keyAt(cursor) as LuaValue, table.valueAt(cursor)];
}
