/** Finds `unpack` of an array that may be empty, which would leave a command with too few arguments. */
import { commandTable } from '../../../embedded/commands/table.ts';
import { type Command, fitsArity } from '../../../embedded/core/command/command.ts';
import { type Report, warningRule } from '../diagnostic/rule.ts';
import { displayName } from '../diagnostic/usage.ts';
import type { PossiblyEmptyArray } from '../syntax/possibly-empty-array.ts';
import { isRequest, requestIn } from '../syntax/request.ts';
import type { TreeIndex } from '../syntax/tree-index.ts';

export const EMPTY_LIST = warningRule(
  '`unpack` of an array that may be empty, which leaves the command with too few arguments',
);

/** Checks calls such as `redis.call('DEL', unpack(list))`. */
export function checkEmptyList(lists: readonly PossiblyEmptyArray[], tree: TreeIndex, report: Report): void {
  for (const list of lists.flatMap(({ unguardedUnpackSites }) => unguardedUnpackSites)) {
    const unpack = tree.parentOf(list);
    const request = requestIn(tree.parentOf(unpack));
    const command = commandTable.get(request?.name ?? '');
    const last = request?.args.at(-1);
    if (request === undefined || command === undefined || last === undefined || last !== unpack) continue;
    // If the array is a command's reply, the value analysis may report the same problem. Use the same offset as that
    // analysis, so that the two reports are merged into one diagnostic.
    const at = isRequest(list.variable?.initializer) ? last.at : list.at;
    checkArityIfEmpty(command, { at, count: request.args.length }, report);
  }
}

/**
 * Reports a command that gets too few arguments if the unpacked array is empty. `count` is the number of arguments in
 * that case, including the command name.
 */
export function checkArityIfEmpty(
  { arity, fullName }: Command,
  { at, count }: { readonly at: number; readonly count: number },
  report: Report,
): void {
  if (fitsArity(arity, count)) return;
  const name = displayName(fullName);
  report(
    'empty-list',
    at,
    `${name} fails with too few arguments if this array is empty; check its length first`,
  );
}
