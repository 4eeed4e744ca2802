/**
 * The coroutine library of Lua 5.1 (lbaselib.c).
 */
import { badArgument, LuaError } from '../error/error.ts';
import type { Library } from '../runtime/builtin.ts';
import type { Host } from '../runtime/host.ts';
import type { ResumeResult, Threads } from '../runtime/thread.ts';
import { numberToString } from '../value/number.ts';
import {
  Coroutine,
  type LuaFunction,
  type LuaGenerator,
  type LuaResult,
  type LuaValue,
} from '../value/value.ts';

function checkCoroutine(value: LuaValue): Coroutine {
  return value instanceof Coroutine ? value : badArgument(1, 'coroutine expected');
}

function checkBody(value: LuaValue): LuaFunction {
  if (typeof value !== 'function' || value.isBuiltin) return badArgument(1, 'Lua function expected');
  return value;
}

function createWrappedCoroutine(host: Host, threads: Threads, body: LuaFunction): LuaFunction {
  const coroutine = new Coroutine(body);
  return host.makeDualFormBuiltin({
    plain: (...args) => unwrapResumeResult(threads.resume(coroutine, args)),
    *generator(...args): LuaGenerator {
      return unwrapResumeResult(yield* threads.resumeGenerator(coroutine, args));
    },
  });
}

/**
 * Returns the yielded or returned values for `coroutine.wrap`. Rethrows an error with the caller's position prepended.
 */
function unwrapResumeResult(resumed: ResumeResult): LuaResult {
  if (resumed.ok) return resumed.values;
  const { value } = resumed.error;
  if (typeof value === 'number') throw new LuaError(numberToString(value), 'position');
  throw new LuaError(value, typeof value === 'string' ? 'position' : 'nothing');
}

function statusAndValues(resumed: ResumeResult): LuaResult {
  return resumed.ok ? [true, ...resumed.values] : [false, resumed.error.value];
}

function* yieldGenerator(args: readonly LuaValue[]): LuaGenerator {
  return (yield args) as LuaResult;
}

function throwCannotYield(): never {
  throw new LuaError('attempt to yield across metamethod/C-call boundary');
}

/** Creates `coroutine.yield`. Generator code recognises it by identity and yields inline (see compile/call.ts). */
export function makeYield(host: Host, threads: Threads): LuaFunction {
  const fn = host.makeDualFormBuiltin({
    plain: () => throwCannotYield(),
    generator: (...args) => (threads.mayYield ? yieldGenerator(args) : throwCannotYield()),
  });
  fn.canYield = true;
  return fn;
}

export function coroutineLibrary(host: Host, threads: Threads, yieldBuiltin: LuaFunction): Library {
  const { state } = host.runtime;
  return {
    create: (body) => new Coroutine(checkBody(body)),
    resume: {
      plain: (...args) => statusAndValues(threads.resume(checkCoroutine(args[0]), args.slice(1))),
      *generator(...args): LuaGenerator {
        return statusAndValues(yield* threads.resumeGenerator(checkCoroutine(args[0]), args.slice(1)));
      },
    },
    running: () => state.current,
    status: (coroutine) => checkCoroutine(coroutine).status,
    wrap: (body) => createWrappedCoroutine(host, threads, checkBody(body)),
    yield: yieldBuiltin,
  };
}
