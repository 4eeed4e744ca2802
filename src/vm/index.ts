/**
 * The Lua 5.1 VM's interface for src/embedded/scripting. The VM knows nothing about Redis. Its directories, in pipeline order:
 * - `code/`: the lexer, and the bytecode format (`Proto`).
 * - `fengari/`: fengari's parser and code generator, patched for Lua 5.1.
 * - `interpret/`: the bytecode interpreter, which runs cold code.
 * - `compile/`: the bytecode-to-JS compiler, for hot code.
 * - `runtime/`: the slow paths that both share (metamethods, calls, coroutines), and the VM's state.
 * - `value/`: values and tables. Tables reproduce ltable.c, so `pairs` and `#` behave as in C Lua.
 * - `stdlib/` and `libm/`: the standard library, and math functions that match glibc's.
 * - `error/`, `trace/` and `dump/`: errors and stack levels, the debugger's line hook, and `string.dump`.
 *
 * Work is metered in "fuel": calls, loop iterations and builtins decrement a counter, and `LuaVm.onFuelExhausted` runs when it
 * is used up.
 */
export {
  badArgument,
  badType,
  LuaError,
  type LuaPosition,
  RunAbort,
  raise,
} from './error/error.ts';
export type { LuaRun } from './run.ts';
export { READONLY_MESSAGE } from './runtime/access.ts';
export {
  checkInteger,
  checkNumber,
  checkString,
  checkTable,
  optInteger,
  optString,
} from './runtime/argument.ts';
export {
  type DualFormBuiltin,
  type Library,
  type LuaHost,
  markReturnsNumber as returnsNumber,
  markReturnsOneValue as returnsOneValue,
  markReturnsString as returnsString,
} from './runtime/builtin.ts';
export { detachSubstring, mapBytes } from './runtime/long-string.ts';
export {
  computeLayout as layoutOf,
  createArrayTable,
  createSingleFieldTable,
  type HashPartLayout as Layout,
} from './value/constructor-layout.ts';
export {
  arrayPartSizeFor,
  preallocatesArrays,
  setUsesValkeyTables as setValkeyTables,
  sizeAfterAppends,
  withValkeyTables,
} from './value/hash.ts';
export { numberToString, stringToNumber, toNumber, truncate } from './value/number.ts';
export {
  Coroutine,
  firstResult as first,
  isTruthy,
  type LuaFunction,
  type LuaGenerator,
  type LuaResult,
  LuaTable,
  type LuaValue,
  NO_VALUES as NONE,
  resultsAsArray as listOf,
  typeName,
  Userdata,
} from './value/value.ts';
export { LuaVm } from './vm.ts';
