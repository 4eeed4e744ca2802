/** Code that is typed in a debugger while the script waits. It sees the globals, but not the variables of the script. */
import { bytes } from '../../base/bytes.ts';
import {
  first,
  LuaError,
  type LuaFunction,
  LuaTable,
  type LuaValue,
  type LuaVm,
  Unwind,
} from '../../vm/index.ts';
import { Stop } from '../run-budget.ts';
import { messageOf } from '../script-error.ts';
import { TYPED_CHUNK } from './program.ts';

/** What came of it. */
export type Evaluation = { readonly value: LuaValue } | { readonly error: string };

/** Runs an expression, or else a statement. */
export function evaluate(vm: LuaVm, code: string): Evaluation {
  return attempt(vm, () => first(vm.call(compile(vm, code))));
}

/** Calls redis.call. */
export function callCommand(vm: LuaVm, argv: readonly string[]): Evaluation {
  const library = vm.globals.get('redis') as LuaTable;
  return attempt(vm, () => first(vm.call(library.get('call'), ...argv)));
}

function compile(vm: LuaVm, code: string): LuaFunction {
  try {
    return vm.compile(`return ${code}`, TYPED_CHUNK);
  } catch (thrown) {
    if (!(thrown instanceof LuaError)) throw thrown;
    return vm.compile(code, TYPED_CHUNK);
  }
}

/** Runs Lua code, and makes a text of its error. */
export function attempt(vm: LuaVm, action: () => LuaValue): Evaluation {
  try {
    return { value: action() };
  } catch (thrown) {
    if (thrown instanceof LuaError) return { error: errorText(vm, thrown.value) };
    if (thrown instanceof Unwind && thrown.reason instanceof Stop) return { error: thrown.reason.message };
    throw thrown;
  }
}

/** The message of an error without its place in what was typed, which has one line. */
export function withoutPlace(message: string): string {
  return message.replace(/^ldb_eval:\d+: /, '');
}

function errorText(vm: LuaVm, value: LuaValue): string {
  return value instanceof LuaTable ? messageOf(vm, value) : bytes(vm.host.rawText(value));
}
