/**
 * Finds stored JSON that a script decodes, encodes again and writes back. cjson cannot tell an empty array from an empty object,
 * and writes numbers with 14 significant digits, so fields that the script never touched can change.
 */
import { type Report, warningRule } from '../diagnostic/rule.ts';
import type { CallArgument } from '../value/call-argument.ts';

export const JSON_ROUND_TRIP = warningRule(
  'stored JSON that is decoded and written back, which turns `[]` into `{}` and rounds long numbers',
);

/** Checks the arguments of a write command. */
export function checkJsonRoundTrip(args: readonly CallArgument[], report: Report): void {
  for (const { value, at } of args)
    if (value.jsonState === 'encoded again')
      report(
        'json-round-trip',
        at,
        'decoding and re-encoding stored JSON turns [] into {} and rounds numbers to 14 digits; keep the fields you change in a hash, or store such values as strings',
        { cause: 'cjson' },
      );
}
