/** Recognises code that only runs if the caller has passed an optional argument, as in `if ARGV[2] then … end`. */
import type { Block, Expression, Statement } from '../../lint/syntax/tree.ts';
import type { AncestorNode } from '../../lint/syntax/walk.ts';
import type { ParameterUses } from './infer.ts';

/** Returns false unless a branch or an early return certainly keeps a call without the argument from this code. */
export function isGuarded(
  ancestors: readonly AncestorNode[],
  position: number,
  uses: ParameterUses,
): boolean {
  const isAround = (statement: Statement) => ancestors.includes(statement);
  const evaluate = (condition: Expression) => evaluateWithout(position, condition, uses);
  const isSkipped = ({ statements }: Block) =>
    statements
      .slice(0, Math.max(0, statements.findIndex(isAround)))
      .some((each) => each.kind === 'if' && possibleBranches(each, evaluate).every(endsWithReturn));
  const guards = (node: AncestorNode): boolean => {
    if (node.kind === 'binary') return node.operator === 'and' && evaluate(node.left) === false;
    if (node.kind !== 'if') return 'block' in node && isSkipped(node.block);
    return !possibleBranches(node, evaluate).some(
      (block) => block?.statements.some(isAround) && !isSkipped(block),
    );
  };
  return isSkipped(uses.block) || ancestors.some(guards);
}

/** Returns the blocks that may run, with undefined for a missing `else`. */
function possibleBranches(
  { clauses, elseBlock }: Extract<Statement, { kind: 'if' }>,
  evaluate: (condition: Expression) => boolean | undefined,
): readonly (Block | undefined)[] {
  const blocks: Block[] = [];
  for (const { condition, block } of clauses) {
    const outcome = evaluate(condition);
    if (outcome !== false) blocks.push(block);
    if (outcome === true) return blocks;
  }
  return [...blocks, elseBlock];
}

function endsWithReturn(block: Block | undefined): boolean {
  return block?.statements.at(-1)?.kind === 'return';
}

/** Evaluates a condition for a call that omits the argument at `position`. Returns undefined if that doesn't decide it. */
function evaluateWithout(position: number, e: Expression, uses: ParameterUses): boolean | undefined {
  const evaluate = (operand: Expression) => evaluateWithout(position, operand, uses);
  const isMissing = (operand: Expression) =>
    operand.kind === 'index' && (uses.argumentPositionOf(operand) ?? 0) >= position;
  if (e.kind === 'group') return evaluate(e.inner);
  if (e.kind === 'unary' && e.operator === 'not') {
    const outcome = evaluate(e.operand);
    return outcome === undefined ? undefined : !outcome;
  }
  if (e.kind !== 'binary') return isMissing(e) ? false : undefined;
  const { operator, left, right } = e;
  if (operator === 'and' || operator === 'or') {
    const decisive = operator === 'or';
    return [left, right].map(evaluate).includes(decisive) ? decisive : undefined;
  }
  if (uses.isArgumentCount(left) && right.kind === 'number')
    return compareCount(position - 1, operator, right.value);
  const isComparison =
    isMissing(left) && ['==', '~='].includes(operator) && ['nil', 'string'].includes(right.kind);
  return isComparison ? (operator === '==') === (right.kind === 'nil') : undefined;
}

/** Returns the result of a comparison if it is the same for every count from 0 to `max`. */
function compareCount(max: number, operator: string, limit: number): boolean | undefined {
  if (max === 0 && limit === 0 && ['==', '~='].includes(operator)) return operator === '==';
  if (max < limit && ['<', '~=', '>=', '=='].includes(operator)) return operator === '<' || operator === '~=';
  return max <= limit && ['<=', '>'].includes(operator) ? operator === '<=' : undefined;
}
