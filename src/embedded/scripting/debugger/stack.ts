/** The call stack and local variables of a paused script, as `lua_getstack` and `lua_getlocal` report them in C. */

import type { LuaValue } from '../../../vm/index.ts';
import type { ActiveCall } from '../../../vm/trace/active-call.ts';

export interface VariableValue {
  readonly name: string;
  readonly value: LuaValue;
}

/** The current stack frame and its callers within the same coroutine, innermost first. */
export function callStackOf(running: ActiveCall | undefined): readonly ActiveCall[] {
  const calls: ActiveCall[] = [];
  for (let call = running; call !== undefined && call.coroutine === running?.coroutine; call = call.caller)
    calls.push(call);
  return calls;
}

/** The name that a function was called by, in the cases where `lua_getinfo` would know it. */
export function calledNameOf(call: ActiveCall): string | undefined {
  return call.isTailCall ? undefined : call.name?.name;
}

/** A frame's active local variables in register order, including the hidden control variables of `for` loops. */
export function variablesOf(call: ActiveCall | undefined): readonly VariableValue[] {
  if (call === undefined) return [];
  const { frame, proto } = call;
  const pc = Math.max(0, frame.pc);
  return proto.locals
    .filter(({ start, end }) => start <= pc && pc < end)
    .map(({ name }, register) => ({ name, value: frame.get(register) }));
}
