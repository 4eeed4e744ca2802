/**
 * How Lua values are represented in JS, and the calling convention for Lua functions and builtins.
 *
 * A Lua function is a JS function with positional arguments. nil is `undefined`, so missing arguments are nil. A
 * function returns a single result as itself, and any other number of results as an array (an array of one is allowed
 * too). Never modify a result array, because it may be shared, as `NO_VALUES` is. runtime/builtin.ts explains how to write
 * builtins.
 *
 * Every Lua function also has a generator form, which can pause at any call or loop iteration. Coroutines and
 * long-running scripts use it. In identifiers, `generator` always means that form, and `plain` means the ordinary
 * function.
 */
import { LuaTable as TableOf } from './lua-table.ts';

/** nil, boolean, number, string (one character per byte), table, function, thread or userdata. */
export type LuaValue = undefined | boolean | number | string | LuaTable | LuaFunction | Coroutine | Userdata;

/** A Lua table of Lua values. */
export type LuaTable = TableOf<LuaValue>;
export const LuaTable = TableOf<LuaValue>;

/** The result of a call: one value, or an array of values. */
export type LuaResult = LuaValue | readonly LuaValue[];

/**
 * A running function in generator form. It yields undefined when a time slice ends, an array for `coroutine.yield`, and
 * a `FreshStackCall` when the JS stack has become too deep.
 */
export type GeneratorOf<Result> = Generator<
  readonly LuaValue[] | FreshStackCall | undefined,
  Result,
  LuaResult
>;
export type LuaGenerator = GeneratorOf<LuaResult>;

/** A request to run a call on a fresh JS stack. runtime/thread.ts runs it and sends the result back. */
export class FreshStackCall {
  readonly generator: LuaGenerator;
  constructor(generator: LuaGenerator) {
    this.generator = generator;
  }
}

/** A Lua function or a builtin. */
export interface LuaFunction {
  (...args: LuaValue[]): LuaResult;
  /**
   * The generator form, created on first use. It is null for a builtin that never calls Lua functions, and so needs
   * none.
   */
  generator?: ((...args: LuaValue[]) => LuaGenerator) | null;
  /** Set for all builtins; `coroutine.create` and `string.dump` do not accept them. */
  isBuiltin?: true;
  /** For a builtin that always returns exactly one value, the type of that value. */
  resultType?: 'value' | 'number' | 'string';
  /**
   * Specialises a builtin for calls whose first argument is this constant string. Returns undefined if there is no
   * faster version.
   */
  specialize?: (first: string) => LuaFunction | undefined;
  /** For a math builtin that compiled code can inline, the name of its operation (see compile/builtin-call.ts). */
  inlineMathOperation?: string;
  /** For a closure that started out interpreted, its compiled equivalent. */
  compiled?: LuaFunction;
  /** Set for coroutine.yield, the only builtin in Lua 5.1 that can yield. */
  canYield?: true;
}

/** Light userdata, such as `cjson.null`. It has an identity but no contents. */
export class Userdata {
  /** The address that `tostring` shows after `userdata: `. */
  readonly address: string;
  metatable: LuaTable | undefined = undefined;
  constructor(address = '(nil)') {
    this.address = address;
  }
}

export type CoroutineStatus = 'suspended' | 'running' | 'normal' | 'dead';

/** A coroutine; runtime/thread.ts runs it. */
export class Coroutine {
  status: CoroutineStatus = 'suspended';
  readonly body: LuaFunction;
  isStarted = false;
  /** The C-call depth at which the coroutine was resumed. It can only yield at that same depth. */
  resumeCallDepth = 0;
  /**
   * The coroutine's stack of generators, its body first. Each runs on a fresh JS stack and waits for the result of the
   * next.
   */
  readonly generatorStack: LuaGenerator[] = [];
  /** The nesting depth of calls within the top generator. */
  generatorNesting = 0;
  constructor(body: LuaFunction) {
    this.body = body;
  }
}

/**
 * The empty result list. It isn't frozen, because a frozen array has a different hidden class, which would slow down
 * every call site.
 */
export const NO_VALUES: readonly LuaValue[] = [];

/** The result of Lua's `type`. */
export function typeName(value: LuaValue): string {
  switch (typeof value) {
    case 'undefined':
      return 'nil';
    case 'object':
      return value instanceof LuaTable ? 'table' : value instanceof Coroutine ? 'thread' : 'userdata';
    default:
      return typeof value;
  }
}

/** Only nil and false are false. */
export function isTruthy(value: LuaValue): boolean {
  return value !== undefined && value !== false;
}

/** Whether a result is an array of values rather than a single value. */
export function isList(result: LuaResult): result is readonly LuaValue[] {
  return Array.isArray(result);
}

/** The first result, or nil if there is none. */
export function firstResult(result: LuaResult): LuaValue {
  return isList(result) ? result[0] : result;
}

/** All results as an array, which must not be changed. */
export function resultsAsArray(result: LuaResult): readonly LuaValue[] {
  return isList(result) ? result : [result];
}
