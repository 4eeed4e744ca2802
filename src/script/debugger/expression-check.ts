/**
 * Mistakes in an expression that a debugger is to evaluate again and again, as the condition of a breakpoint: found when it is
 * typed, because an expression that always fails would never stop the script, and nobody would know why.
 */

import { OP, opOf, type Proto } from '../../vm/code/proto.ts';
import { globalName } from '../../vm/compile/flow/register-flow.ts';
import { parse } from '../../vm/fengari/parser.ts';
import { LuaError } from '../../vm/index.ts';
import { withoutPlace } from './evaluate.ts';
import { TYPED_CHUNK } from './program.ts';

/** @param isKnown whether the script has a variable or a global of this name where the expression is evaluated */
export function mistakeIn(expression: string, isKnown: (name: string) => boolean): string | undefined {
  const parsed = parseExpression(expression);
  if (typeof parsed === 'string') return parsed;
  const unknown = globalsOf(parsed).find((name) => !isKnown(name));
  return unknown === undefined ? undefined : `there is no variable ${unknown}`;
}

/** Why a text is no expression. */
export function syntaxMistake(expression: string): string | undefined {
  const parsed = parseExpression(expression);
  return typeof parsed === 'string' ? parsed : undefined;
}

/** The expression as a function, or what is wrong with it. */
function parseExpression(expression: string): Proto | string {
  try {
    return parse(`return ${expression}\n`, TYPED_CHUNK);
  } catch (thrown) {
    if (thrown instanceof LuaError) return describe(expression, withoutPlace(String(thrown.value)));
    throw thrown;
  }
}

function describe(expression: string, message: string): string {
  const reason = message.replaceAll("'<eof>'", 'the end');
  const advice = / near '='$/.test(reason) ? ': == compares' : '';
  return `${expression} is no expression (${reason}${advice})`;
}

/** The names that are no variables of the expression itself. */
function globalsOf(proto: Proto): string[] {
  const own = [...proto.code].flatMap((word) =>
    opOf(word) === OP.GETTABUP ? (globalName(proto, word) ?? []) : [],
  );
  return [...own, ...proto.children.flatMap(globalsOf)];
}

/** Whether a variable may exist when a line begins: in the function of that line, or in another one that may have called it. */
export function mayExist(functions: readonly Proto[], line: number, name: string): boolean {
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
