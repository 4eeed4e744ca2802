/**
 * Determines whether a library function keeps state between calls. A stateless function can be restarted from the
 * beginning, so it may run in the faster plain mode (see run/lua-runner.ts). The analysis is conservative: when in
 * doubt, the function counts as stateful.
 */
import { type LuaFunction, LuaTable, type LuaValue, type LuaVm } from '../../../vm/index.ts';

/**
 * Collects the built-in functions in these global tables, which are known to be stateless. An iterator that one of them
 * returns, as `string.gmatch` does, is stateful and isn't included.
 */
export function builtinsOf(...globals: readonly LuaTable[]): ReadonlySet<LuaValue> {
  const found = new Set<LuaValue>();
  for (const table of globals) {
    for (const value of valuesOf(table)) {
      if (value instanceof LuaTable) for (const member of valuesOf(value)) found.add(member);
      else found.add(value);
    }
  }
  return found;
}

function* valuesOf(table: LuaTable): Iterable<LuaValue> {
  for (let at = table.advanceCursor(0); at >= 0; at = table.advanceCursor(at)) yield table.valueAt(at);
}

/**
 * Whether a function may keep state between calls. This searches everything that it can reach: its upvalues, and their
 * upvalues in turn.
 */
export function keepsState(vm: LuaVm, body: LuaFunction, builtins: ReadonlySet<LuaValue>): boolean {
  const seen = new Set<LuaValue>();
  const waiting: LuaValue[] = [body];
  while (waiting.length > 0) {
    const value = waiting.pop();
    if (seen.has(value) || builtins.has(value)) continue;
    seen.add(value);
    if (typeof value === 'object') return true;
    if (typeof value !== 'function') continue;
    if (value.isBuiltin || vm.assignsUpvalues(value)) return true;
    waiting.push(...vm.upvaluesOf(value));
  }
  return false;
}
