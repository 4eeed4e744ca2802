/**
 * The table library of Lua 5.1 (ltablib.c), with the functions that redis-server has. Metamethods are ignored.
 */
// biome-ignore-all lint/complexity/noArguments: `arguments.length` tells a missing argument from nil; a rest array is slower.
import { badType, LuaError, raise } from '../error/error.ts';
import { READONLY_MESSAGE } from '../runtime/access.ts';
import { checkInteger, checkTable, optString } from '../runtime/argument.ts';
import {
  type DualFormBuiltin,
  type Library,
  type LuaHost,
  markReturnsNumber,
  markReturnsString,
} from '../runtime/builtin.ts';
import { numberToString } from '../value/number.ts';
import {
  firstResult,
  type LuaFunction,
  type LuaGenerator,
  type LuaResult,
  type LuaTable,
  type LuaValue,
  NO_VALUES,
  typeName,
} from '../value/value.ts';
import { makeSort } from './table-sort.ts';

/** Creates Lua's `table` library for one VM. */
export function tableLibrary(host: LuaHost): Library {
  return {
    concat: makeConcat(host),
    foreach: makeForeach(host),
    foreachi: makeForeachi(host),
    getn: markReturnsNumber(function getn(t?: LuaValue) {
      return checkTable(1, t, arguments.length).length();
    }),
    maxn: makeMaxn(host),
    insert: makeInsert(host),
    remove: makeRemove(host),
    setn(t?: LuaValue) {
      checkTable(1, t, arguments.length);
      return raise("'setn' is obsolete");
    },
    sort: makeSort(host),
  };
}

function checkFunction(position: number, value: LuaValue, count: number): LuaFunction {
  return typeof value === 'function' ? value : badType(position, 'function', value, count);
}

/** lua_rawseti. Writing to a read-only table raises an error with no position. */
function rawSetIndex(table: LuaTable, index: number, value: LuaValue): void {
  if (table.readonly) throw new LuaError(READONLY_MESSAGE);
  const { array } = table;
  // Write to the array directly, because `setNumber` is too large for V8's inlining budget in a script's loop.
  if (index > 0 && index < array.length) array[index] = value;
  else table.setNumber(index, value);
}

function makeInsert(host: LuaHost): (t?: LuaValue, ...rest: LuaValue[]) => LuaResult {
  return function insert(t, ...rest) {
    const table = checkTable(1, t, arguments.length);
    if (rest.length === 1) rawSetIndex(table, table.length() + 1, rest[0]);
    else if (rest.length === 2)
      rawSetIndex(table, openGap(host, table, checkInteger(2, rest[0]) | 0), rest[1]);
    else raise("wrong number of arguments to 'insert'");
    return NO_VALUES;
  };
}

/**
 * Shifts the elements from `position` upwards by one, and returns `position`. Kept separate so that V8 can inline
 * `insert`.
 */
function openGap(host: LuaHost, table: LuaTable, position: number): number {
  const end = Math.max(table.length() + 1, position);
  host.chargeFuel((end - position) >> 2);
  for (let i = end; i > position; i--) rawSetIndex(table, i, table.getNumber(i - 1));
  return position;
}

function makeRemove(host: LuaHost): (t?: LuaValue, at?: LuaValue) => LuaResult {
  return function remove(t, at) {
    const table = checkTable(1, t, arguments.length);
    const end = table.length();
    const position = at === undefined ? end : checkInteger(2, at) | 0;
    if (position < 1 || position > end) return NO_VALUES;
    const removed = position < table.array.length ? table.array[position] : table.getNumber(position);
    if (position < end) closeGap(host, table, position);
    rawSetIndex(table, end, undefined);
    return removed;
  };
}

/**
 * Shifts the elements after `position` down by one. The caller must clear the last element, which is now duplicated.
 */
function closeGap(host: LuaHost, table: LuaTable, position: number): void {
  const end = table.length();
  host.chargeFuel((end - position) >> 2);
  const { array } = table;
  // Fast path for a typical queue, which lies entirely in the array part.
  if (end < array.length && !table.readonly) for (let i = position; i < end; i++) array[i] = array[i + 1];
  else for (let i = position; i < end; i++) rawSetIndex(table, i, table.getNumber(i + 1));
}

function makeMaxn(host: LuaHost): (t?: LuaValue) => LuaResult {
  return markReturnsNumber(function maxn(t) {
    const table = checkTable(1, t, arguments.length);
    let max = 0;
    let count = 0;
    for (let cursor = table.nextCursor(undefined); cursor >= 0; cursor = table.advanceCursor(cursor)) {
      const key = table.keyAt(cursor);
      if (typeof key === 'number' && key > max) max = key;
      count++;
    }
    host.chargeFuel(count >> 1);
    return max;
  });
}

/** `table.concat` charges fuel in batches of this many elements. Must be a power of two. */
const CONCAT_BATCH_SIZE = 256;

function makeConcat(host: LuaHost): (...args: LuaValue[]) => LuaResult {
  return markReturnsString(function concat(
    t?: LuaValue,
    separator?: LuaValue,
    i?: LuaValue,
    j?: LuaValue,
  ): string {
    const between = optString(2, separator, '');
    const table = checkTable(1, t, arguments.length);
    const from = i === undefined ? 1 : checkInteger(3, i) | 0;
    const to = j === undefined ? table.length() : checkInteger(4, j) | 0;
    if (from > to) return '';
    let text = elementTextForConcat(table, from);
    for (let at = from + 1; at <= to; at++) {
      text += between + elementTextForConcat(table, at);
      if ((at & (CONCAT_BATCH_SIZE - 1)) === 0) host.chargeFuel(CONCAT_BATCH_SIZE);
    }
    host.chargeFuel(((to - from) & (CONCAT_BATCH_SIZE - 1)) + (text.length >> 4));
    return host.trackConcatResult(text);
  });
}

function elementTextForConcat(table: LuaTable, index: number): string {
  const value = table.getNumber(index);
  if (typeof value === 'string') return value;
  if (typeof value === 'number') return numberToString(value);
  return raise(`invalid value (${typeName(value)}) at index ${index} in table for 'concat'`);
}

function makeForeachi(host: LuaHost): DualFormBuiltin {
  return {
    plain(...args) {
      const table = checkTable(1, args[0], args.length);
      const length = table.length();
      const fn = checkFunction(2, args[1], args.length);
      for (let i = 1; i <= length; i++) {
        const result = firstResult(host.call(fn, i, table.getNumber(i)));
        if (result !== undefined) return result;
      }
      return NO_VALUES;
    },
    *generator(...args): LuaGenerator {
      const table = checkTable(1, args[0], args.length);
      const length = table.length();
      const fn = checkFunction(2, args[1], args.length);
      for (let i = 1; i <= length; i++) {
        const result = firstResult(yield* host.callGenerator(fn, i, table.getNumber(i)));
        if (result !== undefined) return result;
      }
      return NO_VALUES;
    },
  };
}

/** `table.foreach`. The key is looked up again at each step, because the callback may modify the table. */
function makeForeach(host: LuaHost): DualFormBuiltin {
  return {
    plain(...args) {
      const table = checkTable(1, args[0], args.length);
      const fn = checkFunction(2, args[1], args.length);
      for (let cursor = table.nextCursor(undefined); cursor >= 0;) {
        const key = table.keyAt(cursor) as LuaValue;
        const result = firstResult(host.call(fn, key, table.valueAt(cursor)));
        if (result !== undefined) return result;
        cursor = nextCursor(table, key);
      }
      return NO_VALUES;
    },
    *generator(...args): LuaGenerator {
      const table = checkTable(1, args[0], args.length);
      const fn = checkFunction(2, args[1], args.length);
      for (let cursor = table.nextCursor(undefined); cursor >= 0;) {
        const key = table.keyAt(cursor) as LuaValue;
        const result = firstResult(yield* host.callGenerator(fn, key, table.valueAt(cursor)));
        if (result !== undefined) return result;
        cursor = nextCursor(table, key);
      }
      return NO_VALUES;
    },
  };
}

function nextCursor(table: LuaTable, key: LuaValue): number {
  const cursor = table.nextCursor(key);
  return cursor < -1 ? raise("invalid key to 'next'") : cursor;
}
