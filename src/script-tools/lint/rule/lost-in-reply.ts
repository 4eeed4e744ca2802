/** Finds returned values that Redis drops when it converts them to a reply. */
import { createReplaceFix } from '../diagnostic/fix.ts';
import { type Report, warningRule } from '../diagnostic/rule.ts';
import { type Expression, spanOf, startOf } from '../syntax/tree.ts';
import { REPLY_FORM_BY_FIELD, TYPE, type Value } from '../value/value.ts';

export const LOST_IN_REPLY = warningRule(
  'a returned value that Redis drops from the reply: a fraction, a named field, or anything after a nil',
);

/**
 * Checks a `return` statement. `value` is the inferred value of its first expression, and `values` holds the inferred
 * values of the items in table constructors.
 */
export function checkLostInReply(
  [e, second]: readonly Expression[],
  value: Value,
  values: ReadonlyMap<Expression, Value>,
  report: Report,
): void {
  if (e !== undefined) checkReturnedValue(e, value, values, report);
  if (second !== undefined)
    report(
      'lost-in-reply',
      second.at,
      'Redis only sends the first return value; return a table to send several',
    );
}

function checkReturnedValue(
  e: Expression,
  value: Value,
  values: ReadonlyMap<Expression, Value>,
  report: Report,
): void {
  if (value.fractionLikelihood === 'likely' && value.types === TYPE.number)
    report(
      'lost-in-reply',
      e.at,
      'Redis truncates a returned number to an integer; use tostring(...) to keep the fraction, or math.floor(...) to drop it explicitly',
    );
  if (e.kind !== 'table') return;
  const names = e.items.map(({ key }) => (key?.kind === 'string' ? key.value : undefined));
  if (names.some((name) => name !== undefined && REPLY_FORM_BY_FIELD.has(name))) return;
  const field = e.items.find((_, i) => names[i] !== undefined);
  if (field?.key !== undefined)
    report(
      'lost-in-reply',
      field.key.at,
      `Redis drops the named field '${names.find((name) => name !== undefined)}' from the reply; return an array, or use cjson.encode`,
    );
  const items = e.items.filter(({ key }) => key === undefined).map((item) => item.value);
  items.forEach((item, i) => {
    const itemValue = values.get(item);
    if (itemValue === undefined) return;
    const isLast = items.slice(i + 1).every((later) => values.get(later)?.types === TYPE.nil);
    if ((itemValue.likelyTypes & TYPE.nil) !== 0 && !isLast)
      report(
        'lost-in-reply',
        startOf(item),
        'Redis cuts off the reply at the first nil; use false for a missing value',
        {
          fix:
            item.kind === 'nil'
              ? createReplaceFix('Replace nil with false', spanOf(item), 'false')
              : undefined,
        },
      );
    checkReturnedValue(item, itemValue, values, report);
  });
}
