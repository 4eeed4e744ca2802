/** Finds gaps in the indexes of KEYS or ARGV that a script uses. */
import { type Report, styleRule } from '../diagnostic/rule.ts';
import type { ArgumentUsage } from '../value/value.ts';

export const UNUSED_POSITION = styleRule(
  'an element of KEYS or ARGV that is skipped while later ones are used',
);

export function checkUnusedPosition(
  { name, firstUseOffsetByIndex, isUsedDynamically }: ArgumentUsage,
  report: Report,
): void {
  if (isUsedDynamically) return;
  const used = [...firstUseOffsetByIndex.keys()].sort((a, b) => a - b);
  let expected = 1;
  for (const position of used) {
    if (position > expected) {
      const left =
        position - expected === 1
          ? `${name}[${expected}] is`
          : `${name}[${expected}] to ${name}[${position - 1}] are`;
      report(
        'unused-position',
        firstUseOffsetByIndex.get(position) as number,
        `${left} never used, although ${name}[${position}] is; check the index`,
      );
    }
    expected = position + 1;
  }
}
