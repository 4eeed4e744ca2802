/**
 * The `redis` table for a script under the debugger. `redis.breakpoint` and `redis.debug` take effect, and errors from
 * the library's functions are reported to a listener. Errors from commands are reported by `CallRecorder` instead.
 */
import {
  type Library,
  LuaError,
  type LuaFunction,
  LuaTable,
  type LuaValue,
  NONE,
} from '../../../vm/index.ts';

export interface LibraryListener {
  /** Called when a `redis.*` function raises or returns an error. */
  onError(message: string): void;
  /** Called by `redis.debug`. */
  onDebugPrint(values: readonly LuaValue[]): void;
  /** Called by `redis.breakpoint`. */
  onBreakpoint(): void;
}

/**
 * Returns working versions of `redis.breakpoint` and `redis.debug`. Outside the debugger, these two functions do
 * nothing. The result is used in place of `EVAL_ONLY_REDIS_MEMBERS`, and lists its members in the same order.
 */
export function createDebugMembers(listener: LibraryListener): Library {
  return {
    breakpoint: () => {
      listener.onBreakpoint();
      return true;
    },
    debug: (...args) => {
      listener.onDebugPrint(args);
      return NONE;
    },
    replicate_commands: () => true,
  };
}

/** Wraps a library so that its errors are reported to `listener`. */
export function withErrorReporting(library: Library, listener: LibraryListener): Library {
  const members: Record<string, Library[string]> = {};
  for (const [name, member] of Object.entries(library))
    members[name] =
      typeof member === 'function' ? wrapWithErrorReporting(member as LuaFunction, name, listener) : member;
  return members;
}

function wrapWithErrorReporting(fn: LuaFunction, name: string, listener: LibraryListener): LuaFunction {
  return (...args) => {
    const [given] = args;
    let result: ReturnType<LuaFunction>;
    try {
      result = fn(...args);
    } catch (thrown) {
      if (thrown instanceof LuaError) reportError(thrown.value, listener);
      throw thrown;
    }
    // redis-server logs the argument of `redis.error_reply` with a leading dash, as in RESP.
    if (name === 'error_reply' && args.length === 1 && typeof given === 'string')
      listener.onError(given.startsWith('-') ? given : `-${given}`);
    else if (name === 'pcall' || name.endsWith('_reply')) reportError(result as LuaValue, listener);
    return result;
  };
}

/** Reports an error table to the listener, unless the error came from a command. */
function reportError(error: LuaValue, listener: LibraryListener): void {
  if (!(error instanceof LuaTable) || error.get('ignore_error_stats_update') === true) return;
  const text = error.get('err');
  if (typeof text === 'string') listener.onError(text.replace(/^ERR /, ''));
}
