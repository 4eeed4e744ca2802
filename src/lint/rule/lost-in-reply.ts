/** Finds what the reply of a script will not have, although the script returns it. */
import { replace } from '../finding/fix.ts';
import { type Report, warning } from '../finding/rule.ts';
import { type Expression, spanOf, startOf } from '../syntax/tree.ts';
import { REPLY_FIELDS, TYPE, type Value } from '../value/value.ts';

export const LOST_IN_REPLY = warning(
  'a return value that the reply loses: fractions, named fields, and elements after a nil',
);

/** Checks what a script returns: the first expression has this value. `values` has those of the elements of tables. */
export function checkLostInReply(
  [e, second]: readonly Expression[],
  value: Value,
  values: ReadonlyMap<Expression, Value>,
  report: Report,
): void {
  if (e !== undefined) checkReturned(e, value, values, report);
  if (second !== undefined)
    report('lost-in-reply', second.at, 'only the first value is in the reply: return a table');
}

function checkReturned(
  e: Expression,
  value: Value,
  values: ReadonlyMap<Expression, Value>,
  report: Report,
): void {
  if (value.fraction === 'likely' && value.types === TYPE.number)
    report(
      'lost-in-reply',
      e.at,
      'the reply has no fraction: return tostring(...) to keep it, or math.floor(...)',
    );
  if (e.kind !== 'table') return;
  const names = e.items.map(({ key }) => (key?.kind === 'string' ? key.value : undefined));
  if (names.some((name) => name !== undefined && REPLY_FIELDS.has(name))) return;
  const field = e.items.find((_, i) => names[i] !== undefined);
  if (field?.key !== undefined)
    report(
      'lost-in-reply',
      field.key.at,
      `the reply has only the elements 1, 2, ... of a table, not the field '${names.find((name) => name !== undefined)}'`,
    );
  const items = e.items.filter(({ key }) => key === undefined).map((item) => item.value);
  items.forEach((item, i) => {
    const itemValue = values.get(item);
    if (itemValue === undefined) return;
    const isLast = items.slice(i + 1).every((later) => values.get(later)?.types === TYPE.nil);
    if ((itemValue.likely & TYPE.nil) !== 0 && !isLast)
      report('lost-in-reply', startOf(item), 'the reply ends before a nil: use false for what is missing', {
        fix: item.kind === 'nil' ? replace('Write false', spanOf(item), 'false') : undefined,
      });
    checkReturned(item, itemValue, values, report);
  });
}
