/**
 * The `redis` table of a script that is debugged: `redis.breakpoint` and `redis.debug` have an effect, and whoever debugs
 * is told of the errors that the library makes. Those of commands come from the CallRecord.
 */
import { type Library, LuaError, type LuaFunction, LuaTable, type LuaValue, NONE } from '../../vm/index.ts';

export interface LibraryListener {
  /** An error that a function of the library has made. */
  failed(message: string): void;
  /** redis.debug */
  printed(values: readonly LuaValue[]): void;
  /** redis.breakpoint */
  reachedBreakpoint(): void;
}

/** As `SCRIPT_MEMBERS`, in the same order. */
export function debugMembers(listener: LibraryListener): Library {
  return {
    breakpoint: () => {
      listener.reachedBreakpoint();
      return true;
    },
    debug: (...args) => {
      listener.printed(args);
      return NONE;
    },
    replicate_commands: () => true,
  };
}

/** The same library, whose errors are told. */
export function observed(library: Library, listener: LibraryListener): Library {
  const members: Record<string, Library[string]> = {};
  for (const [name, member] of Object.entries(library))
    members[name] =
      typeof member === 'function' ? observedFunction(member as LuaFunction, name, listener) : member;
  return members;
}

function observedFunction(fn: LuaFunction, name: string, listener: LibraryListener): LuaFunction {
  return (...args) => {
    const [given] = args;
    let result: ReturnType<LuaFunction>;
    try {
      result = fn(...args);
    } catch (thrown) {
      if (thrown instanceof LuaError) tell(thrown.value, listener);
      throw thrown;
    }
    // The error that a script makes has a dash here, as on the wire.
    if (name === 'error_reply' && args.length === 1 && typeof given === 'string')
      listener.failed(given.startsWith('-') ? given : `-${given}`);
    else if (name === 'pcall' || name.endsWith('_reply')) tell(result as LuaValue, listener);
    return result;
  };
}

/** Tells of an error table, unless it is the error of a command. */
function tell(error: LuaValue, listener: LibraryListener): void {
  if (!(error instanceof LuaTable) || error.get('ignore_error_stats_update') === true) return;
  const text = error.get('err');
  if (typeof text === 'string') listener.failed(text.replace(/^ERR /, ''));
}
