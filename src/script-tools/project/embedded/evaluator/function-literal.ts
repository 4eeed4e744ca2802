/** Reads a function whose body is a single expression. The body is evaluated for each call. */
import { textOf } from '../source/declaration.ts';
import type { Token } from '../source/token.ts';
import { indexAfterClosingBracket, parametersIn, skipType } from '../source/token-range.ts';
import { type EvaluationResult, type Scope, UNKNOWN } from './value.ts';

/** Evaluates an arrow function: `(a, b) => text`, `a => text` or `a => { return text }`. */
export function evaluateArrowFunction(
  tokens: readonly Token[],
  start: number,
  scope: Scope,
): EvaluationResult | undefined {
  const isList = textOf(tokens[start]) === '(';
  if (!isList && textOf(tokens[start + 1]) !== '=>') return undefined;
  const end = isList ? indexAfterClosingBracket(tokens, start) : start + 1;
  const arrow = textOf(tokens[end]) === ':' ? skipType(tokens, end + 1) : end;
  if (textOf(tokens[arrow]) !== '=>') return undefined;
  const parameters = isList ? parametersIn(tokens, start, end) : [textOf(tokens[start]) ?? ''];
  return evaluateFunctionBody(tokens, arrow + 1, parameters, scope);
}

export function evaluateFunction(tokens: readonly Token[], start: number, scope: Scope): EvaluationResult {
  let open = start + 1;
  while (open < tokens.length && textOf(tokens[open]) !== '(') open++;
  const end = indexAfterClosingBracket(tokens, open);
  // Only a return type of one word, such as `string`, is understood.
  const body = textOf(tokens[end]) === ':' ? end + 2 : end;
  if (textOf(tokens[body]) !== '{') return { value: UNKNOWN, nextIndex: end };
  return evaluateFunctionBody(tokens, body, parametersIn(tokens, open, end), scope);
}

/** Evaluates a function body. It is only understood if it is a single expression or starts with `return`. */
function evaluateFunctionBody(
  tokens: readonly Token[],
  start: number,
  parameters: readonly string[],
  closureScope: Scope,
): EvaluationResult {
  if (textOf(tokens[start]) !== '{') {
    const body = { tokens, index: start };
    return { value: { kind: 'function', parameters, body, closureScope }, nextIndex: start };
  }
  const nextIndex = indexAfterClosingBracket(tokens, start);
  const returns = textOf(tokens[start + 1]) === 'return';
  const body = { tokens, index: start + 2 };
  return { value: returns ? { kind: 'function', parameters, body, closureScope } : UNKNOWN, nextIndex };
}
