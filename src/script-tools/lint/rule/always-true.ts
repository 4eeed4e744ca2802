/** Finds conditions that test a number or an array reply for truthiness, although 0 and an empty table are truthy in Lua. */
import { createWrapFix } from '../diagnostic/fix.ts';
import { type Report, warningRule } from '../diagnostic/rule.ts';
import { displayName } from '../diagnostic/usage.ts';
import { type NumberKind, numberKindOf } from '../syntax/computed-number.ts';
import { type Expression, spanOf } from '../syntax/tree.ts';
import { BOOLEAN, TYPE, type Value } from '../value/value.ts';

export const ALWAYS_TRUE = warningRule(
  'a condition that is always true, such as `if redis.call("EXISTS", key) then`',
);

const SUBJECT_BY_NUMBER_KIND: Readonly<Record<NumberKind, string>> = {
  length: 'a length',
  remainder: 'a remainder',
  bits: 'the result of a bit operation',
  arithmetic: 'the result of arithmetic',
};

/**
 * Reports a condition that is always true. `isNegated` means that it is the operand of `not`, so the quick fix must put
 * parentheses around the comparison that it adds.
 */
export function checkAlwaysTrue(
  value: Value,
  { condition, isNegated }: { readonly condition: Expression; readonly isNegated: boolean },
  report: Report,
): void {
  const kind = numberKindOf(condition);
  if (kind === undefined && !isAlwaysTrue(value)) return;
  const name = displayName(value.command ?? '');
  const [open, close] = isNegated ? ['(', ')'] : ['', ''];
  const span = spanOf(condition);
  if (kind !== undefined) {
    const comparison = kind === 'length' ? '> 0' : '~= 0';
    report(
      'always-true',
      span.start,
      `this condition is always true: ${SUBJECT_BY_NUMBER_KIND[kind]} is a number, and 0 is truthy in Lua; compare it, as in ${comparison}`,
      { fix: createWrapFix('Compare with 0', span, [open, ` ${comparison}${close}`]) },
    );
  } else if (value.types === TYPE.number)
    report(
      'always-true',
      condition.at,
      `this condition is always true: ${name} returns a number, and 0 is truthy in Lua; compare the result, as in == 1`,
      {
        fix: createWrapFix('Compare with 1', span, [open, ` == 1${close}`]),
      },
    );
  else
    report(
      'always-true',
      condition.at,
      `this condition is always true: ${name} returns an array, and an empty table is truthy in Lua; check its length instead`,
      {
        fix: createWrapFix('Check the length of the array', span, [`${open}#`, ` > 0${close}`]),
      },
    );
}

function isAlwaysTrue({ types, command, table }: Value): boolean {
  if (command === undefined || (types & (BOOLEAN | TYPE.nil)) !== 0) return false;
  return types === TYPE.number || (types === TYPE.table && table?.kind === 'list');
}
