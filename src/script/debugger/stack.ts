/** The calls and variables of a script that waits, as C's lua_getstack and lua_getlocal give them. */

import type { LuaValue } from '../../vm/index.ts';
import type { ActiveCall } from '../../vm/trace/active-call.ts';

export interface VariableValue {
  readonly name: string;
  readonly value: LuaValue;
}

/** The running function and those that have called it in the same coroutine, the innermost first. */
export function callsOf(running: ActiveCall | undefined): readonly ActiveCall[] {
  const calls: ActiveCall[] = [];
  for (let call = running; call !== undefined && call.coroutine === running?.coroutine; call = call.caller)
    calls.push(call);
  return calls;
}

/** The name by which a function was called, where C knows it. */
export function nameOf(call: ActiveCall): string | undefined {
  return call.isTailCall ? undefined : call.name?.name;
}

/** The visible local variables of a call in the order of their registers, with those of `for` loops that have no name. */
export function variablesOf(call: ActiveCall | undefined): readonly VariableValue[] {
  if (call === undefined) return [];
  const { frame, proto } = call;
  const pc = Math.max(0, frame.pc);
  return proto.locals
    .filter(({ start, end }) => start <= pc && pc < end)
    .map(({ name }, register) => ({ name, value: frame.get(register) }));
}
