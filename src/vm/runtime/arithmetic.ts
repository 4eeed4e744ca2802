/**
 * The slow paths for arithmetic, comparison, concatenation and length: string-to-number coercion, metamethods and
 * errors.
 */

import { argB, argC } from '../code/proto.ts';
import { LuaError } from '../error/error.ts';
import { power } from '../libm/power.ts';
import { numberToString, toNumber } from '../value/number.ts';
import { firstResult, isTruthy, LuaTable, type LuaValue, typeName } from '../value/value.ts';
import type { CallDispatcher, Metacall } from './call.ts';
import { errorAt, type Site, type State } from './state.ts';
import { operandName, registerName } from './value-name.ts';

type BinaryOperation = (a: LuaValue, b: LuaValue, site: Site) => LuaValue;

function isStringOrNumber(value: LuaValue): value is string | number {
  return typeof value === 'string' || typeof value === 'number';
}

export class Arithmetic {
  readonly #state: State;
  readonly #calls: CallDispatcher;
  readonly #callMetamethod: Metacall;
  readonly add: BinaryOperation;
  readonly sub: BinaryOperation;
  readonly mul: BinaryOperation;
  readonly div: BinaryOperation;
  readonly mod: BinaryOperation;
  readonly pow: BinaryOperation;

  constructor(state: State, calls: CallDispatcher, callMetamethod: Metacall) {
    this.#state = state;
    this.#calls = calls;
    this.#callMetamethod = callMetamethod;
    this.add = this.#makeOperator('__add', (a, b) => a + b);
    this.sub = this.#makeOperator('__sub', (a, b) => a - b);
    this.mul = this.#makeOperator('__mul', (a, b) => a * b);
    this.div = this.#makeOperator('__div', (a, b) => a / b);
    this.mod = this.#makeOperator('__mod', (a, b) => a - Math.floor(a / b) * b);
    this.pow = this.#makeOperator('__pow', power);
  }

  #makeOperator(event: string, compute: (a: number, b: number) => number): BinaryOperation {
    return (a, b, site) => {
      const left = toNumber(a);
      const right = left === undefined ? undefined : toNumber(b);
      if (left !== undefined && right !== undefined) return compute(left, right);
      const handler = this.#findMetamethod(a, b, event);
      if (handler !== undefined) return this.#callMetamethod(handler, a, b, undefined, site);
      const side = left === undefined ? 'left' : 'right';
      const name = operandName(site.proto, site.pc, side);
      throw this.#calls.typeError(site, 'perform arithmetic on', side === 'left' ? a : b, name);
    };
  }

  /** The metamethod of the first operand, or else of the second. */
  #findMetamethod(a: LuaValue, b: LuaValue, event: string): LuaValue {
    return this.#calls.metamethod(a, event) ?? this.#calls.metamethod(b, event);
  }

  negate(a: LuaValue, site: Site): LuaValue {
    const number = toNumber(a);
    if (number !== undefined) return -number;
    const handler = this.#calls.metamethod(a, '__unm');
    if (handler !== undefined) return this.#callMetamethod(handler, a, a, undefined, site);
    throw this.#calls.typeError(site, 'perform arithmetic on', a, operandName(site.proto, site.pc, 'left'));
  }

  /** `#` for a value that is neither a table nor a string. */
  len(a: LuaValue, site: Site): LuaValue {
    const handler = this.#calls.metamethod(a, '__len');
    if (handler !== undefined) return this.#callMetamethod(handler, a, undefined, undefined, site);
    throw this.#calls.typeError(site, 'get length of', a, operandName(site.proto, site.pc, 'left'));
  }

  concat(a: LuaValue, b: LuaValue, site: Site): LuaValue {
    return this.concatRegisters(a, b, site, argB(site.proto.code[site.pc]!));
  }

  concatAll(values: readonly LuaValue[], site: Site): LuaValue {
    const base = firstConcatRegister(values, site);
    let result = values.at(-1);
    for (let i = values.length - 2; i >= 0; i--)
      result = this.concatRegisters(values[i], result, site, base + i);
    return result;
  }

  /**
   * Concatenates two values. `a` is in register number `register`, and `b` is in the next register. Error messages use
   * these numbers to find the name of the invalid operand.
   */
  concatRegisters(a: LuaValue, b: LuaValue, site: Site, register: number): LuaValue {
    if (isStringOrNumber(a) && isStringOrNumber(b)) {
      const text = `${typeof a === 'string' ? a : numberToString(a)}${typeof b === 'string' ? b : numberToString(b)}`;
      return this.#state.trackConcatResult(text, site);
    }
    const handler = this.#findMetamethod(a, b, '__concat');
    if (handler !== undefined) return this.#callMetamethod(handler, a, b, undefined, site);
    const isRight = isStringOrNumber(a);
    const name = registerName(site.proto, site.pc, isRight ? register + 1 : register);
    throw this.#calls.typeError(site, 'concatenate', isRight ? b : a, name);
  }

  /**
   * Evaluates `a == b` when `a` is a table and `b` is not that same table. The result is false unless both are tables
   * with the same `__eq` metamethod, which then decides.
   */
  equalTables(a: LuaTable, b: LuaValue, site: Site): boolean {
    const handler = this.equalityHandler(a, b);
    return handler !== undefined && isTruthy(this.#callMetamethod(handler, a, b, undefined, site));
  }

  /** The `__eq` metamethod, if both tables have the same one. */
  equalityHandler(a: LuaValue, b: LuaValue): LuaValue {
    if (!(a instanceof LuaTable) || !(b instanceof LuaTable)) return undefined;
    const handler = a.metatable?.get('__eq');
    return handler !== undefined && handler === b.metatable?.get('__eq') ? handler : undefined;
  }

  less(a: LuaValue, b: LuaValue, site: Site | undefined): boolean {
    if (typeof a === 'number' && typeof b === 'number') return a < b;
    if (typeof a === 'string' && typeof b === 'string') return a < b;
    const result = this.#callOrderMetamethod(a, b, '__lt', site);
    if (result === undefined) throw orderError(a, b, site);
    return result;
  }

  lessEqual(a: LuaValue, b: LuaValue, site: Site): boolean {
    if (typeof a === 'number' && typeof b === 'number') return a <= b;
    if (typeof a === 'string' && typeof b === 'string') return a <= b;
    const direct = this.#callOrderMetamethod(a, b, '__le', site);
    if (direct !== undefined) return direct;
    const reverse = this.#callOrderMetamethod(b, a, '__lt', site);
    if (reverse === undefined) throw orderError(a, b, site);
    return !reverse;
  }

  /** Calls `__lt` or `__le` if both operands have the same metamethod (call_orderTM). Otherwise returns undefined. */
  #callOrderMetamethod(a: LuaValue, b: LuaValue, event: string, site: Site | undefined): boolean | undefined {
    const handler = this.orderHandler(a, b, event);
    if (handler === undefined) return undefined;
    if (site === undefined) return isTruthy(firstResult(this.#calls.fromBuiltin(handler, a, b)));
    return isTruthy(this.#callMetamethod(handler, a, b, undefined, site));
  }

  /** The `__lt` or `__le` metamethod, if both operands have the same one. */
  orderHandler(a: LuaValue, b: LuaValue, event: string): LuaValue {
    if (typeName(a) !== typeName(b)) return undefined;
    const handler = this.#calls.metamethod(a, event);
    return handler === this.#calls.metamethod(b, event) ? handler : undefined;
  }
}

/** The register of the first value of a CONCAT. */
export function firstConcatRegister(values: readonly LuaValue[], site: Site): number {
  return argC(site.proto.code[site.pc]!) - values.length + 1;
}

/** The "attempt to compare" error (luaG_ordererror). It has no position if a builtin made the comparison. */
function orderError(a: LuaValue, b: LuaValue, site: Site | undefined): LuaError {
  const [left, right] = [typeName(a), typeName(b)];
  const message = left === right ? `two ${left} values` : `${left} with ${right}`;
  const text = `attempt to compare ${message}`;
  return site === undefined ? new LuaError(text) : errorAt(site, text);
}

/** Converts the start, limit and step of a numeric `for` to numbers. */
export function prepareFor(start: LuaValue, limit: LuaValue, step: LuaValue, site: Site): readonly number[] {
  const numbers = [toNumber(start), toNumber(limit), toNumber(step)];
  const names = ['initial value', 'limit', 'step'];
  return numbers.map((number, i) => {
    if (number === undefined) throw errorAt(site, `'for' ${names[i]} must be a number`);
    return number;
  });
}
