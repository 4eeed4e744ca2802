/** Formats Lua values the way redis-server's debugger does: strings are quoted, and tables show their contents. */
import { bytes } from '../../../base/bytes.ts';
import { formatG } from '../../../base/number/number.ts';
import { quoteArgument } from '../../../base/split-arguments.ts';
import { LuaTable, type LuaValue, type LuaVm, typeName, Userdata } from '../../../vm/index.ts';
import { JSON_NULL } from '../lib/cjson-option.ts';

/** Maximum depth of nested tables to print: half of LUA_MINSTACK, as in redis-server. */
const MAX_DEPTH = 10;
const TOO_DEEP_MESSAGE = '<max recursion level reached! Nested table?>';
/**
 * Maximum number of values to print. A table that contains itself several times would otherwise produce huge output.
 */
const MAX_PRINTED_VALUES = 1_000_000;

interface ValueStyle {
  readonly formatNumber: (value: number) => string;
  /** The text for `cjson.null`. */
  readonly jsonNull: string;
}

/** For SCRIPT DEBUG, whose output equals that of redis-server. */
const REDIS_STYLE: ValueStyle = {
  formatNumber: (value) => formatG(value, 6),
  jsonNull: '"light-userdata@(nil)"',
};
/** For our own debugger: exact numbers, and JSON's null as you would write it in a script. */
export const LUA_STYLE: ValueStyle = { formatNumber: formatExactly, jsonNull: 'cjson.null' };

/**
 * Returns all digits of an integer below 10²¹, or else the shortest text that parses to the same number. Lua's
 * `tostring` rounds to 14 digits, so different numbers would look equal.
 */
function formatExactly(value: number): string {
  if (value === 0 || !Number.isFinite(value)) return formatG(value, 17);
  return Number.isInteger(value) ? value.toFixed(0) : `${value}`;
}

export function formatValue(vm: LuaVm, value: LuaValue, style = REDIS_STYLE): string {
  return new ValuePrinter(vm, style).print(value, 0);
}

class ValuePrinter {
  readonly #vm: LuaVm;
  readonly #style: ValueStyle;
  #remainingValues = MAX_PRINTED_VALUES;

  constructor(vm: LuaVm, style: ValueStyle) {
    this.#vm = vm;
    this.#style = style;
  }

  print(value: LuaValue, depth: number): string {
    if (depth === MAX_DEPTH || this.#remainingValues-- <= 0) return TOO_DEEP_MESSAGE;
    if (typeof value === 'string') return quoteArgument(bytes(value));
    if (typeof value === 'number') return this.#style.formatNumber(value);
    if (value === JSON_NULL) return this.#style.jsonNull;
    if (value === undefined || typeof value === 'boolean') return value === undefined ? 'nil' : `${value}`;
    return value instanceof LuaTable ? this.#printTable(value, depth) : `"${this.#printReference(value)}"`;
  }

  /** Prints a table. For an array, it prints only the values. For any other table, it prints the keys too. */
  #printTable(table: LuaTable, depth: number): string {
    const keys: LuaValue[] = [];
    const values: string[] = [];
    let isList = true;
    for (let at = table.advanceCursor(0); at >= 0; at = table.advanceCursor(at)) {
      isList &&= table.keyAt(at) === keys.length + 1;
      keys.push(table.keyAt(at) as LuaValue);
      values.push(this.print(table.valueAt(at), depth + 1));
    }
    const items = isList ? values : values.map((text, i) => `[${this.print(keys[i], depth + 1)}]=${text}`);
    return `{${items.join('; ')}}`;
  }

  /** Prints a function, coroutine or userdata as its type and address. */
  #printReference(value: LuaValue): string {
    if (value instanceof Userdata) return `light-userdata@${value.address}`;
    const shown = this.#vm.host.rawToString(value);
    return `${typeName(value)}@${shown.slice(shown.indexOf(': ') + 2)}`;
  }
}
