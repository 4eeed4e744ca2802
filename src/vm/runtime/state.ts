/**
 * The state that a VM's compiled code, runtime and builtins share. Compiled code accesses the public fields directly,
 * so if you rename one, also update the JS that compile/ generates.
 */
import { isRangeError } from '../../base/error.ts';
import type { Proto } from '../code/proto.ts';
import { ChunkRegistry, type HandledError, siteOfLevel } from '../error/call-stack.ts';
import { LuaError, type LuaPosition, RunAbort, StackRecorder } from '../error/error.ts';
import { ConsStringBudget, MAX_UNTRACKED_LENGTH } from '../value/cons-string.ts';
import { FixedGlobals } from '../value/fixed-globals.ts';
import {
  type Coroutine,
  type LuaFunction,
  type LuaGenerator,
  LuaTable,
  type LuaValue,
} from '../value/value.ts';
import { calleeName } from './value-name.ts';

/** A call site: an instruction that calls a function or may raise an error, with its position in the source. */
export class Site {
  readonly proto: Proto;
  readonly pc: number;
  /** Inline cache for a table access with a constant key: the index in the node array where the key was last found. */
  place = 0;
  #prefix: string | undefined = undefined;
  #position: LuaPosition | undefined = undefined;

  constructor(proto: Proto, pc: number) {
    this.proto = proto;
    this.pc = pc;
  }

  get position(): LuaPosition {
    this.#position ??= { source: this.proto.displayName, line: this.proto.lines[this.pc]! };
    return this.#position;
  }

  /** The prefix for error messages: `source:line: `. */
  get errorPrefix(): string {
    this.#prefix ??= `${this.proto.displayName}:${this.position.line}: `;
    return this.#prefix;
  }
}

/** An upvalue: a variable that closures capture. `v` is its value. */
export class Box {
  v: LuaValue;
  constructor(v: LuaValue) {
    this.v = v;
  }
}

/**
 * A tail call that is returned for the caller to execute, so that the stack doesn't grow. With `error` set, it is
 * instead an error that is returned up to `pcall`, which takes 0.1 µs compared with 0.7 µs for a JS exception.
 *
 * It extends Array so that compiled code only has to check results that are arrays. Code that can't propagate it calls
 * `Calls.finish`, which makes the call or throws the error.
 */
export class TailCall extends Array<LuaValue> {
  error: LuaError | undefined = undefined;
  callee: LuaValue = undefined;
  args: readonly LuaValue[] = [];
  site: Site | undefined = undefined;
}

/**
 * Wraps an error so that it can be returned instead of thrown. `site` is the call site of the running builtin, or the
 * site of the operation that failed.
 */
export function toReturnedError(error: LuaError, site: Site | undefined): TailCall {
  const call = new TailCall();
  call.error = error;
  call.site = site;
  return call;
}

/** A function prototype that has been loaded into a VM, together with a factory for the function's generator form. */
export interface LoadedFunction {
  readonly proto: Proto;
  /** Creates the generator form of the closure with these upvalues. */
  makeGenerator(upvalues: readonly Box[]): (...args: LuaValue[]) => LuaGenerator;
}

export interface ClosureInternals {
  readonly loadedFunction: LoadedFunction;
  readonly upvalues: readonly Box[];
}

/** The amount of fuel per refill when no limit applies. */
export const DEFAULT_FUEL = 2 ** 30;

/** Number of instructions per unit of fuel. */
const INSTRUCTIONS_PER_FUEL_UNIT = 32;

/** The fuel cost of a function call or loop iteration with this many instructions. */
export function fuelFor(instructions: number): number {
  return Math.max(1, Math.ceil(instructions / INSTRUCTIONS_PER_FUEL_UNIT));
}

/** After this many tail calls, one is returned to the caller to execute (a trampoline), which unwinds the JS stack. */
export const TAIL_CALLS_PER_TRAMPOLINE = 200;

/** Maximum nesting of generators before the next call is moved to a fresh JS stack (see `FreshStackCall`). */
export const MAX_GENERATOR_NESTING = 200;

/** LUAI_MAXCCALLS: the maximum depth of "C calls", which are calls made by builtins and metamethods. */
export const MAX_C_CALL_DEPTH = 200;
/** The maximum C-call depth while an error handler runs (LUA_ERRERR in luaD_call). */
export const MAX_HANDLER_DEPTH = MAX_C_CALL_DEPTH + MAX_C_CALL_DEPTH / 8;

export class State {
  /** Decremented by every call and loop iteration. When it drops below zero, `spend` is called. */
  fuel = DEFAULT_FUEL;
  /** The site of the current call, or undefined if the caller is a builtin. */
  at: Site | undefined = undefined;
  tail = TAIL_CALLS_PER_TRAMPOLINE;
  /** The current C-call depth: nested calls made by builtins and metamethods. */
  depth = 0;
  /** The current depth of nested generators on this JS stack. */
  nesting = 0;
  /** Resumable mode: all functions run as generators, so the run can pause at any fuel check (see thread.ts). */
  isResumable = false;
  /** If this is set while a run is paused, it is thrown when the run resumes, which terminates the run. */
  pendingAbort: RunAbort | undefined = undefined;
  current: Coroutine | undefined = undefined;
  /** The globals table, preallocated to the same size as in C Lua. */
  readonly globals = new LuaTable(0, 2);
  readonly stringMetatable = new LuaTable();
  readonly fixedGlobals = new FixedGlobals(this.globals, this.stringMetatable);
  readonly consStrings = new ConsStringBudget();
  readonly recorder = new StackRecorder();
  readonly chunks = new ChunkRegistry<Site>();
  /**
   * While an `xpcall` handler runs, the call stack of the code that raised the error. If handlers are nested, it
   * belongs to the innermost one. Undefined outside a handler.
   */
  handledError: HandledError | undefined = undefined;
  /**
   * Called when the fuel runs out. Returns more fuel, or throws a `RunAbort`. In a sliced run, returning 0 ends the
   * slice.
   */
  onFuelExhausted: () => number = () => DEFAULT_FUEL;
  /**
   * Called when the JS stack overflows. Returns a `RunAbort` to end the run, or undefined to raise Lua's "stack
   * overflow".
   */
  onStackOverflow: () => RunAbort | undefined = () => undefined;
  /** Converts an error value to the results of a failed `pcall`. */
  toPcallFailureResults: (value: LuaValue) => readonly LuaValue[] = (value) => [false, value];
  #isInspectingClosure = false;
  #inspectedClosure: ClosureInternals | undefined = undefined;

  /**
   * Refills the fuel. `at` is the location in the Lua code that is running. Inside a builtin, it is the location from
   * which the builtin was called.
   */
  spend(at: Site | undefined = this.at): void {
    try {
      this.fuel = this.onFuelExhausted();
    } catch (thrown) {
      if (thrown instanceof RunAbort) thrown.position ??= at?.position;
      throw thrown;
    }
  }

  /**
   * Call this on a string built by concatenation (see value/cons-string.ts). If it has to be flattened, that costs one
   * unit of fuel per 16 bytes.
   */
  trackConcatResult(text: string, at: Site | undefined = this.at): string {
    if (text.length <= MAX_UNTRACKED_LENGTH || !this.consStrings.exceedsBudget(text)) return text;
    this.fuel -= text.length >> 4;
    if (this.fuel < 0) this.spend(at);
    return text;
  }

  /**
   * Called by generator code when the fuel runs out. If this returns true, the generator must yield and then call
   * `wake`.
   */
  pause(at: Site): boolean {
    this.spend(at);
    return this.isResumable && this.fuel <= 0;
  }

  /**
   * Called by generator code when it resumes after a pause.
   * @throws RunAbort if the run has been terminated
   */
  wake(at: Site): void {
    const { pendingAbort } = this;
    if (pendingAbort === undefined) return;
    this.pendingAbort = undefined;
    pendingAbort.position ??= at.position;
    throw pendingAbort;
  }

  /**
   * Called on function entry when the fuel has run out. Returns true if `inspectClosure` is inspecting the closure, in which
   * case the function must return without running.
   */
  enter(loadedFunction: LoadedFunction, upvalues: readonly Box[]): boolean {
    if (!this.#isInspectingClosure) {
      this.spend();
      return false;
    }
    this.#isInspectingClosure = false;
    this.#inspectedClosure = { loadedFunction, upvalues };
    return true;
  }

  /** Returns a function's generator form, creating it on first use. Returns null for a builtin with only one form. */
  generatorOf(fn: LuaFunction): ((...args: LuaValue[]) => LuaGenerator) | null {
    if (fn.generator !== undefined) return fn.generator;
    const { loadedFunction, upvalues } = this.inspectClosure(fn);
    return (fn.generator = loadedFunction.makeGenerator(upvalues));
  }

  /**
   * Returns the `LoadedFunction` and upvalues of a Lua closure (not a builtin). Only the closure itself can reach them, so it is
   * called with no fuel left. It then passes them to `enter` and returns without running.
   */
  inspectClosure(fn: LuaFunction): ClosureInternals {
    const fuel = this.fuel;
    this.fuel = 0;
    this.#isInspectingClosure = true;
    fn();
    this.fuel = fuel;
    const revealed = this.#inspectedClosure;
    this.#inspectedClosure = undefined;
    if (revealed === undefined) throw new Error('a JS function became a Lua value without being registered');
    return revealed;
  }

  /**
   * Increments the C-call depth for a call made by a builtin or metamethod. Code that catches an error must restore
   * `depth`.
   * @param caller the builtin's call site, which becomes the error's position but isn't part of its message
   */
  enterCCall(caller?: Site): void {
    if (++this.depth < MAX_C_CALL_DEPTH) return;
    if (this.depth === MAX_C_CALL_DEPTH) {
      const error = new LuaError('C stack overflow', 'position');
      error.position = caller?.position;
      throw error;
    }
    if (this.depth >= MAX_HANDLER_DEPTH) throw new LuaError('error in error handling');
  }

  /**
   * Like `enterCCall`, for `coroutine.resume`. lua_resume allows one more level than a call does, and its error has no
   * position.
   */
  enterCCallForResume(): void {
    if (this.depth >= MAX_C_CALL_DEPTH) throw new LuaError('C stack overflow');
    this.depth++;
  }

  /** Converts a caught exception to a finished Lua error. Rethrows anything else, such as a `RunAbort`. */
  toLuaError(thrown: unknown): LuaError {
    if (thrown instanceof LuaError) return this.finalizeError(thrown);
    if (isRangeError(thrown)) {
      const isStack = thrown.message.includes('call stack');
      const unwind = isStack ? this.onStackOverflow() : undefined;
      if (unwind !== undefined) throw unwind;
      return this.finalizeError(
        new LuaError(isStack ? 'stack overflow' : 'not enough memory', isStack ? 'position' : 'nothing'),
      );
    }
    throw thrown;
  }

  /**
   * Converts an exception that is leaving the VM to a finished Lua error. If the exception can't be converted, it is
   * returned, whereas `toLuaError` would rethrow it.
   */
  toOutgoingError(thrown: unknown): unknown {
    try {
      return this.toLuaError(thrown);
    } catch (other) {
      return other;
    }
  }

  /** Finishes an error's message by adding the position and, for a bad argument, the function's name. */
  finalizeError(error: LuaError): LuaError {
    const site = this.at;
    if (error.position === undefined && site !== undefined) error.position = site.position;
    if (error.pendingPrefix === 'argument')
      error.value = this.#formatBadArgument(error.value as string, error.badArgumentPosition);
    if (error.pendingPrefix !== 'nothing')
      error.value = `${this.errorPrefixForSite(site)}${String(error.value)}`;
    error.pendingPrefix = 'nothing';
    return error;
  }

  /** The "source:line: " prefix for a site, or '' outside Lua code (luaL_where). */
  errorPrefixForSite(site: Site | undefined): string {
    return site === undefined ? '' : site.errorPrefix;
  }

  /**
   * The "source:line: " prefix for a stack level. Level 1 is the running builtin's caller, and level 2 is that
   * function's caller.
   */
  errorPrefixForLevel(level: number): string {
    return this.errorPrefixForSite(siteOfLevel(this, level));
  }

  /** Builds a "bad argument" message with the name that the caller used for the function (luaL_argerror). */
  #formatBadArgument(message: string, argument: number): string {
    const callee = this.at && calleeName(this.at.proto, this.at.pc);
    if (callee === undefined) return `bad argument #${argument} to '?' (${message})`;
    if (callee.kind !== 'method') return `bad argument #${argument} to '${callee.name}' (${message})`;
    if (argument === 1) return `calling '${callee.name}' on bad self (${message})`;
    return `bad argument #${argument - 1} to '${callee.name}' (${message})`;
  }
}

/**
 * Creates the error for a failed Lua operation (luaG_runerror). The caller throws it, because V8 never optimises a
 * function that always throws. error/call-stack.ts recognises this function by name.
 */
export function errorAt(site: Site, message: string): LuaError {
  const error = new LuaError(site.errorPrefix + message);
  error.position = site.position;
  error.isFromVmInstruction = true;
  return error;
}
