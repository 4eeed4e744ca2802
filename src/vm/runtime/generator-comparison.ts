/**
 * Generator forms of the operations that have more to do after a metamethod returns: comparisons, and concatenating
 * several values. Each returns either its result or a generator that produces it.
 */
import { type GeneratorOf, isTruthy, type LuaTable, type LuaValue } from '../value/value.ts';
import { type Arithmetic, firstConcatRegister } from './arithmetic.ts';
import { type CallDispatcher, GeneratorClass } from './call.ts';
import type { Site, State } from './state.ts';

interface ComparisonContext {
  readonly state: State;
  readonly calls: CallDispatcher;
  /** The arithmetic operations for Lua code that runs as a generator. Their metamethod calls may return generators. */
  readonly arithmetic: Arithmetic;
  /** The ordinary arithmetic operations, whose metamethod calls never return generators. */
  readonly plainArithmetic: Arithmetic;
}

/** Returns the operations under the names that compiled code uses. */
export function generatorComparisonBindings({
  state,
  calls,
  arithmetic,
  plainArithmetic,
}: ComparisonContext): Readonly<Record<string, unknown>> {
  function* truthOf(handler: LuaValue, a: LuaValue, b: LuaValue, site: Site): GeneratorOf<boolean> {
    const value: unknown = calls.resumableMetacall(handler, a, b, undefined, site);
    return isTruthy(
      value instanceof GeneratorClass ? yield* value as GeneratorOf<LuaValue> : (value as LuaValue),
    );
  }

  function* notLess(handler: LuaValue, a: LuaValue, b: LuaValue, site: Site): GeneratorOf<boolean> {
    return !(yield* truthOf(handler, b, a, site));
  }

  function* joined(values: readonly LuaValue[], site: Site): GeneratorOf<LuaValue> {
    const base = firstConcatRegister(values, site);
    let result = values.at(-1);
    for (let i = values.length - 2; i >= 0; i--) {
      const value: unknown = arithmetic.concatRegisters(values[i], result, site, base + i);
      result = value instanceof GeneratorClass ? yield* value as GeneratorOf<LuaValue> : (value as LuaValue);
    }
    return result;
  }

  return {
    equalTables(a: LuaTable, b: LuaValue, site: Site): boolean | GeneratorOf<boolean> {
      const handler = plainArithmetic.equalityHandler(a, b);
      return handler !== undefined && truthOf(handler, a, b, site);
    },
    less(a: LuaValue, b: LuaValue, site: Site): boolean | GeneratorOf<boolean> {
      const handler = typeof a === 'object' ? plainArithmetic.orderHandler(a, b, '__lt') : undefined;
      return handler === undefined ? plainArithmetic.less(a, b, site) : truthOf(handler, a, b, site);
    },
    lessEqual(a: LuaValue, b: LuaValue, site: Site): boolean | GeneratorOf<boolean> {
      if (typeof a !== 'object') return plainArithmetic.lessEqual(a, b, site);
      const handler = plainArithmetic.orderHandler(a, b, '__le');
      if (handler !== undefined) return truthOf(handler, a, b, site);
      const reverse = plainArithmetic.orderHandler(b, a, '__lt');
      return reverse === undefined ? plainArithmetic.lessEqual(a, b, site) : notLess(reverse, a, b, site);
    },
    concatAll(values: readonly LuaValue[], site: Site): LuaValue | GeneratorOf<LuaValue> {
      const isPlain = !state.isResumable || values.every((value) => typeof value !== 'object');
      return isPlain ? plainArithmetic.concatAll(values, site) : joined(values, site);
    },
  };
}
