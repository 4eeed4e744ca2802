/**
 * Evaluates code that the user enters while the script is paused. The code sees globals, but not the script's local
 * variables.
 */
import { bytes } from '../../../base/bytes.ts';
import {
  first,
  LuaError,
  type LuaFunction,
  LuaTable,
  type LuaValue,
  type LuaVm,
  RunAbort,
} from '../../../vm/index.ts';
import { StopRequest } from '../run-budget.ts';
import { errorValueToMessage } from '../script-error.ts';
import { EVAL_CHUNK } from './program.ts';

/** The value of the evaluated code, or its error message. */
export type Evaluation = { readonly value: LuaValue } | { readonly error: string };

/** Runs `code` as an expression or, if that doesn't compile, as a statement. */
export function evaluate(vm: LuaVm, code: string): Evaluation {
  return catchAsEvaluation(vm, () => first(vm.call(compileExpressionOrStatement(vm, code))));
}

/** Calls redis.call. */
export function callCommand(vm: LuaVm, argv: readonly string[]): Evaluation {
  const library = vm.globals.get('redis') as LuaTable;
  return catchAsEvaluation(vm, () => first(vm.call(library.get('call'), ...argv)));
}

function compileExpressionOrStatement(vm: LuaVm, code: string): LuaFunction {
  try {
    return vm.compile(`return ${code}`, EVAL_CHUNK);
  } catch (thrown) {
    if (!(thrown instanceof LuaError)) throw thrown;
    return vm.compile(code, EVAL_CHUNK);
  }
}

/** Runs Lua code and converts any Lua error to a message. */
export function catchAsEvaluation(vm: LuaVm, action: () => LuaValue): Evaluation {
  try {
    return { value: action() };
  } catch (thrown) {
    if (thrown instanceof LuaError) return { error: errorText(vm, thrown.value) };
    if (thrown instanceof RunAbort && thrown.reason instanceof StopRequest)
      return { error: thrown.reason.message };
    throw thrown;
  }
}

/**
 * Strips the `ldb_eval:1:` prefix from an error message. The entered code has only one line, so the position is noise.
 */
export function stripPosition(message: string): string {
  return message.replace(/^ldb_eval:\d+: /, '');
}

function errorText(vm: LuaVm, value: LuaValue): string {
  return value instanceof LuaTable ? errorValueToMessage(vm, value) : bytes(vm.host.rawToString(value));
}
