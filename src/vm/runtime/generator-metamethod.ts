/**
 * Implements indexing (`__index`) and comparison (`__lt`) for builtins that run as generators, so that the metamethods
 * they call can pause. The non-generator versions are methods of `LuaHost`.
 */

import { firstResult, type GeneratorOf, isTruthy, LuaTable, type LuaValue } from '../value/value.ts';
import type { LuaHost } from './builtin.ts';

/** The maximum length of an `__index` chain (MAXTAGLOOP in lvm.c). */
const MAX_METAMETHOD_CHAIN = 100;

/** `object[key]` in a generator. */
export function* indexGenerator(host: LuaHost, object: LuaValue, key: LuaValue): GeneratorOf<LuaValue> {
  let holder = object;
  for (let i = 0; i < MAX_METAMETHOD_CHAIN && holder instanceof LuaTable; i++) {
    const value = holder.get(key);
    if (value !== undefined || holder.metatable === undefined) return value;
    const handler = host.metamethod(holder, '__index');
    if (handler === undefined) return undefined;
    if (typeof handler === 'function') return firstResult(yield* host.callGenerator(handler, holder, key));
    holder = handler;
  }
  return host.index(holder, key);
}

/** `a < b` in a generator. */
export function* lessThanGenerator(host: LuaHost, a: LuaValue, b: LuaValue): GeneratorOf<boolean> {
  if (typeof a === 'object' && typeof b === 'object') {
    const handler = host.metamethod(a, '__lt');
    if (handler !== undefined && handler === host.metamethod(b, '__lt'))
      return isTruthy(firstResult(yield* host.callGenerator(handler, a, b)));
  }
  return host.lessThan(a, b);
}
