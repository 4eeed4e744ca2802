/**
 * Argument checks for builtins (luaL_check* and luaL_opt*). Positions start at 1. If the builtin passes its argument
 * count as `count`, a missing argument is reported as "got no value" instead of "got nil".
 */
import { badType } from '../error/error.ts';
import { numberToString, stringToNumber, truncate } from '../value/number.ts';
import { LuaTable, type LuaValue } from '../value/value.ts';

/** Accepts a number, or a string that converts to one. */
export function checkNumber(position: number, value: LuaValue, count?: number): number {
  if (typeof value === 'number') return value;
  if (typeof value === 'string') {
    const number = stringToNumber(value);
    if (number !== undefined) return number;
  }
  return badType(position, 'number', value, count);
}

/** Accepts a number and casts it to a 64-bit integer as C does. For luaL_checkint, which keeps 32 bits, add `| 0`. */
export function checkInteger(position: number, value: LuaValue, count?: number): number {
  if (typeof value === 'number' && (value | 0) === value) return value;
  return truncate(checkNumber(position, value, count));
}

/** Accepts a string, or converts a number to one. */
export function checkString(position: number, value: LuaValue, count?: number): string {
  if (typeof value === 'string') return value;
  if (typeof value === 'number') return numberToString(value);
  return badType(position, 'string', value, count);
}

export function checkTable(position: number, value: LuaValue, count?: number): LuaTable {
  return value instanceof LuaTable ? value : badType(position, 'table', value, count);
}

export function optInteger(position: number, value: LuaValue, fallback: number): number {
  return value === undefined ? fallback : checkInteger(position, value);
}

export function optString(position: number, value: LuaValue, fallback: string): string {
  return value === undefined ? fallback : checkString(position, value);
}
