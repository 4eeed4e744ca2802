/** Finds long numbers that become text, which has 14 digits of them. */
import { type Report, warning } from '../finding/rule.ts';
import { TYPE, type Value } from '../value/value.ts';

export const LOST_DIGITS = warning(
  'a large number converted with `..` or `tostring`, which keep only 14 digits',
);

/** Numbers from here on have more digits than their text. */
const MANY_DIGITS = 1e14;

export function checkLostDigits(
  { types, size = 0, constant: known }: Value,
  at: number,
  report: Report,
): void {
  if (types !== TYPE.number || size < MANY_DIGITS || !Number.isFinite(size)) return;
  if (typeof known === 'number' && Number(known.toPrecision(14)) === known) return;
  report(
    'lost-digits',
    at,
    "converting this number to a string keeps only 14 digits; use string.format('%.0f', ...)",
  );
}
