/**
 * Lua errors as JS exceptions. `LuaError` doesn't extend `Error`, because capturing a stack trace takes V8 17 µs.
 *
 * Some messages start with a position, or contain the function's name as its caller wrote it. These parts are filled in
 * where the error is caught (runtime/state.ts), because only that code knows the call site.
 */

import { type LuaValue, typeName } from '../value/value.ts';
import { CapturedErrorStack, type InterpretedCall } from './call-stack.ts';

/**
 * In each run, only this many errors inside `xpcall` capture the whole stack, because each capture takes 60 to 400 µs.
 * Later errors capture only the innermost few calls. For comparison, an error handler that keeps failing is called 200
 * times, each time with a new error.
 */
const MAX_FULL_STACK_CAPTURES = 500;

/**
 * Captures the stack of errors raised inside `xpcall`, because its handler may ask for the calls that led to the error.
 */
export class StackRecorder {
  /** The innermost interpreted call. */
  innermostInterpretedCall: InterpretedCall | undefined = undefined;
  /** The number of interpreted calls on the stack. */
  interpretedCallDepth = 0;
  #activeXpcallCount = 0;
  #captureCount = 0;

  /** Call this at the start of each run. */
  beginRun(): void {
    this.#captureCount = 0;
  }

  /** Call this when an `xpcall` starts, and `leaveXpcall` when it ends. */
  enterXpcall(): void {
    this.#activeXpcallCount++;
  }

  leaveXpcall(): void {
    this.#activeXpcallCount--;
  }

  /** The current stack if an xpcall is running, otherwise undefined. */
  captureStackIfInXpcall(): CapturedErrorStack | undefined {
    return this.#activeXpcallCount === 0
      ? undefined
      : new CapturedErrorStack(this.#captureCount++ < MAX_FULL_STACK_CAPTURES, this.innermostInterpretedCall);
  }
}

/**
 * The StackRecorder of the VM that is running. It is a module variable because the functions that create errors don't
 * know their VM. Code that enters a VM sets this variable and restores it afterwards, because a script may pause or
 * call into another engine.
 */
let currentRecorder = new StackRecorder();

/** Sets the current recorder. Returns the previous one, which the caller must restore on leaving the VM. */
export function swapCurrentRecorder(recorder: StackRecorder): StackRecorder {
  const outer = currentRecorder;
  currentRecorder = recorder;
  return outer;
}

/** Where an error was raised: the formatted chunk name and the line. */
export interface LuaPosition {
  readonly source: string;
  readonly line: number;
}

export class LuaError {
  /** The error value. It is final once `pendingPrefix` is 'nothing'. */
  value: LuaValue;
  /** The prefix that still has to be added to the message when the error is caught. */
  pendingPrefix: 'nothing' | 'position' | 'argument';
  /** For a "bad argument" error, the argument's 1-based position. Otherwise 0. */
  readonly badArgumentPosition: number;
  /** Where the error was raised. Set when it is caught, and undefined if no Lua function was running. */
  position: LuaPosition | undefined = undefined;
  /** Whether a Lua operation, such as indexing or arithmetic, raised the error, rather than a builtin. */
  isFromVmInstruction = false;
  /** The stack that led to the error, if an `xpcall` is running. */
  readonly stack: CapturedErrorStack | undefined;

  constructor(value: LuaValue, pending: 'nothing' | 'position' | 'argument' = 'nothing', argument = 0) {
    this.value = value;
    this.pendingPrefix = pending;
    this.badArgumentPosition = argument;
    this.stack = currentRecorder.captureStackIfInXpcall();
  }

  /** The error message. If the value isn't a string or number, this is Lua's description of it. */
  get message(): string {
    if (typeof this.value === 'string') return this.value;
    return typeof this.value === 'number'
      ? String(this.value)
      : `(error object is a ${typeName(this.value)} value)`;
  }
}

/**
 * An exception that ends a run and that `pcall` can't catch. It is thrown when the fuel runs out, and caught by the
 * code that started the run.
 */
export class RunAbort {
  readonly reason: unknown;
  /** Where the script was stopped. Inside `pcall`, this is the line of the outermost `pcall`. */
  position: LuaPosition | undefined;

  constructor(reason: unknown, position?: LuaPosition) {
    this.reason = reason;
    this.position = position;
  }
}

/** Raises `message` with the position of the Lua code that called the builtin (luaL_error). */
export function raise(message: string): never {
  throw new LuaError(message, 'position');
}

/** Raises "bad argument #n to 'name' (message)" (luaL_argerror). The name is the one that the caller used. */
export function badArgument(argument: number, message: string): never {
  throw new LuaError(message, 'argument', argument);
}

/**
 * Raises "bad argument #n to 'name' (T expected, got U)" (luaL_typerror). Pass the argument count as `count` if it is
 * known, so that a missing argument is reported as "got no value".
 */
export function badType(argument: number, expected: string, actual: LuaValue, count = Infinity): never {
  const got = argument > count ? 'no value' : typeName(actual);
  return badArgument(argument, `${expected} expected, got ${got}`);
}
