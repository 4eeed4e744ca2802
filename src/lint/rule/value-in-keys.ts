/** Finds elements of KEYS that are never used as keys. A cluster hashes them anyway, and rejects the call with CROSSSLOT. */
import { type Report, warning } from '../finding/rule.ts';
import { type Request, resolved } from '../syntax/request.ts';
import type { Expression } from '../syntax/tree.ts';
import type { Uses } from '../syntax/variable-use.ts';

export const VALUE_IN_KEYS = warning(
  'an element of KEYS that is only used as a hash field, a member or a value',
);

/**
 * Commands that take one key, followed by fields or values. Set and list commands are left out, because their elements
 * are often key names.
 */
const TAKES_VALUES = /^(?:h(?:m?[gs]et|setnx|del|exists|incrby(?:float)?)|p?expire(?:at)?|(?:in|de)crby)$/;

export function checkValueInKeys(requests: readonly Request[], uses: Uses, report: Report): void {
  const values = requests
    .filter(({ name }) => TAKES_VALUES.test(name))
    .flatMap(({ args }) =>
      args.slice(1).filter((arg) => positionIn(arg) !== undefined && !isNamedAsKey(arg)),
    );
  if (values.length === 0) return;
  const others = uses.nodes
    .filter((node): node is Expression => node.kind === 'name' || node.kind === 'index')
    .filter((e) => !values.includes(e) && uses.variableWith(e) === undefined);
  const usedOtherwise = new Set(others.map(positionIn));
  for (const value of values) {
    const position = positionIn(value);
    if (usedOtherwise.has(position)) continue;
    const message = `KEYS[${position}] is not used as a key, but a cluster requires it to be in the same slot as the other keys; pass it in ARGV`;
    report('value-in-keys', value.at, message, { cause: 'KEYS' });
  }
}

/**
 * Whether a variable has a name such as `workerKey`. Such a variable holds a key name that the script stores as data on
 * purpose.
 */
const isNamedAsKey = (e: Expression): boolean => e.kind === 'name' && /key/i.test(e.name);

/** Returns 2 for `KEYS[2]`, or for a variable that holds it. */
function positionIn(e: Expression): number | undefined {
  const element = resolved(e);
  if (element.kind !== 'index' || element.key.kind !== 'number') return undefined;
  return element.object.kind === 'name' && element.object.name === 'KEYS' ? element.key.value : undefined;
}
