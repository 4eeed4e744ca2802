/** Finds large numbers that are converted to a string, which keeps only 14 significant digits. */
import { type Report, warningRule } from '../diagnostic/rule.ts';
import { TYPE, type Value } from '../value/value.ts';

export const LOST_DIGITS = warningRule(
  'a large number converted with `..` or `tostring`, which keep only 14 digits',
);

/** Integers of this size or larger have more than 14 digits. */
const MIN_LOSSY_INTEGER = 1e14;

export function checkLostDigits(
  { types, magnitude = 0, constant: known }: Value,
  at: number,
  report: Report,
): void {
  if (types !== TYPE.number || magnitude < MIN_LOSSY_INTEGER || !Number.isFinite(magnitude)) return;
  if (typeof known === 'number' && Number(known.toPrecision(14)) === known) return;
  report(
    'lost-digits',
    at,
    "converting this number to a string keeps only 14 digits; use string.format('%.0f', ...)",
  );
}
