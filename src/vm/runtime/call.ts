/**
 * The calls that compiled code doesn't make inline: calls through `__call`, calls from builtins, metamethod calls,
 * trampolined tail calls, and starting a function's generator form.
 */
import { LuaError } from '../error/error.ts';
import {
  firstResult,
  type GeneratorOf,
  type LuaFunction,
  type LuaGenerator,
  type LuaResult,
  LuaTable,
  type LuaValue,
  typeName,
  Userdata,
} from '../value/value.ts';
import {
  errorAt,
  type Site,
  type State,
  TAIL_CALLS_PER_TRAMPOLINE,
  TailCall,
  toReturnedError,
} from './state.ts';
import { calleeName, iteratorName, type ValueName } from './value-name.ts';

/** The class of all generator objects, for `instanceof`. */
export const GeneratorClass: { new (): LuaGenerator } = makeGeneratorClass();

function makeGeneratorClass(): { new (): LuaGenerator } {
  const generator = (function* (): Generator {})();
  const Class = function (this: unknown): void {};
  Class.prototype = Object.getPrototypeOf(Object.getPrototypeOf(generator));
  return Class as unknown as { new (): LuaGenerator };
}

/**
 * Calls a metamethod for an operation and returns its first result. The generator variant (`Calls.metaGenerator`) may
 * return a generator instead, which the compiled code then runs to get the result.
 */
export type Metacall = (handler: LuaValue, a: LuaValue, b: LuaValue, c: LuaValue, site: Site) => LuaValue;

/** The most consecutive tail calls that count as separate stack levels for the `level` argument of `error`. */
const MAX_SHOWN_TAIL_CALLS = 8;

export class CallDispatcher {
  readonly #state: State;

  constructor(state: State) {
    this.#state = state;
  }

  metatableOf(value: LuaValue): LuaTable | undefined {
    if (value instanceof LuaTable || value instanceof Userdata) return value.metatable;
    return typeof value === 'string' ? this.#state.stringMetatable : undefined;
  }

  metamethod(value: LuaValue, name: string): LuaValue {
    return this.metatableOf(value)?.get(name);
  }

  /** Creates the error "attempt to <action> a <type> value", including the variable's name if it is known. */
  typeError(site: Site, action: string, value: LuaValue, name: ValueName | undefined): LuaError {
    const what = name === undefined ? 'a' : `${name.kind} '${name.name}' (a`;
    return errorAt(
      site,
      `attempt to ${action} ${what} ${typeName(value)} value${name === undefined ? '' : ')'}`,
    );
  }

  /** Calls any value from Lua code, using `__call` if it isn't a function. */
  callValue(callee: LuaValue, args: readonly LuaValue[], site: Site): LuaResult {
    if (typeof callee === 'function') return callee(...args);
    const handler = this.metamethod(callee, '__call');
    if (typeof handler === 'function') return handler(callee, ...args);
    return toReturnedError(this.typeError(site, 'call', callee, calleeName(site.proto, site.pc)), site);
  }

  /** Calls the iterator of a generic `for`. */
  callIterator(callee: LuaValue, state: LuaValue, control: LuaValue, site: Site): LuaResult {
    this.#state.enterCCall();
    let result: LuaResult;
    if (typeof callee === 'function') result = callee(state, control);
    else result = this.#iteratorOf(callee, site)(callee, state, control);
    if (Array.isArray(result)) result = this.finish(result);
    this.#state.depth--;
    return result;
  }

  /** The generator form of `callIterator`. */
  callIteratorGenerator(
    callee: LuaValue,
    state: LuaValue,
    control: LuaValue,
    site: Site,
  ): LuaResult | LuaGenerator {
    if (!this.#state.isResumable) return this.callIterator(callee, state, control, site);
    this.#state.enterCCall();
    const begun =
      typeof callee === 'function'
        ? this.beginFunctionCall(callee, [state, control])
        : this.beginFunctionCall(this.#iteratorOf(callee, site), [callee, state, control]);
    // Undo `enterCCall`. A builtin iterator has already finished, and for a Lua iterator `#driveWithoutYield` increments the depth
    // again while it runs.
    this.#state.depth--;
    return begun instanceof GeneratorClass || begun instanceof TailCall
      ? this.#driveWithoutYield(begun)
      : begun;
  }

  #iteratorOf(callee: LuaValue, site: Site): LuaFunction {
    const handler = this.metamethod(callee, '__call');
    if (typeof handler === 'function') return handler;
    throw this.typeError(site, 'call', callee, iteratorName(site.proto, site.pc));
  }

  /**
   * Runs a started call one C-call level deeper, so that it can't yield. As in Lua 5.1, a coroutine can't yield across
   * a C call.
   */
  *#driveWithoutYield(begun: LuaResult | LuaGenerator): LuaGenerator {
    this.#state.enterCCall();
    const result = yield* this.driveToCompletion(begun);
    this.#state.depth--;
    return result;
  }

  /** Runs a started call to completion in generator form, including any tail calls that it ends with. */
  *driveToCompletion(begun: LuaResult | LuaGenerator): LuaGenerator {
    let result = begun;
    while (result instanceof GeneratorClass || result instanceof TailCall)
      result = result instanceof TailCall ? this.beginTailCallChain(result) : yield* result as LuaGenerator;
    return result as LuaResult;
  }

  /** Calls a metamethod for an operation at `site`. */
  callMetamethod(handler: LuaValue, a: LuaValue, b: LuaValue, c: LuaValue, site: Site): LuaResult {
    const state = this.#state;
    state.at = site;
    state.enterCCall();
    let result: LuaResult;
    if (typeof handler === 'function') result = handler(a, b, c);
    else result = this.callValue(handler, [a, b, c], site);
    if (Array.isArray(result)) result = this.finish(result);
    state.depth--;
    return result;
  }

  readonly plainMetacall: Metacall = (handler, a, b, c, site) =>
    firstResult(this.callMetamethod(handler, a, b, c, site));

  readonly resumableMetacall: Metacall = (handler, a, b, c, site) => {
    if (!this.#state.isResumable) return firstResult(this.callMetamethod(handler, a, b, c, site));
    return this.#metacallGenerator(handler, [a, b, c], site) as unknown as LuaValue;
  };

  *#metacallGenerator(handler: LuaValue, args: LuaValue[], site: Site): GeneratorOf<LuaValue> {
    this.#state.at = site;
    return firstResult(yield* this.#driveWithoutYield(this.beginCall(handler, args, site)));
  }

  /** Calls a value on behalf of a builtin (`LuaHost.call`). */
  fromBuiltin(callee: LuaValue, ...args: LuaValue[]): LuaResult {
    return this.#callNested(callee, args);
  }

  /** Calls an `xpcall` handler. error/call-stack.ts recognises this method by name. */
  asHandler(handler: LuaFunction, value: LuaValue): LuaResult {
    return this.#callNested(handler, [value]);
  }

  #callNested(callee: LuaValue, args: LuaValue[]): LuaResult {
    const state = this.#state;
    const at = state.at;
    state.at = undefined;
    state.enterCCall(at);
    const fn = this.resolveCallable(callee, args);
    let result: LuaResult = args.length === 0 ? fn() : fn(...args);
    if (Array.isArray(result)) result = this.finish(result);
    state.depth--;
    state.at = at;
    return result;
  }

  /** Calls a value from outside the VM. This is the bottom of a Lua call stack. */
  fromOutside(callee: LuaValue, args: readonly LuaValue[]): LuaResult {
    // Copy the arguments only if the callee isn't a function, because `__call` then prepends to them.
    return this.#callNested(callee, typeof callee === 'function' ? (args as LuaValue[]) : [...args]);
  }

  /**
   * Like `fromBuiltin` for two arguments, but without allocating an array, because `table.sort` calls its comparator
   * very often.
   */
  pairFromBuiltin(callee: LuaFunction, a: LuaValue, b: LuaValue): LuaResult {
    const state = this.#state;
    const at = state.at;
    state.at = undefined;
    state.enterCCall(at);
    let result: LuaResult = callee(a, b);
    if (Array.isArray(result)) result = this.finish(result);
    state.depth--;
    state.at = at;
    return result;
  }

  /** Calls a value on behalf of a builtin's generator form (`LuaHost.callGenerator`). */
  *generatorFromBuiltin(callee: LuaValue, ...args: LuaValue[]): LuaGenerator {
    return yield* this.#callNestedGenerator(callee, args);
  }

  /** The generator form of `asHandler`. */
  *generatorAsHandler(handler: LuaFunction, value: LuaValue): LuaGenerator {
    return yield* this.#callNestedGenerator(handler, [value]);
  }

  *#callNestedGenerator(callee: LuaValue, args: LuaValue[]): LuaGenerator {
    const state = this.#state;
    const at = state.at;
    state.at = undefined;
    state.enterCCall(at);
    const result = yield* this.driveToCompletion(
      this.beginFunctionCall(this.resolveCallable(callee, args), args),
    );
    state.depth--;
    state.at = at;
    return result;
  }

  /** Resolves a value to the function to call. For `__call`, the value is prepended to `args`. */
  resolveCallable(callee: LuaValue, args: LuaValue[]): LuaFunction {
    if (typeof callee === 'function') return callee;
    const handler = this.metamethod(callee, '__call');
    if (typeof handler !== 'function') throw new LuaError(`attempt to call a ${typeName(callee)} value`);
    args.unshift(callee);
    return handler;
  }

  deferTailCall(callee: LuaValue, args: readonly LuaValue[], site: Site): TailCall {
    this.#state.tail = TAIL_CALLS_PER_TRAMPOLINE;
    const call = new TailCall();
    call.callee = callee;
    call.args = args;
    call.site = site;
    return call;
  }

  /** The trampoline: executes returned tail calls until one produces a real result, and throws returned errors. */
  finish(result: LuaResult): LuaResult {
    let current = result;
    while (current instanceof TailCall) {
      this.#state.at = current.site;
      if (current.error !== undefined) throw current.error;
      current = this.callValue(current.callee, current.args, current.site as Site);
    }
    return current;
  }

  finishToFirstValue(result: LuaResult): LuaValue {
    return firstResult(this.finish(result));
  }

  /** Starts a call in generator form. Returns its result, or the callee's generator for the caller to run. */
  beginCall(callee: LuaValue, args: LuaValue[], site: Site): LuaResult | LuaGenerator {
    if (typeof callee === 'function') return this.beginFunctionCall(callee, args);
    const handler = this.metamethod(callee, '__call');
    if (typeof handler === 'function') return this.beginFunctionCall(handler, [callee, ...args]);
    throw this.typeError(site, 'call', callee, calleeName(site.proto, site.pc));
  }

  beginFunctionCall(fn: LuaFunction, args: readonly LuaValue[]): LuaResult | LuaGenerator {
    const state = this.#state;
    const generator = fn.generator === undefined ? state.generatorOf(fn) : fn.generator;
    return generator === null || (fn.isBuiltin && !fn.canYield && !state.isResumable)
      ? fn(...args)
      : generator(...args);
  }

  /** Starts the call that a function has returned as a `TailCall`, using the callee's generator form. */
  beginTailCallChain(call: TailCall): LuaResult | LuaGenerator {
    const begun = this.#beginTailCall(call);
    return begun instanceof GeneratorClass
      ? this.restarted(begun as LuaGenerator, MAX_SHOWN_TAIL_CALLS)
      : begun;
  }

  /**
   * Runs a chain of tail calls in generator form. It recurses for up to `room` of them, so that each has its own JS
   * frame, which error/call-stack.ts counts by this method's name.
   */
  *restarted(generator: LuaGenerator, room: number): LuaGenerator {
    let result: LuaResult | LuaGenerator = yield* generator;
    while (result instanceof TailCall) {
      const next = this.#beginTailCall(result);
      if (!(next instanceof GeneratorClass)) return next as LuaResult;
      result = yield* room > 1 ? this.restarted(next as LuaGenerator, room - 1) : (next as LuaGenerator);
    }
    return result;
  }

  #beginTailCall(call: TailCall): LuaResult | LuaGenerator {
    this.#state.at = call.site;
    if (call.error !== undefined) throw call.error;
    return this.beginCall(call.callee, [...call.args], call.site as Site);
  }
}
