/**
 * `pcall` and `xpcall`. Redis replaces `pcall` with its own version, whose failure results come from
 * `State.toPcallFailureResults`. Exceptions that aren't Lua errors, such as the `RunAbort` from SCRIPT KILL, can't be caught.
 */
import type { CapturedErrorStack, HandledError } from '../error/call-stack.ts';
import { badArgument, type LuaError, RunAbort } from '../error/error.ts';
import type { Library } from '../runtime/builtin.ts';
import type { Host } from '../runtime/host.ts';
import { MAX_C_CALL_DEPTH, MAX_HANDLER_DEPTH, type State, TailCall } from '../runtime/state.ts';
import { firstResult, isList, type LuaGenerator, type LuaResult, type LuaValue } from '../value/value.ts';

/**
 * The result of `pcall()` with no arguments. Redis's `pcall` then tries to call the `true` that it pushed as its own
 * result.
 */
const PCALL_WITHOUT_ARGUMENTS_RESULT: LuaResult = [false, 'attempt to call a boolean value'];

function successResult(result: LuaResult): LuaResult {
  return isList(result) ? [true, ...result] : [true, result];
}

/** The state of the VM that a protected call restores after an error. */
interface SavedState {
  readonly at: State['at'];
  readonly depth: number;
  readonly nesting: number;
}

/** The fuel (units of VM work) that catching an error costs. */
const CATCH_FUEL = 30;

function recoverFromError(state: State, saved: SavedState, thrown: unknown): LuaError {
  if (thrown instanceof RunAbort) thrown.position = saved.at?.position ?? thrown.position;
  const error = state.toLuaError(thrown);
  state.fuel -= CATCH_FUEL;
  state.at = saved.at;
  state.depth = saved.depth;
  state.nesting = saved.nesting;
  return error;
}

/**
 * The non-generator implementation of `pcall`. It is written as a method because error/call-stack.ts recognises it by
 * name, and minifiers don't rename methods.
 */
const plainPcall = {
  guarded(host: Host, args: LuaValue[]): LuaResult {
    if (args.length === 0) return PCALL_WITHOUT_ARGUMENTS_RESULT;
    const { state, calls } = host.runtime;
    const at = state.at;
    const depth = state.depth;
    const callee = args[0];
    let error: LuaError;
    try {
      state.at = undefined;
      state.enterCCall();
      let result: LuaResult;
      // Most calls have at most two arguments. Avoiding `slice` and spread makes them a third faster.
      if (typeof callee === 'function' && args.length <= 3) {
        if (args.length === 1) result = callee();
        else result = args.length === 2 ? callee(args[1]) : callee(args[1], args[2]);
      } else {
        const rest = args.slice(1);
        result = calls.resolveCallable(callee, rest)(...rest);
      }
      if (result instanceof TailCall && result.error !== undefined) error = state.finalizeError(result.error);
      else {
        if (Array.isArray(result)) result = calls.finish(result);
        state.at = at;
        state.depth = depth;
        return successResult(result);
      }
    } catch (thrown) {
      error = state.toLuaError(thrown);
    }
    state.at = at;
    state.depth = depth;
    return state.toPcallFailureResults(error.value);
  },
};

function* pcallGenerator(host: Host, args: LuaValue[]): LuaGenerator {
  if (args.length === 0) return PCALL_WITHOUT_ARGUMENTS_RESULT;
  const { state } = host.runtime;
  const { at, depth, nesting } = state;
  let error: LuaError;
  try {
    return successResult(yield* host.callGenerator(args[0], ...args.slice(1)));
  } catch (thrown) {
    error = recoverFromError(state, { at, depth, nesting }, thrown);
  }
  return state.toPcallFailureResults(error.value);
}

/** An error caught by `xpcall`, with the C-call depth at which it was raised. */
interface XpcallFailure {
  readonly saved: SavedState;
  readonly value: LuaValue;
  readonly cCallDepth: number;
  readonly stack: CapturedErrorStack | undefined;
}

const HANDLER_FAILED_RESULT: LuaResult = [false, 'error in error handling'];

function toXpcallFailure(state: State, saved: SavedState, thrown: unknown): XpcallFailure {
  const { depth } = state;
  const { value, stack, isFromVmInstruction, position } = recoverFromError(state, saved, thrown);
  const hasRoom = depth !== MAX_C_CALL_DEPTH - 1;
  if (hasRoom || !isFromVmInstruction || position === undefined)
    return { saved, value, cCallDepth: depth, stack };
  // The error occurred at the maximum C-call depth, so calling the handler would overflow the C stack. Replace the
  // error with that overflow, at the position of the failed operation.
  const overflow = `${position.source}:${position.line}: C stack overflow`;
  return { saved, value: overflow, cCallDepth: MAX_C_CALL_DEPTH, stack };
}

/**
 * Calls the handler at the depth where the error was raised. If the handler itself fails, it is called again with the
 * new error, one level deeper, until the C-call limit is reached.
 */
function callHandler(host: Host, handler: LuaValue, failure: XpcallFailure): LuaResult {
  const { state, calls } = host.runtime;
  if (typeof handler !== 'function') return HANDLER_FAILED_RESULT;
  const outer = state.handledError;
  let below = outer;
  for (let last = failure; last.cCallDepth < MAX_HANDLER_DEPTH;) {
    enterHandler(state, last, below);
    try {
      return finishHandler(state, failure, calls.asHandler(handler, last.value));
    } catch (thrown) {
      last = toXpcallFailure(state, failure.saved, thrown);
      below = state.handledError;
    } finally {
      state.handledError = outer;
    }
  }
  return HANDLER_FAILED_RESULT;
}

function* callHandlerGenerator(host: Host, handler: LuaValue, failure: XpcallFailure): LuaGenerator {
  const { state, calls } = host.runtime;
  if (typeof handler !== 'function') return HANDLER_FAILED_RESULT;
  const outer = state.handledError;
  let below = outer;
  for (let last = failure; last.cCallDepth < MAX_HANDLER_DEPTH;) {
    enterHandler(state, last, below);
    try {
      return finishHandler(state, failure, yield* calls.generatorAsHandler(handler, last.value));
    } catch (thrown) {
      last = toXpcallFailure(state, failure.saved, thrown);
      below = state.handledError;
    } finally {
      state.handledError = outer;
    }
  }
  return HANDLER_FAILED_RESULT;
}

function enterHandler(
  state: State,
  { cCallDepth, stack }: XpcallFailure,
  outerError: HandledError | undefined,
): void {
  state.depth = cCallDepth;
  state.handledError = { stack, outerError };
}

function finishHandler(state: State, { saved }: XpcallFailure, result: LuaResult): LuaResult {
  state.depth = saved.depth;
  return [false, firstResult(result)];
}

function xpcall(host: Host, args: LuaValue[]): LuaResult {
  if (args.length < 2) badArgument(2, 'value expected');
  const { state } = host.runtime;
  const { at, depth, nesting } = state;
  state.recorder.enterXpcall();
  try {
    return successResult(host.call(args[0]));
  } catch (thrown) {
    return callHandler(host, args[1], toXpcallFailure(state, { at, depth, nesting }, thrown));
  } finally {
    state.recorder.leaveXpcall();
  }
}

function* xpcallGenerator(host: Host, args: LuaValue[]): LuaGenerator {
  if (args.length < 2) badArgument(2, 'value expected');
  const { state } = host.runtime;
  const { at, depth, nesting } = state;
  state.recorder.enterXpcall();
  try {
    return successResult(yield* host.callGenerator(args[0]));
  } catch (thrown) {
    return yield* callHandlerGenerator(host, args[1], toXpcallFailure(state, { at, depth, nesting }, thrown));
  } finally {
    state.recorder.leaveXpcall();
  }
}

export function protectedLibrary(host: Host): Library {
  return {
    pcall: {
      plain: (...args) => plainPcall.guarded(host, args),
      generator: (...args) => pcallGenerator(host, args),
    },
    xpcall: {
      plain: (...args) => xpcall(host, args),
      generator: (...args) => xpcallGenerator(host, args),
    },
  };
}
