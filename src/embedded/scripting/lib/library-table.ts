/**
 * Builds a library's table. In C, some libraries preallocate their table (luaL_register) and others let it grow
 * (lua_newtable). The difference determines the iteration order of `pairs`.
 */
import { type LuaHost, type LuaResult, LuaTable, type LuaValue } from '../../../vm/index.ts';

/** A builtin that never calls back into Lua. */
export type Builtin = (...args: LuaValue[]) => LuaResult;

/** Creates a table and adds `members` in order. `size` is the initial size of the hash part, or 0 to let it grow. */
export function makeLibraryTable(
  host: LuaHost,
  size: number,
  members: Readonly<Record<string, Builtin | LuaValue>>,
): LuaTable {
  const table = new LuaTable(0, size);
  for (const [name, member] of Object.entries(members)) {
    table.set(name, typeof member === 'function' ? host.markAsBuiltin(member) : member);
  }
  return table;
}
