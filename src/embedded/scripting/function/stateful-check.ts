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

/** A variable that a function can reach, and its value when the function was found to be stateless. */
interface Capture {
  readonly variable: { readonly v: LuaValue };
  readonly value: LuaValue;
}

/**
 * Returns a function that tells whether `body` may keep state between calls. The analysis runs on first use, and again
 * if another function has since assigned to a variable that `body` can reach.
 */
export function createStateCheck(
  vm: LuaVm,
  body: LuaFunction,
  builtins: ReadonlySet<LuaValue>,
): () => boolean {
  let result: readonly Capture[] | 'stateful' | undefined;
  return () => {
    if (result === 'stateful') return true;
    if (result === undefined || result.some(hasChanged)) result = listCaptures(vm, body, builtins);
    return result === 'stateful';
  };
}

const hasChanged = ({ variable, value }: Capture): boolean => variable.v !== value;

/** Searches everything that a function can reach: its upvalues, and their upvalues in turn. */
function listCaptures(
  vm: LuaVm,
  body: LuaFunction,
  builtins: ReadonlySet<LuaValue>,
): readonly Capture[] | 'stateful' {
  const captures: Capture[] = [];
  // A set's iterator also visits the values that are added on the way.
  const reachable = new Set<LuaValue>([body]);
  for (const value of reachable) {
    if (builtins.has(value)) continue;
    if (typeof value === 'object') return 'stateful';
    if (typeof value !== 'function') continue;
    if (value.isBuiltin || vm.assignsUpvalues(value)) return 'stateful';
    for (const variable of vm.upvaluesOf(value)) {
      captures.push({ variable, value: variable.v });
      reachable.add(variable.v);
    }
  }
  return captures;
}
