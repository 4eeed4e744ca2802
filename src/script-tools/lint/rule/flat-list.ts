/** Reports access to a named field of a flat array reply, such as that of HGETALL. */
import { type Report, warningRule } from '../diagnostic/rule.ts';
import { REPLY_FORM, REPLY_FORM_BY_FIELD, type Value } from '../value/value.ts';

export const FLAT_LIST = warningRule(
  'a named field of a reply that is a flat array, such as the reply of HGETALL',
);

export function reportFlatList(
  { list, field }: { readonly list: string; readonly field: string },
  at: number,
  report: Report,
): void {
  report(
    'flat-list',
    at,
    `${list} is a flat array, so the field '${field}' is always nil; use a numeric index`,
  );
}

/**
 * Checks a field access on an array reply from `redis.pcall`. The reply may be an error table instead of an array, so
 * fields such as `err` are fine.
 */
export function checkPcallArrayField(
  { command, replyFormBits }: Value,
  { constant: field }: Value,
  at: number,
  report: Report,
): void {
  const isList = command !== undefined && replyFormBits === (REPLY_FORM.list | REPLY_FORM.error);
  if (isList && typeof field === 'string' && !REPLY_FORM_BY_FIELD.has(field))
    reportFlatList({ list: 'this reply', field }, at, report);
}
