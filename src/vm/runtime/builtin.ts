/**
 * How to write builtins.
 *
 * A builtin is a JS function that follows the calling convention in value/value.ts. Each library file exports one
 * function, which takes the host and returns the members in the order that C Lua registers them:
 *
 *     export function mathLibrary(host: LuaHost): Library { return { abs: (x) => Math.abs(checkNumber(1, x)), … }; }
 *
 * Errors: use `raise` and `badArgument` (error/error.ts) and the checks in argument.ts. The builtin's name and position
 * are added where the error is caught. To report "got no value", the checks need the argument count: declare
 * `(...args)` and pass `args.length`.
 *
 * Calling Lua functions: every Lua function has two forms, an ordinary JS function (plain) and a generator, which can
 * pause. A builtin that calls Lua functions therefore needs both too: `{ plain, generator }`. The plain form uses
 * `host.call(f, …)`, and the generator form uses `yield* host.callGenerator(f, …)`. All other builtins have a single
 * form.
 *
 * A function that a builtin creates at runtime, such as gmatch's iterator, must be marked with `host.builtin(f)`. A
 * builtin that always returns exactly one value should be marked with `markReturnsOneValue`, `markReturnsNumber` or `markReturnsString`,
 * which makes calls to it faster.
 */
import type { LuaFunction, LuaGenerator, LuaResult, LuaTable, LuaValue } from '../value/value.ts';

/**
 * A builtin that calls Lua functions. It needs two implementations: an ordinary JS function, and a generator, which can
 * pause.
 */
export interface DualFormBuiltin {
  readonly plain: (...args: LuaValue[]) => LuaResult;
  readonly generator: (...args: LuaValue[]) => LuaGenerator;
}

/** A library's members by name, in C Lua's registration order, which determines the order of `pairs`. */
export type Library = Readonly<Record<string, LuaValue | DualFormBuiltin>>;

/** The VM's interface for builtins. */
export interface LuaHost {
  /** Calls a function, or a value with `__call`, from a builtin's plain form. */
  call(callee: LuaValue, ...args: LuaValue[]): LuaResult;
  /** A faster `call` for exactly two arguments. */
  callWithTwoArgs(callee: LuaFunction, a: LuaValue, b: LuaValue): LuaResult;
  /** Like `call`, but for the generator form of a builtin: `const result = yield* host.callGenerator(f, a, b)`. */
  callGenerator(callee: LuaValue, ...args: LuaValue[]): LuaGenerator;
  /** Marks a JS function as a builtin that calls no Lua functions. */
  markAsBuiltin(fn: (...args: LuaValue[]) => LuaResult): LuaFunction;
  /** The metatable of any value; all strings share one. */
  metatableOf(value: LuaValue): LuaTable | undefined;
  /** The value's metamethod with this name, such as `__tostring`, or nil if there is none. */
  metamethod(value: LuaValue, name: string): LuaValue;
  /** `tostring` without metamethods: `table: 0x…` for a table. */
  rawToString(value: LuaValue): string;
  /** `table[key]` with metamethods. */
  index(object: LuaValue, key: LuaValue): LuaValue;
  /** `a < b` with metamethods; raises "attempt to compare …". */
  lessThan(a: LuaValue, b: LuaValue): boolean;
  /** Charges fuel for a builtin's work: about one unit per 16 bytes, or per element. */
  chargeFuel(units: number): void;
  /** The bytecode of a Lua function, for string.dump. */
  dump(fn: LuaFunction): string;
  /**
   * Call this on a string built by concatenation, which V8 may keep as a rope (see value/cons-string.ts). Returns the
   * string.
   */
  trackConcatResult(text: string): string;
  /** The metatable of strings; its __index is the string library. */
  readonly stringMetatable: LuaTable;
}

type Builtin = (...args: LuaValue[]) => LuaResult;

/** Declares that a builtin returns exactly one value whenever it returns. The builtin may still raise an error. */
export function markReturnsOneValue(fn: (...args: LuaValue[]) => LuaValue): Builtin {
  const marked: LuaFunction = fn;
  marked.resultType = 'value';
  return fn;
}

/** Declares that a builtin returns a string whenever it returns. The builtin may still raise an error. */
export function markReturnsString(fn: (...args: LuaValue[]) => string): Builtin {
  const marked: LuaFunction = fn;
  marked.resultType = 'string';
  return fn;
}

/**
 * Declares that a builtin returns a number whenever it returns. The builtin may still raise an error.
 * @param operation the builtin's name in compile/builtin-call.ts, if compiled code can inline it
 */
export function markReturnsNumber(fn: (...args: LuaValue[]) => number, operation?: string): Builtin {
  const marked: LuaFunction = fn;
  marked.resultType = 'number';
  if (operation !== undefined) marked.inlineMathOperation = operation;
  return fn;
}
