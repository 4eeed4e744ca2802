/**
 * Validates expressions that the debugger evaluates repeatedly, such as breakpoint conditions. They are checked when
 * the user enters them, because an expression that always fails would never stop the script, and the user wouldn't know
 * why.
 */

import { stripPosition } from '../../embedded/scripting/debugger/evaluate.ts';
import { EVAL_CHUNK } from '../../embedded/scripting/debugger/program.ts';
import { OP, opOf, type Proto } from '../../vm/code/proto.ts';
import { globalName } from '../../vm/compile/flow/register-flow.ts';
import { parse } from '../../vm/fengari/parser.ts';
import { LuaError } from '../../vm/index.ts';

/**
 * Returns what is wrong with an expression, or undefined if it looks valid.
 * @param isKnown whether a local or global variable with this name exists where the expression is evaluated
 */
export function checkExpression(expression: string, isKnown: (name: string) => boolean): string | undefined {
  const parsed = parseExpression(expression);
  if (typeof parsed === 'string') return parsed;
  const unknown = globalsOf(parsed).find((name) => !isKnown(name));
  return unknown === undefined ? undefined : `no variable named ${unknown} is in scope`;
}

/** Returns the syntax error in an expression, or undefined if it parses. */
export function findSyntaxError(expression: string): string | undefined {
  const parsed = parseExpression(expression);
  return typeof parsed === 'string' ? parsed : undefined;
}

/** Compiles the expression to a function, or returns its syntax error. */
function parseExpression(expression: string): Proto | string {
  try {
    return parse(`return ${expression}\n`, EVAL_CHUNK);
  } catch (thrown) {
    if (thrown instanceof LuaError)
      return describeSyntaxError(expression, stripPosition(String(thrown.value)));
    throw thrown;
  }
}

function describeSyntaxError(expression: string, message: string): string {
  const reason = message.replaceAll("'<eof>'", 'end of input');
  const advice = / near '='$/.test(reason) ? '; use == to compare' : '';
  return `${expression} is not a valid expression (${reason}${advice})`;
}

/** The free variables of an expression, which compile to global lookups. */
function globalsOf(proto: Proto): string[] {
  const own = [...proto.code].flatMap((instruction) =>
    opOf(instruction) === OP.GETTABUP ? (globalName(proto, instruction) ?? []) : [],
  );
  return [...own, ...proto.children.flatMap(globalsOf)];
}

/** Whether a variable may be visible at a line, either in that line's function or in a possible caller. */
export function mayBeInScope(functions: readonly Proto[], line: number, name: string): boolean {
  return functions.some(({ lines, locals, upvalues }) => {
    if (upvalues.some((upvalue) => upvalue.name === name)) return true;
    const isHere = lines.includes(line);
    return locals.some(
      (local) =>
        local.name === name &&
        (!isHere || lines.some((each, pc) => each === line && local.start <= pc && pc < local.end)),
    );
  });
}
