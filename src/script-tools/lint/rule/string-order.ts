/**
 * Checks `<`, `<=`, `>` and `>=`. Comparing two strings is reported as `string-order`, and comparing different types as
 * `type-error`.
 */

import { toNumber } from '../../../vm/index.ts';
import { type Report, warningRule } from '../diagnostic/rule.ts';
import { constantInitializer } from '../syntax/json.ts';
import { requestIn, textOf } from '../syntax/request.ts';
import type { BinaryOperation, Expression } from '../syntax/tree.ts';
import { calledName } from '../syntax/tree-index.ts';
import { FALSY, TYPE, typeName, type Value } from '../value/value.ts';

export const STRING_ORDER = warningRule(
  '`<` or `>` between two strings, which compares them alphabetically: `"9" > "10"`',
);

/**
 * Lua can only order two numbers or two strings. It evaluates `a > b` as `b < a`, and its error message lists the types
 * in that order.
 */
export function checkStringOrder(e: BinaryOperation, left: Value, right: Value, report: Report): void {
  const [first, second] = e.operator.startsWith('<') ? [left, right] : [right, left];
  const [a, b] = [expectedOperandTypes(first), expectedOperandTypes(second)];
  if (
    a === TYPE.string &&
    b === TYPE.string &&
    !isNonNumericString(first) &&
    !isNonNumericString(second) &&
    ![e.left, e.right].some(isMeantAsText)
  )
    report(
      'string-order',
      e.at,
      "this compares strings alphabetically, so '9' > '10'; convert them with tonumber()",
    );
  const differs = (isSingleType(b) && (a & ~b) !== 0) || (isSingleType(a) && (b & ~a) !== 0);
  if (!differs || a === 0 || b === 0) return;
  const names = a === b ? [a, b] : [a & ~b || a, b & ~a || b];
  const advice = (a | b) === (TYPE.number | TYPE.string) ? '; convert the string with tonumber()' : '';
  report('type-error', e.at, `attempt to compare ${names.map(typeName).join(' with ')}${advice}`);
}

/**
 * Returns the types that a value is expected to have at run time (`Value.likely`). Nil and false are ignored, unless
 * they are its only types.
 */
function expectedOperandTypes({ types, likelyTypes }: Value): number {
  return (types & ~FALSY) === 0 ? types : likelyTypes & ~FALSY;
}

/** Whether a value is a non-numeric string constant, so that alphabetical order is intended. */
function isNonNumericString({ constant }: Value): boolean {
  return typeof constant === 'string' && toNumber(constant) === undefined;
}

/**
 * Whether a value is meant to be compared as text: a key name, a concatenation, a substring, an explicit `tostring`, or a
 * match that isn't just digits, such as a date.
 */
function isMeantAsText(e: Expression): boolean {
  const source = constantInitializer(e) ?? e;
  if (source.kind === 'group') return isMeantAsText(source.inner);
  // Appending digits, as in `seconds .. '000'`, gives another number.
  if (source.kind === 'binary') return source.operator === '..' && !/^\d+$/.test(textOf(source.right) ?? '');
  if (source.kind === 'index') return isListOfKeyNames(source.object);
  if (source.kind !== 'call' && source.kind !== 'method') return false;
  const name = source.kind === 'method' ? `string.${source.name}` : calledName(source);
  if (name === 'tostring') return true;
  if (name !== 'string.match')
    return name === 'string.sub' || name === 'string.lower' || name === 'string.upper';
  const pattern = source.args.at(-1);
  return !/\(%d[+*]\)|^\^?%d[+*]\$?$/.test(textOf(constantInitializer(pattern) ?? pattern) ?? '');
}

/** Whether an array is the reply of KEYS, or the page in a reply of SCAN. */
function isListOfKeyNames(e: Expression): boolean {
  const list = constantInitializer(e) ?? e;
  if (list.kind !== 'index') return requestIn(list)?.name === 'keys';
  return (
    textOf(list.key) === '2' && requestIn(constantInitializer(list.object) ?? list.object)?.name === 'scan'
  );
}

function isSingleType(types: number): boolean {
  return types !== 0 && (types & (types - 1)) === 0;
}
