/** Finds arrays that may be empty when they reach `cjson.encode`, which then produces `{}` instead of `[]`. */
import { type Report, warningRule } from '../diagnostic/rule.ts';
import type { PossiblyEmptyArray } from '../syntax/possibly-empty-array.ts';

export const EMPTY_OBJECT = warningRule(
  '`cjson.encode` of an array that may be empty, which produces `{}` instead of `[]`',
);

export function checkEmptyObject(lists: readonly PossiblyEmptyArray[], report: Report): void {
  for (const { firstEncodeSite } of lists)
    if (firstEncodeSite !== undefined)
      report(
        'empty-object',
        firstEncodeSite.at,
        `if '${firstEncodeSite.name}' is empty, cjson.encode produces {} instead of []; use the string '[]' in that case`,
        { cause: 'cjson' },
      );
}

/**
 * Reports an array reply that may be empty when it is encoded. Unlike `checkEmptyObject`, this has no variable name to
 * show.
 */
export function reportEmptyObject(at: number, report: Report): void {
  report(
    'empty-object',
    at,
    "if this array is empty, cjson.encode produces {} instead of []; use the string '[]' in that case",
    {
      cause: 'cjson',
    },
  );
}
