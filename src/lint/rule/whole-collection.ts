/** Finds replies whose length nobody knows, such as that of SMEMBERS. */
import type { Command } from '../../core/command/command.ts';
import type { Report } from '../finding/rule.ts';
import { shownName } from '../finding/usage.ts';
import type { Value } from '../value/value.ts';
import type { Words } from '../value/word.ts';

export function checkWholeCollection(
  { table }: Value,
  { fullName }: Command,
  request: Words,
  report: Report,
): void {
  // KEYS is the matter of `slow-command`.
  if (fullName === 'keys') return;
  const at = request.words[0]?.at ?? 0;
  const name = shownName(fullName);
  if (table?.kind === 'list' && table.length === 'unbounded')
    report('whole-collection', at, `${name} replies with all elements, however many there are`);
  else if (lacksLimit(fullName, request))
    report(
      'whole-collection',
      at,
      `${name} replies with all elements of the range, however many there are: add LIMIT`,
    );
}

/** Any number of elements may be between two scores or two texts. */
function lacksLimit(name: string, { words, isOpen }: Words): boolean {
  const options = words.slice(4).map(({ text }) => text?.toUpperCase());
  const isByValue =
    /^z(?:rev)?rangeby/.test(name) || (name === 'zrange' && options.some((each) => each?.startsWith('BY')));
  return isByValue && !isOpen && !options.includes('LIMIT') && !options.includes(undefined);
}
