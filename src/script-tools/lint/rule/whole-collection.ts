/** Finds commands whose reply can be arbitrarily large, such as SMEMBERS. */
import { optionalRule, type Report } from '../diagnostic/rule.ts';
import { displayName } from '../diagnostic/usage.ts';
import type { CallArguments } from '../value/call-argument.ts';
import type { Value } from '../value/value.ts';

export const WHOLE_COLLECTION = optionalRule(
  'a reply of unbounded size, such as that of `SMEMBERS` or `LRANGE key 0 -1`',
);

export function checkWholeCollection(
  { unboundedCommand, table }: Value,
  request: CallArguments,
  report: Report,
): void {
  // The `slow-command` rule already reports the KEYS command.
  if (unboundedCommand === undefined || unboundedCommand === 'keys') return;
  const isWhole = table?.kind === 'list' && table.lengthKind === 'unbounded';
  const text = isWhole
    ? 'the whole collection, however large it is; read it in batches'
    : 'the whole range, however large it is; add a limit';
  report('whole-collection', request.args[0]?.at ?? 0, `${displayName(unboundedCommand)} returns ${text}`);
}
