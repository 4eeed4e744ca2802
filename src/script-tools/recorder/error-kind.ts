/** Tells apart the ways in which one line of a script can fail. */
import { type LuaError, LuaTable } from '../../vm/index.ts';

/** Matches the parts of an error that vary between two failures of one kind: positions, numbers and quoted names. */
const VARYING_PART_PATTERN = /^user_\w+:\d+: |'[^']*'|\d+/g;

export function errorTextOf({ value }: LuaError): string {
  return String(value instanceof LuaTable ? value.get('err') : value);
}

/** Lua's and Redis's errors have no codes, so their kind is their text without its varying parts. */
export function errorKindOf(error: LuaError): string {
  return errorTextOf(error).replace(VARYING_PART_PATTERN, '');
}
