/** Recognises expressions whose form alone shows that they are numbers, such as `#list` and `n % 2`. */
import { constantInitializer } from './json.ts';
import type { Expression } from './tree.ts';
import { calledName } from './tree-index.ts';

export type NumberKind = 'length' | 'remainder' | 'bits' | 'arithmetic';

const KIND_BY_FUNCTION: ReadonlyMap<string, NumberKind> = new Map([
  ['string.len', 'length'],
  ['table.getn', 'length'],
  ['math.fmod', 'remainder'],
  ['math.mod', 'remainder'],
  ...['band', 'bor', 'bxor', 'bnot', 'lshift', 'rshift', 'arshift'].map(
    (name) => [`bit.${name}`, 'bits'] as const,
  ),
]);

/** Classifies an expression, or the initialiser of a variable that is never reassigned. */
export function numberKindOf(e: Expression): NumberKind | undefined {
  if (e.kind !== 'name') return kindOfOperation(e);
  const initializer = constantInitializer(e);
  const kind = initializer && kindOfOperation(initializer);
  // A test of a computed amount, as in `if ttl then`, is usually a redundant check for nil.
  return kind === 'arithmetic' ? undefined : kind;
}

function kindOfOperation(e: Expression): NumberKind | undefined {
  if (e.kind === 'group') return kindOfOperation(e.inner);
  if (e.kind === 'unary') return e.operator === '#' ? 'length' : undefined;
  if (e.kind === 'binary')
    return e.operator === '%' ? 'remainder' : /^[-+*/^]$/.test(e.operator) ? 'arithmetic' : undefined;
  return KIND_BY_FUNCTION.get(calledName(e) ?? '');
}
