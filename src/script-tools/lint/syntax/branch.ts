/** Finds the `if` branches that enclose a node, and what their conditions imply. */
import type { Block, Call, Expression, If, Statement } from './tree.ts';
import { calledName, type TreeIndex } from './tree-index.ts';
import type { AncestorNode } from './walk.ts';

export interface Branch {
  readonly statement: If;
  /** The `if` or `elseif` clause of this branch, or undefined for the `else` branch. */
  readonly clause: If['clauses'][number] | undefined;
  readonly block: Block;
}

/** Returns the branches that enclose a node, innermost first. */
export function enclosingBranches(part: unknown, tree: TreeIndex): readonly Branch[] {
  const around = [...tree.ancestorsOf(part)];
  return around.flatMap((statement, i) => {
    if (statement.kind !== 'if') return [];
    const clause = statement.clauses.find((each) => each === around[i - 1]);
    return [{ statement, clause, block: (clause?.block ?? statement.elseBlock) as Block }];
  });
}

export const hasReturn = (part: AncestorNode): boolean =>
  'statements' in part && part.statements.at(-1)?.kind === 'return';

/**
 * Whether the second call can never run after the first: they are in different branches of one `if`, or the script
 * returns between them.
 */
export function areMutuallyExclusive(first: Call, second: Call, tree: TreeIndex): boolean {
  const shared = new Set(tree.ancestorsOf(second));
  let isInBlock = false;
  for (const around of tree.ancestorsOf(first)) {
    if (shared.has(around)) return around.kind === 'if' && isInBlock;
    isInBlock ||= 'statements' in around;
    if (hasReturn(around)) return true;
  }
  return false;
}

/**
 * Whether some fact, such as "the key exists", is certain to be true when a call runs. This looks at the enclosing
 * branches, earlier branches that return, and earlier `assert` calls.
 * `ofPart` defines the fact: given a simple test, it returns which result of that test (true or false) implies the
 * fact, or undefined if neither does.
 */
export function isFactGuaranteedAt(
  part: Call,
  ofPart: (part: Expression) => boolean | undefined,
  tree: TreeIndex,
): boolean {
  const says = ({ condition }: If['clauses'][number]): boolean | undefined =>
    outcomeImplyingFact(condition, ofPart);
  const isInBranch = ({ statement: { clauses }, clause }: Branch): boolean =>
    clauses.slice(0, clause && clauses.indexOf(clause) + 1).some((each) => says(each) === (each === clause));
  const around = [...tree.ancestorsOf(part)];
  const isExit = (each: Statement): boolean => {
    if (each.at > part.at || around.includes(each)) return false;
    const [claim] =
      each.kind === 'call' && calledName(each.call) === 'assert' ? (each.call as Call).args : [];
    if (each.kind !== 'if') return claim !== undefined && outcomeImplyingFact(claim, ofPart) === true;
    const open = each.clauses.findIndex(({ block }) => !hasReturn(block));
    return each.clauses.slice(0, open < 0 ? undefined : open).some((clause) => says(clause) === false);
  };
  return (
    enclosingBranches(part, tree).some(isInBranch) ||
    around.some((block) => 'statements' in block && block.statements.some(isExit))
  );
}

/**
 * Returns which result of a condition (true or false) implies some fact, such as "the key exists", or undefined if
 * neither does. `ofPart` answers this for simple tests, and this function handles `and`, `or` and `not`.
 */
export function outcomeImplyingFact(
  e: Expression,
  ofPart: (part: Expression) => boolean | undefined,
): boolean | undefined {
  if (e.kind === 'group') return outcomeImplyingFact(e.inner, ofPart);
  if (e.kind === 'unary' && e.operator === 'not') {
    const outcome = outcomeImplyingFact(e.operand, ofPart);
    return outcome === undefined ? undefined : !outcome;
  }
  if (e.kind !== 'binary' || (e.operator !== 'and' && e.operator !== 'or')) return ofPart(e);
  // If an `and` is true, all its operands are true. If an `or` is false, all its operands are false.
  const outcome = e.operator === 'and';
  return [e.left, e.right].some((side) => outcomeImplyingFact(side, ofPart) === outcome)
    ? outcome
    : undefined;
}
