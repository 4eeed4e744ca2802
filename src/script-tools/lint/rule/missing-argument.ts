/** Compares the elements of KEYS and ARGV that a script needs with the calls that the application makes. */
import { type Report, warningRule } from '../diagnostic/rule.ts';
import type { Expression, Index } from '../syntax/tree.ts';
import { calledName, type TreeIndex } from '../syntax/tree-index.ts';
import type { AncestorNode } from '../syntax/walk.ts';

export const MISSING_ARGUMENT = warningRule(
  'a call that passes fewer keys or arguments than the script uses',
);

/**
 * A place where the application runs the script, with the number of keys and arguments that it passes. A number is
 * undefined if it is only known at run time.
 */
export interface CallSite {
  /** `file:line`, for messages. */
  readonly location: string;
  readonly keys: number | undefined;
  readonly args: number | undefined;
}

const ARGUMENT_TABLES = [
  ['KEYS', 'keys', 'key'],
  ['ARGV', 'args', 'argument'],
] as const;

export function checkMissingArguments(calls: readonly CallSite[], tree: TreeIndex, report: Report): void {
  for (const [table, field, noun] of ARGUMENT_TABLES) {
    const names = tree.nodes.filter((node) => node.kind === 'name' && node.name === table && !node.variable);
    const parents = names.map((name) => tree.parentOf(name));
    // Skip a script that reads `#KEYS` or `#ARGV`, because it probably handles missing elements.
    if (parents.some((parent) => parent?.kind === 'unary')) continue;
    const elements = parents.filter((parent): parent is Index => parent?.kind === 'index');
    for (const position of new Set(elements.map(positionOf))) {
      const short = calls.filter((call) => (call[field] ?? position) < position);
      const [call] = short;
      if (call === undefined) continue;
      const own = elements.filter((element) => positionOf(element) === position);
      const reads = own.flatMap((element) => followAliases(element, tree));
      if (reads.some((read) => toleratesNil(read, tree))) continue;
      // If some call sites pass this element and others don't, report it only if the script reads it unconditionally. A
      // conditional read might run only for the call sites that do pass it.
      const needed = short.length === calls.length ? reads : reads.filter((read) => alwaysRuns(read, tree));
      if (needed.length === 0) continue;
      const passed = `${call[field]} ${noun}${call[field] === 1 ? '' : 's'}`;
      const message = `${table}[${position}] is nil, because the call at ${call.location} passes ${passed}`;
      report('missing-argument', own[0]?.at ?? 0, message, { cause: table });
    }
  }
}

const positionOf = ({ key }: Index): number => (key.kind === 'number' ? key.value : 0);

/** Returns the expressions that use a value, following it through `tonumber` and local variables. */
function followAliases(e: Expression, tree: TreeIndex): readonly Expression[] {
  const parent = tree.parentOf(e);
  if (calledName(parent) === 'tonumber') return followAliases(parent as Expression, tree);
  const variable = tree.variableInitializedBy(e);
  return variable === undefined ? [e] : tree.usesOf(variable).flatMap((name) => followAliases(name, tree));
}

/**
 * Whether the script tolerates nil for this expression: it is used in a condition, is given a default, or is passed to
 * a helper function that may check it.
 */
function toleratesNil(e: Expression, tree: TreeIndex): boolean {
  const parent = tree.parentOf(e);
  if (parent === undefined || 'condition' in parent) return true;
  if (parent.kind === 'binary')
    return /^(?:and|or|[=~]=)$/.test(parent.operator) && !isComparedWithCallResult(parent, e);
  if (parent.kind === 'unary') return parent.operator === 'not';
  return parent.kind === 'call' && /^(?:type|assert|)$/.test(calledName(parent) ?? '');
}

/**
 * Whether `e` is compared with the result of a call, in which case the script needs `e` to have a value. If ARGV[1] is
 * nil, `redis.call('GET', key) == ARGV[1]` raises no error, but it can never be true.
 */
function isComparedWithCallResult(
  { operator, left, right }: Extract<Expression, { kind: 'binary' }>,
  e: Expression,
): boolean {
  return operator.endsWith('=') && (left === e ? right : left).kind === 'call';
}

function alwaysRuns(e: Expression, tree: TreeIndex): boolean {
  const isBranch = (part: AncestorNode): boolean =>
    /^(?:if|while|numbers|each|function)$/.test(part.kind ?? '');
  const parents = [...tree.ancestorsOf(e)];
  const returnsEarlier = tree.nodes.some(
    (node) => node.kind === 'return' && node.at < e.at && !parents.includes(node),
  );
  return !returnsEarlier && !parents.some(isBranch);
}
