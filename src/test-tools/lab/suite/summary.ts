/** Lists what a suite did and didn't check. Jest can't skip a running test, so its report doesn't show that. */

import type { GuaranteeName } from '../check/guarantee/violation.ts';
import type { SearchResult } from '../search/search.ts';

export function describeCoverage({ tally, unchecked = {}, inapplicable = [] }: SearchResult): string {
  const checked: GuaranteeName[] = [];
  const namesByReason = new Map<string, readonly GuaranteeName[]>();
  for (const { promise } of tally.promises) {
    const reason = unchecked[promise];
    if (reason === undefined) checked.push(promise);
    else if (!inapplicable.includes(promise))
      namesByReason.set(reason, [...(namesByReason.get(reason) ?? []), promise]);
  }
  return [
    `Checked for ${tally.library}: ${checked.join(', ')}`,
    ...(inapplicable.length > 0 ? [`Not for this kind of lock: ${inapplicable.join(', ')}`] : []),
    ...(namesByReason.size > 0 ? ['Not checked:'] : []),
    ...[...namesByReason].map(([reason, names]) => `  ${names.join(', ')}: ${reason}`),
  ].join('\n');
}
