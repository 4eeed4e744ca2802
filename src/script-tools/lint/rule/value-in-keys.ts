/** Finds elements of KEYS that are never used as keys. A cluster hashes them anyway, and rejects the call with CROSSSLOT. */
import type { Group } from '../../../embedded/core/command/command.ts';
import { parseSyntax } from '../../../embedded/core/command/syntax.ts';
import { type Report, styleRule } from '../diagnostic/rule.ts';
import { findArgumentRoles, UNKNOWN_ARGUMENT } from '../syntax/argument-role.ts';
import { type Request, resolveVariable } from '../syntax/request.ts';
import type { Expression } from '../syntax/tree.ts';
import type { TreeIndex } from '../syntax/tree-index.ts';
import { type ArgumentValues, findMismatch } from '../value/syntax-match.ts';

export const VALUE_IN_KEYS = styleRule(
  'an element of KEYS that is never used as a key, but as a hash field, a number, a group name or another value',
);

/** The command groups whose elements are often key names, because collections serve as indexes of other keys. */
const GROUPS_STORING_KEY_NAMES: ReadonlySet<Group> = new Set(['set', 'list', 'sorted-set']);

export function checkValueInKeys(requests: readonly Request[], tree: TreeIndex, report: Report): void {
  const values = requests.flatMap((request) =>
    request.args.filter(
      (arg, i) => keysIndexOf(arg) !== undefined && !isNamedAsKey(arg) && isValueAt(request, i + 1),
    ),
  );
  if (values.length === 0) return;
  const others = tree.nodes
    .filter((node): node is Expression => node.kind === 'name' || node.kind === 'index')
    .filter((e) => !values.includes(e) && tree.variableInitializedBy(e) === undefined);
  const usedOtherwise = new Set(others.map(keysIndexOf));
  for (const value of values) {
    const position = keysIndexOf(value);
    if (usedOtherwise.has(position)) continue;
    const message = `KEYS[${position}] is not used as a key, but a cluster requires it to be in the same slot as the other keys; pass it in ARGV`;
    report('value-in-keys', value.at, message, { cause: 'KEYS' });
  }
}

/** Whether the argument at a position is neither a key, nor an element that may well be the name of one. */
function isValueAt(request: Request, position: number): boolean {
  const roles = findArgumentRoles(request);
  if (roles === undefined || roles.keyPositions.includes(position)) return false;
  const { command, constantValues } = roles;
  // SORT's patterns name keys, although no key spec can say which.
  if (command.keys?.some(({ begin }) => begin.kind === 'unknown')) return false;
  if (!GROUPS_STORING_KEY_NAMES.has(command.group)) return true;
  const fits = (args: ArgumentValues): boolean =>
    findMismatch(parseSyntax(command), args.slice(1), { mayHaveMore: true, target: undefined }) === undefined;
  return fits(constantValues) && !fits(constantValues.with(position, UNKNOWN_ARGUMENT));
}

/**
 * Whether a variable has a name such as `workerKey`. Such a variable holds a key name that the script stores as data on
 * purpose.
 */
const isNamedAsKey = (e: Expression): boolean => e.kind === 'name' && /key/i.test(e.name);

/** Returns 2 for `KEYS[2]`, or for a variable that holds it. */
function keysIndexOf(e: Expression): number | undefined {
  const element = resolveVariable(e);
  if (element.kind !== 'index' || element.key.kind !== 'number') return undefined;
  return element.object.kind === 'name' && element.object.name === 'KEYS' ? element.key.value : undefined;
}
